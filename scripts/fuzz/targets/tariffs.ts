/** Written tariffs: the chain must accept every tariff that the schema accepts. */

import { isValidTariff } from '../../../node/chain/market/tariff.ts';
import { JsonTextError, readJsonText } from '../../../node/inputs/config/json-text.ts';
import { toChainTariff } from '../../../node/inputs/tariffs/convert.ts';
import { placeOfRule } from '../../../node/inputs/tariffs/holidays.ts';
import { currencyProblemOf, tariffSchema } from '../../../node/inputs/tariffs/schema.ts';
import { bytesOfTexts, invariant, type Target } from '../interface.ts';

const TEXTS = [
  '{buyPerKwh:0.3,feedInPerKwh:0.08,bands:[{days:"fri-mon,wed",from:"23:00",until:"8:00",buyPerKwh:0.1}]}',
  '{wholesale:{buyFactor:1.1},vatPercent:22,holidays:["IT","02-29","2027-03-17","easter-2","05-last-mon"]}',
  '{buyPerKwh:36,feedInPerKwh:5,feedInAtNegativePrices:false,wholesale:{exchangeRate:400}}',
  '{bands:[{days:"sun",buyPerKwh:1}]}',
];

function run(input: Uint8Array): string {
  try {
    const { data } = tariffSchema.safeParse(readJsonText(new TextDecoder().decode(input)).value);
    if (data === undefined) return 'refused';
    // Each new location would start a process.
    if (data.holidays?.some(placeOfRule)) return 'place';
    const currency = ['EUR', 'CZK', 'HUF'].find((code) => currencyProblemOf(data, code) === null);
    if (currency === undefined) return 'refused';
    const tariff = toChainTariff(data, { timeZone: 'UTC', currency, startMs: Date.UTC(2027, 0) });
    invariant(isValidTariff(tariff), 'the chain rejects a tariff that the schema accepts');
    return 'read';
  } catch (error) {
    if (error instanceof JsonTextError) return 'syntax';
    throw error;
  }
}

export const tariffTarget: Target = {
  name: 'tariff',
  about: 'days, times and holiday rules: refused, or converted to a valid tariff',
  maxBytes: 2048,
  briefRuns: 300,
  mustReach: ['read', 'refused'],
  open: () => ({ seeds: bytesOfTexts(TEXTS), words: bytesOfTexts(['24:00', '-', ',', 'sun', '99']), run }),
};
