/** The actions that the regulator's commands propose, and the files that pass between signers. */

import { existsSync, readFileSync } from 'node:fs';
import { beforeEach, describe, expect, it } from 'vitest';
import { ask, readExample } from '../../testing/fake-node.ts';
import { enterSandbox, readJson, writeFiles } from '../../testing/sandbox.ts';

beforeEach(enterSandbox);

const PARTLY_SIGNED = { status: 'partly-signed', transaction: '0c00', missing: 2, step: 4, fromStep: 9 };
const TARIFF = { buyPerKwh: 0.3, feedInPerKwh: 0.1 };

it.each([
  ['admit aa', { kind: 'admit', registration: 'aa' }],
  ['admit aa --credit-limit 12.5', { kind: 'admit', registration: 'aa', creditLimitNanoEur: '12500000000' }],
  ['lift 3', { kind: 'lift', member: '3' }],
  ['expel 3 --evidence bb', { kind: 'expel', member: '3', evidence: 'bb' }],
  ['rotate-key 3 cc', { kind: 'rotateKey', member: '3', key: 'cc' }],
  [
    'set-policy --objective none --from-step 7',
    { kind: 'policy', change: { objective: 'none' }, fromStep: 7 },
  ],
  [
    'set-policy --aggregator-fee-bps 0 --network-fee-bps 100 --miner-fee-share-bps 200',
    { kind: 'policy', change: { aggregatorFeeBps: 0, networkFeeBps: 100, minerFeeShareBps: 200 } },
  ],
  ['update-member 3 --pv-wp 0', { kind: 'updateMember', member: '3', pvWp: 0 }],
  [
    'update-member 3 --credit-limit 0.01 --connection-w 6000 --battery-wh 500 --meter-key cc',
    {
      kind: 'updateMember',
      member: '3',
      creditLimitNanoEur: '10000000',
      connectionW: 6000,
      batteryWh: 500,
      meterKey: 'cc',
    },
  ],
  ['end-membership 3 --from-date 2027-04-01', { kind: 'endMembership', member: '3', fromDate: '2027-04-01' }],
  ['end-membership 3 --from-step 9', { kind: 'endMembership', member: '3', fromStep: 9 }],
  ['end-membership 3 --cancel', { kind: 'endMembership', member: '3', cancel: true }],
  ['miner add 3', { kind: 'changeMiner', add: '3' }],
  ['miner remove 3', { kind: 'changeMiner', remove: '3' }],
  ['miner replace 3 10', { kind: 'changeMiner', remove: '3', add: '10' }],
  ['miner rekey 3 cc', { kind: 'changeMiner', remove: '3', add: '3', key: 'cc' }],
  ['oracle add aa', { kind: 'changeOracle', add: 'aa' }],
  ['oracle remove aa', { kind: 'changeOracle', remove: 'aa' }],
  ['oracle rekey aa bb', { kind: 'changeOracle', remove: 'aa', add: 'bb' }],
  ['key add aa', { kind: 'changeRegulator', add: 'aa', force: false }],
  ['key add aa --threshold 2 --force', { kind: 'changeRegulator', add: 'aa', threshold: 2, force: true }],
  ['key remove aa --threshold 1', { kind: 'changeRegulator', remove: 'aa', threshold: 1 }],
  ['key rekey aa bb', { kind: 'changeRegulator', remove: 'aa', add: 'bb', force: false }],
  [
    'key rekey aa bb --threshold 2 --force',
    { kind: 'changeRegulator', remove: 'aa', add: 'bb', threshold: 2, force: true },
  ],
  ['key threshold 3', { kind: 'changeRegulator', threshold: 3 }],
  ['extend-calendar --from-date 2027-04-01', { kind: 'calendar', fromDate: '2027-04-01' }],
  [
    'extend-calendar --holidays IT,10-04 --from-step 9',
    { kind: 'calendar', holidays: ['IT', '10-04'], fromStep: 9 },
  ],
])('regulator %s proposes its action', async (typed, action) => {
  const { code, out, calls } = await ask(`regulator ${typed} --after 0b00 --json`);

  expect({ code, calls }).toEqual({ code: 0, calls: [['regulator_propose', { action, after: '0b00' }]] });
  expect(JSON.parse(out)).toEqual(readExample('regulator_propose'));
});

