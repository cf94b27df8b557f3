/** Asks the nodes for their members' statements as the replay settles the steps, and compares them with the model's. */
import { setTimeout as delay } from 'node:timers/promises';
import { accountName } from '../../../node/chain/protocol/accounts.ts';
import type { SettlementLine } from '../../../node/chain/protocol/receipts.ts';
import type { Genesis } from '../../../node/chain/protocol/types.ts';
import type { ExecutedBlock, ReferenceState } from '../../../node/lab/simulation/reference/model.ts';
import { balanceNanoEur } from '../../../node/lab/simulation/reference/money.ts';
import { listReferenceLines, sumLine } from '../../../node/lab/simulation/reference/statement.ts';
import type { Findings } from '../../../node/outputs/reports/chain/check.ts';
import { WattmeshError } from '../../../node/platform/util/errors.ts';
import { getOrInsert } from '../../../node/platform/util/maps.ts';
import { mapNodes } from '../patient-call.ts';
import type { Block, Witness } from './blocks.ts';
import { type Account, type BookedLine, compareStatement, type Statement } from './expected-statement.ts';

/** The steps of one statement. Only their lines are held in memory. */
const RANGE_STEPS = 24;
/** Up to this many statements of a range, every full node is asked for every member. */
const ALL_PAIRS = 64;
const RETRY_MS = 500;
const MAX_TRIES = 10;

export interface StatementAudit {
  add(block: Block, executed: ExecutedBlock): Promise<void>;
  /** Compares the steps that remain. */
  finish(): Promise<Findings>;
}

interface Options {
  genesis: Genesis;
  witnesses: readonly Witness[];
  /** Steps from this one on are left out. */
  steps: number;
}

interface Books extends Options {
  /** The first step that has not been compared; `lines` and `readings` hold it and later ones, by member. */
  fromStep: number;
  lines: Map<number, BookedLine[]>;
  readings: Map<number, SettlementLine[]>;
  state: ReferenceState | null;
  hasDecree: boolean;
  counts: { statements: number; lines: number; wrong: number };
  /** The first of each node. */
  failures: Map<string, string>;
  unread: string | undefined;
}

/** A node's own member, and for a full node a share of the others, so that each member has a second witness. */
function chooseMembers(node: Witness, witnesses: readonly Witness[], members: number): number[] {
  const full = witnesses.filter(({ isLight }) => !isLight);
  const isAsked = (member: number): boolean =>
    member === node.member ||
    (!node.isLight && (full.length * members <= ALL_PAIRS || full[(member + 1) % full.length] === node));

  return Array.from({ length: members }, (_, member) => member).filter(isAsked);
}

/** Null: the node has pruned these steps. It may be repairing a block, and a long chain can reach its rate limit. */
async function askStatement(books: Books, { call }: Witness, account: Account): Promise<Statement | null> {
  const asked = { id: accountName(account.member), fromStep: books.fromStep, toStep: account.toStep };

  for (let tries = 1; ; tries++) {
    try {
      return await call('prosumer_getStatement', asked);
    } catch (error) {
      if (!(error instanceof WattmeshError)) throw error;
      if (error.code === 'HISTORY_NOT_KEPT') return null;
      if (['NODE_UNREACHABLE', 'RPC_TIMEOUT'].includes(error.code) || tries === MAX_TRIES) throw error;
      await delay(RETRY_MS);
    }
  }
}

/** A full node that has the first block has every step. A light node stores its statement before it prunes. */
async function mayLackSteps({ isLight, isWhole, call }: Witness): Promise<boolean> {
  if (isLight) return !isWhole;

  try {
    await call('chain_getBlock', { height: 1 });
    return false;
  } catch (error) {
    if (error instanceof WattmeshError && error.code === 'HISTORY_NOT_KEPT') return true;
    throw error;
  }
}

