/** Turns the agent's energy target for a step into the power set-point that a home's battery receives by MQTT. */

import { calendarMs } from '../../../chain/market/windows.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { Agent, Home } from '../../../home/agent/interface.ts';
import type { BatteryCommand, BatteryGuide } from '../../../home/household/battery.ts';
import { HOUR_MS, MINUTE_MS } from '../../../platform/util/time.ts';
import type { MainMeterControl } from './main-meter-control.ts';
import type { MeterMessage } from './measurements.ts';
import { createTradeProgress, type Progress } from './trade-progress.ts';

/** A smaller change of the set-point is not published. */
const DEADBAND = { watts: 25, share: 0.05 };
/** The next step's command is sent this early, so that it replaces the current one before that expires. */
const LEAD_MS = 2000;
/** The set-point anticipates a recurring error of up to this share of the power still due. */
const MAX_ERROR_SHARE = 0.5;
/** With late registers, the set-point is at most this multiple of the trade's mean power. */
const MAX_LATE_FACTOR = 2;

export interface BatteryGuidance {
  onReading(reading: MeterMessage): void;
  /** Call every second, and when the agent's target may have changed. */
  update(): void;
  /** The part of a past step's guide that the set-points asked for; null if the guide had none. */
  sentIn(step: number): BatteryGuide | null;
  isMeterSilent(): boolean;
}

export interface GuidanceOptions {
  readonly genesis: Genesis;
  readonly agent: Pick<Agent, 'guide'>;
  readonly home: Pick<Home, 'batteryPowerW' | 'connectionW'>;
  /** The most that the home may feed in, W; absent: its connection. */
  readonly exportLimitW?: number | undefined;
  /** Minimum time between two changes, expiry included; default: a minute. */
  readonly intervalMs?: number | undefined;
  /** Absent: the community has no main meter. */
  readonly mainMeter?: Pick<MainMeterControl, 'steer' | 'limitPlan' | 'findSentGuide'> | undefined;
  /** The floor to send instead of a command's own, given the one in force; absent: the command's. */
  readonly limitFloor?: ((command: BatteryCommand, sentWh: number) => number) | undefined;
  /** The community's calendar. */
  readonly nowMs: () => number;
  readonly publish: (command: BatteryCommand | null) => void;
}

type Command = BatteryCommand & { readonly gridW: number; readonly untilMs: number };

/** Spreads the energy still due over the time left. While the meter is silent, only bounds are sent. */
function computeSetPoint(
  { floorWh, capWh, gridWh = 0, netLoadWh = 0, chargeWh }: BatteryGuide,
  { progress, leftMs }: { progress: Progress | null; leftMs: number },
  { genesis, home, exportLimitW = home.connectionW }: GuidanceOptions,
): Omit<Command, 'untilMs'> {
  if (gridWh === 0 || progress === null) return { floorWh, capWh, gridW: 0 };

  // The set-point is power at the meter, where the home's own flow adds to the battery's.
  const ownW = Math.max(0, (Math.sign(gridWh) * netLoadWh * HOUR_MS) / genesis.params.stepNominalMs);
  const plannedW = Math.min(home.connectionW, home.batteryPowerW + Math.ceil(ownW));

  // A battery that must rest or charge would serve any load above the set-point.
  const maxPowerW = chargeWh !== undefined && chargeWh >= 0 ? home.connectionW : plannedW;

  const dueW = ((gridWh * (1 - progress.unseenShare) - progress.deliveredWh) * HOUR_MS) / leftMs;
  const mostErrorW = MAX_ERROR_SHARE * Math.abs(dueW);
  const watts = Math.round(dueW - Math.max(-mostErrorW, Math.min(mostErrorW, progress.errorW)));

  // A late register shows no correction in time, so the set-point would rise to the limit.
  const meanW = (Math.abs(gridWh) * HOUR_MS) / genesis.params.stepNominalMs;
  const limitW = progress.seemsLate ? Math.min(maxPowerW, Math.ceil(MAX_LATE_FACTOR * meanW)) : maxPowerW;
  const [least, most] = gridWh < 0 ? [-Math.min(limitW, exportLimitW), 0] : [0, limitW];
  const gridW = Math.max(least, Math.min(most, watts)) || 0;
  if (Math.abs(gridWh) * HOUR_MS <= maxPowerW * genesis.params.stepNominalMs)
    return { floorWh, capWh, gridW };
  // PV or load makes the trade larger than the limit. The battery must not absorb the part beyond it.
  return gridWh < 0 ? { floorWh, capWh: floorWh, gridW } : { floorWh: capWh, capWh, gridW };
}

