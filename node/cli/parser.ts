/** The command tree. Each group is declared here and loads its implementation on demand. */

import yargs, { type Argv } from 'yargs';
import { WattmeshError } from '../util/errors.ts';
import { VERSION } from '../util/version.ts';
import { commandWords, corrected } from './command-words.ts';
import { auditCommand } from './commands/audit/command.ts';
import { billingCommand } from './commands/billing/command.ts';
import { chainCommand } from './commands/chain/command.ts';
import { communityCommand } from './commands/community/command.ts';
import { withCompletion } from './commands/completion/command.ts';
import { configCommand } from './commands/config/command.ts';
import { dataCommand } from './commands/data/command.ts';
import { devCommand } from './commands/dev/command.ts';
import { doctorCommand } from './commands/doctor/command.ts';
import { exportCommand } from './commands/export/command.ts';
import { forecastCommand } from './commands/forecast/command.ts';
import { genesisCommand } from './commands/genesis/command.ts';
import { inspectCommand } from './commands/inspect/command.ts';
import { keyCommand } from './commands/key/command.ts';
import { lessonCommand } from './commands/lesson/command.ts';
import { marketCommand } from './commands/market/command.ts';
import { memberCommand } from './commands/member/command.ts';
import { metersCommand } from './commands/meters/command.ts';
import { mineCommand } from './commands/mine/command.ts';
import { initCommand, startCommand } from './commands/node/lifecycle.ts';
import { peersCommand, statusCommand } from './commands/node/status.ts';
import { priceCommand } from './commands/price/command.ts';
import { proofCommand } from './commands/proof/command.ts';
import { prosumerCommand } from './commands/prosumer/command.ts';
import { recoveryCommand } from './commands/recovery/command.ts';
import { regulatorCommand } from './commands/regulator/command.ts';
import { reportCommand } from './commands/report/command.ts';
import { rpcCommand } from './commands/rpc/command.ts';
import { simulateCommand } from './commands/simulate/command.ts';
import { testnetCommand } from './commands/testnet/command.ts';
import { topCommand } from './commands/top/command.ts';
import { upgradeCommand } from './commands/upgrade/command.ts';

const MAX_WIDTH = 110;

/** In `--help` order. */
const COMMANDS: readonly ((y: Argv) => Argv)[] = [
  devCommand,
  initCommand,
  genesisCommand,
  startCommand,
  statusCommand,
  topCommand,
  peersCommand,
  chainCommand,
  marketCommand,
  communityCommand,
  memberCommand,
  keyCommand,
  prosumerCommand,
  billingCommand,
  regulatorCommand,
  upgradeCommand,
  recoveryCommand,
  proofCommand,
  priceCommand,
  auditCommand,
  metersCommand,
  inspectCommand,
  forecastCommand,
  mineCommand,
  exportCommand,
  rpcCommand,
  testnetCommand,
  simulateCommand,
  reportCommand,
  lessonCommand,
  configCommand,
  dataCommand,
  doctorCommand,
];

/** Clearer replacements for yargs' error messages. */
const MESSAGE_REWRITES: readonly (readonly [RegExp, string])[] = [
  [/^Not enough non-option arguments.*$/, 'missing argument'],
  [/^Too many non-option arguments.*$/, 'too many arguments'],
  [/^Missing required arguments?: (.*)$/, 'missing: $1'],
  [/^Implications failed: (\S+) -> (\S+)$/, '--$1 needs --$2'],
  [/^Unknown (arguments?|commands?): (.*)$/, 'unknown $1: $2'],
];

/** Builds a usage error whose remedy suggests the intended command or its help. */
function usageError(message: string, argv: readonly string[]): WattmeshError {
  const words = commandWords(argv);
  const meant = /^Did you mean (.+)\?$/.exec(message.trim())?.[1];
  if (meant !== undefined) {
    return new WattmeshError({
      code: 'USAGE',
      message: words.length === 0 ? 'invalid command' : `unknown command "${words.join(' ')}"`,
      remedy: `Did you mean: wattmesh ${corrected(words, meant).join(' ')}`,
    });
  }
  const oneLine = message.replace(/\s*\n\s*/g, ' ').trim();
  // yargs reports an unknown subcommand as an unknown argument, and lists unknown options twice.
  const verb = words[1];
  if (verb !== undefined && /^Unknown arguments?:/.test(oneLine) && oneLine.split(/[:,] /).includes(verb)) {
    return new WattmeshError({
      code: 'USAGE',
      message: `unknown command "${words.join(' ')}"`,
      remedy: `See: wattmesh ${words[0]} --help`,
    });
  }
  const clearer = MESSAGE_REWRITES.find(([pattern]) => pattern.test(oneLine));
  return new WattmeshError({
    code: 'USAGE',
    message: clearer === undefined ? oneLine : oneLine.replace(clearer[0], clearer[1]),
    remedy: `See: ${['wattmesh', ...words].join(' ')} --help`,
  });
}

/** yargs silently ignores a command after `--`. Commands have one or two words. */
function hidesCommand(argv: readonly string[]): boolean {
  const words = argv.filter((word) => !/^--(no-)?color(=|$)/.test(word));
  return words.slice(0, 2).includes('--');
}

export function createParser(argv: readonly string[]): Argv {
  const parser = yargs([...argv])
    .scriptName('wattmesh')
    .usage(
      '$0 COMMAND [OPTIONS]\n\nPeer-to-peer node for energy communities: a local market settled on a proof-of-work chain.',
    )
    .example('$0 testnet run', 'Run and verify a trading day on 12 nodes (about 6 minutes)')
    .example('$0 testnet up', 'Keep a testnet running until "testnet down"')
    .example('$0 market trades --limit 5', 'List the latest trades from a running node')
    .example('$0 init && $0 start', 'Run a single mining node')
    .version(VERSION)
    .alias('h', 'help')
    .option('color', {
      type: 'boolean',
      describe: 'Colour output (also NO_COLOR, FORCE_COLOR)',
      hidden: true,
    })
    .strict()
    .recommendCommands()
    .demandCommand(1, 'missing command')
    .exitProcess(false)
    .showHelpOnFail(false)
    .check((args) => {
      const broken = Object.entries(args).find(([, value]) => Number.isNaN(value));
      if (broken !== undefined) throw new Error(`${broken[0]} is not a number`);
      if (hidesCommand(argv)) throw new Error('the command must come before "--"');
      return true;
    }, true)
    .fail((message, error) => {
      if (error instanceof WattmeshError || !message) throw error;
      throw usageError(message, argv);
    });
  for (const register of COMMANDS) register(parser);
  withCompletion(parser);
  return parser.wrap(Math.min(MAX_WIDTH, parser.terminalWidth())) as Argv;
}
