/** Decides whether the unsigned amounts of a bank's table came in or went out. */
import type { BankOptions } from '../../../inputs/community/file/bank-choices.ts';
import { listOf, type Row, TableError, textAt, wordsOf } from '../../../inputs/tables/table.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { isCurrency } from './csv-headings.ts';
import { type BankTable, listPositions, nameColumn } from './csv-table.ts';

const IS_DEBIT = /^(?:s|soll|d|dr|d[eé]bito?|debet|dbit|dare|af|belastung|ausgang|addebito|uscita)$/i;
const IS_CREDIT = /^(?:h|haben|c|cr|cr[eé]dito?|crdt|a|avere|bij|gutschrift|eingang|accredito|entrata)$/i;
/** Money out for the payer, but money in for the community that collects it. */
const IS_UNCLEAR = /^lastschrift$/i;
/** Kinds of entry that can only be money in. "Transfer" and "credit transfer" go either way. */
const IS_INCOMING =
  /^(?:(?:payment|money|paid|transfer) (?:in|received)|in|incoming(?: payment| transfer)?|deposit|income|einnahme|(?:geld|zahlungs)eingang|(?:sepa )?(?:uberweisungs?)? ?gutschrift)$/;
/** The initials that mark directions under any heading, if a column holds no others. */
const INITIALS = ['dc', 'sh', 'da'];
/** Signs, initials and words that seem to mean money out, but not surely enough to book it so. */
const SEEMS_DEBIT =
  /^(?:\p{L}|[+-]|db|wn|(?:(?:payment|money|paid|transfer) |pay)?out|out(?:going|flow)|u[dt]|uit\p{L}*|outbound|sent|refund(?:ed)?|returned|revers(?:al|ed)|chargeback|storno|rück(?:lastschrift|zahlung|buchung|überweisung)|withdrawal|expense|d[eé]b\p{L}*|aus(?:gabe|gehend|zahlung)?|abbuchung|uscite|cargo|gasto|sa[ií]da|salida|sortie|retrait|d[eé]pense|obciążenie|wypłata|utta[gk]|hævning|otto|terhelés|výdaj|odchozí|isplata|breme|χρέωση|дебит)\.?$/iu;
/** Words that name money out within a longer kind, such as "Bonifico in uscita". As `wordsOf` gives them. */
const NAMES_DEBIT =
  /\b(?:out(?:going|bound)|(?:payment|transfer) out|in uscita|emis|emitid[ao]|wychodzac\w+|uitgaande?|ausgehende?|\w+ausgang|kartenzahlung)\b/;
/** Words for money that came back or was paid back, as `wordsOf` gives them. */
export const NAMES_RETURN =
  /\b(?:return(?:ed)?|refund(?:ed)?|revers(?:al|ed)|charge(?:d )?back|bounced|recalled|storn\w+|retour\w*|(?:zu)?rue?ck(?:lastschrift|(?:ge)?(?:zahl|buch)|ue?berw|belast|gabe|gegeben|leitung|erstatt)\w*|erstatt\w+|rimbors\w+|insolut[ao]|terug(?:ge)?(?:boek|betal|betaal|stort)\w*|impayee?|rejet|rembourse\w*|devolucion|devuelt[ao]|reembols\w+)\b/;

/** Headings as `wordsOf` gives them. */
const DIRECTION_HEADING =
  /^(?:[dc] ?[dck]|s ?h|e a|i o|(?:dr cr|cr dr|cdt dbt)(?: ind\w*)?|soll haben(?: kennz\w*)?|af bij|bij af|entrat[ae] uscit[ae]|ein\w* aus\w*|income expense|in (?:out|uit)|deb\w+ credit\w*(?: indicator)?|credit debit(?: indicator)?|sign|segno|sens|vorzeichen|direction|direzione|richt[iu]ng|kierunek|flow)$/;
