/** Finds a passage in a page, and rewrites its figures. A passage is the page's text with `#` for each figure. */

const FIGURE = String.raw`([+-]?\d+(?:[, ]\d{3})*(?:\.\d+)?)`;

/** Throws unless the page has the passage exactly once. */
export function findPassage(markdown: string, passage: string): RegExpExecArray {
  const pattern = passage.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&').replaceAll('#', FIGURE);
  const matches = [...markdown.matchAll(new RegExp(pattern, 'g'))];
  if (matches.length !== 1) {
    throw new Error(
      `the page has "${passage}" ${matches.length} times, not once; adapt it in scripts/tutorials/figures`,
    );
  }
  return matches[0]!;
}

/** The page decides the decimals, the thousands separator and the plus sign. */
function formatLike(shown: string, value: number): string {
  const decimals = shown.split('.')[1]?.length ?? 0;
  const text = value.toLocaleString('en-US', {
    minimumFractionDigits: decimals,
    maximumFractionDigits: decimals,
    signDisplay: shown.startsWith('+') ? 'exceptZero' : 'negative',
  });
  return shown.includes(' ') ? text.replaceAll(',', ' ') : text;
}

export function fillPassage(markdown: string, passage: string, values: readonly number[]): string {
  const match = findPassage(markdown, passage);
  const [text, ...shown] = match;
  if (values.length !== shown.length || !values.every(Number.isFinite))
    throw new Error(`"${passage}" needs ${shown.length} figures, but the run gave [${values.join(', ')}]`);

  const figures = values.map((value, i) => formatLike(shown[i]!, value));
  const filled = passage.replaceAll('#', () => figures.shift()!);
  return markdown.slice(0, match.index) + filled + markdown.slice(match.index + text.length);
}
