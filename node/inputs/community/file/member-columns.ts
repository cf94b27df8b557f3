/** The columns of a members' spreadsheet, and how their cells are read. */
import { JsonTextError, readJsonText } from '../../config/json-text.ts';
import { parseNumber } from '../../tables/numbers.ts';
import { type Cell, TableError, wordsOf } from '../../tables/table.ts';

export interface MemberColumn {
  /** The member's key that it gives, such as `mandate.id`, or a part of the name or address. */
  readonly key: string;
  readonly title: string;
  /** Other headings, in lower case and without spaces or accents. */
  readonly aliases: RegExp;
  readonly kind: keyof typeof CELL_READERS | 'date';
  /** The key of another column, without which this one is not read. */
  readonly needs?: string;
  /** Whether it yields to another column with its key. A list may have both, because only the other was read before. */
  readonly isFallback?: true;
}

const column = (
  key: string,
  title: string,
  kind: MemberColumn['kind'],
  ...aliases: string[]
): MemberColumn => ({
  key,
  title,
  kind,
  aliases: new RegExp(`^(?:${aliases.join('|')})$`),
});

const NUMBER = '(?:n[oº]?|num(?:ero)?)(?:d[eu]?)?';

export const MEMBER_COLUMNS: readonly MemberColumn[] = [
  column(
    'number',
    'Member no.',
    'text',
    'membernumber|mitglieds?(?:nr|nummer)|numerosocio',
    `member(?:id|nr)|(?:mitglieder|teilnehmer)(?:nr|nummer)|mitglieds?id|(?:${NUMBER}|nr|codice)(?:membre|adherent|socio)`,
  ),
  column(
    'name',
    'Name',
    'text',
    'member(?:name)?|fullname|mitglied|nome|nominativo|socio',
    'nom(?:complet|(?:et)?prenom|dumembre)?|prenom(?:et)?nom|membre|adherent|teilnehmer(?:in)?|mitgliedsname|vorundnachname|namevorname|vornamename|nomeecognome|cognomeenome',
  ),
  column('firstName', 'First name', 'text', 'vorname', 'name1|prenom'),
  column(
    'lastName',
    'Last name',
    'text',
    'surname|nachname|familienname|cognome',
    'name2|nomdefamille|zuname',
  ),
  column(
    'meter',
    'Meters',
    'ids',
    '(?:meter(?:ingpoint)?|zae?hl(?:er|punkte?)|pod|ean|contator[ei])(?:id|no|nr|num[bm]er)?[sn]?\\d?',
    `(?:messpunkte?(?:id|nr|nummer)?|(?:mess|zae?hl)punktbezeichnung|(?:${NUMBER})?(?:compteurs?|prm|pdl|points?de(?:livraison|mesure|comptage))|codicepod)\\d?`,
  ),
  column(
    'address',
    'Address',
    'lines',
    '(?:(?:postal)?address(?:line)?|adresse|anschrift|indirizzo)\\d?|street|stra(?:ss|ß)e|via',
    `rue(?:et)?(?:${NUMBER})?|adressepostale|stra(?:ss|ß)e(?:und)?(?:haus)?(?:nr|nummer)`,
  ),
  column('houseNumber', 'House no.', 'text', 'haus(?:nr|nummer)|(?:n|numero)?civico', `${NUMBER}rue`),
  column('postCode', 'Postcode', 'text', 'postalcode|zip(?:code)?|plz|postleitzahl|cap', 'npa|codepostal|cp'),
  column(
    'town',
    'Town',
    'text',
    'city|ort|citta|comune',
    'ville|commune|localit[ea]|lieu|ortschaft|wohnort|plzort|npalocalite',
  ),
  column(
    'email',
    'E-mail',
    'text',
    'e?mail(?:add?resse?)?',
    'courriel|adresse(?:e?mail|courriel|electronique)',
  ),
  column('iban', 'IBAN', 'text', 'bankaccount'),
  column('bic', 'BIC', 'upperCase', 'swift'),
  column(
    'accountHolder',
    'Account holder',
    'text',
    'kontoinhaber|intestatario',
    'titulaire(?:ducompte)?|kontoinhaberin',
  ),
  column(
    'mandate.id',
    'Mandate',
    'id',
    '(?:sepa)?mandat[eos]?(?:ref(?:erence|erenz)?|no|nr|num[bm]er)?',
    `rum|(?:ref(?:erence)?(?:unique)?(?:d[eu])?|${NUMBER})mandat(?:sepa)?|mandatsid|riferimentomandato`,
  ),
  column(
    'mandate.signed',
    'Mandate signed',
    'date',
    '(?:mandate)?signed(?:on)?|mandatedate|mandatsdatum|datamandato',
    'date(?:d[eu])?(?:mandat|signature(?:dumandat)?)|(?:mandat)?signele|(?:mandat)?unterschriebenam|mandatvom|datafirma',
  ),
  column(
    'joined',
    'Joined',
    'date',
    'joinedon|movedin|membersince|(?:beitritt|eintritt|einzug)(?:sdatum)?|(?:data)?(?:ingresso|adesione)',
    '(?:mitglied|teilnahme)(?:seit|ab)|(?:bei|ein)getreten(?:am)?|mietbeginn|(?:dated?)?(?:entree|adhesion|arrivee)|(?:membre|adherent)depuis(?:le)?|sociodal|datadi(?:ingresso|adesione)',
  ),
  column(
    'left',
    'Left',
    'date',
    'lefton|movedout|(?:austritt|auszug)(?:sdatum)?|(?:data)?(?:uscita|recesso)',
    '(?:mitglied|teilnahme)bis|ausgetreten(?:am)?|mietende|(?:date(?:de)?)?(?:sortie|depart)|(?:membre|adherent)jusquau|memberuntil|datadi(?:uscita|recesso)',
  ),
  column(
    'vatPercent',
    'VAT %',
    'percent',
    'vatrate|(?:ust|mwst)(?:satz)?|umsatzsteuer|(?:aliquota)?iva',
    '(?:taux(?:de)?)?tva',
  ),
  column(
    'vatId',
    'VAT id',
    'id',
    'vat(?:no|number)|(?:uid|ustid)(?:nr|nummer)?|p(?:artita)?iva',
    `(?:umsatzsteuer|mwst)(?:nr|nummer|id)|${NUMBER}tva|tvaintracommunautaire`,
  ),
  column(
    'openingBalance',
    'Opening balance',
    'number',
    '(?:openingbalance|(?:anfangs|eroffnungs)saldo|saldoiniziale)(?:eur|chf|gbp)?',
    'solde(?:initial|douverture)(?:eur|chf)?',
  ),
  column('language', 'Language', 'lowerCase', 'sprache|lingua'),
  column('account', 'Former name', 'account', 'account'),
  column('home.kwhPerYear', 'Yearly kWh', 'number', 'kwhperyear|jahresverbrauch|consumoannuo'),
  column('pv.kwp', 'PV kWp', 'number', 'kwp'),
  column('battery.kwh', 'Battery kWh', 'number', 'speicherkwh|batteriakwh'),
  column('other', 'Other keys', 'keys', 'keys'),
];

