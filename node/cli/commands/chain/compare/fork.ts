/** Finds where two nodes' chains part, and the blocks that only one of them has. */
import { MAX_LIMIT } from '../../../../daemon/rpc/schema/common.ts';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { WattmeshError } from '../../../../platform/util/errors.ts';
import type { ComparedNode, Pair } from './nodes.ts';

type Header = Result<'chain_getHeaders'>['items'][number];
type Tip = Result<'chain_getInfo'>;

export interface Fork {
  tips: Pair<Tip>;
  /** The last block of both chains. */
  shared: { height: number; hash: string };
  /** Each node's first blocks above it, lowest first. */
  branches: Pair<Header[]>;
}

/** A search starts again if a reorganisation changes a chain under it. */
const MAX_SEARCHES = 5;

export function mapBoth<T, R>([first, second]: Pair<T>, work: (one: T) => Promise<R>): Promise<Pair<R>> {
  return Promise.all([work(first), work(second)]);
}

async function readHeaders({ client }: ComparedNode, from: number, to: number): Promise<Header[]> {
  const headers: Header[] = [];
  for (let next: number | null = from; next !== null && next <= to;) {
    const limit: number = Math.min(MAX_LIMIT, to - next + 1);
    const page: Result<'chain_getHeaders'> = await client.call('chain_getHeaders', {
      from: next,
      limit,
      order: 'asc',
    });
    headers.push(...page.items);
    next = page.nextFrom;
  }
  return headers;
}

/** Null unless both chains have the same block at this height. */
async function readShared(nodes: Pair<ComparedNode>, height: number): Promise<Header | null> {
  const [[first], [second]] = await mapBoth(nodes, (node) => readHeaders(node, height, height));
  return first !== undefined && first.hash === second?.hash ? first : null;
}

function forkNotKeptError(nodes: Pair<ComparedNode>, tips: Pair<Tip>): WattmeshError {
  const side = tips[0].firstHeight > tips[1].firstHeight ? 0 : 1;
  return new WattmeshError({
    code: 'HISTORY_NOT_KEPT',
    message: `the nodes have no stored block in common: ${nodes[side].name} stores blocks from height ${tips[side].firstHeight}`,
    remedy: `compare ${nodes[side === 0 ? 1 : 0].name} with a node that keeps all blocks`,
  });
}

/** Bisects the heights that both nodes store. A pruning node also has the header below its first block. */
async function findLastShared(nodes: Pair<ComparedNode>, tips: Pair<Tip>): Promise<Header> {
  const lowest = Math.max(0, ...tips.map(({ firstHeight }) => firstHeight - 1));
  let parted = Math.min(...tips.map(({ height }) => height));
  if (parted < lowest) throw forkNotKeptError(nodes, tips);

  const top = await readShared(nodes, parted);
  if (top !== null) return top;

  let shared = await readShared(nodes, lowest);
  if (shared === null) throw forkNotKeptError(nodes, tips);

  while (shared.height + 1 < parted) {
    const middle = Math.floor((shared.height + parted) / 2);
    const header: Header | null = await readShared(nodes, middle);
    if (header === null) parted = middle;
    else shared = header;
  }
  return shared;
}

/** Whether the headers lead from the shared block towards the tip that was read before them. */
function isBranchOf(tip: Tip, shared: Header, branch: readonly Header[], depth: number): boolean {
  const chain = [shared, ...branch];
  const last = chain.at(-1)!;
  const isLinked = branch.every(({ parent }, i) => parent === chain[i]!.hash);
  return isLinked && (last.height === tip.height ? last.hash === tip.hash : branch.length === depth);
}

/** Reads at most `depth` headers of each branch. */
export async function findFork(nodes: Pair<ComparedNode>, depth: number): Promise<Fork> {
  for (let search = 0; search < MAX_SEARCHES; search++) {
    const tips = await mapBoth(nodes, ({ client }) => client.call('chain_getInfo'));
    const shared = await findLastShared(nodes, tips);
    const branches = await mapBoth([0, 1] as const, (side) =>
      readHeaders(nodes[side], shared.height + 1, Math.min(tips[side].height, shared.height + depth)),
    );

    const [[first], [second]] = branches;
    const hasParted = first === undefined || first.hash !== second?.hash;
    if (hasParted && branches.every((branch, side) => isBranchOf(tips[side]!, shared, branch, depth))) {
      return { tips, shared: { height: shared.height, hash: shared.hash }, branches };
    }
  }

  throw new WattmeshError({
    code: 'CURSOR_CONFLICT',
    message: 'reorganisations kept changing the chains while they were compared',
    remedy: 'run the command again',
  });
}
