/** Prices and the neighbours' demand in coming steps, from public chain data. Members on the same tip may share one. */

import { expectedLoadW } from '../forecast/load-profile.ts';
import { USUAL_CLEARNESS } from '../forecast/pv/clearness.ts';
import { stepsPerDay } from '../market/windows.ts';
import type { Genesis } from '../protocol/types.ts';
import { getOrInsert } from '../util/maps.ts';
import { HOUR_MS } from '../util/time.ts';
import type { ChainNews, Home, MarketView } from './interface.ts';
import type { Outlook } from './outlook.ts';
import { type PriceBand, priceBand } from './pricing.ts';

export interface CommunityForecast {
  /** Call at every tip. */
  observe(settled: ChainNews['settled']): void;
  at(step: number, view: MarketView): CommunityStepForecast;
  /** Capacity of all registered batteries. */
  storageWh(): number;
}

export interface CommunityStepForecast {
  readonly prices: PriceBand;
  /** Demand that batteries could serve; negative: surplus that they could store. */
  readonly demandWh: number;
}

const SUBSTITUTED = 1;
/** Minimum weight of the latest day in a time-of-day mean. */
const LATEST_WEIGHT = 0.25;
/** Share of the latest forecast error that remains an hour later. */
const ERROR_PERSISTENCE = 0.8;

/**
 * Meters do not show what batteries did. Homes without one give the flow that batteries can serve, and the community's
 * total adds what full or empty batteries left over.
 */
function demandOf({ passiveWh, totalWh }: { passiveWh: number; totalWh: number }): number {
  return Math.max(0, passiveWh, totalWh) + Math.min(0, passiveWh, totalWh);
}

export function createCommunityForecast(given: {
  genesis: Genesis;
  outlook: Outlook;
  /** Registered homes by account; null: not active. Read once a day. */
  homes: () => readonly (Home | null)[];
}): CommunityForecast {
  const { genesis, outlook } = given;
  const perDay = stepsPerDay(genesis);
  const hours = genesis.params.stepNominalMs / HOUR_MS;
  const profile = new Map<number, { meanWh: number; days: number }>();
  const cache = new Map<number, CommunityStepForecast>();
  let homes = given.homes();
  let latest = { step: -1, errorWh: 0 };

  /** Before any reading: standard load profiles and average sunshine on the registered roofs. */
  const priorWh = (step: number): number => {
    const { hour: localHour, weekday, month } = outlook.localTime(step);
    const moment = { localHour, weekday, month, temperatureCentiC: outlook.temperatureCentiC(step) };
    const active = homes.filter((home) => home !== null);
    let passiveWh = 0;
    for (const { attributes, pvWp, batteryWh } of active) {
      if (batteryWh > 0) continue;
      passiveWh += hours * expectedLoadW(attributes, moment);
      passiveWh -= pvWp * USUAL_CLEARNESS * outlook.cloudlessAt(active[0]!)(step);
    }
    return passiveWh;
  };
  const slotOf = (step: number) =>
    getOrInsert(profile, step % perDay, () => ({ meanWh: priorWh(step), days: 0.5 }));

  return {
    observe(settled) {
      cache.clear();
      const flows = new Map<number, { passiveWh: number; totalWh: number }>();
      for (const { step, member, importWh, exportWh, flags } of settled) {
        if (step <= latest.step || (flags & SUBSTITUTED) !== 0) continue;
        const flow = getOrInsert(flows, step, () => ({ passiveWh: 0, totalWh: 0 }));
        flow.totalWh += importWh - exportWh;
        if (homes[member]?.batteryWh === 0) flow.passiveWh += importWh - exportWh;
      }
      for (const [step, flow] of flows) {
        const slot = slotOf(step);
        latest = { step, errorWh: demandOf(flow) - slot.meanWh };
        slot.days++;
        slot.meanWh += latest.errorWh * Math.max(LATEST_WEIGHT, 1 / slot.days);
        if (step % perDay === 0) homes = given.homes();
      }
    },
    at: (step, view) =>
      getOrInsert(cache, step, () => {
        const persistence = ERROR_PERSISTENCE ** (hours * Math.max(0, step - latest.step));
        return {
          prices: priceBand({ genesis, step, view }, outlook.wholesaleMicroEurPerKwh(step)),
          demandWh: Math.round(slotOf(step).meanWh + persistence * latest.errorWh),
        };
      }),
    storageWh: () => homes.reduce((sum, home) => sum + (home?.batteryWh ?? 0), 0),
  };
}
