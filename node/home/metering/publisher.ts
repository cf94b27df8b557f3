/** The meter's side: delivers every reading to its gateway, across restarts of the meter, gateway or broker. */
import type { MqttClient } from 'mqtt';
import type { Signer } from '../../chain/protocol/signing.ts';
import { connect } from './connection.ts';
import {
  type BatteryBounds,
  batteryTopic,
  type ChargingPlan,
  chargingTopic,
  type HomeFigures,
  homeTopic,
  readBatteryBounds,
  readChargingPlan,
} from './home-link.ts';
import type { MeteringLog } from './open-readings.ts';
import { writePayload } from './payload.ts';
import { type Reading, readingMessage, readingTopic, storedTopic } from './reading.ts';
import { type Entry, openSpool, type Spool } from './spool.ts';

export interface PublisherOptions {
  url: string;
  meterId: string;
  username?: string;
  password?: string;
  protocolVersion?: 4 | 5;
  /**
   * The delivery confirmation. `puback`: the broker's PUBACK, for a gateway's embedded broker, which sends it once the
   * reading is on disk. `stored`: the gateway's confirmation on `energy/meters/{meterId}/stored`, for other brokers.
   */
  confirm: 'puback' | 'stored';
  /** Maximum queued readings. Beyond it the oldest is dropped; the next one's registers include its energy. */
  queueLimit?: number;
  /** Maximum readings sent but not yet confirmed. */
  windowSize?: number;
  /** Keeps the queue for the next process; null: in memory only. */
  spoolFile?: string | null;
  /** Signs each reading with the meter's own key. */
  signer?: Signer | null;
  /** Receives the battery's bounds on every connect and change; absent: the battery is not controlled. */
  onBattery?: (bounds: BatteryBounds | null) => void;
  /** Likewise, the plan for cars and water heaters. */
  onCharging?: ((plan: ChargingPlan) => void) | undefined;
  /** Resend a reading that the gateway has not confirmed within this time. */
  resendMs?: number;
  retryMs?: number;
  maxRetryMs?: number | undefined;
  nowMs: () => number;
  log: MeteringLog;
}

export type MeterFigures = Omit<Reading, 'meterId' | 'sequence' | 'pvW'> & {
  /** Must exceed all earlier ones. Default: the next one, or one derived from the clock at the first start. */
  sequence?: number;
  pvW?: number | null;
  temperatureCentiC?: number;
};

export interface MeterPublisher {
  readonly meterId: string;
  /** Never waits; returns the sequence. Registers must not fall. */
  publish(figures: MeterFigures): number;
  /** Publishes the home's non-meter figures; they are dropped while the broker is down. */
  publishHome(figures: HomeFigures): void;
  /** The highest sequence so far, including earlier processes if there is a spool; null if none. */
  lastSequence(): number | null;
  stats(): PublisherStats;
  /** Resolves with true once every reading is confirmed, or false on timeout. */
  settled(timeoutMs: number): Promise<boolean>;
  /** Closes immediately; unconfirmed readings stay in the spool. */
  close(): Promise<void>;
}

export interface PublisherStats {
  isUp: boolean;
  /** Readings given to `publish`. */
  published: number;
  confirmed: number;
  /** Dropped from a full queue: the load curve has a gap, but the registers lose no energy. */
  dropped: number;
  /** Sent more than once. */
  resent: number;
  waiting: number;
}

const QUEUE_LIMIT = 10_000;
const WINDOW_SIZE = 200;
const RESEND_MS = 3000;
const SETTLE_POLL_MS = 20;
/** A clock-derived sequence counts microseconds, so that a later start exceeds all earlier sequences. */
const SEQUENCES_PER_MS = 1000;

interface Queued extends Entry {
  sends: number;
  sentMs: number;
}

interface SendQueue {
  /** By sequence, ascending: a Map keeps the order of insertion. */
  readonly queue: Map<number, Queued>;
  readonly stats: PublisherStats;
  readonly spool: Spool | null;
  client: MqttClient | null;
  unsent: number[];
  inFlight: number;
}

