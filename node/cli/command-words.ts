/** The command name: up to two leading words, before the first option or value. */
export function commandWords(argv: readonly string[]): string[] {
  const words: string[] = [];
  for (const word of argv.slice(0, 2)) {
    if (!/^[a-z]+(?:-[a-z]+)*$/.test(word)) break;
    words.push(word);
  }
  return words;
}
