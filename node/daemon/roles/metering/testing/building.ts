/**
 * Homes behind a main meter, modelled in ticks of 10 s. Each battery has the node's own controller, which gets every
 * reading one tick late, and an inverter that takes time to respond.
 */

import { calendarMs } from '../../../../chain/market/windows.ts';
import type { Genesis } from '../../../../chain/protocol/types.ts';
import { clamp } from '../../../../chain/protocol/units.ts';
import type { Following } from '../../../../home/agent/interface.ts';
import type { HomePreview } from '../../../../home/agent/main-meter-model.ts';
import type { Battery, BatteryCommand } from '../../../../home/household/battery.ts';
import { createRng, type Rng } from '../../../../platform/util/rng.ts';
import { createBatteryGuidance } from '../battery-guidance.ts';
import { createMainMeterControl } from '../main-meter-control.ts';
import { createMainMeterFlow, type MainMeterFlow } from '../main-meter-flow.ts';

export const TICK_MS = 10_000;
export const TICKS_PER_HOUR = 360;
/** The inverter closes this share of the distance to its target per tick. */
const RESPONSE = 0.8;

interface SteeredOptions {
  readonly genesis: Genesis;
  readonly meter: MainMeterFlow;
  readonly battery: Omit<Battery, 'wearMicroEurPerKwh'>;
  readonly following: Following;
  readonly intervalMs?: number | undefined;
}

export function createSteeredHome({ genesis, meter, battery, following, intervalMs }: SteeredOptions) {
  const { capacityWh, powerW } = battery;
  const efficiency = battery.efficiencyBps / 10_000;
  const home = { batteryWh: capacityWh, batteryPowerW: powerW, connectionW: 40_000 };
  const state = { storedWh: capacityWh / 2, batteryW: 0, command: null as BatteryCommand | null };
  let totals = { atMs: 0, netWh: 0, loadWh: 0, pvWh: 0 };
  let late = totals;
  let nowMs = 0;

  const mainMeter = createMainMeterControl({ genesis, following, meter, home });
  const guide = (step: number) => {
    const leeway = meter.isSilent(nowMs) ? following.findLeeway(step, {}) : null;
    return leeway?.guideAt(leeway.plannedWh) ?? null;
  };
  const publish = (command: BatteryCommand | null): void => {
    state.command = command;
  };
  const guidance = createBatteryGuidance({
    genesis,
    agent: { guide },
    home,
    mainMeter,
    intervalMs,
    nowMs: () => nowMs,
    publish,
  });

  /** Returns the power at the home's meter. */
  function tick(atMs: number, loadW: number, pvW: number): number {
    nowMs = atMs;
    if (late.atMs % 60_000 === 0) mainMeter.onHome({ ...late, storedWh: state.storedWh });
    if (late.atMs > 0) guidance.onReading({ atMs: late.atMs, importWh: Math.floor(late.netWh), exportWh: 0 });

    const { gridW = 0, floorWh = 0, capWh = capacityWh } = state.command ?? {};
    const leastW = -clamp((state.storedWh - floorWh) * TICKS_PER_HOUR, 0, powerW);
    const mostW = clamp(((capWh - state.storedWh) * TICKS_PER_HOUR) / efficiency, 0, powerW);
    state.batteryW = clamp(state.batteryW + RESPONSE * (gridW - loadW + pvW - state.batteryW), leastW, mostW);
    state.storedWh += (state.batteryW * (state.batteryW > 0 ? efficiency : 1)) / TICKS_PER_HOUR;

    const netW = loadW - pvW + state.batteryW;
    late = totals;
    totals = {
      atMs: atMs + TICK_MS,
      netWh: totals.netWh + netW / TICKS_PER_HOUR,
      loadWh: totals.loadWh + loadW / TICKS_PER_HOUR,
      pvWh: totals.pvWh + pvW / TICKS_PER_HOUR,
    };
    return netW;
  }

  return { state, tick };
}

/** Factors with a mean of 1. They switch every one to eight minutes, and a third of the spells are `high` times the rest. */
export function drawSpells(rng: Rng, ticks: number, high: number): number[] {
  const factors: number[] = [];
  while (factors.length < ticks)
    factors.push(...Array(6 + rng.below(43)).fill(rng.below(3) === 0 ? high : 1));
  factors.length = ticks;

  const mean = factors.reduce((sum, factor) => sum + factor) / ticks;
  return factors.map((factor) => factor / mean);
}

/** Takes the place of `followMainMeter` in a study: each battery delivers the flow that its controller achieved. */
export function createBuilding(genesis: Genesis, batteries: readonly (Battery | undefined)[]) {
  const ticks = genesis.params.stepNominalMs / TICK_MS;
  const meter = createMainMeterFlow({ ...genesis.params, stepMs: genesis.params.stepNominalMs });
  const rng = createRng(1n);
  const steered = new Map<number, ReturnType<typeof createSteeredHome>>();
  let current: readonly HomePreview[] = [];
  let [mainWh, lateMainWh] = [0, 0];

  for (const [i, battery] of batteries.entries()) {
    if (!battery?.capacityWh) continue;
    // A node learns the charge when a step ends, but a study's agent only a step later.
    const following: Following = {
      findLeeway: (step, live) =>
        current[i]!.following!.findLeeway(step, { ...live, storedWh: current[i]!.storedWh }),
      follow() {},
    };
    steered.set(i, createSteeredHome({ genesis, meter, battery, following }));
  }

  return (step: number, homes: readonly HomePreview[]): void => {
    current = homes;
    const clouds = drawSpells(rng, ticks, 0.6);
    const appliances = homes.map(() => drawSpells(rng, ticks, 4));
    const flowsWh = homes.map(() => 0);
    for (const [i, { state }] of steered) state.storedWh = homes[i]!.storedWh;

    for (let tick = 0; tick < ticks; tick++) {
      const atMs = calendarMs(genesis, step) + tick * TICK_MS;
      meter.read(atMs - TICK_MS, Math.floor(lateMainWh));
      lateMainWh = mainWh;

      for (const [i, { planned }] of homes.entries()) {
        const loadW = (planned.loadWh * appliances[i]![tick]! * TICKS_PER_HOUR) / ticks;
        const pvW = (planned.pvWh * clouds[tick]! * TICKS_PER_HOUR) / ticks;
        const wh = (steered.get(i)?.tick(atMs, loadW, pvW) ?? loadW - pvW) / TICKS_PER_HOUR;
        flowsWh[i]! += wh;
        mainWh += wh;
      }
    }

    for (const i of steered.keys()) homes[i]!.following!.follow(step, Math.round(flowsWh[i]!));
  };
}
