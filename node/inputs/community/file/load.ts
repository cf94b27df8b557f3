/** Loads a community file with all its data. */

import { dirname, resolve } from 'node:path';
import { type HomeModel, isFullyMeasured } from '../../../home/household/model.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { findingText } from '../../meter-exports/plausibility.ts';
import { FILL_RULE, resample, type StepGrid } from '../../meter-exports/resample.ts';
import { type Period, periodOf } from '../../meter-exports/series.ts';
import { isPerKwp } from '../../meter-exports/units.ts';
import { unalignedBands } from '../../tariffs/alignment.ts';
import { weekOfBands } from '../../tariffs/bands.ts';
import { needsWholesalePrices } from '../../tariffs/schema.ts';
import { hasSeasons, listSeasons } from '../../tariffs/seasons.ts';
import { type ClimateCaveat, findClimate } from '../climate/normals.ts';
import { findZoneCity } from '../climate/zone-cities.ts';
import { climateShiftMs } from '../fitted-climate.ts';
import { warnOfMeasuredAssets } from './added-assets.ts';
import { attachDownloads } from './downloads.ts';
import { labelHabits } from './habits.ts';
import { placeOf, statedLocation, zonesOf } from './homes.ts';
import { checkMeasurements, createMeasurementReader, type Measurement, type Warn } from './measurements.ts';
import { type ChannelEnergy, resolveMember } from './member-model.ts';
import { listModelWarnings } from './member-rows.ts';
import { type Coverage, requireCoverage, stepGridOf } from './period.ts';
import type { LoadedCommunity } from './plan.ts';
import { priceOptionsOf } from './prices.ts';
import { type CommunitySource, type ReadOptions, readCommunityFile } from './read.ts';
import { createHomeFitter, describeSite, findMemberClimate } from './typical-home.ts';
import { tariffsOf, unusedChoiceWarnings, unusedKeyWarnings } from './unused-keys.ts';
import { readWeather, weatherSeries } from './weather.ts';

function energyOf(measurements: readonly Measurement[], grid: StepGrid, warn: Warn): ChannelEnergy {
  const energy: ChannelEnergy = {};
  for (const { channel, name, series } of measurements) {
    const { wh, filledSteps, filledWh } = resample(series, grid);
    energy[channel] = Array.from(wh);
    if (filledSteps === 0) continue;
    const kwh = (filledWh / 1000).toFixed(1);
    warn(`${name} has gaps in ${filledSteps} of ${grid.steps} steps, filled with ${kwh} kWh. ${FILL_RULE}`);
  }
  return energy;
}

/** The table's small error in sunshine is stated on a plan's first page only. */
const CLIMATE_WARNINGS: Partial<Record<ClimateCaveat, string>> = {
  alps: 'can be several degrees too cold in Alpine valleys and too warm above 1,000 m, and has no shade from mountains',
  fjords: 'can be 20 % too sunny in western Norway, and has no shade from mountains',
  outsideEurope: 'is coarse outside Europe, and was not checked against measurements there',
  remote: 'has no place within 300 km; check the location',
};

/** Places a community without a location in its time zone's city. A new manifest stores that place. */
function assumeLocation(source: CommunitySource): CommunitySource {
  const city = statedLocation(source.file) ? undefined : findZoneCity(source.file.timeZone);
  if (city === undefined) return source;

  return { ...source, file: { ...source.file, location: city.location }, assumedCity: city.name };
}

