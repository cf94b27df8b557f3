import { describe, expect, it } from 'vitest';
import { createTestGenesis } from '../../chain/market/testing/helpers.ts';
import { deliveryStartMs } from '../../chain/market/windows.ts';
import { createHomePlanner, type HomePlannerOptions } from './home-planner.ts';
import type { ContractTerms } from './negotiation/messages.ts';
import { QUIET, viewAt } from './testing/view.ts';

const genesis = createTestGenesis();
const IDLE = { loadWh: 0, pvWh: 0 };
const prices = { buyMicroEurPerKwh: 300_000, sellMicroEurPerKwh: 80_000, chargesMicroEurPerKwh: 0 };

/** An empty house among neighbours who always need energy. */
function homeWith(storedWh: number | null, change: Partial<HomePlannerOptions> = {}) {
  const control = createHomePlanner({
    genesis,
    account: 1,
    connectionW: 6000,
    battery: { capacityWh: 10_000, powerW: 2000, efficiencyBps: 9000, wearMicroEurPerKwh: 5000 },
    dispatcher: 'look-ahead',
    trading: { reserveWh: 0 },
    forecast: { learn: () => {}, forecast: () => IDLE },
    community: {
      at: () => ({ prices, demandWh: 2000 }),
      batteryDemandWh: () => 2000,
      storageShare: () => 1,
      hasOneMember: () => false,
    },
    ...change,
  });
  control.learn({ step: 0, ...IDLE, storedWh });
  return {
    ...control,
    plan: (step: number) => control.plan(step, viewAt(deliveryStartMs(genesis, step - 1))),
    clear: (step: number, agreedWh: number) =>
      control.news({ ...QUIET, cleared: [{ step, agreedWh, zonePrices: [] }] }),
  };
}

