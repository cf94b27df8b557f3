/** What commands hand to the code that does their work. That code has its own tests, and is replaced here. */

import { resolve } from 'node:path';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import * as founding from '../../daemon/setup/founding/build.ts';
import * as joining from '../../daemon/setup/join.ts';
import * as meters from '../../lab/simulation/meters/run.ts';
import * as drawing from '../../lab/simulation/swarm/draw-plan.ts';
import * as swarm from '../../lab/simulation/swarm/swarm.ts';
import * as comparison from '../../lab/studies/compare/run.ts';
import * as prices from '../../lab/studies/forecast/prices.ts';
import * as pv from '../../lab/studies/forecast/pv.ts';
import * as manipulation from '../../lab/studies/manipulation/manipulation-table.ts';
import * as objectives from '../../lab/studies/objectives/compare.ts';
import * as planning from '../../lab/studies/plan/files.ts';
import * as csv from '../../outputs/reports/chain/export.ts';
import * as importing from '../../platform/files/import-file.ts';
import { keepEngineFlags } from '../testing/engine-flags.ts';
import { ask, failWith, NODE_URL } from '../testing/fake-node.ts';
import { enterSandbox, runTyped } from '../testing/sandbox.ts';

beforeEach(enterSandbox);

beforeEach(keepEngineFlags);

const WORK = {
  init: [joining, 'joinCommunity'],
  'genesis build': [founding, 'buildFounding'],
  'community plan': [planning, 'runPlan'],
  'meters simulate': [meters, 'runMeters'],
  'forecast evaluate --market pv': [pv, 'evaluatePv'],
  'forecast evaluate --market epf': [prices, 'evaluatePrices'],
  'simulate compare --preset demo --out out': [comparison, 'runComparison'],
  'simulate objectives': [objectives, 'compareObjectives'],
  'simulate manipulation': [manipulation, 'manipulationTable'],
  'simulate swarm': [swarm, 'runSwarm'],
  'simulate replay': [drawing, 'drawPlan'],
};
const COMPARE = 'simulate compare --preset demo --out out';
const SWARM_FLAGS = '--nodes 3 --everything --pace pilot --protocol 6';
const SWARM = { nodes: 3, everything: true, pace: 'pilot', protocol: '6' };

/** Ends the command where its work would begin. */
async function hand(command, flags) {
  const work = vi.spyOn(...WORK[command]).mockImplementation(() => {
    throw failWith('INTERRUPTED');
  });

  return { ...(await runTyped(`${command} ${flags}`)), received: work.mock.calls[0] };
}

it.each([
  ['init', '--join /a', { address: '/a', development: false, rpcPort: 0, p2pPort: 0, p2pHost: '127.0.0.1' }],
  [
    'init',
    '--join /a --dev --rpc-port 65535 --p2p-port 1',
    { development: true, rpcPort: 65_535, p2pPort: 1 },
  ],
  [
    'init',
    '--join /a --neighbourhood 2 --latitude 45.07 --longitude -7.5 --connection-w 4500 --pv-wp 3000',
    { home: { neighbourhood: 2, latitude: 45.07, longitude: -7.5, connectionW: 4500, pvWp: 3000 } },
  ],
  [
    'init',
    '--join /a --battery-wh 500 --heating biomass --residents 4 --area-m2 70 --year-built 1999',
    { home: { batteryWh: 500, heating: 'biomass', residents: 4, areaM2: 70, yearBuilt: 1999 } },
  ],
  [
    'genesis build',
    '--oracle A --oracle B a b --community c --threshold 3',
    { requests: ['a', 'b'], oracle: ['A', 'B'], threshold: 3, sealedOrders: false, out: 'founding.json' },
  ],
  [
    'community plan',
    'c.json --out out --sweep pv=0:4:2 --language de',
    { community: 'c.json', out: 'out', sweep: 'pv=0:4:2', language: 'de' },
  ],
  ['meters simulate', '--stdout', { stdout: true, cars: 0, speed: 1, seed: '42', interval: '2s' }],
  [
    'forecast evaluate --market pv',
    '--pv a --from b --to c --weather d --latitude 1 --longitude 2 --time-format e',
    { pv: 'a', from: 'b', to: 'c', weather: 'd', latitude: 1, longitude: 2, timeFormat: 'e', horizon: 24 },
  ],
  [
    'forecast evaluate --market epf',
    '--prices a --from b --to c --horizon 1 --zone NORD',
    { market: 'epf', prices: 'a', from: 'b', to: 'c', horizon: 1, price: 'NORD' },
  ],
  [COMPARE, '', { seeds: { length: 30, 0: '1' }, rules: { length: 4 }, policies: ['none'], pricing: null }],
  [COMPARE, '--seeds 1 --first-seed 0 --pricing truthful', { seeds: ['0'], pricing: 'truthful' }],
  [COMPARE, '--seeds 10000', { seeds: { length: 10_000, 9999: '10000' } }],
  [
    COMPARE,
    '--rules kda,kda, --policies none,maximise-p2p,none',
    { rules: ['kda'], policies: ['none', 'maximise-p2p'] },
  ],
  ['simulate objectives', '', { seeds: { length: 30, 0: '1' } }],
  ['simulate objectives', '--seeds 2 --first-seed 7', { seeds: ['7', '8'] }],
  ['simulate manipulation', '', { seed: 1n, markets: 50, sizes: [4, 10, 20, 50], unitEnergy: false }],
  [
    'simulate manipulation',
    '--seed 7 --markets 1 --sizes 2,1000 --unit',
    { seed: 7n, markets: 1, sizes: [2, 1000], unitEnergy: true },
  ],
  ['simulate swarm', '', { from: 1n, to: 100n, repeatOneIn: 8, everything: false, pace: 'lesson' }],
  ['simulate swarm', '--seeds 7 --execute all --nodes 200', { from: 7n, to: 7n, repeatOneIn: 1, nodes: 200 }],
  ['simulate swarm', SWARM_FLAGS, SWARM],
])('%s %s', async (command, flags, input) => {
  const { received, err } = await hand(command, flags);

  expect(received?.[0], err).toMatchObject(input);
});