function confirm(sendQueue: SendQueue, sequence: number): void {
  const entry = sendQueue.queue.get(sequence);
  if (entry === undefined) return;
  sendQueue.queue.delete(sequence);
  sendQueue.spool?.remove(sequence);
  sendQueue.stats.confirmed += 1;
  if (entry.sentMs >= 0) sendQueue.inFlight -= 1;
}

/** Sends queued readings, oldest first, until the window is full. */
function pump(sendQueue: SendQueue, options: PublisherOptions): void {
  const { client, queue, stats } = sendQueue;
  if (client === null) return;

  const { windowSize = WINDOW_SIZE, meterId } = options;
  while (sendQueue.inFlight < windowSize && sendQueue.unsent.length > 0) {
    const entry = queue.get(sendQueue.unsent.shift()!);
    if (entry === undefined) continue;

    sendQueue.inFlight += 1;
    if (entry.sends > 0) stats.resent += 1;
    entry.sends += 1;
    entry.sentMs = performance.now();

    client.publish(readingTopic(meterId), entry.payload, { qos: 1 }, (error) => {
      if (error || sendQueue.client !== client || options.confirm === 'stored') return;
      confirm(sendQueue, entry.sequence);
      pump(sendQueue, options);
    });
  }
}

/** Marks all unconfirmed readings for resending, in order. */
function rewind(sendQueue: SendQueue): void {
  sendQueue.inFlight = 0;
  sendQueue.unsent = [...sendQueue.queue.keys()];
  for (const entry of sendQueue.queue.values()) entry.sentMs = -1;
}

function enqueue(sendQueue: SendQueue, options: PublisherOptions, entry: Entry): void {
  const { queue, stats, spool } = sendQueue;
  const { queueLimit = QUEUE_LIMIT } = options;

  if (queue.size >= queueLimit) {
    const [oldest] = queue.values();
    queue.delete(oldest!.sequence);
    spool?.remove(oldest!.sequence);
    if (oldest!.sentMs >= 0) sendQueue.inFlight -= 1;
    stats.dropped += 1;
  }

  queue.set(entry.sequence, { ...entry, sends: 0, sentMs: -1 });
  sendQueue.unsent.push(entry.sequence);
}

function onStored(sendQueue: SendQueue, options: PublisherOptions, payload: Buffer): void {
  try {
    const { sequences } = JSON.parse(payload.toString('utf8')) as { sequences: unknown };
    if (Array.isArray(sequences)) for (const sequence of sequences) confirm(sendQueue, sequence);
  } catch (error) {
    options.log.warn({ err: error }, 'malformed gateway acknowledgement');
  }
  pump(sendQueue, options);
}

function onUp(sendQueue: SendQueue, options: PublisherOptions, client: MqttClient): void {
  sendQueue.client = client;
  rewind(sendQueue);

  const { meterId, onBattery, onCharging } = options;
  const stored = storedTopic(meterId);
  const charging = chargingTopic(meterId);
  const topics = [
    ...(options.confirm === 'stored' ? [stored] : []),
    ...(onBattery ? [batteryTopic(meterId)] : []),
    ...(onCharging ? [charging] : []),
  ];
  if (topics.length === 0) return pump(sendQueue, options);

  client.on('message', (topic, payload) => {
    if (topic === stored) return onStored(sendQueue, options, payload);
    if (topic === charging) {
      const plan = readChargingPlan(payload);
      if (plan !== undefined) onCharging?.(plan);
    } else {
      const bounds = readBatteryBounds(payload);
      if (bounds !== undefined) onBattery?.(bounds);
    }
  });

  client.subscribe(topics, { qos: 0 }, (error) => {
    if (error) client.end(true);
    else if (sendQueue.client === client) pump(sendQueue, options);
  });
}

