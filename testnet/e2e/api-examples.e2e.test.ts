/** Runs the `@example` of each entry point of the API reference, in a project that links to this checkout. */
import { execFile } from 'node:child_process';
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { serve } from '../../node/cli/testing/served-chain.ts';
import { createNode } from '../../node/daemon/api/testing/small-market.ts';
import { meterCsv, writeCommunity } from '../../node/inputs/community/file/testing/files.ts';
import { GENESIS, readRecorded, unpackFixture } from '../compatibility/testing/fixture.ts';
import { startTestnet } from '../kit/index.ts';
import { build, wattmesh } from '../testing/daemon.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const SOURCES = {
  WattmeshError: 'node/platform/util/errors.ts',
  createClient: 'node/library/client.ts',
  isTransactionKind: 'node/library/transactions.ts',
  plan: 'node/library/plan.ts',
  simulate: 'node/library/simulate.ts',
  simulateNetwork: 'node/library/simulate-network.ts',
  verifyProof: 'node/library/proof.ts',
  startTestnet: 'testnet/kit/index.ts',
  withTestnet: 'testnet/kit/index.ts',
  ClearingRule: 'node/library/plugins.ts',
  Controller: 'node/home/agent/controller/interface.ts',
  NegotiationStrategy: 'node/library/plugins.ts',
  RegulatorPolicy: 'node/daemon/roles/policy/interface.ts',
  Scenario: 'testnet/kit/interface.ts',
};

const project = mkdtempSync(join(tmpdir(), 'wattmesh-examples-'));

beforeAll(async () => {
  await build();
  mkdirSync(join(project, 'node_modules'));
  symlinkSync(ROOT, join(project, 'node_modules/wattmesh'), 'junction');
});
afterAll(() => rmSync(project, { recursive: true, force: true }));

/** Writes the example in the comment above an export into the project, and returns its path. */
function saveExample(name: keyof typeof SOURCES): string {
  const source = readFileSync(join(ROOT, SOURCES[name]), 'utf8');
  const comment = source
    .split('/**')
    .find((part) => new RegExp(`\\*/\\nexport (async )?\\w+ ${name}\\b`).test(part));
  const [, code] = /@example\n \* ```js\n(.*?) \* ```/s.exec(comment);

  const path = join(project, `${name}.${code.includes('require(') ? 'cjs' : 'mjs'}`);
  writeFileSync(path, code.replaceAll(/^ \* ?/gm, ''));
  return path;
}

async function runNode(argv: string[], cwd = project): Promise<string> {
  return (await promisify(execFile)(process.execPath, argv, { cwd })).stdout;
}

async function simulateWith(command: string, plugin: keyof typeof SOURCES) {
  const argv = [...command.split(' '), saveExample(plugin), '--preset', 'demo', '--steps', '2', '--json'];
  const { code, out, err } = await wattmesh('simulate', ...argv, '--out', join(project, plugin));
  expect(code, err).toBe(0);
  return JSON.parse(out);
}

it('has an example for every exported value, and a checkout exports what the package does', async () => {
  const listExports = (...modules: string[]) =>
    runNode([
      '--input-type=module',
      '--eval',
      `for (const name of ${JSON.stringify(modules)}) console.log(Object.keys(await import(name)).join());`,
    ]);
  const exported = await listExports('wattmesh', 'wattmesh/testnet');

  expect(exported).toBe(
    await listExports(
      ...['library', 'testnet'].map((name) => new URL(`../../dist/${name}-main.mjs`, import.meta.url).href),
    ),
  );
  expect(Object.keys(SOURCES)).toEqual(expect.arrayContaining(exported.trim().split(/[,\n]/)));
});

