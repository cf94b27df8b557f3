import { parse } from 'csv-parse/sync';
import { expect, it } from 'vitest';
import { monthFiles } from './documents.ts';

const CENTS = [
  ['purchases', -3000],
  ['purchases', -150],
  ['sales', 1200],
  ['charges', -75],
  ['rewards', 40],
  ['corrections', -8],
  ['payments', 500],
  ['rounding', 1],
];

const BILL = {
  ...{ number: '2027-02-0003', member: 'p-0003', name: 'Loft', address: '' },
  ...{ importWh: 120_500, exportWh: 60_250, sharedWh: 45_125 },
  ...{ openingCents: -700, openingNanoEur: '-7004000000' },
  ...{ closingCents: -2192, closingNanoEur: '-21916000000' },
  lines: CENTS.map(([group, cents]) => ({ group, cents, text: group, note: '', energyWh: 0 })),
  ...{ supplierVatCents: 210, savingCents: 333, estimatedSteps: 2, simulated: false },
  membershipEnded: '2027-02-20 00:00',
};

it('writes a row of statements.csv', () => {
  const steps = { fromStep: 0, untilStep: 672, finalUntilStep: 672, stepMs: 3_600_000 };
  const month = { month: '2027-02', timeZone: 'UTC', calendarStartMs: Date.parse('2027-02-01'), ...steps };
  const billed = { ...month, community: 'Lane', currency: 'CHF', genesisHash: 'aa', bills: [BILL] };

  expect(parse(monthFiles(billed, { isDraft: false })['statements.csv'], { columns: true })).toEqual([
    {
      ...{ number: '2027-02-0003', month: '2027-02', member: 'p-0003', name: 'Loft', currency: 'CHF' },
      ...{ importKwh: '120.500', exportKwh: '60.250', sharedKwh: '45.125', opening: '-7.00' },
      ...{ purchases: '-31.50', sales: '12.00', charges: '-0.75', rewards: '0.40', corrections: '-0.08' },
      ...{ payments: '5.00', rounding: '0.01', closing: '-21.92', amountDue: '21.92' },
      ...{ supplierVat: '2.10', saving: '3.33', estimatedSteps: '2', finalBill: 'true', simulated: 'false' },
      ...{ openingNanoEur: '-7004000000', closingNanoEur: '-21916000000' },
    },
  ]);
});
