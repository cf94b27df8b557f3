/** A home whose inverter follows the node's set-point, modelled second by second. Steps last 15 minutes. */

import type { Genesis } from '../../../../chain/protocol/types.ts';
import type { BatteryCommand, BatteryGuide } from '../../../../home/household/battery.ts';
import { createBatteryGuidance } from '../battery-guidance.ts';
import type { MeterMessage } from '../measurements.ts';

export interface Scenario {
  /** Mean power of the trade in every step, W; negative: a sale. */
  readonly tradeW: number;
  readonly meterSeconds: number;
  /** Load minus PV in a given second, W. */
  readonly netLoadW: (second: number) => number;
  /** When the auction's result arrives, in seconds into each step. */
  readonly knownAt?: number;
  readonly intervalMs?: number;
  /** What the meter sends instead of its true values; default: whole Wh, and no power. */
  readonly show?: (exact: Required<MeterMessage>) => MeterMessage;
  /** The node is killed at this second. */
  readonly crashAt?: number;
}

const STEP_S = 900;
const HOURS = 4;
const INVERTER_W = 3000;
/** The inverter closes this share of the distance to its target per second. */
const RESPONSE = 0.3;
const BOUNDS = { floorWh: 1000, capWh: 20_000 };
const genesis = {
  params: { calendarStartMs: 0, stepNominalMs: STEP_S * 1000 },
  policy: { tariff: {} },
} as Genesis;

const withoutPower = (exact: MeterMessage): MeterMessage => ({ ...exact, powerW: 0 });

/** Changes are counted as the inverter sees them, expiry included. Energy beyond a step's trade is not delivery. */
export function runInverter(scenario: Scenario) {
  const { tradeW, meterSeconds, netLoadW, knownAt = 40, intervalMs, crashAt, show = withoutPower } = scenario;
  const tradeWh = tradeW / 4;
  let second = 0;
  let command: BatteryCommand | null = null;
  const guide = (step: number): BatteryGuide =>
    second >= step * STEP_S + knownAt ? { ...BOUNDS, gridWh: tradeWh } : BOUNDS;
  const guidance = createBatteryGuidance({
    genesis,
    agent: { guide },
    home: { batteryPowerW: INVERTER_W, connectionW: 11_000 },
    intervalMs,
    nowMs: () => second * 1000,
    publish: (next) => {
      command = next;
    },
  });
  const inForce = () => (command && second * 1000 < command.untilMs! ? command : null);
  const changes: number[] = [];
  const stepsWh: number[] = Array(4 * HOURS).fill(0);
  let importWh = 0;
  let exportWh = 0;
  let batteryW = 0;
  let peakW = 0;
  let shown = '';
  for (; second < HOURS * 3600; second++) {
    if (second < (crashAt ?? Number.POSITIVE_INFINITY)) {
      const registers = { importWh: Math.floor(importWh), exportWh: Math.floor(exportWh) };
      const powerW = Math.round(netLoadW(second - 1) + batteryW);
      if (second % meterSeconds === 7 % meterSeconds)
        guidance.onReading(show({ atMs: second * 1000, ...registers, powerW }));
      guidance.update();
    }
    const { gridW = 0, floorWh, capWh } = inForce() ?? {};
    if (shown !== `${gridW} ${floorWh} ${capWh}`) changes.push(second);
    shown = `${gridW} ${floorWh} ${capWh}`;
    peakW = Math.max(peakW, Math.abs(gridW));
    // The battery stays about half full, so only bounds that coincide bind.
    const least = floorWh === BOUNDS.capWh ? 0 : -INVERTER_W;
    const most = capWh === BOUNDS.floorWh ? 0 : INVERTER_W;
    batteryW += RESPONSE * (Math.max(least, Math.min(most, gridW - netLoadW(second))) - batteryW);
    const wh = (netLoadW(second) + batteryW) / 3600;
    importWh += Math.max(0, wh);
    exportWh += Math.max(0, -wh);
    stepsWh[Math.floor(second / STEP_S)]! += wh;
  }
  const shares = stepsWh.map((wh) => Math.max(0, Math.min(1, wh / tradeWh)));
  return {
    changesPerHour: changes.length / HOURS,
    leastPauseSeconds: Math.min(...changes.slice(1).map((at, i) => at - changes[i]!)),
    lastChangeSecond: changes.at(-1),
    peakW,
    delivered: shares.reduce((sum, share) => sum + share) / shares.length,
    excess: stepsWh.reduce((sum, wh) => sum + Math.max(0, wh / tradeWh - 1), 0) / stepsWh.length,
    inForce: inForce(),
  };
}
