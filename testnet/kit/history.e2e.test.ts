/** After a minority split, the nodes and the testnet's history tell what became of an order. */
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { build, wattmesh } from '../testing/daemon.ts';
import { makeTestnetHome } from '../testing/testnet.ts';
import { startTestnet } from './index.ts';

const { dir, remove } = makeTestnetHome();
beforeAll(build);
afterAll(remove);

it('remembers an orphaned order on a full and a light node, after a restart and in the stopped folder', async () => {
  const net = await startTestnet({
    miners: 4,
    prosumers: 1,
    agents: false,
    singleProcess: true,
    warmUpDays: 0,
    dir,
  });
  onTestFinished(net.close);
  const minority = ['n03', 'n05'];
  const bid = { side: 'buy', energyWh: 300, limitMicroEurPerKwh: 200_000 };

  await net.advance({ toStep: 0 });
  await net.partition([minority]);
  const ids = [];
  for (const name of minority) ids.push((await net.node(name).call('market_submitOrder', bid)).id);

  await net.advance({ blocks: 4, by: ['n03'] });
  const { block } = await net.node('n03').call('tx_getTimeline', { id: ids[0] });

  // The winners finalise past the fork, so the losers delete their branch at once.
  await net.advance({ blocks: 40, by: ['n01', 'n02', 'n04'] });
  await net.heal();
  await net.advance({ blocks: 3 });

  for (const [i, name] of minority.entries()) {
    await net.kill(name);
    await net.start(name);

    const timeline = await net.node(name).call('tx_getTimeline', { id: ids[i] });
    expect(timeline).toMatchObject({
      status: 'dropped',
      orphaned: { depth: 4 },
      orphanedBlock: { author: 'p-0002' },
    });
    const { warnings } = await net.node(name).call('node_health');
    expect(warnings.find(({ code }) => code === 'WRITE_DROPPED').message).toContain('its block was orphaned');
  }

  const shown = await wattmesh('chain', 'block', block.hash.slice(0, 12), '--dir', dir, '--node', 'n03');
  expect(shown.err).toContain(`it stood at height ${block.height}, was mined by p-0002`);
  const reorgs = await wattmesh('chain', 'reorgs', '--full', '--dir', dir, '--node', 'n03');
  expect(reorgs.out).toMatch(new RegExp(`block ${block.height} ${block.hash}, mined by n03[^]*${ids[0]}`));

  const { droppedWrites } = await net.check();
  expect(droppedWrites.map(({ reason }) => reason.slice(0, 22))).toEqual(
    Array(2).fill('its block was orphaned'),
  );

  const life = await net.history({ id: ids[1] });
  expect([...new Set(life.events.map(({ type }) => type))]).toEqual([
    'accepted',
    'mined',
    'reorg',
    'orphaned',
    'dropped',
  ]);

  // Without agents, the homes still send readings. A light node, which holds only its own, must not decide the count.
  const { items } = await net.node('n01').call('chain_getBlocks', { limit: 500 });
  const mined = items.reduce((sum, { transactionCount }) => sum + transactionCount, 0);
  expect((await net.history()).omitted.agentTransactions).toBe(mined);
  await net.close();

  const { out, err } = await wattmesh('testnet', 'history', '--json', '--dir', dir);
  const events = out
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const story = events.filter(
    ({ type, id, reorg }) =>
      id === undefined && !type.startsWith('finality') && (!reorg || reorg.writes.length > 0),
  );
  expect(story.map(({ type, nodes }) => `${type} ${nodes}`)).toEqual([
    'start n01,n02,n03,n04,n05',
    'fault ',
    'faultEnded ',
    'reorg n03,n05',
    ...minority.flatMap((name) => [`fault ${name}`, `start ${name}`]),
    'stop n01,n02,n03,n04,n05',
  ]);
  expect(events.find(({ type }) => type === 'finalityStalled').nodes).toEqual(minority);
  expect(err).not.toContain('note:');
});
