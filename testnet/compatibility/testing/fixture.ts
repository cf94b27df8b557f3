/** The files that a release wrote, and what that release reported about them. See ../README.md. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { unzipSync } from 'fflate';

export const FIXTURES = fileURLToPath(new URL('./fixtures', import.meta.url));
/** The public names of the last release. */
export const SURFACE = fileURLToPath(new URL('./surface.json', import.meta.url));

/** Data folders, relative to an unpacked fixture. */
export const MINER = { dir: 'net/nodes/n01', member: 'p-0000' };
export const LIGHT = { dir: 'net/nodes/n11', member: 'p-0010' };
/** Started from a checkpoint, so it cannot derive its archive again. Not in release 0.1.0. */
export const JOINED = { dir: 'joined', member: 'p-0002' };
/** The node in `backup.json`; its keys are encrypted. */
export const BACKED_UP = { dir: 'encrypted', member: 'p-0001' };
export const GENESIS = `${MINER.dir}/genesis.json`;
export const PASSWORD_FILE = 'password.txt';
/** From release 0.6.0: a storm's plan, and an order that the miner and the light node each accepted. */
export const STORM_PLAN = 'storm-plan.json';
export const REQUESTED_ORDER = {
  side: 'buy',
  energyWh: 100,
  limitMicroEurPerKwh: 150_000,
  requestId: 'fixture-order',
} as const;

/** The fixture of a founded community. */
export const FOUNDED = 'founded';
/** A miner and regulator, with the register and the closed month in `billing/`. */
export const BOOKKEEPER = { dir: 'home0', member: 'p-0000' };
/** Admitted after the founding. */
export const NEWCOMER = { dir: 'home10', member: 'p-0010' };
export const CLOSED_MONTH = '2027-10';

export interface Release {
  version: string;
  commit: string;
  /** The command or guide that produced the network. */
  command: string;
  /** Wall clock shortly after the testnet stopped, UTC ms. */
  stoppedMs: number;
}

/** The releases whose fixture is a testnet. */
export const testnetVersions = (): string[] => readdirSync(FIXTURES).filter((version) => version !== FOUNDED);

export function readRecorded<T>(version: string, name: 'release' | 'answers'): T {
  return JSON.parse(readFileSync(join(FIXTURES, version, `${name}.json`), 'utf8')) as T;
}

/** Writes the release's files below `folder`, readable by this user only. */
export function unpackFixture(version: string, folder: string): void {
  unpackArchive(readFileSync(join(FIXTURES, version, 'files.zip')), folder);
}

export function unpackArchive(archive: Uint8Array, folder: string): void {
  for (const [name, content] of Object.entries(unzipSync(archive))) {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content, { mode: 0o600 });
  }
}
