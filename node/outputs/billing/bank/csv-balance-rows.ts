/** Recognises the rows of a bank's table that state a balance or a total. */
import { parseNumber } from '../../../inputs/tables/numbers.ts';
import { type Row, wordsOf } from '../../../inputs/tables/table.ts';
import { isDate } from './csv-headerless.ts';
import { isCurrency } from './csv-headings.ts';

/** Labels as `wordsOf` gives them, without a date after them. */
export const LABELS = {
  opening:
    /^(?:anfangs(?:saldo|bestand)|(?:start|begin)saldo|(?:alter|letzter) (?:saldo|kontostand)|(?:opening|previous|starting) balance|saldo (?:contabile )?(?:iniziale|inicial|anterior)|solde (?:initial|precedent)|ancien solde)$/,
  closing:
    /^(?:(?:end|eind|schluss)(?:saldo|bestand)|neuer (?:saldo|kontostand)|(?:closing|ending) balance|saldo (?:contabile )?finale?|solde final|nouveau solde)$/,
  other: /^(?:(?:tages|zwischen)?saldo|kontostand|balance|solde)$/,
};
const TOTAL = /^(?:grand |sub ?|day |daily |tages|zwischen)?(?:totale?|totaal|sum|summe|somma|gesamt)$/;
const TRAILING_DATE = /(?: (?:am|per|vom|al|au|on|at|op))? \d[\d ]*$/;
const INVOICE_NUMBER = /(?<!\d)2\d{3}[-_/. ]{0,3}\d{5}(?!\d)/;

export const findLabel = ({ cells }: Row, pattern: RegExp): number =>
  cells.findIndex((cell) => pattern.test(wordsOf(String(cell)).replace(TRAILING_DATE, '')));

/** Whether a row has a balance's label and no other text. A payer can write such a word too, but has a name or quotes an invoice. */
export function isBalanceRow(row: Row): boolean {
  const texts = row.cells
    .map(String)
    .filter((text) => /\p{L}{2}/u.test(text) && !isCurrency(text) && !isDate(text));
  return (
    texts.length === 1 &&
    !INVOICE_NUMBER.test(texts[0]!) &&
    Object.values(LABELS).some((label) => findLabel({ ...row, cells: texts }, label) >= 0)
  );
}

/** Null unless the text is one clear amount. Unlike an entry, a balance may be left unread. */
export function readBalance(text: string): number | null {
  const readings = new Set([parseNumber(text, 'point'), parseNumber(text, 'comma')].filter(Number.isFinite));
  return readings.size === 1 ? Math.round([...readings][0]! * 100) : null;
}

/** Whether a row's only text labels it as a total or a balance. */
export function isTotalRow(row: Row): boolean {
  const texts = row.cells.map(String).filter((text) => /\p{L}{2}/u.test(text) && !isCurrency(text));
  return isBalanceRow(row) || (texts.length === 1 && TOTAL.test(wordsOf(texts[0]!)));
}

/** Whether a row has a word such as "total". A payment's text can have one too. */
export const mentionsTotal = ({ cells }: Row): boolean =>
  cells.flatMap((cell) => wordsOf(String(cell)).split(' ')).some((word) => TOTAL.test(word));
