/** Reads ISO 20022 bank statements: CAMT.053, and the reports and notifications of CAMT.052 and 054. */
import { cleanText, TableError } from '../../../inputs/tables/table.ts';
import { readXmlTree } from '../../../inputs/tables/xml.ts';
import { MIB } from '../../../platform/files/read-file.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { findReasonCode, type ReturnDetails, readReturnText, splitFee } from './returns.ts';
import type { BankStatement, BankTransaction } from './transaction.ts';

type Node = string | { readonly [name: string]: Node | Node[] };

export interface CamtEntry extends Pick<BankTransaction, 'date' | 'cents'> {
  readonly account: string | undefined;
  /** 0 in a statement, 1 in an intraday report, 2 in a notification. */
  readonly rank: number;
  /** The bank's own id. */
  readonly reference: string | undefined;
  /** Several in an itemised collective entry. */
  readonly transactions: readonly BankTransaction[];
}

export interface CamtFile extends Pick<BankStatement, 'accounts' | 'pending'> {
  readonly entries: readonly CamtEntry[];
}

/** Bank transaction codes of an unpaid direct debit and a returned transfer. */
const RETURN_CODES = ['UPDD', 'RRTN'];
/** By rank. */
const CONTAINERS = ['BkToCstmrStmt/Stmt', 'BkToCstmrAcctRpt/Rpt', 'BkToCstmrDbtCdtNtfctn/Ntfctn'];
const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

const broken = (problem: string, line = 0) =>
  new TableError(line, problem, 'download the statement again, as CAMT.053 or CSV');

function children(node: Node, name: string): Node[] {
  const found = typeof node === 'object' ? (node[name] ?? []) : [];
  return Array.isArray(found) ? found : [found];
}

/** Every element at a path such as `Acct/Id/IBAN`. */
function all(node: Node, path: string): Node[] {
  let found: Node[] = [node];
  for (const name of path.split('/')) found = found.flatMap((parent) => children(parent, name));
  return found;
}

function texts(node: Node, ...paths: string[]): string[] {
  return paths
    .flatMap((path) => all(node, path))
    .flatMap((found) => (typeof found === 'string' ? found : all(found, '#text')))
    .filter((text): text is string => typeof text === 'string' && text !== '')
    .map((text) => cleanText(text.replace(/&(amp|lt|gt|quot|apos);/g, (_, name: string) => ENTITIES[name]!)));
}

const parse = (xml: string): Node =>
  readXmlTree(xml, (reason, line) => broken(`broken XML: ${reason}`, line), false);

function parseCents(text: string): number | null {
  const [, whole, fraction = ''] = /^\+?(?=\.?\d)(\d{0,12})(?:\.(\d{0,2})0*)?$/.exec(text) ?? [];
  return whole === undefined ? null : Number(whole + fraction.padEnd(2, '0'));
}

/** Signed by the element's own indicator, or else by its entry's. */
function amountOf(node: Node, entry: Node): { cents: number; currency: string | null } | null {
  const path = ['Amt', 'AmtDtls/TxAmt/Amt', 'AmtDtls/InstdAmt/Amt'].find(
    (name) => texts(node, name).length > 0,
  );
  if (path === undefined) return null;
  const [text] = texts(node, path);
  const size = parseCents(text!);
  if (size === null) throw broken(`"${text}" is not an amount in cents`);
  const [direction] = [...texts(node, 'CdtDbtInd'), ...texts(entry, 'CdtDbtInd')];
  if (direction !== 'CRDT' && direction !== 'DBIT')
    throw broken(`the entry of ${text} is neither credit nor debit`);
  return { cents: direction === 'CRDT' ? size : 0 - size, currency: texts(node, `${path}/@_Ccy`)[0] ?? null };
}

