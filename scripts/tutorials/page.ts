/** Reads the steps of a tutorial from its Markdown, and compares shown output with real output. */

/** Offsets in the page of a block's text, without its fences. */
export interface Span {
  start: number;
  end: number;
}

/** A `text` block: lines of the real output, in order. Others may be left out, and `...` can say so. */
export interface Shown extends Span {
  lines: string[];
  /** `text varies`: the figures depend on mining or time, so only the words are compared. */
  varies: boolean;
}

export type Step =
  /**
   * An `sh` block. `sh repeat` is run again until it prints what is shown, as a reader would wait. `sh background` is one
   * command that runs until the tutorial ends. A block of any language marked `file=NAME` is saved as that file.
   */
  { kind: 'run'; script: string; repeats: boolean; shown?: Shown } | { kind: 'picture'; name: string };

const BLOCK_OR_PICTURE = /^```(?<info>[^\n]*)\n(?<text>.*?)^```$|\.\.\/images\/(?<picture>[\w.-]+)/dgms;

export function readSteps(markdown: string): Step[] {
  const steps: Step[] = [];
  for (const { groups, indices } of markdown.matchAll(BLOCK_OR_PICTURE)) {
    const { info = '', text = '', picture } = groups!;
    const file = /^\w+ file=(\S+)$/.exec(info)?.[1];
    const previous = steps.at(-1);

    if (picture !== undefined) {
      steps.push({ kind: 'picture', name: picture });
    } else if (file !== undefined) {
      steps.push({
        kind: 'run',
        script: `cat > ${file} <<'END_OF_FILE'\n${text}END_OF_FILE\n`,
        repeats: false,
      });
    } else if (info === 'sh background') {
      // npx would not pass on the signal that ends the command.
      const script = `${text.replace(/^npx /, '').trimEnd()} >> background.log 2>&1 &\n`;
      steps.push({ kind: 'run', script, repeats: false });
    } else if (info === 'sh' || info === 'sh repeat') {
      steps.push({ kind: 'run', script: text, repeats: info !== 'sh' });
    } else if (/^text( varies)?$/.test(info) && previous?.kind === 'run' && !previous.shown) {
      const [start, end] = indices!.groups!.text!;
      previous.shown = { start, end, lines: splitLines(text), varies: info !== 'text' };
    } else {
      throw new Error(`this block is neither a command, its output nor a file:\n${text}`);
    }
  }
  return steps;
}

function splitLines(text: string): string[] {
  return text === '' ? [] : text.trimEnd().split(/ *\n/);
}

/** The line's words. Each run of figures, ids, times and node names becomes one `#`, and what it counts is singular. */
function maskFigures(line: string): string {
  return line
    .replace(/\S*\d\S*/g, '#')
    .replace(/\s+/g, ' ')
    .replace(/#( #)+/g, '#')
    .replace(/(# \w+)s\b/g, '$1')
    .trim();
}

/** Invoice numbers begin with the year of issue. */
function maskInvoiceYear(line: string): string {
  return line.replace(/\b\d{4}(?=-\d{5}\b)/g, '#');
}

/**
 * Finds the real line for each shown one; an empty block takes them all. `missing` is the first line that has none.
 * With `exact`, the figures must agree too.
 */
export function matchOutput(
  shown: readonly string[],
  output: string,
  exact: boolean,
): { lines: string[] } | { missing: string } {
  let rest = splitLines(output);
  if (shown.length === 0) return { lines: rest };

  const mask = exact ? maskInvoiceYear : maskFigures;
  const lines: string[] = [];
  for (const line of shown) {
    if (line === '' || line === '...') {
      lines.push(line);
      continue;
    }

    const index = rest.findIndex((real) => mask(real) === mask(line));
    if (index < 0) return { missing: line };
    lines.push(rest[index]!);
    rest = rest.slice(index + 1);
  }
  return { lines };
}
