import { describe, expect, it } from 'vitest';
import { type PlanOptions, valueBattery } from './battery-values.ts';
import { planBattery } from './planning.ts';
import type { StepForecast } from './price-ladder.ts';
import { NO_LIMITS, ratesOf } from './testing/view.ts';

const battery = { capacityWh: 5000, powerW: 2500, efficiencyBps: 9000, wearMicroEurPerKwh: 5000 };
const IDLE: StepForecast = { loadWh: 0, pvWh: 0, demandWh: 0, rates: ratesOf(300_000, 80_000) };
const OPTIONS: PlanOptions = {
  battery,
  durationMs: 3_600_000,
  limits: NO_LIMITS,
  isTrading: true,
  experience: 1,
  salesShare: 1,
  reserveWh: 0,
  isTariffKnown: false,
  currencyScale: 1,
};

const planDay = (day: StepForecast[], options: Partial<PlanOptions> = {}) =>
  planBattery(valueBattery({ ...OPTIONS, ...options }, day), 0, day[0]);

/** A day that is idle except for its first and last steps. */
function planOf(
  now: Partial<StepForecast>,
  later: Partial<StepForecast>,
  options: Partial<PlanOptions> = {},
) {
  const idle = { ...IDLE, rates: now.rates ?? IDLE.rates };
  return planDay(
    [now, {}, {}, later].map((step) => ({ ...idle, ...step })),
    options,
  );
}

describe('a battery plan', () => {
  it('keeps the charge for a costlier deficit, but not for a slightly costlier one', () => {
    const floorAt = (buy: number) =>
      planOf({ loadWh: 300 }, { loadWh: 400, rates: ratesOf(buy, 80_000) }, { isTrading: false }).bounds
        .floorWh;
    expect(floorAt(400_000)).toBe(400);
    expect(floorAt(305_000)).toBe(0);
  });

  it('does not import to keep charge for a step that the sun is expected to cover', () => {
    const later = { loadWh: 1000, rates: ratesOf(400_000, 80_000) };
    // A bright day's need is certain; beyond it, a third of the days gain 0.10 and a third lose more.
    expect(planOf({ loadWh: 300 }, later).bounds.floorWh).toBe(550);
    expect(planOf({ loadWh: 300 }, { ...later, pvWh: 1000 }).bounds.floorWh).toBe(0);
  });

  it('sells spare energy within its power, above the feed-in price', () => {
    expect(planOf({}, {}).ask(1000, 0).energyWh).toBe(1000);
    const { energyWh, limitMicroEurPerKwh } = planOf({ loadWh: 200 }, {}).ask(5000, 0);
    expect(energyWh).toBe(2300);
    expect(limitMicroEurPerKwh).toBeGreaterThan(80_000 / 0.9 + 5000);
  });

  it('sells neither what the home will need nor the reserve', () => {
    expect(planOf({}, { loadWh: 2000 }).ask(2000, 0).energyWh).toBe(0);
    expect(planOf({}, {}, { reserveWh: 1500 }).ask(2000, 0).energyWh).toBe(500);
  });

  it('buys only what it can use or resell, losses included', () => {
    expect(planOf({ demandWh: -5000 }, { demandWh: 900 }).bid(0, 0).energyWh).toBe(1000);
    expect(planOf({ demandWh: -5000 }, { demandWh: 900 }).bid(900, 0).energyWh).toBe(0);
    expect(planOf({ demandWh: -5000 }, { demandWh: 900 }, { experience: 0 }).bid(0, 0).energyWh).toBe(0);
    expect(planOf({ demandWh: -5000 }, { demandWh: 900 }, { salesShare: 0 }).bid(0, 0).energyWh).toBe(0);
    expect(planOf({}, {}).bid(0, 0).energyWh).toBe(0);
  });

  it('charges from the grid only for a peak that covers the losses, and asks enough to recover the cost', () => {
    const known = { isTariffKnown: true };
    const peak = (buy: number) => ({ ...IDLE, loadWh: 900, rates: ratesOf(buy, 80_000) });
    expect(planDay([IDLE, peak(500_000)], known).gridWh(0)).toBeGreaterThanOrEqual(550);
    expect(planDay([IDLE, peak(330_000)], known).gridWh(0)).toBe(0);
    expect(planDay([IDLE, peak(500_000)]).gridWh(0)).toBe(0);
    const { limitMicroEurPerKwh } = planDay([peak(500_000), IDLE], known).ask(5000, 0);
    expect(limitMicroEurPerKwh).toBeGreaterThan(300_000 / 0.9 + 5000);
  });

  it('charges from the grid ahead of a levy, even under a tariff that is only a default', () => {
    const levied = { ...IDLE, loadWh: 900, rates: { ...IDLE.rates, buy: 500_000 } };
    expect(planDay([IDLE, levied]).gridWh(0)).toBeGreaterThanOrEqual(550);
  });

  it('sells to the supplier before prices fall, within the export limit', () => {
    const day = [{ ...IDLE, rates: ratesOf(500_000, 400_000) }, IDLE];
    expect(planDay(day, { isTariffKnown: true }).gridWh(5000)).toBe(-2500);
    expect(planDay(day, { isTariffKnown: true, limits: { ...NO_LIMITS, exportWh: 1000 } }).gridWh(5000)).toBe(
      -1000,
    );
    expect(planDay([IDLE, IDLE], { isTariffKnown: true }).gridWh(5000)).toBe(0);
  });

  it('holds the meter level while it charges over equally cheap steps', () => {
    const cheap = { ...IDLE, rates: ratesOf(100_000, 80_000) };
    const dear = { ...IDLE, loadWh: 5000 };
    const plan = planDay([cheap, { ...cheap, loadWh: 445 }, cheap, cheap, dear, dear], {
      isTariffKnown: true,
    });
    // 5,555 Wh fill the battery; with the home's 445 Wh, that is 1,500 Wh in each of four steps.
    expect(plan.gridWh(0)).toBe(1500);
  });

  it('waits with a purchase while sunshine may still fill it at the same price', () => {
    const cheap = { ...IDLE, rates: ratesOf(100_000, 80_000) };
    const dear = { ...IDLE, loadWh: 5000 };
    const day = [cheap, { ...cheap, pvWh: 3000 }, cheap, cheap, cheap, dear, dear];
    expect(planDay(day, { isTariffKnown: true }).gridWh(0)).toBe(0);
  });

  it('holds the meter level while it sells over equally dear steps, within the connection', () => {
    const dear = { ...IDLE, rates: ratesOf(500_000, 400_000) };
    const day = [dear, dear, dear, dear, IDLE];
    expect(planDay(day, { isTariffKnown: true }).gridWh(5000)).toBe(-1250);
    const limits = { ...NO_LIMITS, connectionWh: 1000 };
    expect(planDay(day, { isTariffKnown: true, limits }).gridWh(5000)).toBe(-1000);
  });

  it("serves the neighbours' forecast demand for a scheme's incentive where there is no market", () => {
    const rates = { ...ratesOf(280_000, 80_000, 200_000), exportReward: 70_000 };
    expect(planOf({ rates, demandWh: 700 }, {}).pooledWh(5000)).toBe(-700);
  });

  it.each([
    ['a thin spread', ratesOf(105_000, 95_000)],
    ['charges on shared energy', ratesOf(300_000, 80_000, 100_000)],
  ])('does not buy for resale when %s would leave no gain', (_, rates) => {
    expect(planOf({ rates }, { demandWh: 900 }).bid(0, 0).energyWh).toBe(0);
  });
});
