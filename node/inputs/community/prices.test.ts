import { expect, it } from 'vitest';
import { tempFiles } from '../tables/testing/temp-files.ts';
import { loadPriceReplay } from './prices.ts';

const fileWith = tempFiles();
/** 09:00 in Italy. */
const PARAMS = { calendarStartMs: Date.UTC(2025, 7, 15, 7), stepNominalMs: 3_600_000 };

it.each(['2025-01-15', '2025-03-30', '2025-10-26'])(
  'replays whole steps of %s from the same local hour',
  async (date) => {
    const rows = ['09:00,60', '09:15,100', '09:30,140', '09:45,180', '10:00,50'].map(
      (row) => `${date} ${row}`,
    );
    const given = { file: fileWith(rows.join('\n')), date, priceTimeZone: 'Europe/Rome' };
    const { source, stepPriceAt } = await loadPriceReplay(PARAMS, { ...given, steps: 1 });
    expect(stepPriceAt(PARAMS.calendarStartMs)).toBe(120_000);
    expect(source).toMatchObject(given);
    await expect(loadPriceReplay(PARAMS, { ...given, steps: 2 })).rejects.toMatchObject({
      code: 'PRICE_DATE_MISSING',
    });
  },
);

it('refuses a price that the chain would refuse', async () => {
  const given = { file: fileWith('2025-08-15T07:00Z,10001'), date: '2025-08-15', steps: 1 };
  await expect(loadPriceReplay(PARAMS, given)).rejects.toThrow("beyond the chain's limit of 10000");
});
