import { expect, it } from 'vitest';
import { createTestGenesis } from '../../../chain/market/testing/helpers.ts';
import { toChainTariff } from '../../../inputs/tariffs/convert.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { policyAt } from '../policy-json.ts';
import { carryForward, withEntries } from './policy-schedule.ts';

const genesis = createTestGenesis();
const tariffOf = (spec, startMs = Date.parse('2027-04-01')) =>
  toChainTariff({ feedInPerKwh: 0.01, ...spec }, { timeZone: 'UTC', currency: 'EUR', startMs });
const FLAT = tariffOf({ buyPerKwh: 0.16, networkPerKwh: 0.09 });
const current = { ...genesis.policy, tariff: FLAT };
const at = ({ current, entries }, step) => policyAt(current, entries, step);

function apply(schedule, fromStep, edit) {
  const change = { fromStep, policy: edit(at(schedule, fromStep)) };
  return withEntries(schedule, [change, ...carryForward(genesis, schedule, change)]);
}
const withTariff = (fields) => (policy) => ({ ...policy, tariff: { ...policy.tariff, ...fields } });

it('gives the same schedule in any order of proposing as in the order of the dates', () => {
  const edits = [
    (n) => (policy) => ({ ...policy, networkFeeBps: n }),
    (n) => (policy) => ({ ...policy, bonusTiers: [{ threshold: n, factorBps: 11_000 }] }),
    (n) => withTariff({ bands: [{ ...FLAT.bands[0], energyMicroEurPerKwh: n }] }),
    (n) => withTariff({ sharedMicroEurPerKwh: n }),
    (n) => (policy) =>
      withTariff({ sharing: { ...policy.tariff.sharing, fundReserveNanoEur: BigInt(n) } })(policy),
  ];
  const rng = createRng(33n);
  for (let round = 0; round < 100; round++) {
    const changes = Array.from({ length: 6 }, (_, n) => ({
      step: 1 + rng.below(5),
      edit: edits[rng.below(5)](1001 + n),
    }));
    const schedule = changes.reduce((held, { step, edit }) => apply(held, step, edit), {
      current,
      entries: [],
    });
    let expected = current;
    for (let step = 1; step <= 5; step++) {
      for (const change of changes) if (change.step === step) expected = change.edit(expected);
      expect(at(schedule, step)).toEqual(expected);
    }
  }
});

it('leaves a later tariff whole, but carries a tariff past a later change of VAT or of the calendar', () => {
  const april = tariffOf({ buyPerKwh: 0.2, networkPerKwh: 0.11, holidays: ['12-25'] });
  const after = (later) =>
    at(apply(apply({ current, entries: [] }, 9, withTariff(later)), 5, withTariff(april)), 9).tariff;
  const july = tariffOf({ buyPerKwh: 0.18, networkPerKwh: 0.09 });
  expect(after(july)).toEqual(july);
  expect(after({ vatBps: 1000 })).toEqual({ ...april, vatBps: 1000 });
  const { local } = tariffOf({ buyPerKwh: 0.16 }, Date.parse('2030-01-01'));
  expect(after({ local })).toEqual({ ...april, local });
});

it('gives a later entry without local terms the currency of an earlier tariff', () => {
  const { sharing, local, ...old } = FLAT;
  const schedule = apply({ current: { ...current, tariff: old }, entries: [] }, 9, (policy) => ({
    ...policy,
    objective: 4,
  }));
  expect(at(apply(schedule, 5, withTariff(FLAT)), 9)).toEqual({ ...current, objective: 4 });
  expect(at(apply(schedule, 5, withTariff({ vatBps: 1 })), 9).tariff).toStrictEqual({ ...old, vatBps: 1 });
});

it.each([
  ['no feed-in at negative prices', { feedInAtNegativePrices: false }, 'EUR'],
  ['the scale of its currency', {}, 'HUF'],
])('keeps %s with a tariff, whichever change is proposed first', (_name, spec, currency) => {
  const context = { timeZone: 'UTC', currency, startMs: Date.parse('2027-04-01') };
  const tariff = toChainTariff({ buyPerKwh: 0.2, feedInPerKwh: 0.01, ...spec }, context);
  const setFee = (policy) => ({ ...policy, networkFeeBps: 123 });
  expect(tariff.local.pricing).toBeDefined();

  for (const [later, earlier] of [
    [withTariff(tariff), setFee],
    [setFee, withTariff(tariff)],
  ]) {
    const schedule = apply(apply({ current, entries: [] }, 9, later), 5, earlier);
    expect(at(schedule, 9)).toEqual({ ...current, networkFeeBps: 123, tariff });
  }

  const replaced = apply({ current, entries: [] }, 9, withTariff(tariffOf({ buyPerKwh: 0.3 })));
  expect(at(apply(replaced, 5, withTariff(tariff)), 9).tariff.local.pricing).toBeUndefined();
});

it('gives a later tariff without local terms the currency of an earlier one, but not its feed-in rule', () => {
  const context = { timeZone: 'UTC', currency: 'HUF', startMs: Date.parse('2027-04-01') };
  const april = toChainTariff({ buyPerKwh: 2, feedInPerKwh: 1, feedInAtNegativePrices: false }, context);
  const july = toChainTariff({ buyPerKwh: 3, feedInPerKwh: 1 }, context);
  const withoutLocal = ({ sharing, local, ...tariff }) => tariff;
  const old = { current: { ...current, tariff: withoutLocal(FLAT) }, entries: [] };

  const schedule = apply(apply(old, 9, withTariff(withoutLocal(july))), 5, withTariff(april));

  expect(at(schedule, 9).tariff).toEqual(july);
});
