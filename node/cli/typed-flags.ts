/** Tells under which of its names an option was typed. yargs gives all of them the value. */
import type { Argv } from 'yargs';

const wordsByParser = new WeakMap<Argv, readonly string[]>();

export function recordTypedWords(parser: Argv, words: readonly string[]): void {
  wordsByParser.set(parser, words);
}

export function wasTyped(parser: Argv, flag: string): boolean {
  return (wordsByParser.get(parser) ?? []).some((word) => word.split('=')[0] === `--${flag}`);
}
