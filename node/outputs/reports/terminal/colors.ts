/** Colours output on a terminal unless NO_COLOR is set; FORCE_COLOR overrides both. */
import pc from 'picocolors';
import { escapeControls } from '../../../platform/util/terminal-text.ts';

type Colors = ReturnType<typeof pc.createColors>;

/** Tells our colours from sequences in a user's text. Terminals ignore an unknown number. */
const MARK = String(1e8 + Math.floor(Math.random() * 1e8));

/** Whether to colour a stream, following no-color.org. A CI log is not a terminal. */
export function wantsColor(
  stream: { isTTY?: boolean },
  env: Readonly<Record<string, string | undefined>>,
  argv: readonly string[],
): boolean {
  if (argv.includes('--no-color')) return false;
  const { NO_COLOR, FORCE_COLOR, TERM } = env;
  if (FORCE_COLOR !== undefined && FORCE_COLOR !== '') return FORCE_COLOR !== '0';
  if (NO_COLOR !== undefined && NO_COLOR !== '') return false;
  return stream.isTTY === true && TERM !== 'dumb';
}

function markStyle(style: Colors['red']): Colors['red'] {
  const [open = '', close = ''] = style(' ').replaceAll('[', `[${MARK};`).split(' ');
  return (text) => open + String(text).replaceAll(close, close + open) + close;
}

/** Text in these colours is written through `toPrintable`. */
export function colorsOf(stream: { isTTY?: boolean }): Colors {
  const colors = pc.createColors(wantsColor(stream, process.env, process.argv));
  const { isColorSupported, ...styles } = colors;
  if (!isColorSupported) return colors;

  return {
    ...colors,
    ...Object.fromEntries(Object.entries(styles).map(([name, style]) => [name, markStyle(style)])),
  };
}

/** Escapes every control character but those of `colorsOf`. */
export const toPrintable = (text: string): string => escapeControls(text, MARK);
