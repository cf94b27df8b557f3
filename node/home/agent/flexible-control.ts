/** Schedules a member's cars and water heaters, one after the other, by the same value curve as its battery. */

import { calendarMs } from '../../chain/market/windows.ts';
import { localClock } from '../../chain/protocol/locale.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { getOrInsert } from '../../platform/util/maps.ts';
import { sum } from '../../platform/util/sums.ts';
import {
  chargeFlexible,
  type FlexibleLimits,
  type FlexibleLoad,
  flexibleLimits,
} from '../household/flexible.ts';
import { localCost, localIncome, priceAt, SHORTAGE_POSITION } from './effective-prices.ts';
import type { MeteredStep, PrivateTerms } from './interface.ts';
import { forEachTranche, type MeterLimits, type StepForecast } from './price-ladder.ts';
import { ValueCurve } from './storage-value.ts';

/** Exceeds the steps in a plan's one-day horizon. */
const KEPT_STEPS = 512;
/** A forecast surplus may not occur or may go to others, so shifted load expects a price this far up the band. */
const SHIFTED_POSITION = 0.55;
const NO_DEVICES: readonly DeviceStep[] = [];

export interface DeviceStep extends FlexibleLimits {
  /** The energy charged without control, and the energy still owed afterwards. */
  readonly usualWh: number;
  readonly usualOwedWh: number;
}

export interface DeviceOptions extends Pick<PrivateTerms, 'flexible' | 'period' | 'start'> {
  /** The result of `createDeviceSteps`, for sharing among the users of one home. */
  readonly deviceSteps?: (step: number) => readonly DeviceStep[];
}

/** Each device's limits by step. Steps are first requested in rising order. */
export function createDeviceSteps(
  genesis: Genesis,
  { flexible = [], period, start, deviceSteps }: DeviceOptions,
): (step: number) => readonly DeviceStep[] {
  if (deviceSteps !== undefined) return deviceSteps;
  if (flexible.length === 0) return () => NO_DEVICES;

  const clock = localClock(genesis.policy);
  const calendar = { ...period, offsetMs: (utcMs: number) => clock(utcMs).offsetMs };
  const steps = new Map<number, DeviceStep[]>();
  return (step) =>
    steps.get(step) ??
    getOrInsert(steps, step, () => {
      steps.delete(step - KEPT_STEPS);
      return flexible.map((load, i) => {
        const limits = flexibleLimits(
          load,
          calendar,
          calendarMs(genesis, step),
          calendarMs(genesis, step + 1),
        );

        const owedBeforeWh =
          step === 0 ? start?.uncontrolled.flexible[i]?.owedWh : steps.get(step - 1)?.[i]?.usualOwedWh;
        const { chargedWh, owedWh } = chargeFlexible(limits, owedBeforeWh ?? 0);
        const { needWh, maxWh, slackWh } = limits;
        return { needWh, maxWh, slackWh, usualWh: chargedWh, usualOwedWh: owedWh };
      });
    });
}

interface DeviceProblem {
  readonly load: FlexibleLoad;
  readonly owedWh: number;
  readonly limits: MeterLimits;
  /** Indexed by step of the horizon; `netWh` is the home's load minus PV, without this device. */
  readonly day: readonly StepForecast[];
  readonly steps: readonly DeviceStep[];
  readonly netWh: readonly number[];
}

/** The maximum gain from shifting a kWh within the day. */
function greatestGain({ limits, day, netWh, steps }: DeviceProblem): number {
  let [highest, lowest] = [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];
  for (let t = 0; t < day.length; t++) {
    // Beyond the meter's limits, the tariff no longer bounds the gain.
    if (netWh[t]! < -limits.exportWh || netWh[t]! + steps[t]!.maxWh > limits.importWh) {
      return Number.POSITIVE_INFINITY;
    }

    highest = Math.max(highest, day[t]!.rates.buy);
    lowest = Math.min(lowest, day[t]!.rates.sell);
  }
  return highest - lowest;
}

/** Energy that a device may charge in a step at one price. */
interface Offer {
  readonly wh: number;
  readonly price: number;
  /** How much later steps can charge for less. */
  readonly laterWh: number;
}

/** The offers of each step. Works backwards, so that the curve always holds the prices of the later steps. */
function listOffers({ load, limits, day, steps, netWh }: DeviceProblem): Offer[][] {
  const shiftCost = load.shiftCostMicroEurPerKwh;
  const curve = new ValueCurve(steps.at(-1)!.slackWh, day.at(-1)!.rates.buy + shiftCost);
  const offers = steps.map((): Offer[] => []);

  let t = steps.length - 1;
  const offer = (wh: number, price: number) =>
    offers[t]!.push({ wh, price, laterWh: curve.cheaperWh(price) });
  const offerShifted = (wh: number, price: number) => offer(wh, price + shiftCost);

  for (; t >= 0; t--) {
    const { needWh, maxWh, usualWh } = steps[t]!;
    const { rates, demandWh } = day[t]!;
    if (maxWh > 0) {
      const localPrice =
        demandWh > 0
          ? localIncome(rates, priceAt(rates.band, SHORTAGE_POSITION))
          : localCost(rates, priceAt(rates.band, SHIFTED_POSITION));
      const ladder = { rates, limits, demandWh, localPrice };

      // Only energy beyond the usual charge is an inconvenience.
      forEachTranche(ladder, netWh[t]!, netWh[t]! + usualWh, offer);
      forEachTranche(ladder, netWh[t]! + usualWh, netWh[t]! + maxWh, offerShifted);
      for (const { wh, price } of offers[t]!) curve.offerCharge(wh, price);
    }
    if (t > 0) curve.stepBack(needWh, steps[t - 1]!.slackWh);
  }
  return offers;
}

