/** Lists and exports the contents of a data folder. */
import { existsSync, mkdtempDisposableSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { StoredReading } from '../../home/metering/reading.ts';
import { openReadingStore } from '../../home/metering/reading-store.ts';
import type { DataFolder } from '../../inputs/config/data-folder.ts';
import { readNodeConfig } from '../../inputs/config/layers.ts';
import type { NodeConfig } from '../../inputs/config/node-config.ts';
import { writeFileAtomic } from '../../platform/files/atomic-write.ts';
import { MAX_BYTES, readTextFile } from '../../platform/files/read-file.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { readSolarLog } from '../roles/member/solar-log.ts';
import { meterSources } from '../roles/metering/metering.ts';
import { readHomeSteps } from '../roles/metering/step-log.ts';

const CONTENT = [
  ['readings', 'all meter readings', 'metering.keepDays days'],
  ['solar', 'solar output that the home reported', '40 days'],
  ['homePassword', 'hash of the password of "My home"', 'until replaced or turned off'],
  ['household', 'state of the simulated household', 'until deleted'],
  ['sealed', 'sealed orders awaiting reveal', 'until the first order after their step'],
  ['config', 'settings, including household attributes', 'until deleted'],
  ['keys', 'secrets', 'until deleted'],
  ['dropped', 'ids of dropped transactions, with reasons', 'at least the latest 4096'],
  ['log', 'node log, including peer ids and addresses', 'until rotated'],
  ['chain', 'the chain, the same on every node', 'until deleted'],
  ['upgrade', 'the installed protocol upgrade file', 'until deleted'],
  ['checkpoints', 'accepted recovery checkpoints', 'until deleted'],
  ['request', 'the signed founding request', 'until deleted'],
  ['billing', 'monthly statements with names', 'until deleted'],
  ['register', "members' names", 'until deleted'],
  ['lastBackup', 'path of the latest backup, and checksums of its files', 'until the next backup'],
  ['previousLog', 'the node log before its latest rotation', 'until the next rotation'],
  ['genesis', "the founders' keys and household attributes", 'until deleted'],
  ['headers', "a light node's headers and proven data", 'until deleted'],
  ['abandoned', 'transactions and readings of branches lost after an outage', 'until deleted'],
  ['simulated', 'steps with simulated meter readings', 'until deleted'],
  ['decisions', "a testnet home's decisions, with reasons that quote its limits", 'until deleted'],
  ['weather', "an oracle's cached weather data", 'until deleted'],
  ['billingCache', 'readings and trades of recently billed months, from the chain', 'the newest 64 MiB'],
  ['homeSteps', "each step's load, solar output, battery charge and set-point", 'the last 31 recorded days'],
  ['communitySteps', "members' net import per step, from the chain", 'the last 7 recorded days'],
  ['outbox', "this node's own transactions and their fates", 'the open ones and the latest 4096'],
  [
    'mainMeterSteps',
    "the main meter's register per step, and its faults",
    'the last 104 recorded steps at most',
  ],
  [
    'meterNotes',
    "faults of the meters' registers, and recent pauses of trading",
    'each fault until it ends; the last day with pauses',
  ],
  ['application', "request id and transaction id of an applicant's registration", 'until deleted'],
  ['readKey', 'the key that lets programs and browsers read this node', 'until replaced'],
  ['handover', "a testnet home's decisions and signed trades for the open steps", 'until the next start'],
  ['peers', 'addresses of added peers, and ids of banned ones', 'until dropped or unbanned'],
  ['ports', 'the ports that the node has chosen', 'until deleted'],
  ['refused', 'blocks that broke a rule, with their transactions', 'the latest 16'],
  ['lastStart', 'the time and the databases of the latest start', 'until the next start'],
] as const satisfies readonly (readonly [keyof DataFolder, string, string])[];

function bytesOf(path: string): number {
  if (!existsSync(path)) return 0;
  const stat = statSync(path);
  if (!stat.isDirectory()) return stat.size;
  return readdirSync(path).reduce((sum, name) => sum + bytesOf(join(path, name)), 0);
}

/** Every reading of a folder's meters, read from a copy: opening the store may repair it. */
async function loadReadings(
  folder: DataFolder,
  warn: (message: string) => void,
): Promise<Record<string, StoredReading[]>> {
  const { config } = readNodeConfig({ path: folder.config, env: {}, settings: [] });
  if (config.metering === null || !existsSync(folder.readings)) return {};

  const meters = meterSources(config, config.metering, null).map(({ meterId }) => meterId);
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'wattmesh-readings-'));
  const copy = temporary.path;
  const dir = join(copy, 'readings');
  // Not `cpSync`, which ends the process on Windows if the path has an accent.
  await cp(folder.readings, dir, { recursive: true, dereference: true });
  const log = { info() {}, warn: (_: object, message: string) => warn(message) };

  const store = await openReadingStore({ dir, meters, log });
  try {
    const found: Record<string, StoredReading[]> = {};
    for (const id of meters) {
      found[id] = [];
      for await (const reading of store.readings(id, { after: -1 })) found[id].push(reading);
    }
    return found;
  } finally {
    await store.close();
  }
}

/** Never replaces a file. Throws DATA_FILE. */
export function writeNewJson(path: string, value: unknown): void {
  try {
    writeFileAtomic(path, `${JSON.stringify(value, null, 2)}\n`, { exclusive: true, mode: 0o600 });
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'EEXIST') throw cause;
    throw new WattmeshError({
      code: 'DATA_FILE',
      message: `${path} already exists`,
      remedy: 'specify a new file with --out',
      cause,
    });
  }
}

export function folderContents(folder: DataFolder) {
  return CONTENT.map(([name, what, kept]) => ({
    path: folder[name],
    bytes: bytesOf(folder[name]),
    what,
    kept,
  }));
}

/** Null if the file does not exist. */
const jsonIfPresent = (path: string): unknown =>
  existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : null;

/** The contents of the files that the settings refer to, such as the home's model and tariff, keyed by file name. */
function readNamedFiles(
  folder: DataFolder,
  { feeds, household }: NodeConfig,
  warn: (message: string) => void,
) {
  const files: Record<string, string> = {};
  for (const name of [feeds.homeModel, household?.tariffFile]) {
    if (name === undefined) continue;
    const path = resolve(folder.root, name);
    if (existsSync(path)) files[name] = readTextFile(path, MAX_BYTES.records);
    else warn(`${path} is not in the export: it is missing`);
  }

  return files;
}

/** Writes the household's own data, without secrets, to a new file; returns the number of meter readings. */
export async function exportHousehold(
  folder: DataFolder,
  path: string,
  warn: (message: string) => void,
): Promise<number> {
  const { config } = readNodeConfig({ path: folder.config, env: {}, settings: [] });
  const readings = await loadReadings(folder, warn);

  writeNewJson(path, {
    name: config.name,
    household: config.household,
    state: jsonIfPresent(folder.household),
    readings,
    solar: readSolarLog(folder.solar),
    steps: readHomeSteps(folder.homeSteps),
    files: readNamedFiles(folder, config, warn),
  });
  return Object.values(readings).reduce((sum, list) => sum + list.length, 0);
}
