/** Parses the command line, and turns mistakes into usage errors with a remedy. */

import yargs, { type Argv } from 'yargs';
import { Parser } from 'yargs/helpers';
import { requireIanaZonesIn } from '../platform/time/zone-names.ts';
import { WattmeshError } from '../platform/util/errors.ts';
import { usageError } from '../platform/util/usage-error.ts';
import { VERSION } from '../platform/util/version.ts';
import { COMMANDS, loadDeclarations } from './command-groups.ts';
import { groupCommands } from './command-help.ts';
import { findCommand, formatCommand, listDescendants } from './command-tree.ts';
import { printLine } from './output.ts';
import { recordSelection } from './selection.ts';
import { recordTypedWords } from './typed-flags.ts';
import {
  findMeantOption,
  guessOtherMeaning,
  rejectOtherMeaning,
  rejectUnknownCommand,
} from './unknown-command.ts';

const MAX_WIDTH = 110;
const MISSING_ARGUMENT = 'missing argument';

/** Clearer replacements for yargs' error messages. */
const MESSAGE_REWRITES: readonly (readonly [RegExp, string])[] = [
  [/^Not enough non-option arguments.*$/, MISSING_ARGUMENT],
  [/^Too many non-option arguments.*$/, 'too many arguments'],
  [/^Missing required arguments?: (.*)$/, 'missing: $1'],
  [/^Implications failed: (\S+) -> (\S+)$/, '--$1 needs --$2'],
  [/^Unknown (arguments?|commands?): (.*)$/, 'unknown $1: $2'],
];

/** Settings of a run that people try as flags, and how to give each. */
const RUN_SETTINGS: Readonly<Record<string, string>> = {
  days: 'give --steps: a day has 24 hourly steps',
  miners: 'set blockchain.number_of_miners in a file for --config; see docs/reference/seed-config.md',
  difficulty: 'set blockchain.difficulty in a file for --config; see docs/reference/seed-config.md',
  'step-minutes': 'set step_minutes in a file for --config; see docs/reference/seed-config.md',
};

/** Leaving out the option would bill a plant whose heading says "consumption" as a consumer. */
const EXPORT_METERS_REMEDY =
  'In the community file, let the list "meterChoices" have {"meter":"METER","direction":"export"} for each meter that feeds in, and for no other. Then repeat the command without --export-meters';

/** The flags that a message calls unknown. yargs lists `--step-minutes` a second time, as `stepMinutes`. */
function listUnknownFlags(message: string): string[] {
  const names = /^unknown arguments?: (.*)$/.exec(message)?.[1]?.split(', ') ?? [];
  return names.filter((name) => !names.some((other) => other !== name && Parser.camelCase(other) === name));
}

/** A command line that yargs refused, as opposed to an error of the command that it ran. */
class ParseError extends WattmeshError {
  /** The command's name, and the words that neither an option nor a positional argument took. */
  readonly looseWords: readonly string[];

  constructor(yargsMessage: string, looseWords: readonly string[]) {
    const oneLine = yargsMessage.replace(/\s*\n\s*/g, ' ').trim();
    const rewrite = MESSAGE_REWRITES.find(([pattern]) => pattern.test(oneLine));
    const message = rewrite === undefined ? oneLine : oneLine.replace(...rewrite);

    super({ code: 'USAGE', message, remedy: 'See: wattmesh --help' });
    this.looseWords = looseWords;
  }
}

/** yargs silently ignores a command after `--`. Commands have one or two words. */
function hidesCommand(argv: readonly string[]): boolean {
  const words = argv.filter((word) => !/^--(no-)?color(=|$)/.test(word));
  return words.slice(0, 2).includes('--');
}

/** A flag with the value that was typed; the name alone for a positional argument. */
function quoteFlag(argv: readonly string[], name: string): string {
  const typed = Parser([...argv])[name];
  return typeof typed === 'string' ? `--${Parser.decamelize(name)} "${typed}"` : name;
}

