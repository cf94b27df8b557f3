/** Builds a reading from a message and from what is stored of its meter. */
import { crc32 } from 'node:zlib';
import type { Limits } from './counter.ts';
import { isPower, type Sample, type Telemetry } from './mappings.ts';
import type { MeterSource } from './meter-source.ts';
import {
  isSameReading,
  MAX_POWER_W,
  type Outcome,
  type Reading,
  type Registers,
  type StoredReading,
} from './reading.ts';
import type { ReadingStore } from './reading-store.ts';
import type { Tracking } from './records.ts';
import {
  type CounterEvent,
  openRegisters,
  type RegisterState,
  shownRegisters,
  updateRegisters,
} from './registers.ts';

export interface Delivery {
  readonly receivedMs: number;
  readonly isRedelivery: boolean;
  /** Signed registers are stored as they are. */
  readonly isSigned: boolean;
  readonly limits: Limits;
}

export interface Assembled {
  /** The reading, or why there is none. */
  readonly result: Reading | Outcome;
  /** The new counter state, to be stored even without a reading. */
  readonly tracking?: Tracking;
  readonly event?: CounterEvent | null;
}

/**
 * A device without sequences is taken in the order of arrival, as its clock may jump. What repeats its own time and
 * figures is a duplicate.
 */
function inArrivalOrder(reading: Reading, head: StoredReading | null, receivedMs: number): Reading {
  const atMs = Math.min(reading.atMs, receivedMs);
  if (head === null) return { ...reading, sequence: atMs };
  const again = { ...reading, sequence: head.sequence };
  if (reading.atMs === head.atMs && isSameReading(again, head)) return again;
  return { ...reading, sequence: Math.max(atMs, head.sequence + 1) };
}

type Settings = Pick<Tracking, 'format' | 'offsets'>;

const knownSettings = new WeakMap<MeterSource, Settings>();

function settingsOf(meter: MeterSource): Settings {
  const known = knownSettings.get(meter);
  if (known !== undefined) return known;
  const { map, device, mapping, importOffsetWh, exportOffsetWh } = meter;
  const registers = mapping?.filter((field) => !isPower(field)) ?? null;
  const settings = {
    format: crc32(JSON.stringify([map, device, registers])),
    offsets: `${importOffsetWh} ${exportOffsetWh}`,
  };
  knownSettings.set(meter, settings);
  return settings;
}

/** The state to continue from. Another device starts new counters; new offsets say where its counters continue. */
function resume(meter: MeterSource, head: StoredReading, tracking: Tracking | null): RegisterState {
  const { format, offsets } = settingsOf(meter);
  if (tracking?.offsets === offsets && tracking.sequence >= head.sequence) {
    return tracking.format === format ? tracking.state : openRegisters(head);
  }
  if (head.attested && meter.map !== 'wattmesh') return openRegisters(head);
  const time = { receivedMs: head.receivedMs, clockMs: null };
  // Export is also stored as 0 when it was never read; continuing from there would credit its lifetime total.
  const hasExport = head.exportWh > 0 || head.attested;
  return openRegisters(head, {
    importWh: { ...time, valueWh: head.importWh - meter.importOffsetWh },
    ...(hasExport && { exportWh: { ...time, valueWh: head.exportWh - meter.exportOffsetWh } }),
  });
}

/** A native message's registers, moved by the offsets or by whatever the counters have added since. */
function translate(
  meter: MeterSource,
  { figures }: Telemetry,
  head: Registers | null,
  state: RegisterState | null,
): Registers {
  const register = (name: 'import' | 'export'): number => {
    const valueWh = figures[`${name}Wh`];
    const offsetWh = meter[`${name}OffsetWh`];
    if (valueWh === null) return head?.[`${name}Wh`] ?? offsetWh;
    const last = state?.counters[name]?.series.point;
    return valueWh + (state && last ? state[`${name}Wh`] - last.valueWh : offsetWh);
  };
  return { importWh: register('import'), exportWh: register('export') };
}

/** Remembers each power, because some devices send them in separate messages; returns the net sum, W. */
function createPowers() {
  const meters = new Map<string, Map<string, Sample>>();
  return (meterId: string, samples: readonly Sample[]): number => {
    const powers = meters.get(meterId) ?? new Map<string, Sample>();
    meters.set(meterId, powers);
    for (const sample of samples.filter(isPower)) powers.set(sample.channel, sample);
    const known = [...powers.values()];
    const isThreePhase = known.some(({ input }) => input === 2);
    const sumW = known
      .filter(({ input }) => input === 0 || isThreePhase)
      .reduce((sum, { quantity, value }) => sum + (quantity === 'power' ? value : -value), 0);
    return Math.max(-MAX_POWER_W, Math.min(MAX_POWER_W, sumW));
  };
}

const isInRange = ({ importWh, exportWh }: Registers) =>
  [importWh, exportWh].every((wh) => Number.isSafeInteger(wh) && wh >= 0);

export function createAssembler(store: Pick<ReadingStore, 'head' | 'tracking'>) {
  const netPowerW = createPowers();
  return (meter: MeterSource, telemetry: Telemetry, delivery: Delivery): Assembled => {
    const { meterId } = meter;
    const { sequence, atMs, pvW } = telemetry.figures;
    const { receivedMs, isSigned } = delivery;
    const powerW = netPowerW(meterId, telemetry.samples);
    const samples = telemetry.samples.filter((sample) => !isPower(sample));
    if (samples.length === 0) return { result: 'ignored' };
    const shown = shownRegisters(samples);
    const opening = {
      importWh: shown.importWh + meter.importOffsetWh,
      exportWh: shown.exportWh + meter.exportOffsetWh,
    };
    if (!isInRange(opening)) return { result: 'out-of-range' };
    const head = store.head(meterId);
    const build = (registers: Registers): Reading | Outcome => {
      if (!isInRange(registers)) return 'out-of-range';
      const reading = {
        meterId,
        sequence: sequence ?? 0,
        atMs: atMs ?? receivedMs,
        importWh: registers.importWh,
        exportWh: registers.exportWh,
        powerW,
        pvW,
      };
      return sequence === null ? inArrivalOrder(reading, head, receivedMs) : reading;
    };
    if (isSigned) return { result: build(translate(meter, telemetry, head, null)) };
    const known = store.tracking(meterId);
    // Before the first reading, only a second input can have a counter.
    const before =
      head === null
        ? { ...openRegisters(opening), counters: known?.state.counters ?? {} }
        : resume(meter, head, known);
    if (sequence !== null && head !== null && sequence <= head.sequence) {
      return { result: build(translate(meter, telemetry, head, before)) };
    }
    const isRedelivery = delivery.isRedelivery && sequence === null;
    const observation = { samples, receivedMs, clockMs: telemetry.clockMs, isRedelivery };
    const { state, skipped, event } = updateRegisters(before, observation, delivery.limits);
    // Import derived from a gross register dips while only the export register is up to date.
    const leastImportWh = state.hasGross && event !== 'corrected' ? (head?.importWh ?? 0) : 0;
    const result =
      skipped ?? build({ importWh: Math.max(state.importWh, leastImportWh), exportWh: state.exportWh });
    const newest = typeof result === 'string' ? head : result;
    const { format, offsets } = settingsOf(meter);
    return { result, event, tracking: { format, offsets, sequence: newest?.sequence ?? -1, state } };
  };
}
