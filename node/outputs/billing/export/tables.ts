/** A year's CSV files. Each column of amounts can be added up. */
import { centsText, sumCents } from '../cents.ts';
import { formatTable } from '../column-table.ts';
import { sumAmounts, type Year } from './year.ts';

export const documentsCsv = ({ documents, currency }: Year): string =>
  formatTable(documents, {
    number: ({ invoice }) => invoice.number,
    issueDate: ({ date }) => date,
    month: ({ issue }) => issue.month,
    member: ({ member }) => member.id,
    name: ({ invoice }) => invoice.recipient.name,
    vatId: ({ invoice }) => invoice.recipient.vatId,
    corrects: ({ invoice }) => invoice.corrects,
    currency: () => currency,
    sales: ({ amounts }) => centsText(sumAmounts(amounts, 'sale', 'netCents')),
    outputVat: ({ amounts }) => centsText(sumAmounts(amounts, 'sale', 'vatCents')),
    purchases: ({ amounts }) => centsText(sumAmounts(amounts, 'purchase', 'netCents')),
    inputVat: ({ amounts }) => centsText(sumAmounts(amounts, 'purchase', 'vatCents')),
    other: ({ amounts }) => centsText(sumAmounts(amounts, 'other', 'netCents')),
    total: ({ invoice }) => centsText(invoice.totalCents),
  });

export const paymentsCsv = ({ payments, currency }: Year): string =>
  formatTable(payments, {
    date: ({ date }) => date,
    member: ({ member }) => member.id,
    name: ({ member }) => member.name,
    currency: () => currency,
    amount: ({ cents }) => centsText(cents),
    invoice: ({ number }) => number,
    source: ({ source }) => (source === 'format-1' ? 'bank' : source),
    bankEntry: ({ entry }) => entry,
    reference: ({ reference = null }) => reference,
  });

export const balancesCsv = ({ members, currency }: Year): string =>
  formatTable(members, {
    member: ({ id }) => id,
    name: ({ name }) => name,
    currency: () => currency,
    opening: ({ openingCents }) => centsText(openingCents),
    takenOver: ({ takenOverCents }) => centsText(takenOverCents),
    invoiced: ({ invoicedCents }) => centsText(invoicedCents),
    paid: ({ paidCents }) => centsText(paidCents),
    closing: ({ closingCents }) => centsText(closingCents),
    writtenOff: ({ writeOffs }) => centsText(sumCents(writeOffs)),
  });

export const writeOffsCsv = ({ writtenOff, currency }: Year): string =>
  formatTable(writtenOff, {
    date: ({ date }) => date,
    member: ({ member }) => member.id,
    name: ({ member }) => member.name,
    kind: ({ reverses }) => (reverses ? 'reversal' : 'write-off'),
    invoice: ({ number }) => number,
    vatPercent: ({ vatBps }) => vatBps && vatBps / 100,
    currency: () => currency,
    net: ({ cents, vatCents }) => centsText(cents - vatCents),
    vat: ({ vatCents }) => centsText(vatCents),
    amount: ({ cents }) => centsText(cents),
    reason: ({ reference = null }) => reference,
  });

/** Has both the month of issue and that of supply, because countries differ in which of them counts. */
export function vatCsv({ documents, currency }: Year): string {
  const taxed = documents
    .flatMap(({ date, issue, amounts }) =>
      amounts.map((own) => ({ ...own, issued: date.slice(0, 7), month: issue.month })),
    )
    .filter(({ direction }) => direction !== 'other');
  const groups = Map.groupBy(taxed, (own) => [own.issued, own.month, own.direction, own.vatBps].join());

  const rows = [...groups]
    .sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }))
    .map(([, amounts]) => ({ ...amounts[0]!, amounts }));
  return formatTable(rows, {
    issueMonth: ({ issued }) => issued,
    month: ({ month }) => month,
    direction: ({ direction }) => direction,
    vatPercent: ({ vatBps }) => vatBps / 100,
    currency: () => currency,
    net: ({ amounts, direction }) => centsText(sumAmounts(amounts, direction, 'netCents')),
    vat: ({ amounts, direction }) => centsText(sumAmounts(amounts, direction, 'vatCents')),
  });
}
