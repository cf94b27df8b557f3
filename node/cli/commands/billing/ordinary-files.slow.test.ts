/** Downloads and statements whose headings mislead, and allocations that cannot be. */
import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { run } from '../../testing/served-chain.ts';
import { writeSpringLane } from './testing/spring-lane.ts';

const APRIL = [-72, 30, 60];

function springLane() {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-spring-'));
  vi.useFakeTimers({ toFake: ['Date'], now: new Date('2026-05-04T10:00Z') });
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(dir, { recursive: true });
  });

  const community = writeSpringLane(dir);
  const at = (name) => join(dir, name);
  const file = JSON.parse(readFileSync(community, 'utf8'));
  const edit = (keys) => writeFileSync(community, JSON.stringify(Object.assign(file, keys)));

  async function billing(...argv) {
    const result = await run('billing', ...argv, '--community', community, '--json');
    return { ...result, ...(result.out && JSON.parse(result.out)) };
  }

  async function close(...flags) {
    const result = await billing('close', '--readings', at('d'), '--month=2026-04', ...flags);
    return { ...result, amounts: result.bills?.map(({ amountDue }) => amountDue) };
  }

  /** Adds a column to a download of April, from each row's kWh and hour. */
  function addColumn(meter, heading, value) {
    const [header, ...rows] = readFileSync(at(`d/${meter}-2026-04.csv`), 'utf8')
      .trim()
      .split(/\r?\n/);
    const added = rows.map((row) => `${row},${value(Number(row.split(',')[1]), Number(row.slice(11, 13)))}`);
    writeFileSync(at(`d/${meter}-2026-04.csv`), [`${header},${heading}`, ...added].join('\n'));
  }

  const replace = (meter, name) => copyFileSync(at(name), at(`d/${meter}-2026-04.csv`));
  return { at, file, edit, billing, close, addColumn, replace };
}

it.each([
  ['roof', 'roof-after-own-use.csv'],
  ['flat', 'flat-importe.csv'],
])('bills the %s from %s, without a suspicion', async (meter, name) => {
  const lane = springLane();
  lane.replace(meter, name);

  const { amounts, err } = await lane.close();
  expect(amounts).toEqual(APRIL);
  expect(err).not.toMatch(/after sharing|money/);
});

it('books by the balances, and by no status of something else', async () => {
  const { at, billing, close } = springLane();
  await close();
  vi.setSystemTime('2026-05-20T10:00Z');
  const read = (name) => billing('pay', '--file', at(name), '--dry-run');

  const receipts = await read('bank-receipt-status.csv');
  expect(receipts.open).toEqual([{ name: 'Roof', amountDue: -72 }]);

  const holds = await read('bank-holds.csv');
  expect(holds.err).toContain('4 row(s) from 2026-05-05 to 2026-05-06: 38.40 in, -16.80 out');
  expect(holds.err).not.toContain('read as booked');

  expect((await read('bank-swiss-headings.csv')).err).toContain('60.00 in, -3.50 out');
});

it.each(['meter-ruecklieferung.csv', 'meter-dates-without-times.csv'])('reads %s', async (name) => {
  const { out } = await run(
    'inspect',
    'profile',
    springLane().at(name),
    '--time-zone=Europe/Zurich',
    '--json',
  );
  expect(JSON.parse(out)).toMatchObject({
    importWh: 15_200,
    exportWh: 20_000,
    count: 192,
    firstStart: '2026-03-31T22:00:00Z',
  });
});

