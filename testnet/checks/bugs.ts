/** Fails a testnet in which a node met a bug of this program, whether the node went on, exited or was restarted. */
import { type Check, concludeCheck } from '../../node/outputs/reports/chain/check.ts';
import { type Bug, identifyBug } from '../../node/platform/log/bug-record.ts';
import { listNames } from '../../node/platform/util/list-names.ts';
import { countText } from '../../node/platform/util/text.ts';
import { listActivities, type RunRecords } from './records.ts';

const NO_BUG = 'no node met a bug';

/** What the folder of a local node shows. */
export interface NodeFailures {
  name: string;
  bugs: Bug[];
  /** How it exited by itself, to follow its name. */
  exit?: string | undefined;
}

type Sources = Pick<RunRecords, 'nodes' | 'absent'> & { failures?: readonly NodeFailures[] | undefined };

/** Names the first bug and its nodes, and counts the other bugs. */
function describeBugs(found: readonly (Bug & { name: string })[]): string {
  const first = found[0]!;
  const names = new Set(
    found.filter((bug) => identifyBug(bug) === identifyBug(first)).map(({ name }) => name),
  );
  const others = new Set(found.map(identifyBug)).size - 1;

  const place = first.location === null ? '' : `, at ${first.location}`;
  const more = others > 0 ? `; ${countText(others, 'other bug')} in the nodes' bugs.json` : '';
  return `${listNames([...names].sort())}: ${first.error}${place} (${first.context})${more}`;
}

export function checkBugs(sources: Sources): Check {
  const served = listActivities(sources).flatMap(({ node: { name }, activity: { bugs } }) =>
    bugs === undefined ? [] : { name, bugs },
  );
  const found = [...served, ...(sources.failures ?? [])].flatMap(({ name, bugs }) =>
    bugs.map((bug) => ({ ...bug, name })),
  );

  return concludeCheck(NO_BUG, {
    observed: served.length,
    evidence: countText(served.length, 'node'),
    failure: found.length > 0 && describeBugs(found),
    nodes: found.map(({ name }) => name),
    skip: 'no node serves its list of bugs',
  });
}

/** Skips the other checks of a run that a bug has cut short, since they would only report the missing node and steps. */
export function skipAfterCrash(checks: Check[], crashed: readonly string[]): Check[] {
  const bug = checks.find(({ name, status }) => name === NO_BUG && status === 'failed');
  if (crashed.length === 0 || bug === undefined) return checks;

  const skip = `the run ended when ${listNames(crashed)} exited`;
  return checks.map((check) =>
    check === bug ? { ...bug, detail: `${bug.detail}; ${skip}` } : concludeCheck(check.name, { skip }),
  );
}
