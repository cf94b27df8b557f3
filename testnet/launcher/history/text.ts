/** A history in words, for the terminal and for a chaos report. */
import { formatTimeOfDay, localDateAt } from '../../../node/platform/time/local-time.ts';
import { countText } from '../../../node/platform/util/text.ts';
import type { TestnetEvent, TestnetHistory } from './events.ts';
import { formatNames } from './names.ts';

/** A longer list of nodes moves behind the event, so that it does not widen every line. */
const MAX_NODES_WIDTH = 24;
/** An event that took longer to reach all its nodes also gets its end. */
const NOTED_SPREAD_MS = 5000;

const formatDate = (atMs: number): string => localDateAt(atMs, 'UTC');
const formatClock = (atMs: number): string => formatTimeOfDay(atMs, 'UTC', 'second');

/** The time, the nodes and the rest of an event. */
export function formatEvent({ atMs, lastAtMs, nodes, text }: TestnetEvent): [string, string, string] {
  const names = formatNames(nodes);
  const rest = lastAtMs - atMs < NOTED_SPREAD_MS ? text : `${text} (the last at ${formatClock(lastAtMs)})`;
  if (names.length <= MAX_NODES_WIDTH) return [formatClock(atMs), names, rest];
  return [formatClock(atMs), `${nodes.length} nodes`, `${rest}; on ${names}`];
}

export const describeClock = (atMs: number): string => `${formatDate(atMs)}, chain time in UTC`;

/** Null if nothing was left out. */
export function describeOmitted({
  blocks,
  agentTransactions,
  races,
}: TestnetHistory['omitted']): string | null {
  const parts = [
    ...(blocks > 0 ? [countText(blocks, 'block')] : []),
    ...(agentTransactions > 0 ? [`${countText(agentTransactions, 'transaction')} of agents`] : []),
    ...(races > 0 ? [`${countText(races, 'race')} of one block`] : []),
  ];
  return parts.length === 0 ? null : `Not shown: ${parts.join(', ')}.`;
}

/** One line for each event, under a heading for each day. */
export function formatEvents(events: readonly TestnetEvent[]): string[] {
  const rows = events.map(formatEvent);
  const width = rows.reduce((widest, [, nodes]) => Math.max(widest, nodes.length), 0);

  return rows.flatMap(([time, nodes, text], i) => {
    const { atMs } = events[i]!;
    const line = `${time}  ${nodes.padEnd(width)}  ${text}`;
    return i > 0 && formatDate(events[i - 1]!.atMs) === formatDate(atMs) ? line : [describeClock(atMs), line];
  });
}
