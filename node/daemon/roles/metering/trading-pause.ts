/**
 * Decides when a home's agent must not trade. From protocol 6 the chain sets trades against a home's energy only in a
 * step with an exact reading. In any other step it reverses them at the grid's prices, so every trade loses.
 */
import { ifStored } from '../../../chain/core/light/proven-state.ts';
import { calendarMs, calendarStepAt } from '../../../chain/market/windows.ts';
import { STATUS } from '../../../chain/protocol/membership.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { rulesOfStep } from '../../../chain/protocol/versions.ts';
import type { NodeConfig } from '../../../inputs/config/node-config.ts';
import { repeatEvery } from '../../../platform/time/clock.ts';
import { type CadenceTracker, trackCadence } from './meter-cadence.ts';
import type { Metering } from './metering.ts';
import { explainRefusal, readLastClose } from './reading-warnings.ts';

const CHECKS_PER_STEP = 4;

export interface MeterWatch {
  /** Why the chain would not credit a member's trades now; null: it would. */
  findFault(account: number): string | null;
  stop(): void;
}

interface MeterWatchOptions {
  readonly config: Pick<NodeConfig, 'dev' | 'member' | 'metering'>;
  readonly genesis: Genesis;
  readonly metering: Metering;
  readonly meterKey: Uint8Array | null;
  readonly state: () => StateStore;
  /** The meters of a run stop after this many steps; absent: never. */
  readonly steps?: number | undefined;
}

/** Whether a fault of the meter pauses this node's agent. */
export function pausesWithoutReadings({ household }: Pick<NodeConfig, 'household'>): boolean {
  return household !== null && household.trading !== false && !household.tradeWithoutReadings;
}

/** Whether the member's meter has a payload that no simulated home sends. */
export function hasDevice({ metering }: Pick<NodeConfig, 'metering'>): boolean {
  const meter = metering?.meters[0];
  return meter !== undefined && (meter.payload !== 'wattmesh' || meter.mapping !== null);
}

/** The simulated meters of a testnet or rehearsal begin with step 0, after the first orders are due. */
function mayBeSimulated({ config, genesis: { params, members } }: MeterWatchOptions): boolean {
  const isFounder = config.member !== null && config.member < members.length;
  const isTest = config.dev || params.stepMs !== params.stepNominalMs;
  return isFounder && isTest && !hasDevice(config);
}

function findDueFromMs(options: MeterWatchOptions): number | null {
  if (mayBeSimulated(options)) return options.genesis.params.calendarStartMs;

  const { store, meterId } = options.metering;
  return store.latest(meterId) === null ? null : 0;
}

/** Why the node gets no reading for each step from its meter; null: it does. */
function explainMeter({ genesis, metering }: MeterWatchOptions, tracker: CadenceTracker): string | null {
  const { store, meterId, stepProblems } = metering;

  const cadence = tracker.check(metering.nowMs());
  if (cadence === 'slow') return 'the meter does not report in every step yet';
  if (cadence === 'silent')
    return store.latest(meterId) === null ? 'the meter has sent no reading yet' : 'the meter is silent';

  const problem = stepProblems.get(meterId);
  if (problem === undefined) return null;
  if (problem.code !== 'METER_STEP_UNREPORTED') return `the meter's readings are refused (${problem.code})`;

  // A step that the node itself missed says nothing about the meter.
  const { step } = problem.details as { step: number };
  const wasListening = calendarMs(genesis, step) >= tracker.listeningSinceMs();
  return wasListening ? `the meter gave no reading for step ${step}` : null;
}

function explainFault(options: MeterWatchOptions, tracker: CadenceTracker, account: number): string | null {
  const { genesis, metering, meterKey } = options;
  const state = options.state();
  const nextStep = Math.max(0, calendarStepAt(genesis, metering.nowMs()) + 1);
  if (!rulesOfStep(state, nextStep).settlesGapsSeparately) return null;

  const { status, connectionW } = state.member(account);
  if (status !== STATUS.active || connectionW === 0) return null;

  const refusal = explainRefusal({ genesis, state, account, meterKey, submitted: readLastClose(metering) });
  return refusal === null ? explainMeter(options, tracker) : "the chain refuses the meter's readings";
}

export function watchMeter(options: MeterWatchOptions): MeterWatch {
  const { genesis, metering, steps = Number.POSITIVE_INFINITY } = options;
  const isOver = (): boolean => metering.nowMs() >= calendarMs(genesis, steps);
  const tracker = trackCadence({
    stepMs: genesis.params.stepNominalMs,
    startMs: metering.nowMs(),
    dueFromMs: findDueFromMs(options),
    mark: metering.pauseMark,
  });

  const stopChecks = repeatEvery(genesis.params.stepMs / CHECKS_PER_STEP, () => {
    if (!isOver()) tracker.check(metering.nowMs());
  });
  const endReadings = metering.onReading(({ meterId }) => {
    if (meterId === metering.meterId) tracker.onReading(metering.nowMs());
  });

  return {
    findFault(account) {
      if (isOver()) return null;

      // A light node without a proven state does not trade anyway.
      return ifStored(() => explainFault(options, tracker, account)) ?? null;
    },
    stop() {
      stopChecks();
      endReadings();
    },
  };
}
