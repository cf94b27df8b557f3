/**
 * Homes behind a main meter, modelled in ticks of 10 s. Each battery has the node's own controller, which gets every
 * reading one tick late, and an inverter that takes time to respond.
 */

import { calendarMs } from '../../../../chain/market/windows.ts';
import { SUBSTITUTED } from '../../../../chain/protocol/receipts.ts';
import type { Genesis } from '../../../../chain/protocol/types.ts';
import { clamp } from '../../../../chain/protocol/units.ts';
import type { ChainNews, Following } from '../../../../home/agent/interface.ts';
import type { HomePreview } from '../../../../home/agent/main-meter-model.ts';
import type { Battery, BatteryCommand, BatteryGuide } from '../../../../home/household/battery.ts';
import { createRng, type Rng } from '../../../../platform/util/rng.ts';
import { sum } from '../../../../platform/util/sums.ts';
import { createBatteryGuidance } from '../battery-guidance.ts';
import { type ControlOptions, createMainMeterControl } from '../main-meter-control.ts';
import { createMainMeterFlow, type MainMeterFlow } from '../main-meter-flow.ts';

export const TICK_MS = 10_000;
export const TICKS_PER_HOUR = 360;
/** The inverter closes this share of the distance to its target per tick. */
const RESPONSE = 0.8;

interface SteeredOptions extends Omit<ControlOptions, 'home'> {
  readonly battery: Omit<Battery, 'wearMicroEurPerKwh'>;
  readonly intervalMs?: number | undefined;
}

