/** Statement lines, readings and totals in their RPC form. */

import { sumLines } from '../../../chain/accounting/statement.ts';
import type { Line } from '../../../chain/accounting/statement-lines.ts';
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { reasonNames } from '../../../chain/market/policies/decisions.ts';
import { type SettlementLine, SUBSTITUTED } from '../../../chain/protocol/receipts.ts';
import { amountsToJson, moneyToJson } from '../../rpc/codec.ts';
import type { Result } from '../../rpc/schema/methods.ts';
import { buildIncentivesField, describeSharing } from '../blocks.ts';
import { isFinal, nameOf, type Queries } from '../queries.ts';

type Statement = Result<'prosumer_getStatement'>;

export interface Posted {
  /** Of a pruned block, which is final, only the height and id are left. */
  node: HeaderNode | Pick<HeaderNode, 'height' | 'idHex'>;
  line: Line;
}

function describePlace({ access }: Queries, node: Posted['node']) {
  return {
    blockHeight: node.height,
    blockHash: node.idHex,
    final: !('signed' in node) || isFinal(access, node),
  };
}

export function describeLine(queries: Queries, { node, line }: Posted): Statement['lines'][number] {
  return {
    ...line,
    counterparty: nameOf(line.counterparty),
    valueNanoEur: moneyToJson(line.valueNanoEur),
    feeNanoEur: moneyToJson(line.feeNanoEur),
    bonusNanoEur: moneyToJson(line.bonusNanoEur),
    penaltyNanoEur: moneyToJson(line.penaltyNanoEur),
    amountNanoEur: moneyToJson(line.amountNanoEur),
    tariff: amountsToJson(line.tariff),
    ...describePlace(queries, node),
  };
}

export function describeReading(
  queries: Queries,
  node: HeaderNode,
  line: SettlementLine,
): Statement['readings'][number] {
  const { step, importWh, exportWh, boughtWh, soldWh, correctedWh, bonusBps, penaltyBps } = line;
  return {
    step,
    importWh,
    exportWh,
    boughtWh,
    soldWh,
    correctedWh,
    substituted: (line.flags & SUBSTITUTED) !== 0,
    bonusBps,
    penaltyBps,
    reasons: reasonNames(line.reasons),
    ...(line.sharing && { sharing: describeSharing(line.sharing) }),
    ...buildIncentivesField(line.incentives),
    ...describePlace(queries, node),
  };
}

export function describeTotals(lines: readonly Line[]): Statement['totals'] {
  return amountsToJson(sumLines(lines));
}
