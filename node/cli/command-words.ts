import { editDistance } from '../util/edit-distance.ts';
/** The words of the command line up to the first option or value: the command that was meant. */
export function commandWords(argv: readonly string[]): string[] {
  const words: string[] = [];
  for (const word of argv.slice(0, 2)) {
    if (!/^[a-z]+(?:-[a-z]+)*$/.test(word)) break;
    words.push(word);
  }
  return words;
}

/** The words with the one that was misspelt put right; what was not a word at all is what was meant. */
export function corrected(words: readonly string[], meant: string): string[] {
  if (words.length === 0) return [meant];
  const distances = words.map((word) => editDistance(word, meant));
  return words.with(distances.indexOf(Math.min(...distances)), meant);
}
