import { editDistance } from '../platform/util/edit-distance.ts';
/** The command name: up to two leading words, before the first option or value. */
export function commandWords(argv: readonly string[]): string[] {
  const words: string[] = [];
  for (const word of argv.slice(0, 2)) {
    if (!/^[a-z]+(?:-[a-z]+)*$/.test(word)) break;
    words.push(word);
  }
  return words;
}

/** Replaces the word closest to the suggestion `meant`. Without words, returns the suggestion alone. */
export function corrected(words: readonly string[], meant: string): string[] {
  if (words.length === 0) return [meant];
  const distances = words.map((word) => editDistance(word, meant));
  return words.with(distances.indexOf(Math.min(...distances)), meant);
}
