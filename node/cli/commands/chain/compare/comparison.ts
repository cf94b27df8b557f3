/** Finds the first block on which two nodes disagree. Each node traces with its own rules; this only compares. */
import { setTimeout as delay } from 'node:timers/promises';
import type { ParamsInput, Result } from '../../../../daemon/rpc/schema/methods.ts';
import { hasCode, WattmeshError } from '../../../../platform/util/errors.ts';
import type { Trace } from '../trace.ts';
import { type Difference, haveSameViolation, listDifferences, type Verdict } from './differences.ts';
import { type Fork, findFork, mapBoth } from './fork.ts';
import type { ComparedNode, Pair } from './nodes.ts';

type Side = 0 | 1;
type Refusal = Result<'chain_getRefusedBlocks'>[number];

/** A block that one node may judge differently from the other. */
interface Suspect {
  height: number;
  hash: string;
  author: string;
  /** The node that has the block. */
  holder: Side;
  /** On the holder's main chain; otherwise the holder has refused it. */
  isOnChain: boolean;
}

export interface Disagreement {
  block: Suspect;
  verdicts: Pair<Verdict>;
  differences: Difference[];
}

/** A block that a node could not trace. */
export interface Gap {
  block: Suspect;
  side: Side;
  error: WattmeshError;
}

export interface Comparison extends Fork {
  outcome: 'agree' | 'disagree' | 'behind' | 'branches' | 'untraced';
  refusals: Pair<Refusal[]>;
  /** The number of blocks that both nodes traced alike. */
  alike: number;
  /** Null also with `disagree`, if only the final blocks conflict. */
  disagreement: Disagreement | null;
  gaps: Gap[];
}

const RETRY_MS = 500;
/** A lead of this many blocks may only mean that they are on their way, so the nodes are asked again. */
const IN_FLIGHT_BLOCKS = 2;
const IN_FLIGHT_RETRIES = 3;

const otherSide = (side: Side): Side => (side === 0 ? 1 : 0);

/** Returns the node's error, and throws that of the connection. A busy node is asked again until the timeout. */
async function requestTrace(
  { client }: ComparedNode,
  block: ParamsInput<'chain_traceBlock'>,
  timeoutMs: number,
): Promise<Trace | WattmeshError> {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    try {
      return await client.call('chain_traceBlock', { ...block, raw: true });
    } catch (error) {
      if (!(error instanceof WattmeshError) || error.details.rpcCode === undefined) throw error;
      if (!hasCode(error, 'TRACE_BUSY', 'RPC_RATE_LIMIT') || performance.now() >= deadlineMs) return error;
    }
    await delay(RETRY_MS);
  }
}

/** The block came from the other node's store, so a refusal of its header is a verdict too. */
function readVerdict(answer: Trace | WattmeshError): Verdict | WattmeshError {
  if (!(answer instanceof WattmeshError)) return { violation: answer.violation, trace: answer };
  if (answer.code !== 'TRACE_BLOCK_REFUSED') return answer;

  const { rule, ruleMessage } = answer.details;
  const violation = {
    rule: String(rule),
    message: String(ruleMessage),
    transactionIndex: null,
    transaction: null,
  };
  return { violation, trace: null };
}

/** Traces a block on the node that has it, and carries it to the other. */
async function traceOnBoth(
  nodes: Pair<ComparedNode>,
  block: Suspect,
  timeoutMs: number,
): Promise<Gap | { verdicts: Pair<Verdict> }> {
  const { holder, hash } = block;
  const trace = await requestTrace(nodes[holder], { hash }, timeoutMs);
  if (trace instanceof WattmeshError) return { block, side: holder, error: trace };

  const side = otherSide(holder);
  const carried = readVerdict(await requestTrace(nodes[side], { block: trace.raw!.block }, timeoutMs));
  if (carried instanceof WattmeshError) return { block, side, error: carried };

  const own = { violation: trace.violation, trace };
  return { verdicts: holder === 0 ? [own, carried] : [carried, own] };
}

/**
 * The blocks of both branches and the refused ones, lowest first. A fork often begins with blocks that are valid for
 * both, and nodes on one chain may still differ about a block that neither has kept on it.
 */
function listSuspects({ branches }: Fork, refusals: Pair<Refusal[]>): Suspect[] {
  const suspects = new Map<string, Suspect>();
  for (const [lists, isOnChain] of [[branches, true] as const, [refusals, false] as const]) {
    for (const holder of [0, 1] as const) {
      for (const { height, hash, author } of lists[holder]) {
        suspects.getOrInsert(hash, { height, hash, author, holder, isOnChain });
      }
    }
  }
  return [...suspects.values()].sort((a, b) => a.height - b.height);
}

async function findDisagreement(
  nodes: Pair<ComparedNode>,
  suspects: readonly Suspect[],
  timeoutMs: number,
): Promise<Pick<Comparison, 'alike' | 'disagreement' | 'gaps'>> {
  const gaps: Gap[] = [];
  let alike = 0;

  for (const block of suspects) {
    // The rest of a branch builds on the block that could not be traced.
    if (block.isOnChain && gaps.some((gap) => gap.block.isOnChain && gap.block.holder === block.holder))
      continue;

    const traced = await traceOnBoth(nodes, block, timeoutMs);
    if ('error' in traced) {
      gaps.push(traced);
      continue;
    }

    // A chain can hold a block that both builds refuse, if an earlier build of that node accepted it.
    const { verdicts } = traced;
    const differences = listDifferences(verdicts);
    const holdsInvalid = block.isOnChain && verdicts[block.holder].violation !== null;
    if (differences.length > 0 || holdsInvalid || !haveSameViolation(verdicts)) {
      return { alike, disagreement: { block, verdicts, differences }, gaps };
    }
    alike++;
  }

  return { alike, disagreement: null, gaps };
}

function decideOutcome({ tips, shared, branches }: Fork, gaps: readonly Gap[]): Comparison['outcome'] {
  // No node leaves its final block, so such branches never join, however valid their blocks are.
  if (tips.every(({ finalHeight }) => finalHeight > shared.height)) return 'disagree';
  if (gaps.some(({ block }) => block.isOnChain)) return 'untraced';

  const ahead = branches.filter((branch) => branch.length > 0).length;
  if (ahead === 0) return 'agree';
  return ahead === 1 ? 'behind' : 'branches';
}

/** Gives a new block a moment to reach the other node, or a sound network would often seem to differ. */
async function findSettledFork(nodes: Pair<ComparedNode>, depth: number): Promise<Fork> {
  for (let retry = 0; ; retry++) {
    const fork = await findFork(nodes, depth);
    const lead = Math.max(...fork.tips.map(({ height }) => height)) - fork.shared.height;
    if (lead === 0 || lead > IN_FLIGHT_BLOCKS || retry === IN_FLIGHT_RETRIES) return fork;
    await delay(RETRY_MS);
  }
}

/** `depth` bounds the blocks that are traced of each branch. */
export async function compareNodes(
  nodes: Pair<ComparedNode>,
  { depth, timeoutMs }: { depth: number; timeoutMs: number },
): Promise<Comparison> {
  const fork = await findSettledFork(nodes, depth);
  const refusals = await mapBoth(nodes, ({ client }) => client.call('chain_getRefusedBlocks'));
  const found = await findDisagreement(nodes, listSuspects(fork, refusals), timeoutMs);

  const outcome = found.disagreement === null ? decideOutcome(fork, found.gaps) : 'disagree';
  return { ...fork, ...found, outcome, refusals };
}
