/**
 * Finds the entries of `fileChoices` that direct columns without naming a meter or a layout, such as
 * `{ files: "roof-*.csv", exportColumn: "Import HT" }`. They reach every meter in those files, and may lack a tariff that
 * was empty when they were saved. Release 0.12.0 printed them for an import that follows the sun.
 */
import type { FileChoice } from './choices.ts';
import { isDraw, isSiblingPart } from './directions.ts';
import type { Column, FilePart } from './file.ts';
import { isZero } from './relations.ts';
import { CHANNELS, type Channel, isDrawn, type MeterlessEntry } from './series.ts';

const listNames = (columns: readonly Column[]): string[] => [...new Set(columns.map(({ name }) => name))];

/** Gives columns the roles that their headings state. */
const restoreRoles = ({ file }: FilePart, columns: readonly Column[]): Column[] =>
  columns.map(({ index }) => file.columns[index]!);

/** Lists the tariffs or phases of a column's flow that hold energy. */
function listSiblings({ file }: FilePart, column: Column): Column[] {
  const counts = (own: Column) => own.meter === column.meter && !own.isMarked && !isZero(own);
  return file.columns.filter((own) => isSiblingPart(file, own, column) && counts(own));
}

/**
 * Lists the columns that stay imports when an entry turns others into an export, such as "Import NT" beside a turned
 * "Import HT". A column of zeros counts too, because it gives the meter a second direction.
 */
function listUnturned(part: FilePart): Column[] {
  const draws = isDrawn(part.channel) ? part.columns : part.opposite;
  return restoreRoles(part, draws).filter(isDraw);
}

function namesBothDirections(entry: FileChoice): boolean {
  const named = CHANNELS.filter((channel) => entry[`${channel}Column`] !== undefined);
  return named.some(isDrawn) && !named.every(isDrawn);
}

/** Finds the entry that gives `chosen` their channel, if their headings call them a draw. */
function findEntry(part: FilePart, channel: Channel, chosen: readonly Column[]): MeterlessEntry | undefined {
  const key = `${channel}Column` as const;
  const entry = part.byName.findLast(
    (choice) => choice[key] !== undefined && choice[key] === part.options[key],
  );
  if (entry === undefined || entry.meter !== undefined || namesBothDirections(entry)) return undefined;

  const headed = restoreRoles(part, chosen);
  if (headed.length === 0 || !headed.every(isDraw)) return undefined;

  const columns = listNames(headed);
  const related = channel === 'export' ? listUnturned(part) : listSiblings(part, headed[0]!);
  const omitted = listNames(related).filter((name) => !columns.includes(name));
  const hasOtherOptions = Object.keys(entry).some((own) => own !== 'files' && own !== key);
  return { text: JSON.stringify(entry), hasOtherOptions, channel, columns, omitted };
}

/** Finds such an entry for a part. The meter's own answer settles it, unless the entry also omits columns. */
export function findMeterlessEntry(part: FilePart): MeterlessEntry | undefined {
  const { channel, columns, opposite, isConfirmed } = part;
  if (channel === 'pv') return undefined;

  const own = findEntry(part, channel, columns);
  const turned = isDrawn(channel) ? findEntry(part, 'export', opposite) : undefined;
  const incomplete = [own, turned].find((entry) => entry !== undefined && entry.omitted.length > 0);

  return incomplete ?? (isConfirmed ? undefined : own);
}
