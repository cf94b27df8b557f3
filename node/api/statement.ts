/** `prosumer_getStatement`: a member's account, line by line, checked against the state of the ledger. */

import type { HeaderNode } from '../consensus/header-chain.ts';
import { accountName } from '../protocol/accounts.ts';
import { moneyToJson } from '../rpc/codec.ts';
import { limitExceeded } from '../rpc/errors.ts';
import type { Params, Result, RpcHandlers } from '../rpc/schema/methods.ts';
import { declaredLocale } from '../services/chain/locale.ts';
import { chainName } from './node.ts';
import { ofMember, stepOutcomes, totalOutcome } from './outcomes.ts';
import type { Queries } from './queries.ts';
import { mainChainFrom } from './receipt-walk.ts';
import { memberOf, readEntries } from './statement-entries.ts';
import type { Line } from './statement-lines.ts';
import { createPolicyHistory } from './statement-policies.ts';
import { type Posted, readingOf, rowOf, totalsOf } from './statement-rows.ts';
import { labelSimulated } from './statement-simulated.ts';

type Statement = Result<'prosumer_getStatement'>;

/** Lines of one answer at most: some 6 MB. */
const MAX_LINES = 8000;

interface Sums {
  earlier: bigint;
  later: bigint;
  lines: Posted[];
  readings: Statement['readings'];
}

/** Throws PROSUMER_NOT_FOUND, STATEMENT_TOO_LARGE. */
async function getStatement(
  queries: Queries,
  { id, fromStep, toStep }: Params<'prosumer_getStatement'>,
  maxLines: number,
): Promise<Statement> {
  const { access } = queries;
  const member = memberOf(access, id);
  const { chain } = access.core;
  // The tip and its state are taken together: what is read afterwards is of that very branch.
  const tip = chain.tip();
  const { state } = chain.execution(tip);
  const nodes = mainChainFrom(chain, 1);
  const { creditNanoEur, debitNanoEur } = state.account(member);
  const until = Math.max(fromStep, toStep ?? state.market().nextToClear - 1);
  const { earlier, later, lines, readings } = await post(queries, nodes, {
    member,
    fromStep,
    until,
    maxLines,
  });
  const balance = creditNanoEur - debitNanoEur;
  const amount = lines.reduce((sum, { line }) => sum + line.amountNanoEur, 0n);
  const closing = balance - later;
  readings.sort((a, b) => a.step - b.step);
  const settled = ofMember(await stepOutcomes(queries, nodes, { fromStep, toStep: until }), member);
  for (const [i, reading] of readings.entries()) reading.outcome = totalOutcome([settled[i]!]);
  lines.sort((a, b) => a.line.step - b.line.step || a.node.height - b.node.height);
  return {
    member: accountName(member),
    community: chainName(access),
    genesisHash: chain.genesis.idHex,
    ...declaredLocale(access),
    fromStep,
    toStep: until,
    outcome: totalOutcome(settled),
    openingNanoEur: moneyToJson(earlier),
    closingNanoEur: moneyToJson(closing),
    residualNanoEur: moneyToJson(closing - earlier - amount),
    laterNanoEur: moneyToJson(later),
    balanceNanoEur: moneyToJson(balance),
    lines: lines.map((posted) => rowOf(queries, posted)),
    ...(await labelSimulated(access, member, readings)),
    totals: totalsOf(lines.map(({ line }) => line)),
    asOf: { height: tip.height, hash: tip.idHex },
  };
}

/** Walks the chain: every line of the member counts, those of the asked steps are kept. */
async function post(
  queries: Queries,
  nodes: readonly HeaderNode[],
  {
    member,
    fromStep,
    until,
    maxLines,
  }: { member: number; fromStep: number; until: number; maxLines: number },
): Promise<Sums> {
  const history = createPolicyHistory(queries);
  const sums: Sums = { earlier: 0n, later: 0n, lines: [], readings: [] };
  const take = (node: HeaderNode, line: Line): void => {
    if (line.step < fromStep) sums.earlier += line.amountNanoEur;
    else if (line.step > until) sums.later += line.amountNanoEur;
    else sums.lines.push({ node, line });
    if (sums.lines.length > maxLines) {
      throw limitExceeded(
        'STATEMENT_TOO_LARGE',
        `the statement has more than ${maxLines} lines`,
        'request fewer steps with fromStep and toStep, or run: wattmesh prosumer statement --month YYYY-MM',
      );
    }
  };
  for (const node of nodes) {
    await history.follow(node);
    const entries = await readEntries(queries, node, history);
    if (entries === null) continue;
    for (const line of entries.linesOf(member)) take(node, line);
    for (const line of entries.receipts.settlements) {
      if (line.member !== member) continue;
      if (line.step >= fromStep && line.step <= until) sums.readings.push(readingOf(queries, node, line));
    }
  }
  return sums;
}

export function statementHandlers(
  queries: Queries,
  maxLines = MAX_LINES,
): Pick<RpcHandlers, 'prosumer_getStatement'> {
  return { prosumer_getStatement: (params) => getStatement(queries, params, maxLines) };
}