it.each([
  ['schedule --protocol 7 --from-step 9600', { kind: 'upgrade', version: 7, fromStep: 9600 }],
  ['cancel', { kind: 'cancelUpgrade' }],
])('upgrade %s proposes its action', async (typed, action) => {
  expect((await ask(`upgrade ${typed}`)).calls).toEqual([['regulator_propose', { action }]]);
});

it.each([
  [TARIFF, '--from-step 9', { fromStep: 9 }],
  [
    { tariff: TARIFF, currency: 'CHF' },
    '--from-date 2027-04-01',
    { currency: 'CHF', fromDate: '2027-04-01' },
  ],
  [{ tariff: TARIFF, timeZone: 'Europe/Vienna', members: [] }, '', { timeZone: 'Europe/Vienna' }],
])('set-tariff sends the terms of %j', async (file, flags, terms) => {
  writeFiles({ 'tariff.json': file });

  const { calls } = await ask(`regulator set-tariff tariff.json ${flags}`);

  const { tariff, ...action } = calls[0][1].action;
  expect(action).toEqual({ kind: 'tariff', ...terms });
  expect(JSON.parse(tariff)).toMatchObject(TARIFF);
});

it('register-home sends the home of that name', async () => {
  const members = [3, 5].map((kwp) => ({ name: `Roof${kwp}`, home: { residents: 1 }, pv: { kwp } }));
  writeFiles({ 'c.json': { name: 'Lane', timeZone: 'Europe/Rome', tariff: TARIFF, members } });

  const { calls } = await ask('regulator register-home Roof5 --community c.json', {
    node_info: { protocolVersion: 7 },
  });

  expect(calls).toMatchObject([['regulator_registerHome', { home: { pvWp: 5000 } }]]);
});

it.each([
  ['50', ['correction-credit']],
  ['-50', ['correction-debit']],
  ['0', []],
])('final-reading books %s as %j', async (amountNanoEur, kinds) => {
  const period = { fromStep: 90, untilStep: 96, importWh: -200, exportWh: 10 };
  const entry = { account: 'p-0012', amountNanoEur: '50', reference: 'final reading p-0012', ...period };

  const { calls } = await ask('regulator final-reading 12 --import-kwh 5120.4 --export-kwh 7', {
    regulator_priceFinalReading: { member: 'p-0012', amountNanoEur, ...period },
  });

  expect(calls).toEqual([
    ['regulator_priceFinalReading', { member: '12', closing: { importWh: 5_120_400, exportWh: 7000 } }],
    ...kinds.map((kind) => [
      'regulator_propose',
      { action: { kind: 'post', entries: [{ kind, ...entry }] } },
    ]),
  ]);
});

describe('announce', () => {
  // Steps 20 to 25 begin at 20:00 to 01:00.
  const announceable = { fromStep: 20, untilStep: 26, fromMs: Date.UTC(2027, 0, 1, 19), stepMs: 3_600_000 };
  const announce = (flags) =>
    ask(`regulator announce ${flags}`, {
      regulator_listIncentives: { announceable, timeZone: 'Europe/Rome' },
    });

  it.each([
    ['--import-levy 0', 0, 0, 0],
    ['--export-levy 0.1251', 0, 125_100, 0],
    ['--shared-reward 0.000001', 0, 0, 1],
    ['--import-levy 0.2 --shared-reward 3', 200_000, 0, 3_000_000],
  ])('converts %s', async (flags, importLevy, exportLevy, reward) => {
    const entry = {
      step: 21,
      importLevyMicroEurPerKwh: importLevy,
      exportLevyMicroEurPerKwh: exportLevy,
      sharedRewardMicroEurPerKwh: reward,
    };

    const { calls } = await announce(`--from-step 21 ${flags}`);

    expect(calls[1]).toEqual(['regulator_propose', { action: { kind: 'announce', entries: [entry] } }]);
  });

  it.each([
    ['--from-step 20 --until-step 26', [20, 21, 22, 23, 24, 25]],
    ['--hours 0-24', [20, 21, 22, 23, 24, 25]],
    ['--hours 0-24 --date 2027-01-02', [24, 25]],
  ])('covers %s', async (flags, steps) => {
    const { calls } = await announce(`${flags} --import-levy 1`);

    expect(calls[1][1].action.entries.map(({ step }) => step)).toEqual(steps);
  });

  it.each([
    '',
    '--from-step 20 --until-step 20',
    '--from-step 20 --until-step 27',
    '--hours 24-1',
    '--hours 0-25',
    '--hours 5-5',
  ])('refuses the steps "%s"', async (flags) => {
    expect(await announce(`${flags} --import-levy 1`)).toMatchObject({ code: 2, calls: { length: 1 } });
  });
});

