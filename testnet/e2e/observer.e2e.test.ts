/** The example peer, which knows only the specification and unmodified libraries, against real nodes. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { scratchFile } from '../../node/platform/files/testing/scratch.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { startTestnet } from '../kit/index.ts';

const ROOT = join(import.meta.dirname, '../..');
const ALIASES = {
  '@libp2p/gossipsub': '@chainsafe/libp2p-gossipsub',
  '@libp2p/noise': '@chainsafe/libp2p-noise',
};

const readPackage = (folder) => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));

/** Copies the example out of the checkout, where it can import only the packages that it declares. */
function installExample() {
  const { dir } = scratchFile();
  cpSync(join(ROOT, 'docs/examples/observer'), dir, {
    recursive: true,
    filter: (path) => !path.endsWith('node_modules'),
  });

  for (const [name, version] of Object.entries(readPackage(dir).dependencies)) {
    const installed = join(ROOT, 'node_modules', ALIASES[name] ?? name);
    expect(readPackage(installed), "update the example's package.json").toMatchObject({ name, version });

    const link = join(dir, 'node_modules', name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(installed, link, 'junction');
  }
  return dir;
}

function startObserver(...args) {
  const child = spawn(process.execPath, ['observer.mjs', ...args], { cwd: installExample() });
  const closed = once(child, 'close');
  onTestFinished(() => void child.kill());

  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));

  return {
    waitFor: (pattern) =>
      until(`the observer prints ${pattern}`, () => {
        expect(child.exitCode, output).toBeNull();
        return pattern.test(output);
      }),
    /** Only a later block reveals one that gossip omitted. */
    mineUntil: (net, pattern) =>
      until(`the observer prints ${pattern}`, async () => {
        expect(child.exitCode, output).toBeNull();
        await net.advance({ blocks: 1 });
        return pattern.test(output);
      }),
    async stop() {
      child.kill('SIGINT');
      const [code] = await closed;
      return { code, output };
    },
  };
}

async function startMiners() {
  vi.stubEnv('WATTMESH_LOG_LEVEL', 'debug');
  onTestFinished(() => void vi.unstubAllEnvs());

  const net = await startTestnet({
    miners: 3,
    prosumers: 0,
    warmUpDays: 0,
    agents: false,
    singleProcess: true,
    speed: 1,
  });
  onTestFinished(() => net.close());
  await net.advance({ blocks: 3 });
  return net;
}

const listHeights = (output, pattern) => [...output.matchAll(pattern)].map(([, text]) => Number(text));

/** No height is missing, and after the first gossiped block, gossip omits only what n01's verdicts withhold. */
function expectEveryBlock(net, output) {
  const heights = new Set(listHeights(output, /^block (\d+),/gm));
  expect(heights.size, output).toBe(Math.max(...heights) - Math.min(...heights) + 1);

  const arrivals = readFileSync(join(net.dir, 'nodes/n01/node.log'), 'utf8')
    .split('\n')
    .filter((line) => line.endsWith('"msg":"block received"}'))
    .map((line) => JSON.parse(line));
  const relayed = arrivals.filter(({ via, verdict }) => via === 'gossip' && verdict === 'accept');
  const withheld = arrivals
    .map(({ height }) => height)
    .filter((height) => !relayed.some((block) => block.height === height));

  const gossiped = listHeights(output, /^(?:skipped )?block (\d+)\b(?!.*fetched)/gm);
  const omitted = [...heights].filter((height) => height > gossiped[0] && !gossiped.includes(height));
  expect(withheld, output).toEqual(expect.arrayContaining(omitted));
}

it('follows a testnet, and has its bids mined', async () => {
  const net = await startMiners();
  const { listen, genesisRoot } = await net.node('n01').call('node_info');
  const observer = startObserver(listen[0], join(net.dir, 'nodes/n02/keys.json'));
  await observer.waitFor(/checked [1-9]\d* headers/);

  await net.advance({ blocks: 3 });
  await net
    .node('n03')
    .call('market_submitOrder', { side: 'sell', energyWh: 500, limitMicroEurPerKwh: 100_000 });

  // This outlasts the 20 s after which a node cuts a peer without a gossip stream.
  await net.advance({ seconds: 25 });
  const { height } = await net.advance({ blocks: 1 });
  await observer.mineUntil(net, new RegExp(`^block ${height},`, 'm'));

  const { code, output } = await observer.stop();
  expect(output).toContain(`genesis root ${genesisRoot}\n`);

  // The orders are n03's and the submitted bid, which n01 gossips.
  expect(output).toMatch(/orders: 2, unsound: 0, disconnects: 0, mined: 2 /);
  expect(code).toBe(0);
  expectEveryBlock(net, output);

  // A node to which the observer never spoke has both bids.
  const { items } = await net.node('n03').call('market_listOrders', { member: net.node('n02').member });
  const bid = { side: 'buy', energyWh: 123, limitMicroEurPerKwh: 150_000 };
  expect(items).toMatchObject([bid, bid]);
});

it('fetches the blocks that its node got by sync', async () => {
  const net = await startMiners();
  await net.node('n01').call('mining_stop');
  const { listen } = await net.node('n01').call('node_info');
  const observer = startObserver(listen[0]);
  await observer.mineUntil(net, /^block \d+,/m);

  await net.partition([['n01']]);
  await net
    .node('n03')
    .call('market_submitOrder', { side: 'sell', energyWh: 500, limitMicroEurPerKwh: 100_000 });
  await net.advance({ blocks: 6 });
  await net.heal();
  const { height } = await net.advance({ blocks: 2 });
  await observer.mineUntil(net, new RegExp(`^block ${height},`, 'm'));

  const { code, output } = await observer.stop();
  expect(output).toMatch(/transactions: [1-9]\d* \(fetched\)/);
  expectEveryBlock(net, output);
  expect(code, output).toBe(0);
});
