/** Checks an issue's prices and issuer for typing errors and omissions. */
import { hasPlaceholderTariff } from '../../../inputs/community/file/placeholder.ts';
import { toMicro } from '../../../inputs/tariffs/bands.ts';
import { addMonths } from '../../../platform/util/time.ts';
import { listIssues } from '../books/journal.ts';
import { buildLedger } from '../books/ledger.ts';
import { listIssuerAdditions, listIssuerChanges } from '../invoices/content.ts';
import type { IssueRequest } from '../invoices/issue.ts';
import type { Issue } from '../model/invoice.ts';
import { lastDayOf, listRatePeriods, type Rates, ratesOn } from '../model/terms.ts';
import type { Finding } from './finding.ts';

/** A slipped decimal point changes a value tenfold. */
const SLIP_FACTOR = 10;
/** Shared energy is rarely dearer than a supplier's. */
const MAX_SUPPLIER_FACTOR = 1.5;

/** In millionths of the currency; 0 if not set. */
const listPrices = ({ prices }: Rates) => ({
  'billing.buyPerKwh': prices?.buyMicroEurPerKwh ?? 0,
  'billing.sellPerKwh': prices?.sellMicroEurPerKwh ?? 0,
});

/** The dearest purchase price before VAT; 0 if it follows the wholesale market. */
function findSupplierPrice({ tariff }: Rates): number {
  if (tariff.wholesale) return 0;
  const energy = Math.max(...[tariff, ...(tariff.bands ?? [])].map(({ buyPerKwh }) => toMicro(buyPerKwh)));
  return energy + toMicro(tariff.networkPerKwh) + toMicro(tariff.leviesPerKwh);
}

function describeImplausible(rates: Rates, before: Rates | undefined): string[] {
  const prices = listPrices(rates);
  const earlier = before && listPrices(before);
  const supplier = findSupplierPrice(rates);
  const buy = prices['billing.buyPerKwh'];

  return (Object.keys(prices) as (keyof typeof prices)[]).flatMap((key) => {
    const price = prices[key];
    const old = earlier?.[key] ?? 0;
    const lead = `${key} is ${price / 1e6}`;
    if (supplier > 0 && price > MAX_SUPPLIER_FACTOR * supplier)
      return `${lead}, but a supplier charges ${supplier / 1e6}`;

    // The remaining signs can be intended, so they are shown only when a value is new.
    if (price === 0 || price === old) return [];
    if (key === 'billing.buyPerKwh' && price * SLIP_FACTOR <= supplier)
      return `${lead}, but a supplier charges ${supplier / 1e6}`;
    return key === 'billing.sellPerKwh' && price > buy && buy > 0
      ? `${lead}, more than the ${buy / 1e6} that buyers pay`
      : [];
  });
}

export function checkPrices({ source, books, reprice }: IssueRequest, issue: Issue): Finding[] {
  const { month, terms, revision } = issue;
  if (revision > 1 && !reprice) return [];

  const last = listIssues(books, addMonths(month, -1)).at(-1);
  const periods = listRatePeriods(terms, month);
  const before = [last && ratesOn(last.terms, lastDayOf(last.month)), ...periods];
  const findings = periods
    .flatMap((rates, i) => describeImplausible(rates, before[i]))
    .map((message): Finding => ({ level: 'doubt', message, remedy: 'check it for a typing error' }));
  if (!hasPlaceholderTariff(source)) return findings;

  const isBilled = terms.model === 'community' || (terms.prices === null && !terms.isVirtual);
  const message = `the ${isBilled ? 'amounts' : 'savings'} on the invoices follow from the placeholder tariff of "community init"`;
  const remedy = 'enter the real prices, and delete the PLACEHOLDER comment';
  return [...findings, { level: isBilled ? 'doubt' : 'warning', message, remedy }];
}

/** Books that began without the key go on with the default. */
export function checkModel({ source, books, rebuild }: IssueRequest): Finding[] {
  if (source.file.billing?.model !== undefined) return [];

  const message =
    'billing.model is not set, so the invoices cover all energy, and members who keep their own suppliers would pay twice';
  const remedy =
    'set billing: { model: "own-suppliers" } if they do, or "community" if the community bills all their energy';
  return [{ level: listIssues(books).length === 0 && !rebuild ? 'stop' : 'warning', message, remedy }];
}

export function checkIssuer({ books, reprice }: IssueRequest, issue: Issue): Finding[] {
  const { issuer, month, revision } = issue;
  const documents = [...buildLedger({ entries: [...books.entries, issue] }).documents.values()];
  const corrected = new Set(documents.map(({ invoice }) => invoice.corrects));
  const standing = documents.filter(({ invoice }) => !corrected.has(invoice.number));
  const findings: Finding[] = [];

  const lacking = standing.filter((document) => listIssuerAdditions(document, issuer).length > 0);
  if (lacking.length > 0)
    findings.push({
      level: 'warning',
      message: `invoices of ${[...new Set(lacking.map((document) => document.issue.month))].sort().join(', ')} charge VAT without the issuer's ${listIssuerAdditions(lacking[0]!, issuer).join(' and ')}`,
      remedy: 'run "billing close --revise" for each of these months',
    });

  const kept = standing
    .filter((document) => document.issue.month === month)
    .flatMap((document) => listIssuerChanges(document.issue.issuer, issuer));
  if (revision > 1 && !reprice && kept.length > 0)
    findings.push({
      level: 'warning',
      message: `invoices of ${month} keep the issuer's former ${[...new Set(kept)].join(' and ')}`,
      remedy: 'if that was wrong, --reprice corrects them',
    });
  return findings;
}
