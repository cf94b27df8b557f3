import { describe, expect, it } from 'vitest';
import { createTestGenesis, TEST_POLICY } from '../../chain/market/testing/helpers.ts';
import { commitWindow, orderWindow } from '../../chain/market/windows.ts';
import { kindOf, payloadOf } from '../../chain/protocol/codec.ts';
import type { Genesis, TransactionBody } from '../../chain/protocol/types.ts';
import { createRng } from '../../platform/util/rng.ts';
import type { AgentEffect, MarketView } from './interface.ts';
import { NEGOTIATION_STRATEGIES } from './negotiation/strategies.ts';
import { PRICING } from './pricing.ts';
import { createProsumer } from './prosumer.ts';
import type { SizingName } from './sizing.ts';

const SEALED = createTestGenesis({
  params: { sealedOrders: true, revealWindowMs: 12_000, depositNanoEur: 1_000_000n },
});
const OPEN = createTestGenesis();
/** Its order window begins after the genesis. */
const STEP = 2;

const prosumerOf = (genesis: Genesis, sizing?: SizingName, negotiation = null) =>
  createProsumer({
    ...(sizing === undefined ? {} : { sizing }),
    genesis,
    account: 1,
    neighbourhood: 0,
    home: {
      attributes: { residents: 3, areaM2: 100, heating: 'electric', yearBuilt: 1980 },
      latitudeMicroDeg: 45_070_000,
      longitudeMicroDeg: 7_680_000,
      pvWp: 0,
      batteryWh: 0,
      batteryPowerW: 0,
      connectionW: 6000,
    },
    pricing: PRICING.truthful,
    dispatcher: 'greedy',
    usual: { priceEurPerMwh: () => 100, temperatureCentiC: () => 1000 },
    negotiation,
    rng: createRng(5n),
  });

function tipAt(clockMs: number) {
  const view: MarketView = {
    clockMs,
    height: 7,
    isNetted: () => false,
    wholesaleMicroEurPerKwh: 100_000,
    temperatureCentiC: 1000,
    // Agents wait for the oracles' observations of a step.
    references: new Map([1, 2, 3, 4].map((step) => [step, 100_000])),
    policy: TEST_POLICY,
    bonusBps: 10_000,
    penaltyBps: 10_000,
    suspendedUntilStep: 0,
  };
  const news = { cleared: [], settled: [], included: [], excluded: [] };
  return { type: 'tip', nowMs: clockMs, view, news } as const;
}

/** An agent's orders for the step. */
function sentOf(effects: readonly AgentEffect[]): TransactionBody[] {
  return effects.flatMap((effect) =>
    effect.type === 'order' && effect.body.step === STEP ? [effect.body] : [],
  );
}

describe('a prosumer in a community of sealed orders', () => {
  it('orders once, a quarter into the window for commitments', () => {
    const { fromMs, untilMs } = commitWindow(SEALED, STEP);
    const decideMs = fromMs + (untilMs - fromMs) / 4;
    const agent = prosumerOf(SEALED);
    expect(sentOf(agent.step(tipAt(decideMs - 1)))).toEqual([]);
    const orders = sentOf(agent.step(tipAt(decideMs)));
    const { energyWh, limitMicroEurPerKwh } = agent.decisions().find(({ step }) => step === STEP)!;
    expect(orders.map((body) => payloadOf(body, 'order'))).toEqual([
      { side: 0, energyWh, limitMicroEurPerKwh },
    ]);
    expect(sentOf(agent.step(tipAt(untilMs)))).toEqual([]);
  });

  it('orders nothing once the window for commitments is over, and still plans its battery', () => {
    const { untilMs } = commitWindow(SEALED, STEP);
    const inTime = prosumerOf(SEALED);
    expect(sentOf(inTime.step(tipAt(untilMs - 1)))).toHaveLength(1);
    const late = prosumerOf(SEALED);
    expect(sentOf(late.step(tipAt(untilMs)))).toEqual([]);
    expect(late.decisions().map(({ step }) => step)).toContain(STEP);
    expect(late.nextTickMs()).toBe(null);
  });

  it('orders less than it expects when configured to hedge', () => {
    const { untilMs } = orderWindow(OPEN, STEP);
    const decided = (sizing?: SizingName) => {
      const agent = prosumerOf(OPEN, sizing);
      const [body] = sentOf(agent.step(tipAt(untilMs - 1)));
      const { energyWh } = payloadOf(body!, 'order');
      const { imbalanceWh, reason } = agent.decisions().find(({ step }) => step === STEP)!;
      return { energyWh, imbalanceWh, isHedged: reason.includes('by forecast uncertainty') };
    };
    const point = decided('point');
    expect(point).toEqual({ energyWh: point.imbalanceWh, imbalanceWh: point.imbalanceWh, isHedged: false });
    const hedged = decided('hedged');
    expect(hedged.imbalanceWh).toBe(point.imbalanceWh);
    expect(hedged.energyWh).toBeLessThan(point.energyWh);
    expect(hedged.isHedged).toBe(true);
    expect(decided()).toEqual(point);
  });

  it('orders up to the gate elsewhere', () => {
    const { fromMs, untilMs } = orderWindow(OPEN, STEP);
    const agent = prosumerOf(OPEN);
    expect(sentOf(agent.step(tipAt(fromMs + (untilMs - fromMs) / 4))).map(kindOf)).toEqual(['order']);
    expect(sentOf(prosumerOf(OPEN).step(tipAt(untilMs - 1))).map(kindOf)).toEqual(['order']);
    expect(sentOf(prosumerOf(OPEN).step(tipAt(untilMs)))).toEqual([]);
  });
});

