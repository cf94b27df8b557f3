/** `prosumer_getStatement`: a member's account, line by line, checked against the state of the ledger. */

import { buildStatement } from '../../../chain/accounting/statement.ts';
import type { StepOutcome } from '../../../chain/accounting/step-outcome.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { declaredLocale } from '../../access/locale.ts';
import { moneyToJson } from '../../rpc/codec.ts';
import { limitExceeded } from '../../rpc/errors.ts';
import type { Params, Result, RpcHandlers } from '../../rpc/schema/methods.ts';
import { memberBlocks } from '../history/member-blocks.ts';
import { ofMember, outcomesIn, totalOutcome } from '../history/outcomes.ts';
import { memberOf, readEntries } from '../history/statement-entries.ts';
import type { View } from '../history/view.ts';
import { clampToStoredSteps, openView } from '../history/view.ts';
import { chainName } from '../node.ts';
import type { Queries } from '../queries.ts';
import { findFirstStatementStep, readKeptStep, splitBalance } from './kept-steps.ts';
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
  const firstStep = await findFirstStatementStep(queries, view, member);
  const { fromStep, toStep } = clampToStoredSteps({ ...view, base: { ...view.base, firstStep } }, asked);
  const { lines, readings, settled } = await collect(queries, view, { member, fromStep, toStep, maxLines });

  const { creditNanoEur, debitNanoEur } = view.state.account(member);
  const balance = creditNanoEur - debitNanoEur;
  const { earlier } = await splitBalance(queries, view, member, fromStep);
  const { later } = await splitBalance(queries, view, member, toStep + 1);

  for (const [i, reading] of readings.entries()) reading.outcome = totalOutcome([settled[i]!]);

  return buildStatement({
    member: accountName(member),
    community: chainName(access),
    genesisHash: chain.genesis.idHex,
    ...declaredLocale(access),
    fromStep,
    toStep,
    outcome: totalOutcome(settled),
    openingNanoEur: moneyToJson(earlier),
    laterNanoEur: moneyToJson(later),
    balanceNanoEur: moneyToJson(balance),
    lines: lines.map((posted) => rowOf(queries, posted)),
    ...(await labelSimulated(access, member, readings)),
    totals: totalsOf(lines.map(({ line }) => line)),
    asOf: view.asOf,
  });
}

function requireLineLimit(lines: readonly Posted[], maxLines: number): void {
  if (lines.length <= maxLines) return;
  throw limitExceeded(
    'STATEMENT_TOO_LARGE',
    `the statement has more than ${maxLines} lines`,
    'request fewer steps with fromStep and toStep, or run: wattmesh prosumer statement --month YYYY-MM',
  );
}

async function collect(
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
    requireLineLimit(lines, maxLines);
  }
  if (isPruned(toStep)) return { lines, readings, settled };

  const isAsked = ({ step }: { step: number }) => step >= fromStep && step <= toStep && !isPruned(step);
  const from = (await view.boundary(Math.max(fromStep, view.base.firstStep))).startHeight;
  const to = (await view.boundary(toStep + 1)).endHeight;
  for await (const node of memberBlocks(queries.access.core.chain.rules.genesis, view, member, {
    from,
    to,
  })) {
    const { linesOf, receipts } = await readEntries(queries, node, await view.policies(node));
    for (const line of linesOf(member).filter(isAsked)) lines.push({ node, line });
    requireLineLimit(lines, maxLines);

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
