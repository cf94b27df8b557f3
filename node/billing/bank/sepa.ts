/** SEPA core direct debits (pain.008.001.08) and credit transfers (pain.001.001.09) for an issue's invoices. */
import { escaped } from '../../reports/statement/markup.ts';
import { centsText } from '../cents.ts';
import { type Invoice, type Issue, sumOf } from '../invoices/invoice.ts';

export type OrderKind = 'debit' | 'payout';

const SPELLED: Readonly<Record<string, string>> = {
  ...{
    '&': '+',
    ß: 'ss',
    ä: 'ae',
    ö: 'oe',
    ü: 'ue',
    æ: 'ae',
    œ: 'oe',
    ø: 'o',
    ł: 'l',
    đ: 'd',
    ð: 'd',
    þ: 'th',
    ı: 'i',
    ħ: 'h',
  },
  ...Object.fromEntries(
    [
      ['αβγδεζηθικλμνξοπρσςτυφχψω', 'a v g d e z i th i k l m n x o p r s s t y f ch ps o'],
      [
        'абвгдежзийклмнопрстуфхцчшщъыьэюя',
        "a b v g d e zh z i y k l m n o p r s t u f h ts ch sh sht a y ' e yu ya",
      ],
      ['ёєіїґђјљњћџѓќѕў', 'e ye i yi g dj j lj nj c dz gj kj dz u'],
    ].flatMap(([letters, latin]) => latin!.split(' ').map((spelling, i) => [letters![i], spelling])),
  ),
};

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
    typeof child === 'string' ? escaped(child) : `\n${xml(child, `${indent}  `)}`,
  );
  const end = typeof content[0] === 'string' ? '' : `\n${indent}`;
  return `${indent}<${tag}>${children.join('')}${end}</${tag!.split(' ')[0]}>`;
}

const agent = (tag: string, bic: string | null): Element =>
  bic === null ? [`${tag}/FinInstnId/Othr/Id`, 'NOTPROVIDED'] : [`${tag}/FinInstnId/BICFI`, bic];

export const ordersOf = (issue: Issue, kind: OrderKind): Invoice[] =>
  issue.invoices.filter(({ settledBy }) => settledBy === kind);

/** Message and batch id. It is the same each time the file is written, so a bank can refuse a second upload. */
export const batchId = (issue: Issue, kind: OrderKind): string =>
  `WM-${kind === 'debit' ? 'DD' : 'CT'}-${issue.invoices[0]!.number}-${issue.root.slice(0, 8).toUpperCase()}`;

function transaction(issue: Issue, invoice: Invoice): Element {
  const { number, dueCents, recipient, mandate, member } = invoice;
  const [name, amount] = [sepaName(recipient.name) || member, centsText(Math.abs(dueCents))];
  const id: Element = ['PmtId/EndToEndId', number];
  const purpose: Element = ['RmtInf/Ustrd', `${number} ${sepaName(issue.community)} ${issue.month}`];
  if (mandate === null)
    return [
      'CdtTrfTxInf',
      id,
      ['Amt/InstdAmt Ccy="EUR"', amount],
      ['Cdtr/Nm', name],
      ['CdtrAcct/Id/IBAN', recipient.iban!],
      purpose,
    ];
  return [
    'DrctDbtTxInf',
    id,
    ['InstdAmt Ccy="EUR"', amount],
    ['DrctDbtTx/MndtRltdInf', ['MndtId', mandate.id], ['DtOfSgntr', mandate.signed]],
    agent('DbtrAgt', null),
    ['Dbtr/Nm', name],
    ['DbtrAcct/Id/IBAN', recipient.iban!],
    purpose,
  ];
}

function batchDetails({ issuer, dueDate }: Issue, kind: OrderKind, name: string): Element[] {
  const [level, charges]: Element[] = [
    ['SvcLvl/Cd', 'SEPA'],
    ['ChrgBr', 'SLEV'],
  ];
  const party = (role: string): Element[] => [
    [`${role}/Nm`, name],
    [`${role}Acct/Id/IBAN`, issuer.iban!],
    agent(`${role}Agt`, issuer.bic),
  ];
  if (kind === 'payout')
    return [['PmtTpInf', level!], ['ReqdExctnDt/Dt', dueDate], ...party('Dbtr'), charges!];
  return [
    ['PmtTpInf', level!, ['LclInstrm/Cd', 'CORE'], ['SeqTp', 'RCUR']],
    ['ReqdColltnDt', dueDate],
    ...party('Cdtr'),
    charges!,
    ['CdtrSchmeId/Id/PrvtId/Othr', ['Id', issuer.creditorId!], ['SchmeNm/Prtry', 'SEPA']],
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
  const [id, name] = [batchId(issue, kind), sepaName(issue.issuer.name) || 'NOTPROVIDED'];
  const totals: Element[] = [
    ['NbOfTxs', String(invoices.length)],
    ['CtrlSum', centsText(sumOf(invoices, ({ dueCents }) => Math.abs(dueCents)))],
  ];
  const created = `${new Date(issue.issuedAtMs).toISOString().slice(0, 19)}Z`;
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
