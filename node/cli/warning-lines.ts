/** A node's warnings and notices as terminal text. */
import { buildAttentionList, isAboutMembers } from '../daemon/rpc/attention.ts';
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

function attentionLines(warnings: readonly Warning[]): string[] {
  const list = buildAttentionList(warnings);
  if (list === null) return [];

  return [
    '',
    `warning: ${list.title}`,
    ...list.widespread.flatMap(({ code, message, remedy }) => [`  ${message} (${code})`, `  ${remedy}`]),
    ...list.rows.map(({ id, problems }) => `  ${id}  ${problems.join('; ')}`),
    ...(list.more === null ? [] : [`  ${list.more}`]),
    ...list.causes.map(({ code, remedy }) => `  ${code}: ${remedy}`),
  ];
}

export function warningLines({
  warnings = [],
  notices = [],
}: Pick<Result<'node_health'>, 'warnings' | 'notices'>): string[] {
  const linesOf = (level: string, entries: Warning[]) =>
    entries.flatMap(({ code, message, remedy }) => ['', `${level}: ${message} (${code})`, `  ${remedy}`]);
  const own = warnings.filter((warning) => !isAboutMembers(warning));
  return [...linesOf('warning', own), ...attentionLines(warnings), ...linesOf('note', notices)];
}
