/** SEPA core direct debits (pain.008.001.08) and credit transfers (pain.001.001.09) for an issue's invoices. */

import { formatIsoTime } from '../../../platform/time/local-time.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { escapeMarkup } from '../../../platform/util/text.ts';
import { centsText } from '../cents.ts';
import type { BankDetails, Invoice, Issue } from '../model/invoice.ts';

export const ORDER_KINDS = ['debit', 'payout'] as const;
type OrderKind = (typeof ORDER_KINDS)[number];

/** Letters, and their spellings in the same order. */
const ALPHABETS: readonly (readonly [string, string])[] = [
  ['&ßäöüæœøłđðþıħ', '+ ss ae oe ue ae oe o l d d th i h'],
  ['αβγδεζηθικλμνξοπρσςτυφχψω', 'a v g d e z i th i k l m n x o p r s s t y f ch ps o'],
  [
    'абвгдежзийклмнопрстуфхцчшщъыьэюя',
    "a b v g d e zh z i y k l m n o p r s t u f h ts ch sh sht a y ' e yu ya",
  ],
  ['ёєіїґђјљњћџѓќѕў', 'e ye i yi g dj j lj nj c dz gj kj dz u'],
];

const SPELLED: Readonly<Record<string, string>> = Object.fromEntries(
  ALPHABETS.flatMap(([letters, latin]) => latin.split(' ').map((spelling, i) => [letters[i], spelling])),
);

/** A name in the Latin character set that every SEPA bank accepts, at most 70 characters. Empty if none of it fits. */
export function sepaName(name: string): string {
  const latin = name.normalize().replace(/[^A-Za-z0-9/?:().,'+ -]/gu, (character) => {
    const lower = character.toLowerCase();
    const base = lower.normalize('NFD')[0]!;
    const spelling = SPELLED[lower] ?? SPELLED[base] ?? (/[a-z]/.test(base) ? base : ' ');
    return lower === character ? spelling : spelling[0]!.toUpperCase() + spelling.slice(1);
  });
  return latin.replace(/ +/g, ' ').trim().slice(0, 70).trim();
}

type Element = readonly [tag: string, ...content: (string | Element)[]];

/** A tag may be a path such as `Id/IBAN`, and its last part may carry attributes. */
function xml([path, ...content]: Element, indent = ''): string {
  const [tag, ...inner] = path.split(/\/(?=[A-Z])/);
  if (inner.length > 0) return xml([tag!, [inner.join('/'), ...content]], indent);
  const children = content.map((child) =>
    typeof child === 'string' ? escapeMarkup(child) : `\n${xml(child, `${indent}  `)}`,
  );
  const end = typeof content[0] === 'string' ? '' : `\n${indent}`;
  return `${indent}<${tag}>${children.join('')}${end}</${tag!.split(' ')[0]}>`;
}

const agent = (tag: string, bic: string | null): Element =>
  bic === null ? [`${tag}/FinInstnId/Othr/Id`, 'NOTPROVIDED'] : [`${tag}/FinInstnId/BICFI`, bic];

export const ordersOf = (issue: Issue, kind: OrderKind): Invoice[] =>
  issue.invoices.filter(({ settledBy }) => settledBy === kind);

/** The amount of a direct debit, or the negative amount of a payout. */
export const orderedCents = ({ dueCents, carried }: Invoice): number => dueCents - (carried?.cents ?? 0);

/** Message and batch id. It is the same each time the file is written, so a bank can refuse a second upload. */
export const batchId = (issue: Issue, kind: OrderKind): string =>
  `WM-${kind === 'debit' ? 'DD' : 'CT'}-${issue.invoices[0]!.number}-${issue.root.slice(0, 8).toUpperCase()}`;

/** The element, unless its text is missing. */
const optional = (tag: string, text: string | null | undefined): Element[] => (text ? [[tag, text]] : []);

function holder(tag: string, { bank, recipient, member }: Invoice): Element {
  const name: Element = ['Nm', sepaName(bank?.holder ?? recipient.name) || member];
  if (bank?.address === undefined) return [tag, name];

  const { street, postCode, town, country } = bank.address;
  const address: Element = [
    'PstlAdr',
    ...optional('StrtNm', sepaName(street)),
    ...optional('PstCd', sepaName(postCode).slice(0, 16)),
    ...optional('TwnNm', sepaName(town).slice(0, 35)),
    ['Ctry', country],
  ];
  return [tag, name, address];
}

const schemeId = (id: string): Element => ['Id/PrvtId/Othr', ['Id', id], ['SchmeNm/Prtry', 'SEPA']];

