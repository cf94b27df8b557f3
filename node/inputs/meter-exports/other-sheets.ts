/** Compares the sheet of a meter export that is read with the workbook's other sheets. */
import { HOUR_MS } from '../../platform/util/time.ts';
import { attempt, type Grid, TableError } from '../tables/table.ts';
import { describeUnreadSheets } from '../tables/unread.ts';
import { isFeed } from './directions.ts';
import type { Column, ProfileFile } from './file.ts';

const isCoarse = ({ timeline: { startMs, endMs } }: Column): boolean =>
  startMs.every((ms, i) => endMs[i]! - ms > HOUR_MS);

/** Whether `fine` has energy of the same direction and time as `coarse`, in short intervals. */
function refines(fine: Column, coarse: Column): boolean {
  const { startMs, endMs } = coarse.timeline;
  const fromMs = Math.min(startMs[0]!, startMs.at(-1)!);
  const toMs = Math.max(endMs[0]!, endMs.at(-1)!);

  return (
    ![fine.role, coarse.role].includes('other') &&
    isFeed(fine) === isFeed(coarse) &&
    !isCoarse(fine) &&
    fine.timeline.startMs.some((ms) => ms >= fromMs && ms < toMs)
  );
}

/** The sheets that would have been read if they came first. */
export function listRivalSheets({ sheets }: Grid): string[] {
  if (sheets === undefined || sheets.isDefault) return [];
  return sheets.listUnread().flatMap(({ name, isVisible }) => (isVisible ? name : []));
}

/** Names the other sheets with readings, and one for which day or month totals would stand in. */
export function compareSheets(
  file: ProfileFile,
  grid: Grid,
  parseSheet: (name: string) => ProfileFile,
): ProfileFile {
  const isFiner = (name: string) => {
    // The notice names a sheet that cannot be read.
    const other = attempt(() => parseSheet(name));
    if (other instanceof TableError) return false;
    return other.columns.some((fine) => file.columns.some((own) => refines(fine, own)));
  };
  const finer = file.columns.every(isCoarse) ? listRivalSheets(grid).find(isFiner) : undefined;

  const remedy = 'to read a sheet, choose it with the option "sheet" or save it as a file of its own';
  return {
    ...file,
    finerSheet:
      finer &&
      `sheet "${grid.sheets!.name}" has intervals longer than an hour, and "${finer}" has shorter ones`,
    notices: [...describeUnreadSheets(grid, remedy), ...file.notices],
  };
}
