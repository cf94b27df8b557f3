/** Finds the header of a bank's table, and what its columns hold. */
import type { BankRole } from '../../../inputs/community/file/bank-columns.ts';
import { type Row, wordsOf } from '../../../inputs/tables/table.ts';

/** Headings as `wordsOf` gives them. Earlier patterns win. */
const HEADINGS: Record<BankRole, RegExp[]> = {
  date: [
    /^(?:book(?:ing|ed) (?:date|on)|buchung(?:stag|sdatum)?|data (?:contabile|operazione|registrazione)|boek(?:ings)?datum|date (?:comptable|d operation)|(?:completed|posting|transaction) date)\b/,
    /^(?:date|datum|data|fecha)(?: (?:dd|mm|yy|tt|gg).*)?$/,
    /^(?:value date|valuta(?:datum)?|wertstellung|data valuta)\b/,
  ],
  amount: [
    /^(?:(?:transaction |net )?amount|betrag|buchungsbetrag|umsatz|importo|bedrag|montant|importe)(?: in)?(?: (?:[a-z]{3}|euro))?$/,
  ],
  credit: [
    /^(?:credit(?: amount)?|paid in|money in|haben|gutschrift|eingang|avere|accrediti|entrate)(?: (?:in )?euro?)?$/,
  ],
  debit: [
    /^(?:debit(?: amount)?|paid out|money out|soll|lastschrift|belastung|ausgang|dare|addebiti|uscite)(?: (?:in )?euro?)?$/,
  ],
  /** Found by its values, because most banks give it no telling heading. */
  direction: [],
  balance: [
    /^(?:(?:running )?balance|saldo(?: nach buchung| na (?:trn|mutatie)| contabile)?|kontostand|solde)(?: (?:in )?(?:eur|chf|gbp|usd))?$/,
  ],
  /** Found by `findStatusColumns`, because a table may have several. */
  status: [],
  fee: [/^(?:fee|gebuhr)$/],
  currency: [/^(?:currency|wa(?:e)?hrung|divisa|devise|munt)$/],
  /** "IBAN" alone is the other party's account at most banks. */
  ownAccount: [/^(?:(?:iban )?auftragskonto|eigene iban|own (?:account|iban)|iban bban)$/],
  returnReason: [/^(?:return reason(?: code)?|rue?ckgabegrund|reden retour|motivo (?:storno|insoluto))$/],
  /** Stated for returns only. */
  returnedAmount: [/^lastschrift ursprungsbetrag$/],
  returnFee: [/^(?:auslagenersatz rue?cklastschrift|return fee)$/],
  /** May also be an amount in a foreign currency. */
  originalAmount: [/^(?:original amount|ursprungsbetrag|oorspr(?:onkelijk)? bedrag)$/],
  /** In the undated rows below a collective entry. */
  partAmount: [/^(?:betrag detail|amount details)$/],
};

/** Tried only if `HEADINGS` find no header, because choosing another column would change the ids of booked entries. */
const FURTHER_HEADINGS: typeof HEADINGS = {
  ...HEADINGS,
  date: [/^booked at$/, ...HEADINGS.date, /^(?:date de comptabilisation|data op)$/],
  amount: [...HEADINGS.amount, /^credit debit amount$/],
  credit: [/^(?:credit|gutschrift|haben|eingang|accredit[oi]|paid in|money in)(?: (?:[ie]n )?[a-z]{3})?$/],
  debit: [
    /^(?:debit|lastschrift|belastung|soll|ausgang|addebit[oi]|paid out|money out)(?: (?:[ie]n )?[a-z]{3})?$/,
  ],
};

const inCurrency = (words: string): RegExp =>
  new RegExp(`^(?:${words})(?: (?:[ie]n )?(?:[a-z]{3}|euros?))?$`);

/** Tried last, for the same reason. */
const SWISS_AND_FRENCH_HEADINGS: typeof HEADINGS = {
  ...FURTHER_HEADINGS,
  date: [
    ...FURTHER_HEADINGS.date,
    /^(?:(?:abschluss|auftrags|transaktions|ausfuhrungs)datum|date (?:de (?:la |l )?)?(?:ope(?:ration)?|transaction|compta\w*))$/,
    /^(?:date (?:de )?)?valeur$/,
  ],
  amount: [
    ...FURTHER_HEADINGS.amount,
    inCurrency('montant(?: (?:de (?:la |l )?)?(?:operation|transaction|net))?'),
  ],
  credit: [
    ...HEADINGS.credit,
    ...FURTHER_HEADINGS.credit,
    inCurrency('gutschrift(?:en|s?betrag)|(?:montant (?:du )?)?credits?'),
  ],
  debit: [
    ...HEADINGS.debit,
    ...FURTHER_HEADINGS.debit,
    inCurrency('(?:belastung|lastschrift)(?:en|s?betrag)|(?:montant (?:du )?)?debits?'),
  ],
  balance: [...HEADINGS.balance, inCurrency('solde(?: comptable)?')],
  currency: [...HEADINGS.currency, /^(?:whg|monnaie)$/],
  partAmount: [...HEADINGS.partAmount, inCurrency('betrag einzelzahlung|einzelbetrag|sous montant')],
};

export const HEADING_SETS = [HEADINGS, FURTHER_HEADINGS, SWISS_AND_FRENCH_HEADINGS];

export const countColumns = (rows: readonly Row[]): number =>
  rows.reduce((most, { cells }) => Math.max(most, cells.length), 0);

/** Positions; -1 for a column that the table lacks. */
export type Columns = Record<BankRole, number>;

export const hasAmounts = ({ amount, credit, debit }: Columns): boolean =>
  amount >= 0 || (credit >= 0 && debit >= 0);

export const hasEntries = (columns: Columns): boolean => columns.date >= 0 && hasAmounts(columns);

export function findColumns({ cells }: Row, known = HEADINGS): Columns {
  const headings = cells.map((cell) => wordsOf(String(cell)));
  const find = (patterns: RegExp[]) =>
    patterns
      .map((pattern) => headings.findIndex((heading) => pattern.test(heading)))
      .find((index) => index >= 0) ?? -1;
  const columns = Object.fromEntries(
    Object.entries(known).map(([name, patterns]) => [name, find(patterns)]),
  ) as Columns;

  const isSwissRaiffeisen = headings[0] === 'iban' && headings.includes('credit debit amount');
  return isSwissRaiffeisen ? { ...columns, ownAccount: 0 } : columns;
}

/** The first row that names a date and an amount. */
export function findHeader(rows: readonly Row[]): Row | undefined {
  for (const known of HEADING_SETS) {
    const header = rows.find((row) => hasEntries(findColumns(row, known)));
    if (header !== undefined) return header;
  }
  return undefined;
}

const CURRENCIES = new Set(Intl.supportedValuesOf('currency'));

export const isCurrency = (text: string): boolean => CURRENCIES.has(text);

/** The currency at the end of a heading such as "Gutschrift in CHF"; null if there is none. */
export function currencyInHeading(heading: string): string | null {
  const word = wordsOf(heading).split(' ').at(-1)!.toUpperCase();
  return isCurrency(word) ? word : null;
}
