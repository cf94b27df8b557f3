/** The review's false alarms and misses over a year, in which nothing but the energy changes. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { readCommunityFile } from '../../../inputs/community/file/read.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { dataFile } from '../../../platform/util/testing/data-file.ts';
import { addMonths } from '../../../platform/util/time.ts';
import { prepareIssue } from '../invoices/issue.ts';
import { buildTotals } from '../payments/testing/slips.ts';
import { daysBetween, daysOfMonth } from '../period.ts';
import { formatReviewLine, reviewIssue } from './review.ts';

const SOURCE = readCommunityFile(join(import.meta.dirname, '../payments/testing/community.json5'));
const MEASURED = dataFile('households-17-hourly-year.csv.gz');
const FIRST_MONTH = '2026-08';

/** Per home and hour from 1 August: import less export, in Wh. */
type Homes = number[][];

/** Shares each hour's surplus in proportion to imports. */
function settle(source, homes: Homes, month: string) {
  const firstHour = 24 * daysBetween(`${FIRST_MONTH}-01`, `${month}-01`);
  const days = homes.map(() =>
    Array.from({ length: daysOfMonth(month) }, () => ({
      importWh: 0,
      exportWh: 0,
      receivedWh: 0,
      suppliedWh: 0,
    })),
  );

  for (let hour = 0; hour < 24 * daysOfMonth(month); hour++) {
    const flows = homes.map((home) => Math.round(home[firstHour + hour] ?? 0));
    const [demand, supply] = [1, -1].map((sign) => sumBy(flows, (wh) => Math.max(0, sign * wh)));
    for (const [i, wh] of flows.entries()) {
      const day = days[i][Math.floor(hour / 24)];
      day[wh > 0 ? 'importWh' : 'exportWh'] += Math.abs(wh);
      if (wh > 0) day.receivedWh += Math.round(wh * Math.min(1, supply / demand));
      if (wh < 0) day.suppliedWh -= Math.round(wh * Math.min(1, demand / supply));
    }
  }

  const totals = buildTotals(
    source,
    month,
    homes.map(() => 0),
  );
  const members = totals.members.map((member, i) => {
    const sums = Object.fromEntries(
      Object.keys(days[i][0]).map((key) => [key, sumBy(days[i], (day) => day[key])]),
    );
    const items = ['received', 'supplied'].map((kind) => ({
      kind,
      energyWh: sums[`${kind}Wh`],
      netNanoEur: 0n,
    }));
    return { ...member, ...sums, items, days: days[i] };
  });
  return { ...totals, members };
}

/** Closes twelve months. Each can then be reviewed with the same or other readings. */
function closeYear(homes: Homes) {
  const source = {
    ...SOURCE,
    file: { ...SOURCE.file, members: homes.map((_, i) => ({ name: `Home ${i}` })) },
  };
  const entries = [];

  return Array.from({ length: 12 }, (_, i) => {
    const month = addMonths(FIRST_MONTH, i);
    const request = {
      source,
      books: { dir: '', entries: [...entries] },
      nowMs: Date.parse(`${addMonths(month, 1)}-05`),
    };
    const issue = (read: Homes) => prepareIssue(request, settle(source, read, month)).issue;
    entries.push(issue(homes));
    return (read = homes) => reviewIssue(request, issue(read)).lines.map(formatReviewLine);
  });
}

/** A plant, then homes with two holidays of up to three weeks. Every fourth has a heat pump, and every third a roof. */
function inventHomes(count: number, seed: bigint): Homes {
  const { below } = createRng(seed);
  const winter = (day: number) => Math.cos(((day - 155) / 365) * 2 * Math.PI);
  const sunWhPerKw = Array.from(
    { length: 365 },
    (_, day) => (2900 - 2200 * winter(day)) * (0.2 + below(140) / 100),
  );

  return Array.from({ length: count }, (_, i) => {
    const [usualWh, roofKw] = i === 0 ? [0, 2 * count] : [3000 + below(9000), i % 3 === 0 ? 3 + below(7) : 0];
    const holidays = [below(365), below(365)].map((first) => [first, first + 7 + below(15)]);

    return sunWhPerKw.flatMap((sunWh, day) => {
      const isAway = holidays.some(([first, end]) => first <= day && day < end);
      const heatWh = i % 4 === 1 ? 20_000 * Math.max(0, winter(day) + 0.3) : 0;
      const loadWh = (usualWh * (isAway ? 0.15 : 1 + 0.2 * winter(day)) + heatWh) * (0.7 + below(60) / 100);
      return Array.from(
        { length: 24 },
        (_, hour) => loadWh / 24 - (hour >= 8 && hour < 16 ? (roofKw * sunWh) / 8 : 0),
      );
    });
  });
}

/** The five homes with a measured roof get 4 kW of it. */
function readMeasuredHomes(): Homes {
  const [head, , ...rows] = gunzipSync(readFileSync(MEASURED))
    .toString()
    .trim()
    .split(/\r?\n/)
    .map((line) => line.split(','));

  return head.flatMap((name, load) => {
    const roof = head.indexOf(name.replace('load_kwh', 'pv_kw_per_kwp'));
    return name.endsWith('load_kwh') ? [rows.map((row) => 1000 * row[load] - 4000 * (row[roof] ?? 0))] : [];
  });
}

it.each([3, 8, 50])('has at most one line per 50 member-months in communities of %i', (count) => {
  const years = Array.from({ length: Math.ceil(100 / count) }, (_, seed) =>
    closeYear(inventHomes(count, BigInt(seed))),
  );
  const lines = years.flat().flatMap((review) => review());
  expect(lines.length).toBeLessThanOrEqual((years.length * count * 12) / 50);
});

it.skipIf(!existsSync(MEASURED))('has at most one line per 50 member-months of 17 measured homes', () => {
  const lines = closeYear(readMeasuredHomes()).flatMap((review) => review());
  expect(lines.length).toBeLessThanOrEqual((17 * 12) / 50);
});

it.each([
  ['kW for kWh', (wh) => wh * 4],
  ['a slipped decimal point', (wh) => wh / 10],
  ['exchanged directions', (wh) => -wh],
  ['ten days of zeros', (wh, hour) => (hour % 730 > 480 ? 0 : wh)],
])('names %s in nine of ten member-months', (_, spoil) => {
  const homes = inventHomes(8, 1n);
  const named = closeYear(homes)
    .slice(1)
    .flatMap((review) =>
      homes.map((home, i) =>
        review(homes.with(i, home.map(spoil))).some((line) => line.startsWith(`"Home ${i}"`)),
      ),
    );
  expect(named.filter(Boolean).length / named.length).toBeGreaterThanOrEqual(0.9);
});
