/** A node that downloads a state from its peers instead of executing the chain, and nodes that prune old blocks. */
import { beforeAll, describe, expect, it } from 'vitest';
import { decode, encode } from '../../../chain/protocol/codec.ts';
import { SNAPSHOT_PART_BYTES, SnapshotAnswer, SnapshotRequest } from '../../../chain/protocol/wire.ts';
import { verifyChain } from '../../../daemon/store/chain/verify-chain.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { blockKey, snapshotKey } from '../../../platform/storage/layout.ts';
import { createSimCommunity } from './community.ts';
import { simulatedSigner, simulatedVerifier } from './keys.ts';
import { GOOD_LINKS } from './network.ts';
import { createSimulation, type Simulation } from './simulation.ts';
import { claimedWork } from './work.ts';
import type { Machine } from './world.ts';

const MINERS = 4;
/** The last node: it does not mine and joins late. */
const LATE = MINERS;
const SPACING_MS = 2000;
const INTERVAL = 64;

/** Overrides a miner's response to a state request from a byte offset; undefined: the honest response. */
type Answer = (offset: number) => Uint8Array | null | undefined;

interface Harness {
  simulation: Simulation;
  /** By miner. */
  answers: (Answer | undefined)[];
}

/** Four miners, linked with all, and a node that is down. `keepBlocks` holds for all miners but the last. */
async function build(blocks: number, keepBlocks: number | null = null): Promise<Harness> {
  const answers: Harness['answers'] = [];
  const given = { seed: 5n, members: 24, miners: MINERS, signerFromSeed: simulatedSigner };
  const community = createSimCommunity(given);
  const all = Array.from({ length: MINERS + 1 }, (_, node) => node);
  const simulation = await createSimulation({
    seed: 5n,
    document: community.document,
    verifier: simulatedVerifier,
    nodes: all.map((node) => ({
      miner: node === LATE ? null : { member: node, signer: community.members[node]!.account },
      hashesPerSecond: node === LATE ? 0 : 2048 / MINERS,
      keepBlocks: node < MINERS - 1 ? keepBlocks : null,
      adversary: {
        kind: 'state',
        answer: (_, { protocol, bytes }) =>
          protocol === 'snapshot' ? answers[node]?.(decode(SnapshotRequest, bytes)!.offset) : undefined,
      },
    })),
    links: all.map((node) => all.filter((other) => other !== node)),
    conditions: GOOD_LINKS,
    work: claimedWork,
    repeatOneIn: 1000,
    traffic: community.traffic,
  });
  simulation.crash(LATE);
  while (chainOf(simulation, 0).tip().height < blocks) await simulation.run(10 * SPACING_MS);
  return { simulation, answers };
}

const chainOf = (simulation: Simulation, node: number) => simulation.machines[node]!.core!.chain;

/** Advances virtual time until the late node has caught up. */
async function catchUp(simulation: Simulation): Promise<void> {
  const gap = () => chainOf(simulation, 0).tip().height - chainOf(simulation, LATE).tip().height;
  for (let i = 0; i < 100 && gap() > 2; i++) await simulation.run(SPACING_MS);
  expect(gap()).toBeLessThanOrEqual(2);
}

/** Starts the late node with an empty disk; returns the machine and the height of the state that it will download. */
async function join(
  { simulation, answers }: Harness,
  given: { fromSnapshot: boolean; answers?: Harness['answers'] },
): Promise<{ late: Machine; base: number }> {
  const late = simulation.machines[LATE]!;
  simulation.crash(LATE);
  late.disk.restore(new Map());
  late.options.fromSnapshot = given.fromSnapshot;
  late.bans.length = 0;
  late.points.clear();
  answers.splice(0, MINERS, ...(given.answers ?? []));
  const final = chainOf(simulation, 0).final().height;
  await simulation.restart(LATE);
  await catchUp(simulation);
  return { late, base: final - (final % INTERVAL) };
}

/** Removes a record from the disk of a node that is down. */
function remove({ disk }: Machine, key: Uint8Array): void {
  const image = new Map(disk.image());
  expect(image.delete(key.toHex())).toBe(true);
  disk.restore(image);
}

async function isWhole({ core, store }: Machine): Promise<void> {
  const to = core!.chain.final().height;
  const result = await verifyChain(core!.chain, store!, { to, shouldRepair: false });
  expect(result).toMatchObject({ ok: true, checked: to });
}

let young: Harness;
let old: Harness;
beforeAll(async () => {
  await installHasher();
  young = await build(100);
  old = await build(230, INTERVAL);
});

