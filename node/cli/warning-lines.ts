/** A node's warnings and notices as terminal text. */
import type { Result } from '../daemon/rpc/schema/methods.ts';
import type { Warning } from '../daemon/rpc/schema/warnings.ts';

/** The measured offset of a node's clock. */
export function offsetText({
  offsetMs,
  peers,
  agreeing,
}: NonNullable<Result<'node_health'>['clock']>): string {
  const offset = `${offsetMs < 0 ? '-' : '+'}${(Math.abs(offsetMs) / 1000).toFixed(1)} s`;
  return `${offset} against ${agreeing} of ${peers} measured ${peers === 1 ? 'peer' : 'peers'}`;
}

export function warningLines({
  warnings = [],
  notices = [],
}: Pick<Result<'node_health'>, 'warnings' | 'notices'>): string[] {
  const linesOf = (level: string, entries: Warning[]) =>
    entries.flatMap(({ code, message, remedy }) => ['', `${level}: ${message} (${code})`, `  ${remedy}`]);
  return [...linesOf('warning', warnings), ...linesOf('note', notices)];
}
