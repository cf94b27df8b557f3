/** Combines a meter's counters (phases, tariffs, directions) into one continuous import and export register. Pure. */
import { isRunning, type Limits, MAX_CLOCK_STEP_MS, observe, openCounter, type Point } from './counter.ts';
import { hasThirdInput, type InputChoice, isCounted, withoutParts } from './inputs.ts';
import type { Sample } from './mappings.ts';
import { countedSamples, type NetState, watchNetTotal } from './net-total.ts';
import type { Netting } from './phase-netting.ts';
import type { Registers } from './reading.ts';

/** Plain JSON, stored atomically with each reading. The registers are sums, before phases are netted. */
export interface RegisterState extends Registers, NetState, InputChoice {
  /** The device's last values, for readings that were stored without counters; each is used once. */
  readonly inherited: Partial<Record<keyof Registers, Point>>;
  /** Absent: the meter's phases have never been netted. */
  readonly netting?: Netting;
  readonly hasGross: boolean;
  /** The newest value by channel; null: a jump that no later message has confirmed. */
  readonly newest?: Readonly<Record<string, Sample | null>>;
}

export interface Observation extends Omit<Point, 'valueWh'> {
  /** Energy samples only. */
  readonly samples: readonly Sample[];
  /** The broker marked the message as possibly delivered before. */
  readonly isRedelivery: boolean;
}

/** Counter information derived from an accepted message. */
export type CounterEvent = 'corrected' | 'restarted';

export interface RegisterUpdate {
  readonly state: RegisterState;
  /** Why the message gives no reading; null: it gives one. */
  readonly skipped: 'backwards' | 'implausible' | 'duplicate' | 'ignored' | null;
  readonly event: CounterEvent | null;
}

const registerOf = ({ quantity }: Sample): keyof Registers =>
  quantity === 'export' ? 'exportWh' : 'importWh';

function shownWh(samples: readonly Sample[], register: keyof Registers): number {
  return samples.reduce((sum, sample) => sum + (registerOf(sample) === register ? sample.value : 0), 0);
}

/** The registers as one message shows them. */
export function shownRegisters(samples: readonly Sample[]): Registers {
  const exportWh = shownWh(samples, 'exportWh');
  const includedWh = samples.some(({ quantity }) => quantity === 'gross') ? exportWh : 0;
  return { importWh: Math.max(0, shownWh(samples, 'importWh') - includedWh), exportWh };
}

/** The registers that the device itself shows now; null if that is uncertain. */
export function displayedRegisters(state: RegisterState): Registers | null {
  const { newest = {}, counters } = state;
  const samples = Object.keys(counters).flatMap((channel) => newest[channel] ?? []);
  if (samples.length < Object.keys(counters).length) return null;
  const unsummed = withoutParts(samples, () => false);
  return shownRegisters(unsummed.filter((sample) => isCounted(sample, state)));
}

export function dropCounters(state: RegisterState, channels: readonly string[]): RegisterState {
  if (!channels.some((channel) => channel in state.counters)) return state;

  const omit = <Value>(byChannel: Readonly<Record<string, Value>>) =>
    Object.fromEntries(Object.entries(byChannel).filter(([channel]) => !channels.includes(channel)));
  return { ...state, counters: omit(state.counters), newest: omit(state.newest ?? {}) };
}

export function openRegisters(
  { importWh, exportWh }: Registers,
  inherited: RegisterState['inherited'] = {},
): RegisterState {
  return { importWh, exportWh, counters: {}, inherited, isThreePhase: false, hasGross: false };
}

/** Old messages that are delivered again must not look like a counter that fell back and rose a second time. */
function isReplay(state: RegisterState, { samples, clockMs, isRedelivery }: Observation): boolean {
  return samples.some(({ channel, value }) => {
    const last = state.counters[channel]?.series.point;
    if (last === undefined || value >= last.valueWh) return false;
    const ageMs = clockMs === null || last.clockMs === null ? 0 : last.clockMs - clockMs;
    return isRedelivery || (ageMs > 0 && ageMs < MAX_CLOCK_STEP_MS);
  });
}

