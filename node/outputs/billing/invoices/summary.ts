/** One flat record per invoice, for `--json` and the bookkeeper's CSV. */
import { type CsvCell, csvText } from '../../../platform/files/csv-output.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { sumCents } from '../cents.ts';
import { type Invoice, type InvoiceLine, type Issue, supplierEnergy } from '../model/invoice.ts';
import { sumVat, supplyVatCents } from '../model/vat.ts';

/** Null for a correction whose deductions do not state their direction. */
function buildVatFields({ lines, deductions }: Invoice) {
  if (deductions.some(({ isSale }) => isSale === undefined))
    return { outputVat: null, inputVat: null, outputVatRates: null, inputVatRates: null };

  const all = [...lines, ...deductions];
  const inputCents = 0 - supplyVatCents(all);
  const rates = (isSale: boolean) =>
    sumVat(all)
      .flatMap((sum) => (sum.isSale === isSale && sum.vatBps > 0 ? sum.vatBps / 100 : []))
      .join(' ');

  return {
    outputVat: (sumBy(all, ({ vatCents }) => vatCents) + inputCents) / 100,
    inputVat: inputCents / 100,
    outputVatRates: rates(false),
    inputVatRates: rates(true),
  };
}

/** Energy is in kWh and amounts are in currency units; what the member owes is positive. */
export function summariseInvoice(issue: Issue, invoice: Invoice) {
  const lines = [...invoice.lines, ...invoice.deductions];
  const net = (...kinds: InvoiceLine['kind'][]) =>
    sumBy(lines, (line) => (kinds.includes(line.kind) ? line.netCents : 0)) / 100;
  const supplier = supplierEnergy(issue.terms, invoice);

  return {
    number: invoice.number,
    month: issue.month,
    member: invoice.member,
    name: invoice.recipient.name,
    currency: issue.terms.currency,
    issueDate: issue.issueDate,
    dueDate: issue.dueDate,
    from: invoice.from,
    to: invoice.to,
    corrects: invoice.corrects,
    importKwh: invoice.importWh / 1000,
    exportKwh: invoice.exportWh / 1000,
    receivedKwh: invoice.receivedWh / 1000,
    suppliedKwh: invoice.suppliedWh / 1000,
    supplierImportKwh: supplier.importWh / 1000,
    supplierExportKwh: supplier.exportWh / 1000,
    received: net('received'),
    supplied: net('supplied'),
    grid: net('grid-import', 'grid-export', 'corrected-import', 'corrected-export', 'sharing-charges'),
    trading: net(
      'trades',
      'trade-fees',
      'imbalance',
      'rewards',
      'penalties',
      'import-levy',
      'export-levy',
      'shared-reward',
    ),
    fee: net('fee'),
    incentive: net('incentive'),
    earlierMonths: net('earlier'),
    invoicedBefore: net('invoiced'),
    vat: sumBy(lines, ({ vatCents }) => vatCents) / 100,
    total: invoice.totalCents / 100,
    dueBefore: invoice.previousCents / 100,
    paid: sumCents(invoice.payments) / 100,
    ordered: sumCents(invoice.pending) / 100,
    amountDue: invoice.dueCents / 100,
    settledBy: invoice.settledBy,
    saving: invoice.saving && invoice.saving.cents / 100,
    estimatedSteps: invoice.estimate?.steps ?? 0,
    finalBill: invoice.isFinal,
    ...buildVatFields(invoice),
    oneOff: net('charge'),
  };
}

/** The issue must have an invoice. */
export function formatSummaryCsv(issue: Issue): string {
  const rows = issue.invoices.map((invoice) => summariseInvoice(issue, invoice));
  const cell = ([name, value]: [string, CsvCell]): CsvCell =>
    typeof value === 'number' && name !== 'estimatedSteps'
      ? value.toFixed(name.endsWith('Kwh') ? 3 : 2)
      : value;

  return csvText(
    Object.keys(rows[0]!),
    rows.map((row) => Object.entries(row).map(cell)),
  );
}