/** Resends readings whose confirmation is overdue: the broker lost either the reading or the confirmation. */
function resendOverdue(sendQueue: SendQueue, options: PublisherOptions): void {
  if (sendQueue.client === null) return;
  const overdueMs = performance.now() - (options.resendMs ?? RESEND_MS);
  const overdue = [...sendQueue.queue.values()].filter(({ sentMs }) => sentMs >= 0 && sentMs <= overdueMs);
  if (overdue.length === 0) return;
  for (const entry of overdue) entry.sentMs = -1;
  sendQueue.inFlight -= overdue.length;
  sendQueue.unsent = [...overdue.map(({ sequence }) => sequence), ...sendQueue.unsent];
  pump(sendQueue, options);
}

function createSendQueue(options: PublisherOptions): SendQueue {
  const onFull = (err: Error) =>
    options.log.warn({ err }, 'the disk is full: undelivered readings wait in memory');
  const spool = options.spoolFile ? openSpool(options.spoolFile, onFull) : null;
  const stats = { isUp: false, published: 0, confirmed: 0, dropped: 0, resent: 0, waiting: 0 };
  const sendQueue: SendQueue = { queue: new Map(), stats, spool, client: null, unsent: [], inFlight: 0 };
  for (const entry of spool?.left ?? []) enqueue(sendQueue, options, entry);
  return sendQueue;
}

function write(options: PublisherOptions, figures: MeterFigures, sequence: number): string {
  const { meterId, signer } = options;
  const { temperatureCentiC, pvW, ...rest } = figures;
  const reading: Reading = { ...rest, meterId, sequence, pvW: pvW ?? null };
  return writePayload(reading, {
    ...(temperatureCentiC === undefined ? {} : { temperatureCentiC }),
    signature: signer?.sign(readingMessage(reading)) ?? null,
  });
}

/** Starts connecting and sends the readings left in the spool. */
export async function createMeterPublisher(options: PublisherOptions): Promise<MeterPublisher> {
  const { meterId, log } = options;
  const sendQueue = createSendQueue(options);
  const { queue, stats, spool } = sendQueue;
  let last = spool?.lastSequence ?? null;

  const connection = await connect({
    url: options.url,
    log,
    ...(options.retryMs === undefined ? {} : { retryMs: options.retryMs }),
    maxRetryMs: options.maxRetryMs,
    client: {
      clientId: `meter-${meterId}`,
      clean: true,
      username: options.username ?? meterId,
      protocolVersion: options.protocolVersion ?? 4,
      ...(options.password === undefined ? {} : { password: options.password }),
    },
    onUp: (client) => onUp(sendQueue, options, client),
    onDown() {
      sendQueue.client = null;
    },
  });

  const timer =
    options.confirm === 'stored'
      ? setInterval(() => resendOverdue(sendQueue, options), (options.resendMs ?? RESEND_MS) / 4)
      : null;
  timer?.unref();

  return {
    meterId,
    publish(figures) {
      const sequence =
        last === null
          ? (figures.sequence ?? options.nowMs() * SEQUENCES_PER_MS)
          : Math.max(last + 1, figures.sequence ?? 0);
      last = sequence;

      const entry = { sequence, payload: write(options, figures, sequence) };
      spool?.append(entry);
      enqueue(sendQueue, options, entry);

      stats.published += 1;
      pump(sendQueue, options);
      return sequence;
    },
    publishHome(figures) {
      sendQueue.client?.publish(homeTopic(meterId), JSON.stringify(figures), { qos: 0 });
    },
    lastSequence: () => last,
    stats: () => ({ ...stats, isUp: connection.isUp(), waiting: queue.size }),
    async settled(timeoutMs) {
      const untilMs = performance.now() + timeoutMs;
      while (queue.size > 0) {
        if (performance.now() >= untilMs) return false;
        await new Promise((resolve) => setTimeout(resolve, SETTLE_POLL_MS));
      }
      return true;
    },
    async close() {
      if (timer !== null) clearInterval(timer);
      sendQueue.client = null;
      await connection.close();
      spool?.close();
    },
  };
}
