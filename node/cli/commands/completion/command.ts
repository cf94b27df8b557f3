/** `wattmesh completion`: a script for bash or zsh that completes commands, options, and the nodes of the testnet. */
import type { Argv } from 'yargs';
import { currentTestnet } from '../../../../testnet/launcher/locate.ts';
import { findTestnet } from '../../../../testnet/launcher/state.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { findCommand } from '../../command-tree.ts';
import { testnetCommand } from '../testnet/command.ts';

function isFollowedByNode(word: string): boolean {
  const [positional] = findCommand([testnetCommand], ['testnet', word]).positionals;
  return word === '--node' || positional === '<name>' || positional === '[nodes..]';
}

/** Node names of the most recently started testnet; empty if there is none. */
function nodeNames(): string[] {
  try {
    return currentTestnet() === null ? [] : findTestnet(undefined).manifest.nodes.map(({ name }) => name);
  } catch (error) {
    if (error instanceof WattmeshError) return [];
    throw error;
  }
}

/** Candidates after `previous`: node names, or else yargs' defaults. The shell filters them by prefix. */
export function completions(previous: string, current: string, known: readonly string[]): readonly string[] {
  if (!isFollowedByNode(previous) || current.startsWith('-')) return known;
  const names = nodeNames();
  return names.length === 0 ? known : names;
}

export function withCompletion(y: Argv): Argv {
  type Filter = (error: Error | null, known: string[] | undefined) => void;
  const complete = (
    current: string,
    argv: { _: (string | number)[]; node?: unknown },
    filter: (done: Filter) => void,
    done: (words: string[]) => void,
  ): void => {
    filter((_, known = []) => {
      const words = argv._.map(String);
      const previous = current !== '' && words.at(-1) === current ? words.at(-2) : words.at(-1);
      const isNode = 'node' in argv && (argv.node === '' || argv.node === current);
      done([...completions(isNode ? '--node' : (previous ?? ''), current, known)]);
    });
  };
  // yargs' types lack the overload with a filter. Its built-in command is hidden: it would print even on --help.
  const completion = y.completion as unknown as (name: string, text: false, call: typeof complete) => Argv;
  completion.call(y, 'completion-words', false, complete);
  return y.command(
    'completion',
    'Generate a bash or zsh completion script',
    (options) =>
      options
        .example('$0 completion >> ~/.bashrc', 'Enable completion in bash')
        .example('$0 completion > ~/.zfunc/_wattmesh', 'Install for zsh, with ~/.zfunc in fpath'),
    () => {
      y.showCompletionScript();
    },
  );
}
