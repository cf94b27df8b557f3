/** `wattmesh testnet folder`: creates one node of a testnet that spans several machines. */
import { resolve } from 'node:path';
import type { Argv } from 'yargs';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { withInterrupt } from '../../interrupt.ts';
import {
  type ArgumentsOf,
  checkAddress,
  checkCount,
  JSON_OPTION,
  requiredString,
  switchOption,
} from '../../options.ts';
import { printResult, printWarning } from '../../output.ts';
import { withRunFlags } from '../../run-flags.ts';

const P2P_PORT = 4001;
const RPC_PORT = 8645;

/** Parses a timestamp to UTC ms. It must have a time zone, so that all machines agree. Throws USAGE. */
export function genesisTimeMs(text: string): number {
  const ms = /(?:Z|[+-]\d\d:?\d\d)$/.test(text) ? Date.parse(text) : Number.NaN;
  if (ms >= 0) return ms;
  throw usageError(
    `invalid --genesis-time ${text}: expected a timestamp with a time zone`,
    'use the same value on every machine, for example --genesis-time 2026-06-01T10:00:00Z',
  );
}

function checkPort(name: string, port: number): number {
  if (Number.isInteger(port) && port >= 1 && port <= 65_535) return port;
  throw usageError(
    `invalid --${name} ${port}: expected 1-65535`,
    'use a fixed port so that other machines can connect',
  );
}

function checkMetersUrl(url: string | undefined): string | undefined {
  if (url === undefined || /^http:\/\/[^/@\s]+$/.test(url)) return url;
  throw usageError('invalid --meters-url', 'use http://HOST:PORT, the address of "meters simulate --listen"');
}

const changeLines = ({ changed }: { changed: readonly string[] }): string[] =>
  changed.length === 0 ? [] : [`Changed in node.json: ${changed.join(', ')}.`];

async function folder(args: ArgumentsOf<typeof withFolderOptions>, signal: AbortSignal): Promise<void> {
  const [{ connectStudy, readDescription }, { writeCommunityFolder, writeMachineFolder }] = await Promise.all(
    [import('./description.ts'), import('../../../../testnet/setup/machine-folder.ts')],
  );
  const { node, hosts, prosumerHosts, rpcHost, insecureRpc, broker, protocol } = args;
  checkAddress(broker ?? '', 'set them in node.json: metering.username, metering.passwordFile');
  const description = await readDescription(args);
  if (description.community?.plan.file.mainMeter && broker === undefined)
    printWarning('mainMeter has no effect without --broker, because each node then simulates its home alone');

  const options = {
    ...description,
    ...connectStudy(description, signal),
    hosts,
    prosumerHosts,
    rpcHost,
    insecureRpc,
    protocol,
    timeMs: genesisTimeMs(args.genesisTime),
    keepCalendar: args.keepCalendar,
    oneOracleKey: args.oneOracleKey,
    p2pPort: checkPort('p2p-port', args.p2pPort),
    rpcPort: checkPort('rpc-port', args.rpcPort),
    allowedHosts: (args.allowedHosts ?? '').split(',').filter((name) => name !== ''),
    broker: broker ?? null,
    metersUrl: checkMetersUrl(args.metersUrl),
    dataDir: resolve(args.out),
  };

  if (args.all === true) {
    const made = await writeCommunityFolder(options);
    printResult(args.json, made, () => [
      `Initialised ${made.nodes} nodes of ${made.chainName} in ${made.dataDir}.`,
      `They run in ${made.miners} mining and ${made.processes - made.miners} other processes.`,
      ...changeLines(made),
    ]);
    return;
  }

  const index = checkCount(args.process, '--process', 0);
  const selection = index === undefined ? node !== undefined && { node } : { process: index };
  if (!selection) throw usageError('no node specified', 'use --node n03, --node 2, --process 2, or --all');

  const made = await writeMachineFolder({ ...options, ...selection });
  const dir = shellWord(made.dataDir);
  const others = made.dataDirs.length > 1 ? `, with ${made.dataDirs.length - 1} more beside it` : '';
  printResult(args.json, made, () => [
    `${made.node} of ${made.chainName} ${made.isNew ? 'created' : 'already exists'} in ${made.dataDir}${others}.`,
    ...changeLines(made),
    `Start it: wattmesh start ${others ? `--data-dirs ${dir} ${dir}-n*` : `--data-dir ${dir}`}`,
  ]);
}

const HOST_OPTIONS = {
  hosts: requiredString(
    "Hostname pattern, such as 'n{nn}'; {name} is n03, {nn} 03, {n} 3, {i} 2, {p} the process index",
  ),
  'prosumer-hosts': {
    type: 'string',
    describe: 'Hostname pattern of the nodes that do not mine (default: --hosts)',
  },
  'allowed-hosts': {
    type: 'string',
    describe: "Additional JSON-RPC hostnames, comma-separated; {host} is the node's own",
  },
  broker: { type: 'string', describe: 'MQTT broker for meter readings (mqtt://HOST:PORT)' },
  'meters-url': {
    type: 'string',
    implies: 'broker',
    describe: 'Address of "meters simulate --listen" (http://HOST:PORT), for testnet report',
  },
} as const;

function withFolderOptions(y: Argv) {
  return withRunFlags(y, 'testnet folder')
    .option(
      'genesis-time',
      requiredString(
        'Start of the chain (ISO 8601 with time zone), some minutes ahead; the same on all machines',
      ),
    )
    .option('keep-calendar', {
      type: 'boolean',
      implies: 'prices',
      describe: 'Join a stored testnet in which --date selects only the prices',
    })
    .option('one-oracle-key', {
      type: 'boolean',
      describe: 'Join a stored testnet of one or two miners whose nodes hold one oracle key each',
    })
    .option('node', { type: 'string', describe: 'Node name (n03) or zero-based index (2)' })
    .option('process', {
      type: 'number',
      conflicts: ['node', 'all'],
      describe: 'Create all nodes of the process with this zero-based index; full nodes come first',
    })
    .option('all', {
      type: 'boolean',
      // No default: yargs would treat it as a conflicting value.
      conflicts: 'node',
      describe: 'Create all nodes in one directory, for meters simulate --testnet',
    })
    .options(HOST_OPTIONS)
    .option('out', requiredString('Data directory to create'))
    .option('p2p-port', {
      type: 'number',
      default: P2P_PORT,
      describe: 'P2P port on every machine',
    })
    .option('protocol', {
      type: 'number',
      describe:
        'Protocol version that the chain started with (default: as in the folder, otherwise the newest)',
    })
    .option('rpc-port', { type: 'number', default: RPC_PORT, describe: 'JSON-RPC port' })
    .option('rpc-host', { type: 'string', default: '127.0.0.1', describe: 'JSON-RPC listen address' })
    .option(
      'insecure-rpc',
      switchOption('Allow a non-loopback --rpc-host (no TLS; reads are unauthenticated)'),
    )
    .option('json', JSON_OPTION)
    .example(
      "$0 testnet folder --genesis-time 2026-06-01T10:00:00Z --node n03 --hosts 'n{nn}' --out ./data",
      'Then: wattmesh start --data-dir ./data',
    );
}

export function folderCommand(y: Argv): Argv {
  return y.command(
    'folder',
    "Create a node's data directory for a multi-host testnet (keys derive from the seed and are not secret)",
    withFolderOptions,
    async (args) => withInterrupt((signal) => folder(args, signal)),
  );
}
