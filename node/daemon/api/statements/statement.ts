/** `prosumer_getStatement`: a member's account, line by line, checked against the state of the ledger. */

import { buildStatement } from '../../../chain/accounting/statement.ts';
import type { StepOutcome } from '../../../chain/accounting/step-outcome.ts';
import { accountName, computeBalanceNanoEur } from '../../../chain/protocol/accounts.ts';
import { declaredLocale } from '../../access/locale.ts';
import { moneyToJson } from '../../rpc/codec.ts';
import { limitExceeded } from '../../rpc/errors.ts';
import type { Params, Result, RpcHandlers } from '../../rpc/schema/methods.ts';
import { sumOutcomes } from '../history/outcomes.ts';
import { clampToStoredSteps, openView, type View } from '../history/view.ts';
import { chainName } from '../node.ts';
import { type Queries, requireMemberAccount } from '../queries.ts';
import { findFirstStatementStep, readKeptStep, splitBalance } from './kept-steps.ts';
import { readMemberParts } from './member-parts.ts';
import { describeLine, describeReading, describeTotals, type Posted } from './statement-rows.ts';
import { labelSimulated } from './statement-simulated.ts';

type Statement = Result<'prosumer_getStatement'>;

/** Maximum lines per response: about 6 MB. */
const MAX_LINES = 8000;

/**
 * Reads a member's statement for a range of steps. Throws PROSUMER_NOT_FOUND, HISTORY_NOT_KEPT, STATEMENT_TOO_LARGE.
 */
export async function readStatement(
  queries: Queries,
  view: View,
  asked: Params<'prosumer_getStatement'>,
  maxLines: number,
): Promise<Statement> {
  const { access } = queries;
  const member = requireMemberAccount(access, asked.id);
  const { chain } = access.core;

  const firstStep = await findFirstStatementStep(queries, view, member);
  const { fromStep, toStep } = clampToStoredSteps({ ...view, base: { ...view.base, firstStep } }, asked);
  const { lines, readings, settled } = await collectEntries(queries, view, {
    member,
    fromStep,
    toStep,
    maxLines,
  });

  const balance = computeBalanceNanoEur(view.state.account(member));
  const { earlier } = await splitBalance(queries, view, member, fromStep);
  const { later } = await splitBalance(queries, view, member, toStep + 1);

  for (const [i, reading] of readings.entries()) reading.outcome = sumOutcomes([settled[i]!]);

  return buildStatement({
    member: accountName(member),
    community: chainName(access),
    genesisHash: chain.genesis.idHex,
    ...declaredLocale(access),
    fromStep,
    toStep,
    outcome: sumOutcomes(settled),
    openingNanoEur: moneyToJson(earlier),
    laterNanoEur: moneyToJson(later),
    balanceNanoEur: moneyToJson(balance),
    lines: lines.map((posted) => describeLine(queries, posted)),
    ...(await labelSimulated(access, member, readings)),
    totals: describeTotals(lines.map(({ line }) => line)),
    asOf: view.asOf,
  });
}

function checkLineLimit(lines: readonly Posted[], maxLines: number): void {
  if (lines.length <= maxLines) return;
  throw limitExceeded(
    'STATEMENT_TOO_LARGE',
    `the statement has more than ${maxLines} lines`,
    'request fewer steps with fromStep and toStep, or run: wattmesh prosumer statement --month YYYY-MM',
  );
}

async function collectEntries(
  queries: Queries,
  view: View,
  { member, fromStep, toStep, maxLines }: Record<'member' | 'fromStep' | 'toStep' | 'maxLines', number>,
) {
  const lines: Posted[] = [];
  const readings: Statement['readings'] = [];
  const settled: StepOutcome[] = [];
  const isPruned = (step: number) => step < view.base.firstStep;

  for (let step = fromStep; step <= toStep && isPruned(step); step++) {
    const kept = await readKeptStep(queries, member, step);
    lines.push(...kept.posted);
    readings.push(...kept.readings);
    settled.push(...kept.settled);
    checkLineLimit(lines, maxLines);
  }
  if (isPruned(toStep)) return { lines, readings, settled };

  const isAsked = ({ step }: { step: number }) => step >= fromStep && step <= toStep && !isPruned(step);
  const from = (await view.boundary(Math.max(fromStep, view.base.firstStep))).startHeight;
  const to = (await view.boundary(toStep + 1)).endHeight;
  for await (const [node, part] of readMemberParts(queries, view, member, { from, to })) {
    for (const line of part.lines.filter(isAsked)) lines.push({ node, line });
    checkLineLimit(lines, maxLines);

    readings.push(...part.settlements.filter(isAsked).map((line) => describeReading(queries, node, line)));
    settled.push(...part.outcomes.filter(isAsked));
  }

  return { lines, readings, settled };
}

export function statementHandlers(
  queries: Queries,
  maxLines = MAX_LINES,
): Pick<RpcHandlers, 'prosumer_getStatement'> {
  return {
    prosumer_getStatement: async (params) =>
      readStatement(queries, await openView(queries), params, maxLines),
  };
}
