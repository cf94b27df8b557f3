/** Each guard of `testnet` stops its command before it acts, and each option reaches the code that acts. */
import { existsSync, mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import * as chaos from '../../../../testnet/chaos/run.ts';
import * as inventory from '../../../../testnet/launcher/inventory.ts';
import { defaultTestnetsFolder, rememberTestnet } from '../../../../testnet/launcher/locate.ts';
import * as logs from '../../../../testnet/launcher/logs.ts';
import * as opening from '../../../../testnet/launcher/open.ts';
import * as launcher from '../../../../testnet/launcher/up.ts';
import * as clock from '../../../../testnet/network/clock/clock-requests.ts';
import * as saving from '../../../../testnet/network/clock/paced-save.ts';
import * as network from '../../../../testnet/network/network.ts';
import * as remote from '../../../../testnet/run/remote.ts';
import * as running from '../../../../testnet/run/run.ts';
import * as folders from '../../../../testnet/setup/machine-folder.ts';
import { scriptTestnet } from '../../../../testnet/testing/scripted-testnet.ts';
import * as build from '../../../platform/files/node-script.ts';
import { findUntyped, listOptions } from '../../testing/declared-options.ts';
import { failWith, NODE_URL } from '../../testing/fake-node.ts';
import { enterSandbox, runTyped } from '../../testing/sandbox.ts';

/** Whatever would start or change a testnet, by module. It is replaced, so that a missing guard starts nothing. */
const ACTIONS = [
  [chaos, 'runChaos'],
  [logs, 'readLogs'],
  [launcher, 'openTestnet'],
  [opening, 'serveStopped'],
  [clock, 'requestAdvance'],
  [clock, 'requestSave'],
  [saving, 'restorePaced'],
  [remote, 'reportTestnet'],
  [running, 'runTestnet'],
  [folders, 'writeMachineFolder'],
  [folders, 'writeCommunityFolder'],
];

let acted = [];

beforeEach(() => {
  enterSandbox();
  rememberTestnet(scriptTestnet().testnet.dir);
  vi.spyOn(build, 'nodeScriptPath').mockReturnValue('never-started.mjs');

  acted = [];
  const record =
    (name) =>
    async (...given) => {
      acted.push([name, ...given]);
      throw failWith('CHECK_FAILED');
    };

  for (const [module, name] of ACTIONS) vi.spyOn(module, name).mockImplementation(record(name));
  vi.spyOn(network, 'ownNetwork').mockImplementation((_, { start }) => ({
    start,
    faults: new Proxy({}, { get: (__, name) => record(name) }),
  }));
});

const FOLDER = 'folder --out made --hosts n{nn}.invalid --genesis-time 2026-06-01T10:00:00Z';

/** What is typed, and the part of it that the error must name. */
const REFUSED = [
  ['run --speed 0.05', '--speed'],
  ['run --speed 2 --keep', '--keep'],
  ['run --single-process --real-time', '--real-time'],
  ['up --manual-clock --meter n01', '--meter'],
  ['up --from saved --miners 3', '--miners'],
  ['up --from saved --meter n01', '--meter'],
  ['up --supervise', '--supervise'],
  ['save saved', '--paced'],
  ['open --port 65536', '--port'],
  ['advance --steps 0', '--steps'],
  ['advance --blocks 0', '--blocks'],
  ['advance --to-step -1', '--to-step'],
  ['advance --seconds 0', '--seconds'],
  ['advance --wait-seconds 0', '--wait-seconds'],
  ['logs --grep (', '('],
  ['partition', '--halves'],
  ['partition n01 n02 --halves', '--halves'],
  ['slow n01 --delay -1', '--delay'],
  ['slow n01 --delay 1 --jitter 0.5', '--jitter'],
  ['slow n01 --delay 1 --kbit 0', '--kbit'],
  ['throttle n01 --kbit 0', '--kbit'],
  ['skew n01', 'offset'],
  ['skew n01 25h', '25h'],
  ['skew n01 --behind soon', 'soon'],
  ['corrupt n01 --bytes 0', '--bytes'],
  ['corrupt n01 --seed x', 'seed'],
  ['add --wait-seconds 0', '--wait-seconds'],
  ['chaos storm --minutes 0', '--minutes'],
  ['chaos kill-minority --kills 0', '--kills'],
  ['chaos storm --prosumers -1', '--prosumers'],
  ['chaos storm --paced --real-time', '--real-time'],
  ['chaos kill-minority --writes', '--writes'],
  ['chaos storm --from-build old', '--from-build'],
  [FOLDER, '--node'],
  [`${FOLDER} --process -1`, '--process'],
  [`${FOLDER} --all --p2p-port 0`, '--p2p-port'],
  [`${FOLDER} --all --rpc-port 65536`, '--rpc-port'],
  [`${FOLDER} --all --meters-url meters`, '--meters-url'],
  [`${FOLDER} --all --broker mqtt://b.invalid --meters-url meters`, '--meters-url'],
  [`${FOLDER} --all --broker mqtt://user:secret@b.invalid`, 'metering.username'],
  ['folder --out made --hosts n{nn}.invalid --all --genesis-time 2026-06-01T10:00', '--genesis-time'],
  ['report --steps 0', '--steps'],
  ['report --wait-seconds -1', '--wait-seconds'],
  ['report --url nowhere', '--url'],
  [`report --url ${NODE_URL} --community a --community b`, '--community'],
];

it.each(REFUSED)('refuses testnet %s', async (typed, named) => {
  const { code, err } = await runTyped(`testnet ${typed}`);

  expect({ code, acted }).toEqual({ code: 2, acted: [] });
  expect(err).toContain(named);
});

it.each([
  ...['logs', 'kill', 'start', 'pause', 'resume', 'black-hole', 'corrupt', 'rm'].map((name) => `${name} n09`),
  'slow n09 --delay 1',
  'throttle n09 --kbit 1',
  'skew n09 1s',
])('knows no such node in testnet %s', async (typed) => {
  expect((await runTyped(`testnet ${typed}`)).err).toContain('NODE_UNKNOWN');
  expect(acted).toEqual([]);
});

const ANY = expect.anything();

/** The options that describe a community, and the description that they give. */
const DESCRIPTION = [
  '--preset turin-100 --miners 4 --prosumers 2 --seed 9 --steps 3 --date 2025-01-02 --warm-up-days 2 --start-hour 5',
  '--policy maximise-p2p --no-protect-members --no-agents --nodes-per-process 2',
  '--prices p.csv --zone NORD --price-column 2 --price-unit ct/kWh --price-time-zone UTC --price-time-format HH:mm',
  '--price-date-order mdy --price-decimal-mark comma --price-sheet two',
].join(' ');
const DESCRIBED = {
  preset: 'turin-100',
  miners: 4,
  prosumers: 2,
  seed: '9',
  steps: 3,
  date: '2025-01-02',
  warmUpDays: 2,
  startHour: 5,
  policy: 'maximise-p2p',
  protectMembers: false,
  agents: false,
  nodesPerProcess: 2,
  prices: 'p.csv',
  priceOptions: {
    price: 'NORD',
    priceColumn: '2',
    priceUnit: 'ct/kWh',
    priceTimeZone: 'UTC',
    priceTimeFormat: 'HH:mm',
    priceDateOrder: 'mdy',
    priceDecimalMark: 'comma',
    priceSheet: 'two',
  },
};
const PLACE = '--dir net --port-base 21000 --no-size-check';
const PLACED = { dir: 'net', portBase: 21_000, sizeCheck: false };

/** What is typed, and the action that follows with its first arguments. */
const ACCEPTED = [
  [
    `run ${DESCRIPTION} ${PLACE}`,
    'runTestnet',
    { ...DESCRIBED, ...PLACED, fresh: true, keep: false, speed: Infinity },
  ],
  ['run --speed 40 --verbose', 'runTestnet', { speed: 40 }, { isVerbose: true }],
  ['run --single-process', 'runTestnet', { speed: Infinity, singleProcess: true }],
  ['run --real-time', 'runTestnet', { speed: undefined, keep: false }],
  ['run --keep', 'runTestnet', { speed: undefined, keep: true }],
  [`up ${DESCRIPTION} ${PLACE}`, 'openTestnet', { ...DESCRIBED, ...PLACED, fresh: false }],
  ['up --meter n01=tasmota', 'openTestnet', { meters: ['n01=tasmota'] }],
  ['up --paced', 'openTestnet', { paced: true, manualClock: false }],
  ['up --manual-clock', 'openTestnet', { paced: true, manualClock: true }],
  ['up --single-process', 'openTestnet', { paced: true, singleProcess: true }],
  [`up --from saved --dir net --port-base 21000`, 'restorePaced', 'saved', { dir: 'net', portBase: 21_000 }],
  [
    `${FOLDER} ${DESCRIPTION} --node n02 --keep-calendar --one-oracle-key --protocol 6`,
    'writeMachineFolder',
    {
      ...DESCRIBED,
      node: 'n02',
      hosts: 'n{nn}.invalid',
      timeMs: Date.UTC(2026, 5, 1, 10),
      dataDir: expect.toSatisfy((dir) => dir === resolve('made')),
      keepCalendar: true,
      oneOracleKey: true,
      protocol: 6,
    },
  ],
  [
    `${FOLDER} --process 1 --prosumer-hosts p{p}.invalid --allowed-hosts a.invalid,b.invalid`,
    'writeMachineFolder',
    { process: 1, prosumerHosts: 'p{p}.invalid', allowedHosts: ['a.invalid', 'b.invalid'] },
  ],
  [
    `${FOLDER} --all --p2p-port 5 --rpc-port 6 --rpc-host rpc.invalid --insecure-rpc`,
    'writeCommunityFolder',
    { p2pPort: 5, rpcPort: 6, rpcHost: 'rpc.invalid', insecureRpc: true },
  ],
  [
    `${FOLDER} --all --broker mqtt://b.invalid --meters-url http://m.invalid`,
    'writeCommunityFolder',
    { broker: 'mqtt://b.invalid', metersUrl: 'http://m.invalid' },
  ],
  ['advance --steps 3 --wait-seconds 7', 'requestAdvance', ANY, { steps: 3 }, { limitMs: 7000 }],
  ['advance --blocks 3', 'requestAdvance', ANY, { blocks: 3 }],
  ['advance --blocks 3 --by n01 n02', 'requestAdvance', ANY, { blocks: 3, by: ['n01', 'n02'] }],
  ['advance --to-step 0', 'requestAdvance', ANY, { settledStep: 0 }],
  ['advance --seconds 0.5', 'requestAdvance', ANY, { seconds: 0.5 }],
  [
    'logs n02 --level warn --grep a+ --tail 7 --follow',
    'readLogs',
    ANY,
    { names: ['n02'], filter: { level: 'warn', grep: /a+/i }, tail: 7, follow: true },
  ],
  ['partition n01,n02 n03 --one-way', 'partition', [['n01', 'n02'], ['n03']], { oneWay: true }],
  ['partition --halves', 'partition', [ANY, ANY], { oneWay: false }],
  ['connect n01,n02', 'connect', [['n01', 'n02']]],
  [
    'slow n02 --delay 30 --jitter 5 --kbit 64',
    'slow',
    'n02',
    { delayMs: 30, jitterMs: 5, kbitPerSecond: 64 },
  ],
  ['start n02 --build ../changed', 'start', 'n02', { build: '../changed' }],
  ['throttle n02 --kbit 64', 'throttle', 'n02', 64],
  ['skew n02 +2m', 'skew', 'n02', 120_000],
  ['skew n02 --behind 14s', 'skew', 'n02', -14_000],
  ['corrupt n02 --seed 9 --bytes 5', 'corrupt', 'n02', { seed: 9n, count: 5 }],
  [
    'chaos kill-minority --seed 9 --kills 2 --quick --miners 4 --prosumers 1 --paced',
    'runChaos',
    ANY,
    { seed: 9n, kills: 2, quick: true, miners: 4, prosumers: 1, clock: 'paced' },
  ],
  [
    'chaos storm --minutes 2 --writes --real-time',
    'runChaos',
    ANY,
    { minutes: 2, writes: true, clock: 'real-time' },
  ],
  ['chaos storm --single-process', 'runChaos', ANY, { clock: 'single-process' }],
  [
    `report --url ${NODE_URL} --steps 3 --all --out out --wait-seconds 7 --prices p.csv --verbose`,
    'reportTestnet',
    {
      url: NODE_URL,
      steps: 3,
      all: true,
      dir: expect.toSatisfy((dir) => resolve(dir) === resolve('out')),
      waitMs: 7000,
      prices: 'p.csv',
      output: { isVerbose: true },
    },
  ],
];

it.each(ACCEPTED)('passes testnet %s to %s', async (typed, ...action) => {
  await runTyped(`testnet ${typed}`);

  expect(acted[0]?.slice(0, action.length)).toMatchObject(action);
});

const DESCRIBING = ['run', 'up', `${FOLDER} --all`];
const FILE_OPTIONS = ['--config missing', '--community missing', '--controller missing.mjs'];

it.each(DESCRIBING.flatMap((command) => FILE_OPTIONS.map((option) => `${command} ${option}`)))(
  'reads the file of testnet %s',
  async (typed) => {
    expect((await runTyped(`testnet ${typed}`)).err).toMatch(/^error: .*missing/);
    expect(acted).toEqual([]);
  },
);

it('opens only a testnet that is stopped, with the chosen node', async () => {
  await runTyped('testnet open --node n02');
  expect(acted).toEqual([]);

  vi.spyOn(inventory, 'inspectTestnet').mockReturnValue({ state: 'stopped' });
  await runTyped('testnet open --node n02 --port 8700');
  expect(acted[0]?.slice(0, 3)).toMatchObject(['serveStopped', ANY, { node: 'n02', port: 8700 }]);
});

it('cleans only with consent, and only the stopped testnets of the default directory', async () => {
  const inDefault = ['stopped', 'running', 'started-meanwhile'].map((name) =>
    join(defaultTestnetsFolder(), name),
  );
  const dirs = [...inDefault, resolve('stopped')];
  for (const dir of dirs) mkdirSync(dir, { recursive: true });

  const describe = (dir, isRunning) => ({
    dir,
    state: isRunning ? 'running' : 'stopped',
    nodes: 1,
    nodesRunning: 0,
  });
  vi.spyOn(inventory, 'listTestnets').mockReturnValue(
    dirs.map((dir) => describe(dir, dir.endsWith('running'))),
  );
  vi.spyOn(inventory, 'inspectTestnet').mockImplementation((dir) => describe(dir, dir.endsWith('meanwhile')));

  await runTyped('testnet clean');
  expect(dirs.map(existsSync)).toEqual([true, true, true, true]);

  await runTyped('testnet clean --yes');
  expect(dirs.map(existsSync)).toEqual([false, true, true, true]);
});

it('has a case for every option, and a refusal for every number', async () => {
  const declared = await listOptions('testnet');
  const listLines = (rows) => rows.map(([typed]) => `testnet ${typed.replaceAll('--no-', '--')}`);
  const withFiles = DESCRIBING.map((command) => [`${command} ${FILE_OPTIONS.join(' ')}`]);

  // The numbers of a description are checked where the testnet is planned.
  const isChecked = ({ option }) => !`${DESCRIPTION} ${PLACE} --protocol`.split(' ').includes(`--${option}`);
  const describes = ({ command }) => DESCRIBING.some((typed) => `testnet ${typed}`.startsWith(command));
  const numbers = declared.filter((one) => one.isNumber && (!describes(one) || isChecked(one)));

  // The commands pass these on unchecked.
  expect(findUntyped(numbers, listLines(REFUSED))).toEqual(['testnet logs --tail', 'testnet chaos --miners']);

  // These need a file, or nodes that answer.
  const testedApart = [['clean --yes'], ['open --port 8700']];
  expect(findUntyped(declared, listLines([...ACCEPTED, ...withFiles, ...testedApart]))).toEqual([
    'testnet run --controller-member',
    'testnet up --controller-member',
    'testnet status --gossip',
    'testnet history --all',
    'testnet heal --wait',
    'testnet add --member',
    'testnet add --miner',
    'testnet add --wait-seconds',
    'testnet chaos --from-build',
    'testnet chaos --plan',
    'testnet folder --controller-member',
    'testnet report --community',
    'testnet report --policy',
  ]);
});
