/** Pings silent connections and closes dead ones. It uses the muxer's ping, which needs no stream. */
import type { Connection } from '@libp2p/interface';
import { asError } from './frames.ts';
import { pingMuxer, watchPackets } from './internals/connection.ts';
import type { Node } from './node.ts';

/** Silence is counted in rounds, not by the clock, so that a process that was paused does not blame its peers. */
const ROUND_MS = 10_000;
/** The dialler pings first, which spares the listener its own ping. */
const PING_AFTER_ROUNDS = { outbound: 2, inbound: 4 } as const;
const DEAD_AFTER_ROUNDS = 6;
/** Busy connections are pinged this rarely, to keep their round-trip time current. */
const MEASURE_EVERY_ROUNDS = 30;

/** A home learns of its new public address only by sending: the peer then resets the connection. */
const PROBE_AFTER_SECONDS = 10;
/** Once a peer's new connection has answered, its older ones get this long, plus a few round trips. */
const REPLACE_AFTER_MS = 1_000;

interface Counts {
  rounds: number;
  silentRounds: number;
  /** Counts up with every packet that the node receives, so the lowest marks the longest silence. */
  lastPacket: number;
}

type Watched = Map<Connection, Counts>;

const isDialled = ({ direct, direction }: Connection): boolean => direct && direction === 'outbound';

/** Resolves when the ping has been answered or the connection has failed. */
function ping(connection: Connection): Promise<void> {
  return pingMuxer(connection).then(
    (rttMs) => {
      connection.rtt = rttMs;
    },
    (error: unknown) => connection.abort(asError(error)),
  );
}

function runRound(watched: Watched): void {
  for (const [connection, counts] of watched) {
    const silentRounds = counts.silentRounds++;
    const isMeasured = ++counts.rounds % MEASURE_EVERY_ROUNDS === 0;

    if (connection.status !== 'open') watched.delete(connection);
    else if (silentRounds >= DEAD_AFTER_ROUNDS) connection.abort(new Error('no answer to a ping'));
    else if (isMeasured || silentRounds === PING_AFTER_ROUNDS[connection.direction]) void ping(connection);
  }
}

/** Pings the dialled connection that has been silent the longest, which spares it its regular ping. */
function probeLine(watched: Watched): void {
  const [quietest] = [...watched]
    .filter(([connection]) => isDialled(connection))
    .sort(([, a], [, b]) => a.lastPacket - b.lastPacket);
  if (quietest !== undefined) void ping(quietest[0]);
}

/**
 * A peer that connects again may have lost its earlier connection, or both sides dialled at once. The earlier one is
 * closed if it stays silent while the new one answers.
 */
function replaceIfDead(
  earlier: Connection,
  counts: Counts,
  later: Connection,
  answered: Promise<void>,
): void {
  const { lastPacket } = counts;
  const judge = (): void => {
    if (later.status === 'open' && counts.lastPacket === lastPacket)
      earlier.abort(new Error('replaced by a new connection'));
  };

  void ping(earlier);
  // Timers run before sockets are read, so the verdict waits for the packets that have already arrived.
  void answered.then(() =>
    setTimeout(() => setImmediate(judge), REPLACE_AFTER_MS + 3 * (later.rtt ?? 0)).unref(),
  );
}

/** `node` must not have been started yet. */
export function watchLiveness(node: Node): void {
  const watched: Watched = new Map();
  const timers: NodeJS.Timeout[] = [];
  let packets = 0;
  let quietSeconds = 0;

  node.addEventListener('connection:open', ({ detail: connection }) => {
    const counts: Counts = { rounds: 0, silentRounds: 0, lastPacket: packets };

    watchPackets(connection, () => {
      counts.silentRounds = 0;
      counts.lastPacket = ++packets;
      if (isDialled(connection)) quietSeconds = 0;
    });
    // Yamux sizes its windows by the round-trip time.
    const answered = ping(connection);

    for (const [earlier, itsCounts] of watched) {
      if (earlier.remotePeer.equals(connection.remotePeer))
        replaceIfDead(earlier, itsCounts, connection, answered);
    }
    watched.set(connection, counts);
  });
  node.addEventListener('connection:close', ({ detail }) => void watched.delete(detail));

  node.addEventListener('start', () => {
    const countSecond = (): void => {
      if (++quietSeconds % PROBE_AFTER_SECONDS === 0) probeLine(watched);
    };
    timers.push(
      setInterval(() => runRound(watched), ROUND_MS),
      setInterval(countSecond, 1_000),
    );
  });
  node.addEventListener('stop', () => timers.forEach(clearInterval));
}
