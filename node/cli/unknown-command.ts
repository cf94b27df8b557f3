/** Answers an unknown command with the existing ones that may have been meant. */
import { editDistance } from '../platform/util/edit-distance.ts';
import { usageError } from '../platform/util/usage-error.ts';
import { type Command, formatCommand, listDescendants } from './command-tree.ts';
import { commandWords } from './command-words.ts';

const MIN_PREFIX_LENGTH = 3;
const MIN_LENGTH_FOR_TWO_TYPOS = 7;
/** A word in more descriptions than this, such as "node", points to no command in particular. */
const MAX_DESCRIBED = 3;

const STOP_WORDS = ['stop', 'shutdown', 'quit', 'exit'];
const HOW_TO_STOP =
  'Stop a testnet with "wattmesh testnet down", and a node with Ctrl-C or "wattmesh rpc node_shutdown --data-dir DIR".';

/** Swapped letters count as one typo. */
function countTypos(word: string, name: string): number {
  const distance = editDistance(word, name);
  const hasSameLetters = [...word].sort().join('') === [...name].sort().join('');
  return distance === 2 && hasSameLetters ? 1 : distance;
}

/** The commands of which `word` is the closest misspelling, or else an abbreviation. */
function findSimilar(commands: readonly Command[], word: string): Command[] {
  const typos = commands.map(({ name }) => countTypos(word, name));
  const fewest = Math.min(...typos);
  const allowed = word.length < MIN_LENGTH_FOR_TWO_TYPOS ? 1 : 2;
  if (fewest <= allowed) return commands.filter((_, i) => typos[i] === fewest);

  return word.length < MIN_PREFIX_LENGTH ? [] : commands.filter(({ name }) => name.startsWith(word));
}

/** The few commands whose description has `word`, in the singular or plural. */
function findDescribed(commands: readonly Command[], word: string): Command[] {
  const found = commands.filter(({ description }) =>
    description
      .toLowerCase()
      .split(/\W+/)
      .some((used) => used === word || used === `${word}s`),
  );
  return found.length > MAX_DESCRIBED || found.length === commands.length ? [] : found;
}

/** Follows the remaining words as far as each resembles exactly one subcommand. */
function descend(command: Command, [word, ...rest]: readonly string[]): Command {
  const similar = word === undefined ? [] : findSimilar(command.subcommands, word);
  return similar.length === 1 ? descend(similar[0]!, rest) : command;
}

function suggestRemedy(group: Command, word: string, rest: readonly string[]): string {
  // The only command of that name, "mine stop", leaves the node running.
  if (group.path.length === 0 && STOP_WORDS.includes(word)) return HOW_TO_STOP;

  // The likeliest mistakes come first: a typo, or a subcommand without its group.
  const deeper = group.subcommands.flatMap(listDescendants);
  const meant = [
    [...findSimilar(group.subcommands, word), ...deeper.filter(({ name }) => name === word)],
    findDescribed(group.subcommands, word),
    findSimilar(deeper, word),
  ].find((found) => found.length > 0);
  if (meant === undefined) return `See: ${formatCommand(group)} --help`;

  return `Did you mean: ${meant.map((command) => formatCommand(descend(command, rest))).join(', or: ')}`;
}

/** Throws USAGE if `words`, which lead to `command`, go on with a subcommand that it lacks. */
export function rejectUnknownCommand(command: Command, words: readonly string[]): void {
  const [word, ...rest] = words.slice(command.path.length);
  if (word === undefined || command.subcommands.length === 0) return;

  const typed = [...command.path, word, ...commandWords(rest)].join(' ');
  throw usageError(`unknown command "${typed}"`, suggestRemedy(command, word.toLowerCase(), rest));
}
