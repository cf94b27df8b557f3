/**
 * Pings quiet connections, marks those that do not answer as silent, and closes dead ones. It uses the muxer's ping,
 * which needs no stream. Time is counted in timer ticks, so that a process that was paused does not blame its peers.
 *
 * A silent connection is not closed at once, because its line or its peer may only be slow. The dialler opens a second
 * one, unless the peer already has one, and the first is closed only if the second overtakes it.
 */
import type { Connection } from '@libp2p/interface';
import { countMuxerBytes, pingMuxer, watchPackets } from '../internals/connection.ts';
import type { Node } from '../node.ts';
import { asError } from '../transport/frames.ts';

const ROUND_MS = 10_000;
/** The dialler pings first, which spares the listener its own ping. */
const PING_AFTER_ROUNDS = { outbound: 2, inbound: 4 } as const;
const DEAD_AFTER_ROUNDS = 6;
/** Busy connections are pinged this rarely, to keep their round-trip time current. */
const MEASURE_EVERY_ROUNDS = 30;

/** A home learns of a dead connection only by sending. This much quiet, on all connections or after a request, starts a probe. */
const PROBE_AFTER_SECONDS = 10;
/** A probe that is unanswered for this long suggests a fault of the node's own line, so other links are probed too. */
const SPREAD_AFTER_SECONDS = 2;
const SILENT_AFTER_SECONDS = { probe: 3, routine: 10 } as const;
/** Two round trips are added, up to this limit. */
const MAX_ROUND_TRIP_SECONDS = 3;

/** A ping queues behind the bytes sent before it. They get the time that a quarter of a 64 kbit/s line needs. */
const SLOWEST_BYTES_PER_SECOND = 2_000;
/** A larger backlog is confirmed by a ping, so that it cannot hide a later fault. */
const CONFIRM_BACKLOG_BYTES = 16_000;

/** A peer that answers pings but no request is reconnected after this many timeouts and this long. */
const USELESS_AFTER = { timeouts: 3, seconds: 60 } as const;

/** Once one of a peer's connections has answered, a doubtful one gets this long, plus a few round trips. */
const REPLACE_AFTER_MS = 1_000;

export interface Liveness {
  /** Whether a ping is overdue and nothing has arrived since. */
  isSilent(connection: Connection): boolean;
  /** The time since `connection.rtt` was measured; null until then. */
  measureRttAgeMs(connection: Connection): number | null;
  /** Passes on the outcome of a request, and probes the connection if it takes long or times out. */
  watchRequest<T>(connection: Connection, answer: Promise<T>): Promise<T>;
}

interface OpenPing {
  kind: keyof typeof SILENT_AFTER_SECONDS;
  /** How long the answer has been due. Negative while the ping may still be queued. */
  dueSeconds: number;
  /** Whether it has made the node probe its other links. */
  hasSpread: boolean;
}

interface Watch {
  readonly connection: Connection;
  rounds: number;
  quietRounds: number;
  quietSeconds: number;
  /** Counts up with every packet that the node receives, so the lowest marks the longest quiet. */
  lastPacket: number;
  ping: OpenPing | null;
  /** When the last ping was answered, by `performance.now`. */
  answeredMs: number | null;
  isSilent: boolean;
  sentBytes: number;
  /** The sent bytes that the slowest line would not have delivered yet. */
  backlogBytes: number;
  openRequests: number;
  /** Quiet seconds with a request open. */
  waitedSeconds: number;
  /** Timeouts since the last request that ended otherwise, and the seconds since the first of them. */
  failing: { timeouts: number; seconds: number } | null;
}

interface Line {
  readonly watched: Map<Connection, Watch>;
  readonly onChange: (connection: Connection) => void;
  packets: number;
  /** Since the last packet on a connection that reflects the node's own line. */
  quietSeconds: number;
  hasDialled: boolean;
}

const isDialled = ({ direct, direction }: Connection): boolean => direct && direction === 'outbound';

/**
 * Whether traffic on a connection shows that the node's own line works. A change of the public address breaks the
 * dialled connections, so only those count, unless the node has none.
 */
const reflectsOwnLine = (line: Line, connection: Connection): boolean =>
  line.hasDialled ? isDialled(connection) : connection.direct;

function updateBacklog(watch: Watch): void {
  const sentBytes = countMuxerBytes(watch.connection);
  watch.backlogBytes += sentBytes - watch.sentBytes;
  watch.sentBytes = sentBytes;
}

