/** `wattmesh init` and `wattmesh start`: a node without a testnet. */

import { resolve } from 'node:path';
import type { Argv } from 'yargs';
import { HEATING_TYPES } from '../../../protocol/households.ts';
import type { Joined } from '../../../services/setup/join.ts';
import { WattmeshError } from '../../../util/errors.ts';
import { checkAddress } from '../../options.ts';
import { printNote, printResult } from '../../output.ts';
import { defaultDataDir, nodeScriptPath } from '../../paths.ts';
import { warningLines } from '../../warning-lines.ts';

const DATA_DIR = 'data-dir';

function checkPort(port: number): number {
  if (Number.isInteger(port) && port >= 0 && port <= 65_535) return port;
  throw new WattmeshError({
    code: 'USAGE',
    message: `${port} is no port`,
    remedy: 'give a number from 0 to 65535; 0: any free port',
  });
}

/** What a household that joins says of itself; each needs --join. */
const HOME_OPTIONS = {
  neighbourhood: { type: 'number', describe: 'number of the neighbourhood (default: 0)' },
  latitude: { type: 'number', describe: 'degrees, kept to 0.01 (default: the middle of the community)' },
  longitude: { type: 'number', describe: 'degrees, kept to 0.01' },
  'connection-w': { type: 'number', describe: 'power of the grid connection, W (default: 6000)' },
  'pv-wp': { type: 'number', describe: 'peak power of the roof, W (default: 0)' },
  'battery-wh': { type: 'number', describe: 'capacity of the battery, Wh (default: 0)' },
  heating: { choices: HEATING_TYPES, describe: 'what the home is heated with (default: natural_gas)' },
  residents: { type: 'number', describe: 'people who live there (default: 2)' },
  'area-m2': { type: 'number', describe: 'living area, square metres (default: 90)' },
  'year-built': { type: 'number', describe: 'year of construction (default: 1980)' },
} as const;

function withInitOptions<T>(y: Argv<T>) {
  const options = y
    .option('preset', { type: 'string', describe: 'rules and pace of the chain (default: demo)' })
    .option('join', { type: 'string', describe: 'address of a node of the community to join' })
    .option(DATA_DIR, { type: 'string', describe: `folder (default: ${defaultDataDir()})` })
    .option('rpc-port', { type: 'number', default: 0, describe: 'port of JSON-RPC; 0: any free one' })
    .option('p2p-port', { type: 'number', default: 0, describe: 'port for peers; 0: any free one' })
    .option('p2p-host', {
      type: 'string',
      default: '127.0.0.1',
      describe: 'address to listen on for peers; 0.0.0.0: all of this machine',
    })
    .option('dev', { type: 'boolean', describe: 'join even a chain of development, which few miners hold' })
    .options(HOME_OPTIONS)
    .option('json', { type: 'boolean', default: false, describe: 'JSON on stdout' })
    .conflicts('join', 'preset');
  for (const name of ['dev', ...Object.keys(HOME_OPTIONS)]) options.implies(name, 'join');
  return options
    .example('$0 init --data-dir ./node1', 'then: wattmesh start --data-dir ./node1')
    .example(
      '$0 init --join /ip4/192.0.2.7/tcp/4001/p2p/12D3... --data-dir ./home --pv-wp 3000',
      'a household that joins a community',
    );
}

function joinedLines({ dataDir, chainName, genesisHash, home }: Joined): string[] {
  const place = [home.latitudeMicroDeg, home.longitudeMicroDeg].map((deg) => (deg / 1_000_000).toFixed(2));
  const here = `--data-dir ${dataDir}`;
  return [
    `A node of the community ${chainName} (${genesisHash.slice(0, 16)}) stands in ${dataDir}.`,
    `Its household, at ${place.join(', ')}, is in node.json; correct it before it registers.`,
    'Next:',
    `  wattmesh start ${here}`,
    `  wattmesh member register ${here}`,
    `  wattmesh member status ${here}`,
  ];
}

/** Prints the result with the warnings that the new folder's settings imply. */
async function printCreated(json: boolean, result: { dataDir: string }, lines: string[]): Promise<void> {
  const { folderReport } = await import('../../../services/warnings/folder.ts');
  const report = folderReport(result.dataDir, {});
  printResult(json, { ...result, ...report }, () => [...lines, ...warningLines(report)]);
}

