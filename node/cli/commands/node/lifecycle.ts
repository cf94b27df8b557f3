/** `wattmesh init` and `wattmesh start`: a node without a testnet. */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Argv } from 'yargs';
import { HEATING_TYPES } from '../../../chain/protocol/households.ts';
import type { Joined } from '../../../daemon/setup/join.ts';
import { importFile } from '../../../platform/files/import-file.ts';
import { nodeScriptPath } from '../../../platform/files/node-script.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { withDetailGroups } from '../../option-groups.ts';
import {
  type ArgumentsOf,
  checkAddress,
  dataDirOption,
  JSON_OPTION,
  repeatableString,
  switchOption,
} from '../../options.ts';
import { printNote, printResult } from '../../output.ts';
import { defaultDataDir, resolveDataDir } from '../../paths.ts';
import { warnOfRoot } from '../../root-warning.ts';
import { warningLines } from '../../warning-lines.ts';

const DATA_DIR = 'data-dir';
const START_SECONDS = 30;

function checkPort(port: number): number {
  if (Number.isInteger(port) && port >= 0 && port <= 65_535) return port;
  throw usageError(`invalid port ${port}: expected 0-65535`, 'use 0 to select a free port');
}

/** Options that describe a joining household; each requires --join. */
const HOME_OPTIONS = {
  neighbourhood: { type: 'number', describe: 'Neighbourhood number (default: 0)' },
  latitude: { type: 'number', describe: 'Latitude in degrees, to 0.01 (default: community centre)' },
  longitude: { type: 'number', describe: 'Longitude in degrees, to 0.01' },
  'connection-w': { type: 'number', describe: 'Grid connection capacity in W (default: 6000)' },
  'pv-wp': { type: 'number', describe: 'PV peak power in W (default: 0)' },
  'battery-wh': { type: 'number', describe: 'Battery capacity in Wh (default: 0)' },
  heating: { choices: HEATING_TYPES, describe: 'Heating type (default: natural_gas)' },
  residents: { type: 'number', describe: 'Number of occupants (default: 2)' },
  'area-m2': { type: 'number', describe: 'Living area, square metres (default: 90)' },
  'year-built': { type: 'number', describe: 'Year of construction (default: 1980)' },
} as const;

const INIT_GROUPS = {
  Network: ['rpc-port', 'p2p-port', 'p2p-host'],
  'Household, with --join': Object.keys(HOME_OPTIONS),
};

function withInitOptions<T>(y: Argv<T>) {
  const options = withDetailGroups(y, INIT_GROUPS)
    .option('preset', { type: 'string', describe: 'Chain parameter preset (default: demo)' })
    .option('join', {
      type: 'string',
      describe: 'Address of a peer in the community to join, or the data directory of a running node',
    })
    .option(DATA_DIR, dataDirOption())
    .option('rpc-port', {
      type: 'number',
      default: 0,
      describe: 'JSON-RPC port (0: chosen at the first start)',
    })
    .option('p2p-port', { type: 'number', default: 0, describe: 'P2P port (0: chosen at the first start)' })
    .option('p2p-host', {
      type: 'string',
      default: '127.0.0.1',
      describe: 'P2P listen address (0.0.0.0: all interfaces)',
    })
    .option('dev', { type: 'boolean', describe: 'Allow joining a development chain secured by few miners' })
    .options(HOME_OPTIONS)
    .option('json', JSON_OPTION)
    .conflicts('join', 'preset');
  for (const name of ['dev', ...Object.keys(HOME_OPTIONS)]) options.implies(name, 'join');
  return options
    .example('$0 init --data-dir ./node1', 'Then: wattmesh start --data-dir ./node1')
    .example(
      '$0 init --join /ip4/192.0.2.7/tcp/4001/p2p/12D3... --data-dir ./home --pv-wp 3000',
      'Join an existing community',
    )
    .example('$0 init --join ./node1 --dev --data-dir ./node2', 'Join a node that runs on this computer');
}

async function joinedLines({ dataDir, chainName, genesisHash, home, termsFile }: Joined): Promise<string[]> {
  const { readTerms, termsLines } = await import('../member/terms.ts');
  const place = [home.latitudeMicroDeg, home.longitudeMicroDeg].map((deg) => (deg / 1_000_000).toFixed(2));
  // Also the default folder is named, because a running testnet would outrank it.
  const here = `--data-dir ${shellWord(dataDir)}`;
  const start = `  wattmesh start ${here}`;
  const register = `  wattmesh member register ${here}`;
  return [
    `Initialised a node for community ${chainName} (${genesisHash.slice(0, 16)}) in ${dataDir}.`,
    `Review the household settings (location ${place.join(', ')}) in node.json before registering.`,
    ...(termsFile === null
      ? ['Next:', start, register]
      : [
          'The community is members-only. Confirm the hash above with a member, and read its terms:',
          ...termsLines(readTerms(termsFile)).map((line) => `  ${line}`),
          'Next (the node waits until the regulator admits it):',
          register,
          start,
        ]),
    `  wattmesh member status ${here}`,
  ];
}

/** `given` is a peer address, or the folder of a node on this computer. Throws NODE_NONE and USAGE. */
async function findJoinAddress(given: string): Promise<string> {
  if (!existsSync(given)) return given;

  const { findRunningNode } = await import('../../target.ts');
  const { p2p } = await findRunningNode(resolve(given), START_SECONDS);
  const direct = p2p.filter((address) => !address.includes('/p2p-circuit'));
  const address = direct.find((text) => /^\/ip4\/127\./.test(text)) ?? direct[0];
  if (address !== undefined) return address;

  throw usageError(`the node in ${given} only dials out`, 'join through a node that listens for peers');
}

