/** The simulated household of a member and its meter. */

import type { Core } from '../../../chain/core/node.ts';
import { calendarMs, readingWindow, stepAt, stepsPerDay } from '../../../chain/market/windows.ts';
import { createBody } from '../../../chain/protocol/codec.ts';
import { batteryPowerW, HEATING_TYPES } from '../../../chain/protocol/households.ts';
import { localClock } from '../../../chain/protocol/locale.ts';
import type { Genesis, Member, TransactionBody } from '../../../chain/protocol/types.ts';
import type { Agent, ChainNews, Home } from '../../../home/agent/interface.ts';
import type { HomePreview } from '../../../home/agent/main-meter-model.ts';
import { cloudyPvW } from '../../../home/forecast/cloudy-pv.ts';
import { expectedLoadW } from '../../../home/forecast/load-profile.ts';
import { clearSkyPvW } from '../../../home/forecast/solar.ts';
import { createHousehold, type Household } from '../../../home/household/household.ts';
import { type HomeModel, hasWaterHeater } from '../../../home/household/model.ts';
import type { NodeConfig } from '../../../inputs/config/node-config.ts';
import { createClearness } from '../../../inputs/feeds/clearness.ts';
import { createClimate } from '../../../inputs/feeds/climate.ts';
import { isLackOfSpace } from '../../../platform/files/no-space.ts';
import type { HouseholdFile, SavedHousehold } from './household-file.ts';

/** Builds a member's home from its registration and its model. */
export function homeOf(member: Member, model: HomeModel = {}): Home {
  const { battery } = model;
  return {
    attributes: {
      residents: member.residents,
      areaM2: member.areaM2,
      heating: HEATING_TYPES[member.heating] ?? 'other',
      yearBuilt: member.yearBuilt,
      ...(hasWaterHeater(model) && { hasWaterHeater: true }),
    },
    latitudeMicroDeg: member.latitudeMicroDeg,
    longitudeMicroDeg: member.longitudeMicroDeg,
    pvWp: member.pvWp,
    batteryWh: member.batteryWh,
    batteryPowerW: batteryPowerW(member.batteryWh),
    connectionW: member.connectionW,
    ...(battery && {
      batteryWh: battery.capacityWh,
      batteryPowerW: battery.powerW,
      batteryEfficiencyBps: battery.efficiencyBps,
      batteryWearMicroEurPerKwh: battery.wearMicroEurPerKwh,
      batteryInitialWh: battery.initialWh,
    }),
  };
}

export interface SimulatedHome {
  config: NodeConfig;
  genesis: Genesis;
  member: Member;
  model?: HomeModel | undefined;
}

/** The inputs of the household model. */
export function householdOf({ config, genesis, member, model }: SimulatedHome) {
  const community = BigInt(config.feeds.seed);
  const { attributes, latitudeMicroDeg, longitudeMicroDeg, pvWp, batteryWh, ...home } = homeOf(member);
  const location = { latitudeMicroDeg, longitudeMicroDeg };
  const seed = BigInt(config.household!.seed);
  const warmUpDays = (model?.start?.history.length ?? 0) / stepsPerDay(genesis);

  return {
    options: { attributes, location, pvWp, batteryWh, batteryPowerW: home.batteryPowerW, seed, model },
    world: {
      expectedLoadW,
      clearSkyPvW,
      cloudyPvW,
      localTime: localClock(genesis.policy),
      clearnessBpsAt: createClearness(community, genesis.params.calendarStartMs, { warmUpDays })
        .clearnessBpsAt,
      temperatureAt: createClimate(community).temperatureAt,
    },
  };
}

/** A slow block can move the market clock past several steps, whose trades the battery must still deliver. */
const MAX_CLOCK_JUMP_STEPS = 3;

export interface Meter {
  /** Reads the household's meter for every step that has ended. */
  onTip(core: Core): TransactionBody[];
  /** Takes the members' settled readings; absent if nothing is checked against them. */
  onSettled?(lines: ChainNews['settled']): void;
  /** Whether the clock has been set back by more than a step since the meter was opened. */
  wasAhead?(): boolean;
  /** Unsubscribes from readings; absent if there is no subscription. */
  stop?(): void;
}

/** Joins the simulated homes of one process behind a main meter. */
export interface SimulatedMainMeter {
  connect(account: number, preview: (step: number) => HomePreview): void;
  /** Call before delivering a step. */
  follow(step: number): void;
}

function previewStep(genesis: Genesis, household: Household, agent: Agent, step: number): HomePreview {
  const before = household.snapshot();
  const planned = household.deliver(
    { startMs: calendarMs(genesis, step), durationMs: genesis.params.stepNominalMs },
    { battery: agent.guide(step), flexibleWh: agent.flexibleWh(step) },
  );
  household.restore(before);

  return { following: agent.following, storedWh: before.storedWh, planned };
}

