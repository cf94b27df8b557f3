/** Checks the members that were joined from several rows of a spreadsheet. */
import { accountKey, bareMeterKey, meterKey } from '../../../inputs/community/file/billing-schema.ts';
import type { Household, JoinDoubt } from '../../../inputs/community/file/member-identity.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { validIban } from '../bank/identifiers.ts';
import { listClosedMonths } from '../books/journal.ts';
import { findLatestInvoices, type IssueRequest } from '../invoices/issue.ts';
import type { Invoice, Issue } from '../model/invoice.ts';
import type { MeterTotal } from '../model/totals.ts';

/** The mean import that counts as any plant's standby. It is about 14 kWh a month, less than a home uses. */
const STANDBY_W = 20;
/** A large plant may draw this much, if that is a small share of its export. */
const LARGE_STANDBY = { meanW: 60, exportShare: 0.05 };

/** Whether the rows' meters feed in, and import no more than a plant's standby. */
function onlyProduces({ meters }: Household, all: readonly MeterTotal[]): boolean {
  const keys = meters.map(meterKey);
  const own = all.filter(({ meter }) => keys.includes(meterKey(meter)));
  if (own.length === 0 || own.some(({ coveredMs }) => coveredMs === 0)) return false;

  // A meter that counts only export is a plant's, even in a month of snow.
  const imports = own.filter(({ isImport }) => isImport);
  if (imports.length === 0) return true;

  const importWh = sumBy(imports, ({ wh }) => wh);
  const exportWh = sumBy(own, ({ wh }) => wh) - importWh;
  const meanW = sumBy(imports, ({ wh, coveredMs }) => (wh * HOUR_MS) / coveredMs);
  const isLarge = importWh <= LARGE_STANDBY.exportShare * exportWh;
  return exportWh > 0 && meanW <= (isLarge ? LARGE_STANDBY.meanW : STANDBY_W);
}

/** Whether the rows are one consumer and its plants, so that nobody pays for another's consumption. */
const isProsumer = ({ households, hasSeveralCompanies }: JoinDoubt, all: readonly MeterTotal[]): boolean =>
  !hasSeveralCompanies && households.filter((own) => !onlyProduces(own, all)).length === 1;

/** Whether `invoice` is the first of its account to use the household's meters, or else its bank account. */
function isNew({ meters, iban }: Household, invoice: Invoice, earlier: readonly Invoice[]): boolean {
  const keys = meters.map(bareMeterKey);
  const billsMeter = (own: Invoice) => own.meters.some((id) => keys.includes(bareMeterKey(id)));
  if (earlier.some(billsMeter)) return false;
  if (billsMeter(invoice)) return true;

  return iban !== undefined && !earlier.some(({ recipient }) => recipient.iban === validIban(iban));
}

/**
 * Returns warnings. Throws CONFIG_INVALID if one household might pay for its namesake, unless the books have already
 * billed them as one.
 */
export function checkJoinedRows(
  { source, books, rebuild }: IssueRequest,
  issue: Issue,
  meterTotals: readonly MeterTotal[],
): string[] {
  if (!source.rowNotes?.some(({ doubt, quantities }) => doubt ?? quantities?.openingBalance)) return [];

  const billed = listClosedMonths(books).map((month) => findLatestInvoices(books, month));

  return source.rowNotes.flatMap(({ doubt, quantities }, index) => {
    const key = accountKey(source.file.members[index]!);
    const invoice = issue.invoices.find(({ account }) => account === key);
    const earlier = billed.flatMap((invoices) => invoices.get(key) ?? []);

    const warnings = invoice?.openingCents && quantities?.openingBalance ? [quantities.openingBalance] : [];
    if (doubt === undefined) return warnings;

    // A rebuilt month was billed before, and orders nothing.
    const isFirst = invoice && !rebuild && doubt.households.some((own) => isNew(own, invoice, earlier));
    if (isFirst && doubt.refusal && !isProsumer(doubt, meterTotals)) throw doubt.refusal;

    const last = earlier.at(-1);
    if (last === undefined) return [...warnings, doubt.warning];

    const former = last.memberNumber === undefined ? key : last.recipient.name;
    const split = `Of two members, give the one who keeps the balance "${former}" in a column "Former name"`;
    return [...warnings, `${doubt.warning}. ${split}`];
  });
}
