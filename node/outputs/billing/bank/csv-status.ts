/** Selects the rows of a bank's table that the bank has booked. */
import type { BankOptions } from '../../../inputs/community/file/bank-choices.ts';
import { isMissing } from '../../../inputs/tables/numbers.ts';
import { listOf, type Row, TableError, textAt, wordsOf } from '../../../inputs/tables/table.ts';
import { extendList, isListed, NAMES_RETURN, TEXT_HEADING } from './csv-directions.ts';
import { isDate } from './csv-headerless.ts';
import { findIncluded, findMissing, findReleased, listMovements } from './csv-held-rows.ts';
import { type BankTable, listPositions, nameColumn } from './csv-table.ts';

/** These count in any column that is not about something else. */
const NOT_BOOKED =
  /^(?:pending|reverted|declined|(?:umsatz )?vorgemerkt|non contabilizzato|da contabilizzare)$/i;

/** Texts as `wordsOf` gives them. */
const STATUS_HEADING = /status\b|\b(?:state|stato|statut|etat|estado|esito|zustand)\b/;
const OWN_STATUS =
  /^(?:(?:transa[ck]tions?|booking|payment|entry|buchungs?|zahlungs?|umsatz|auftrags?|status|state|stato|statut|etat|estado|esito|zustand|operazione|operation|movimento|pagamento|paiement|of|the|der|del|dell|de|du|la|l) ?)+$/;
const OTHER_SUBJECT =
  /beleg|quittung|receipt|ricevuta|justificatif|attachment|anhang|add?ress|indirizzo|rechnung|invoice|fattura|facture|mahn|versand|liefer|shipping|deliver|spedizione|livraison|mitglied|member|mandat|reconcil|abgleich|zuordnung|rapproch|export|sync|review|pruf|verif|dispute|\b(?:vat|tax|kyc)\b/;
const BOOKED =
  /^(?:book(?:ed)?|completed?|posted|cleared|settled|executed|processed|paid|succe(?:ss|ssful|eded)|done|ok|(?:umsatz )?(?:ge|ver)bucht|abgeschlossen|(?:aus|durch)gefuhrt|(?:contabilizzat|eseguit|completat)[ao]|(?:comptabilise|execute|termine)e?|geboekt|voltooid|completad[ao])$/;
const WAITING =
  /^(?:pending|pdng|scheduled|processing|in progress|on hold|reserved|ausstehend|geplant|in bearbeitung|in attesa|in sospeso|en attente|en cours|pendiente|in behandeling)\b/;
const FAILED =
  /\b(?:cancell?ed|fail(?:ed|ure)|unsuccessful|rejected|refused|declined|denied|void(?:ed)?|expired|not executed|storniert|abgelehnt|abgebrochen|fehlgeschlagen|nicht ausgefuhrt|(?:annullat|rifiutat|fallit|revocat|non eseguit)[ao]|(?:annule|rejete|refuse|echoue)e?|geannuleerd|geweigerd|mislukt|(?:cancelad|anulad|rechazad|fallid)[ao])\b/;
const ONLY_FAILED = new RegExp(
  `^(?:(?:payment|transaction|transfer|zahlung|auftrag|pagamento|paiement) )?${FAILED.source}$`,
);
/** A return shows that a column holds statuses, but not whether its row moved money. */
const STATUS_WORDS = [BOOKED, WAITING, FAILED, NAMES_RETURN];

const says = (row: Row, column: number, pattern: RegExp): boolean =>
  pattern.test(wordsOf(textAt(row, column)));

/** The columns in which a word may say whether money moved. A receipt or an address has a status of its own. */
function listCandidates({ header, columns, below }: BankTable, options: BankOptions): number[] {
  if (options.statusColumn !== undefined) return columns.status < 0 ? [] : [columns.status];

  return listPositions(below).filter((column) => !says(header, column, OTHER_SUBJECT));
}

/** A payer may write "cancelled" too, so a column of statuses needs that heading, or a text in every row, and mostly such words. */
function findStatusColumns(
  { header, columns }: BankTable,
  rows: readonly Row[],
  candidates: readonly number[],
): number[] {
  return candidates.filter((column) => {
    const has = (pattern: RegExp) => rows.some((row) => says(row, column, pattern));
    if (column === columns.status) return true;
    if (says(header, column, OWN_STATUS) && says(header, column, STATUS_HEADING))
      return !rows.some((row) => isDate(textAt(row, column)));

    // Under a heading such as "Current status", the values must show that it is the booking's.
    if (says(header, column, STATUS_HEADING)) return STATUS_WORDS.some(has);

    const others = rows.filter((row) => !STATUS_WORDS.some((pattern) => says(row, column, pattern)));
    const areFew = 2 * others.length < rows.length && others.every((row) => !isMissing(textAt(row, column)));
    if (says(header, column, TEXT_HEADING)) return false;
    if (has(BOOKED)) return areFew;

    // Without a booked row, a cell must be the bare status, and no sentence that mentions a failure.
    return has(ONLY_FAILED) && rows.every((row) => !isMissing(textAt(row, column)));
  });
}

