import { parse } from 'csv-parse/sync';
import { beforeEach, expect, it } from 'vitest';
import { ask } from '../../testing/fake-node.ts';
import { enterSandbox } from '../../testing/sandbox.ts';

beforeEach(enterSandbox);

const LINE = {
  ...{ step: 7, kind: 'aggregator-purchase', counterparty: 'p-0002', energyWh: 1100 },
  ...{ priceMicroEurPerKwh: 220_000, valueNanoEur: '-242000000', feeNanoEur: '-3000000' },
  ...{ bonusNanoEur: '1000000', penaltyNanoEur: '-24000000', amountNanoEur: '-268000000' },
  ...{ substituted: false, corrected: true, receiptId: 'ab', blockHeight: 60, blockHash: 'cd', final: true },
};
const TARIFF = {
  ...{ energyNanoEur: '-150', networkNanoEur: '-40', leviesNanoEur: '-30' },
  ...{ vatNanoEur: '-22', roundingNanoEur: '-9', surchargeNanoEur: '-24' },
};

it('prints a row of a statement as CSV', async () => {
  const outcome = { savingNanoEur: '62000000', standAloneNanoEur: '330000000', sharedWh: 450 };
  const { out } = await ask('prosumer statement --member p-0001 --format csv', {
    prosumer_getStatement: {
      lines: [{ ...LINE, calendarMs: Date.parse('2027-02-01T07:00Z'), tariff: TARIFF }],
      readings: [{ step: 7, substituted: false, simulated: true, outcome }],
    },
  });

  // Most columns repeat a field of the line.
  const fields = Object.entries(LINE).map(([name, value]) => [name, String(value)]);
  expect(parse(out, { columns: true })).toEqual([
    {
      ...Object.fromEntries(fields),
      beginUtc: '2027-02-01T07:00:00.000Z',
      ...{ tariffEnergyNanoEur: '-150', tariffNetworkNanoEur: '-40', tariffLeviesNanoEur: '-30' },
      ...{ tariffVatNanoEur: '-22', tariffRoundingNanoEur: '-9', tariffSurchargeNanoEur: '-24' },
      ...{ simulated: 'true', stepSavingNanoEur: '62000000', stepStandAloneNanoEur: '330000000' },
      ...{ stepSharedWh: '450', counterpartyName: 'n03 (p-0002)' },
    },
  ]);
});
