/** Turns the agent's energy target for a step into the power set-point that a home's battery receives by MQTT. */

import type { Agent } from '../../agent/interface.ts';
import type { BatteryCommand } from '../../household/battery.ts';
import { calendarMs } from '../../market/windows.ts';
import type { Reading } from '../../metering/mqtt/reading.ts';
import type { Genesis } from '../../protocol/types.ts';
import { HOUR_MS } from '../../util/time.ts';

/** A smaller change of the set-point is not published. */
const DEADBAND_W = 25;
/** A shortfall is spread over at least this share of a step, which bounds the power at its end. */
const MIN_SHARE_LEFT = 0.02;

export interface BatteryGuidance {
  onReading(reading: Pick<Reading, 'atMs' | 'importWh' | 'exportWh'>): void;
  /** The agent's target may have changed; `step` is the market clock's, which lags the meter's. */
  onTip(step: number): void;
}

/**
 * The auction's result arrives some blocks into the step, and loads can exceed the battery's power. So every reading
 * spreads the energy still due over the time left. Without a reading in the step only bounds are sent.
 */
export function createBatteryGuidance(given: {
  genesis: Genesis;
  agent: Pick<Agent, 'guide'>;
  connectionW: number;
  publish: (command: BatteryCommand | null) => void;
}): BatteryGuidance {
  const { genesis, agent, connectionW, publish } = given;
  const { calendarStartMs, stepNominalMs } = genesis.params;
  /** Registers are import less export; `startWh` is at the start of the step. */
  let meter: { step: number; atMs: number; netWh: number; startWh: number } | null = null;
  let chainStep = -1;
  let sent = { key: '', gridW: 0 };

  const commandOf = (step: number): BatteryCommand | null => {
    const guide = step < 0 ? null : agent.guide(step);
    if (guide === null) return null;
    const { floorWh, capWh, gridWh } = guide;
    if (gridWh === undefined || meter?.step !== step) return { floorWh, capWh };
    const untilMs = calendarMs(genesis, step + 1);
    const dueWh = gridWh - (meter.netWh - meter.startWh);
    const watts = Math.round(
      (dueWh * HOUR_MS) / Math.max(untilMs - meter.atMs, MIN_SHARE_LEFT * stepNominalMs),
    );
    const [least, most] = gridWh < 0 ? [-connectionW, 0] : [0, connectionW];
    return { floorWh, capWh, gridW: Math.max(least, Math.min(most, watts)), untilMs };
  };
  const update = (): void => {
    const command = commandOf(Math.max(chainStep, meter?.step ?? -1));
    const { gridW = 0, ...rest } = command ?? {};
    const key = JSON.stringify(rest);
    if (key === sent.key && Math.abs(gridW - sent.gridW) < DEADBAND_W) return;
    sent = { key, gridW };
    publish(command);
  };

  return {
    onReading({ atMs, importWh, exportWh }) {
      if (meter !== null && atMs <= meter.atMs) return;
      const step = Math.floor((atMs - calendarStartMs) / stepNominalMs);
      const netWh = importWh - exportWh;
      let startWh = meter?.startWh ?? netWh;
      if (meter !== null && meter.step !== step) {
        const share = (calendarMs(genesis, step) - meter.atMs) / (atMs - meter.atMs);
        startWh = meter.netWh + share * (netWh - meter.netWh);
      }
      meter = { step, atMs, netWh, startWh };
      update();
    },
    onTip(step) {
      chainStep = step;
      update();
    },
  };
}