/** The rows that a status denies, but the balances include. A reserved row counts only once it is released. */
function findMoved(
  table: BankTable,
  dated: readonly Row[],
  { reserved, waiting, failed }: Record<'reserved' | 'waiting' | 'failed', readonly Row[]>,
  options: BankOptions,
): Set<Row> {
  const denied = new Set([...reserved, ...waiting, ...failed]);
  if (denied.size === 0) return denied;

  const booked = new Set(dated.filter((row) => !denied.has(row)));
  const movements = listMovements(table, dated, booked, options);
  return new Set([
    ...findReleased(movements, denied),
    ...[waiting, failed].flatMap((rows) => findIncluded(movements, new Set(rows), booked)),
    ...findMissing(table, movements, booked, [waiting, failed, [...waiting, ...failed]], options),
  ]);
}

/** Throws TableError if one of the rows has a status that is not known to mean booked. */
function checkBooked(rows: readonly Row[], columns: readonly number[], options: BankOptions): void {
  const unknown = rows
    .flatMap((row) => columns.map((column) => ({ line: row.line, text: textAt(row, column) })))
    .find(
      ({ text }) => !isMissing(text) && !BOOKED.test(wordsOf(text)) && !isListed(options.bookedStatus, text),
    );
  if (unknown === undefined) return;

  // Two statuses may need different answers, so each is asked for by itself.
  const { line, text } = unknown;
  throw new TableError(
    line,
    `the status "${text}" does not say whether the money moved`,
    `if it did not, give --skip-rows ${extendList(options.skipRows, [text])}. If it did, give --booked-status ${extendList(options.bookedStatus, [text])}. If the column is not about the payment, give --status-column none`,
  );
}

/** Balances outrank a status that denies a booking. Throws TableError for an unknown status. */
export function selectBooked(
  table: BankTable,
  isSkipped: (row: Row) => boolean,
  options: BankOptions,
): { booked: Row[]; pending: number; warnings: string[] } {
  const candidates = listCandidates(table, options);
  const listUndeclared = (row: Row, some: readonly number[]) =>
    some.map((column) => textAt(row, column)).filter((text) => !isListed(options.bookedStatus, text));
  const isReserved = (row: Row) => listUndeclared(row, candidates).some((text) => NOT_BOOKED.test(text));
  const dated = table.below.filter((row) => isDate(textAt(row, table.columns.date)) && !isSkipped(row));
  const rows = dated.filter((row) => !isReserved(row));

  const columns = findStatusColumns(table, rows, candidates);
  const has = (row: Row, pattern: RegExp) =>
    listUndeclared(row, columns).some((text) => pattern.test(wordsOf(text)));
  const reserved = table.below.filter(isReserved);
  const waiting = rows.filter((row) => has(row, WAITING) && !has(row, FAILED));
  const failed = rows.filter((row) => has(row, FAILED));

  const moved = findMoved(table, dated, { reserved, waiting, failed }, options);
  const leftOut = new Set([...reserved, ...waiting, ...failed].filter((row) => !moved.has(row)));
  const cancelled = failed.filter((row) => leftOut.has(row));

  const undisputed = rows.filter((row) => !leftOut.has(row) && !moved.has(row));
  checkBooked(undisputed, columns, options);

  const guessed = columns.filter(
    (column) =>
      column !== table.columns.status &&
      !says(table.header, column, OWN_STATUS) &&
      says(table.header, column, STATUS_HEADING) &&
      [...leftOut].some((row) => says(row, column, WAITING) || says(row, column, FAILED)),
  );

  const warnings = [
    cancelled.length > 0 &&
      `${cancelled.length} cancelled or failed row(s) are not booked, from line ${cancelled[0]!.line}`,
    moved.size > 0 &&
      `${moved.size} row(s) are booked despite their status, because the balances include them, from line ${dated.find((row) => moved.has(row))!.line}`,
    guessed.length > 0 &&
      `rows are left out for their ${listOf(guessed.map((column) => nameColumn(table.header, column)))}. If that is not about the payment, give --status-column none`,
  ].filter((warning) => warning !== false);
  return {
    booked: table.below.filter((row) => !leftOut.has(row)),
    pending: leftOut.size - cancelled.length,
    warnings,
  };
}