/** Sends a ping, or joins the open one. Resolves when it has been answered or the connection has failed. */
function ping(watch: Watch, kind: OpenPing['kind']): Promise<void> {
  const { connection } = watch;
  const fail = (error: unknown): void => connection.abort(asError(error));
  if (watch.ping !== null) {
    if (kind === 'probe') watch.ping.kind = kind;
    return pingMuxer(connection).then(() => {}, fail);
  }

  updateBacklog(watch);
  const bytesAhead = watch.sentBytes;
  const queuedSeconds = Math.floor(watch.backlogBytes / SLOWEST_BYTES_PER_SECOND);
  watch.ping = { kind, dueSeconds: -queuedSeconds, hasSpread: false };

  return pingMuxer(connection).then((rttMs) => {
    connection.rtt = rttMs;
    watch.answeredMs = performance.now();
    watch.ping = null;
    watch.backlogBytes = Math.min(watch.backlogBytes, watch.sentBytes - bytesAhead);
  }, fail);
}

function runRound({ watched }: Line): void {
  for (const [connection, watch] of watched) {
    const quietRounds = watch.quietRounds++;
    const isMeasured = ++watch.rounds % MEASURE_EVERY_ROUNDS === 0;

    if (connection.status !== 'open') watched.delete(connection);
    else if (quietRounds >= DEAD_AFTER_ROUNDS) connection.abort(new Error('no answer to a ping'));
    else if (isMeasured || quietRounds === PING_AFTER_ROUNDS[connection.direction])
      void ping(watch, 'routine');
  }
}

/**
 * Counts the seconds for which a ping has been due and nothing has arrived. Any packet resets them, because the answer
 * may be queued behind a large response.
 */
const countUnansweredSeconds = ({ ping, quietSeconds }: Watch): number =>
  ping === null ? 0 : Math.min(ping.dueSeconds, quietSeconds);

/** The other connections to the same peer. */
function listSiblings({ watched }: Line, watch: Watch): Watch[] {
  const { remotePeer } = watch.connection;
  return [...watched.values()].filter(
    (other) => other !== watch && other.connection.remotePeer.equals(remotePeer),
  );
}

function countSecond(line: Line, watch: Watch): void {
  watch.quietSeconds++;
  if (watch.ping !== null) watch.ping.dueSeconds++;
  if (watch.failing !== null) watch.failing.seconds++;
  watch.backlogBytes = Math.max(0, watch.backlogBytes - SLOWEST_BYTES_PER_SECOND);
  updateBacklog(watch);

  if (watch.openRequests > 0 && ++watch.waitedSeconds === PROBE_AFTER_SECONDS) void ping(watch, 'probe');
  if (watch.ping === null && watch.backlogBytes > CONFIRM_BACKLOG_BYTES) void ping(watch, 'routine');
  if (watch.ping === null || watch.isSilent) return;

  const roundTripSeconds = Math.min(Math.floor((watch.connection.rtt ?? 0) / 500), MAX_ROUND_TRIP_SECONDS);
  if (countUnansweredSeconds(watch) < SILENT_AFTER_SECONDS[watch.ping.kind] + roundTripSeconds) return;

  watch.isSilent = true;
  line.onChange(watch.connection);

  // A peer with a working connection is not dialled again, and gossip moves only when its own connection closes.
  for (const other of listSiblings(line, watch))
    replaceIfDead(watch, other.connection, ping(other, 'routine'));
}

const isProbed = ({ ping }: Watch): boolean => ping?.kind === 'probe';

/** Probes the connection that has been quiet the longest, which spares it its routine ping. */
function probeLine(line: Line): void {
  const usable = [...line.watched.values()].filter(
    ({ connection, isSilent }) => !isSilent && reflectsOwnLine(line, connection),
  );
  if (usable.some(isProbed)) return;

  const [quietest] = usable.sort((a, b) => a.lastPacket - b.lastPacket);
  if (quietest !== undefined) void ping(quietest, 'probe');
}

