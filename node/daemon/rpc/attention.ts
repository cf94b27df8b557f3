/** The regulator's list of the members that need attention. It consists of the warnings that carry `members`. */
import type { Warning } from './schema/warnings.ts';

/** More would push the remedies off the screen. */
const MAX_ROWS = 15;
/** Two homes that have a problem together need not share a cause. */
const MIN_WIDESPREAD = 3;

export interface AttentionList {
  readonly title: string;
  /** Problems of most homes, which are stated once instead of in rows. */
  readonly widespread: readonly Warning[];
  /** One for each member, with all of its other problems. */
  readonly rows: readonly { id: string; problems: string[] }[];
  /** Stands for the rows that were left out; null if all are shown. */
  readonly more: string | null;
  /** The warnings behind the rows, for their remedies. */
  readonly causes: readonly Warning[];
}

export const isAboutMembers = ({ members }: Warning): boolean => members !== undefined;

/** Whether a problem of `count` homes is one of most homes, and so is likely to have one cause. */
export const isMost = (count: number, homes: number): boolean => count >= MIN_WIDESPREAD && 2 * count > homes;

/** Counts a member with several problems once. */
export function countListedMembers(warnings: readonly Warning[]): number {
  return new Set(warnings.flatMap(({ members = [] }) => members.map(({ id }) => id))).size;
}

/** Null if nobody needs attention. */
export function buildAttentionList(warnings: readonly Warning[]): AttentionList | null {
  const count = countListedMembers(warnings);
  if (count === 0) return null;

  const causes = warnings.filter((warning) => isAboutMembers(warning) && !warning.isWidespread);
  const problems = new Map<string, string[]>();
  for (const { id, problem } of causes.flatMap(({ members = [] }) => members)) {
    problems.set(id, [...(problems.get(id) ?? []), problem]);
  }

  const shown = [...problems.keys()].slice(0, MAX_ROWS).sort();
  const hidden = problems.size - shown.length;
  return {
    title: count === 1 ? '1 member needs attention' : `${count} members need attention`,
    widespread: warnings.filter(({ isWidespread }) => isWidespread),
    rows: shown.map((id) => ({ id, problems: problems.get(id)! })),
    more: hidden === 0 ? null : `and ${hidden} more; see all with: wattmesh member list`,
    causes,
  };
}

/** Whether two warnings state one condition. Their messages change with every step, so those are not compared. */
export function isSameCondition(a: Warning, b: Warning): boolean {
  const name = ({ members = [], isWidespread }: Warning) =>
    isWidespread ? 'most' : members.map(({ id }) => id).join();
  return a.code === b.code && a.remedy === b.remedy && name(a) === name(b);
}