function amendmentDetails(amendment: BankDetails['amendment']): Element[] {
  if (amendment === undefined) return [];

  const { formerMandateId, isNewAccount, formerCreditorId: id, formerCreditorName: name } = amendment;
  const creditor = [
    ...optional('Nm', name && (sepaName(name) || 'NOTPROVIDED')),
    ...(id ? [schemeId(id)] : []),
  ];
  const details: Element[] = formerMandateId === undefined ? [] : [['OrgnlMndtId', formerMandateId]];
  if (creditor.length > 0) details.push(['OrgnlCdtrSchmeId', ...creditor]);
  // "Same mandate, new debtor account".
  if (isNewAccount) details.push(['OrgnlDbtrAcct/Id/Othr/Id', 'SMNDA']);

  return [
    ['AmdmntInd', 'true'],
    ['AmdmntInfDtls', ...details],
  ];
}

function transaction(issue: Issue, invoice: Invoice): Element {
  const { number, recipient, mandate, bank } = invoice;
  const amount = centsText(Math.abs(orderedCents(invoice)));
  const id: Element = ['PmtId/EndToEndId', number];
  const purpose: Element = ['RmtInf/Ustrd', `${number} ${sepaName(issue.community)} ${issue.month}`];
  if (mandate === null)
    return [
      'CdtTrfTxInf',
      id,
      ['Amt/InstdAmt Ccy="EUR"', amount],
      ...optional('CdtrAgt/FinInstnId/BICFI', bank?.bic),
      holder('Cdtr', invoice),
      ['CdtrAcct/Id/IBAN', recipient.iban!],
      purpose,
    ];
  return [
    'DrctDbtTxInf',
    id,
    ['InstdAmt Ccy="EUR"', amount],
    [
      'DrctDbtTx/MndtRltdInf',
      ['MndtId', mandate.id],
      ['DtOfSgntr', mandate.signed],
      ...amendmentDetails(bank?.amendment),
    ],
    agent('DbtrAgt', bank?.bic ?? null),
    holder('Dbtr', invoice),
    ['DbtrAcct/Id/IBAN', recipient.iban!],
    purpose,
  ];
}

function batchDetails({ issuer, dueDate }: Issue, kind: OrderKind, name: string): Element[] {
  const level: Element = ['SvcLvl/Cd', 'SEPA'];
  const charges: Element = ['ChrgBr', 'SLEV'];
  const party = (role: string): Element[] => [
    [`${role}/Nm`, name],
    [`${role}Acct/Id/IBAN`, issuer.iban!],
    agent(`${role}Agt`, issuer.bic),
  ];
  if (kind === 'payout') return [['PmtTpInf', level], ['ReqdExctnDt/Dt', dueDate], ...party('Dbtr'), charges];
  return [
    ['PmtTpInf', level, ['LclInstrm/Cd', 'CORE'], ['SeqTp', 'RCUR']],
    ['ReqdColltnDt', dueDate],
    ...party('Cdtr'),
    charges,
    ['CdtrSchmeId', schemeId(issuer.creditorId!)],
  ];
}

/** Null if no invoice is settled this way. */
export function sepaFile(issue: Issue, kind: OrderKind): string | null {
  const invoices = ordersOf(issue, kind);
  if (invoices.length === 0) return null;
  const [schema, root, method] =
    kind === 'debit'
      ? ['pain.008.001.08', 'CstmrDrctDbtInitn', 'DD']
      : ['pain.001.001.09', 'CstmrCdtTrfInitn', 'TRF'];
  const id = batchId(issue, kind);
  const name = sepaName(issue.issuer.name) || 'NOTPROVIDED';
  const totals: Element[] = [
    ['NbOfTxs', String(invoices.length)],
    ['CtrlSum', centsText(sumBy(invoices, (invoice) => Math.abs(orderedCents(invoice))))],
  ];
  const created = `${formatIsoTime(issue.issuedAtMs, 'UTC', 'second')}Z`;
  const document: Element = [
    `Document xmlns="urn:iso:std:iso:20022:tech:xsd:${schema}"/${root}`,
    ['GrpHdr', ['MsgId', id], ['CreDtTm', created], ...totals, ['InitgPty/Nm', name]],
    [
      'PmtInf',
      ['PmtInfId', id],
      ['PmtMtd', method!],
      // One statement entry per member lets "billing pay" match each.
      ['BtchBookg', 'false'],
      ...totals,
      ...batchDetails(issue, kind, name),
      ...invoices.map((invoice) => transaction(issue, invoice)),
    ],
  ];
  return `<?xml version="1.0" encoding="UTF-8"?>\n${xml(document)}\n`;
}
