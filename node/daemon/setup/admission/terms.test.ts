import { expect, it } from 'vitest';
import { createTestGenesis } from '../../../chain/market/testing/helpers.ts';
import { Policy, SHARING_KEYS } from '../../../chain/protocol/types.ts';
import { toChainTariff } from '../../../inputs/tariffs/convert.ts';
import { policyOfTerms } from './terms.ts';

function policyWith(key: number, timeZone = 'Europe/Vienna') {
  const tariff = toChainTariff({ buyPerKwh: 0.16 }, { timeZone: 'UTC', currency: 'EUR', startMs: 2e12 });
  tariff.local.calendar.timeZone = new TextEncoder().encode(timeZone);
  return {
    ...createTestGenesis().policy,
    tariff: { ...tariff, sharing: { ...tariff.sharing, key, sharesBps: [] } },
  };
}
const read = (policy) => policyOfTerms(JSON.parse(JSON.stringify(Policy.toJson(policy))));

it.each(SHARING_KEYS)("reads terms with the %s key, which omit the members' shares", (name) => {
  const policy = policyWith(SHARING_KEYS.indexOf(name));
  expect(read(policy)).toEqual(policy);
});

it('refuses terms that it cannot display', () => {
  expect(() => read(policyWith(0, 'Nowhere/City'))).toThrow('cannot be read');
  expect(() => read(policyWith(9))).toThrow('cannot be read');
  expect(() => policyOfTerms({})).toThrow('cannot be read');
});
