/**
 * Finds the entries of `fileChoices` that release 0.12.0 printed at a solar stop. They have just two keys, a file pattern
 * and columns, so they reach every meter in those files, and lack a tariff that was empty when they were saved.
 */
import { isDraw, isSiblingPart } from './directions.ts';
import type { Column, FilePart } from './file.ts';
import { isZero } from './relations.ts';
import { type Channel, isDrawn, type MeterlessEntry } from './series.ts';

const listNames = (columns: readonly Column[]): string[] => [...new Set(columns.map(({ name }) => name))];

/** The entry that gives `chosen` their channel, if their headings call them a draw. */
function findEntry(part: FilePart, channel: Channel, chosen: readonly Column[]): MeterlessEntry | undefined {
  const { file, options, byName } = part;
  const key = `${channel}Column` as const;
  const entry = byName.findLast((choice) => choice[key] !== undefined && choice[key] === options[key]);
  if (entry === undefined || Object.keys(entry).length !== 2) return undefined;

  const headed = chosen.map(({ index }) => file.columns[index]!);
  const [first] = headed;
  if (first === undefined || !headed.every(isDraw)) return undefined;

  // Beside an export, even a tariff of zeros makes the meter seem to have two directions.
  const columns = listNames(headed);
  const omitted = file.columns
    .filter((own) => own.meter === first.meter && !own.isMarked && !columns.includes(own.name))
    .filter((own) => isSiblingPart(file, own, first) && (channel === 'export' || !isZero(own)));

  return { text: JSON.stringify(entry), channel, columns, omitted: listNames(omitted) };
}

/** A meter's own answer outranks such an entry, but does not bring back the tariffs that it omits. */
export function findMeterlessEntry(part: FilePart): MeterlessEntry | undefined {
  const { channel, columns, opposite, isConfirmed } = part;
  if (channel === 'pv') return undefined;

  const own = findEntry(part, channel, columns);
  const turned = isDrawn(channel) ? findEntry(part, 'export', opposite) : undefined;
  const incomplete = [own, turned].find((entry) => entry !== undefined && entry.omitted.length > 0);

  return incomplete ?? (isConfirmed ? undefined : own);
}
