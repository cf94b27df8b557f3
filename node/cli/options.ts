/** Options that many commands share. */
import type { Argv } from 'yargs';
import { holdsUser } from '../platform/util/addresses.ts';
import { usageError } from '../platform/util/usage-error.ts';
import { defaultDataDir } from './paths.ts';

type CamelCase<Name> = Name extends `${infer Head}-${infer Rest}`
  ? CamelCase<`${Head}${Capitalize<Rest>}`>
  : Name;

/** The arguments that a function such as `withNodeOptions` declares, under their camel-case names. */
export type ArgumentsOf<Declare extends (y: never) => unknown> =
  ReturnType<Declare> extends Argv<infer T> ? { [Name in keyof T as CamelCase<Name>]: T[Name] } : never;

/** A flag that is off unless it is given. */
export const switchOption = (describe: string) => ({ type: 'boolean', default: false, describe }) as const;

/** An option or a positional argument that must be given. */
export const requiredString = (describe: string) =>
  ({ type: 'string', demandOption: true, describe }) as const;

/** Each occurrence takes one value. */
export const repeatableString = (describe: string) =>
  ({ type: 'string', array: true, nargs: 1, describe }) as const;

export const seedOption = (seed: string, describe: string) =>
  ({ type: 'string', default: seed, coerce: checkSeed, describe }) as const;

export const JSON_OPTION = switchOption('Print JSON');

export const waitOption = (until: string) => switchOption(`Wait until ${until}`);

export const LIMIT_OPTION = { type: 'number', default: 20, describe: 'Maximum rows (up to 500)' } as const;

export const OUT_FILE_OPTION = { type: 'string', describe: 'Output file (default: stdout)' } as const;

export const dataDirOption = () =>
  ({ type: 'string', describe: `Data directory (default: ${defaultDataDir()})` }) as const;

export const TESTNET_DIR_OPTION = {
  type: 'string',
  describe: 'Testnet directory (default: most recently started)',
} as const;

export const VERBOSE_OPTION = switchOption('Print every figure, check and file instead of the short summary');

export interface NodeOptions {
  rpc: string | undefined;
  node: string | undefined;
  dir: string | undefined;
  'data-dir': string | undefined;
  'read-key-file'?: string | undefined;
  timeout: number;
  json: boolean;
}

/** About 24 days. A longer timer would fire at once. */
const MAX_TIMEOUT_S = 2_147_483;

export const TIMEOUT_OPTION = {
  type: 'number',
  default: 30,
  describe: 'Request timeout in seconds (0: no limit)',
  coerce: (seconds: number) => (seconds <= 0 ? MAX_TIMEOUT_S : Math.min(seconds, MAX_TIMEOUT_S)),
} as const;

/** Adds the options that select the target node and the output format. */
export function withNodeOptions<T>(y: Argv<T>): Argv<T & NodeOptions> {
  return y
    .option('rpc', { type: 'string', describe: 'Node URL, http://HOST:PORT (or WATTMESH_RPC)' })
    .option('node', { type: 'string', describe: 'Testnet node: its name (n03), member id or peer id' })
    .option('dir', TESTNET_DIR_OPTION)
    .option('data-dir', { type: 'string', describe: 'Node data directory' })
    .option('read-key-file', {
      type: 'string',
      requiresArg: true,
      describe: 'Read key of the node at --rpc (or WATTMESH_READ_KEY)',
    })
    .option('timeout', TIMEOUT_OPTION)
    .option('json', JSON_OPTION) as unknown as Argv<T & NodeOptions>;
}

/** The options of a command for which the node signs a transaction. */
export function withSigningOptions<T>(y: Argv<T>) {
  return withNodeOptions(y).option('request-id', {
    type: 'string',
    requiresArg: true,
    describe: 'Your own id for this write: repeating it within 7 days submits nothing',
  });
}

export interface FolderArguments {
  dataDir: string | undefined;
  json: boolean;
}

export function withFolderOptions<T>(y: Argv<T>) {
  return y.option('data-dir', dataDirOption()).option('json', JSON_OPTION);
}

/** The options of a command that works on a copy of a node's chain. */
export function withStoppedNodeOptions<T>(y: Argv<T>) {
  return y
    .option('data-dir', { type: 'string', describe: 'Data directory of a stopped node' })
    .option('node', { type: 'string', describe: 'Stopped testnet node, such as n03' })
    .option('dir', TESTNET_DIR_OPTION)
    .option('json', JSON_OPTION);
}

export type StoppedNode = Pick<NodeOptions, 'data-dir' | 'node' | 'dir'>;

export interface TestnetOptions {
  dir: string | undefined;
}

export interface TestnetArguments extends TestnetOptions {
  json: boolean;
}

export function withTestnetOptions<T>(y: Argv<T>) {
  return y.option('dir', TESTNET_DIR_OPTION);
}

/** Throws USAGE if the address contains credentials. The message omits the address. */
export function checkAddress(address: string, remedy: string): void {
  if (!holdsUser(address)) return;
  throw usageError('the address must not contain a username or password: other users could see them', remedy);
}

/** Returns the seed unchanged. Throws USAGE unless it is a non-negative integer. */
export function checkSeed(seed: string): string {
  if (/^\d{1,18}$/.test(seed)) return seed;
  throw usageError(`invalid seed "${seed}"`, 'use a non-negative integer, for example --seed 42');
}

/** Returns `count` unchanged. Throws USAGE unless it is undefined or a large enough integer. */
export function checkCount(count: number | undefined, option: string, least = 1): number | undefined {
  if (count === undefined || (Number.isInteger(count) && count >= least)) return count;
  throw usageError(`invalid ${option} ${count}`, `use an integer of at least ${least}`);
}

/** Returns the value of `--port` unchanged. Throws USAGE unless it is undefined or a fixed port. */
export function checkPortOption(port: number | undefined): number | undefined {
  if (port === undefined || (Number.isInteger(port) && port >= 1 && port <= 65_535)) return port;
  throw usageError(`--port ${port} is not a port`, 'give a whole number from 1 to 65535');
}
