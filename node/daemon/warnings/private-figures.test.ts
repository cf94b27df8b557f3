import { expect, it } from 'vitest';
import { createHomeReports } from '../roles/metering/home-devices.ts';
import { WARNING_CODES } from '../rpc/schema/warnings.ts';
import { withWarnings } from './monitor.ts';
import { openWatchedHome } from './testing/watched-home.ts';

const MARK = '7654321';

/** Each quotes a reading, a home's report or its time, or a figure computed from them. */
const QUOTING = [
  'METER_REGISTER',
  'READING_REFUSED',
  'READING_SUBSTITUTED',
  'HOME_REPORT_REFUSED',
  'HOME_SENSORS_DISAGREE',
  'MAIN_METER_WRONG',
  'BATTERY_NOT_REPORTING',
  'CONTROLLER_UNIT',
];

async function ask(code: string, withheld?: string) {
  const report = () => ({
    warnings: [{ code, message: `it shows ${MARK} Wh`, remedy: 'check it' }],
    notices: [],
  });
  const handlers = withWarnings({ node_health: () => ({}) }, { report, network: () => undefined });
  return (await handlers.node_health({}, { access: 'read', withheld })).warnings[0];
}

it.each(QUOTING)('%s keeps its code and remedy without the key, and its figures with it', async (code) => {
  const open = await ask(code, 'readings');

  expect(open).toEqual({ code, message: expect.stringContaining('read key'), remedy: 'check it' });
  expect(open.message).not.toContain(MARK);
  expect((await ask(code, 'none')).message).toContain(MARK);
});

it('says what is wrong without the key', async () => {
  expect((await ask('HOME_REPORT_REFUSED', 'readings')).message).toBe(
    "the newest report of load, PV and battery charge was refused (the details need the node's read key)",
  );
});

it('has a message for every code without the key', async () => {
  for (const code of WARNING_CODES) expect((await ask(code, 'readings')).message, code).toMatch(/^[a-z]/);
});

it('leaves other warnings whole', async () => {
  expect((await ask('FINALITY_STALLED', 'readings')).message).toContain(MARK);
});

/** The warnings and notices that `node_health` gives the owner and a caller without the key. */
async function askHome(home) {
  const { node_health } = withWarnings({ node_health: () => ({}) }, home.getMonitor());
  const read = async (withheld) => JSON.stringify(await node_health({}, { access: 'read', withheld }));
  return { owner: await read('none'), open: await read('readings') };
}

const ZIGBEE = { payload: 'zigbee2mqtt', device: 'meter' };

it.each([
  ['a stuck register', 'METER_REGISTER', () => ({ energy: 4321, power: 4321 })],
  ['a frozen power', 'METER_REGISTER', (minute) => ({ energy: 4321 + minute / 1000, power: 4321 })],
  ['a negative register', 'METER_REFUSED', () => ({ energy: -4321 })],
  ['a register that is text', 'METER_REFUSED', () => ({ energy: '4321 kWh' })],
  ['a register that falls', 'METER_REFUSED', (minute) => ({ energy: minute < 70 ? 54_321 : 4321 })],
  ['a spike', 'METER_REFUSED', (minute) => ({ energy: minute < 70 ? 7 : 4321 })],
  ['no export register', 'METER_EXPORT_MISSING', () => ({ energy: 4321, power: -4321 })],
  [
    'a rare register',
    'READING_SUBSTITUTED',
    (minute) => ({ power: 4321, ...(minute < 9 && { energy: 4321 }) }),
  ],
])('quotes no value of a meter with %s without the key', async (_, code, measure) => {
  const home = await openWatchedHome(ZIGBEE);
  await home.run(70, (minute) => [['zigbee2mqtt/meter', measure(minute)]]);
  const { open } = await askHome(home);

  expect(open).toContain(code);
  expect(open).not.toMatch(/4321|\d k?Wh?\b/);
});

it.each([
  { atMs: 1_800_000_000_000, loadWh: 4321.5, storedWh: 0 },
  { atMs: 1_800_000_000_000, loadWh: 0, storedWh: '4321' },
  { atMs: 1_804_321_000_000, loadWh: 0, storedWh: 0 },
  { atMs: 4321, loadWh: 0, storedWh: 0 },
])('quotes the refused report %j only to the owner', async (report) => {
  const home = await openWatchedHome(ZIGBEE);
  const reports = createHomeReports(
    new Set(['main']),
    { nowMs: () => 1_800_000_000_000, speed: 1 },
    () => {},
  );
  home.getMetering().homeProblem = reports.problem;
  reports.take('main', Buffer.from(JSON.stringify(report)));
  const { owner, open } = await askHome(home);

  expect(owner).toContain('4321');
  expect(open).toContain('HOME_REPORT_REFUSED');
  expect(open).not.toContain('4321');
});
