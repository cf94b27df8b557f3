/** Welfare of bilateral contracts among 100 truthful prosumers, relative to the optimum of the call auction. */
import { beforeAll, describe, expect, it } from 'vitest';
import { meanBy } from '../../../platform/util/statistics.ts';
import { concession } from './concession.ts';
import { NEGOTIATION_STRATEGIES } from './strategies.ts';
import { type MarketMeasures, runMarket, type Scenario, STANDARD } from './testing/market.ts';

/** Baseline: 100 prosumers matched at random (the same values, costs and energies). */
const RANDOM_BILATERAL = 0.74;

const markets = new Map<string, MarketMeasures>();

/** Each market runs once, however many comparisons it is in. */
function runs(count: number, variant: Partial<Scenario> = {}): MarketMeasures[] {
  return Array.from({ length: count }, (_, i) => {
    const scenario = { ...STANDARD, strategy: concession, ...variant, seed: BigInt(i + 1) };
    const key = JSON.stringify({ ...scenario, strategy: scenario.strategy.name, seed: i });
    const outcome = markets.get(key) ?? runMarket(scenario);
    markets.set(key, outcome);
    return outcome;
  });
}

const negotiated = (outcomes: readonly MarketMeasures[]) => meanBy(outcomes, (outcome) => outcome.negotiated);
const withAuction = (outcomes: readonly MarketMeasures[]) =>
  meanBy(outcomes, (outcome) => outcome.withAuction);
const mostMessages = (outcomes: readonly MarketMeasures[]) =>
  Math.max(...outcomes.map((outcome) => outcome.mostMessages));

describe('welfare of 100 truthful prosumers over 10 seeds', () => {
  it.each([
    ['the auction prices of two earlier steps', { pastSteps: 2 }],
    ['nothing but the tariff', { pastSteps: 0 }],
  ])('is near the optimum when they know %s', (_name, variant) => {
    const outcomes = runs(10, variant);
    expect(negotiated(outcomes)).toBeGreaterThanOrEqual(0.85);
    expect(Math.min(...outcomes.map((outcome) => outcome.negotiated))).toBeGreaterThan(RANDOM_BILATERAL);
    expect(withAuction(outcomes)).toBeGreaterThanOrEqual(0.95);
    expect(mostMessages(outcomes)).toBeLessThanOrEqual(60);
  });
});

describe('welfare under other circumstances, 5 seeds each', () => {
  it.each([
    ['two sellers to one buyer', { sellersPercent: 65 }],
    ['one price known', { pastSteps: 1 }],
    ['5 % of the messages lost', { lossPercent: 5 }],
    ['5 % of the members fall silent', { silentPercent: 5 }],
    ['intents of two more neighbourhoods', { otherZones: 2 }],
    ['everybody has the tariff as limit', { limits: 'tariff' as const }],
  ])('%s', (_name, variant) => {
    const outcomes = runs(5, variant);
    expect(negotiated(outcomes)).toBeGreaterThanOrEqual(0.85);
    expect(withAuction(outcomes)).toBeGreaterThanOrEqual(0.95);
    expect(mostMessages(outcomes)).toBeLessThanOrEqual(60);
  });
});

describe('the shipped strategies over 8 seeds', () => {
  const results = new Map<string, MarketMeasures[]>();
  beforeAll(() => {
    for (const [name, strategy] of Object.entries(NEGOTIATION_STRATEGIES))
      results.set(name, runs(8, { strategy }));
  });

  it('default to the best one, alone and with the auction', () => {
    const [[, best], ...others] = [...results] as [
      [string, MarketMeasures[]],
      ...[string, MarketMeasures[]][],
    ];
    expect(others).toHaveLength(2);
    for (const [name, outcomes] of others) {
      expect(negotiated(best), name).toBeGreaterThan(negotiated(outcomes));
      expect(withAuction(best), name).toBeGreaterThan(withAuction(outcomes));
    }
  });

  it('all beat random bilateral trade', () => {
    for (const [name, outcomes] of results)
      expect(negotiated(outcomes), name).toBeGreaterThan(RANDOM_BILATERAL);
  });
});

describe('a run', () => {
  it('is deterministic per seed and differs between seeds', () => {
    const [first, second] = runs(2) as [MarketMeasures, MarketMeasures];
    expect(runMarket({ ...STANDARD, strategy: concession, seed: 1n })).toEqual(first);
    expect(second).not.toEqual(first);
    expect(first.contracts).toBeGreaterThan(20);
  });
});