describe('battery control', () => {
  it('delivers what was sold, not what was offered, also across a reorganisation', () => {
    const home = homeWith(5000, { trading: { reserveWh: 1000 } });
    expect(home.plan(1).offer).toMatchObject({ side: 'ask', energyWh: 2000 });
    expect(home.guide(1)).toBeNull();
    const contract = { step: 1, seller: 1, buyer: 2, energyWh: 300 } as ContractTerms;
    home.news({ ...QUIET, included: [contract] });
    expect(home.guide(1)?.gridWh).toBe(-300);
    home.news({ ...QUIET, excluded: [contract] });
    expect(home.guide(1)).toBeNull();
    home.clear(1, -700);
    expect(home.guide(1)).toEqual({ floorWh: 1000, capWh: 10_000, gridWh: -700 });
  });

  it('delivers the expected fill beside its contracts until the step has cleared', () => {
    const home = homeWith(5000);
    home.news({ ...QUIET, included: [{ step: 1, seller: 1, buyer: 2, energyWh: 300 }] });
    home.expectFill(1, -900);
    expect(home.guide(1)?.gridWh).toBe(-1200);

    home.clear(1, -700);
    home.expectFill(1, -900);
    expect(home.guide(1)?.gridWh).toBe(-700);
  });

  it('offers the same energy again only after it went unsold', () => {
    const home = homeWith(2500);
    expect([1, 2, 3].map((step) => home.plan(step).offer?.energyWh)).toEqual([2000, 500, undefined]);
    home.clear(1, 0);
    expect(home.plan(4).offer).toMatchObject({ side: 'ask', energyWh: 2000 });
  });

  it.each([
    ['trading is off', 5000, { trading: null }],
    ['the rule is greedy', 5000, { dispatcher: 'greedy' }],
    ['the charge is unknown', null, {}],
  ] as const)('makes no offer and no set-point if %s', (_, storedWh, change) => {
    const home = homeWith(storedWh, change);
    expect(home.plan(1).offer).toBeNull();
    home.clear(1, -700);
    expect(home.guide(1)).toBeNull();
  });

  it('balances a surplus only with a battery whose charge is reported', () => {
    const sunny = {
      dispatcher: 'greedy',
      forecast: { learn: () => {}, forecast: () => ({ loadWh: 300, pvWh: 1300 }) },
    } as const;
    expect(homeWith(0, sunny).plan(1)).toMatchObject({ storedAfterWh: 900, imbalanceWh: 0 });
    expect(homeWith(null, sunny).plan(1)).toMatchObject({ storedAfterWh: 0, imbalanceWh: -1000 });
  });

  it('bids for a surplus although it has a little charge left to offer', () => {
    const batteryDemandWh = (step: number) => (step % 24 < 6 ? -2000 : 2000);
    const community = {
      at: () => ({ prices, demandWh: 0 }),
      batteryDemandWh,
      storageShare: () => 1,
      hasOneMember: () => false,
    };
    const home = homeWith(4, { community });
    for (let step = 1; step < 50; step++) home.learn({ step, ...IDLE, storedWh: 4 });
    expect(home.plan(50).offer).toMatchObject({ side: 'bid', energyWh: 2000 });
  });

  it('stops trading when the home stops reporting', () => {
    expect(homeWith(5000).plan(10)).toMatchObject({
      offer: null,
      obstacle: expect.stringContaining('not reported'),
    });
  });

  /** The steps and energies that a battery sells over 100 steps, if it follows set-points from a given step. */
  function sales(followsFrom: number): number[][] {
    let storedWh = 10_000;
    const home = homeWith(storedWh);
    const sold: number[][] = [];
    for (let step = 1; step <= 100; step++) {
      const { offer } = home.plan(step);
      const soldWh = offer?.side === 'ask' ? offer.energyWh : 0;
      home.clear(step, -soldWh);
      if (soldWh > 0) sold.push([step, soldWh]);
      if (step >= followsFrom) storedWh -= soldWh;
      home.learn({ step, ...IDLE, storedWh });
    }
    return sold;
  }

  it('pauses a battery that ignores set-points for 1, 2, 4, 8, 16 and then 24 hours', () => {
    expect(sales(0).map(([step]) => step)).toEqual([1, 2, 3, 4, 5]);
    expect(sales(Infinity).join(' ')).toBe(
      '1,2000 2,2000 3,2000 5,500 8,500 13,500 22,500 39,500 64,500 89,500',
    );
  });

  it('resumes once a probe is delivered', () => {
    expect(sales(10).slice(5, 8).join(' ')).toBe('13,500 14,2000 15,2000');
  });

  /** A full battery that has sold 2,000 Wh in each of three steps, and kept its charge. */
  function idleSeller(sentWh) {
    const home = homeWith(10_000);
    for (const step of [1, 2, 3]) {
      home.plan(step);
      home.clear(step, -2000);
      home.learn({ step, ...IDLE, storedWh: 10_000, sent: { floorWh: 0, capWh: 10_000, gridWh: sentWh } });
    }
    return home;
  }

  it('judges a battery against what was sent, not against the trade', () => {
    expect(idleSeller(0).batteryObstacles(4)).toEqual([]);
    expect(idleSeller(-2000).batteryObstacles(4)).toEqual([{ cause: 'ignored', side: 'ask', retryStep: 5 }]);
  });

  it('ends a probation that nothing has tested for a week', () => {
    const home = idleSeller(-2000);
    const countObstacles = (step) => {
      home.learn({ step: step - 1, ...IDLE, storedWh: 10_000 });
      home.plan(step);
      return home.batteryObstacles(step).length;
    };
    expect([172, 173].map(countObstacles)).toEqual([1, 0]);
  });

  it('still charges a battery that may not export', () => {
    const community = {
      at: () => ({ prices, demandWh: 0 }),
      batteryDemandWh: (step) => (step % 24 < 6 ? -2000 : 0),
      storageShare: () => 1,
      hasOneMember: () => false,
    };
    const home = homeWith(5000, {
      community,
      forecast: { learn() {}, forecast: () => ({ loadWh: 500, pvWh: 0 }) },
    });
    for (let step = 1; step < 50; step++) {
      const sent = { floorWh: 0, capWh: 10_000, gridWh: step < 47 ? 0 : -2000 };
      home.learn({ step, ...IDLE, storedWh: 2000, sent });
    }

    expect(home.plan(50)).toMatchObject({
      offer: { side: 'bid' },
      obstacle: 'the battery does not sell before step 51: it did not follow its set-points',
    });
  });
});
