/** Which nodes call themselves stranded, among nodes that mine and sync. The swarm covers random faults and recoveries. */
import { beforeAll, describe, expect, it } from 'vitest';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { createSimCommunity } from './community.ts';
import { simulatedSigner, simulatedVerifier } from './keys.ts';
import { GOOD_LINKS } from './network.ts';
import { createSimulation } from './simulation.ts';
import { claimedWork } from './work.ts';

const MINERS = [0, 1, 2, 3];
/** Neither of them mines. */
const FULL = 4;
const LIGHT = 5;
const NODES = [...MINERS, FULL, LIGHT];
const SPACING_MS = 2000;

beforeAll(() => installHasher());

/** Returns once the first blocks are final. */
async function start(options = () => ({}), limits = {}) {
  const seed = 5n;
  const given = { seed, members: 6, miners: 4, version: 7, params: { spacingMs: SPACING_MS } };
  const { document, members } = createSimCommunity({ ...given, signerFromSeed: simulatedSigner });
  const everStranded = new Set();

  const simulation = await createSimulation({
    seed,
    document,
    verifier: simulatedVerifier,
    nodes: members.map(({ account }, node) => ({
      miner: node < FULL ? { member: node, signer: account } : null,
      hashesPerSecond: node < FULL ? 512 : 0,
      light: node === LIGHT ? { accountKey: account.publicKey } : undefined,
      ...options(node),
    })),
    links: NODES.map((node) => NODES.filter((other) => other !== node)),
    conditions: GOOD_LINKS,
    work: claimedWork,
    repeatOneIn: 1000,
    limits,
    observer: { onNotice: ({ index }, { type }) => type === 'stranded' && everStranded.add(index) },
  });

  const { network, machines } = simulation;
  const chain = (node) => machines[node].core.chain;
  const run = (spacings) => simulation.run(spacings * SPACING_MS);
  await run(40);
  expect(chain(0).final().height).toBeGreaterThan(0);

  return {
    simulation,
    chain,
    run,
    status: (node) => machines[node].core.sync.status(),
    listStranded: () => [...everStranded].sort(),
    /** Replaces any earlier partition. */
    split(side) {
      const rest = NODES.filter((node) => !side.includes(node));
      network.setLinks(NODES.map((node) => (side.includes(node) ? side : rest).filter((n) => n !== node)));
    },
    /** As `data resync` does, except that a miner also forgets what it has signed. */
    async resync(nodes) {
      for (const node of nodes) simulation.crash(node);
      for (const node of nodes) machines[node].disk.restore(new Map());
      for (const node of nodes) await simulation.restart(node);
    },
    expectOneChain() {
      const { height, idHex } = chain(0).final();
      expect(NODES.map((node) => chain(node).mainChainAt(height)?.idHex)).toEqual(NODES.map(() => idHex));
      expect(chain(0).tip().height - height).toBeLessThan(30);
    },
  };
}

/** All but miner 3 finalise a branch that it lacks. */
async function finaliseWithoutLastMiner(spacings) {
  const net = await start();
  net.split([3]);
  await net.run(spacings);
  expect(net.chain(LIGHT).final().height).toBeGreaterThan(net.chain(3).final().height + 20);
  return net;
}

describe('after the miners have abandoned final blocks', () => {
  it.each([60, 300])(
    'the nodes that hold them are stuck until they resync, %i spacings deep',
    async (spacings) => {
      const net = await finaliseWithoutLastMiner(spacings);
      const abandoned = net.chain(LIGHT).final();
      net.split(MINERS);
      await net.resync([0, 1, 2]);

      // These miners would not refuse the abandoned blocks, so they must finalise others first.
      await net.run(40);
      net.split(NODES);
      await net.run(20);

      for (const node of [FULL, LIGHT])
        expect(net.status(node)).toMatchObject({ state: 'stuck', cause: 'stranded' });
      while (net.chain(0).final().height <= abandoned.height) await net.run(10);
      await net.run(5);
      for (const node of [FULL, LIGHT]) {
        expect(net.status(node).stranding).toMatchObject({ hasHigherFinal: true, lacksRecovery: false });
        expect(net.chain(node).mainChainAt(abandoned.height).idHex).toBe(abandoned.idHex);
      }

      await net.resync([FULL, LIGHT]);
      await net.run(20);
      net.expectOneChain();
      expect(net.listStranded()).toEqual([FULL, LIGHT]);
    },
  );

  it('the warning ends by itself if the miners return to those blocks', async () => {
    const net = await finaliseWithoutLastMiner(60);
    net.split(MINERS);
    await net.resync([0, 1, 2]);
    await net.run(40);
    net.split(NODES);
    await net.run(20);
    expect(net.listStranded()).toEqual([FULL, LIGHT]);

    await net.resync(MINERS);
    await net.run(120);
    net.expectOneChain();
    for (const node of NODES) expect(net.status(node).state).toBe('in-sync');
  });

  it('a leftover miner strands no corrected node, even as its only peer and with the higher final block', async () => {
    const net = await finaliseWithoutLastMiner(200);
    net.split([1, 2, 3, FULL, LIGHT]);
    await net.resync([1, 2, FULL, LIGHT]);
    await net.run(60);

    net.split([0, FULL, LIGHT]);
    await net.run(60);
    const { height, idHex } = net.chain(FULL).final();
    expect(net.chain(0).final().height).toBeGreaterThan(height);
    expect(net.chain(0).mainChainAt(height).idHex).not.toBe(idHex);
    expect(net.listStranded()).toEqual([]);

    // The leftover miner itself is told, and goes on mining.
    net.split(NODES);
    await net.run(20);
    const { height: tipHeight } = net.chain(0).tip();
    await net.run(40);
    expect(net.listStranded()).toEqual([0]);
    expect(net.chain(0).tip().height).toBeGreaterThan(tipHeight);
  });
});

describe('no node is stranded', () => {
  it('that moves from the majority of a partition to its minority', async () => {
    const net = await finaliseWithoutLastMiner(60);
    net.split([3, LIGHT]);
    await net.run(100);
    const { height, idHex } = net.chain(LIGHT).final();
    expect(net.chain(3).mainChainAt(height)?.idHex).not.toBe(idHex);

    net.split(NODES);
    await net.run(40);
    net.expectOneChain();
    expect(net.listStranded()).toEqual([]);
  });

  it('by an even split, which heals as a deep fork', async () => {
    const net = await start(undefined, { reorgDepth: 16 });
    net.split([0, 1, LIGHT]);
    await net.run(150);

    net.split(NODES);
    await net.run(120);
    net.expectOneChain();
    expect(net.listStranded()).toEqual([]);
  });

  it.each([
    ['keep all blocks', null, 'in-sync'],
    ['have pruned the blocks that it lacks', 64, 'pruned'],
  ])('that returns to peers which %s', async (_, keepBlocks, outcome) => {
    const net = await start(() => ({ keepBlocks }));
    net.split([FULL, LIGHT]);
    await net.run(300);

    net.split(NODES);
    await net.run(40);
    const { state, cause } = net.status(FULL);
    expect(cause ?? state).toBe(outcome);
    expect(net.listStranded()).toEqual([]);
  });

  it('that began at a state from its peers, and then meets the minority of an older partition', async () => {
    const net = await start((node) => ({ fromSnapshot: node === FULL }));
    net.split([3]);
    await net.run(200);
    await net.resync([FULL]);
    await net.run(20);
    expect(net.chain(FULL).baseHeight()).toBeGreaterThan(net.chain(3).final().height);

    net.split([3, FULL]);
    await net.run(60);
    expect(net.listStranded()).toEqual([]);
  });
});
