/** The words of the command line up to the first option or value: the command that was meant. */
export function commandWords(argv: readonly string[]): string[] {
  const words: string[] = [];
  for (const word of argv.slice(0, 2)) {
    if (!/^[a-z]+(?:-[a-z]+)*$/.test(word)) break;
    words.push(word);
  }
  return words;
}

/** Letters to put in, take out or change until one word is the other (Levenshtein 1966). */
function editDistance(one: string, other: string): number {
  let row = Array.from({ length: other.length + 1 }, (_, i) => i);
  for (let i = 1; i <= one.length; i++) {
    const next = [i];
    for (let j = 1; j <= other.length; j++) {
      const change = row[j - 1]! + (one[i - 1] === other[j - 1] ? 0 : 1);
      next.push(Math.min(change, row[j]! + 1, next[j - 1]! + 1));
    }
    row = next;
  }
  return row[other.length]!;
}

/** The words with the one that was misspelt put right; what was not a word at all is what was meant. */
export function corrected(words: readonly string[], meant: string): string[] {
  if (words.length === 0) return [meant];
  const distances = words.map((word) => editDistance(word, meant));
  return words.with(distances.indexOf(Math.min(...distances)), meant);
}
