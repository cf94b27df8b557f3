/** Turns a message into a stored reading: routing, parsing, signature check and timestamp check. */
import { QUARTER_MS } from '../../platform/util/time.ts';
import { createAssembler } from './assemble.ts';
import { DEFAULT_MAX_POWER_W, type Limits } from './counter.ts';
import { createDiagnosis, type Diagnosis, type DiagnosisOptions } from './diagnosis.ts';
import { readMessage, type Telemetry } from './mappings.ts';
import { createRouter, type MeterSource } from './meter-source.ts';
import type { Figures } from './payload.ts';
import {
  isRefused,
  type MessageOutcome,
  type Reading,
  type Refusal,
  readingMessage,
  readingTopic,
  type Stored,
  type StoredReading,
} from './reading.ts';
import type { ReadingStore } from './reading-store.ts';
import type { CounterEvent } from './registers.ts';

export interface Message {
  readonly topic: string;
  readonly payload: Uint8Array;
  /** A retained message, which the broker sent because of a new subscription. */
  readonly retain?: boolean;
  /** MQTT's DUP flag: possibly delivered before. */
  readonly dup?: boolean;
}

export interface RefusalEvent {
  /** Null: the topic belongs to no meter. */
  readonly meterId: string | null;
  readonly topic: string;
  readonly reason: Refusal;
  readonly atMs: number;
}

export interface GatewayOptions extends Pick<DiagnosisOptions, 'store' | 'meters' | 'nowMs' | 'mismatches'> {
  /** The wall clock, which real devices follow; default: `nowMs`. */
  readonly wallMs?: () => number;
  /** Receives each message's timestamp before the clocks are read for it, so that it can correct them. */
  readonly onMeterTime?: (meterId: string, atMs: number) => void;
  readonly verify: (publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array) => boolean;
  /** Maximum lead of a meter's clock; beyond it, the arrival time is used. */
  readonly maxAheadMs?: number;
  /** Age above which a reading counts as delayed; a constant lag above it indicates a wrong clock. */
  readonly delayedMs?: number;
}

export interface Gateway extends Omit<Diagnosis, 'observe'> {
  readonly store: ReadingStore;
  readonly meters: readonly MeterSource[];
  /** Topic filters to subscribe to. */
  readonly filters: readonly string[];
  /** The meter that owns a topic; null if no meter of this gateway does. */
  meterOf(topic: string): MeterSource | null;
  /**
   * Parses and stores a message; resolves with the outcome once it is on disk and may be acknowledged. Rejects only
   * with METER_STORE_FAILED, in which case the message must not be acknowledged.
   */
  receive(message: Message): Promise<Receipt>;
  /** Calls back for each reading once it is on disk; returns a function that unsubscribes. */
  onReading(listener: (reading: StoredReading, outcome: Stored) => void): () => void;
  /** Calls back for each refused message; returns a function that unsubscribes. */
  onRefused(listener: (refusal: RefusalEvent) => void): () => void;
  /** Calls back for each message that a meter has just sent, whatever it holds; returns a function that unsubscribes. */
  onMessage(listener: (meterId: string, outcome: MessageOutcome) => void): () => void;
  /** Without `maxPowerW`, the power limit is twice the connection, and at least `DEFAULT_MAX_POWER_W`. */
  limitsOf(meter: MeterSource): Limits;
  /** The newest power of a meter, also from a message without registers; null: it sent none lately, or a frozen one. */
  readPowerW(meterId: string): number | null;
  setConnection(meterId: string, connectionW: number): void;
  /** Accepts a native meter under a second id too; its readings are stored under the first. */
  addAlias(meter: MeterSource, alias: string): void;
}

const MAX_AHEAD_MS = 120_000;
const DELAYED_MS = 60_000;
/** Ratio of the delay threshold to the burst length: one minute to one second by default. */
const BURSTS_PER_DELAY = 60;
/** Three of Tasmota's default periods. */
const MAX_POWER_AGE_MS = QUARTER_MS;
const KEPT_PAYLOAD_BYTES = 1024;
const KEPT_TOPIC_CHARS = 256;