it('waits for a block that can hold the price after a gap, but not for oracles that are silent', () => {
  const { fromMs, untilMs } = orderWindow(OPEN, STEP);
  const decidesAt = (clockMs, reported) => {
    const agent = prosumerOf(OPEN);
    const tip = tipAt(clockMs);
    const references = new Map(reported.map((step) => [step, 100_000]));
    for (const atMs of [fromMs, clockMs])
      agent.step({ ...tip, nowMs: untilMs - 1, view: { ...tip.view, clockMs: atMs, references } });
    return agent.decisions().some(({ step }) => step === STEP);
  };

  expect(decidesAt(fromMs, [STEP - 1])).toBe(false);
  expect(decidesAt((fromMs + untilMs) / 2, [STEP - 1])).toBe(true);
  expect(decidesAt(fromMs, [])).toBe(true);
});

describe('after a gap and a quick block, a prosumer that needs the price', () => {
  const { fromMs, untilMs } = orderWindow(OPEN, STEP);
  const at = (share) => fromMs + share * (untilMs - fromMs);

  /** Takes tips as the market clock, the time and whether the step is reported. Gives each tip's orders and decisions. */
  function follow(...tips) {
    const agent = prosumerOf(OPEN);

    return tips.map(([clockMs, nowMs, isReported]) => {
      const tip = tipAt(clockMs);
      const references = new Map([STEP - 1, ...(isReported ? [STEP] : [])].map((step) => [step, 100_000]));
      const effects = agent.step({ ...tip, nowMs, view: { ...tip.view, isNetted: () => true, references } });
      return [sentOf(effects).length, agent.decisions().filter(({ step }) => step === STEP).length];
    });
  }

  const opening = [at(0.07), at(0.68), false];
  const quick = [at(0.66), at(0.69), false];

  it('orders once the reports are in a block', () => {
    expect(follow(opening, quick, [at(0.68), at(0.74), true]).at(-1)).toEqual([1, 1]);
  });

  it('plans without them once they have had time to arrive', () => {
    expect(follow(opening, quick, [at(0.68), at(0.82), false]).at(-1)).toEqual([0, 1]);
  });

  it('plans at once if the next block may close the window', () => {
    expect(follow([at(0.07), at(0.99), false], [at(0.98), at(1), false]).at(-1)).toEqual([0, 1]);
  });
});

describe('a prosumer that has restarted', () => {
  const { fromMs, untilMs } = orderWindow(OPEN, STEP);
  const decideMs = fromMs + (untilMs - fromMs) / 4;

  it.each([
    ['before it would have negotiated', decideMs - 1, 1],
    ['after it may have signed contracts', decideMs + 1, 0],
    ['while the lagging market clock keeps the gate open', untilMs + 1, 0],
  ])('%s sends orders accordingly', (_, restartedMs, orders) => {
    const negotiation = {
      strategy: NEGOTIATION_STRATEGIES.concession,
      neighbourhoodOf: () => 0,
      restartedMs,
    };
    const agent = prosumerOf(OPEN, undefined, negotiation);

    const effects = [decideMs + 1, untilMs - 1].flatMap((clockMs) => agent.step(tipAt(clockMs)));
    expect(sentOf(effects)).toHaveLength(orders);
  });
});
