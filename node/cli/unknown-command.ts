/** Answers an unknown command or option with the existing ones that may have been meant. */
import { editDistance } from '../platform/util/edit-distance.ts';
import { usageError } from '../platform/util/usage-error.ts';
import { loadDeclarations } from './command-groups.ts';
import { ACTING, OPTION_SYNONYMS, READING } from './command-synonyms.ts';
import { type Command, findCommand, formatCommand, listDescendants } from './command-tree.ts';
import { commandWords } from './command-words.ts';
import { guessCommand } from './guess-command.ts';

const MIN_PREFIX_LENGTH = 3;
const MIN_LENGTH_FOR_TWO_TYPOS = 7;
/** With another letter, a shorter word is another word: "cp" is no misspelling of "up". */
const MIN_LENGTH_FOR_WRONG_LETTER = 4;

/** Swapped letters count as one typo. */
function countTypos(word: string, name: string): number {
  const distance = editDistance(word, name);
  const hasSameLetters = [...word].sort().join('') === [...name].sort().join('');
  if (hasSameLetters) return distance === 2 ? 1 : distance;

  const isOtherWord = word.length === name.length && word.length < MIN_LENGTH_FOR_WRONG_LETTER;
  return isOtherWord ? Number.POSITIVE_INFINITY : distance;
}

/** The commands of which `word` is the closest misspelling, or else an abbreviation. */
function findSimilar(commands: readonly Command[], word: string): Command[] {
  const typos = commands.map(({ name }) => countTypos(word, name));
  const fewest = Math.min(...typos);
  const allowed = word.length < MIN_LENGTH_FOR_TWO_TYPOS ? 1 : 2;
  if (fewest <= allowed) return commands.filter((_, i) => typos[i] === fewest);

  return word.length < MIN_PREFIX_LENGTH ? [] : commands.filter(({ name }) => name.startsWith(word));
}

/** Follows the words as far as each resembles exactly one subcommand. Null if one resembles none. */
function descend(command: Command, [word, ...rest]: readonly string[]): Command | null {
  if (word === undefined || command.subcommands.length === 0) return command;

  const similar = findSimilar(command.subcommands, word);
  if (similar.length === 0) return null;
  return similar.length === 1 ? descend(similar[0]!, rest) : command;
}

/** Deeper commands of this name. One that has no synonyms may be followed by any word, as in "chaos storm". */
function findWithoutGroup(group: Command, word: string, rest: readonly string[]): Command[] {
  const named = group.subcommands.flatMap(listDescendants).filter(({ name }) => name === word);
  if (rest.length === 0) return named;
  if (named.length > 1) return [];

  return named.filter(({ path, positionals, subcommands }) => {
    const hasSynonyms = path.join(' ') in READING || path.join(' ') in ACTING;
    return subcommands.length > 0 || (!hasSynonyms && rest.length <= positionals.length);
  });
}

let wholeTree: Command | undefined;

async function loadRoot(): Promise<Command> {
  wholeTree ??= findCommand(await loadDeclarations(), []);
  return wholeTree;
}

async function suggestRemedy(group: Command, word: string, rest: readonly string[]): Promise<string> {
  const root = await loadRoot();
  const guessed = guessCommand(root, [...group.path, word, ...rest]);
  if (guessed !== null) return guessed;

  const similar = findSimilar(group.subcommands, word);
  const candidates = [...similar, ...findWithoutGroup(group, word, rest)];
  const meant = candidates.flatMap((command) => descend(command, rest) ?? []);
  if (meant.length > 0) return `Did you mean: ${meant.map(formatCommand).join(', or: ')}`;

  const corrected = similar.length === 1 ? guessCommand(root, [...similar[0]!.path, ...rest]) : null;
  return corrected ?? `See: ${formatCommand(group)} --help`;
}

/** Throws USAGE if `words`, which lead to `command`, go on with a subcommand that it lacks. */
export async function rejectUnknownCommand(command: Command, words: readonly string[]): Promise<void> {
  const [word, ...rest] = words.slice(command.path.length);
  if (word === undefined || command.subcommands.length === 0) return;

  const typed = [...command.path, word, ...commandWords(rest)].join(' ');
  throw usageError(`unknown command "${typed}"`, await suggestRemedy(command, word.toLowerCase(), rest));
}

/** What the words after a refused command may ask for instead, as in "market order list"; null if nothing else. */
export async function guessOtherMeaning(command: Command, words: readonly string[]): Promise<string | null> {
  return guessCommand(await loadRoot(), words, command);
}

/** The command that stands in for a method of anvil or Hardhat, such as `evm_mine`; null for any other method. */
export async function guessForMethod(method: string): Promise<string | null> {
  return /^(evm|anvil|hardhat)_/.test(method) ? guessCommand(await loadRoot(), [method]) : null;
}

/** Throws USAGE if a word in the place of a refused command's argument asks for another command. */
export async function rejectOtherMeaning(command: Command, words: readonly string[]): Promise<void> {
  if (commandWords(words.slice(command.path.length)).length === 0) return;

  const guessed = await guessOtherMeaning(command, words);
  if (guessed !== null) throw usageError(`unknown command "${words.join(' ')}"`, guessed);
}

/** The option in a command's help that `flag` is a synonym or misspelling of. */
export function findMeantOption(flag: string, help: string): string | undefined {
  const options: string[] = help.match(/(?<=^ {2,6}(?:-\w, )?--)[a-z][a-z-]*/gm) ?? [];
  const synonyms = Object.keys(OPTION_SYNONYMS).filter((name) =>
    OPTION_SYNONYMS[name]!.split(' ').includes(flag),
  );

  return (
    synonyms.find((name) => options.includes(name)) ?? options.find((name) => countTypos(flag, name) <= 1)
  );
}