it('simulate replay draws the plan that the swarm drew', async () => {
  expect((await hand('simulate replay', `7 ${SWARM_FLAGS}`)).received).toEqual([7n, SWARM]);
});

it.each([
  ['init', '--join /a --p2p-port 65536'],
  ['init', '--join /a --rpc-port -1'],
  ['genesis build', 'a --community c --community d'],
  ['genesis build', 'a --community c --step-seconds 5'],
  ['forecast evaluate --market pv', '--prices a --from b --to c'],
  [COMPARE, '--seeds 0'],
  [COMPARE, '--seeds 10001'],
  [COMPARE, '--rules ,'],
  ['simulate objectives', '--seeds 1'],
  ['simulate objectives', '--seeds 1001'],
  ['simulate manipulation', '--sizes 4,1001'],
  ['simulate manipulation', '--sizes 1'],
  ['simulate manipulation', '--markets 0'],
  ['simulate swarm', '--seeds 2..1'],
  ['simulate swarm', '--nodes 2'],
  ['simulate swarm', '--nodes 201'],
])('%s %s is refused', async (command, flags) => {
  expect(await hand(command, flags)).toMatchObject({ code: 2, received: undefined });
});

it.each([
  ['', '--data-dir ./data/wattmesh'],
  ['--data-dirs a b c', '--data-dir ./a --data-dir ./b --data-dir ./c'],
  ['--data-dir a --strategy s --die-with-parent', '--data-dir ./a --strategy ./s --die-with-parent'],
  ['--data-dir a --set x=1 --set y=2', '--data-dir ./a --set x=1 --set y=2'],
  ['--data-dir a --keep-blocks 0', '--data-dir ./a --set chain.keepBlocks=0'],
  ['--data-dir a --from-checkpoint 64:aa', '--data-dir ./a --set chain.checkpoint=64:aa'],
  ['--data-dir a --from-snapshot', '--data-dir ./a --set chain.start=snapshot'],
  ['--data-dir a --password-file p', '--data-dir ./a --set keysPasswordFile=./p'],
])('start %s runs the daemon with absolute paths', async (flags, expected) => {
  const { argv } = process;
  onTestFinished(() => {
    process.argv = argv;
  });
  const load = vi.spyOn(importing, 'importFile').mockResolvedValue({});

  await runTyped(`start ${flags}`);

  const words = expected.split(' ').map((word) => word.replace(/\.\/.*/, (path) => resolve(path)));
  expect(process.argv.slice(2)).toEqual(['start', '--narrate', ...words]);
  expect(load.mock.calls).toEqual([[process.argv[1]]]);
});

it.each([
  [
    '',
    { folder: '.', steps: null, timeoutMs: 60_000 },
    { fromStep: 0, complete: true },
    /^note: the files end with step 5, the last that a final block has settled\n$/,
  ],
  [
    '--out empty',
    { folder: 'empty', steps: null, timeoutMs: 60_000 },
    { fromStep: 0, toStep: null, complete: true },
    /^note: the files have no rows, because no final block has settled a step yet\n$/,
  ],
  ['--steps 6', { folder: '.', steps: 6, timeoutMs: 60_000 }, { fromStep: 0, complete: true }, /^$/],
  [
    '--out a --steps 0 --timeout 61',
    { folder: 'a', steps: 0, timeoutMs: 61_000 },
    { fromStep: 1, complete: false },
    /step 1\nwarning: .*missing/,
  ],
])('export csv %s lists its files, and says what they lack', async (flags, options, result, notes) => {
  const work = vi.spyOn(csv, 'exportCsv').mockResolvedValue({ files: ['x', 'y'], toStep: 5, ...result });

  expect(await ask(`export csv ${flags}`)).toMatchObject({
    lines: ['x', 'y'],
    err: expect.stringMatching(notes),
  });
  expect(work.mock.calls).toEqual([[NODE_URL, { ...options, token: null }]]);
});
