import { describe, expect, it } from 'vitest';
import { type PlanOptions, planBattery, type StepForecast } from './planning.ts';

const battery = { capacityWh: 5000, powerW: 2500, efficiencyBps: 9000, wearMicroEurPerKwh: 5000 };
const band = (buy: number, sell: number, charges = 0) => ({
  buyMicroEurPerKwh: buy,
  sellMicroEurPerKwh: sell,
  chargesMicroEurPerKwh: charges,
});
const IDLE: StepForecast = { loadWh: 0, pvWh: 0, demandWh: 0, prices: band(300_000, 80_000) };

/** A day that is idle but for its first and last steps. */
function planOf(
  now: Partial<StepForecast>,
  later: Partial<StepForecast>,
  options: Partial<PlanOptions> = {},
) {
  const idle = { ...IDLE, prices: now.prices ?? IDLE.prices };
  const day = [now, {}, {}, later].map((step) => ({ ...idle, ...step }));
  return planBattery(
    { battery, durationMs: 3_600_000, isTrading: true, confidence: 1, reserveWh: 0, ...options },
    day,
  );
}

describe('a battery plan', () => {
  it('keeps the charge for a dearer deficit, but not for a slightly dearer one', () => {
    const floorAt = (buy: number) =>
      planOf({ loadWh: 300 }, { loadWh: 400, prices: band(buy, 80_000) }, { isTrading: false }).bounds
        .floorWh;
    expect(floorAt(400_000)).toBe(400);
    expect(floorAt(305_000)).toBe(0);
  });

  it('does not import to keep charge for a step that the sun is expected to cover', () => {
    const later = { loadWh: 1000, prices: band(400_000, 80_000) };
    expect(planOf({ loadWh: 300 }, later).bounds.floorWh).toBe(1000);
    expect(planOf({ loadWh: 300 }, { ...later, pvWh: 1000 }).bounds.floorWh).toBe(0);
  });

  it('sells spare energy within its power, above the feed-in price', () => {
    expect(planOf({}, {}).ask(1000).energyWh).toBe(1000);
    const { energyWh, limitMicroEurPerKwh } = planOf({ loadWh: 200 }, {}).ask(5000);
    expect(energyWh).toBe(2300);
    expect(limitMicroEurPerKwh).toBeGreaterThan(80_000 / 0.9 + 5000);
  });

  it('sells neither what the home will need nor the reserve', () => {
    expect(planOf({}, { loadWh: 2000 }).ask(2000).energyWh).toBe(0);
    expect(planOf({}, {}, { reserveWh: 1500 }).ask(2000).energyWh).toBe(500);
  });

  it('buys only what it can use or resell, losses included', () => {
    expect(planOf({}, { demandWh: 900 }).bid(0).energyWh).toBe(1000);
    expect(planOf({}, { demandWh: 900 }).bid(900).energyWh).toBe(0);
    expect(planOf({}, { demandWh: 900 }, { confidence: 0 }).bid(0).energyWh).toBe(0);
    expect(planOf({}, {}).bid(0).energyWh).toBe(0);
  });

  it('charges from the grid only for a peak that covers the losses, and asks enough to recover the cost', () => {
    const options = {
      battery,
      durationMs: 3_600_000,
      isTrading: true,
      confidence: 1,
      reserveWh: 0,
      chargesFromGrid: true,
    };
    const peak = (buy: number) => ({ ...IDLE, loadWh: 900, demandWh: 450, prices: band(buy, 80_000) });
    expect(planBattery(options, [IDLE, peak(500_000)]).gridWh(0)).toBe(1500);
    expect(planBattery(options, [IDLE, peak(360_000)]).gridWh(0)).toBe(1000);
    expect(planBattery(options, [IDLE, peak(330_000)]).gridWh(0)).toBe(0);
    expect(planBattery({ ...options, chargesFromGrid: false }, [IDLE, peak(500_000)]).gridWh(0)).toBe(0);
    expect(planBattery(options, [peak(500_000), IDLE]).ask(5000).limitMicroEurPerKwh).toBeGreaterThan(
      300_000 / 0.9 + 5000,
    );
  });

  it.each([
    ['a thin spread', band(105_000, 95_000)],
    ['charges on shared energy', band(300_000, 80_000, 100_000)],
  ])('does not buy for resale when %s would leave no gain', (_, prices) => {
    expect(planOf({ prices }, { demandWh: 900 }).bid(0).energyWh).toBe(0);
  });
});