/** Printed above the contact's name. It names a member whose row has no other name. */
const COMPANY = column(
  'company',
  'Company',
  'text',
  'company|firma|firmenname|raisonsociale|societe|ragionesociale',
);

const POINT =
  '(?:(?:zae?hl|mess)punkte?(?:id|nr|nummer|bezeichnung)?|zpn?(?:nr|nummer)?|meter(?:ingpoint)?s?(?:id|no|number)?|pod|ean|prm|pdl)';

const FEED_IN =
  '(?:(?:ue?berschuss)?einspeis(?:e|er|ungs?)|rue?cklieferung|feedin|export|immissione|d?injecti(?:on|e))';

const FEED_IN_METER = {
  ...column('feedInMeter', 'Feed-in meter', 'ids', `(?:${POINT}${FEED_IN}|${FEED_IN}${POINT})\\d?`),
  needs: 'meter',
};

/** Columns that only complete others. */
const COMPANIONS: readonly MemberColumn[] = [
  FEED_IN_METER,
  // Austria's feed-in points are also named after generation.
  {
    ...FEED_IN_METER,
    aliases: /^(?:(?:zae?hlpunkt|zp)(?:nr|nummer)?erzeug(?:ung|er)|erzeugungszae?hlpunkt)$/,
    isFallback: true,
  },
  {
    ...column(
      'mandate.signed',
      'Mandate signed',
      'date',
      'dat(?:um|e|a)(?:de[ls]?|du|of)?(?:sepa)?(?:lastschrift)?mandat(?:[eos]|es)?(?:sepa)?',
      '(?:sepa)?(?:lastschrift)?mandat[es]?(?:datum|date|vom|signed(?:on)?|(?:erteilt|unterschrieben)am)',
    ),
    needs: 'mandate.id',
    isFallback: true,
  },
];

const compact = (text: string): string => wordsOf(text).replaceAll(' ', '');

const BY_NAME = new Map(
  MEMBER_COLUMNS.flatMap((own) =>
    [own.title, ...(['number', 'other'].includes(own.key) ? [] : [own.key])].map((name) => [
      compact(name),
      own,
    ]),
  ),
);

/** A heading as aliases spell it. */
export function normaliseHeading(heading: Cell): string {
  const bare = String(heading).replace(/\((?:DD\/MM|MM\/DD)\/YYYY\)/i, '');
  return compact(bare.replace(/\(.*\)|\[.*\]/, ''));
}