export function initCommand(y: Argv): Argv {
  return y.command(
    'init',
    'makes the data folder of a development node that mines alone, or of one that joins a community',
    withInitOptions,
    async (args) => {
      const dataDir = resolve(args.dataDir ?? defaultDataDir());
      const ports = { rpcPort: checkPort(args.rpcPort), p2pPort: checkPort(args.p2pPort) };
      const place = { dataDir, ...ports, p2pHost: args.p2pHost };
      if (args.join !== undefined) {
        checkAddress(args.join, 'give it as /dns4/HOST/tcp/PORT: peers know no passwords');
        const { joinCommunity } = await import('../../../services/setup/join.ts');
        const { neighbourhood, latitude, longitude, connectionW, pvWp, batteryWh } = args;
        const { heating, residents, areaM2, yearBuilt } = args;
        const joined = await joinCommunity({
          ...place,
          address: args.join,
          development: args.dev === true,
          home: {
            neighbourhood,
            latitude,
            longitude,
            connectionW,
            pvWp,
            batteryWh,
            heating,
            residents,
            areaM2,
            yearBuilt,
          },
        });
        await printCreated(args.json, joined, joinedLines(joined));
        return;
      }
      const { initNode } = await import('../../../services/setup/init.ts');
      const preset = args.preset ?? 'demo';
      const result = await initNode({ preset, ...place });
      await printCreated(args.json, result, [
        `A node of the preset ${preset} stands in ${dataDir}.`,
        `Start it: wattmesh start${args.dataDir === undefined ? '' : ` --data-dir ${args.dataDir}`}`,
      ]);
    },
  );
}

export function startCommand(y: Argv): Argv {
  return y.command(
    'start',
    'runs the node of a data folder until it is interrupted',
    (options) =>
      options
        .option(DATA_DIR, { type: 'string', describe: `folder (default: ${defaultDataDir()})` })
        .option('strategy', {
          type: 'string',
          describe: 'file of an own negotiation strategy: docs/guides/strategies.md',
        })
        .option('set', {
          type: 'string',
          array: true,
          nargs: 1,
          describe: 'a setting, NAME=VALUE, before environment and node.json; may be repeated',
        })
        .option('keep-blocks', {
          type: 'number',
          describe: 'keep at least so many blocks below the tip, not all: chain.keepBlocks',
        })
        .option('from-snapshot', {
          type: 'boolean',
          default: false,
          describe: 'a new node takes a final state from peers, without the blocks before: chain.start',
        })
        .option('password-file', {
          type: 'string',
          describe: 'file of the password of keys.json; /dev/fd/3: an open descriptor (default: asked for)',
        })
        .option('die-with-parent', { type: 'boolean', default: false, describe: 'end when stdin ends' })
        .example('$0 start --data-dir ./node1', 'the node that init made there')
        .example('$0 start --strategy ./patient.mjs', 'which negotiates as that file says'),
    async (args) => {
      const script = nodeScriptPath();
      const dataDir = resolve(args.dataDir ?? defaultDataDir());
      printNote(`node of ${dataDir}; see it: wattmesh status --data-dir ${dataDir}; Ctrl-C ends it`);
      // The daemon is a program of its own that reads its arguments as if it had been called directly.
      const { pathToFileURL } = await import('node:url');
      process.argv = [process.execPath, script, 'start', '--data-dir', dataDir];
      if (args.strategy !== undefined) process.argv.push('--strategy', resolve(args.strategy));
      const settings = [...(args.set ?? [])];
      if (args.keepBlocks !== undefined) settings.push(`chain.keepBlocks=${args.keepBlocks}`);
      if (args.fromSnapshot) settings.push('chain.start=snapshot');
      // The name of the file, never what is in it: arguments are public.
      if (args.passwordFile !== undefined) settings.push(`keysPasswordFile=${resolve(args.passwordFile)}`);
      for (const setting of settings) process.argv.push('--set', setting);
      if (args.dieWithParent) process.argv.push('--die-with-parent');
      await import(pathToFileURL(script).href);
    },
  );
}
