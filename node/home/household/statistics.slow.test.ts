import { existsSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { createClimate } from '../../inputs/feeds/climate.ts';
import { centralEuropeanTime } from '../../platform/util/calendar.ts';
import { mean } from '../../platform/util/statistics.ts';
import { dataFile } from '../../platform/util/testing/data-file.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { expectedLoadW, type HomeAttributes } from '../forecast/load-profile.ts';
import {
  correlation,
  dayShape,
  type Figures,
  figuresOf,
  grouped,
  readColumns,
  sum,
} from './home/testing/statistics.ts';
import { createPower, SLOTS_PER_HOUR } from './power.ts';

const HAMLET_FILE = dataFile('households-16-15min.csv.gz');
const CITYLEARN_FILE = dataFile('households-17-hourly-year.csv.gz');
const AUSGRID_FILE = dataFile('household-ausgrid-12-30min.csv.gz');
const DAY_HOURS = 24;

/** Sixteen European homes over 45 days of late winter, by the quarter hour (HAMLET, TU Munich, MIT licence). */
const HAMLET: Figures = {
  pairwise: 0.11,
  hourly: 0.79,
  daily: 0.22,
  fine: 0.9,
  peak: 0.42,
  after1h: 0.61,
  after24h: 0.53,
  habits: 0.46,
  habitsPairwise: 0.26,
};
/** Their mean day, local hours, thousandths of the mean. */
const HAMLET_DAY_MILLI = [
  978, 838, 733, 669, 637, 670, 888, 1093, 950, 945, 885, 925, 928, 818, 825, 905, 967, 1268, 1615, 1408,
  1135, 1174, 1484, 1263,
];
const HAMLET_YEAR_KWH = { least: 1731, median: 3338, most: 8565 };
/** Seventeen air-conditioned Californian homes over a year (CityLearn 2022, MIT licence). */
const CITYLEARN: Partial<Figures> = {
  pairwise: 0.2,
  hourly: 0.93,
  peak: 0.46,
  after1h: 0.69,
  after24h: 0.54,
};
const CITYLEARN_MOST_KWH = 14_712;
/** One Australian home over a year, by the half hour (Ausgrid, CC BY 4.0). */
const AUSGRID: Partial<Figures> = { hourly: 0.49, daily: 0.18, after1h: 0.71, after24h: 0.55 };

/** Rounded as the figures above are. */
const rounded = (figures: Figures): Figures => {
  const pairs = Object.entries(figures).map(([name, value]) => [name, Math.round(value * 100) / 100]);
  return Object.fromEntries(pairs) as Figures;
};

const climate = createClimate(1n);
const world = {
  expectedLoadW,
  localTime: centralEuropeanTime,
  temperatureAt: climate.temperatureAt,
  clearSkyPvW: () => 0,
  clearnessBpsAt: () => 10_000,
};

function homeOf(index: number, heating: HomeAttributes['heating']): HomeAttributes {
  const yearBuilt = 1960 + 4 * (index % 16);
  return { residents: 1 + (index % 5), areaM2: 60 + 15 * (index % 7), heating, yearBuilt };
}

interface Sample {
  readonly homes: number;
  readonly startMs: number;
  readonly days: number;
  readonly perHour: number;
  readonly heating?: readonly HomeAttributes['heating'][];
}

const GAS = ['natural_gas'] as const;

/** Wh of each interval, a row for each home. */
function simulate({ homes, startMs, days, perHour, heating = GAS }: Sample): number[][] {
  const slots = SLOTS_PER_HOUR / perHour;
  const location = { latitudeMicroDeg: 45_073_900, longitudeMicroDeg: 7_676_900 };
  return Array.from({ length: homes }, (_, i) => {
    const attributes = homeOf(i, heating[i % heating.length]!);
    const fixed = { location, pvWp: 0, batteryWh: 0, batteryPowerW: 0, seed: BigInt(2000 + i) };
    const hourAt = createPower({ attributes, ...fixed }, world);
    return Array.from({ length: days * DAY_HOURS }, (_, h) => {
      const { loadWattMs } = hourAt(startMs / HOUR_MS + h);
      return Array.from(
        { length: perHour },
        (_, k) => (loadWattMs[(k + 1) * slots]! - loadWattMs[k * slots]!) / HOUR_MS,
      );
    }).flat();
  });
}

const yearKwh = (home: readonly number[], days: number): number => (sum(home) * 365) / days / 1000;

describe.skipIf(!existsSync(HAMLET_FILE))('sixteen measured homes (skipped without their file)', () => {
  it('match the figures recorded here', () => {
    // The file begins at local midnight.
    const homes = readColumns(HAMLET_FILE, /^hh_\d+_kw$/);
    expect(homes.length).toBe(16);
    expect(rounded(figuresOf(homes, 4))).toEqual(HAMLET);
    const means = homes.map(mean);
    const day = dayShape(
      grouped(
        homes[0]!.map((_, i) => sum(homes.map((home) => home[i]!))),
        4,
      ),
    );
    expect(day.map((value) => Math.round((1000 * value) / mean(day)))).toEqual(HAMLET_DAY_MILLI);
    const years = means.map((kw) => Math.round(kw * 8760)).sort((a, b) => a - b);
    expect([years[0], years.at(-1)]).toEqual([HAMLET_YEAR_KWH.least, HAMLET_YEAR_KWH.most]);
    expect(Math.abs(mean([years[7]!, years[8]!]) - HAMLET_YEAR_KWH.median)).toBeLessThan(1);
  });
});

describe.skipIf(!existsSync(CITYLEARN_FILE))('seventeen measured homes (skipped without their file)', () => {
  it('match the figures recorded here', () => {
    const homes = readColumns(CITYLEARN_FILE, /^b\d+_load_kwh$/).map((home) => home.slice(1));
    expect(homes.length).toBe(17);
    expect(rounded(figuresOf(homes, 1))).toMatchObject(CITYLEARN);
    expect(Math.round(Math.max(...homes.map(mean)) * 8760)).toBe(CITYLEARN_MOST_KWH);
  });
});

describe.skipIf(!existsSync(AUSGRID_FILE))('one measured home (skipped without its file)', () => {
  it('matches the figures recorded here', () => {
    const homes = readColumns(AUSGRID_FILE, /^load_kwh$/);
    expect(homes.length).toBe(1);
    expect(rounded(figuresOf(homes, 2))).toMatchObject(AUSGRID);
  });
});

describe('sixteen simulated homes', () => {
  // 14 February 2021, 23:00 UTC: the hour at which the measurement begins.
  const startMs = Date.UTC(2021, 1, 14, 23);
  const winter = { homes: 16, startMs, days: 45, perHour: 4 };
  const loads = simulate(winter);
  const figures = figuresOf(loads, 4);

  it('scatter like the measured ones', () => {
    const near = (name: keyof Figures, within: number) => {
      expect(Math.abs(figures[name] - HAMLET[name]), `${name} ${figures[name]}`).toBeLessThan(within);
    };
    near('pairwise', 0.06);
    near('hourly', 0.12);
    near('fine', 0.12);
    near('daily', 0.06);
    near('peak', 0.07);
    near('after1h', 0.08);
    near('after24h', 0.15);
    near('habits', 0.15);
    near('habitsPairwise', 0.12);
  });

  it('use as much as measured homes do', () => {
    const years = loads.map((home) => yearKwh(home, winter.days)).sort((a, b) => a - b);
    expect(years[0]).toBeGreaterThan(1200);
    expect(years.at(-1)).toBeLessThan(HAMLET_YEAR_KWH.most);
    expect(Math.abs(mean([years[7]!, years[8]!]) / HAMLET_YEAR_KWH.median - 1)).toBeLessThan(0.25);
  });
});

describe('the mean of many simulated homes', () => {
  const heating = ['natural_gas', 'natural_gas', 'heat_pump', 'biomass'] as const;

  it('has the measured shape of the day', () => {
    const startMs = Date.UTC(2021, 1, 14, 23);
    const homes = simulate({ homes: 60, startMs, days: 14, perHour: 1 });
    const day = dayShape(homes[0]!.map((_, i) => sum(homes.map((home) => home[i]!))));
    expect(correlation(day, HAMLET_DAY_MILLI)).toBeGreaterThan(0.75);
    expect(mean(day.slice(18, 22)) / mean(day.slice(1, 5))).toBeGreaterThan(1.7);
  });

  it.each([
    ['January', Date.UTC(2024, 0, 8, 23)],
    ['April', Date.UTC(2024, 3, 8, 22)],
    ['July', Date.UTC(2024, 6, 8, 22)],
  ])('matches their expected load, in %s', (_, startMs) => {
    const days = 7;
    const homes = simulate({ homes: 200, startMs, days, perHour: 1, heating });
    const realised = Array.from({ length: DAY_HOURS }, () => 0);
    const expected = Array.from({ length: DAY_HOURS }, () => 0);
    for (const [i, home] of homes.entries()) {
      for (const [h, wh] of home.entries()) {
        const utcMs = startMs + h * HOUR_MS;
        const { hour: localHour, weekday, month } = centralEuropeanTime(utcMs);
        const moment = { localHour, weekday, month, temperatureCentiC: climate.temperatureAt(utcMs) };
        expected[localHour]! += expectedLoadW(homeOf(i, heating[i % heating.length]!), moment);
        realised[localHour]! += wh;
      }
    }
    expect(Math.abs(sum(realised) / sum(expected) - 1)).toBeLessThan(0.06);
    expect(correlation(realised, expected)).toBeGreaterThan(0.95);
  });
});

describe('a simulated year', () => {
  it('lies between European and Californian homes', () => {
    // In the shares in which testnets draw them.
    const gas = Array.from({ length: 7 }, () => 'natural_gas' as const);
    const heating = [...gas, 'biomass', 'heat_pump', 'electric'] as const;
    const [homes, days] = [30, 7];
    const weeks = Array.from({ length: 12 }, (_, month) => {
      const monday = Date.UTC(2024, month, 8);
      const startMs = monday - centralEuropeanTime(monday).offsetMs;
      return simulate({ homes, startMs, days, perHour: 1, heating });
    });
    const loads = weeks[0]!.map((_, i) => weeks.flatMap((week) => week[i]!));
    const { pairwise, hourly, peak, after1h, after24h, habits } = figuresOf(loads, 1);
    expect(pairwise).toBeGreaterThan(0.05);
    expect(pairwise).toBeLessThan(0.2);
    expect(hourly).toBeGreaterThan(0.7);
    expect(hourly).toBeLessThan(1);
    expect(peak).toBeGreaterThan(0.33);
    expect(peak).toBeLessThan(0.5);
    expect(after1h).toBeGreaterThan(0.5);
    expect(after1h).toBeLessThan(0.75);
    expect(after24h).toBeGreaterThan(0.4);
    expect(habits).toBeGreaterThan(0.25);
    // None of the measured homes heats with radiators.
    const others = loads.filter((_, i) => heating[i % heating.length] !== 'electric');
    const years = others.map((home) => yearKwh(home, 12 * days));
    expect(Math.min(...years)).toBeGreaterThan(1200);
    expect(Math.max(...years)).toBeLessThan(CITYLEARN_MOST_KWH);
    expect(Math.max(...years)).toBeGreaterThan(5000);
    const season = (home: number, months: readonly number[]) =>
      sum(months.map((month) => sum(weeks[month]![home]!)));
    const winterOverSummer = (home: number) => season(home, [11, 0, 1]) / season(home, [5, 6, 7]);
    expect(Math.min(...[9, 19, 29].map(winterOverSummer))).toBeGreaterThan(2);
    expect(mean([0, 10, 20].map(winterOverSummer))).toBeLessThan(1.7);
  });
});
