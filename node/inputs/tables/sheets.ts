/** Chooses the sheet of a workbook, whatever its format. */
import { hasDatedRows, isMarked } from './layout.ts';
import { type Grid, listOf, type Sheet, TableError } from './table.ts';
import { HEADING_ROWS, holdsData, type IsHeading } from './unread.ts';

export interface SheetChoice {
  /** The user's choice, which must exist. */
  readonly sheet?: string | undefined;
  /** Used if it exists; otherwise the first visible sheet with dated rows is. */
  readonly defaultSheet?: string;
  /** Matches the sheets that a publisher puts beside `defaultSheet`. They are not named as unread. */
  readonly companions?: RegExp;
  /** For a table that need not have dates: its headings show the sheet, or the separator of a CSV file. */
  readonly isHeading?: IsHeading;
  /** Like `isHeading`, but the headings choose a sheet only if none has dates. */
  readonly isListHeading?: IsHeading;
}

function readSheet(sheet: Sheet, all: readonly Sheet[]): Grid {
  const among = all.length > 1 ? ` of ${all.length}` : '';
  return { rows: sheet.readRows(), description: `workbook, sheet "${sheet.name}"${among}` };
}

/** Adds the sheets that are left unread by a choice which the user did not make. */
function withUnread(grid: Grid, chosen: Sheet, all: readonly Sheet[], choice: SheetChoice): Grid {
  const isDefault = chosen.name.toLowerCase() === choice.defaultSheet?.toLowerCase();
  const isCompanion = ({ name }: Sheet) => isDefault && choice.companions?.test(name);

  // If the chosen sheet has a # too, it may only number the sheets.
  const isIgnored = (sheet: Sheet) => isMarked(sheet.name) && !isMarked(chosen.name);
  const others = all.filter((sheet) => sheet !== chosen && !isCompanion(sheet) && !isIgnored(sheet));

  let unread: Sheet[] | undefined;
  const listUnread = () => {
    unread ??= others.filter((sheet) =>
      holdsData(sheet, grid.rows, choice.isHeading ?? choice.isListHeading),
    );
    return unread;
  };
  return { ...grid, sheets: { name: chosen.name, isDefault, listUnread } };
}

function findByHeadings(sheets: readonly Sheet[], { isHeading, defaultSheet }: SheetChoice): Sheet {
  const counts = sheets.map((sheet) => {
    const rows = sheet.readRows().slice(0, HEADING_ROWS);
    return Math.max(0, ...rows.map(({ cells }) => cells.filter(isHeading!).length));
  });

  const most = Math.max(...counts);
  const rivals = sheets.filter((_, i) => counts[i] === most);
  if (rivals.length === 1 || most === 0) return rivals[0]!;
  throw new TableError(
    0,
    `the sheets ${listOf(rivals.map(({ name }) => name))} are alike`,
    `put all rows on one sheet, and name it "${defaultSheet}"`,
  );
}

export function chooseSheet(sheets: readonly Sheet[], choice: SheetChoice): Grid {
  const take = (sheet: Sheet, grid = readSheet(sheet, sheets)) => withUnread(grid, sheet, sheets, choice);

  const wanted = (choice.sheet ?? choice.defaultSheet)?.toLowerCase();
  const named = sheets.find(({ name }) => name.toLowerCase() === wanted);
  if (named !== undefined) return choice.sheet === undefined ? take(named) : readSheet(named, sheets);

  const remedy = `choose among ${listOf(sheets.map(({ name }) => name))}`;
  if (choice.sheet !== undefined)
    throw new TableError(0, `there is no sheet "${choice.sheet}"`, remedy, 'sheet');

  const visible = sheets.filter(({ isVisible }) => isVisible);
  if (choice.isHeading && visible.length > 0) return take(findByHeadings(visible, choice));

  for (const sheet of visible) {
    const grid = readSheet(sheet, sheets);
    if (sheets.length === 1 || hasDatedRows(grid)) return take(sheet, grid);
  }

  const lists = choice.isListHeading ? visible.filter((own) => holdsData(own, [], choice.isListHeading)) : [];
  if (lists.length === 1) return take(lists[0]!);

  const problem =
    lists.length > 1
      ? `the sheets ${listOf(lists.map(({ name }) => name))} each hold a table`
      : 'no sheet has rows of dates and numbers';
  throw new TableError(0, problem, remedy, 'sheet');
}