function checkLocation(
  { file, fail, assumedCity }: CommunitySource,
  members: readonly { model: HomeModel }[],
  warn: Warn,
): void {
  const isEstimated = assumedCity !== undefined || statedLocation(file) === undefined;
  if (isEstimated) {
    const remedy = 'add location: {latitude, longitude}';
    if (file.weather) throw fail(['weather'], 'needs a location', remedy);
    const city = assumedCity ? `, as those of ${assumedCity}` : '';
    warn(
      `no location is given, so the sun's position and the climate are estimated from the time zone${city}; ${remedy}`,
    );
  }
  if (file.weather && members.every(({ model }) => isFullyMeasured(model))) {
    warn('weather has no effect on load and PV, which are all measured; it only informs the forecasts');
  }
  if (file.weather || isEstimated) return;

  const modelled = file.members.filter((_, index) => !isFullyMeasured(members[index]!.model));
  for (const caveat of modelled.flatMap((entry) => findMemberClimate(file, entry).caveats)) {
    const text = CLIMATE_WARNINGS[caveat];
    if (text)
      warn(`the built-in climate ${text}; set pv.kwhPerKwp and home.kwhPerYear, or add weather: {file}`);
  }
}

/** Options of the run that the file is checked against. */
export interface RunOptions extends ReadOptions {
  readonly steps?: number | undefined;
  /** A price file that replaces the community's. */
  readonly prices?: string | undefined;
}

function checkTariffs({ file }: CommunitySource, stepMs: number, run: RunOptions, warn: Warn): void {
  const tariffs = tariffsOf(file);
  const isIndexed = tariffs.some(([, tariff]) => needsWholesalePrices(tariff));
  if (isIndexed && (run.prices ?? file.prices) === undefined) {
    warn('the tariff depends on wholesale prices, so synthetic Italian ones are used; add prices: {file}');
  }
  if (!isIndexed && run.prices !== undefined) {
    warn('--prices has no effect on costs; set tariff.wholesale to follow them');
  }
  if (file.tariff.incentive !== undefined && tariffs.length > 1) {
    warn(
      "with members' own tariffs the saving counts the difference to the community's tariff on shared energy, which Italy's virtual sharing does not pay; remove them to see the incentive alone",
    );
  }
  for (const [at, tariff] of tariffs) {
    const { bands, buyPerKwh } = tariff;
    const seasons = hasSeasons(tariff) ? listSeasons(bands) : [bands];
    for (const season of seasons) {
      const unaligned = unalignedBands(weekOfBands(season, buyPerKwh), stepMs);
      if (unaligned) warn(`${at === 'tariff' ? '' : `${at}: `}${unaligned.message}; ${unaligned.remedy}`);
    }
  }
}

function checkUnusedKeys(source: CommunitySource, measurements: readonly Measurement[], warn: Warn): void {
  for (const warning of [...unusedKeyWarnings(source.file, 'study'), ...unusedChoiceWarnings(source)]) {
    warn(warning);
  }
  const scaled = new Set(measurements.filter(({ unit }) => isPerKwp(unit)).map(({ member }) => member));
  for (const [index, entry] of source.file.members.entries()) {
    warnOfMeasuredAssets(entry, scaled.has(index), (text) => warn(`member "${entry.name}": ${text}`));
  }
}

const coverageOf = ({ name, member, channel, series }: Measurement): Coverage => ({
  name,
  keyPath: ['members', member, channel],
  ...periodOf(series),
});

/** The period and the weather, which all variants share. */
function siteOf(source: CommunitySource, measurements: readonly Measurement[], run: RunOptions, warn: Warn) {
  const { file, path } = source;
  const inputs = measurements.map(coverageOf);
  const hours = readWeather(source);
  if (hours !== null) {
    // Irradiance is timestamped at the end of its hour, so the last hour has none.
    const range = { startMs: hours[0]!.startMs, endMs: hours.at(-1)!.startMs };
    inputs.push({ name: `the weather (${file.weather!.file})`, keyPath: ['weather'], ...range });
  }
  const grid = stepGridOf(source, inputs, warn);
  const { startMs, stepMs, steps } = grid;
  if (run.steps !== undefined && run.steps > steps) {
    throw usageError(
      `${path} covers ${steps} steps, not ${run.steps}`,
      'lower --steps, or extend the period',
    );
  }
  const site: HomeModel = {
    climateShiftMs: climateShiftMs(placeOf(file)),
    typical: describeSite(findClimate(placeOf(file))),
    series: { startMs, stepMs, ...(hours && weatherSeries(source, hours, grid, warn)) },
  };
  return { grid, site };
}