const KIND_HEADING =
  /\b(?:\w*typ\w?|tipo(?:logia)?|(?:\w+ungs|\w+ions|umsatz)?art|kind|\w*soort|rodzaj|nature)\b|^vorgang$/;
/** German banks give the kind under this heading, and Austrian ones the whole text. */
const KIND_AS_TEXT = 'buchungstext';
const OTHER_KIND = /account|konto|conto|rekening|currency/;
/** Headings that group payments by who paid, where or for what. A category or a note may say income or expense. */
const GROUP_HEADING =
  /\b(?:member|tenant|mieter|customer|kunde|cliente|(?:ab)?sender|mittente|flat|apartment|house|haus|building|gebaude|edificio|block|stair\w*|stiege|scala|floor|city|town|ort|stadt|citta|country|land|paese|branch|filiale|tarif\w*|month|monat|mese|betreff|reconciled)\b|^(?:from|von|bank|banca)$|\b(?:unit|account|konto|conto)$/;
/** Under a heading such as "Payment method", one known method shows that the other word is a method too. */
const METHOD_HEADING = /\b(?:method|channel|kanal|canale)\b/;
const IS_METHOD =
  /^(?:cash|card|che(?:ck|que)|transfer|wire|bank|sepa|paypal|online|web|app|mobile|branch|counter|bar|karte|uberweisung|dauerauftrag|filiale|schalter|contanti|carta|bonifico|sportello)$/;
export const TEXT_HEADING =
  /name|naam|nome|text|purpose|reference|descri|zweck|empfanger|auftraggeber|pay(?:er|ee)|party|mitglied|zahl(?:er|ungspflicht)|inhaber|wohnung|socio|ordinante|\bstat(?:us|o|e)\b/;
/** Further headings of what the payer writes. */
const PURPOSE_HEADING =
  /omschrijving|mededeling|libelle|mitteilung|communication|message|betreff|concepto|remittance|memo|motif/;
/** Italian for the purpose, but beside a description for the kind of entry. */
const PURPOSE_OR_KIND = 'causale';

