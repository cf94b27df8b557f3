/** The finding of `wattmesh doctor` about the bugs that the folder's node has met. */

import { join } from 'node:path';
import { BUGS_FILE, type BugEntry, readBugEntries } from '../../../platform/log/bug-record.ts';
import { formatLocalTime } from '../../../platform/time/local-time.ts';
import { countText } from '../../../platform/util/text.ts';
import type { Finding, Place } from './checks.ts';

const describeBug = ({ error, location }: BugEntry): string =>
  location === null ? error : `${error}, at ${location}`;

function describeStop(bug: BugEntry): string {
  const time = `${formatLocalTime(bug.stoppedAtMs!, 'UTC', 'second')} UTC`;
  const place =
    bug.tipHeight === undefined ? 'before it had opened its chain' : `with its tip at block ${bug.tipHeight}`;
  return `a bug stopped the node at ${time}, ${place}: ${describeBug(bug)}`;
}

/** A bug is a failure only while the chain has not passed the tip at which it stopped the node. */
export function checkBugs({ dataDir }: Place): Finding[] {
  const bugs = readBugEntries(dataDir);
  if (bugs.length === 0) return [];

  const path = join(dataDir, BUGS_FILE);
  const stops = bugs
    .filter(({ stoppedAtMs }) => stoppedAtMs !== undefined)
    .sort((a, b) => a.stoppedAtMs! - b.stoppedAtMs!);
  const standing = stops.findLast(({ isPassed }) => !isPassed);
  if (standing !== undefined) {
    const remedy = `start the node again; if it stops again, install the newest release, or report the bug with node.log and ${path}`;
    return [{ name: 'bugs', state: 'bad', detail: describeStop(standing), remedy }];
  }

  const passed = stops.at(-1);
  const detail =
    passed === undefined
      ? `the node has met ${countText(bugs.length, 'bug')}, such as ${describeBug(bugs.at(-1)!)}`
      : `${describeStop(passed)}; the chain has gone on since`;
  return [{ name: 'bugs', state: 'note', detail, remedy: `report it with node.log, then delete ${path}` }];
}
