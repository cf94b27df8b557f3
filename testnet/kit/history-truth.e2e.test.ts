/**
 * Compares a testnet's history with the chains that its nodes showed during random incidents. `WATTMESH_TEST_SEED`
 * draws another incident.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { createRng } from '../../node/platform/util/rng.ts';
import { build } from '../testing/daemon.ts';
import { makeTestnetHome } from '../testing/testnet.ts';
import { startTestnet } from './index.ts';

const SEED = Number(process.env.WATTMESH_TEST_SEED ?? 1);
const NODES = ['n01', 'n02', 'n03', 'n04', 'n05'];
const BID = { side: 'buy', energyWh: 100, limitMicroEurPerKwh: 200_000 };

const { dir, remove } = makeTestnetHome();
beforeAll(build);
afterAll(remove);

/** Asks the nodes for their chains after every step of an incident. It reads no journal. */
function createWitness(net) {
  const blocks = new Map();
  /** By node: every block that it was seen with, those that it left for a rival, its last chain and final height. */
  const nodes = new Map(
    NODES.map((name) => [name, { held: new Set(), left: new Set(), chain: [], finalHeight: 0 }]),
  );
  const stopped = new Set();

  async function look(name, isStart) {
    const { call } = net.node(name);
    const node = nodes.get(name);
    node.finalHeight = (await call('chain_getInfo')).finalHeight;
    const { items } = await call('chain_getHeaders', { limit: 500 });
    const before = node.chain;
    node.chain = items.map(({ hash }) => hash).reverse();

    // Damage can put a node back on a branch that it had dropped, and it may drop that again before this look.
    const { reorgs: count } = await call('chain_getInfo');
    const reorgs = await call('chain_getReorgs');
    const relapse = reorgs.slice(0, count).find(({ oldHash }) => isStart && !before.includes(oldHash));
    const rivalHeight = node.chain.findIndex((hash, height) => hash !== (before[height] ?? hash));
    if (relapse !== undefined || rivalHeight >= 0)
      for (const hash of before.slice(relapse ? relapse.forkHeight + 1 : rivalHeight)) node.left.add(hash);

    for (const { hash, height } of items.filter(({ height }) => height > 0)) {
      node.held.add(hash);
      if (!blocks.has(hash))
        blocks.set(hash, { height, transactions: (await call('chain_getBlock', { hash })).transactions });
    }
  }

  async function lookAtAll(started) {
    for (const name of NODES) if (!stopped.has(name)) await look(name, name === started);
  }
  return { blocks, nodes, stopped, lookAtAll };
}

/** Runs an incident. Returns the ids of its writes, and the node that was wiped, with the tip that it lost. */
async function runIncident(net, { nodes, stopped, lookAtAll }, rng) {
  const draw = (count) => Math.floor(rng.next() * count);
  const shuffle = (items) =>
    items
      .map((item) => [rng.next(), item])
      .sort(([a], [b]) => a - b)
      .map(([, item]) => item);
  const readWork = async (name) => BigInt(`0x${(await net.node(name).call('chain_getInfo')).work}`);
  const writes = [];
  let saves = 0;

  // One miner at a time, so that no race passes between two looks.
  async function mine(name, blocks) {
    await net.advance({ blocks, by: [name] });
    await lookAtAll();
  }
  async function write(name) {
    const order = { ...BID, requestId: `order-${writes.length}` };
    writes.push({ name, order, id: (await net.node(name).call('market_submitOrder', order)).id });
  }
  async function halt(name, how) {
    await net[how](name);
    stopped.add(name);
  }
  async function start(name) {
    await net.start(name);
    stopped.delete(name);
    await lookAtAll(name);
  }
  async function disturb(name) {
    const how = ['kill', 'stop', 'corrupt'][draw(3)];
    await halt(name, how);
    await start(name);
  }

  await lookAtAll();
  const wipedRound = draw(2);
  let wiped = null;

  for (const round of [0, 1]) {
    const [loser, other, ...rest] = shuffle(NODES);
    const losers = draw(2) === 0 ? [loser] : [loser, other];
    const winners = losers.length === 1 ? [other, ...rest] : rest;
    await net.partition([losers]);

    for (const name of [loser, winners[0]]) await write(name);
    await mine(loser, 2 + draw(3));
    const losingWork = await readWork(loser);
    // Corruption could take the branch that the wipe is to take.
    if (draw(2) === 0 && round !== wipedRound) await disturb(loser);
    for (const name of winners) await mine(name, 2 + draw(3));
    // The side that has waited gets easier blocks, so more of them need not be more work.
    while ((await readWork(winners[0])) <= losingWork) await mine(winners[0], 2);
    if (draw(2) === 0) await disturb(winners[0]);

    if (round === wipedRound) {
      wiped = { name: loser, tip: nodes.get(loser).chain.at(-1) };
      for (const name of losers) await halt(name, 'kill');
      rmSync(join(net.node(loser).dataDir, 'chain'), { recursive: true });
      if (draw(2) === 0) await start(loser);
    }

    await net.heal();
    for (const name of shuffle([...stopped])) await start(name);
    await mine(winners[0], 2);

    if (draw(2) === 0) await net.save(join(dir, `saved-${++saves}`));
    await lookAtAll();
  }

  // Enough blocks of every miner to make the winning branches final.
  for (const name of [...NODES, ...NODES]) await mine(name, 3);
  // A repeated request is no new write.
  for (const { name, order } of writes) await net.node(name).call('market_submitOrder', order);
  return { writes, wiped };
}