function dateOf(entry: Node): string {
  const [text = ''] = texts(entry, 'BookgDt/Dt', 'BookgDt/DtTm', 'ValDt/Dt', 'ValDt/DtTm');
  const date = text.slice(0, 10);
  const ms = /^\d{4}-\d\d-\d\d$/.test(date) ? Date.parse(date) : Number.NaN;
  if (Number.isNaN(ms) || !new Date(ms).toISOString().startsWith(date))
    throw broken(`an entry has no valid booking date: "${text}"`);
  return date;
}

function describe(details: Node): Pick<BankTransaction, 'text' | 'ibans'> {
  const parties = ['Dbtr', 'Cdtr'].map((role) => `RltdPties/${role}`);
  const words = [
    ...texts(details, ...parties.flatMap((party) => [`${party}/Nm`, `${party}/Pty/Nm`])),
    ...texts(
      details,
      'RmtInf/Ustrd',
      'RmtInf/Strd/CdtrRefInf/Ref',
      'RmtInf/Strd/RfrdDocInf/Nb',
      'RmtInf/Strd/AddtlRmtInf',
    ),
    ...texts(details, 'Refs/EndToEndId', 'AddtlTxInf').filter((text) => text !== 'NOTPROVIDED'),
  ];
  return { text: words.join(' '), ibans: texts(details, ...parties.map((party) => `${party}Acct/Id/IBAN`)) };
}

/** The amount at a path, without a sign. Null if there is none in this currency. */
function readSize(node: Node, path: string, currency: string | null): number | null {
  const [stated = currency] = texts(node, `${path}/@_Ccy`);
  return stated === currency ? parseCents(texts(node, path)[0] ?? '') : null;
}

/** The sum of an element's charges, without those that the bank marks as booked separately. */
function sumCharges(node: Node, currency: string | null): number {
  const records = all(node, 'Chrgs').flatMap((charges) => {
    const listed = all(charges, 'Rcrd');
    return listed.length > 0 ? listed : [charges];
  });
  return sumBy(
    records.filter((record) => !['false', '0'].includes(texts(record, 'ChrgInclInd')[0] ?? '')),
    (record) => readSize(record, 'Amt', currency) ?? readSize(record, 'TtlChrgsAndTaxAmt', currency) ?? 0,
  );
}

const isSet = (node: Node, path: string): boolean =>
  texts(node, path).some((text) => /^(?:true|1)$/.test(text));

/** `nodes` describe this one transaction. Charges on an ordinary payment count only if they are known to be included. */
function readFee(
  { cents, currency }: BankTransaction,
  nodes: readonly Node[],
  isReturn: boolean,
): ReturnDetails {
  const readSizes = (path: string): number[] => nodes.flatMap((node) => readSize(node, path, currency) ?? []);
  const chargesCents = nodes.map((node) => sumCharges(node, currency)).find((sum) => sum > 0) ?? 0;
  const instructed = readSizes('AmtDtls/InstdAmt/Amt');

  const stated = [...instructed, ...readSizes('AmtDtls/TxAmt/Amt'), ...readSizes('Amt')]
    .map((size) => splitFee(cents, size))
    .find(({ feeCents }) => feeCents !== undefined && (isReturn || feeCents === chargesCents));
  if (stated !== undefined) return stated;

  const isIncluded = isReturn || nodes.some((node) => isSet(node, 'Chrgs/Rcrd/ChrgInclInd'));
  return isIncluded && instructed.length === 0
    ? splitFee(cents, Math.sign(cents) * (cents + chargesCents))
    : {};
}

