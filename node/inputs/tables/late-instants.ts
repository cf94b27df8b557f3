/** Places a repeated autumn hour that is stamped late, in a table of Unix times or of times with UTC offsets. */
import { offsetMsAt, wallClockResolver } from '../../platform/time/time-zone.ts';
import { MINUTE_MS, QUARTER_MS } from '../../platform/util/time.ts';
import { findLateRepeats } from './clock-changes.ts';
import { type Row, TableError } from './table.ts';
import type { DateOrder, TimeCell } from './timestamps.ts';

/** Such a table need not name its zone. These change their clocks at one instant. */
const EUROPEAN_ZONES = ['Europe/Brussels', 'Europe/Lisbon', 'Europe/Helsinki'];

interface PlacedCells {
  readonly cells: readonly TimeCell[];
  /** Indexes of the rows that have another time now. */
  readonly moved: readonly number[];
  readonly notice?: string;
}

/**
 * By row, the instants of each late row and of its twin. The exporter converted their local time to either of its two
 * instants. Empty unless every late row has exactly one twin.
 */
function pairRepeats(instants: readonly number[], timeZone: string): Map<number, number> {
  const walls = instants.map((ms) => ms + offsetMsAt(ms, timeZone));
  const resolve = wallClockResolver(timeZone);
  const placed = new Map<number, number>();

  for (const [late, delayMs] of findLateRepeats(walls, timeZone)) {
    const wallMs = walls[late]! - delayMs;
    const [firstMs, secondMs] = resolve(wallMs);
    const twin = walls.indexOf(wallMs);
    if (secondMs === undefined || placed.has(twin) || twin !== walls.lastIndexOf(wallMs)) return new Map();

    placed.set(twin, firstMs!).set(late, secondMs);
  }
  return placed;
}

/** Other tables keep their cells. Throws TableError if the times prove to be local, and `timeZone` is not theirs. */
export function placeLateInstants(
  rows: readonly Row[],
  cells: readonly TimeCell[],
  order: DateOrder,
  timeZone: string | undefined,
): PlacedCells {
  const unchanged = { cells, moved: [] };
  if (cells.some(({ start }) => start.offsetMs === undefined)) return unchanged;

  const instants = cells.map(({ start }) => start.date![order] + start.timeMs! - start.offsetMs!);
  const late = instants.findIndex((ms) => ms % QUARTER_MS !== 0);
  if (late < 0 || instants.some((ms) => ms % QUARTER_MS > MINUTE_MS)) return unchanged;

  const zones = timeZone === undefined ? EUROPEAN_ZONES : [timeZone, ...EUROPEAN_ZONES];
  for (const zone of zones.slice(0, 2)) {
    const placed = pairRepeats(instants, zone);
    if (placed.size === 0) continue;

    const move = ({ start }: TimeCell, byMs: number) => ({
      start: { ...start, timeMs: start.timeMs! + byMs },
    });
    return {
      cells: cells.map((cell, i) => (placed.has(i) ? move(cell, placed.get(i)! - instants[i]!) : cell)),
      moved: [...placed.keys()].filter((i) => placed.get(i) !== instants[i]),
    };
  }

  // UTC repeats no hour, so an exporter that needed a further one wrote local times as if they were UTC.
  const localZone = zones.find((zone) => findLateRepeats(instants, zone).size > 0);
  if (localZone === undefined || cells.some(({ start }) => start.offsetMs !== 0)) return unchanged;

  const notice = 'the times repeat the hour of a clock change, so they are local times and not UTC';
  if (localZone !== timeZone)
    throw new TableError(rows[late]!.line, notice, `set their time zone, such as ${localZone},`, 'timeZone');

  return {
    cells: cells.map(({ start: { offsetMs, ...start }, end }) => ({ start, end })),
    moved: [],
    notice,
  };
}
