import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { BASE_PARAMS } from '../../../chain/protocol/presets/presets.ts';
import { readOwnHome } from '../../../inputs/community/own-home.ts';
import { scratchFile } from '../../../platform/files/testing/scratch.ts';
import { privateTermsOf } from './private-terms.ts';

/** Step 0 begins at midnight in Turin. */
function termsOf(tariff: object, currency = 'EUR') {
  const { dir } = scratchFile();
  writeFileSync(join(dir, 'tariff.json5'), JSON.stringify(tariff));
  const config = { feeds: {}, household: { tariffFile: 'tariff.json5', exportLimitW: 3000 } } as never;
  const model = readOwnHome(dir, config, { timeZone: 'Europe/Rome', currency });
  return privateTermsOf({ params: BASE_PARAMS } as never, model);
}

it("gives the agent the tariff, scheme and export limit of the node's settings", () => {
  const { supplierPrices, schemeRates, exportLimitW } = termsOf({
    buyPerKwh: 0.3,
    feedInPerKwh: 0.05,
    bands: [{ from: '00:00', until: '06:00', buyPerKwh: 0.1 }],
    incentive: { scheme: 'italy', zone: 'north', producersPercent: 0, valorisationPerMwh: { 2025: 10 } },
  });
  expect(exportLimitW).toBe(3000);
  expect(supplierPrices!(5, 0)).toMatchObject({ buyMicroEurPerKwh: 100_000, sellMicroEurPerKwh: 50_000 });
  expect(supplierPrices!(6, 0).buyMicroEurPerKwh).toBe(300_000);
  // The highest premium of 120, the northern supplement of 10 and the valorisation of 10 EUR/MWh.
  expect(schemeRates!(0, 100_000)).toEqual({ importMicroEurPerKwh: 140_000, exportMicroEurPerKwh: 0 });
});

it('refuses a tariff that is mistyped or does not fit the currency', () => {
  expect(() => termsOf({ buyPerKwh: 0.3, feedIn: 0.05 })).toThrow(/tariff\.json5.*feedIn/);
  expect(() => termsOf({ buyPerKwh: 3, incentive: { scheme: 'italy', zone: 'north' } }, 'SEK')).toThrow(
    'paid in EUR',
  );
});
