/** Selects the rows of a bank's table that the bank has booked. */
import { listOf, type Row, textAt, wordsOf } from '../../../inputs/tables/table.ts';
import { TEXT_HEADING } from './csv-directions.ts';
import { isDate } from './csv-headerless.ts';
import { type BankTable, listPositions } from './csv-table.ts';

/** These count in any column. */
const NOT_BOOKED =
  /^(?:pending|reverted|declined|(?:umsatz )?vorgemerkt|non contabilizzato|da contabilizzare)$/i;

/** Texts as `wordsOf` gives them. */
const STATUS_HEADING = /status\b|\b(?:state|stato|statut|etat|estado|esito|zustand)\b/;
const BOOKED =
  /^(?:book(?:ed)?|completed?|posted|cleared|settled|executed|processed|paid|succe(?:ss|ssful|eded)|done|ok|(?:umsatz )?gebucht|abgeschlossen|(?:aus|durch)gefuhrt|(?:contabilizzat|eseguit|completat)[ao]|(?:comptabilise|execute|termine)e?|geboekt|voltooid|completad[ao])$/;
const WAITING =
  /^(?:pending|pdng|scheduled|processing|in progress|on hold|reserved|ausstehend|geplant|in bearbeitung|in attesa|in sospeso|en attente|en cours|pendiente|in behandeling)\b/;
const FAILED =
  /\b(?:cancell?ed|fail(?:ed|ure)|unsuccessful|rejected|refused|declined|denied|void(?:ed)?|expired|not executed|storniert|abgelehnt|abgebrochen|fehlgeschlagen|nicht ausgefuhrt|(?:annullat|rifiutat|fallit|revocat|non eseguit)[ao]|(?:annule|rejete|refuse|echoue)e?|geannuleerd|geweigerd|mislukt|(?:cancelad|anulad|rechazad|fallid)[ao])\b/;

/** A payer may write "cancelled" too, so a column of statuses needs that heading, or nothing but such words. */
function findStatusColumns({ header }: BankTable, rows: readonly Row[]): number[] {
  return listPositions(rows).filter((column) => {
    const heading = wordsOf(textAt(header, column));
    if (STATUS_HEADING.test(heading)) return !rows.some((row) => isDate(textAt(row, column)));

    const has = (row: Row, pattern: RegExp) => pattern.test(wordsOf(textAt(row, column)));
    const isStatus = (row: Row) => [BOOKED, WAITING, FAILED].some((pattern) => has(row, pattern));
    return !TEXT_HEADING.test(heading) && rows.every(isStatus) && rows.some((row) => has(row, BOOKED));
  });
}

/** A row with an unknown status counts as booked, with a warning. */
export function selectBooked(
  table: BankTable,
  isSkipped: (row: Row) => boolean,
): { booked: Row[]; pending: number; warnings: string[] } {
  const rows = table.below.filter(({ cells }) => !cells.some((cell) => NOT_BOOKED.test(String(cell))));
  const dated = rows.filter((row) => isDate(textAt(row, table.columns.date)) && !isSkipped(row));
  const columns = findStatusColumns(table, dated);
  const listStatuses = (row: Row) => columns.map((column) => textAt(row, column)).filter(wordsOf);
  const having = (pattern: RegExp) =>
    dated.filter((row) => listStatuses(row).some((text) => pattern.test(wordsOf(text))));

  const failed = having(FAILED);
  const leftOut = new Set([...failed, ...having(WAITING)]);
  const booked = rows.filter((row) => !leftOut.has(row));
  const unknown = [...new Set(dated.filter((row) => !leftOut.has(row)).flatMap(listStatuses))].filter(
    (text) => !BOOKED.test(wordsOf(text)),
  );

  const warnings = [
    failed.length > 0 &&
      `${failed.length} cancelled or failed row(s) are not booked, from line ${failed[0]!.line}`,
    unknown.length > 0 &&
      `rows with the status ${listOf(unknown)} are read as booked. If they are not, name that status with --skip-rows`,
  ].filter((warning) => warning !== false);
  return { booked, pending: table.below.length - booked.length - failed.length, warnings };
}