/** Checks a reading's signature: true if valid, null if invalid, false if unsigned or the meter has no key. */
function attestation(options: GatewayOptions, meter: MeterSource, reading: Reading, figures: Figures) {
  const { meterKey, importOffsetWh, exportOffsetWh } = meter;
  if (meterKey === null || figures.signature === null) return false;
  // The meter signs its own register values, without the gateway's offsets.
  const shown = {
    ...reading,
    meterId: figures.meterId ?? reading.meterId,
    importWh: reading.importWh - importOffsetWh,
    exportWh: reading.exportWh - exportOffsetWh,
  };
  return options.verify(meterKey, readingMessage(shown), figures.signature) ? true : null;
}

export interface Receipt {
  outcome: MessageOutcome;
  /** Null if the message has no sequence. */
  sequence: number | null;
  event?: CounterEvent;
}

/**
 * Distinguishes a slow clock from queued readings, whose lag shrinks as the queue drains. True once a meter's readings
 * have had the same lag, within half of `delayedMs`, for `maxAheadMs`.
 */
function createLagWatch(maxAheadMs: number, delayedMs: number) {
  /** By meter: the first reading of the current run with a constant lag. */
  const since = new Map<string, { receivedMs: number; lagMs: number }>();
  return (meterId: string, receivedMs: number, lagMs: number): boolean => {
    const first = since.get(meterId);
    if (lagMs <= delayedMs) since.delete(meterId);
    else if (first !== undefined && Math.abs(lagMs - first.lagMs) <= delayedMs / 2) {
      return receivedMs - first.receivedMs >= maxAheadMs;
    } else since.set(meterId, { receivedMs, lagMs });
    return false;
  };
}

/** Decides whether a reading counts at its own time or, as `restamped`, at its arrival. */
function createTiming(options: GatewayOptions) {
  const { store, nowMs, wallMs = nowMs, maxAheadMs = MAX_AHEAD_MS, delayedMs = DELAYED_MS } = options;
  const isBehind = createLagWatch(maxAheadMs, delayedMs);

  return ({ meterId, map }: MeterSource, atMs: number, receivedMs: number): Stored => {
    const lagMs = receivedMs - atMs;
    // A constant lag, or a time in the future, shows that the meter's clock is wrong.
    if (isBehind(meterId, receivedMs, lagMs) || -lagMs > maxAheadMs) return 'restamped';

    const isDevice = map !== 'wattmesh';
    // A real clock cannot be compared with a shifted or accelerated calendar.
    const isOffCalendar = Math.abs(wallMs() - receivedMs) > MAX_AHEAD_MS;
    const followsWall = isDevice || Math.abs(wallMs() - atMs) <= DELAYED_MS;
    if (isOffCalendar && followsWall && Math.abs(lagMs) > DELAYED_MS) return 'restamped';

    if (lagMs <= delayedMs) return 'stored';
    return isDevice && atMs < (store.head(meterId)?.atMs ?? 0) ? 'restamped' : 'delayed';
  };
}

function counted(store: ReadingStore, outcome: MessageOutcome, sequence: number | null = null): Receipt {
  store.count(outcome);
  return { outcome, sequence };
}

function createPowerLog({ nowMs }: GatewayOptions) {
  const newest = new Map<string, { powerW: number; atMs: number }>();
  return {
    record(meterId: string, powerW: number | undefined, atMs: number): void {
      if (powerW !== undefined) newest.set(meterId, { powerW, atMs });
    },
    read(meterId: string): number | null {
      const power = newest.get(meterId);
      return power && Math.abs(nowMs() - power.atMs) <= MAX_POWER_AGE_MS ? power.powerW : null;
    },
  };
}

function createIngester(
  options: GatewayOptions,
  limitsOf: Gateway['limitsOf'],
  powers: ReturnType<typeof createPowerLog>,
) {
  const { store, nowMs } = options;
  const assemble = createAssembler(store);
  const timing = createTiming(options);

  return async (meter: MeterSource, telemetry: Telemetry, isRedelivery: boolean): Promise<Receipt> => {
    const { figures } = telemetry;
    const receivedMs = nowMs();
    const isSigned = meter.meterKey !== null && figures.signature !== null;
    const delivery = { receivedMs, isRedelivery, isSigned, limits: limitsOf(meter) };
    const { result, tracking, event, powerW } = assemble(meter, telemetry, delivery);
    const track = () => tracking && store.track(meter.meterId, tracking);

    if (typeof result === 'string') {
      if (result === 'ignored') powers.record(meter.meterId, powerW, receivedMs);
      const receipt = counted(store, result, figures.sequence);
      await track();
      return receipt;
    }

    const { sequence } = result;
    const attested = attestation(options, meter, result, figures);
    if (attested === null) return counted(store, 'bad-signature', sequence);

    const as = timing(meter, result.atMs, receivedMs);
    const stamped = as === 'restamped' ? { ...result, atMs: receivedMs } : result;
    const arrival = {
      receivedMs,
      attested,
      as,
      maxPowerW: meter.maxPowerW,
      isTracked: tracking !== undefined,
    };

    const [outcome] = await Promise.all([store.add(stamped, arrival), track()]);
    if (outcome === as) powers.record(meter.meterId, powerW, Math.min(stamped.atMs, receivedMs));
    return { outcome, sequence, ...(event ? { event } : {}) };
  };
}

