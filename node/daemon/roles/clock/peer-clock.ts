/** Measures the system clock against the peers' with the `time` protocol. It never changes the clock that consensus uses. */
import type { Logger } from '../../../platform/log/logger.ts';
import type { Network } from '../../../platform/p2p/interface.ts';
import { CLOCK_TOLERANCE_MS, type ClockOffset, estimateClockOffset } from './offset.ts';

/** The request is empty. The response is the uncorrected system time: Unix ms as a little-endian uint64. */
export const TIME_PROTOCOL = { name: 'time', maxRequestBytes: 16, maxResponseBytes: 8 } as const;

/** A sample's error is at most half the round trip, so at most 2 s. */
const MAX_ROUND_TRIP_MS = 4000;
const TICK_MS = 2000;
const POLL_MS = 300_000;
/** Retry interval for a peer that disagrees or did not respond. */
const RETRY_MS = 20_000;
const SAMPLE_LIFE_MS = 3 * POLL_MS;
const MAX_SAMPLES = 64;
/** Only this many peers, the longest connected, are asked while all samples agree with the system clock. */
const USUAL_PEERS = 5;
/** A larger change of the system clock against the monotonic one means that it was set, or the machine was suspended. */
const CLOCK_STEP_MS = 2000;

export interface PeerClock {
  /** Null if not measured. A clock found to be wrong stays flagged, even without peers, until it is set. */
  offset(): ClockOffset | null;
  /** The system clock minus each measured peer's. */
  offsetsMs(): readonly number[];
  /** Changes whenever the system clock is set. */
  epoch(): number;
  systemMs(): number;
  respond(): Uint8Array;
  /** Peers without the protocol are not asked. */
  onPeerIntroduced(peerId: string, protocols: readonly string[]): void;
  onPeerDown(peerId: string): void;
  stop(): void;
}

export interface PeerClockOptions {
  readonly systemMs: () => number;
  readonly monotonicMs: () => number;
  readonly request: Network['request'];
  readonly log: Pick<Logger, 'debug'>;
}

interface ClockState extends PeerClockOptions {
  /** By peer, oldest first. `atMs` is monotonic. */
  readonly samples: Map<string, { offsetMs: number; atMs: number }>;
  /** By connected peer: the monotonic time of its next request. */
  readonly due: Map<string, number>;
  /** System minus monotonic time when last checked. */
  baseMs: number;
  epoch: number;
  newestMs: number;
  verdict: ClockOffset | null;
}

/** Discards the samples once the system clock was set. Returns the current epoch. */
function checkForStep(state: ClockState): number {
  const baseMs = state.systemMs() - state.monotonicMs();
  if (Math.abs(baseMs - state.baseMs) > CLOCK_STEP_MS) {
    state.epoch++;
    state.samples.clear();
    state.verdict = null;
    for (const peerId of state.due.keys()) state.due.set(peerId, 0);
  }

  state.baseMs = baseMs;
  return state.epoch;
}

const offsetsOf = ({ samples }: ClockState) => [...samples.values()].map(({ offsetMs }) => offsetMs);

/** Samples expire only when a newer one arrives, so that the verdict outlasts a network outage. */
function addSample(state: ClockState, peerId: string, offsetMs: number): void {
  const { samples } = state;
  state.newestMs = state.monotonicMs();
  // Deleting first moves the peer to the end, so the map stays in order of age.
  samples.delete(peerId);
  samples.set(peerId, { offsetMs, atMs: state.newestMs });

  for (const [id, { atMs }] of samples) {
    if (samples.size > MAX_SAMPLES || state.newestMs - atMs > SAMPLE_LIFE_MS) samples.delete(id);
  }

  state.verdict = estimateClockOffset(offsetsOf(state));
}

function decodeTime(bytes: Uint8Array): number {
  const timeMs = Number(Buffer.from(bytes).readBigUInt64LE());
  if (Number.isNaN(new Date(timeMs).getTime())) throw new RangeError(`${timeMs} is not a time`);
  return timeMs;
}

async function measure(state: ClockState, peerId: string): Promise<void> {
  const epoch = checkForStep(state);
  const sentMs = state.monotonicMs();
  state.due.set(peerId, sentMs + RETRY_MS);

  try {
    const limits = { timeoutMs: MAX_ROUND_TRIP_MS, maxResponseBytes: TIME_PROTOCOL.maxResponseBytes };
    const peerMs = decodeTime(await state.request(peerId, TIME_PROTOCOL.name, new Uint8Array(), limits));
    const roundTripMs = state.monotonicMs() - sentMs;
    // A paused process can receive the response long after the timeout.
    if (checkForStep(state) !== epoch || roundTripMs > MAX_ROUND_TRIP_MS) return;

    // The peer is assumed to have read its clock halfway through the round trip.
    const offsetMs = Math.round(state.systemMs() - roundTripMs / 2 - peerMs);
    addSample(state, peerId, offsetMs);

    if (Math.abs(offsetMs) <= CLOCK_TOLERANCE_MS && state.due.has(peerId)) {
      state.due.set(peerId, sentMs + POLL_MS);
    }
  } catch (err) {
    state.log.debug({ peerId, err }, 'cannot read the clock of a peer');
  }
}

function measureDue(state: ClockState): void {
  checkForStep(state);

  const { verdict } = state;
  const nowMs = state.monotonicMs();
  const isFresh = nowMs - state.newestMs < 2 * POLL_MS;
  const isUnanimous = isFresh && verdict?.state === 'ok' && verdict.agreeing === verdict.peers;

  for (const [peerId, dueMs] of [...state.due].slice(0, isUnanimous ? USUAL_PEERS : undefined)) {
    if (dueMs <= nowMs) void measure(state, peerId);
  }
}

export function startPeerClock(options: PeerClockOptions): PeerClock {
  const { systemMs, monotonicMs } = options;
  const state: ClockState = {
    ...options,
    samples: new Map(),
    due: new Map(),
    baseMs: systemMs() - monotonicMs(),
    epoch: 0,
    newestMs: 0,
    verdict: null,
  };
  const timer = setInterval(() => measureDue(state), TICK_MS).unref();

  return {
    systemMs,
    epoch: () => checkForStep(state),
    offset() {
      checkForStep(state);
      const isOutdated = state.verdict?.state !== 'wrong' && monotonicMs() - state.newestMs > SAMPLE_LIFE_MS;
      return isOutdated ? null : state.verdict;
    },
    offsetsMs() {
      checkForStep(state);
      return offsetsOf(state);
    },
    respond() {
      const bytes = Buffer.alloc(TIME_PROTOCOL.maxResponseBytes);
      bytes.writeBigUInt64LE(BigInt(Math.max(0, Math.round(systemMs()))));
      return bytes;
    },
    onPeerIntroduced(peerId, protocols) {
      if (!protocols.includes(TIME_PROTOCOL.name) || state.due.has(peerId)) return;

      if (state.due.size < USUAL_PEERS) void measure(state, peerId);
      else state.due.set(peerId, 0);
    },
    onPeerDown: (peerId) => void state.due.delete(peerId),
    stop: () => clearInterval(timer),
  };
}
