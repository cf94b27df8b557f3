import { readArguments } from './arguments.mjs';
import { importSource } from './import-source.mjs';

const HOUR_MS = 3_600_000;
const MOST_CLEARNESS = 1.2;

const { positionals } = readArguments(import.meta.url, { allowPositionals: true, options: {} });
const [path, roof] = positionals;

const { readPvFile, DEFAULT_PLACE, clearSkyAt, clearSkyShares } = await importSource('sky-of-pv', [
  'node/lab/studies/forecast/pv-file.ts',
  'node/home/forecast/solar.ts',
  'node/home/forecast/pv/site.ts',
  'node/home/forecast/pv/history.ts',
]);

const { history, names } = readPvFile(path);
const values = history.roofs[names.indexOf(roof)];
if (values === undefined) throw new Error(`${path} has no roof "${roof}", but ${names.join(', ')}`);
const cloudless = clearSkyShares(history, values.length, { ...DEFAULT_PLACE, scale: 1 });
const stamps = Array.from({ length: values.length + 1 }, (_, hour) => history.startMs + hour * HOUR_MS);
// The service stamps the end of the hour over which it takes the mean.
const radiation = stamps.map((endMs, hour) => {
  const i = hour - 1;
  const sky = clearSkyAt(endMs - HOUR_MS / 2, DEFAULT_PLACE);
  if (!(values[i] >= 0) || !(cloudless[i] > 0) || sky === null) return null;
  return Math.round(sky.global * Math.min(MOST_CLEARNESS, values[i] / cloudless[i]));
});
const time = stamps.map((utcMs) => new Date(utcMs).toISOString().slice(0, 16));
process.stdout.write(
  JSON.stringify({ utc_offset_seconds: 0, hourly: { time, shortwave_radiation: radiation } }),
);
