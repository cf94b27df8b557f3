/** After any failure, final settlement on the true readings and prices gives the balances of a fault-free chain. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { owedNanoEur } from '../../../chain/accounting/period.ts';
import { ask, balanceOf, bid, contract, observation } from '../../../chain/market/testing/helpers.ts';
import { FUND } from '../../../chain/protocol/accounts.ts';
import { SEED_POLICY } from '../../../chain/protocol/presets/seed-policy.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { NANO_PER_CENT } from '../cents.ts';
import { net, type Plan, pricesOf, runMarket } from '../testing/recorded-market.ts';
import { checkShares, matchesRoot } from './member-check.ts';
import { postingsOf } from './settle-month.ts';

const [MEMBERS, STEPS] = [4, 14];
const TARIFF = {
  wholesale: { buyFactor: 1, feedInFactor: 1, feedInFeePerKwh: 0.01 },
  buyPerKwh: 0.02,
  networkPerKwh: 0.05,
  vatPercent: 20,
  shared: { networkPerKwh: 0.02, vatPercent: 20 },
};
const seeds = fc.bigInt({ min: 0n, max: 2n ** 60n });
const total = (amounts: bigint[]) => amounts.reduce((sum, amount) => sum + amount, 0n);

function draw(seed: bigint) {
  const rng = createRng(seed);
  const bySteps = <T>(value: (step: number) => T) => Array.from({ length: STEPS }, (_, step) => value(step));
  const table = <T>(value: () => T) => bySteps(() => Array.from({ length: MEMBERS }, value));
  const flows = table(() => net(rng.below(4001) - 2000));
  const lies = table(() => (rng.below(6) === 0 ? net(rng.below(4001) - 2000) : null));
  const silent = table(() => rng.below(4) === 0);
  const [nodeless, stopsAt, stopSteps] = [rng.below(2 * MEMBERS), 2 + rng.below(STEPS), rng.below(7)];
  const isStopped = (step: number) => step >= stopsAt && step < Math.min(STEPS, stopsAt + stopSteps);
  const prices = bySteps(() => rng.below(500) - 100);
  const oracles = bySteps(() => 2 + rng.below(2));
  const trades = bySteps((step) => {
    const seller = rng.below(MEMBERS);
    const terms = {
      step,
      seller,
      buyer: (seller + 1) % MEMBERS,
      energyWh: 1 + rng.below(2000),
      price: rng.below(300_000),
    };
    return isStopped(step) || rng.below(3) === 0 ? [] : [contract(terms)];
  });
  const bodies = (count: (step: number) => number) => (step: number) => [
    ...trades[step]!,
    ...Array.from({ length: count(step) }, (_, oracle) => observation(step, oracle, 1000 * prices[step]!)),
  ];
  const actual = (step: number, member: number) => flows[step]![member]!;
  const calm: Plan = {
    tariff: TARIFF,
    members: MEMBERS,
    steps: STEPS,
    reported: actual,
    bodies: bodies(() => 3),
  };
  const disturbed: Plan = {
    ...calm,
    reported: (step, member) => lies[step]![member] ?? actual(step, member),
    isSilent: (step, member) => member === nodeless || silent[step]![member]!,
    bodies: bodies((step) => oracles[step]!),
    isStopped,
  };
  return { rng, actual, calm, disturbed, priceOver: pricesOf((step) => prices[step]!) };
}

it('leaves no trace of lost and false readings, stopped nodes and absent oracles', async () => {
  await fc.assert(
    fc.property(seeds, (seed) => {
      const { actual, calm, disturbed, priceOver } = draw(seed);
      const [expected, market] = [runMarket(calm), runMarket(disturbed)];
      // An outdated export comes first.
      market.settle({ 0: market.everyExport(disturbed.reported)[1]! });
      const settled = market.settle(market.everyExport(actual), { priceOver });
      for (const { member, totals, provisional } of settled.members) {
        expect(-owedNanoEur(provisional, 'community')).toBe(balanceOf(market.state, member));
        expect(-owedNanoEur(totals, 'community')).toBe(expected.balanceNanoEur(member));
        const unbooked = market.balanceNanoEur(member) - expected.balanceNanoEur(member);
        expect(Math.abs(Number(unbooked))).toBeLessThan(Number(NANO_PER_CENT));
        expect(matchesRoot(settled.checkOf(member))).toBe(true);
        expect(checkShares(settled.checkOf(member))).toMatchObject({ checkedSteps: STEPS, wrongSteps: [] });
      }
      expect(total(settled.members.map(({ totals }) => owedNanoEur(totals, 'own-suppliers')))).toBe(0n);
      expect(postingsOf(market.settle({}))).toEqual([]);
    }),
    { numRuns: 20 },
  );
});

it("repeats the chain's rewards, penalties and refunds from any step on, and accounts for the fund's change", async () => {
  const paid = { penalties: 0n, rewards: 0n };
  await fc.assert(
    fc.property(seeds, (seed) => {
      const { rng, actual, disturbed, priceOver } = draw(seed);
      const orders = (step: number) =>
        Array.from({ length: MEMBERS }, (_, account) =>
          (account % 2 ? ask : bid)({
            step,
            account,
            energyWh: 1 + rng.below(2000),
            limit: rng.below(200_000),
          }),
        );
      const tiers = {
        ...SEED_POLICY,
        penaltyTiers: SEED_POLICY.penaltyTiers.map((tier, i) => ({ ...tier, threshold: i + 1 })),
      };
      const { objective, bonusTiers, penaltyTiers } = tiers;
      const market = runMarket({
        ...disturbed,
        bodies: orders,
        policy: { objective, bonusTiers, penaltyTiers },
        grantNanoEur: 10n ** 7n,
      });
      const untilStep = 1 + rng.below(STEPS - 1);
      const months = [market.settle({}, { untilStep }), market.settle({}, { fromStep: untilStep })];
      for (let member = 0; member < MEMBERS; member++) {
        const costs = months.map(({ members }) => owedNanoEur(members[member]!.totals, 'community'));
        expect(-total(costs)).toBe(balanceOf(market.state, member));
      }
      const { members, fundDifferenceNanoEur } = market.settle(market.everyExport(actual), { priceOver });
      const fundChange = balanceOf(market.state, FUND) - 10n ** 7n + fundDifferenceNanoEur;
      expect(total(members.map(({ totals }) => owedNanoEur(totals, 'own-suppliers')))).toBe(fundChange);
      paid.penalties += total(members.map(({ totals }) => totals.penaltiesNanoEur));
      paid.rewards += total(members.map(({ totals }) => totals.rewardsNanoEur));
    }),
    { numRuns: 8 },
  );
  expect(paid.penalties).toBeGreaterThan(0n);
  expect(paid.rewards).toBeGreaterThan(0n);
});