async function auditStatement(books: Books, node: Witness, account: Account): Promise<void> {
  const { genesis, fromStep, hasDecree, counts, failures } = books;
  const stated = await askStatement(books, node, account);

  const isCut = stated === null || stated.fromStep !== fromStep;
  const mayBeCut = isCut && (await mayLackSteps(node));
  if (stated === null && mayBeCut) return;

  const difference =
    stated === null || (isCut && !mayBeCut)
      ? `step ${fromStep} is left out`
      : compareStatement(stated, account, { params: genesis.params, isLight: node.isLight, hasDecree });

  counts.statements++;
  counts.lines += stated?.lines.length ?? 0;
  if (difference === null) return;

  counts.wrong++;
  if (!failures.has(node.name))
    failures.set(node.name, `${node.name} on ${accountName(account.member)}: ${difference}`);
}

/** Removes the entries up to a step from a member's list, and returns them. */
function takeUntil<T extends { step: number }>(lists: Map<number, T[]>, member: number, toStep: number): T[] {
  const all = lists.get(member) ?? [];
  lists.set(
    member,
    all.filter(({ step }) => step > toStep),
  );
  return all.filter(({ step }) => step <= toStep);
}

/** The closing balances come from the model's ledger, not from the lines that they are compared with. */
function closeAccounts(books: Books, state: ReferenceState, toStep: number): Account[] {
  return state.members.map((_, member) => {
    const lines = takeUntil(books.lines, member, toStep);
    const later = books.lines.get(member)!.reduce((total, line) => total + sumLine(line), 0n);
    const closingNanoEur = balanceNanoEur(state, member) - later;
    return { member, toStep, closingNanoEur, lines, readings: takeUntil(books.readings, member, toStep) };
  });
}

/** Compares the settled steps that are waiting, if they are at least `leastSteps`. */
async function compareSettled(books: Books, leastSteps: number): Promise<void> {
  const { witnesses, state } = books;
  const endStep = Math.min(books.steps, state?.nextToSettle ?? 0);
  if (state === null || endStep - books.fromStep < leastSteps) return;

  const accounts = closeAccounts(books, state, endStep - 1);
  await mapNodes(witnesses, async (node) => {
    try {
      for (const member of chooseMembers(node, witnesses, accounts.length))
        await auditStatement(books, node, accounts[member]!);
    } catch (error) {
      if (!(error instanceof WattmeshError)) throw error;
      books.unread ??= `${node.name}: ${error.message}`;
    }
  });
  books.fromStep = endStep;
}

export function startStatementAudit(options: Options): StatementAudit {
  const books: Books = {
    ...options,
    fromStep: 0,
    lines: new Map(),
    readings: new Map(),
    state: null,
    hasDecree: false,
    counts: { statements: 0, lines: 0, wrong: 0 },
    failures: new Map(),
    unread: undefined,
  };

  return {
    async add({ height: blockHeight, hash: blockHash }, executed) {
      // A chain may run on long after the last step that is judged.
      if (books.state !== null && books.state.nextToSettle >= options.steps) return;

      for (const line of listReferenceLines(options.genesis, executed))
        getOrInsert(books.lines, line.member, () => []).push({ ...line, blockHeight, blockHash });
      for (const line of executed.receipts.settlements)
        getOrInsert(books.readings, line.member, () => []).push(line);

      books.state = executed.state;
      books.hasDecree ||= executed.state.policy !== options.genesis.policy;
      await compareSettled(books, RANGE_STEPS);
    },
    async finish() {
      await compareSettled(books, 1);

      const { counts, failures, unread, fromStep } = books;
      const nodes = [...failures.keys()].sort();
      return {
        observed: counts.statements,
        evidence: `${counts.statements} statements with ${counts.lines} lines, of steps 0 to ${fromStep - 1}`,
        failure:
          counts.wrong > 0 &&
          `${counts.wrong} of ${counts.statements} statements differ; ${failures.get(nodes[0]!)}`,
        unread,
        nodes,
      };
    },
  };
}
