/** For tests only: records a node's run with reorganisations on a simulated disk, and every possible crash state. */
import { createHash } from 'node:crypto';
import { createGenesisBlock } from '../../../chain/consensus/genesis.ts';
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { createTestChain, mineBlock } from '../../../chain/consensus/testing/helpers.ts';
import type { CoreStats } from '../../../chain/core/machine.ts';
import { accountSigner } from '../../../chain/market/testing/helpers.ts';
import { announce, BlockAnnouncement } from '../../../chain/protocol/announcement.ts';
import { encode } from '../../../chain/protocol/codec.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import type { Block } from '../../../chain/protocol/types.ts';
import { createSimDisk } from '../../../lab/simulation/engine/disk.ts';
import { memoisedVerifier } from '../../../lab/simulation/engine/keys.ts';
import { loadVerifier } from '../../../platform/crypto/ed25519.ts';
import type { Miner, MiningJob } from '../../../platform/miner/miner.ts';
import { decodeCommit } from '../../../platform/storage/commit.ts';
import type { Store, StoreOp } from '../../../platform/storage/interface.ts';
import { addressesKey, parseKey } from '../../../platform/storage/layout.ts';
import { bytesFromBigint } from '../../../platform/util/bytes.ts';
import { assert } from '../../../platform/util/errors.ts';
import { createRng, type Rng } from '../../../platform/util/rng.ts';
import { type ReadOptions, readChain } from '../../store/chain/open-chain.ts';
import { settle, startTestNode, type TestNode } from './node.ts';

/** A moment just after a store operation began. */
export interface Boundary {
  image: ReadonlyMap<string, Uint8Array>;
  /** Batches that are not synced. */
  pending: readonly (readonly StoreOp[])[];
  /** Hex id of the tip of the last synced commit; null before the first. */
  syncedTip: string | null;
  /** Hex ids of the parents whose signing record was synced. */
  guards: readonly string[];
  announced: readonly BlockAnnouncement[];
  /** Best block that the network had by then. */
  networkTip: HeaderNode;
}

export interface WorldBlock {
  node: HeaderNode;
  block: Block;
  state: StateStore;
}

/** A recorded run of a node. */
export interface RecordedRun {
  options: ReadOptions;
  /** All batches in the order in which they were written. */
  batches: readonly (readonly StoreOp[])[];
  boundaries: readonly Boundary[];
  blocks: ReadonlyMap<string, WorldBlock>;
  tip: HeaderNode;
  stats: Readonly<CoreStats>;
}

/**
 * The quorum is all three miners: while the tested one is silent, nothing is justified and any block can be reverted.
 */
const MINERS = 3;
/** Blocks per period. The last is the tested node's own, and ends the range that can be reorganised. */
const PERIOD = 10;
const DEEPEST = 8;
const MAX_UNDER_WAY = 3;

/** Finds a nonce for the current job at the given timestamp. */
export type ManualMiner = (timestampMs: number) => { jobId: number; timestampMs: number; nonce: Uint8Array };

interface Recorder {
  readonly options: ReadOptions;
  readonly node: TestNode;
  readonly rng: Rng;
  readonly syncs: (() => void)[];
  readonly blocks: Map<string, WorldBlock>;
  readonly find: ManualMiner;
}

/** Records a run of at least `blocks` blocks, with one reorganisation of depth 1 to 8 in every ten. */
export async function recordRun(given: { blocks: number; seed: bigint }): Promise<RecordedRun> {
  const { rules, genesisState, genesisNode } = createTestChain({ members: 4, miners: MINERS });
  const options: ReadOptions = {
    rules: { ...rules, verifier: memoisedVerifier(loadVerifier().verifier) },
    beginning: { block: createGenesisBlock(rules.genesis, genesisState), state: genesisState },
    miner: { member: 0, signer: accountSigner(0) },
    mining: false,
    randomSeed: given.seed,
  };
  const syncs: (() => void)[] = [];
  const disk = createSimDisk({ sync: (done) => void syncs.push(done) });
  const boundaries: Boundary[] = [];
  const published: BlockAnnouncement[] = [];
  const batches: (readonly StoreOp[])[] = [];
  const blocks = new Map<string, WorldBlock>();
  let tip: WorldBlock = { node: genesisNode, block: options.beginning.block, state: genesisState };
  const best = () => [...blocks.values()].reduce((a, b) => (b.node.work > a.node.work ? b : a), tip).node;
  const store = recordingStore(disk.open(), (promises) => {
    const last = promises.pending.at(-1);
    if (last !== undefined && !batches.includes(last)) batches.push(last);
    boundaries.push({
      ...promises,
      image: disk.image(),
      announced: [...published],
      networkTip: best(),
    });
  });
  const { miner, find } = createManualMiner();
  const node = startTestNode(await readChain(store, options), { miner, published });
  const recorder: Recorder = {
    options,
    node,
    rng: createRng(given.seed),
    syncs,
    blocks,
    find,
  };
  for (let period = 0; tip.node.height < given.blocks; period++)
    tip = await livePeriod(recorder, tip, period);
  await finishSyncs(recorder, 0);
  await node.stop();
  return { options, batches, boundaries, blocks, tip: tip.node, stats: node.core.stats() };
}