it('runs WattmeshError', async () => {
  expect(await runNode([saveExample('WattmeshError')])).toMatch(/^USAGE: pass the node's data folder/);
});

it('imports a checkout where Node cannot require an ES module, as 22.11', async () => {
  const argv = ['--no-experimental-require-module', saveExample('WattmeshError')];
  expect(await runNode(argv)).toMatch(/^USAGE: pass the node's data folder/);
});

it('runs verifyProof', async () => {
  const fixture = join(project, 'fixture');
  mkdirSync(fixture);
  unpackFixture('0.1.0', fixture);
  copyFileSync(join(fixture, 'proof-trade.json'), join(project, 'trade.json'));
  copyFileSync(join(fixture, GENESIS), join(project, 'genesis.json'));

  const { facts } = readRecorded('0.1.0', 'answers').proofs.values.trade;
  expect(await runNode([saveExample('verifyProof')])).toBe(
    `${facts[0].value.energyWh} Wh, not shown to be final\n`,
  );
});

it('runs simulateNetwork', async () => {
  expect(await runNode([saveExample('simulateNetwork')])).toMatch(
    /^0 ms: 0\.0 % stale\n400 ms: [12]\d\.\d % stale\n$/,
  );
});

it('runs simulate', async () => {
  expect(await runNode([saveExample('simulate')])).toMatch(/^(\S.* saves -?\d+\.\d\d EUR\n){2,}$/);
});

it('runs plan', async () => {
  const day = (kwh: (hour: number) => number) => meterCsv(Array.from({ length: 24 }, (_, hour) => kwh(hour)));
  const files = { 'load.csv': day(() => 1), 'pv.csv': day((hour) => (hour === 12 ? 2 : 0)) };
  const load = { file: 'load.csv', stamp: 'start' };
  const members = [
    { name: 'Farm', load, pv: { file: 'pv.csv', stamp: 'start', kwp: 2 } },
    { name: 'Flat', load },
  ];
  const folder = join(writeCommunity(members, files, { variants: [] }), '..');

  // The flat takes the farm's one spare kWh, which costs 0.30 from the grid and earns 0.08.
  expect(await runNode([saveExample('plan')], folder)).toBe('today: sharing saves 0.22 EUR\n');
});

it('runs startTestnet', async () => {
  const [, height] = /^height (\d+)\n$/.exec(await runNode([saveExample('startTestnet')]));
  expect(Number(height)).toBeGreaterThan(2);
});

it('runs withTestnet', async () => {
  expect(await runNode([saveExample('withTestnet')])).toBe('passed\n');
});

it('runs isTransactionKind', async () => {
  const server = await serve(createNode());
  onTestFinished(server.close);

  expect(await runNode([saveExample('isTransactionKind'), server.url, 'p-0001'])).toBe(
    'p-0000 sells 1000 Wh to p-0001\n',
  );
});

it('runs Scenario and createClient', async () => {
  const net = await startTestnet({ miners: 1, prosumers: 0, warmUpDays: 0 });
  onTestFinished(net.close);
  const readHeight = async () => (await net.node('n01').call('chain_getInfo')).height;
  const before = await readHeight();

  const { default: scenario } = await import(pathToFileURL(saveExample('Scenario')).href);
  await scenario.run(net);
  const after = await readHeight();

  expect(after).toBeGreaterThan(before);
  expect(await runNode([saveExample('createClient'), net.node('n01').url])).toBe(`height ${after}\n`);
});

it('runs RegulatorPolicy', async () => {
  const { customPolicy } = await simulateWith('run --policy', 'RegulatorPolicy');
  expect(customPolicy).toMatchObject({ name: 'grid-fee', steps: 2, failedSteps: 0 });
  expect(Number(customPolicy.penaltiesNanoEur)).toBeGreaterThan(0);
});

it('runs Controller', async () => {
  const { controller } = await simulateWith('run --market-only --controller', 'Controller');
  expect(controller).toMatchObject({ name: 'cautious', fallbacks: 0 });
  expect(controller.changed).toBeGreaterThan(0);
});

it('runs NegotiationStrategy', async () => {
  const { strategy } = await simulateWith('run --strategy', 'NegotiationStrategy');
  expect(strategy).toMatchObject({ name: 'take-it-or-leave-it', isDisabled: false });
});

it('runs ClearingRule, whose fills the study checks', async () => {
  const { schemes } = await simulateWith('compare --seeds 1 --rules kda --rule', 'ClearingRule');
  expect(schemes.map(({ name }) => name)).toContain('file ClearingRule');
});