const listNodes = (events, isWanted) =>
  [...new Set(events.filter(isWanted).flatMap(({ nodes }) => nodes))].sort();

it(`tells the truth about every block and write of the incident with seed ${SEED}`, async () => {
  const options = { miners: 5, prosumers: 0, agents: false, singleProcess: true, warmUpDays: 0 };
  const net = await startTestnet({ ...options, seed: 16_100 + SEED, dir: join(dir, 'net') });
  onTestFinished(net.close);
  const witness = createWitness(net);
  const { height: startHeight } = await net.advance({ toStep: 0 });

  const { writes, wiped } = await runIncident(net, witness, createRng(BigInt(SEED)));
  const { blocks, nodes } = witness;
  const { chain } = nodes.get('n01');
  const select = (isWanted) => NODES.filter((name) => isWanted(nodes.get(name)));
  expect(select((node) => node.chain.at(-1) === chain.at(-1))).toEqual(NODES);
  expect(chain).not.toContain(wiped.tip);

  for (const [hash, { height }] of blocks) {
    const { events, notes } = await net.history({ id: hash });
    const own = events.filter(({ id }) => id === undefined);
    const isOrphan = chain[height] !== hash;
    const holders = select(({ held }) => held.has(hash));

    expect(
      {
        final: listNodes(own, ({ type }) => type === 'final'),
        took: listNodes(own, ({ type }) => type === 'mined'),
        // Before the incident all miners raced, so a node may have left a block and come back to it.
        dropped: listNodes(own, ({ type }) => type === 'reorg' && (isOrphan || height > startHeight)),
        notes,
      },
      `block ${height} ${hash}`,
    ).toEqual({
      final: isOrphan ? [] : select(({ finalHeight }) => finalHeight >= height),
      took: holders,
      dropped: isOrphan ? holders : select(({ left }) => height > startHeight && left.has(hash)),
      notes: [],
    });
  }

  const { events, notes } = await net.history();
  expect(notes).toEqual([]);
  expect(events.filter(({ loss }) => loss?.fromHeight === 1)).toContainEqual(
    expect.objectContaining({ nodes: [wiped.name], loss: expect.objectContaining({ hash: wiped.tip }) }),
  );

  for (const { name, id } of writes) {
    const life = events.filter((event) => event.id === id);
    const held = [...blocks].filter(([, { transactions }]) => transactions.includes(id));
    const listHashes = (wanted) =>
      new Set(life.flatMap(({ type, block }) => (type === wanted ? block.hash : [])));
    const kept = held.filter(([hash]) => chain.includes(hash)).map(([hash]) => hash);
    const orphans = held.filter(([hash]) => !chain.includes(hash)).map(([hash]) => hash);

    expect(life.filter(({ type }) => type === 'accepted')).toMatchObject([{ nodes: [name] }]);
    expect(listHashes('mined')).toEqual(new Set([...kept, ...orphans]));
    expect(listHashes('final')).toEqual(new Set(kept));
    expect(life.findLast((event) => event.nodes.includes(name)).type).toBe(
      kept.length > 0 ? 'final' : 'dropped',
    );

    expect(listHashes('orphaned')).toEqual(new Set(orphans));
    for (const hash of orphans) {
      const told = listNodes(life, ({ type, block }) => type === 'orphaned' && block.hash === hash);
      expect(told).toEqual(select((node) => node.held.has(hash)));
    }
  }
}, 240_000);
