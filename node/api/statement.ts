/** `prosumer_getStatement`: a member's account, line by line, checked against the state of the ledger. */

import type { HeaderNode } from '../consensus/header-chain.ts';
import { reasonNames } from '../market/policies/decisions.ts';
import { commitWindow } from '../market/windows.ts';
import { accountName, isSystemAccount } from '../protocol/accounts.ts';
import type { SettlementLine } from '../protocol/receipts.ts';
import type { Transaction } from '../protocol/types.ts';
import { jsonOf, moneyToJson } from '../rpc/codec.ts';
import { limitExceeded, notFound } from '../rpc/errors.ts';
import type { Params, Result, RpcHandlers } from '../rpc/schema/methods.ts';
import { LINE_KINDS, TARIFF_PARTS } from '../rpc/schema/statement.ts';
import { declaredLocale } from '../services/chain/locale.ts';
import { genesisOf } from '../services/node-access.ts';
import { readBlock, sharingOf } from './blocks.ts';
import { chainName } from './node.ts';
import { ofMember, stepOutcomes, totalOutcome } from './outcomes.ts';
import { accountOf, isFinal, nameOf, type Queries } from './queries.ts';
import { firstHeightAt, mainChainFrom } from './receipt-walk.ts';
import { depositLines, type Line, sharingLines, tradeLines } from './statement-lines.ts';
import { createPolicyHistory } from './statement-policies.ts';
import { labelSimulated } from './statement-simulated.ts';
import type { TariffParts } from './statement-tariff.ts';

type Statement = Result<'prosumer_getStatement'>;

/** Lines of one answer at most: some 6 MB. */
const MAX_LINES = 8000;

interface Posted {
  node: HeaderNode;
  line: Line;
}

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
  const member = accountOf(access, id);
  if (isSystemAccount(member)) {
    throw notFound(
      'PROSUMER',
      `${id} is not a member`,
      'community_getKpis has the balances of such accounts',
    );
  }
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
    ...(await labelSimulated(access, nodes, member, readings)),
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
  const { access, walk } = queries;
  const genesis = genesisOf(access);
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
        'request fewer steps with fromStep and toStep',
      );
    }
  };
  for (const node of nodes) {
    const digest = await walk.digest(node);
    await history.follow(node);
    if (digest.steps.size === 0) continue;
    const { receipts, tradeIds } = await walk.receipts(node);
    const rules = { genesis, member, policyAtClearing: history.atClearing, policies: history.known() };
    const block = { author: node.author, receipts, tradeIds };
    for (const line of tradeLines(block, rules)) {
      take(node, history.isKnown(line.step) ? line : { ...line, tariff: null });
    }
    for (const { step, unrevealed } of receipts.clearings) {
      if (unrevealed === 0 || genesis.params.depositNanoEur === 0n) continue;
      const before = await transactionsBefore(queries, nodes, { step, height: node.height });
      for (const line of depositLines(rules, step, before)) take(node, line);
    }
    for (const line of receipts.settlements) {
      if (line.member !== member) continue;
      for (const payment of sharingLines(genesis, line)) take(node, payment);
      if (line.step >= fromStep && line.step <= until) sums.readings.push(readingOf(queries, node, line));
    }
  }
  return sums;
}

/** Transactions of the blocks from the commit window of a step to the one that cleared it, in their order. */
async function transactionsBefore(
  { access }: Queries,
  nodes: readonly HeaderNode[],
  { step, height }: { step: number; height: number },
): Promise<Transaction[]> {
  const first = firstHeightAt(access.core.chain, commitWindow(genesisOf(access), step).fromMs);
  const all: Transaction[] = [];
  for (const node of nodes.slice(Math.max(0, first - 1), height - 1)) {
    all.push(...(await readBlock(access, node)).transactions);
  }
  return all;
}

function placeOf({ access }: Queries, node: HeaderNode) {
  return { blockHeight: node.height, blockHash: node.idHex, final: isFinal(access, node) };
}

function partsToJson(parts: TariffParts): NonNullable<Statement['totals']['tariff']> {
  return jsonOf(parts) as unknown as NonNullable<Statement['totals']['tariff']>;
}

function rowOf(queries: Queries, { node, line }: Posted): Statement['lines'][number] {
  // Whoever asks for the proof of a line next finds its block at once.
  queries.hints.set(line.receiptId, node.idHex);
  return {
    ...line,
    counterparty: nameOf(line.counterparty),
    valueNanoEur: moneyToJson(line.valueNanoEur),
    feeNanoEur: moneyToJson(line.feeNanoEur),
    bonusNanoEur: moneyToJson(line.bonusNanoEur),
    penaltyNanoEur: moneyToJson(line.penaltyNanoEur),
    amountNanoEur: moneyToJson(line.amountNanoEur),
    tariff: line.tariff === null ? null : partsToJson(line.tariff),
    ...placeOf(queries, node),
  };
}

function readingOf(queries: Queries, node: HeaderNode, line: SettlementLine): Statement['readings'][number] {
  const { step, importWh, exportWh, boughtWh, soldWh, correctedWh, bonusBps, penaltyBps } = line;
  return {
    step,
    importWh,
    exportWh,
    boughtWh,
    soldWh,
    correctedWh,
    substituted: (line.flags & 1) !== 0,
    bonusBps,
    penaltyBps,
    reasons: reasonNames(line.reasons),
    ...(line.sharing && { sharing: sharingOf(line.sharing) }),
    ...placeOf(queries, node),
  };
}

function totalsOf(lines: readonly Line[]): Statement['totals'] {
  const sum = (field: 'valueNanoEur' | 'feeNanoEur' | 'bonusNanoEur' | 'penaltyNanoEur' | 'amountNanoEur') =>
    moneyToJson(lines.reduce((total, line) => total + line[field], 0n));
  const split = lines.flatMap(({ tariff }) => (tariff === null ? [] : [tariff]));
  const parts = Object.fromEntries(
    TARIFF_PARTS.map((part) => [part, split.reduce((total, tariff) => total + tariff[part], 0n)]),
  ) as unknown as TariffParts;
  return {
    valueNanoEur: sum('valueNanoEur'),
    feeNanoEur: sum('feeNanoEur'),
    bonusNanoEur: sum('bonusNanoEur'),
    penaltyNanoEur: sum('penaltyNanoEur'),
    amountNanoEur: sum('amountNanoEur'),
    kinds: LINE_KINDS.flatMap((kind) => {
      const own = lines.filter((line) => line.kind === kind);
      if (own.length === 0) return [];
      const energyWh = own.reduce((total, line) => total + line.energyWh, 0);
      const amount = own.reduce((total, line) => total + line.amountNanoEur, 0n);
      return [{ kind, lines: own.length, energyWh, amountNanoEur: moneyToJson(amount) }];
    }),
    tariff: split.length === 0 ? null : partsToJson(parts),
  };
}

export function statementHandlers(
  queries: Queries,
  maxLines = MAX_LINES,
): Pick<RpcHandlers, 'prosumer_getStatement'> {
  return { prosumer_getStatement: (params) => getStatement(queries, params, maxLines) };
}