/** A new counter starts at its first value, so its lifetime total never counts. */
function withCounters(state: RegisterState, { samples, receivedMs, clockMs }: Observation): RegisterState {
  const added = samples.filter(({ channel }) => state.counters[channel] === undefined);
  const isThreePhase = state.isThreePhase || hasThirdInput(samples);
  const hasGross = state.hasGross || samples.some(({ quantity }) => quantity === 'gross');
  if (added.length === 0 && isThreePhase === state.isThreePhase && hasGross === state.hasGross) return state;

  const counters = { ...state.counters };
  const inherited = { ...state.inherited };
  for (const sample of added) {
    const register = registerOf(sample);
    const last = sample.input === 0 ? inherited[register] : undefined;
    counters[sample.channel] = openCounter({ valueWh: sample.value, receivedMs, clockMs });

    if (last === undefined) continue;
    delete inherited[register];
    // The inherited value is a sum: this counter takes the whole difference.
    const primary = samples.filter(({ input }) => input === 0);
    const valueWh = sample.value - (shownWh(primary, register) - last.valueWh);
    if (valueWh >= 0) counters[sample.channel] = openCounter({ ...last, valueWh });
  }

  return { ...state, counters, inherited, isThreePhase, hasGross };
}

function count(before: RegisterState, shown: Observation, limits: Limits): RegisterUpdate {
  const { receivedMs, clockMs, isRedelivery } = shown;
  const isOther = (sample: Sample) => sample.input > 0 && sample.wiring === 'circuit';
  const own = shown.samples.filter((sample) => !isOther(sample));
  const samples = [...countedSamples(before, own), ...shown.samples.filter(isOther)];
  const observation = { samples, receivedMs, clockMs, isRedelivery };
  if (isReplay(before, observation)) return { state: before, skipped: 'duplicate', event: null };

  const opened = withCounters(before, observation);
  const state = { ...opened, counters: { ...opened.counters }, newest: { ...opened.newest } };

  let skipped: RegisterUpdate['skipped'] = samples.some((sample) => isCounted(sample, state))
    ? null
    : 'ignored';
  let stuck: RegisterUpdate['skipped'] = null;
  let event: CounterEvent | null = null;
  let isAlive = false;
  const trustsZero = Object.values(before.counters).some(isRunning);
  const trusting = { maxPowerW: limits.maxPowerW, burstMs: limits.burstMs, trustsZero };

  for (const sample of samples) {
    const old = state.counters[sample.channel]!;
    const { counter, verdict } = observe(old, { valueWh: sample.value, receivedMs, clockMs }, trusting);
    state.counters[sample.channel] = counter;

    const isSteady = counter.suspects.length === 0 || old.suspects.at(-1)?.valueWh === sample.value;
    state.newest[sample.channel] = isSteady ? sample : null;
    if (!isCounted(sample, state)) continue;

    const energyWh = counter.series.totalWh - old.series.totalWh;
    state[registerOf(sample)] += energyWh;
    if (state.hasGross && sample.quantity === 'export') state.importWh -= energyWh;

    if (verdict === 'backwards' || verdict === 'implausible') {
      if (old.suspects.at(-1)?.valueWh === sample.value) stuck = verdict;
      else skipped = verdict;
    } else {
      isAlive ||= sample.value > 0;
      if (energyWh < 0) event = 'corrected';
      else if (verdict === 'restarted') event ??= verdict;
    }
  }

  // A counter that stays at a suspect value, such as an idle export register after a reset, does not block the others.
  if (stuck !== null && !isAlive) {
    const isOtherAlive = Object.values(state.counters).some(
      ({ series, suspects }) => suspects.length === 0 && series.point.valueWh > 0,
    );
    skipped ??= isOtherAlive ? 'ignored' : stuck;
  }

  return { state, skipped, event };
}

export function updateRegisters(
  before: RegisterState,
  observation: Observation,
  limits: Limits,
): RegisterUpdate {
  const update = count(before, observation, limits);
  if (update.skipped === 'duplicate') return update;
  const counted = observation.samples.filter((sample) => isCounted(sample, update.state));
  const state = { ...update.state, ...watchNetTotal(update.state, counted, observation) };
  // The message that reveals a net total is counted again, by the counter that replaces the import counters.
  return state.counters === update.state.counters ? { ...update, state } : count(state, observation, limits);
}
