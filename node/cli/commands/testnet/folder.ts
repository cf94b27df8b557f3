/** `wattmesh testnet folder`: one node of a testnet whose nodes run on machines apart. */
import { resolve } from 'node:path';
import type { Argv } from 'yargs';
import { WattmeshError } from '../../../util/errors.ts';
import { checkAddress, checkSeed } from '../../options.ts';
import { printResult } from '../../output.ts';

const P2P_PORT = 4001;
const RPC_PORT = 8645;

/** UTC ms of an instant that means the same on every machine; throws USAGE. */
export function genesisTimeMs(text: string): number {
  const ms = /(?:Z|[+-]\d\d:?\d\d)$/.test(text) ? Date.parse(text) : Number.NaN;
  if (ms >= 0) return ms;
  throw new WattmeshError({
    code: 'USAGE',
    message: `--genesis-time ${text} is no instant with its time zone`,
    remedy: 'give for example --genesis-time 2026-06-01T10:00:00Z, the same on every machine',
  });
}

function checkPort(name: string, port: number): number {
  if (Number.isInteger(port) && port >= 1 && port <= 65_535) return port;
  throw new WattmeshError({
    code: 'USAGE',
    message: `--${name} ${port} is no port`,
    remedy: 'give a number from 1 to 65535: the other machines must know it',
  });
}

interface FolderArguments {
  preset: string;
  config: string | undefined;
  seed: string;
  genesisTime: string;
  node: string | undefined;
  all: boolean | undefined;
  hosts: string;
  out: string;
  p2pPort: number;
  rpcPort: number;
  rpcHost: string;
  insecureRpc: boolean;
  protocol: number | undefined;
  allowedHosts: string | undefined;
  broker: string | undefined;
  json: boolean;
}

async function folder(args: FolderArguments): Promise<void> {
  const [{ readConfig }, { writeCommunityFolder, writeMachineFolder }] = await Promise.all([
    import('../../../community/configured.ts'),
    import('../../../../testnet/setup/machine-folder.ts'),
  ]);
  const { preset, seed, node, hosts, rpcHost, insecureRpc, broker } = args;
  checkAddress(broker ?? '', 'name them in node.json: metering.username, metering.passwordFile');
  const options = {
    preset,
    seed,
    hosts,
    rpcHost,
    insecureRpc,
    protocol: args.protocol,
    config: readConfig(args.config),
    timeMs: genesisTimeMs(args.genesisTime),
    p2pPort: checkPort('p2p-port', args.p2pPort),
    rpcPort: checkPort('rpc-port', args.rpcPort),
    allowedHosts: (args.allowedHosts ?? '').split(',').filter((name) => name !== ''),
    broker: broker ?? null,
    dataDir: resolve(args.out),
  };
  if (args.all === true) {
    const made = await writeCommunityFolder(options);
    printResult(args.json, made, () => [
      `${made.nodes} nodes of ${made.chainName} stand in ${made.dataDir}.`,
    ]);
    return;
  }
  if (node === undefined) {
    throw new WattmeshError({
      code: 'USAGE',
      message: 'no node is named',
      remedy: 'give --node n03, --node 2, or --all',
    });
  }
  const made = await writeMachineFolder({ ...options, node });
  printResult(args.json, made, () => [
    `${made.node} of ${made.chainName} ${made.isNew ? 'stands' : 'stood already'} in ${made.dataDir}.`,
    `Start it: wattmesh start --data-dir ${made.dataDir}`,
  ]);
}

export function folderCommand(y: Argv): Argv {
  return y.command(
    'folder',
    'makes the data folder of one node, for machines and containers apart (its keys follow from the seed: no secret)',
    (options) =>
      options
        .option('preset', { type: 'string', default: 'demo', describe: 'kind of community' })
        .option('config', { type: 'string', describe: "file of the Prosumers project's shape" })
        .option('seed', { type: 'string', default: '42', coerce: checkSeed, describe: 'as on all machines' })
        .option('genesis-time', {
          type: 'string',
          demandOption: true,
          describe: 'start of the chain, ISO 8601 with time zone, the same on all machines',
        })
        .option('node', { type: 'string', describe: 'name (n03) or position from 0 (2)' })
        .option('all', {
          type: 'boolean',
          // A default would count as given.
          conflicts: 'node',
          describe: 'all nodes below one folder, as for meters simulate --testnet',
        })
        .option('hosts', {
          type: 'string',
          demandOption: true,
          describe: "names of the machines: 'n{nn}'; {name} is n03, {nn} 03, {n} 3, {i} 2",
        })
        .option('out', { type: 'string', demandOption: true, describe: 'data folder to make' })
        .option('p2p-port', {
          type: 'number',
          default: P2P_PORT,
          describe: 'port for peers on every machine',
        })
        .option('protocol', {
          type: 'number',
          describe:
            'protocol version that the chain started with (default: as in the folder, else the newest)',
        })
        .option('rpc-port', { type: 'number', default: RPC_PORT, describe: 'port of JSON-RPC' })
        .option('rpc-host', { type: 'string', default: '127.0.0.1', describe: 'address of JSON-RPC' })
        .option('insecure-rpc', {
          type: 'boolean',
          default: false,
          describe: 'allow an --rpc-host that other machines reach: no TLS, everybody there reads',
        })
        .option('allowed-hosts', { type: 'string', describe: 'further names for JSON-RPC, commas between' })
        .option('broker', { type: 'string', describe: 'MQTT broker with the readings, mqtt://HOST:PORT' })
        .option('json', { type: 'boolean', default: false, describe: 'JSON on stdout' })
        .example(
          "$0 testnet folder --genesis-time 2026-06-01T10:00:00Z --node n03 --hosts 'n{nn}' --out ./data",
          'then: $0 start --data-dir ./data',
        ),
    async (args) => folder(args),
  );
}
