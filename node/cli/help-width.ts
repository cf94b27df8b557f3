/**
 * Replaces `string-width` in the bundles, where yargs lays out help with it. That package builds emoji and grapheme
 * tables at every start; the help is plain text with one column per character.
 */
export default function countColumns(text: string): number {
  return text.length;
}