describe('a partly signed action', () => {
  it.each(['lift 3', 'cosign 0b00'])('is saved by %s, unless it is complete', async (typed) => {
    await ask(`regulator ${typed} --out next.tx`);
    expect(existsSync('next.tx')).toBe(false);

    const { lines } = await ask(`regulator ${typed} --out next.tx`, {
      regulator_propose: PARTLY_SIGNED,
      regulator_cosign: PARTLY_SIGNED,
    });

    expect(readFileSync('next.tx', 'utf8')).toBe('0c00\n');
    expect(lines[0]).toMatch(/from step 9: needs 2 .* step 4 /);
  });

  it.each([
    ['review', 'transaction'],
    ['cosign', 'transaction'],
    ['lift 3 --after', 'after'],
  ])(
    'is read by %s from a file, even one with line breaks and a name of hex digits',
    async (typed, field) => {
      writeFiles({ dec: '0c\r\n00\n', 'letter.txt': 'see 0c00' });

      expect((await ask(`regulator ${typed} dec`)).calls[0][1][field]).toBe('0c00');
      expect(await ask(`regulator ${typed} letter.txt`)).toMatchObject({ code: 2, calls: [] });
    },
  );

  it('is reviewed with all its details and signers', async () => {
    const decree = { ...PARTLY_SIGNED, details: ['one', 'two'], signedBy: ['aa', 'bb'] };

    const { lines } = await ask('regulator review 0c00', { regulator_review: decree });

    expect(lines.slice(1)).toEqual(['one', 'two', 'signed by aa', 'signed by bb']);
  });
});

describe('upgrade and recovery files', () => {
  it.each([
    ['upgrade', '--from-step 96', { fromStep: 96 }],
    ['recovery', '', {}],
    ['recovery', '--confirm-miners-lost', { confirmMinersLost: true }],
  ])('%s create %s writes a new file only', async (group, flags, params) => {
    const method = `${group}_createFile`;
    const create = () => ask(`${group} create ${flags} --out file.json`);

    expect((await create()).calls).toEqual([[method, params]]);
    expect(readJson('file.json')).toEqual(readExample(method).file);
    expect(await create()).toMatchObject({ code: 2, calls: [] });
  });

  it.each([
    ['upgrade', 'sign', '', {}],
    ['upgrade', 'inspect', '', {}],
    ['upgrade', 'install', '', {}],
    ['recovery', 'sign', '', {}],
    ['recovery', 'sign', '--confirm-miners-lost', { confirmMinersLost: true }],
    ['recovery', 'inspect', '', {}],
    ['recovery', 'accept', '', {}],
    ['recovery', 'accept', '--trust aa', { trust: 'aa' }],
  ])('%s %s %s sends the file, which only signing changes', async (group, verb, flags, params) => {
    const method = `${group}_${verb}File`;
    const signed = readExample(method).file;
    const file = { ...signed, signatures: [] };
    writeFiles({ 'file.json': file });

    const { calls, out } = await ask(`${group} ${verb} file.json ${flags}`, {
      [method]: { signedBy: ['aa', 'bb'], missing: 1 },
    });

    expect(calls).toEqual([[method, { file, ...params }]]);
    expect(readJson('file.json')).toEqual(verb === 'sign' ? signed : file);
    expect(out).toMatch(/signatures +2 .*1 more.*\nsigned by +aa\nsigned by +bb/);
    expect(out).toMatch(
      group === 'upgrade' ? /protocol 6 from step 96\n.*09:00:00 UTC\n/ : /height +30 .*: 4\)/,
    );
  });
});