describe('an allocation', () => {
  const TOTAL = { files: 'flat-2026-04.csv', importColumn: 'Total (kWh)' };
  const REST = { ...TOTAL, residualColumn: 'Remaining (kWh)' };
  const RECEIVED = { files: 'flat-2026-04.csv', receivedColumn: 'Shared (kWh)' };

  function withZeros() {
    const lane = springLane();
    lane.replace('flat', 'flat-rest-all-zero.csv');
    lane.edit({ fileChoices: [REST] });
    return lane;
  }

  it('stops the close if nobody exported it, until the key shares', async () => {
    const { at, edit, close } = withZeros();

    const { code, err } = await close();
    expect([code, err]).toEqual([5, expect.stringMatching(/"Flat" received 349\.5.*remove residualColumn/)]);
    expect(existsSync(at('billing'))).toBe(false);

    edit({ fileChoices: [TOTAL] });
    expect((await close()).amounts).toEqual(APRIL);
  });

  it('can be accepted, and then leaves the closed month open to revision', async () => {
    const { edit, close } = withZeros();
    const warning = expect.stringContaining('exceed what all meters exported');

    edit({ fileChoices: [{ ...REST, checkTotals: false }] });
    expect(await close()).toMatchObject({ amounts: [-72, 69.9, 60], err: warning });

    edit({ fileChoices: [REST] });
    expect(await close('--revise')).toMatchObject({ code: 0, amounts: [], err: warning });
  });

  it('stops the close if nobody imported it', async () => {
    const { edit, close, addColumn } = springLane();
    addColumn('roof', 'Left (kWh)', () => 0);
    edit({ fileChoices: [{ files: 'roof-2026-04.csv', surplusColumn: 'Left (kWh)' }] });

    expect((await close()).err).toMatch(
      /"Roof" supplied 1,?650.*remove surplusColumn.*BILLING_DATA|BILLING_DATA.*"Roof" supplied/s,
    );
  });

  it.each([
    { exportKwh: 0, sharedHour: 12, isNamed: false },
    { exportKwh: 0.01, sharedHour: 12, isNamed: true },
    { exportKwh: 0.01, sharedHour: 0, isNamed: true },
  ])('with its producer elsewhere and a member that exports: %o', async (row) => {
    const { at, file, edit, close, addColumn } = springLane();
    addColumn('flat', 'Shared (kWh)', (_, hour) => (hour === row.sharedHour ? 0.2 : 0));
    addColumn('shop', 'Export (kWh)', (_, hour) => (hour === 12 ? row.exportKwh : 0));
    edit({ fileChoices: [RECEIVED], members: file.members.slice(1) });
    for (const month of ['04', '05']) rmSync(at(`d/roof-2026-${month}.csv`));

    // 30 days of 0.2 kWh at 0.20.
    const { amounts, err } = await close();
    expect([amounts?.[0], err.includes('exceed')], err).toEqual([1.2, row.isNamed]);
  });

  it("stops the close if a part of each night's import is said to come from the members' own roof", async () => {
    const { edit, close, addColumn } = springLane();
    addColumn('flat', 'Shared (kWh)', (kwh, hour) => (hour < 5 ? kwh / 2 : 0));
    edit({ fileChoices: [RECEIVED] });

    expect(await close()).toMatchObject({ code: 5, err: expect.stringContaining('checkTotals: false') });
  });

  it('stops the close for supply at night beside a roof that exports less than its home imports', async () => {
    const { at, file, edit, close, addColumn } = springLane();
    addColumn('flat', 'Shared (kWh)', (kwh, hour) => (hour < 5 ? kwh / 2 : 0));
    addColumn('shop', 'Export (kWh)', (_, hour) => (hour === 12 ? 0.5 : 0));
    edit({ fileChoices: [RECEIVED], members: file.members.slice(1) });
    for (const month of ['04', '05']) rmSync(at(`d/roof-2026-${month}.csv`));

    expect(await close()).toMatchObject({ code: 5, err: expect.stringContaining('"Flat" received') });
  });

  it('stops the close for a surplus of zeros, however small the consumers are beside the plant', async () => {
    const { edit, close, addColumn } = springLane();
    addColumn('roof', 'Large export (kWh)', (kwh) => 20 * kwh);
    addColumn('roof', 'Left (kWh)', () => 0);
    edit({
      fileChoices: [
        { files: 'roof-2026-04.csv', exportColumn: 'Large export (kWh)', surplusColumn: 'Left (kWh)' },
      ],
    });

    expect(await close()).toMatchObject({ code: 5, err: expect.stringContaining('"Roof" supplied') });
  });

  it('stops the close if the consumers received far less than was supplied, until that is accepted', async () => {
    const { edit, close, addColumn } = springLane();
    const roof = { files: 'roof-2026-04.csv', suppliedColumn: 'Shared (kWh)' };
    addColumn('roof', 'Shared (kWh)', (kwh) => 0.75 * kwh);
    addColumn('flat', 'Shared (kWh)', (_, hour) => (hour === 12 ? 0.2 : 0));

    edit({ fileChoices: [RECEIVED, roof] });
    expect(await close()).toMatchObject({
      code: 5,
      err: expect.stringMatching(/"Roof" supplied.*checkTotals: false/),
    });

    // Three quarters of 1,650 kWh, at 0.16.
    edit({ fileChoices: [RECEIVED, { ...roof, checkTotals: false }] });
    expect((await close()).amounts[0]).toBe(-198);
  });

  it('stops the close for a column of zeros, although no plant is a member', async () => {
    const { at, file, edit, close, addColumn } = withZeros();
    addColumn('shop', 'Export (kWh)', (_, hour) => (hour === 12 ? 0.1 : 0));
    edit({ members: file.members.slice(1) });
    for (const month of ['04', '05']) rmSync(at(`d/roof-2026-${month}.csv`));

    expect((await close()).code).toBe(5);
  });

  it.each([
    { sharedKwh: 4, amount: 24 },
    { sharedKwh: 10, amount: undefined },
  ])('in day totals of 10 kWh may exceed a small roof, unless nothing is left: %o', async (row) => {
    const { at, edit, close } = springLane();
    const writeDays = (meter, header, cells) => {
      const days = Array.from(
        { length: 30 },
        (_, i) => `2026-04-${`${i + 1}`.padStart(2, '0')} 00:00,${cells}`,
      );
      writeFileSync(at(`d/${meter}-2026-04.csv`), [`Start,${header}`, ...days].join('\n'));
    };
    writeDays('flat', 'Import (kWh),Shared (kWh)', `10,${row.sharedKwh}`);
    writeDays('roof', 'Export (kWh),Shared (kWh)', '1,1');
    writeDays('shop', 'Import (kWh),Shared (kWh)', '10,0');
    for (const meter of ['flat', 'roof', 'shop']) rmSync(at(`d/${meter}-2026-05.csv`));
    edit({
      fileChoices: [
        RECEIVED,
        { ...RECEIVED, files: 'shop-*.csv' },
        { files: 'roof-*.csv', suppliedColumn: 'Shared (kWh)' },
        { files: '*.csv', cumulative: false },
      ],
    });

    // 30 days of 4 kWh at 0.20.
    const { amounts, err } = await close();
    expect([amounts?.[1], err], err).toEqual([row.amount, expect.stringContaining('exceed')]);
  });

  it.each([
    { share: 1, members: 1, amount: -264 },
    { share: 0.75, members: 2, amount: -198 },
  ])('pays a plant whose consumers are billed elsewhere: %o', async ({ share, members, amount }) => {
    const { at, file, edit, close, addColumn } = springLane();
    addColumn('roof', 'Shared (kWh)', (kwh) => share * kwh);
    addColumn('roof', 'Import (kWh)', (kwh) => (kwh === 0 ? 0.01 : 0));
    addColumn('roof', 'Received (kWh)', () => 0);
    edit({
      fileChoices: [
        { files: 'roof-2026-04.csv', suppliedColumn: 'Shared (kWh)', receivedColumn: 'Received (kWh)' },
      ],
      members: file.members.slice(0, members),
    });
    for (const meter of ['flat', 'shop'].slice(members - 1))
      for (const month of ['04', '05']) rmSync(at(`d/${meter}-2026-${month}.csv`));

    // Of 1,650 kWh, at 0.16.
    const { amounts, err } = await close();
    expect([amounts?.[0], err], err).toEqual([amount, expect.stringContaining('exceed')]);
  });

  it.each(['a member', 'in the folder', 'billed elsewhere'])(
    'is billed if its producer is %s',
    async (place) => {
      const { at, file, edit, close, addColumn } = springLane();
      addColumn('flat', 'Shared (kWh)', (_, hour) => (hour === 12 ? 0.2 : 0));
      edit({ fileChoices: [RECEIVED], members: file.members.slice(place === 'a member' ? 0 : 1) });
      if (place === 'billed elsewhere')
        for (const month of ['04', '05']) rmSync(at(`d/roof-2026-${month}.csv`));

      // 30 days of 0.2 kWh at 0.20.
      const { amounts, err } = await close();
      expect([amounts.at(-2), err]).toEqual([1.2, expect.not.stringContaining('exceed')]);
    },
  );
});
