/** A node's warnings and notices as terminal text. */
import type { Result } from '../rpc/schema/methods.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

export function warningLines({
  warnings = [],
  notices = [],
}: Pick<Result<'node_health'>, 'warnings' | 'notices'>): string[] {
  const linesOf = (level: string, entries: Warning[]) =>
    entries.flatMap(({ code, message, remedy }) => ['', `${level}: ${message} (${code})`, `  ${remedy}`]);
  return [...linesOf('warning', warnings), ...linesOf('note', notices)];
}
