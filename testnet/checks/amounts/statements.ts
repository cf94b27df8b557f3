/** Asks the nodes for their members' statements as the replay settles the steps, and compares them with the model's. */
import pRetry from 'p-retry';
import { accountName } from '../../../node/chain/protocol/accounts.ts';
import type { SettlementLine } from '../../../node/chain/protocol/receipts.ts';
import type { Genesis } from '../../../node/chain/protocol/types.ts';
import type { ReferenceState } from '../../../node/lab/simulation/reference/model.ts';
import { balanceNanoEur } from '../../../node/lab/simulation/reference/money.ts';
import { listReferenceLines, sumLine } from '../../../node/lab/simulation/reference/statement.ts';
import { hasCode, ignoreCodes, WattmeshError } from '../../../node/platform/util/errors.ts';
import { sumBigints } from '../../../node/platform/util/sums.ts';
import { mapNodes } from '../patient-call.ts';
import type { Audit, Witness } from './blocks.ts';
import { type Account, type BookedLine, compareStatement, type Statement } from './expected-statement.ts';

/** The steps of one statement. Only their lines are held in memory. */
const RANGE_STEPS = 24;
/** Up to this many statements of a range, every full node is asked for every member. */
const ALL_PAIRS = 64;
/** A node may be repairing a block, and a long chain can reach its rate limit. */
const RETRIES = { retries: 9, factor: 1, minTimeout: 500 };

interface Options {
  genesis: Genesis;
  witnesses: readonly Witness[];
  /** Steps from this one on are left out. */
  steps: number;
}

interface Books extends Options {
  /** The first step that has not been compared; `lines` and `readings` hold it and later ones. */
  fromStep: number;
  lines: BookedLine[];
  readings: SettlementLine[];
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

const ignorePruned = ignoreCodes('HISTORY_NOT_KEPT');

/** Reads a member's statement; null if the node has pruned these steps. */
function askStatement(books: Books, { call }: Witness, account: Account): Promise<Statement | null> {
  const asked = { id: accountName(account.member), fromStep: books.fromStep, toStep: account.toStep };

  return pRetry(() => call('prosumer_getStatement', asked).catch(ignorePruned), {
    ...RETRIES,
    shouldRetry: ({ error }) =>
      error instanceof WattmeshError && !hasCode(error, 'NODE_UNREACHABLE', 'RPC_TIMEOUT'),
  });
}

/** Whether a statement may start late: on a full node that has pruned, or a light one whose history has a gap. */
async function mayLackSteps({ isLight, isWhole, call }: Witness): Promise<boolean> {
  if (isLight) return !isWhole;
  return (await call('chain_getBlock', { height: 1 }).catch(ignorePruned)) === null;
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

/** Takes the steps up to `toStep` out of the books. Balances come from the model's ledger, not from these lines. */
function closeAccounts(books: Books, state: ReferenceState, toStep: number): Account[] {
  const isDue = ({ step }: { step: number }): boolean => step <= toStep;
  const lines = Map.groupBy(books.lines.filter(isDue), ({ member }) => member);
  const readings = Map.groupBy(books.readings.filter(isDue), ({ member }) => member);

  books.lines = books.lines.filter((line) => !isDue(line));
  books.readings = books.readings.filter((line) => !isDue(line));
  const later = Map.groupBy(books.lines, ({ member }) => member);

  return state.members.map((_, member) => ({
    member,
    toStep,
    closingNanoEur: balanceNanoEur(state, member) - sumBigints(later.get(member) ?? [], sumLine),
    lines: lines.get(member) ?? [],
    readings: readings.get(member) ?? [],
  }));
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

export function startStatementAudit(options: Options): Audit {
  const books: Books = {
    ...options,
    fromStep: 0,
    lines: [],
    readings: [],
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
        books.lines.push({ ...line, blockHeight, blockHash });
      for (const line of executed.receipts.settlements) books.readings.push(line);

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
