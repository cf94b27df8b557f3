/** `prosumer_getStatement`: a member's account, line by line, checked against the state of the ledger. */

import type { StepOutcome } from '../../../chain/accounting/step-outcome.ts';
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { declaredLocale } from '../../access/locale.ts';
import { moneyToJson } from '../../rpc/codec.ts';
import { limitExceeded } from '../../rpc/errors.ts';
import type { Params, Result, RpcHandlers } from '../../rpc/schema/methods.ts';
import { memberBlocks } from '../history/member-blocks.ts';
import { ofMember, outcomesIn, totalOutcome } from '../history/outcomes.ts';
import { memberOf, readEntries } from '../history/statement-entries.ts';
import { amountOf } from '../history/sums.ts';
import type { View } from '../history/view.ts';
import { clampToStoredSteps, openView } from '../history/view.ts';
import { chainName } from '../node.ts';
import type { Queries } from '../queries.ts';
import { type Posted, readingOf, rowOf, totalsOf } from './statement-rows.ts';
import { labelSimulated } from './statement-simulated.ts';

type Statement = Result<'prosumer_getStatement'>;

/** Maximum lines per response: about 6 MB. */
const MAX_LINES = 8000;

/** Throws PROSUMER_NOT_FOUND, HISTORY_NOT_KEPT, STATEMENT_TOO_LARGE. */
async function getStatement(
  queries: Queries,
  asked: Params<'prosumer_getStatement'>,
  maxLines: number,
): Promise<Statement> {
  const { access } = queries;
  const member = memberOf(access, asked.id);
  const { chain } = access.core;
  const view = await openView(queries);
  const { fromStep, toStep } = clampToStoredSteps(view, asked);
  const [start, end] = [await view.boundary(fromStep), await view.boundary(toStep + 1)];
  const blocks = memberBlocks(chain.rules.genesis, view, member, {
    from: start.startHeight,
    to: end.endHeight,
  });
  const { lines, readings, settled } = await collect(queries, view, blocks, {
    member,
    fromStep,
    toStep,
    maxLines,
  });
  const { creditNanoEur, debitNanoEur } = view.state.account(member);
  const balance = creditNanoEur - debitNanoEur;
  const summed = amountOf((await view.totals()).sums, member);
  // A light node that began at a checkpoint lacks the balance there, and derives it from the proven one.
  const carried = access.store.isLight && view.base.node.height > 0 ? balance - summed : 0n;
  const earlier = carried + amountOf(start.sums, member);
  const later = summed - amountOf(end.sums, member);
  const amount = lines.reduce((sum, { line }) => sum + line.amountNanoEur, 0n);
  const closing = balance - later;
  for (const [i, reading] of readings.entries()) reading.outcome = totalOutcome([settled[i]!]);
  lines.sort((a, b) => a.line.step - b.line.step || a.node.height - b.node.height);
  return {
    member: accountName(member),
    community: chainName(access),
    genesisHash: chain.genesis.idHex,
    ...declaredLocale(access),
    fromStep,
    toStep,
    outcome: totalOutcome(settled),
    openingNanoEur: moneyToJson(earlier),
    closingNanoEur: moneyToJson(closing),
    residualNanoEur: moneyToJson(closing - earlier - amount),
    laterNanoEur: moneyToJson(later),
    balanceNanoEur: moneyToJson(balance),
    lines: lines.map((posted) => rowOf(queries, posted)),
    ...(await labelSimulated(access, member, readings)),
    totals: totalsOf(lines.map(({ line }) => line)),
    asOf: view.asOf,
  };
}

async function collect(
  queries: Queries,
  view: View,
  blocks: AsyncIterable<HeaderNode>,
  { member, fromStep, toStep, maxLines }: Record<'member' | 'fromStep' | 'toStep' | 'maxLines', number>,
) {
  const lines: Posted[] = [];
  const readings: Statement['readings'] = [];
  const settled: StepOutcome[] = [];
  const isAsked = ({ step }: { step: number }) => step >= fromStep && step <= toStep;
  for await (const node of blocks) {
    const { linesOf, receipts } = await readEntries(queries, node, await view.policies(node));
    for (const line of linesOf(member).filter(isAsked)) lines.push({ node, line });
    if (lines.length > maxLines) {
      throw limitExceeded(
        'STATEMENT_TOO_LARGE',
        `the statement has more than ${maxLines} lines`,
        'request fewer steps with fromStep and toStep, or run: wattmesh prosumer statement --month YYYY-MM',
      );
    }
    const own = receipts.settlements.filter((line) => line.member === member && isAsked(line));
    if (own.length === 0) continue;
    readings.push(...own.map((line) => readingOf(queries, node, line)));
    settled.push(...ofMember((await outcomesIn(queries, node, view.policies)).filter(isAsked), member));
  }
  return { lines, readings, settled };
}

export function statementHandlers(
  queries: Queries,
  maxLines = MAX_LINES,
): Pick<RpcHandlers, 'prosumer_getStatement'> {
  return { prosumer_getStatement: (params) => getStatement(queries, params, maxLines) };
}
