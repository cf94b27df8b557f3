import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { ProfileReader } from '../../inputs/meter-exports/reader.ts';
import { totalWh } from '../../inputs/meter-exports/series.ts';
import { listGuessedAmounts } from './final/official-files.ts';
import { officialData } from './final/official-steps.ts';
import { assignMeters } from './official-meters.ts';

const folder = mkdtempSync(join(tmpdir(), 'wattmesh-official-'));
const CHOICE = {
  member: 'p-0001',
  heldDuring: () => undefined,
  connections: new Map(),
  applyChoices: (meter, id) => ({ ...meter, saved: { id, choices: [] } }),
};
afterAll(() => rmSync(folder, { recursive: true }));

/** Returns the import and export of two days in which the first column, a named register, stands still. */
function readBesideStill(headings: string, toKwh: (hour: number) => number, options = {}) {
  const file = join(folder, 'flat.csv');
  const rows = Array.from(
    { length: 48 },
    (_, hour) => `${new Date(Date.UTC(2026, 5, 1, hour)).toISOString()},2871.406,${toKwh(hour)}`,
  );
  writeFileSync(file, [`End,${headings}`, ...rows].join('\n'));

  const { meters } = new ProfileReader({ isBilled: true, timeZone: 'UTC' }).meters({ file, ...options });
  const { byMember } = assignMeters(meters, new Map(), CHOICE);
  const official = byMember.get('p-0001');
  return [totalWh(official.import), totalWh(official.export)];
}

it.each([
  ['Import meter reading (kWh),Export (kWh)', 11.25],
  ['Import meter reading (kWh),Export (kWh)', 4312.551],
  ['Export meter reading (kWh),Import (kWh)', 11.25],
])('refuses %s with %d in every row, until both are said to be registers', (headings, kwh) => {
  expect(() => readBesideStill(headings, () => kwh)).toThrow(/port of p-0001 .*never falls/);
  expect(readBesideStill(headings, () => kwh, { cumulative: true })).toEqual([0, 0]);
});

it('reads two named registers that stand still as zero, whatever their readings', () => {
  expect(readBesideStill('Import meter reading (kWh),Export meter reading (kWh)', () => 11.25)).toEqual([
    0, 0,
  ]);
});

it('refuses a short download in which a portal has once written 0', () => {
  const headings = 'Import meter reading (kWh),Export (kWh)';
  expect(() => readBesideStill(headings, (hour) => (hour === 20 ? 0 : 11.25))).toThrow(/never falls/);
});

it('reads zeros and varying energy beside a register that stands still', () => {
  const headings = 'Import meter reading (kWh),Export (kWh)';
  expect(readBesideStill(headings, () => 0)).toEqual([0, 0]);
  expect(readBesideStill(headings, (hour) => hour % 2)).toEqual([0, 24_000]);
});

/** Returns the values of six hours after a file of the second to the fifth is laid over the booked ones. */
function settle(headings, cells, booked, isReplacing = true) {
  const file = join(folder, 'short.csv');
  const rows = cells.map((cell, hour) => `2026-06-01T0${hour + 1}:00Z,${cell}`);
  writeFileSync(file, [`Start,${headings}`, ...rows].join('\n'));
  const { meters } = new ProfileReader({ isBilled: true, timeZone: 'UTC' }).meters({ file });

  const steps = Array.from({ length: 6 }, (_, step) => ({ step, readings: [{ member: 1 }] }));
  const period = { calendarStartMs: Date.UTC(2026, 5, 1), stepMs: 3_600_000 };
  return officialData(
    { period, fromStep: 0, untilStep: 6, recorded: { steps } },
    { meters: assignMeters(meters, new Map(), CHOICE).byMember, isReplacing },
    { members: new Map([[1, booked]]), prices: [] },
  ).members.get(1);
}

it("replaces a record's values wherever a file has rows, even empty ones at its end", () => {
  const booked = { import: Array(6).fill(7), export: Array(6).fill(9) };
  const given = ['Import (kWh)', [1, 2, '', ''], booked];

  expect(settle(...given, false)).toEqual({ ...booked, import: [7, 1000, 2000, 7, 7, 7] });
  expect(settle(...given)).toEqual({ ...booked, import: [7, 1000, 2000, null, null, 7] });
});

it("keeps what a member's other meter fed in, beside a file whose export column is empty", () => {
  const plant = { export: [0, 0, 700, 800, 0, 0], supplied: [0, 0, 300, 400, 0, 0] };

  expect(
    settle('Import (kWh),Export (kWh)', ['1,', '3,', '2,', '1,'], { import: Array(6).fill(7), ...plant }),
  ).toEqual({
    import: [7, 1000, 3000, 2000, 1000, 7],
    ...plant,
  });
});

it('judges a file only for the days on which the member is billed for its meter', () => {
  const [startMs, stepMs] = [Date.UTC(2026, 5, 1), 86_400_000];
  let registerWh = 5_000_000;
  const rows = Array.from({ length: 6 * 24 }, (_, hour) => {
    const wh = 400 + (hour % 5) * 100;
    registerWh += wh;
    return [
      new Date(Date.UTC(2026, 5, 1, hour + 1)).toISOString(),
      registerWh / 1000,
      wh / (hour < 48 ? 10_000 : 1000),
    ];
  });
  const file = join(folder, 'tenth.csv');
  writeFileSync(file, ['End,Meter reading (kWh),Import (kWh)', ...rows].join('\n'));
  const { meters } = new ProfileReader({ isBilled: true, timeZone: 'UTC' }).meters({ file });

  function listFaults(firstDay, held = undefined) {
    const choice = { ...CHOICE, heldDuring: () => held };
    const { byMember, sources } = assignMeters(meters, new Map(), choice);
    const period = { calendarStartMs: startMs, stepMs, timeZone: 'UTC' };
    const own = Array.from({ length: 6 }, (_, day) => (day < firstDay ? undefined : {}));
    return listGuessedAmounts(
      { meters: byMember, sources },
      {
        month: { period, fromStep: 0, untilStep: 6, recorded: { steps: [] } },
        members: [{ id: 'p-0001', own }],
      },
      { onChain: new Map(), isStated: () => false },
    );
  }

  expect(listFaults(0)).toEqual([expect.stringContaining('its register counted')]);
  expect(listFaults(3)).toEqual([]);
  expect(listFaults(0, { startMs: startMs + 3 * stepMs, endMs: Number.POSITIVE_INFINITY })).toEqual([]);
});
