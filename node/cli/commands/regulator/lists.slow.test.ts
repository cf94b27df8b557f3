/** The rows and figures that the regulator's queries print. */

import { beforeEach, expect, it } from 'vitest';
import { ask, readExample } from '../../testing/fake-node.ts';
import { enterSandbox } from '../../testing/sandbox.ts';

beforeEach(enterSandbox);

it('prints the policy with its signers and each coming change', async () => {
  const { policy } = readExample('regulator_getPolicy').pending[0];
  const pending = [
    { fromStep: 6, policy },
    { fromStep: 8, fromMs: 0, policy },
  ];

  const { lines } = await ask('regulator policy', {
    regulator_getPolicy: { regulators: ['a', 'b', 'c'], pending },
  });

  expect(
    lines.filter((line) => /^(objective|fund|signatures|next step|time lock|from step) /.test(line)),
  ).toEqual([
    'objective maximise-p2p',
    'fund 1.0000 EUR',
    'signatures 1 of 3 regulators',
    'next step 3',
    'time lock 2 steps',
    'from step 6:',
    'objective none',
    'from step 8, 1970-01-01 01:00 Europe/Rome:',
    'objective none',
  ]);
});

it('prints the registrations', async () => {
  const home = {
    neighbourhood: 1,
    connectionW: 6000,
    pvWp: 3000,
    batteryWh: 500,
    heating: 'biomass',
    residents: 4,
  };
  const items = ['aa', 'bb'].map((id) => ({ id, ...home, untilStep: 98, creditLimitNanoEur: '2500000000' }));

  const { lines } = await ask('regulator registrations', { regulator_listRegistrations: { items } });

  expect(lines.slice(1)).toEqual(['aa', 'bb'].map((id) => `${id} 1 6000 3000 500 biomass 4 98 2.5000`));
});

it('prints scheduled and past actions', async () => {
  const row = { action: 'aa', member: 'p-0003', fromStep: 5, untilStep: 7, blockHeight: 42, final: false };
  const items = [
    { ...row, kind: 'suspend' },
    { ...row, kind: 'upgrade', action: null, member: null },
    {
      ...row,
      kind: 'payment',
      fromStep: 0,
      untilStep: 0,
      posting: { amountNanoEur: '2500000000', bookedStep: 9 },
      final: true,
    },
  ];
  const page = { items, pending: [{ ...row, kind: 'expel' }], nextCursor: '41.0' };

  expect((await ask('regulator actions', { regulator_listActions: page })).lines).toEqual([
    'scheduled for step 5: expel of p-0003 (aa)',
    'ACTION KIND MEMBER FROM UNTIL BLOCK AMOUNT',
    'aa suspend p-0003 5 7 42 -',
    '- upgrade - 5 protocol 7 42 -',
    'aa payment p-0003 9 - 42 2.5000 final',
    'more: --cursor 41.0',
  ]);
});

it('prints the authorities and pending miner changes', async () => {
  const miners = [
    { member: 'p-0001', key: 'aa', lastHeight: 40 },
    { member: 'p-0002', key: 'bb', lastHeight: null },
  ];
  const found = {
    miners,
    quorum: 1,
    oracles: [{ oracle: 0, key: 'cc' }],
    regulators: ['dd', 'ee', 'ff'],
    regulatorThreshold: 2,
    pendingMiners: [{ height: 30, removed: miners[1], added: { member: 'p-0010', key: '99' } }],
  };

  expect((await ask('regulator authorities', { regulator_getAuthorities: found })).lines).toEqual([
    expect.stringMatching(/1 of 2 miners.* 2 of 3 regulator/),
    'ROLE KEY LAST BLOCK',
    'miner p-0001 aa 40',
    'miner p-0002 bb none recently',
    'oracle 0 cc',
    'regulator dd',
    'regulator ee',
    'regulator ff',
    'PENDING SINCE REMOVES ADDS NEW KEY',
    'block 30 p-0002 p-0010 99',
  ]);
});

it('prints the incentives as they will apply', async () => {
  const announced = {
    importLevyMicroEurPerKwh: 200_000,
    exportLevyMicroEurPerKwh: 90_000,
    sharedRewardMicroEurPerKwh: 100,
  };
  const capped = { ...announced, exportLevyMicroEurPerKwh: 80_000 };
  const items = [
    { step: 4, startMs: 0, isFixed: true, announced, expected: announced },
    { step: 5, startMs: 900_000, isFixed: false, announced, expected: capped },
  ];
  const listed = { items, announceable: { fromStep: 5, untilStep: 53 }, timeZone: 'Europe/Rome' };

  const { lines } = await ask('regulator incentives', { regulator_listIncentives: listed });

  expect(lines.slice(1, 3)).toEqual([
    '4 1970-01-01 01:00 0.2000 0.0900 0.0001 fixed',
    '5 1970-01-01 01:15 0.2000 0.0800 (capped) 0.0001',
  ]);
  expect(lines.at(-1)).toContain('Steps 5 to 52 ');
});

it('prints the ten bills that a simulated policy changes most, in either direction', async () => {
  const [example] = readExample('regulator_simulatePolicy').members;
  const members = [1, -2, 3, 4, 5, 6, 7, 8, 9, 10, -11].map((change) => ({
    ...example,
    member: `m${Math.abs(change)}`,
    changeNanoEur: String(change),
  }));
  const kpis = [
    { key: 'sharedWh', unit: 'Wh', actual: '1500', simulated: '1200' },
    { key: 'localShare', unit: 'share', actual: '0.25', simulated: '0.75' },
  ];

  const { out, lines } = await ask('regulator simulate-policy --policy none', {
    regulator_simulatePolicy: { members, kpis, exact: false },
  });

  expect(out.match(/^m\d+/gm).join(' ')).toBe('m11 m10 m9 m8 m7 m6 m5 m4 m3 m2');
  expect(out).toMatch(/^steps 0 to 3: 4 settled steps, 42 blocks.*\nWARNING/);
  expect(lines).toEqual(
    expect.arrayContaining([
      'objective maximise-p2p none',
      'fund 1.0000 EUR 1.0150 EUR 0.0150 EUR',
      'members with a bonus 1 0 -1',
      'shared 1.500 kWh 1.200 kWh -0.300 kWh',
      'localShare 0.2500 0.7500 0.5000',
      'all 11 members: --json',
    ]),
  );
});