/** Prints the result with the warnings that the new folder's settings imply. */
async function printCreated(json: boolean, result: { dataDir: string }, lines: string[]): Promise<void> {
  const { folderReport } = await import('../../../daemon/warnings/folder.ts');
  const report = folderReport(result.dataDir, {});
  printResult(json, { ...result, ...report }, () => [...lines, ...warningLines(report)]);
}

export function initCommand(y: Argv): Argv {
  return y.command(
    'init',
    'Initialise a data directory for a solo development node, or to join a community',
    withInitOptions,
    async (args) => {
      const dataDir = resolveDataDir(args.dataDir);
      const ports = { rpcPort: checkPort(args.rpcPort), p2pPort: checkPort(args.p2pPort) };
      const place = { dataDir, ...ports, p2pHost: args.p2pHost };
      if (args.join !== undefined) {
        checkAddress(args.join, 'use /dns4/HOST/tcp/PORT; peer addresses take no credentials');
        const { joinCommunity } = await import('../../../daemon/setup/join.ts');
        const { neighbourhood, latitude, longitude, connectionW, pvWp, batteryWh } = args;
        const { heating, residents, areaM2, yearBuilt } = args;
        const joined = await joinCommunity({
          ...place,
          address: await findJoinAddress(args.join),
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
        await printCreated(args.json, joined, await joinedLines(joined));
        return;
      }
      const { initNode } = await import('../../../daemon/setup/init.ts');
      const preset = args.preset ?? 'demo';
      const result = await initNode({ preset, ...place });
      await printCreated(args.json, result, [
        `Initialised a node with preset ${preset} in ${dataDir}.`,
        'Start it: wattmesh start',
      ]);
    },
  );
}

function withStartOptions<T>(options: Argv<T>) {
  return options
    .option(DATA_DIR, dataDirOption())
    .option('data-dirs', {
      type: 'string',
      array: true,
      requiresArg: true,
      conflicts: DATA_DIR,
      describe: 'Data directories of several nodes that run in this process',
    })
    .option('strategy', {
      type: 'string',
      describe: 'Custom negotiation strategy file (see docs/guides/strategies.md)',
    })
    .option(
      'set',
      repeatableString('Override a setting (NAME=VALUE) from the environment or node.json; repeatable'),
    )
    .option('keep-blocks', {
      type: 'number',
      describe: 'Prune older blocks, keeping at least this many below the tip (chain.keepBlocks)',
    })
    .option('from-checkpoint', {
      type: 'string',
      describe:
        'Start at the HEIGHT:HASH of "chain checkpoint": for a new node, or one whose peers have pruned the blocks that it needs (chain.checkpoint)',
    })
    .option(
      'from-snapshot',
      switchOption(
        'Bootstrap a new node from a finalised peer snapshot, skipping earlier blocks (chain.start)',
      ),
    )
    .option('password-file', {
      type: 'string',
      describe: 'Password file for keys.json, or a descriptor such as /dev/fd/3 (default: prompt)',
    })
    .option('detach', {
      type: 'boolean',
      conflicts: 'data-dirs',
      describe: 'Run in the background, and return once the node answers',
    })
    .option('die-with-parent', { type: 'boolean', conflicts: 'detach', describe: 'Exit when stdin closes' })
    .example('$0 start --data-dir ./node1', 'Start the node created by init')
    .example('$0 start --detach', 'Then: wattmesh stop')
    .example('$0 start --strategy ./patient.mjs', 'Use a custom negotiation strategy');
}

type StartArguments = ArgumentsOf<typeof withStartOptions<object>>;

function listSettings(args: StartArguments): string[] {
  const settings = [...(args.set ?? [])];
  if (args.keepBlocks !== undefined) settings.push(`chain.keepBlocks=${args.keepBlocks}`);
  if (args.fromCheckpoint !== undefined) settings.push(`chain.checkpoint=${args.fromCheckpoint}`);
  if (args.fromSnapshot) settings.push('chain.start=snapshot');
  // Pass the file's path, never the password: other users can see arguments.
  if (args.passwordFile !== undefined) settings.push(`keysPasswordFile=${resolve(args.passwordFile)}`);
  return settings;
}

async function start(args: StartArguments): Promise<void> {
  const script = nodeScriptPath();
  const dataDirs = (args.dataDirs ?? [args.dataDir ?? defaultDataDir()]).map((dir) => resolve(dir));
  const dataDir = dataDirs[0]!;
  const settings = listSettings(args);

  const words = [script, 'start', '--narrate', ...dataDirs.flatMap((dir) => ['--data-dir', dir])];
  if (args.strategy !== undefined) words.push('--strategy', resolve(args.strategy));
  for (const setting of settings) words.push('--set', setting);
  if (args.dieWithParent) words.push('--die-with-parent');

  if (args.detach) {
    warnOfRoot(dataDir);
    return (await import('./detach.ts')).startDetached(dataDir, words, settings);
  }

  // Commands must wait from the first line on, and the daemon takes a moment to load.
  const { setMark } = await import('../../../inputs/config/folder-marks.ts');
  for (const dir of dataDirs) await setMark(dir, 'starting');

  printNote(
    `node in ${dataDir}; status: wattmesh status --data-dir ${shellWord(dataDir)}; press Ctrl-C to stop`,
  );
  for (const dir of dataDirs) warnOfRoot(dir);

  // The daemon is a separate program that parses process.argv as if it had been invoked directly.
  process.argv = [process.execPath, ...words];
  await importFile(script);
}

export function startCommand(y: Argv): Argv {
  return y.command('start', 'Run a node until interrupted, or in the background', withStartOptions, start);
}
