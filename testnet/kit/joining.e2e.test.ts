/** Homes and miners join and leave a disturbed testnet, and its report and views account for each. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { parse } from 'csv-parse/sync';
import { expect, it, onTestFinished } from 'vitest';
import { build, wattmesh } from '../testing/daemon.ts';
import { ask } from '../testing/testnet.ts';
import { startTestnet } from './index.ts';

/** Runs the clock while a command waits for the chain. */
async function advanceDuring(net, command) {
  let isDone = false;
  const stop = () => {
    isDone = true;
  };
  command.then(stop, stop);

  while (!isDone) await net.advance({ blocks: 2 });
  return command;
}

/** Stands in for a node, and adds 1 nanoEUR to the first line of a member's statements. */
async function overcharge(url, member) {
  const server = createServer(async (request, response) => {
    const body = await text(request);
    const headers = { 'content-type': 'application/json' };
    const answer = await (await fetch(url, { method: 'POST', headers, body })).json();

    const { method, params } = JSON.parse(body);
    if (method === 'lab_getTestnet') answer.result.urls[answer.result.urls.indexOf(url)] = ownUrl;
    const line = method === 'prosumer_getStatement' && params.id === member && answer.result.lines[0];
    if (line) line.amountNanoEur = String(BigInt(line.amountNanoEur) + 1n);
    response.writeHead(200, headers).end(JSON.stringify(answer));
  });

  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const ownUrl = `http://127.0.0.1:${server.address().port}`;
  return ownUrl;
}

const readCsv = ({ dir }, name) => parse(readFileSync(join(dir, name)), { columns: true });

async function expectFiles(net, { steps, coverage }) {
  const [home, miner, left] = coverage.memberChanges.map(({ step }) => step);
  const rows = readCsv(net, 'prosumer_stats.csv');
  const members = ['p-0000', 'p-0001', 'p-0002', 'p-0003', 'p-0004', 'p-0005'];
  const counts = members.map((member) => rows.filter(({ id }) => id === member).length);
  expect(counts).toEqual([steps, steps, steps, left, steps - home, steps - miner]);
  expect(readCsv(net, 'savings.csv').map(({ member }) => member)).toEqual(members);

  const rivals = readCsv(net, 'blockchain_stats.csv').map((row) => JSON.parse(row.all_competitors));
  expect([rivals[0], rivals.at(-1)]).toEqual([members.slice(0, 3), [...members.slice(0, 3), 'p-0005']]);

  // The dashboard's chart has the homes that joined.
  const { day } = await net.node('n01').call('community_getOverview', { toStep: steps - 1, steps: 1 });
  const last = rows.filter(({ step }) => Number(step) === steps - 1);
  expect(day[0].loadWh).toBe(last.reduce((sum, row) => sum + Number(row.load_wh), 0));
  expect(day[0].unknownHomes).toBeUndefined();
}

async function expectMined(net) {
  const { nodes } = await ask('testnet', 'status', '--dir', net.dir);
  const { items } = await net.node('n01').call('chain_getHeaders', { from: 1, limit: 500, order: 'asc' });
  const count = (member) => items.filter(({ author }) => author === member).length;

  expect(nodes.map(({ blocksOnChain }) => blocksOnChain)).toEqual([
    ...['p-0000', 'p-0001', 'p-0002'].map(count),
    null,
    null,
    count('p-0005'),
  ]);
  expect(nodes[1].view.blocksMined).toBeLessThan(count('p-0001'));
}

it('reports on homes that join and leave, and finds a wrong bill of one', { timeout: 900_000 }, async () => {
  await build();
  const net = await startTestnet({
    miners: 3,
    prosumers: 1,
    warmUpDays: 0,
    singleProcess: true,
    speed: 8,
    seed: 106_001,
  });
  onTestFinished(net.close);
  const dir = ['--dir', net.dir];
  await net.advance({ steps: 1 });

  const home = await advanceDuring(net, ask('testnet', 'add', '--member', ...dir));
  const miner = await advanceDuring(net, ask('testnet', 'add', '--miner', ...dir));
  expect([home, miner]).toMatchObject([
    { name: 'x01', member: 'p-0004' },
    { name: 'x02', member: 'p-0005' },
  ]);
  expect(miner.commands.at(-1)).toContain('wattmesh regulator miner add p-0005 --node n03');

  for (const name of ['x01', 'n02']) await net.kill(name);
  await net.advance({ steps: 1 });
  for (const name of ['x01', 'n02']) await net.start(name);
  await net.advance({ steps: 1 });

  await net.partition([['n02', 'x02']]);
  await net.advance({ blocks: 6 });
  expect.soft((await ask('testnet', 'status', ...dir)).groups).toEqual([
    ['n01', 'n03', 'n04', 'x01'],
    ['n02', 'x02'],
  ]);
  await net.heal();
  await net.advance({ steps: 2 });

  const { fromStep } = await net.node('n04').call('member_leave', {});
  await net.advance({ toStep: fromStep + 1 });
  expect.soft((await net.check()).checks.filter(({ ok }) => !ok)).toEqual([]);

  // The clock stands from here on, so a report that waited would never end.
  const summary = await ask('testnet', 'report', '--all', ...dir);
  expect(summary).toMatchObject({ ok: true, members: 6, outcome: { members: 6, basis: 'own-home' } });
  expect(summary.coverage.memberChanges).toMatchObject([
    { member: 'p-0004', kind: 'joined' },
    { member: 'p-0005', kind: 'joined' },
    { member: 'p-0003', kind: 'left', step: fromStep },
  ]);
  await expectFiles(net, summary);
  await expectMined(net);

  const first = await wattmesh('testnet', 'report', '--steps', '1', ...dir);
  expect(first.code, first.err).toBe(0);
  expect(first.out).toContain('4 homes traded');
  expect(first.out).toContain(
    `Steps 1 to ${summary.steps - 1}, which are final too. For all steps, add --all.`,
  );

  const url = await overcharge(home.rpc, 'p-0004');
  const planted = await wattmesh('testnet', 'report', '--all', '--url', url, '--out', net.dir, '--json');
  expect(planted.code, planted.err).toBe(7);
  expect(JSON.parse(planted.out).checks.filter(({ ok }) => !ok)).toMatchObject([
    { status: 'failed', detail: expect.stringContaining('x01 on p-0004') },
  ]);

  expect((await wattmesh('testnet', 'rm', 'x02', ...dir)).err).toContain(
    'p-0005 remains an authorised miner',
  );
  const { outcome, coverage } = await ask('testnet', 'report', '--all', ...dir);
  expect(coverage).toMatchObject({
    uncheckedMembers: ['p-0005'],
    unknownHomes: expect.arrayContaining(['p-0005']),
  });
  expect(outcome).toMatchObject({ members: 6, basis: 'own-home' });
  expect(readCsv(net, 'savings.csv').flatMap((row) => (row.pv_kwh === '' ? row.member : []))).toEqual(
    coverage.unknownHomes,
  );
});