export const hasSign = (text: string): boolean => /[-−–(]/.test(text);

/** Whether a text is one of an option's values, which commas separate. The text may have commas of its own. */
export function isListed(list: string | undefined, text: string): boolean {
  const simplify = (own: string) => own.trim().normalize().toLowerCase();
  const enclose = (own: string) => `,${simplify(own).replace(/\s*,\s*/g, ',')},`;
  return list !== undefined && enclose(list).includes(enclose(text));
}

/** An option's value with further texts, as it is typed. A given option replaces the saved one. */
export const extendList = (list: string | undefined, texts: readonly string[]): string =>
  shellWord([list ?? [], texts].flat().join(','));

/** 1 for money in, -1 for money out, and 0 for an unknown mark. */
export function readMark(cell: string, { debitMarks, creditMarks }: BankOptions): number {
  const text = cell || 'empty';
  if (isListed(debitMarks, text)) return -1;
  if (isListed(creditMarks, text)) return 1;
  return IS_DEBIT.test(text) ? -1 : Number(IS_CREDIT.test(text));
}

interface Column {
  readonly position: number;
  /** As `wordsOf` gives it; empty without a header. */
  readonly heading: string;
  readonly isDirection: boolean;
  /** Its distinct texts. */
  readonly values: readonly string[];
}

function readColumn({ header }: BankTable, rows: readonly Row[], position: number): Column {
  const heading = header.line > 0 ? wordsOf(textAt(header, position).replace(/^\+ ?\/? ?-$/, 'sign')) : '';
  const values = [...new Set(rows.map((row) => textAt(row, position)))];
  return { position, heading, isDirection: DIRECTION_HEADING.test(heading), values };
}

const listColumns = (table: BankTable, rows: readonly Row[]): Column[] =>
  listPositions(rows).map((position) => readColumn(table, rows, position));

const namesKind = (heading: string): boolean => KIND_HEADING.test(heading) && !OTHER_KIND.test(heading);

/** A single letter says too little by itself. */
const seemsDebit = (text: string): boolean =>
  (text.length > 2 && SEEMS_DEBIT.test(text.normalize())) || NAMES_DEBIT.test(wordsOf(text));

/** A letter may also name a staircase or a category. */
function areMarks({ values, isDirection }: Column, options: BankOptions): boolean {
  const isGiven = (text: string) => isListed(options.debitMarks, text) || isListed(options.creditMarks, text);
  const letters = values
    .filter((text) => text.length === 1 && !isGiven(text))
    .map((text) => text.toLowerCase());

  // "A" is Italian for money in, and Dutch or German for money out. Only a "D" beside it decides.
  if (letters.includes('a') && !letters.includes('d')) return false;
  return isDirection || INITIALS.some((pair) => letters.every((letter) => pair.includes(letter)));
}

/** A row without an amount has no direction, whatever its mark says. */
const selectNonZero = ({ columns }: BankTable, rows: readonly Row[]): Row[] =>
  rows.filter((row) => /[1-9]/.test(textAt(row, columns.amount)));

function askForMarks(
  table: BankTable,
  rows: readonly Row[],
  column: Column,
  options: BankOptions,
): TableError {
  const unknown = rows.filter((row) => readMark(textAt(row, column.position), options) === 0);
  const shown = unknown.length > 0 ? unknown : rows;
  const name = nameColumn(table.header, column.position);
  const texts = readColumn(table, shown, column.position).values.map((text) => text || 'empty');

  // A saved sign does not settle a lone "A", but a saved mark does.
  const option = /^a$/i.test(column.values.join()) ? '--credit-marks A' : '--credit-sign positive';
  return new TableError(
    shown[0]!.line,
    `"${name}" does not say whether this amount came in or went out: it has ${listOf(texts)}`,
    `give --direction-column ${shellWord(name)} with --debit-marks and --credit-marks. If all of it is money in, give ${option}`,
  );
}

/** A column that marks unsigned amounts as credit or debit; -1 if there is none. Throws if it marks only some. */
export function findDirectionColumn(table: BankTable, all: readonly Row[], options: BankOptions): number {
  const { amount, direction } = table.columns;
  const rows = selectNonZero(table, all);
  const isComplete = ({ values }: Column) => values.every((text) => readMark(text, options) !== 0);
  const chosen = readColumn(table, rows, direction);
  if (direction >= 0 && !isComplete(chosen)) throw askForMarks(table, rows, chosen, options);
  if (options.directionColumn !== undefined) return direction;
  if (rows.some((row) => hasSign(textAt(row, amount)))) return -1;

  const columns = listColumns(table, rows);
  const hasDebit = ({ values }: Column) => values.some((text) => readMark(text, options) < 0);
  const complete = columns.filter((column) => isComplete(column) && areMarks(column, options));

  // Beside a column that is headed as the direction, letters elsewhere name something else.
  const headed = columns.filter(({ isDirection, values }) => isDirection && values.some(Boolean));
  const decided = complete.find(
    (column) => hasDebit(column) && (headed.length === 0 || headed.includes(column)),
  );
  if (decided !== undefined || options.creditSign !== undefined) return decided?.position ?? -1;

  const isUnclear = ({ values }: Column) => values.some((text) => IS_UNCLEAR.test(text));
  const partial = columns.find((column) => hasDebit(column) || (complete.length === 0 && isUnclear(column)));
  if (partial === undefined) return -1;
  throw askForMarks(table, rows, headed[0] ?? partial, options);
}

/**
 * For amounts without a sign or a mark of money out, which are read as money in. Throws TableError if a column of kind or
 * direction is not understood. So it does for two words under an unknown heading, which may be the two directions.
 */
export function checkUnmarked(table: BankTable, all: readonly Row[], options: BankOptions): void {
  const rows = selectNonZero(table, all);
  const columns = listColumns(table, rows);
  const meansIn = (text: string) => readMark(text, options) > 0 || IS_INCOMING.test(wordsOf(text));
  const incoming = columns.filter((column) => column.values.every(meansIn) && areMarks(column, options));

  // A direction that is stated for every row settles what its kind leaves open.
  const isSettled = incoming.some(({ isDirection }) => isDirection);

  for (const column of columns) {
    const { heading, values, isDirection } = column;
    if (incoming.includes(column) || values.join('') === '' || (isSettled && !isDirection)) continue;

    if (isDirection || namesKind(heading) || values.toSorted().join() === ',CR')
      throw askForMarks(table, rows, column, options);

    if (TEXT_HEADING.test(heading) && heading !== KIND_AS_TEXT) continue;

    const isPair =
      values.length === 2 &&
      values.every((text) => /^(?:\p{L}+\.?|[+-])$/u.test(text) && !isCurrency(text)) &&
      (heading === '' || rows.length > 3 || values.every(({ length }) => length <= 3));
    const namesDebit = (text: string) => seemsDebit(text) || (isPair && SEEMS_DEBIT.test(text.normalize()));
    const areMethods = METHOD_HEADING.test(heading) && values.some((text) => IS_METHOD.test(wordsOf(text)));
    const mayBeDirections =
      isPair &&
      !areMethods &&
      !TEXT_HEADING.test(heading) &&
      !GROUP_HEADING.test(heading) &&
      incoming.length === 0;
    if (mayBeDirections || values.some(namesDebit)) throw askForMarks(table, rows, column, options);
  }
}

/** That one download had only money in says nothing of a later one whose kinds name money out. Throws TableError. */
export function checkSavedSign(table: BankTable, all: readonly Row[], options: BankOptions): void {
  const rows = selectNonZero(table, all);
  const namesDebit = (text: string) => seemsDebit(text) || readMark(text, options) < 0;

  const column = listColumns(table, rows).find((own) => {
    const { heading, values, isDirection } = own;
    if (!isDirection) return (namesKind(heading) || heading === KIND_AS_TEXT) && values.some(namesDebit);

    // Of two directions, in whatever words, one is money out.
    const areTwo = values.length > 1 && values.some((text) => readMark(text, options) === 0);
    if (areTwo || values.some((text) => text === '-' || namesDebit(text))) return true;

    // A lone "A" may be either.
    return !areMarks(own, options);
  });
  if (column !== undefined) throw askForMarks(table, rows, column, options);
}

/** A return may have gone either way, or never have arrived, and an unsigned amount does not say which. Throws TableError. */
export function checkReturns(table: BankTable, all: readonly Row[], options: BankOptions): void {
  const rows = selectNonZero(table, all);
  const isMarkedIn = ({ isDirection, values }: Column) =>
    isDirection && values.every((text) => readMark(text, options) > 0);
  if (listColumns(table, rows).some(isMarkedIn)) return;

  const columns = listPositions(rows);
  const headings = columns.map((column) => wordsOf(textAt(table.header, column)));
  const notes = columns.filter((_, i) => {
    const heading = headings[i]!;
    if (heading === PURPOSE_OR_KIND) return headings.some((other) => other.includes('descri'));
    return heading === KIND_AS_TEXT || !(TEXT_HEADING.test(heading) || PURPOSE_HEADING.test(heading));
  });
  const returns = rows.flatMap((row) => {
    const text = notes.map((column) => textAt(row, column)).find((own) => NAMES_RETURN.test(wordsOf(own)));
    return text === undefined ? [] : { line: row.line, text };
  });
  if (returns.length === 0) return;

  const texts = [...new Set(returns.map(({ text }) => text))];
  throw new TableError(
    returns[0]!.line,
    `the amount has no sign, and ${listOf(texts)} does not say whether it came in or went out`,
    `if the money went out, put a minus before the amount on line ${returns.map(({ line }) => line).join(', ')}. If it never arrived, give --skip-rows ${extendList(options.skipRows, texts)}. If all of it is money in, give --credit-sign positive`,
  );
}