describe('a new node that starts from a state', () => {
  it('downloads it at a final block, in parts, and executes only later blocks', async () => {
    const { late, base } = await join(young, { fromSnapshot: true });
    const { chain } = late.core!;
    const idAt = (height: number) => chain.mainChainAt(height)!.id;
    expect(base).toBeGreaterThan(0);
    expect(chain.baseHeight()).toBe(base);
    expect((await late.store!.snapshot(base, idAt(base)))!.length).toBeGreaterThan(SNAPSHOT_PART_BYTES);
    expect(await late.store!.block(base, idAt(base))).toBeNull();
    expect(await late.store!.block(base + 1, idAt(base + 1))).not.toBeNull();
    await isWhole(late);
  });

  it('bans a peer that sends a wrong one, and downloads it from another', async () => {
    const { chain } = young.simulation.machines[0]!.core!;
    const { height, id } = chain.mainChainAt(chain.final().height - (chain.final().height % INTERVAL))!;
    const { length: size } = (await young.simulation.machines[0]!.store!.snapshot(height, id))!;
    const liar: Answer = (offset) => {
      const part = new Uint8Array(Math.min(SNAPSHOT_PART_BYTES, size - offset)).fill(7);
      return encode(SnapshotAnswer, { size, part });
    };
    // The first two peers that are asked lie, whichever they are.
    const liars = new Set<number>();
    const answers = Array.from(
      { length: MINERS },
      (_, miner): Answer =>
        (offset) => {
          if (liars.size < 2) liars.add(miner);
          return liars.has(miner) ? liar(offset) : undefined;
        },
    );
    const { late, base } = await join(young, { fromSnapshot: true, answers });
    expect(late.core!.chain.baseHeight()).toBe(base);
    expect(late.bans.length).toBeGreaterThan(0);
    for (const { peer, reason } of late.bans) {
      expect([...liars]).toContain(peer);
      expect(reason).toContain('PEER_SNAPSHOT');
    }
  });

  it('continues with other peers when one stops responding', async () => {
    const quitter: Answer = (offset) => (offset === 0 ? undefined : null);
    const answers = [undefined, quitter, quitter, quitter];
    const { late, base } = await join(young, { fromSnapshot: true, answers });
    expect(late.core!.chain.baseHeight()).toBe(base);
    expect(late.bans).toEqual([]);
  });

  it('keeps its base after a crash, and starts over without a stored state', async () => {
    const { simulation } = young;
    const { late, base } = await join(young, { fromSnapshot: true });
    simulation.crash(LATE, 'torn');
    await simulation.restart(LATE);
    const { chain } = late.core!;
    expect([chain.baseHeight(), chain.final().height >= base]).toEqual([base, true]);
    simulation.crash(LATE);
    remove(late, snapshotKey(base, chain.mainChainAt(base)!.id));
    await simulation.restart(LATE);
    expect(late.core!.chain.tip().height).toBe(0);
    await catchUp(simulation);
  });

  it('executes the whole chain when no peer serves one', async () => {
    const silent: Answer = () => null;
    const { late } = await join(young, { fromSnapshot: true, answers: [silent, silent, silent, silent] });
    expect(late.core!.chain.baseHeight()).toBe(0);
    await isWhole(late);
  });
});

it('reads old blocks after startup, and refetches a corrupt one from a peer', async () => {
  const { simulation } = young;
  const machine = simulation.machines[0]!;
  const { id } = machine.core!.chain.mainChainAt(5)!;
  simulation.crash(0);
  remove(machine, blockKey(5, id));
  await simulation.restart(0);
  expect(machine.core!.chain.tip().height).toBeGreaterThan(INTERVAL);
  expect(machine.core!.repairsLeft()).toBe(1);
  await simulation.run(10 * SPACING_MS);
  expect(machine.core!.repairsLeft()).toBe(0);
  expect(await machine.store!.block(5, id)).not.toBeNull();
});

describe('a pruning node', () => {
  it('prunes old blocks, and can still execute and serve all that it keeps', async () => {
    const machine = old.simulation.machines[0]!;
    const { chain } = machine.core!;
    const base = chain.baseHeight();
    expect(base % INTERVAL).toBe(0);
    const kept = chain.tip().height - base;
    expect(kept).toBeGreaterThanOrEqual(INTERVAL);
    expect(kept).toBeLessThanOrEqual(3 * INTERVAL);
    const isThere = async (height: number) =>
      (await machine.store!.block(height, chain.mainChainAt(height)!.id)) !== null;
    expect(await Promise.all([1, base, base + 1].map(isThere))).toEqual([false, false, true]);
    expect(await machine.store!.receipts(chain.mainChainAt(base)!.id)).toBeNull();
    await isWhole(machine);
  });

  it('is not asked for pruned blocks: a new node fetches them from others', async () => {
    const { late } = await join(old, { fromSnapshot: false });
    const { chain } = late.core!;
    expect(chain.baseHeight()).toBe(0);
    expect(await late.store!.block(1, chain.mainChainAt(1)!.id)).not.toBeNull();
    expect(late.bans).toEqual([]);
  });

  it('knows its oldest retained block after a crash', async () => {
    const { simulation } = old;
    const base = chainOf(simulation, 0).baseHeight();
    simulation.crash(0, 'torn');
    await simulation.restart(0);
    expect(chainOf(simulation, 0).baseHeight()).toBeGreaterThanOrEqual(base);
    expect(simulation.machines[0]!.core!.repairsLeft()).toBe(0);
  });
});