function checkData(
  source: CommunitySource,
  measurements: readonly Measurement[],
  period: Period,
  warn: Warn,
): void {
  for (const finding of checkMeasurements(source, measurements, period)) {
    // A study raises a stated connection that is too small, with a warning of its own.
    if (finding.kind !== 'beyond-connection' || finding.severity !== 'error') warn(findingText(finding));
  }
}

/** A community file whose data have been read. */
export interface OpenCommunity {
  readonly source: CommunitySource;
  readonly today: LoadedCommunity;
  /** Whether the PV data of one of today's members are per kWp. */
  isScaled(member: number): boolean;
  /** A variant of the file over the current period. Unchanged members keep their models, without warnings. */
  resolve(variant: CommunitySource): LoadedCommunity;
}

/** Throws as `loadCommunity`. */
export function openCommunity(given: string | object, run: RunOptions = {}): OpenCommunity {
  const written = readCommunityFile(given, run);
  const notices = new Set([...(written.warnings ?? []), ...listModelWarnings(written.rowNotes)]);
  const notify: Warn = (notice) => void notices.add(notice);
  const today = assumeLocation(attachDownloads(written, notify));
  const read = createMeasurementReader(today, true);
  const measured = read(today, notify);
  const { grid, site } = siteOf(today, measured, run, notify);
  const fitHome = createHomeFitter(today.file, site, grid.startMs);
  const period = { startMs: grid.startMs, endMs: grid.startMs + grid.steps * grid.stepMs };
  const known = new Map<string, ReturnType<typeof resolveMember>>();
  const names = new Set(today.file.members.map(({ name }) => name));

  const resolveWith = (source: CommunitySource, warnings: Set<string>): LoadedCommunity => {
    const { file } = source;
    const warn: Warn = (warning) => void warnings.add(warning);
    const measurements = source === today ? measured : read(source, warn);
    const unchecked = measurements.filter(
      ({ member }) => source === today || !names.has(file.members[member]!.name),
    );
    requireCoverage(source, measurements.map(coverageOf), period);
    checkTariffs(source, grid.stepMs, run, warn);
    checkUnusedKeys(source, measurements, warn);
    checkData(source, unchecked, period, warn);
    const zones = zonesOf(file);
    const members = file.members.map((entry, i) => {
      const key = JSON.stringify([entry, file.tariff, zones.indexOf(entry.neighbourhood)]);
      const own = measurements.filter(({ member }) => member === i);
      const member =
        known.get(key) ?? resolveMember({ source, grid, site, fitHome, warn }, i, energyOf(own, grid, warn));
      if (source === today) known.set(key, member);
      return member;
    });
    checkLocation(source, members, warn);
    return {
      plan: { file, startMs: grid.startMs, steps: grid.steps, homes: members.map(({ home }) => home) },
      models: members.map(({ model }) => model),
      site,
      habits: labelHabits(today.file, file.members),
      prices: file.prices && {
        ...priceOptionsOf(file.prices),
        file: resolve(dirname(written.path), file.prices.file),
      },
      warnings: [...warnings],
    };
  };
  return {
    source: today,
    today: resolveWith(today, notices),
    isScaled: (index) => measured.some(({ member, unit }) => member === index && isPerKwp(unit)),
    resolve: (variant) => resolveWith(variant, new Set()),
  };
}

/** Throws USAGE, and CONFIG_INVALID, PROFILE_FILE_* and WEATHER_FILE_*, each with the file, the line and a remedy. */
export const loadCommunity = (path: string, run: RunOptions = {}): LoadedCommunity =>
  openCommunity(path, run).today;