function isAlike(sent: Command | null, next: Command | null): boolean {
  if (sent === null || next === null) return sent === next;

  const deadbandW = next.gridW === 0 ? 1 : Math.max(DEADBAND.watts, DEADBAND.share * Math.abs(sent.gridW));
  return (
    sent.floorWh === next.floorWh &&
    sent.capWh === next.capWh &&
    Math.abs(next.gridW - sent.gridW) < deadbandW
  );
}

/**
 * The auction's result can differ from the expected fill, and loads can exceed the battery's power, so the set-point is
 * corrected during the step. Every command expires at the end of its step.
 */
export function createBatteryGuidance(options: GuidanceOptions): BatteryGuidance {
  const { genesis, agent, nowMs, publish, intervalMs = MINUTE_MS } = options;
  const progress = createTradeProgress(genesis);
  /** Undefined at first, so that a command retained from before a crash is replaced. */
  let sent: Command | null | undefined;
  let changedMs = Number.NEGATIVE_INFINITY;

  const send = (command: Command | null, atMs: number): void => {
    sent = command;
    progress.request(atMs, command?.gridW ?? 0);
    publish(command);
  };

  const update = (): void => {
    const atMs = nowMs();
    if (sent && sent.untilMs < atMs) {
      changedMs = sent.untilMs;
      send(null, changedMs);
    }

    // After the clock is set back, the interval counts from now.
    changedMs = Math.min(changedMs, atMs);

    const step = progress.stepOf(atMs + LEAD_MS);
    const untilMs = calendarMs(genesis, step + 1);
    // The end of the step is a change too, so none may come in the interval before it.
    const mayChange = atMs - changedMs >= intervalMs && atMs + intervalMs <= untilMs - LEAD_MS;

    const due = { progress: progress.at(step, atMs), leftMs: untilMs - atMs };
    const steered = options.mainMeter?.steer(step, { atMs, progress: due.progress, mayChange });
    const guide = step < 0 ? null : agent.guide(step);
    const planned = guide && computeSetPoint(guide, due, options);
    const setPoint = steered ?? (planned && (options.mainMeter?.limitPlan(planned) ?? planned));
    const floorWh = setPoint && options.limitFloor?.(setPoint, sent?.floorWh ?? 0);
    const next = setPoint && { ...setPoint, floorWh: floorWh ?? setPoint.floorWh, untilMs };

    const isChange = !isAlike(sent ?? null, next);
    if (isChange && mayChange) {
      changedMs = atMs;
      send(next, atMs);
    } else if (sent === undefined) send(null, atMs);
    else if (!isChange && sent !== null && sent.untilMs !== untilMs) send({ ...sent, untilMs }, atMs);
  };

  return {
    onReading(reading) {
      progress.read({ ...reading, atMs: Math.min(reading.atMs, nowMs()) });
      update();
    },
    update,
    sentIn(step) {
      const askedWh = progress.requestedWh(calendarMs(genesis, step), calendarMs(genesis, step + 1));
      const steered = options.mainMeter?.findSentGuide(step, Math.round(askedWh));
      if (steered) return steered;

      const guide = agent.guide(step);
      if (!guide?.gridWh) return null;

      // Corrections can ask for more than the trade, which the battery is not held to.
      const share = Math.max(0, Math.min(1, askedWh / guide.gridWh));
      return { floorWh: guide.floorWh, capWh: guide.capWh, gridWh: Math.round(share * guide.gridWh) };
    },
    isMeterSilent: () => progress.at(progress.stepOf(nowMs()), nowMs()) === null,
  };
}
