/** Reads ISO 20022 bank statements: CAMT.053, and the reports and notifications of CAMT.052 and 054. */
import { XMLParser, XMLValidator } from 'fast-xml-parser';
import { cleanText, TableError } from '../../tables/table.ts';
import { sumOf } from '../invoices/invoice.ts';
import type { BankStatement, BankTransaction } from './transaction.ts';

type Node = string | { readonly [name: string]: Node | Node[] };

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

function parse(xml: string): Node {
  const valid = XMLValidator.validate(xml);
  if (valid !== true) throw broken(`broken XML: ${cleanText(valid.err.msg)}`, valid.err.line);
  try {
    return new XMLParser({
      parseTagValue: false,
      removeNSPrefix: true,
      processEntities: false,
      ignoreAttributes: false,
    }).parse(xml);
  } catch (cause) {
    throw broken(`broken XML: ${cleanText((cause as Error).message)}`);
  }
}

/** Signed by the element's own indicator, or else by its entry's. */
function amountOf(node: Node, entry: Node): { cents: number; currency: string | null } | null {
  const path = ['Amt', 'AmtDtls/TxAmt/Amt', 'AmtDtls/InstdAmt/Amt'].find(
    (name) => texts(node, name).length > 0,
  );
  if (path === undefined) return null;
  const [text] = texts(node, path);
  const [, whole, fraction = ''] = /^\+?(?=\.?\d)(\d{0,12})(?:\.(\d{0,2})0*)?$/.exec(text!) ?? [];
  if (whole === undefined) throw broken(`"${text}" is not an amount in cents`);
  const [direction] = [...texts(node, 'CdtDbtInd'), ...texts(entry, 'CdtDbtInd')];
  if (direction !== 'CRDT' && direction !== 'DBIT')
    throw broken(`the entry of ${text} is neither credit nor debit`);
  const size = Number(whole + fraction.padEnd(2, '0'));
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

/** A collective entry is split into its transactions if they add up to it. */
function transactionsOf(entry: Node): BankTransaction[] {
  const [amount, date] = [amountOf(entry, entry), dateOf(entry)];
  if (amount === null) throw broken(`the entry of ${date} has no amount`);
  const details = all(entry, 'NtryDtls/TxDtls');
  if (details.length > 1) {
    const parts = details.flatMap((part) => {
      const own = amountOf(part, entry);
      return own === null ? [] : [{ date, ...own, ...describe(part) }];
    });
    if (parts.length === details.length && sumOf(parts, ({ cents }) => cents) === amount.cents) return parts;
  }
  const { text, ibans } = describe(details.length === 1 ? details[0]! : '');
  const batch = texts(entry, 'NtryDtls/Btch/PmtInfId', 'NtryDtls/Btch/MsgId', 'AddtlNtryInf');
  return [{ date, ...amount, text: [text, ...batch].join(' ').trim(), ibans }];
}

/** Throws TableError. */
export function parseCamt(xml: string): BankStatement {
  const document = parse(xml);
  const statements = CONTAINERS.flatMap((path) => all(document, `Document/${path}`));
  if (statements.length === 0) throw broken('this XML file is not a CAMT bank statement');
  const distinct = [
    ...new Map(statements.map((statement) => [JSON.stringify(statement), statement])).values(),
  ];
  const entries = distinct.flatMap((statement) => all(statement, 'Ntry'));
  const booked = entries.filter((entry) => (texts(entry, 'Sts', 'Sts/Cd')[0] ?? 'BOOK') === 'BOOK');
  return {
    accounts: [...new Set(statements.flatMap((statement) => texts(statement, 'Acct/Id/IBAN')))],
    transactions: booked.flatMap(transactionsOf),
    pending: entries.length - booked.length,
  };
}