/** The cheapest charge in each step, inconvenience included. At equal prices the device charges as early as it can. */
function planDevice(problem: DeviceProblem): number[] {
  const { load, owedWh, steps } = problem;

  // A device that is on its usual schedule stays there if no shift can pay for the inconvenience.
  const first = steps[0]!;
  const isAsUsual = owedWh + first.needWh === first.usualWh + first.usualOwedWh;
  if (isAsUsual && load.shiftCostMicroEurPerKwh >= greatestGain(problem))
    return steps.map(({ usualWh }) => usualWh);

  // Each offer is taken for the energy that later steps cannot charge for less.
  const offers = listOffers(problem);
  let leftWh = owedWh;
  return steps.map((step, index) => {
    let wantedWh = 0;
    for (const { wh, laterWh } of offers[index]!) {
      wantedWh += Math.max(0, Math.min(wh, leftWh + step.needWh - wantedWh - laterWh));
    }

    const result = chargeFlexible(step, leftWh, wantedWh);
    leftWh = result.owedWh;
    return result.chargedWh;
  });
}

export interface FlexibleControl {
  /** Plans the day that starts with `step`, whose loads exclude the devices. */
  plan(step: number, day: readonly StepForecast[], limits: MeterLimits): void;
  /** Commits the devices to the latest plan for a step; once per step, in order. */
  decide(step: number): void;
  /** The charge of each device in a decided step; null: charge at once. */
  wantedWh(step: number): readonly number[] | null;
  /** The expected use of all devices. */
  expectedWh(step: number): number;
  /** Returns the devices' part of the step's load. */
  learn(delivered: MeteredStep): number;
}

export function createFlexibleControl(genesis: Genesis, terms: DeviceOptions): FlexibleControl {
  const { flexible = [], start } = terms;
  const stepsAt = createDeviceSteps(genesis, terms);
  const decided = new Map<number, number[]>();
  let latestPlan = { step: 0, totalsWh: [] as number[], chargesWh: [] as number[][] };
  /** The energy owed to each device before `step`. */
  let lastMetered = { step: 0, owedWh: flexible.map((_, i) => start?.stores.flexible[i]?.owedWh ?? 0) };

  const chargeAsDecided = (step: number, owedWh: readonly number[]) =>
    stepsAt(step).map((limits, i) => chargeFlexible(limits, owedWh[i]!, decided.get(step)?.[i]));
  const owedBefore = (step: number): number[] => {
    let { owedWh } = lastMetered;
    for (let at = Math.max(lastMetered.step, step - KEPT_STEPS); at < step; at++) {
      owedWh = chargeAsDecided(at, owedWh).map((device) => device.owedWh);
    }
    return owedWh;
  };

  return {
    wantedWh: (step) => decided.get(step) ?? null,
    expectedWh: (step) =>
      latestPlan.totalsWh[step - latestPlan.step] ??
      sum(decided.get(step) ?? stepsAt(step).map(({ usualWh }) => usualWh)),
    plan(step, day, limits) {
      const owedWh = owedBefore(step);
      const netWh = day.map(({ loadWh, pvWh }) => loadWh - pvWh);
      const totalsWh = day.map(() => 0);
      const devices = day.map((_, t) => stepsAt(step + t));

      // Each device plans around the load of those before it.
      const chargesWh = flexible.map((load, i) => {
        const steps = devices.map((each) => each[i]!);
        const plannedWh = planDevice({ load, owedWh: owedWh[i]!, limits, day, steps, netWh });
        for (let t = 0; t < day.length; t++) {
          netWh[t]! += plannedWh[t]!;
          totalsWh[t]! += plannedWh[t]!;
        }
        return plannedWh;
      });

      latestPlan = { step, totalsWh, chargesWh };
    },
    decide(step) {
      decided.set(
        step,
        latestPlan.chargesWh.map((plannedWh) => plannedWh[step - latestPlan.step]!),
      );
      if (decided.size > KEPT_STEPS) decided.delete(decided.keys().next().value!);
    },
    learn({ step, flexible: reported }) {
      // Devices that do not report are assumed to have followed the plan.
      const devices = reported ?? chargeAsDecided(step, owedBefore(step));
      if (step >= lastMetered.step)
        lastMetered = { step: step + 1, owedWh: devices.map(({ owedWh }) => owedWh) };
      return sum(devices.map(({ chargedWh }) => chargedWh));
    },
  };
}
