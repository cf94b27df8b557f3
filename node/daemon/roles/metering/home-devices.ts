/** Communication with a home's other devices: receives their reports, and sends commands and Home Assistant sensors. */

import type { Broker } from '../../../home/metering/broker.ts';
import type { MemberFigures } from '../../../home/metering/home-assistant.ts';
import { startHomeAssistant } from '../../../home/metering/home-assistant-publisher.ts';
import {
  type BatteryBounds,
  batteryTopic,
  type ChargingPlan,
  chargingTopic,
  type HomeFigures,
  readHomeFigures,
} from '../../../home/metering/home-link.ts';
import type { NodeConfig } from '../../../inputs/config/node-config.ts';
import { MINUTE_MS } from '../../../platform/util/time.ts';

interface Calendar {
  readonly nowMs: () => number;
  /** Calendar ms per wall-clock ms. */
  readonly speed: number;
}

const MAX_AHEAD_MS = 5 * MINUTE_MS;
const QUOTED_BYTES = 120;

export function startOutputs(
  { config, version, nowMs, speed }: Calendar & { readonly config: NodeConfig; readonly version: string },
  ownNames: ReadonlySet<string>,
  publish: Broker['publish'],
) {
  const prefix = config.metering?.homeAssistant ?? null;
  const member = [...ownNames][0]!;
  const sensors = prefix === null ? null : startHomeAssistant({ member, prefix, version, nowMs, publish });

  let isGuiding = false;
  function guideBattery(bounds: BatteryBounds | null): void {
    isGuiding = bounds !== null;
    const expiresInMs = bounds?.untilMs === undefined ? undefined : (bounds.untilMs - nowMs()) / speed;
    for (const name of ownNames) {
      publish(batteryTopic(name), JSON.stringify(bounds), { retain: true, expiresInMs });
    }
    sensors?.guideBattery(bounds);
  }

  return {
    guideBattery,
    guideCharging(plan: ChargingPlan): void {
      for (const name of ownNames) publish(chargingTopic(name), JSON.stringify(plan), { retain: true });
    },
    show: (figures: MemberFigures) => sensors?.show(figures),
    /** Returns the battery to self-consumption. */
    stop(): void {
      if (isGuiding) guideBattery(null);
      sensors?.stop();
    },
  };
}

/** A report from the future would make the agent ignore every step until then. */
function checkTime({ atMs }: HomeFigures, { nowMs, speed }: Calendar): string | null {
  if (atMs > nowMs() + MAX_AHEAD_MS * speed) return `atMs ${atMs} is ahead of the community's clock`;
  return atMs * 100 < nowMs() ? `atMs ${atMs} is not in milliseconds` : null;
}

/** Passes on the reports of the member's own home. */
export function createHomeReports(names: ReadonlySet<string>, calendar: Calendar) {
  const listeners = new Set<(figures: HomeFigures) => void>();
  let problem: string | null = null;

  return {
    take(from: string, payload: Uint8Array): void {
      if (!names.has(from)) return;

      const figures = readHomeFigures(payload);
      if (figures === undefined) {
        const text = Buffer.from(payload.subarray(0, QUOTED_BYTES)).toString('utf8');
        problem = `it does not have the expected form: ${JSON.stringify(text)}`;
        return;
      }

      problem = checkTime(figures, calendar);
      if (problem === null) for (const listener of listeners) listener(figures);
    },
    listen(listener: (figures: HomeFigures) => void): () => void {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    /** Why the newest report was rejected; null if it was accepted. */
    problem: () => problem,
  };
}
