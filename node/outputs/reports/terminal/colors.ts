/** Colours output on a terminal unless NO_COLOR is set; FORCE_COLOR overrides both. */
import pc from 'picocolors';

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

export function colorsOf(stream: { isTTY?: boolean }): ReturnType<typeof pc.createColors> {
  return pc.createColors(wantsColor(stream, process.env, process.argv));
}