async function livePeriod(recorder: Recorder, from: WorldBlock, period: number): Promise<WorldBlock> {
  const depth = 1 + (period % DEEPEST);
  const other = (height: number) => 1 + (height % (MINERS - 1));
  const extend = async (on: WorldBlock, blocks: number): Promise<WorldBlock> => {
    let tip = on;
    for (let i = 0; i < blocks; i++)
      tip = await gossipBlock(recorder, tip, other(tip.node.height + i + period));
    return tip;
  };
  const fork = await extend(from, PERIOD - depth - 2);
  if (depth === 1) await mineOwn(recorder, fork);
  else await extend(fork, depth);
  return mineOwn(recorder, await extend(fork, depth + 1));
}

/** Mines a block as another miner and delivers it by gossip. */
async function gossipBlock(recorder: Recorder, on: WorldBlock, author: number): Promise<WorldBlock> {
  const { node, rng, options } = recorder;
  // Two branches on one parent differ by their timestamps.
  const timestampMs = on.node.timestampMs + options.rules.genesis.params.spacingMs + rng.below(1000);
  const mined = mineBlock(options.rules, { parent: on.node, state: on.state, author, timestampMs });
  const gossiped = { node: mined.node, block: mined.block, state: mined.execution.state };
  recorder.blocks.set(gossiped.node.idHex, gossiped);
  const bytes = encode(BlockAnnouncement, announce(gossiped.block));
  node.runtime.dispatch({
    type: 'gossip',
    topic: 'block',
    messageId: gossiped.node.idHex,
    from: 'peer',
    bytes,
  });
  // Address book writes never trigger a sync of their own.
  const saved = { type: 'put', key: addressesKey(), value: gossiped.node.id } as const;
  if (rng.below(4) === 0) await node.store.raw.write([saved], { sync: false });
  await finishSyncs(recorder, rng.below(MAX_UNDER_WAY + 1));
  return gossiped;
}

async function mineOwn(recorder: Recorder, on: WorldBlock): Promise<WorldBlock> {
  const { node, find, options, rng } = recorder;
  assert(node.core.chain.tip().idHex === on.node.idHex, 'the node follows the best branch');
  node.runtime.dispatch({ type: 'setMining', on: true });
  node.runtime.dispatch({
    type: 'mined',
    ...find(on.node.timestampMs + options.rules.genesis.params.spacingMs),
  });
  node.runtime.dispatch({ type: 'setMining', on: false });

  // The block becomes the tip only once it is synced.
  await finishSyncs(recorder, 0);
  const mined = node.core.chain.tip();
  assert(mined.parent?.idHex === on.node.idHex, 'the own block is the tip');
  const own = {
    node: mined,
    block: node.core.chain.block(mined.idHex)!,
    state: node.core.chain.execution(mined).state,
  };
  recorder.blocks.set(mined.idHex, own);
  await finishSyncs(recorder, rng.below(MAX_UNDER_WAY + 1));
  return own;
}

/** Completes pending disk syncs, except the last `underWay`. */
async function finishSyncs({ syncs }: Recorder, underWay: number): Promise<void> {
  while (syncs.length > underWay) syncs.shift()!();
  await settle();
}

/** A miner that mines only when the test calls `find`. */
export function createManualMiner(): { miner: Miner; find: ManualMiner } {
  let job: MiningJob | null = null;
  const miner = {
    mine: (given: MiningJob) => {
      job = given;
    },
    cancel: () => {
      job = null;
    },
  } as Pick<Miner, 'mine' | 'cancel'> as Miner;
  const find = (timestampMs: number) => {
    assert(job !== null, 'there is a job');
    const root = job.rootAt(timestampMs);
    for (let i = 0n; ; i++) {
      const nonce = bytesFromBigint(i, 32);
      const hash = createHash('sha256').update(root).update(nonce).digest('hex');
      if (BigInt(`0x${hash}`) <= job.target) return { jobId: job.id, timestampMs, nonce };
    }
  };
  return { miner, find };
}

/** Calls `onBegin` as each operation begins, with the unsynced batches and the synced tip and signing records. */
function recordingStore(
  store: Store,
  onBegin: (promises: Pick<Boundary, 'pending' | 'syncedTip' | 'guards'>) => void,
): Store {
  const pending: (readonly StoreOp[])[] = [];
  const guards: string[] = [];
  let syncedTip: string | null = null;
  const begin = () => onBegin({ pending: [...pending], syncedTip, guards: [...guards] });
  const note = (op: StoreOp): void => {
    const parsed = parseKey(op.key);
    if (parsed?.family === 'authored') guards.push(parsed.id.toHex());
    if (parsed?.family === 'tip' && op.type === 'put') syncedTip = decodeCommit(op.value)!.tipId.toHex();
  };
  return {
    ...store,
    async write(ops, options) {
      pending.push(ops);
      const written = store.write(ops, options);
      begin();
      await written;
      if (!options.sync) return;
      for (const batch of pending.splice(0, pending.indexOf(ops) + 1)) batch.forEach(note);
    },
    get(key) {
      begin();
      return store.get(key);
    },
    range(from, to, limit) {
      begin();
      return store.range(from, to, limit);
    },
  };
}