function matchHeading(heading: Cell): MemberColumn | undefined {
  if (String(heading).startsWith('#')) return undefined;

  const name = normaliseHeading(heading);
  const matches = ({ aliases }: MemberColumn) => aliases.test(name);
  return BY_NAME.get(name) ?? [...MEMBER_COLUMNS, COMPANY, ...COMPANIONS].find(matches);
}

let lastMatch: { heading: Cell; column: MemberColumn | undefined } | undefined;

/** Letter case, punctuation and a remark in brackets do not count. */
export function findMemberColumn(heading: Cell): MemberColumn | undefined {
  // A small .ods file can repeat one cell across 16,384 columns, and each match tries every alias.
  if (lastMatch?.heading !== heading) lastMatch = { heading, column: matchHeading(heading) };
  return lastMatch.column;
}

/** The caller of a cell's reader adds the line. */
export const cellError = (problem: string, remedy: string): TableError => new TableError(0, problem, remedy);

/** The GS1 check of an 18-digit metering point. */
const hasCheckDigit = (id: string): boolean =>
  id.length === 18 && [...id].reduce((sum, digit, i) => sum + Number(digit) * (i % 2 ? 1 : 3), 0) % 10 === 0;

/** A spreadsheet keeps 15 digits of a number, and writes the rest as zeros or as an exponent. */
function readId(cell: Cell): string {
  const isRounded =
    typeof cell === 'number'
      ? cell >= 1e15
      : /^\d(?:[.,]\d+E\+?|E\+)\d+$/i.test(cell) || (/^[1-9]\d{14}0{3,}$/.test(cell) && !hasCheckDigit(cell));
  if (!isRounded) return String(cell);

  const mayBeWhole = typeof cell === 'string' && /^\d+$/.test(cell);
  const otherwise = mayBeWhole ? "; if a meter's id does end in these zeros, put a space before them" : '';
  throw cellError(
    `the spreadsheet has rounded this number to ${cell}`,
    `format the column as text, then enter the whole number again${otherwise}`,
  );
}

/** An id that contains a separator stands in quotes. */
function readIds(cell: Cell, lines: readonly string[]): string[] {
  readId(cell);

  // A space may also group the digits of one number.
  const splitAtSpaces = (text: string) =>
    /^(?:(?=\w*\d)\w{10,}(?: |$))+$/.test(text) ? text.split(' ') : text;
  return lines
    .flatMap((line) => line.replace(/ [/+] (?![^"]*")/g, ';').match(/ ?"[^"]*"|[^,;|]+/g) ?? [])
    .flatMap((text) => splitAtSpaces(text.replaceAll('"', '').trim()))
    .filter(Boolean)
    .map(readId);
}

function readNumber(cell: Cell): number {
  // A formula's result has a floating-point error.
  if (typeof cell === 'number') return Number(cell.toFixed(8));

  const [value, other] = new Set(
    [parseNumber(cell, 'point'), parseNumber(cell, 'comma')].filter(Number.isFinite),
  );
  if (value !== undefined && other === undefined) return value;

  if (value === undefined)
    throw cellError(`"${cell}" is not a number`, 'write it like 1250 or 12.50, or leave the cell empty');

  // Three decimals look like a group of thousands.
  const spell = (own: number) => String(own).replace(/\.\d{3}$/, (decimals) => `${decimals}0`);
  throw cellError(`"${cell}" can mean ${value} or ${other}`, `write ${spell(value)} or ${spell(other!)}`);
}

/** A workbook stores 20 % as 0.2, and no VAT is below 1 %. */
const readPercent = (cell: Cell): number =>
  readNumber(typeof cell === 'string' ? cell.replace(/ ?%$/, '') : cell * (cell < 1 ? 100 : 1));

function readAccount(cell: Cell): string {
  if (!/^[A-Z]{2}\d\d(?: ?\w){11,}$/.test(String(cell))) return String(cell);
  throw cellError(
    "this column is the member's key in the books, not its bank account",
    'rename it to "IBAN"',
  );
}

function readKeys(cell: Cell): unknown {
  try {
    return readJsonText(`{${String(cell).replace(/[“”„]/g, '"')}}`).value;
  } catch (error) {
    if (!(error instanceof JsonTextError)) throw error;
    throw cellError(
      error.message,
      'write up to 500 characters as in a community file: connectionKw: 6, load: null',
    );
  }
}

/** Each gets a filled cell and its lines. They throw TableError without a line. */
export const CELL_READERS = {
  text: (cell: Cell) => String(cell),
  upperCase: (cell: Cell) => String(cell).toUpperCase(),
  lowerCase: (cell: Cell) => String(cell).toLowerCase(),
  lines: (_: Cell, lines: readonly string[]) =>
    lines.flatMap((line) => line.split(/ ?[;|] ?/)).filter(Boolean),
  id: readId,
  ids: readIds,
  number: readNumber,
  percent: readPercent,
  account: readAccount,
  keys: readKeys,
};
