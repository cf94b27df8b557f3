/** Wraps text to the terminal's width. */

// biome-ignore lint/suspicious/noControlCharactersInRegex: colours are control sequences
const COLOR = /\x1b\[[\d;]*m/g;

/** A command runs to its closing quote or the end of its clause. It counts as one word, so that it can be copied. */
const PROGRAM = '(?:npx|wattmesh|docker|curl|python3|sudo|ssh|chmod|chown|mosquitto_[a-z]+) ';
const WORD = new RegExp(`( *)("${PROGRAM}[^"]*"[^ ]*|${PROGRAM}.*?(?:[,;](?= )|$)|[^ ]+)`, 'g');

/** Infinite for a pipe or file, and for a terminal that reports no size. */
export function terminalWidth(stream: { isTTY?: boolean; columns?: number } = process.stdout): number {
  return stream.isTTY && stream.columns ? stream.columns : Number.POSITIVE_INFINITY;
}

export const stripColors = (text: string): string => text.replace(COLOR, '');

/** The columns that a text takes, without its colours. */
export function measureText(text: string): number {
  return stripColors(text).length;
}

/** The narrowest width that `wrapText` can keep. */
export function measureLongestWord(text: string): number {
  return Math.max(0, ...Array.from(text.matchAll(WORD), (match) => measureText(match[2]!)));
}

function wrapLine(line: string, width: number): string[] {
  if (measureText(line) <= width) return [line];
  const indent = ' '.repeat(/^ *(?:- )?/.exec(line)![0].length);

  const lines: string[] = [];
  let current = '';
  for (const [spaced, , word] of line.matchAll(WORD)) {
    if (current === '' || measureText(current + spaced) <= width) {
      current += spaced;
    } else {
      lines.push(current);
      current = indent + word;
    }
  }

  return [...lines, current];
}

/** Breaks lines between words and keeps their indentation. A word, path or command that is too long stays whole. */
export function wrapText(text: string, width: number): string[] {
  return text.split('\n').flatMap((line) => wrapLine(line, width));
}