export function createSteeredHome(options: SteeredOptions) {
  const { genesis, battery, following, intervalMs } = options;
  const { capacityWh, powerW } = battery;
  const efficiency = battery.efficiencyBps / 10_000;
  const home = { batteryWh: capacityWh, batteryPowerW: powerW, connectionW: 40_000 };
  const state = { storedWh: capacityWh / 2, batteryW: 0, command: null as BatteryCommand | null };
  let totals = { atMs: 0, netWh: 0, loadWh: 0, pvWh: 0 };
  let late = totals;
  let nowMs = 0;

  const mainMeter = createMainMeterControl({ ...options, home });
  let plan: { step: number; guide: BatteryGuide | null } | null = null;
  const guide = (step: number) => {
    if (plan?.step !== step) {
      const leeway = following.findLeeway(step, {});
      plan = { step, guide: leeway?.guideAt(leeway.plannedWh) ?? null };
    }
    return plan.guide;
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
    if (late.atMs > 0) {
      mainMeter.onOwnReading(late.atMs, Math.floor(late.netWh));
      guidance.onReading({ atMs: late.atMs, importWh: Math.floor(late.netWh), exportWh: 0 });
    }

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

  return { state, tick, mainMeter };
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

/** How a main meter errs; the default is a sound one. */
export interface MeterFault {
  /** The power that it counts, from that of each home. */
  readonly countW?: (totalW: number, homesW: readonly number[]) => number;
  readonly lateS?: number;
  readonly everyS?: number;
  readonly unitWh?: number;
  readonly isSilent?: boolean;
}

/** A main meter's device. Each tick, it sends a reading and then counts the homes' flows. */
export function createMeterDevice(meter: Pick<MainMeterFlow, 'read'>) {
  const registersWh = [0];

  return {
    send(atMs: number, { lateS = 10, everyS = 10, unitWh = 1, isSilent }: MeterFault): void {
      const registerWh = registersWh.at(-1 - (1000 * lateS) / TICK_MS) ?? 0;
      if (isSilent || atMs % (1000 * everyS) !== 0) return;
      meter.read(atMs - TICK_MS, unitWh * Math.floor(registerWh / unitWh));
    },
    count(homesW: readonly number[], { countW = (totalW) => totalW }: MeterFault): void {
      registersWh.push(registersWh.at(-1)! + countW(sum(homesW), homesW) / TICKS_PER_HOUR);
    },
  };
}

/** The settlement lines of a step. An offline member's reading is substituted. */
export function settleFlows(
  step: number,
  flowsWh: readonly number[],
  offline?: number,
): ChainNews['settled'] {
  return flowsWh.map((wh, member) => ({
    ...{ step, member, boughtWh: 0, soldWh: 0, flags: member === offline ? SUBSTITUTED : 0 },
    importWh: member === offline ? 0 : Math.max(0, Math.round(wh)),
    exportWh: member === offline ? 0 : Math.max(0, -Math.round(wh)),
  }));
}

export interface BuildingFaults extends MeterFault {
  /** The member that sends no reading in a step. */
  readonly findOffline?: (step: number) => number | undefined;
}

/** `follow` takes the place of `followMainMeter` in a study: each battery delivers what its controller achieved. */
export function createBuilding(
  genesis: Genesis,
  batteries: readonly (Battery | undefined)[],
  faults: BuildingFaults = {},
) {
  const ticks = genesis.params.stepNominalMs / TICK_MS;
  // The study runs in real time, as far as the controller can tell.
  const realTime = { ...genesis, params: { ...genesis.params, stepMs: genesis.params.stepNominalMs } };
  const meter = createMainMeterFlow(realTime.params);
  const device = createMeterDevice(meter);
  const rng = createRng(1n);
  const steered = new Map<number, ReturnType<typeof createSteeredHome>>();
  /** By step: the largest import at the connection, and the cause that a node gave at its end. */
  const steps: { peakW: number; cause: string | undefined }[] = [];
  let current: readonly HomePreview[] = [];
  let unsettled: ChainNews['settled'] = [];
  const findConnectionW = (member: number): number => genesis.members[member]!.connectionW;

  for (const [i, battery] of batteries.entries()) {
    if (!battery?.capacityWh) continue;
    // A node learns the charge when a step ends, but a study's agent only a step later.
    const following: Following = {
      findLeeway: (step, live) =>
        current[i]!.following!.findLeeway(step, { ...live, storedWh: current[i]!.storedWh }),
      follow() {},
    };
    steered.set(i, createSteeredHome({ genesis: realTime, meter, battery, following, findConnectionW }));
  }

  function follow(step: number, homes: readonly HomePreview[]): void {
    current = homes;
    const clouds = drawSpells(rng, ticks, 0.6);
    const appliances = homes.map(() => drawSpells(rng, ticks, 4));
    const flowsWh = homes.map(() => 0);
    let peakW = 0;
    for (const [i, { state }] of steered) state.storedWh = homes[i]!.storedWh;

    for (let tick = 0; tick < ticks; tick++) {
      const atMs = calendarMs(genesis, step) + tick * TICK_MS;
      device.send(atMs, faults);

      const homesW = homes.map(({ planned }, i) => {
        const loadW = (planned.loadWh * appliances[i]![tick]! * TICKS_PER_HOUR) / ticks;
        const pvW = (planned.pvWh * clouds[tick]! * TICKS_PER_HOUR) / ticks;
        return steered.get(i)?.tick(atMs, loadW, pvW) ?? loadW - pvW;
      });
      device.count(homesW, faults);
      for (const [i, watts] of homesW.entries()) flowsWh[i]! += watts / TICKS_PER_HOUR;
      peakW = Math.max(peakW, sum(homesW));
    }

    // A step is settled one step after its end.
    for (const [i, { mainMeter }] of steered) {
      homes[i]!.following!.follow(step, Math.round(flowsWh[i]!));
      mainMeter.onSettled(unsettled);
    }
    unsettled = settleFlows(step, flowsWh, faults.findOffline?.(step));

    const cause = [...steered.values()].map(({ mainMeter }) => mainMeter.findFault()?.cause).find(Boolean);
    steps.push({ peakW, cause });
  }

  return { follow, steps };
}
