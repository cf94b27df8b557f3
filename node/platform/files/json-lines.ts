/** Parses lines of JSON, of which a crash or a disk may have damaged any. */

/** `accept` checks a line's value, and returns its entry, or undefined if it has the wrong shape. */
export function parseJsonLines<Entry>(
  lines: readonly string[],
  accept: (value: unknown) => Entry | undefined,
): { entries: Entry[]; damagedLines: number } {
  const entries = lines.flatMap((line) => {
    try {
      return accept(JSON.parse(line)) ?? [];
    } catch (error) {
      if (error instanceof SyntaxError) return [];
      throw error;
    }
  });
  return { entries, damagedLines: lines.length - entries.length };
}
