import { expect, it } from 'vitest';
import { WARNING_CODES } from '../rpc/schema/warnings.ts';
import { withWarnings } from './monitor.ts';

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