/** Returns false on a full disk. */
function trySave(file: HouseholdFile, state: SavedHousehold): boolean {
  try {
    file.save(state);
    return true;
  } catch (error) {
    if (!isLackOfSpace(error)) throw error;
    file.noteUnsaved?.(error);
    return false;
  }
}

function reportDelivery(
  { agent, file }: { agent: Agent; file: HouseholdFile },
  step: number,
  delivery: ReturnType<Household['deliver']>,
): void {
  const { loadWh, pvWh, curtailedWh, storedWh, flexible, importRegisterWh, exportRegisterWh } = delivery;
  agent.step({
    type: 'delivered',
    delivered: { step, loadWh, pvWh: pvWh + curtailedWh, storedWh, flexible },
  });

  file.noteDelivery?.({
    step,
    loadWh,
    pvWh,
    storedWh,
    flexibleWh: flexible.reduce((sum, { chargedWh }) => sum + chargedWh, 0),
    curtailedWh,
    ...(delivery.shortfallWh > 0 && { shortfallWh: delivery.shortfallWh }),
    importRegisterWh,
    exportRegisterWh,
  });
}

/**
 * The first step that cannot be read yet. The market clock lags the tip by some blocks, so a step usually ends before
 * its reading window opens. A reading that is sent then waits in every miner's mempool, and one block in the window is
 * enough. The step must have cleared, because the battery delivers its trades.
 */
function findUnreadStep(genesis: Genesis, core: Core, readsAhead?: (step: number) => boolean): number {
  const step = stepAt(genesis, core.clockMs());
  if (!readsAhead?.(step)) return step;

  const tip = core.chain.tip();
  const hasEnded = stepAt(genesis, tip.timestampMs) > step;
  return hasEnded && core.chain.execution(tip).state.market().nextToClear > step ? step + 1 : step;
}

interface MeterOptions extends SimulatedHome {
  account: number;
  agent: Agent;
  file: HouseholdFile;
  mainMeter?: SimulatedMainMeter | undefined;
  /** A member that joined later is metered from this step on; its registers are 0 until then. */
  firstStep: number;
  /** Whether a step may be read before its reading window opens; absent: none. */
  readsAhead?: (step: number) => boolean;
}

export function createMeter(given: MeterOptions): Meter {
  const { genesis, account, agent, file, firstStep } = given;
  const { options, world } = householdOf(given);
  const household = createHousehold(options, world);

  const saved = file.load();
  if (saved !== null) {
    // The battery may have been replaced by a smaller one.
    household.restore({
      ...saved.snapshot,
      storedWh: Math.min(saved.snapshot.storedWh, given.member.batteryWh),
    });
  }

  let readUntil = saved === null ? firstStep : saved.step + 1;
  let unsent = saved;
  let unsaved: SavedHousehold | null = null;
  given.mainMeter?.connect(account, (step) => previewStep(genesis, household, agent, step));

  const reading = (step: number, registers: { importRegisterWh: number; exportRegisterWh: number }) => {
    const payload = { ...registers, telemetryRoot: new Uint8Array(32), attested: true };
    return createBody({ kind: 'reading', step, account, sequence: 0, payload });
  };

  return {
    onTip(core) {
      const clockMs = core.clockMs();
      const delivered = findUnreadStep(genesis, core, given.readsAhead);
      const bodies: TransactionBody[] = [];

      if (unsaved !== null && trySave(file, unsaved)) {
        unsent = unsaved;
        unsaved = null;
      }

      // A killed node may have read its meter without submitting the reading.
      if (unsent !== null && clockMs < readingWindow(genesis, unsent.step).untilMs) {
        bodies.push(reading(unsent.step, unsent.snapshot));
      }
      unsent = null;
      if (delivered <= readUntil) return bodies;

      // After an outage the household simulates the gap unguided; its registers include the unread energy.
      const first = delivered - readUntil <= MAX_CLOCK_JUMP_STEPS ? readUntil : delivered - 1;
      for (let step = first; step < delivered; step++) {
        given.mainMeter?.follow(step);
        const guide =
          readUntil === step ? { battery: agent.guide(step), flexibleWh: agent.flexibleWh(step) } : undefined;
        const startMs = calendarMs(genesis, step);
        const delivery = household.deliver({ startMs, durationMs: genesis.params.stepNominalMs }, guide);

        readUntil = step + 1;
        const state = { step, snapshot: household.snapshot() };
        unsaved = trySave(file, state) ? null : state;
        reportDelivery(given, step, delivery);

        // A window that is longer than a step can outlast a jump of the clock.
        const isDue =
          readUntil === delivered || core.chain.tip().timestampMs < readingWindow(genesis, step).untilMs;

        // A reading waits until it is saved, or the registers could fall after a restart.
        if (isDue && unsaved === null) bodies.push(reading(step, delivery));
      }
      return bodies;
    },
  };
}
