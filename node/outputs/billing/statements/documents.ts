/** The files of a month: a printable page per bill, the bookkeeper's CSV and the record in JSON. */

import { escapeMarkup } from '../../../platform/util/text.ts';
import { kwhText } from '../../reports/format.ts';
import { fieldList, number, pageStart, row, table, writeTableCss } from '../../reports/statement/markup.ts';
import { centsText } from '../cents.ts';
import { formatTable } from '../column-table.ts';
import { finalSteps, spanText } from '../period.ts';
import { type Bill, type BilledMonth, GROUPS, groupCents } from './bills.ts';
import { billFacts, billNotices, billRows, billTitle, dueText } from './wording.ts';

export const RECORD_FILE = 'month.json';

const STYLE = `
body { font: 14px/1.45 system-ui, sans-serif; margin: 2rem auto; max-width: 44rem; padding: 0 1rem; color: #1a1a1a; background: #fff; overflow-wrap: anywhere; }
h1 { font-size: 1.5rem; margin: 0 0 1rem; } small, dt { color: #555; } td small { display: block; }
address { font-style: normal; font-size: 1.1em; }
.due { border: 2px solid; padding: .6rem .9rem; } .due strong { display: block; font-size: 1.3em; }
${writeTableCss()}
.n { text-align: right; white-space: nowrap; } tr { break-inside: avoid; }
tbody tr:last-child td { font-weight: bold; border-top: 2px solid; border-bottom: 0; }
dl { display: grid; grid-template-columns: max-content 1fr; gap: .2rem 1.5rem; } dd { margin: 0; }
@page { margin: 18mm; } @media print { body { margin: 0; max-width: none; font-size: 12px; } }
`;

function billHtml(billed: BilledMonth, bill: Bill, isDraft: boolean): string {
  const { community, currency, month, timeZone, genesisHash } = billed;
  const title = escapeMarkup(`${isDraft ? 'Draft: ' : ''}${billTitle(bill)}`);
  const rows = billRows(bill).map(({ text, note, kwh, amount }) =>
    row('td', [`${escapeMarkup(text)}<small>${escapeMarkup(note)}</small>`, number(kwh), number(amount)]),
  );
  const request =
    bill.closingCents < 0
      ? `Quote ${bill.number} with your payment. Deduct anything you have paid that is not listed below.`
      : '';
  const heading = fieldList([
    ['Community', community],
    ['Member', bill.displayName ?? bill.member],
    ['Period', `${spanText(billed, finalSteps(billed))} (${timeZone})`],
  ]);
  const notices = billNotices(bill).map((notice) => `<p>${escapeMarkup(notice)}</p>`);
  return `${pageStart(title, STYLE)}
<h1>${title}</h1>
<address><strong>${escapeMarkup(bill.name)}</strong><br>${escapeMarkup(bill.address)}</address>
${heading}
<p class="due"><strong>${escapeMarkup(dueText(bill, currency))}</strong>${isDraft ? 'This is a preview. Do not pay it.' : escapeMarkup(request)}</p>
${notices.join('\n')}
${table(['Item', number('kWh'), number(currency)], rows)}
${fieldList(billFacts(bill, currency))}
<p><small>Charges are negative, credits positive. The grid supplies and buys what members do not exchange; netting
matches members' surplus and demand after metering. Fractions of a cent are carried forward.<br>
Every entry: <code>wattmesh prosumer statement --member ${escapeMarkup(bill.member)} --month ${escapeMarkup(month)}</code><br>
Chain <code>${escapeMarkup(genesisHash)}</code></small></p>
</body></html>
`;
}

function billsCsv({ month, currency, bills }: BilledMonth): string {
  const known = (cents: number | null) => (cents === null ? null : centsText(cents));
  return formatTable(bills, {
    number: (bill) => bill.number,
    month: () => month,
    member: (bill) => bill.member,
    name: (bill) => bill.name,
    currency: () => currency,
    importKwh: (bill) => kwhText(bill.importWh),
    exportKwh: (bill) => kwhText(bill.exportWh),
    sharedKwh: (bill) => kwhText(bill.sharedWh),
    opening: (bill) => centsText(bill.openingCents),
    ...Object.fromEntries(GROUPS.map((group) => [group, (bill: Bill) => centsText(groupCents(bill, group))])),
    closing: (bill) => centsText(bill.closingCents),
    amountDue: (bill) => centsText(-bill.closingCents),
    supplierVat: (bill) => known(bill.supplierVatCents),
    saving: (bill) => known(bill.savingCents),
    estimatedSteps: (bill) => bill.estimatedSteps,
    finalBill: (bill) => bill.membershipEnded !== null,
    simulated: (bill) => bill.simulated,
    openingNanoEur: (bill) => bill.openingNanoEur,
    closingNanoEur: (bill) => bill.closingNanoEur,
  });
}

/** Text by file name. */
export function monthFiles(billed: BilledMonth, { isDraft }: { isDraft: boolean }): Record<string, string> {
  return {
    ...Object.fromEntries(
      billed.bills.map((bill) => [`${bill.number}.html`, billHtml(billed, bill, isDraft)]),
    ),
    'statements.csv': billsCsv(billed),
    ...(isDraft ? {} : { [RECORD_FILE]: `${JSON.stringify(billed, null, 2)}\n` }),
  };
}
