/** Parses the command line, and turns mistakes into usage errors with a remedy. */
import yargs, { type Argv } from 'yargs';
import { WattmeshError } from '../platform/util/errors.ts';
import { usageError } from '../platform/util/usage-error.ts';
import { VERSION } from '../platform/util/version.ts';
import { COMMANDS } from './command-groups.ts';
import { groupCommands, listCommands } from './command-help.ts';
import { commandWords, corrected } from './command-words.ts';
import { printLine } from './output.ts';

const MAX_WIDTH = 110;

/** Clearer replacements for yargs' error messages. */
const MESSAGE_REWRITES: readonly (readonly [RegExp, string])[] = [
  [/^Not enough non-option arguments.*$/, 'missing argument'],
  [/^Too many non-option arguments.*$/, 'too many arguments'],
  [/^Missing required arguments?: (.*)$/, 'missing: $1'],
  [/^Implications failed: (\S+) -> (\S+)$/, '--$1 needs --$2'],
  [/^Unknown (arguments?|commands?): (.*)$/, 'unknown $1: $2'],
];

/** Builds a usage error whose remedy suggests the intended command or its help. */
function explainMistake(message: string, argv: readonly string[]): WattmeshError {
  const words = commandWords(argv);
  const meant = /^Did you mean (.+)\?$/.exec(message.trim())?.[1];
  if (meant !== undefined) {
    return usageError(
      words.length === 0 ? 'invalid command' : `unknown command "${words.join(' ')}"`,
      `Did you mean: wattmesh ${corrected(words, meant).join(' ')}`,
    );
  }

  if (words[0] !== undefined && !COMMANDS.has(words[0])) {
    return usageError(`unknown command "${words[0]}"`, 'See: wattmesh --help');
  }

  const oneLine = message.replace(/\s*\n\s*/g, ' ').trim();
  // yargs reports an unknown subcommand as an unknown argument, and lists unknown options twice.
  const verb = words[1];
  if (verb !== undefined && /^Unknown arguments?:/.test(oneLine) && oneLine.split(/[:,] /).includes(verb)) {
    return usageError(`unknown command "${words.join(' ')}"`, `See: wattmesh ${words[0]} --help`);
  }
  const clearer = MESSAGE_REWRITES.find(([pattern]) => pattern.test(oneLine));
  return usageError(
    clearer === undefined ? oneLine : oneLine.replace(clearer[0], clearer[1]),
    `See: ${['wattmesh', ...words].join(' ')} --help`,
  );
}

/** yargs silently ignores a command after `--`. Commands have one or two words. */
function hidesCommand(argv: readonly string[]): boolean {
  const words = argv.filter((word) => !/^--(no-)?color(=|$)/.test(word));
  return words.slice(0, 2).includes('--');
}

/** A parser for `argv`. If that starts with a command, the others are not loaded. */
export async function createParser(argv: readonly string[]): Promise<Argv> {
  const parser = yargs([...argv])
    // This locale has no translation file, so the bundle and the sources both use yargs' built-in English.
    .locale('C')
    .scriptName('wattmesh')
    .usage(
      '$0 COMMAND [OPTIONS]\n\nPeer-to-peer node for energy communities: a local market settled on a proof-of-work chain.',
    )
    .example('$0 testnet run', 'Run and verify a trading day on 12 nodes')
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
      throw explainMistake(message, argv);
    });

  const named = COMMANDS.get(argv[0] ?? '');
  for (const load of named ? [named] : COMMANDS.values()) (await load())(parser);

  return parser.wrap(Math.min(MAX_WIDTH, parser.terminalWidth())) as Argv;
}

/** Throws USAGE with the full command if `word` is the name of a subcommand, as in `wattmesh backup`. */
async function rejectBareSubcommand(word: string): Promise<void> {
  const meant: string[] = [];
  for (const name of COMMANDS.keys()) {
    const help = await (await createParser([name])).wrap(null).getHelp();
    if (listCommands(help).some(([, inner]) => inner === word)) meant.push(`wattmesh ${name} ${word}`);
  }
  if (meant.length === 0) return;

  throw usageError(`unknown command "${word}"`, `Did you mean: ${meant.join(', or: ')}`);
}

/** Runs the command that `argv` names, or prints its help. */
export async function runCommandLine(argv: readonly string[]): Promise<void> {
  if (argv.length === 1 && ['--help', '-h', 'help'].includes(argv[0]!)) {
    return printLine(groupCommands(await (await createParser([])).getHelp()));
  }

  const [first] = commandWords(argv);
  if (first !== undefined && !COMMANDS.has(first)) await rejectBareSubcommand(first);

  await (await createParser(argv)).parseAsync();
}