/** A parser for `argv`. If that starts with a command, the others are not loaded. */
export async function createParser(argv: readonly string[]): Promise<Argv> {
  let looseWords: string[] = [];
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
    .example('$0 help billing close', 'Show the options and examples of a command')
    .version(VERSION)
    .alias('h', 'help')
    .option('color', {
      type: 'boolean',
      describe: 'Colour output (also NO_COLOR, FORCE_COLOR)',
      hidden: true,
    })
    .strict()
    .demandCommand(1, 'missing command')
    .exitProcess(false)
    .showHelpOnFail(false)
    .middleware((args) => {
      looseWords = args._.map(String);
    }, true)
    .check((args) => {
      // yargs reads an empty value, such as that of an unset shell variable, as 0.
      const broken = Object.entries(args).find(
        ([name, value]) =>
          Number.isNaN(value) || (value === 0 && String(Parser([...argv])[name]).trim() === ''),
      );
      if (broken !== undefined) throw new Error(`${quoteFlag(argv, broken[0])} is not a number`);
      if (hidesCommand(argv)) throw new Error('the command must come before "--"');

      // An existing testnet keeps its zones, so those commands check them only for a new one.
      if (args._[0] !== 'testnet') requireIanaZonesIn(args);
      return true;
    }, true)
    .fail((message, error) => {
      if (error instanceof WattmeshError || !message) throw error;
      throw new ParseError(message, looseWords);
    });

  recordTypedWords(parser, argv);
  for (const declare of await loadDeclarations(argv[0])) declare(parser);

  return parser.wrap(Math.min(MAX_WIDTH, parser.terminalWidth()));
}

/** The arguments that are neither options nor their values. */
function listWords(argv: readonly string[]): string[] {
  const configuration = { 'parse-positional-numbers': false };
  return Parser([...argv], { boolean: ['color', 'help', 'h', 'json'], configuration })._.map(String);
}

/** Prints the help of the command that `asked` names. The general help covers "help" and "version". */
async function printHelp(asked: readonly string[]): Promise<void> {
  const words = asked.filter((word) => word !== 'help' && word !== 'version');
  if (words.length === 0) return printLine(groupCommands(await (await createParser([])).getHelp()));

  const command = findCommand(await loadDeclarations(words[0]), words);
  await rejectUnknownCommand(command, words);
  await (await createParser([...command.path, '--help'])).parseAsync();
}

/** Throws USAGE with a remedy from the command tree, unless the words ask for help, as in "billing help close". */
async function explainMistake({ message, looseWords }: ParseError, words: readonly string[]): Promise<void> {
  const command = findCommand(await loadDeclarations(words[0]), words);
  if (command.subcommands.length > 0 && words[command.path.length] === 'help') return printHelp(words);
  await rejectUnknownCommand(command, words);

  // yargs reports a missing option first, although the surplus word is often meant as its value.
  const surplus = command.subcommands.length === 0 ? looseWords.slice(command.path.length) : [];
  if (surplus.length === 0) await rejectOtherMeaning(command, words);

  const help = `See: ${formatCommand(command)} --help`;
  const unknown = [...new Set([...listUnknownFlags(message), ...surplus])];
  if (unknown.length > 0) {
    const isRun = /^(simulate run|testnet (run|up))$/.test(command.path.join(' '));
    const setting = unknown.find((name) => isRun && Object.hasOwn(RUN_SETTINGS, name));
    const cause = `unknown argument${unknown.length === 1 ? '' : 's'}: ${unknown.join(', ')}`;
    if (setting !== undefined) throw usageError(cause, RUN_SETTINGS[setting]!);
    if (command.path[0] === 'billing' && unknown.includes('export-meters'))
      throw usageError(cause, EXPORT_METERS_REMEDY);

    const guessed = surplus.length === 0 ? null : await guessOtherMeaning(command, words);
    if (guessed !== null) throw usageError(cause, guessed);

    const missing = /^missing: (.*)$/.exec(message)?.[1]?.split(', ');
    if (missing !== undefined)
      throw usageError(cause, `This command needs --${missing.join(' and --')}. ${help}`);

    const option = findMeantOption(unknown[0]!, await (await createParser(command.path)).getHelp());
    throw usageError(cause, option === undefined ? help : `Did you mean --${option}? ${help}`);
  }

  const names = command.subcommands.map(({ name }) => name);
  const lacksSubcommand = message === MISSING_ARGUMENT && names.length > 0;
  throw usageError(lacksSubcommand ? `expected a subcommand: ${names.join(', ')}` : message, help);
}

/** Runs the command that `argv` names, or prints its help. */
export async function runCommandLine(argv: readonly string[]): Promise<void> {
  await recordSelection(argv);

  const [first = ''] = argv;
  if (first === 'version') return printLine(VERSION);
  if (first === 'help') return printHelp(listWords(argv));
  if (argv.length === 1 && ['--help', '-h'].includes(first)) return printHelp([]);

  // yargs would answer "backup --help" with the general help, which does not mention "data backup".
  if (!COMMANDS.has(first)) {
    const root = findCommand(await loadDeclarations(), []);
    if (listDescendants(root).some(({ name }) => name === first))
      await rejectUnknownCommand(root, listWords(argv));
  }

  try {
    await (await createParser(argv)).parseAsync();
  } catch (error) {
    if (!(error instanceof ParseError)) throw error;
    await explainMistake(error, listWords(argv));
  }
}