function addReturn(transaction: BankTransaction, nodes: readonly Node[], entry: Node): BankTransaction {
  const inText = readReturnText(transaction.text, transaction.cents);
  const information = nodes.flatMap((node) => all(node, 'RtrInf')).filter((node) => node !== '');
  const codes = [...nodes, entry].flatMap((node) => texts(node, 'BkTxCd/Domn/Fmly/SubFmlyCd'));
  const isReturn =
    inText.isReturn === true ||
    information.length > 0 ||
    isSet(entry, 'RvslInd') ||
    codes.some((code) => RETURN_CODES.includes(code));

  const [returnReason] = information.flatMap(
    (node) =>
      texts(node, 'Rsn/Cd')[0] ?? findReasonCode(texts(node, 'Rsn/Prtry', 'AddtlInf').join(' ')) ?? [],
  );
  return {
    ...transaction,
    ...inText,
    ...(isReturn && { isReturn }),
    ...(returnReason && { returnReason }),
    ...readFee(transaction, nodes, isReturn),
  };
}

/** The transactions of a collective entry; null unless they add up to it, as stated or with their charges. */
function splitEntry(
  entry: Node,
  details: readonly Node[],
  date: string,
  cents: number,
): BankTransaction[] | null {
  const stated = details.flatMap((part) => {
    const own = amountOf(part, entry);
    return own === null ? [] : [{ date, ...own, ...describe(part) }];
  });
  if (stated.length < details.length) return null;

  const charged = stated.map((part, i) => ({
    ...part,
    cents: part.cents - sumCharges(details[i]!, part.currency),
  }));
  const parts = [stated, charged].find((list) => sumBy(list, (part) => part.cents) === cents);
  return parts?.map((part, i) => addReturn(part, [details[i]!], entry)) ?? null;
}

function readEntry(entry: Node): Omit<CamtEntry, 'account' | 'rank'> {
  const amount = amountOf(entry, entry);
  const date = dateOf(entry);
  if (amount === null) throw broken(`the entry of ${date} has no amount`);
  const head = { date, cents: amount.cents, reference: texts(entry, 'AcctSvcrRef')[0] };

  const details = all(entry, 'NtryDtls/TxDtls');
  const parts = details.length > 1 ? splitEntry(entry, details, date, amount.cents) : null;
  if (parts !== null) return { ...head, transactions: parts };

  const only = details.length === 1 ? details[0]! : '';
  const { text, ibans } = describe(only);
  const batch = texts(entry, 'NtryDtls/Btch/PmtInfId', 'NtryDtls/Btch/MsgId', 'AddtlNtryInf');
  const whole = { date, ...amount, text: [text, ...batch].join(' ').trim(), ibans };
  return { ...head, transactions: [addReturn(whole, [only, entry], entry)] };
}

/** Throws TableError. */
export function parseCamtFile(xml: string): CamtFile {
  // Parsing a large file of another kind would take seconds.
  const document = xml.length > MIB && !xml.includes('BkToCstmr') ? '' : parse(xml);
  const statements = CONTAINERS.flatMap((path, rank) =>
    all(document, `Document/${path}`).map((node) => ({
      node,
      rank,
      account: texts(node, 'Acct/Id/IBAN')[0],
    })),
  );
  if (statements.length === 0) throw broken('this XML file is not a CAMT bank statement');

  const distinct = new Map(statements.map((statement) => [JSON.stringify(statement.node), statement]));
  const entries = [...distinct.values()].flatMap(({ node, ...source }) =>
    all(node, 'Ntry').map((entry) => ({ entry, source })),
  );
  const booked = entries.filter(({ entry }) => (texts(entry, 'Sts', 'Sts/Cd')[0] ?? 'BOOK') === 'BOOK');
  return {
    accounts: statements.flatMap(({ account }) => account ?? []),
    entries: booked.map(({ entry, source }) => ({ ...source, ...readEntry(entry) })),
    pending: entries.length - booked.length,
  };
}

export function joinEntries({ accounts, entries, pending }: CamtFile): BankStatement {
  const transactions = entries.flatMap((entry) => entry.transactions);
  return { layout: 'camt', accounts: [...new Set(accounts)], transactions, pending };
}

/** Throws TableError. */
export const parseCamt = (xml: string): BankStatement => joinEntries(parseCamtFile(xml));
