/** The result of one check of a simulation, a testnet or a chaos scenario. */
import { WattmeshError } from '../../../platform/util/errors.ts';

/**
 * `passed` rests on at least one observation, and `failed` on a counter-example. `skipped`: the run gave the check nothing
 * to observe. `inconclusive`: evidence should exist, but could not be read.
 */
export type CheckStatus = 'passed' | 'failed' | 'skipped' | 'inconclusive';

export interface Check {
  name: string;
  /** False if it failed or is inconclusive. */
  ok: boolean;
  status: CheckStatus;
  /** The evidence, the counter-example, or why there is neither. */
  detail: string;
  /** Where it failed, if the failure has a place. */
  nodes?: readonly string[];
  heights?: readonly number[];
}

/** An empty text or false: there is none. */
type Reason = string | false | undefined;

export interface Findings extends Pick<Check, 'nodes' | 'heights'> {
  /** The number of observations, and what they showed. */
  observed?: number;
  evidence?: string;
  /** A counter-example. */
  failure?: Reason;
  /** What could not be read. */
  unread?: Reason;
  /** Why the run may have nothing to observe. Without it, a check with no observation is inconclusive. */
  skip?: Reason;
}

export function concludeCheck(name: string, findings: Findings): Check {
  const { observed = 0, evidence = '', failure, unread, skip, nodes = [], heights = [] } = findings;
  const place = nodes.length > 0 && { nodes: [...new Set(nodes)], heights: [...new Set(heights)] };

  if (failure) return { name, ok: false, status: 'failed', detail: failure, ...place };
  if (unread) return { name, ok: false, status: 'inconclusive', detail: unread };
  if (observed > 0) return { name, ok: true, status: 'passed', detail: evidence };
  if (skip) return { name, ok: true, status: 'skipped', detail: skip };
  return { name, ok: false, status: 'inconclusive', detail: 'nothing was observed' };
}

/** A check of one observation, which `detail` describes either way. */
export function checkThat(name: string, holds: boolean, detail: string): Check {
  return concludeCheck(name, { observed: 1, evidence: detail, failure: !holds && detail });
}

export function combineStatuses(checks: readonly Check[]): Exclude<CheckStatus, 'skipped'> {
  if (checks.some(({ status }) => status === 'failed')) return 'failed';
  return checks.every(({ ok }) => ok) ? 'passed' : 'inconclusive';
}

/** Such as "all 19 passed" or "17 passed, 1 failed, 1 skipped". */
export function countChecks(checks: readonly Check[]): string {
  const statuses = checks.map(({ status }) => status);
  if (statuses.every((status) => status === 'passed')) return `all ${checks.length} passed`;

  const counts = ['passed', 'failed', 'inconclusive', 'skipped'].flatMap((status) => {
    const count = statuses.filter((each) => each === status).length;
    return count === 0 ? [] : `${count} ${status}`;
  });
  return counts.join(', ');
}

/** The names that are no sentence, and so cannot follow "whether". */
const SENTENCES: readonly (readonly [RegExp, string])[] = [
  [/^same /, 'the nodes have the same '],
  [/^no more stale /, 'there are no more stale '],
  [/^every block executed /, 'every block is executed '],
  [/ settled and final$/, ' is settled and final'],
  [/ withstands: /, ' withstands '],
];

/** A check's name states what should hold, so by itself it would read as the finding. */
function formatSkipped({ name, detail }: Check): string {
  const sentence = SENTENCES.reduce((text, [pattern, words]) => text.replace(pattern, words), name);
  return `Not checked: whether ${sentence} (${detail})`;
}

/** More checks than this that were skipped for one reason, such as a crash, share a line. */
const MAX_ALIKE = 3;

/** One line for each skipped check. */
export function listUnchecked(checks: readonly Check[]): string[] {
  const skipped = checks.filter(({ status }) => status === 'skipped');

  return skipped.flatMap((check) => {
    const alike = skipped.filter(({ detail }) => detail === check.detail);
    if (alike.length <= MAX_ALIKE) return formatSkipped(check);
    return check === alike[0] ? `Not checked: ${alike.length} checks (${check.detail})` : [];
  });
}

const LABELS = { passed: 'ok    ', failed: 'FAILED', inconclusive: 'INCONCLUSIVE' };

export function formatCheck(check: Check): string {
  const { status, name, detail } = check;
  return `  ${status === 'skipped' ? formatSkipped(check) : `${LABELS[status]} ${name}: ${detail}`}`;
}

/** Merges the checks that are inconclusive for one reason, such as a node that has exited. */
export function mergeInconclusive(checks: readonly Check[]): Check[] {
  return checks.flatMap((check) => {
    const alike = checks.filter(({ status, detail }) => status === 'inconclusive' && detail === check.detail);
    if (check.status !== 'inconclusive' || alike.length === 1) return check;
    return check === alike[0] ? { ...check, name: `${alike.length} checks` } : [];
  });
}

/** Throws CHECK_FAILED, which lists the checks that failed or are inconclusive. */
export function requirePassed(checks: readonly Check[], remedy: string): void {
  const failures = checks.filter(({ ok }) => !ok).map(({ name, detail }) => `${name}: ${detail}`);
  if (failures.length > 0)
    throw new WattmeshError({ code: 'CHECK_FAILED', message: failures.join('; '), remedy });
}
