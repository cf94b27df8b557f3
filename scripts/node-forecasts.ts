/**
 * Scores the PV and price forecasters that a default node runs, on the periods of docs/forecast-models.md.
 *
 * Usage: npx tsx scripts/node-forecasts.ts pv-turin.csv.gz pun-hourly-2021-2025.csv.gz
 *
 * docs/CONTRIBUTING.md describes both files.
 */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { PRIORS } from '../node/daemon/roles/member/priors.ts';
import { createPriceForecaster } from '../node/home/forecast/prices/forecaster.ts';
import { centralEuropeanClock } from '../node/home/forecast/prices/market-days.ts';
import { createPvForecaster } from '../node/home/forecast/pv/forecaster.ts';
import { mean } from '../node/platform/util/statistics.ts';
import { HOUR_MS } from '../node/platform/util/time.ts';

/** In the order of the PV file's columns. */
const ROOFS = [
  { latitudeMicroDeg: 45_110_700, longitudeMicroDeg: 7_683_800 },
  { latitudeMicroDeg: 45_019_500, longitudeMicroDeg: 7_661_300 },
  { latitudeMicroDeg: 45_073_900, longitudeMicroDeg: 7_676_900 },
  { latitudeMicroDeg: 45_074_800, longitudeMicroDeg: 7_709_800 },
];
const PV_WP = 10_000;
const PV_FROM_MS = Date.parse('2022-04-01T00:00:00Z');
const PRICES_FROM_MS = Date.parse('2024-11-01T00:00:00+01:00');

interface Hour {
  utcMs: number;
  values: number[];
}

function readHours(path: string): Hour[] {
  const [, ...lines] = gunzipSync(readFileSync(path)).toString().trim().split('\n');
  return lines.map((line) => {
    const [time, ...values] = line.split(',');
    return { utcMs: Date.parse(time!), values: values.map(Number) };
  });
}

/** The errors of one roof in kW/kWp, when the node forecasts `horizon` hours at a time and then learns them. */
function listPvErrors(hours: readonly Hour[], roof: number, horizon: number): number[] {
  const forecaster = createPvForecaster({ system: { ...ROOFS[roof]!, pvWp: PV_WP }, stepMs: HOUR_MS });
  const errors: number[] = [];

  // PVGIS gives the power at an instant, so each step is centred on it.
  const findStartMs = ({ utcMs }: Hour): number => utcMs - HOUR_MS / 2;

  for (let first = 0; first < hours.length; first += horizon) {
    const coming = hours.slice(first, first + horizon);
    for (const hour of coming.filter(({ utcMs }) => utcMs >= PV_FROM_MS))
      errors.push(forecaster.expectedWh(findStartMs(hour)) / PV_WP - hour.values[roof]!);

    for (const hour of coming)
      forecaster.learn({ startMs: findStartMs(hour), energyWh: Math.round(hour.values[roof]! * PV_WP) });
  }
  return errors;
}

/** The errors of the day that begins at `first` in EUR/MWh, for a node that has seen `days` days of prices. */
function listPriceErrors(hours: readonly Hour[], first: number, days: number): number[] {
  const forecaster = createPriceForecaster({ models: [], typicalEurPerMwh: PRIORS.priceEurPerMwh });
  for (const { utcMs, values } of hours.slice(first - 24 * days, first)) {
    const priceMicroEurPerKwh = Math.round(1000 * values[0]!);
    forecaster.observe({ startUtcMs: utcMs, lengthMs: HOUR_MS, priceMicroEurPerKwh });
  }

  return forecaster
    .forecast()
    .map((hour, i) => hour.priceMicroEurPerKwh / 1000 - hours[first + i]!.values[0]!);
}

function printScores(pv: readonly Hour[], prices: readonly Hour[]): void {
  for (const horizon of [1, 24]) {
    const errors = ROOFS.flatMap((_, roof) => listPvErrors(pv, roof, horizon));
    const rmse = Math.sqrt(mean(errors.map((error) => error ** 2)));
    process.stdout.write(`PV, ${horizon} h: RMSE ${rmse.toFixed(4)} kW/kWp\n`);
  }

  const midnights = prices.flatMap(({ utcMs }, i) =>
    utcMs >= PRICES_FROM_MS && centralEuropeanClock(utcMs).msOfDay === 0 && i + 24 <= prices.length ? i : [],
  );
  for (const days of [1, 3, 6, 7, 31]) {
    const errors = midnights.flatMap((first) => listPriceErrors(prices, first, days));
    process.stdout.write(`PUN, after day ${days}: MAE ${mean(errors.map(Math.abs)).toFixed(2)} EUR/MWh\n`);
  }
}

const [pvPath, pricesPath] = process.argv.slice(2);
if (pvPath === undefined || pricesPath === undefined) {
  process.stderr.write('usage: npx tsx scripts/node-forecasts.ts PV_FILE PRICE_FILE\n');
  process.exit(2);
}

printScores(readHours(pvPath), readHours(pricesPath));
