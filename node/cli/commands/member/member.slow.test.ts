/** What a member's commands print, and what they change in `node.json`. */

import { readFileSync } from 'node:fs';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import * as applicant from '../../../daemon/setup/admission/applicant.ts';
import { ask, failWith, NODE_URL, runWithNodes } from '../../testing/fake-node.ts';
import { enterSandbox, NODE_SETTINGS, readJson, runTyped, writeFiles } from '../../testing/sandbox.ts';

beforeEach(enterSandbox);

it('prints the terms and the meter of a membership', async () => {
  const status = {
    status: 'admitted',
    member: 'p-0003',
    memberStatus: 'suspended',
    suspendedUntilStep: 40,
    leaveStep: 96,
    key: 'aa',
    registration: 'bb',
    terms: { connectionW: 6000, pvWp: 3000, batteryWh: 500, creditLimitNanoEur: '2500000000' },
    meter: { closing: { importWh: 1, exportWh: 2 }, opening: { importWh: 3, exportWh: 4 }, isApplied: true },
  };

  expect((await ask('member status', { member_status: status })).lines.slice(1)).toEqual([
    'member p-0003 (suspended until step 40)',
    'home connection 6000 W, PV 3000 Wp, battery 500 Wh',
    'credit limit 2.5000 CHF',
    'old meter closed import 0.001 kWh, export 0.002 kWh',
    'meter opened import 0.003 kWh, export 0.004 kWh',
    'leaves not billed from step 96',
    'key aa',
    'registration bb',
    'next step 3',
  ]);
});

it.each([
  ['leave', { fromStep: 96, isMiner: false }, /from step 96:.*\n.*until step 95 .*\n$/],
  ['leave', { fromStep: 96, isMiner: true, member: 'p-0003' }, /miner replace p-0003 /],
  ['leave', { fromStep: null }, /^cancellation/],
  ['register', { registration: 'aa' }, /regulator admit aa\n/],
])('member %s explains the answer %j', async (verb, answer, text) => {
  expect((await ask(`member ${verb}`, { [`member_${verb}`]: answer })).out).toMatch(text);
});

it('applies from a folder that awaits admission, unless a node is named', async () => {
  const keys = { peer: 'aa'.repeat(32), account: null, meter: null, oracle: null, regulator: null };
  writeFiles({ 'home/terms.json': {}, 'home/node.json': NODE_SETTINGS, 'home/keys.json': keys });
  vi.spyOn(applicant, 'submitApplication').mockResolvedValue({ registration: 'bb' });
  vi.spyOn(applicant, 'applicationStatus').mockResolvedValue({ status: 'admitted', member: 12 });
  vi.stubEnv('WATTMESH_RPC', NODE_URL);

  expect((await runWithNodes('member register --data-dir home')).out).toContain('regulator admit bb');
  expect((await runWithNodes('member status --data-dir home')).lines).toContain(
    'member p-0012 (not started)',
  );
  expect((await ask('member register --data-dir home')).calls).toEqual([['member_register', {}]]);
});

describe('member replace-meter', () => {
  const REGISTERS =
    '--closing-import-kwh 1 --closing-export-kwh 2 --opening-import-kwh 3 --opening-export-kwh 4';
  const OLD = { id: 'old', key: 'cd'.repeat(32), maxPowerW: 9000, importOffsetWh: 5, exportOffsetWh: 6 };
  const withMeter = (meter) => ({
    ...NODE_SETTINGS,
    metering: { port: 1884, meters: [meter, { id: 'shed' }] },
  });
  const replace = (flags, answers) => ask(`member replace-meter ${REGISTERS} --data-dir . ${flags}`, answers);

  beforeEach(() => writeFiles({ 'node.json': withMeter(OLD) }));

  it.each([
    ['', null],
    [`--meter-key ${'AB'.repeat(32)}`, 'ab'.repeat(32)],
  ])('replaces the id, key and offsets of the first meter only %s', async (flags, key) => {
    expect(await replace(`--meter-id new ${flags}`)).toMatchObject({ code: 0, err: '' });

    expect(readJson('node.json')).toEqual(
      withMeter({ ...OLD, id: 'new', key, importOffsetWh: 0, exportOffsetWh: 0 }),
    );
  });

  it('keeps a copy of settings with comments, and says so', async () => {
    const text = `// Our home\n${JSON.stringify(withMeter(OLD))}`;
    writeFiles({ 'node.json': text });

    expect(await replace('--meter-id new')).toMatchObject({
      code: 0,
      err: expect.stringContaining('without its comments'),
    });
    expect(readFileSync('node.json.commented', 'utf8')).toBe(text);
    expect(readJson('node.json').metering.meters[0].id).toBe('new');
  });

  it.each([
    ['--meter-id old', 2],
    ['--meter-id new --meter-key 12', 2],
    [`--meter-key ${OLD.key}`, 2],
    ['--meter-id new', 5],
  ])('keeps the settings when %s is refused with exit code %i', async (flags, code) => {
    expect(await replace(flags, { member_recordMeter: failWith('RPC_UNAUTHORISED') })).toMatchObject({
      code,
    });

    expect(readJson('node.json')).toEqual(withMeter(OLD));
  });
});

it.each([
  [0, 2],
  [1, 0],
  [65_535, 0],
  [65_536, 2],
])('member phone --port %i exits with %i', async (port, code) => {
  writeFiles({ 'node.json': NODE_SETTINGS });

  expect(await runTyped(`member phone --data-dir . --port ${port}`)).toMatchObject({ code });
  expect(readJson('node.json').homePage?.port).toBe(code === 0 ? port : undefined);
});

it.each(['1', '-1'])('fails a statement that is %s nanoEUR off the ledger', async (residualNanoEur) => {
  expect((await ask('prosumer statement', { prosumer_getStatement: { residualNanoEur } })).code).toBe(7);
});

it("prints the agent's decisions, with charging and surplus as positive figures", async () => {
  const flows = { loadWh: 400, pvWh: 2000, storedBeforeWh: 100, storedAfterWh: 600, imbalanceWh: -1100 };
  const plan = { ...flows, energyWh: 800, contractedWh: 300, limitMicroEurPerKwh: 90_000, reason: 'surplus' };
  const deal = {
    kind: 'offer',
    partner: 'p-0005',
    energyWh: 300,
    priceMicroEurPerKwh: 120_000,
    reason: 'near',
  };
  const decisions = {
    steps: [
      { ...plan, step: 7, side: 'sell', battery: 'greedy' },
      { ...plan, step: 8, side: 'none', battery: 'planned' },
    ],
    negotiations: [{ ...deal, step: 7, atMs: 61_000, others: [{ member: 'p-0006', reason: 'far' }] }],
    complete: false,
  };

  const { lines } = await ask('prosumer decisions', { prosumer_getDecisions: decisions });

  expect(lines.slice(2, 4)).toEqual([
    '7 0.400 2.000 0.500 1.100 sell 0.800 0.300 0.0900 surplus',
    '8 0.400 2.000 0.500 1.100 - 0.800 0.300 - surplus; battery planned',
  ]);
  expect(lines.slice(6)).toEqual([
    '7 00:01:01 UTC offer p-0005 0.300 0.1200 near',
    'not p-0006 far',
    expect.stringContaining('--limit'),
  ]);
});
