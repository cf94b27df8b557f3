/** The indexer of the JSON-RPC tutorial, on the losing side of a split. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { scratchFile } from '../../node/platform/files/testing/scratch.ts';
import { startTestnet } from '../kit/index.ts';

const DOCS = join(import.meta.dirname, '../../docs');
const INDEXER = join(DOCS, 'examples/indexer.py');
const PATIENCE = { timeout: 60_000, interval: 1000 };
const hasPython = spawnSync('python3', ['--version']).status === 0;

const READ_ROWS = `import json, sqlite3, sys
print(json.dumps(sqlite3.connect(sys.argv[1], autocommit=True).execute(sys.argv[2]).fetchall()))`;

const query = (path, sql) =>
  JSON.parse(execFileSync('python3', ['-c', READ_ROWS, path, sql], { stdio: 'pipe' }));
const readRows = (path) => query(path, 'SELECT * FROM trades ORDER BY id');

function startIndexer({ url }, path) {
  const child = spawn('python3', [INDEXER, new URL(url).host, path], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  onTestFinished(() => void child.kill());

  let printed = '';
  child.stdout.on('data', (text) => {
    printed += text;
  });
  return { child, readPrinted: () => printed };
}

async function listTrades({ call }) {
  const { items, nextCursor } = await call('market_listTrades', { limit: 500 });
  expect(nextCursor).toBeNull();

  return items.map((one) => [one.id, one.blockHeight, one.kind, one.seller, one.buyer, one.energyWh]).sort();
}

it('is the program that the tutorial shows', () => {
  expect(readFileSync(join(DOCS, 'tutorials/inspect-the-chain.md'), 'utf8')).toContain(
    readFileSync(INDEXER, 'utf8'),
  );
});

it.skipIf(!hasPython)(
  "ends with exactly the chain's trades and balances, also if it was down during the reorganisation (needs python3)",
  async () => {
    const members = ['A', 'B', 'C'].map((name) => ({ name }));
    const community = {
      name: 'Three',
      timeZone: 'UTC',
      tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.1 },
      members,
    };
    const net = await startTestnet({ miners: 3, agents: false, singleProcess: true, community });
    onTestFinished(() => net.close());

    await net.setMeter('A', { exportWh: 400 });
    await net.setMeter('C', { importWh: 1000 });
    await net.advance({ steps: 2 });

    const [winner, loser] = [net.node('A'), net.node('C')];
    const { dir } = scratchFile();
    const [steady, restarted] = [join(dir, 'steady.db'), join(dir, 'restarted.db')];
    const running = startIndexer(loser, steady);
    const interrupted = startIndexer(loser, restarted).child;

    await net.partition([['A', 'B'], ['C']]);
    const before = await listTrades(loser);
    const hasOwnTrades = async () => {
      const common = new Set([...before, ...(await listTrades(winner))].map(([id]) => id));
      return (await listTrades(loser)).some(([id]) => !common.has(id));
    };
    while (!(await hasOwnTrades())) await net.advance({ steps: 2 });

    // Without its miner, this side is sure to lose.
    await loser.call('mining_stop');
    const readWork = async ({ call }) => BigInt(`0x${(await call('chain_getInfo')).work}`);
    do await net.advance({ seconds: 10 });
    while ((await readWork(winner)) <= (await readWork(loser)));

    const doomed = await listTrades(loser);
    for (const path of [steady, restarted]) await expect.poll(() => readRows(path), PATIENCE).toEqual(doomed);
    interrupted.kill('SIGKILL');
    await once(interrupted, 'exit');

    await net.heal();
    await net.advance({ steps: 1 });
    const resumed = startIndexer(loser, restarted);

    const kept = await listTrades(winner);
    expect(kept).not.toEqual(expect.arrayContaining(doomed));
    for (const path of [steady, restarted]) await expect.poll(() => readRows(path), PATIENCE).toEqual(kept);

    const { height } = await loser.call('chain_getInfo');
    for (const { readPrinted } of [running, resumed])
      await expect.poll(readPrinted, PATIENCE).toContain(`block ${height}: 7 balances match the node`);

    const { items } = await winner.call('prosumer_list');
    expect(query(steady, "SELECT * FROM balances WHERE account LIKE 'p-%' ORDER BY account")).toEqual(
      items.map(({ id, balanceNanoEur }) => [id, Number(balanceNanoEur)]),
    );

    // Its own check notices a single nanoEUR.
    resumed.child.kill();
    await once(resumed.child, 'exit');
    const damage = "UPDATE balances SET nano_eur = nano_eur + 1 WHERE account = 'aggregator'";
    query(restarted, damage);
    const { child } = startIndexer(loser, restarted);
    await expect.poll(() => child.exitCode, PATIENCE).toBe(1);
  },
  600_000,
);
