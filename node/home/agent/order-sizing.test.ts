import { describe, expect, it } from 'vitest';
import { createTestGenesis } from '../../chain/market/testing/helpers.ts';
import type { ChainNews } from './interface.ts';
import { createOrderSizing, type OrderSizing } from './order-sizing.ts';
import { QUIET, viewAt } from './testing/view.ts';

const GENESIS = createTestGenesis();
const ACCOUNT = 1;
const PLAN = { imbalanceWh: 1000, loadWh: 1000, pvWh: 0 };
const VIEW = viewAt(0, { wholesaleMicroEurPerKwh: 100_000 });
const DAYS = 30;
const STEPS_OF_A_DAY = 24;

const sizingOf = (sizing: 'hedged' | 'point' = 'hedged', neighbourhood = 0) =>
  createOrderSizing({ genesis: GENESIS, account: ACCOUNT, neighbourhood, sizing });
const order = (sizing: OrderSizing, step: number) =>
  sizing.order(step, PLAN, { view: VIEW, limitMicroEurPerKwh: 200_000 });

type Settled = ChainNews['settled'][number];
const settledOf = (step: number, change: Partial<Settled> = {}): Settled => ({
  ...{ step, member: ACCOUNT, boughtWh: 0, soldWh: 0, importWh: 1000, exportWh: 0, flags: 0 },
  ...change,
});

/** The order for the same hour after a month of deliveries modified by `change`. */
function afterAMonth(
  change: Partial<Settled>,
  cleared: (step: number) => ChainNews['cleared'] = () => [],
  neighbourhood = 0,
) {
  const sizing = sizingOf('hedged', neighbourhood);
  for (let day = 0; day < DAYS; day++) {
    const step = day * STEPS_OF_A_DAY;
    order(sizing, step);
    sizing.news({ ...QUIET, cleared: cleared(step) });
    sizing.news({ ...QUIET, settled: [settledOf(step, change)] });
  }
  return order(sizing, DAYS * STEPS_OF_A_DAY).energyWh;
}

describe('order size', () => {
  it('equals the forecast under point sizing', () => {
    expect(order(sizingOf('point'), 0)).toEqual({ energyWh: 1000, limitMicroEurPerKwh: 200_000 });
  });

  it("follows from the member's own settled steps", () => {
    const fresh = order(sizingOf(), 0).energyWh;
    expect(fresh).toBeLessThan(1000);
    expect(afterAMonth({})).toBeGreaterThan(fresh);
    expect(afterAMonth({ importWh: 0 })).toBe(0);
  });

  it('learns nothing from others, from substitutions, and from steps that it did not decide on', () => {
    const fresh = order(sizingOf(), DAYS * STEPS_OF_A_DAY).energyWh;
    expect(afterAMonth({ importWh: 0, member: ACCOUNT + 1 })).toBe(fresh);
    expect(afterAMonth({ importWh: 0, flags: 1 })).toBe(fresh);
    expect(afterAMonth({ importWh: 0, flags: 2 })).toBe(0);
    expect(afterAMonth({ importWh: 0, step: 7 })).toBe(fresh);
  });

  it("grows with past savings from trades at the price of the member's zone", () => {
    const at = (priceMicroEurPerKwh: number, where: number) => (step: number) => [
      { step, agreedWh: 0, zonePrices: [{ zone: where, priceMicroEurPerKwh }] },
    ];
    const bought = { boughtWh: 1000, importWh: 1000, flags: 1 };
    // No forecast errors are learnt: only the gains differ.
    const cheap = afterAMonth(bought, at(95_000, 0));
    const dear = afterAMonth(bought, at(110_000, 0));
    expect(cheap).toBeGreaterThan(dear);
    // Another zone's price is ignored: the order's limit, the middle of the tariff, is used instead.
    expect(afterAMonth(bought, at(110_000, 1))).toBeGreaterThan(dear);
  });

  it("follows the newcomer's own neighbourhood, also one that the genesis does not know", () => {
    const policy = { ...VIEW.policy, zoneFeeMicroEurPerKwh: [0, 0, 0, 2000] };
    const limitIn = (neighbourhood: number) =>
      sizingOf('hedged', neighbourhood).order(0, PLAN, {
        view: { ...VIEW, policy },
        limitMicroEurPerKwh: 200_000,
      }).limitMicroEurPerKwh;
    // The middle of the tariff, plus the member's leg of the network fee.
    expect([limitIn(0), limitIn(3)]).toEqual([101_000, 103_000]);
    const price = (step: number) => [
      { step, agreedWh: 0, zonePrices: [{ zone: 3, priceMicroEurPerKwh: 95_000 }] },
    ];
    const bought = { boughtWh: 1000, importWh: 1000, flags: 1 };
    expect(afterAMonth(bought, price, 3)).toBeGreaterThan(afterAMonth(bought, price, 0));
  });
});