function subscribe<Listener>(listeners: Set<Listener>, listener: Listener): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

export function createGateway(options: GatewayOptions): Gateway {
  const { store, meters, nowMs, wallMs = nowMs, delayedMs = DELAYED_MS } = options;
  const { route, filters } = createRouter(meters);
  const aliases = new Map<string, { meter: MeterSource; renamed: MeterSource }>();
  const connections = new Map<string, number>();
  const listeners = new Set<(refusal: RefusalEvent) => void>();
  const hearers = new Set<Parameters<Gateway['onMessage']>[0]>();
  const meterOf = (topic: string) => aliases.get(topic)?.renamed ?? route(topic);

  const limitsOf = ({ meterId, maxPowerW }: MeterSource): Limits => ({
    maxPowerW: maxPowerW ?? Math.max(DEFAULT_MAX_POWER_W, 2 * (connections.get(meterId) ?? 0)),
    burstMs: delayedMs / BURSTS_PER_DELAY,
  });

  const powers = createPowerLog(options);
  const take = createIngester(options, limitsOf, powers);
  const { observe, ...diagnosis } = createDiagnosis({
    ...options,
    wallMs,
    limitsOf,
    readPowerW: powers.read,
  });

  async function putAside(message: Message, meterId: string | null, reason: Refusal): Promise<void> {
    const refusal = { atMs: nowMs(), topic: message.topic.slice(0, KEPT_TOPIC_CHARS), reason };
    await store.putAside({ ...refusal, payload: message.payload.subarray(0, KEPT_PAYLOAD_BYTES).toHex() });
    for (const listener of listeners) listener({ ...refusal, meterId });
  }

  function classify(message: Message, meter: MeterSource | null): Receipt | Promise<Receipt> {
    if (meter === null) return counted(store, 'unknown-meter');

    const telemetry = readMessage(meter, message, wallMs());
    if (typeof telemetry === 'string') return counted(store, telemetry);

    const { meterId, atMs } = telemetry.figures;
    if (meterId !== null && meterId !== meterOf(message.topic)?.meterId) return counted(store, 'wrong-meter');
    if (atMs !== null && !message.retain) options.onMeterTime?.(meter.meterId, atMs);

    // A broker repeats its retained message at every subscription, so an old one is no new measurement.
    const isRecent = atMs !== null && Math.abs(wallMs() - atMs) < DELAYED_MS;
    if (message.retain && !isRecent) return counted(store, 'retained');

    const receipt = take(meter, telemetry, message.dup === true);
    observe(meter, telemetry);
    return receipt;
  }

  return {
    store,
    meters,
    filters,
    meterOf,
    limitsOf,
    readPowerW(meterId) {
      const powerW = powers.read(meterId);
      return powerW === diagnosis.findFrozenW(meterId) ? null : powerW;
    },
    ...diagnosis,
    setConnection: (meterId, connectionW) => void connections.set(meterId, connectionW),
    addAlias(meter, alias) {
      const topic = readingTopic(alias);
      if (meterOf(topic) !== null) return;

      aliases.set(topic, { meter, renamed: { ...meter, meterId: alias } });
      filters.push(topic);
    },
    async receive(message) {
      const meter = aliases.get(message.topic)?.meter ?? route(message.topic);
      const receipt = await classify(message, meter);
      if (meter !== null && !message.retain) for (const hear of hearers) hear(meter.meterId, receipt.outcome);
      if (isRefused(receipt.outcome)) await putAside(message, meter?.meterId ?? null, receipt.outcome);
      return receipt;
    },
    onReading: (listener) => store.onStored(listener),
    onRefused: (listener) => subscribe(listeners, listener),
    onMessage: (listener) => subscribe(hearers, listener),
  };
}