function runSecond(line: Line): void {
  let isInDoubt = false;
  line.hasDialled = false;
  for (const watch of line.watched.values()) {
    countSecond(line, watch);
    line.hasDialled ||= isDialled(watch.connection);

    // A routine ping may be long overdue when it becomes a probe.
    if (
      watch.ping?.kind === 'probe' &&
      !watch.ping.hasSpread &&
      countUnansweredSeconds(watch) >= SPREAD_AFTER_SECONDS
    ) {
      watch.ping.hasSpread = true;
      isInDoubt = true;
    }
  }

  if (++line.quietSeconds % PROBE_AFTER_SECONDS === 0) probeLine(line);
  if (!isInDoubt) return;

  for (const watch of line.watched.values()) {
    if (watch.connection.direct && watch.quietSeconds >= PROBE_AFTER_SECONDS) void ping(watch, 'probe');
  }
}

/**
 * Closes a connection if it stays quiet while another to its peer answers. It may still be alive, as when both
 * sides dialled at once.
 */
function replaceIfDead(doubted: Watch, other: Connection, answered: Promise<void>): void {
  const { lastPacket } = doubted;
  const judge = (): void => {
    if (other.status === 'open' && doubted.lastPacket === lastPacket)
      doubted.connection.abort(new Error('replaced by another connection'));
  };

  void ping(doubted, 'routine');
  // Timers run before sockets are read, so the verdict waits for the packets that have already arrived.
  void answered.then(() =>
    setTimeout(() => setImmediate(judge), REPLACE_AFTER_MS + 3 * (other.rtt ?? 0)).unref(),
  );
}

function startWatching(line: Line, connection: Connection): void {
  const watch: Watch = {
    connection,
    rounds: 0,
    quietRounds: 0,
    quietSeconds: 0,
    lastPacket: line.packets,
    ping: null,
    answeredMs: null,
    isSilent: false,
    sentBytes: 0,
    backlogBytes: 0,
    openRequests: 0,
    waitedSeconds: 0,
    failing: null,
  };

  watchPackets(connection, () => {
    watch.quietRounds = 0;
    watch.quietSeconds = 0;
    watch.waitedSeconds = 0;
    watch.lastPacket = ++line.packets;
    if (reflectsOwnLine(line, connection)) line.quietSeconds = 0;
    if (!watch.isSilent) return;

    watch.isSilent = false;
    line.onChange(connection);
  });
  // Yamux sizes its windows by the round-trip time.
  const answered = ping(watch, 'routine');

  for (const earlier of listSiblings(line, watch)) replaceIfDead(earlier, connection, answered);
  line.watched.set(connection, watch);
}

function noteTimeout(watch: Watch): void {
  watch.failing ??= { timeouts: 0, seconds: 0 };
  const isUseless =
    ++watch.failing.timeouts >= USELESS_AFTER.timeouts && watch.failing.seconds >= USELESS_AFTER.seconds;

  // Small requests may time out behind a large response that is still arriving.
  if (isUseless && watch.openRequests === 1) watch.connection.abort(new Error('no answer to requests'));
  else void ping(watch, 'probe');
}

async function watchRequest<T>(watch: Watch, answer: Promise<T>): Promise<T> {
  watch.openRequests++;
  try {
    const result = await answer;
    watch.failing = null;
    return result;
  } catch (error) {
    if ((error as { code?: unknown }).code === 'P2P_REQUEST_TIMEOUT') noteTimeout(watch);
    else watch.failing = null;
    throw error;
  } finally {
    watch.openRequests--;
  }
}

/**
 * Watches all connections, and calls `onChange` when one falls silent or answers again. `node` must not have been
 * started yet.
 */
export function watchLiveness(node: Node, onChange: Line['onChange']): Liveness {
  const line: Line = { watched: new Map(), onChange, packets: 0, quietSeconds: 0, hasDialled: false };
  const timers: NodeJS.Timeout[] = [];

  node.addEventListener('connection:open', ({ detail }) => startWatching(line, detail));
  node.addEventListener('connection:close', ({ detail }) => void line.watched.delete(detail));
  node.addEventListener('start', () => {
    timers.push(
      setInterval(() => runRound(line), ROUND_MS),
      setInterval(() => runSecond(line), 1_000),
    );
  });
  node.addEventListener('stop', () => timers.forEach(clearInterval));

  return {
    isSilent: (connection) => line.watched.get(connection)?.isSilent === true,
    measureRttAgeMs(connection) {
      const answeredMs = line.watched.get(connection)?.answeredMs ?? null;
      return answeredMs === null ? null : performance.now() - answeredMs;
    },
    watchRequest(connection, answer) {
      const watch = line.watched.get(connection);
      return watch === undefined ? answer : watchRequest(watch, answer);
    },
  };
}
