/** The text of a bill, shared by the printed page, the terminal and the dashboard. */
import { kwhText, withKwh } from '../../reports/format.ts';
import { SIMULATED_TEXT } from '../../reports/statement/rows.ts';
import { centsText } from '../cents.ts';
import type { Bill } from './bills.ts';
import { formatStoredText } from './stored-texts.ts';

export const billTitle = ({ membershipEnded, number }: Bill): string =>
  `${membershipEnded === null ? 'Statement' : 'Final bill'} ${number}`;

export function dueText({ closingCents }: Bill, currency: string): string {
  if (closingCents === 0) return 'Nothing is due';
  return `${closingCents < 0 ? 'Amount due' : 'Credit in your favour'}: ${centsText(Math.abs(closingCents))} ${currency}`;
}

/** From the opening to the closing balance. */
export function billRows({ openingCents, lines, closingCents }: Bill) {
  return [
    { text: 'opening balance', note: '', energyWh: 0, cents: openingCents },
    ...lines.map((line) => ({ ...line, text: formatStoredText(line.text) })),
    { text: 'closing balance', note: '', energyWh: 0, cents: closingCents },
  ].map(({ text, note, energyWh, cents }) => ({
    text: text[0]!.toUpperCase() + text.slice(1),
    note,
    kwh: energyWh === 0 ? '' : kwhText(energyWh),
    amount: centsText(cents),
  }));
}

export function billFacts(bill: Bill, currency: string): [string, string][] {
  const facts: [string, string][] = [
    ['Imported', withKwh(bill.importWh)],
    ['Exported', withKwh(bill.exportWh)],
    ['Shared with members', withKwh(bill.sharedWh)],
  ];
  if (bill.supplierVatCents)
    facts.push(['VAT in grid purchases', `${centsText(bill.supplierVatCents)} ${currency}`]);
  if (bill.savingCents !== null) {
    facts.push([
      'Saving',
      `${centsText(bill.savingCents)} ${currency}, against the same metered energy without the community`,
    ]);
  }
  return facts;
}

export function billNotices({ simulated, membershipEnded, estimatedSteps, savingBasis }: Bill): string[] {
  return [
    savingBasis !== undefined &&
      "This month was settled again, on the grid operator's data wherever there were any. The amounts here are provisional; the difference is booked in a later month.",
    savingBasis === 'final' && 'The saving is the final one.',
    savingBasis === 'unknown' &&
      'To see the final saving, check your settlement file with: wattmesh billing verify',
    simulated && SIMULATED_TEXT,
    membershipEnded !== null &&
      `Membership ended on ${membershipEnded}. Later payments and corrections appear on a further statement.`,
    estimatedSteps > 0 &&
      `Intervals estimated for lack of a reading: ${estimatedSteps}. The next reading corrects an estimate.`,
  ].filter((notice) => notice !== false);
}
