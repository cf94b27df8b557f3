/** Transport attacks: unframed bytes, frames with false lengths and streams that never end. */
import { connect, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { encode } from '../../node/chain/protocol/codec.ts';
import { BlocksRequest } from '../../node/chain/protocol/wire.ts';
import { concatBytes } from '../../node/platform/util/bytes.ts';
import { type Arena, type Attack, type AttackResult, PROMPT_BAN } from './attack.ts';
import { multistreamLine, prefixed, requestFrame, rpcBytes, varint } from './frames.ts';
import { randomBytes, sendUntilOut, writeStream } from './tools.ts';
import { waitFor } from './view.ts';

const SOCKETS = 16;
const FLOOD_STREAMS = 1000;
const FLOOD_WAVE = 50;
const CLOSE_WITHIN_MS = 10_000;
const MULTISTREAM = multistreamLine('/multistream/1.0.0');

function openSocket(address: string): Socket {
  const parts = address.split('/');
  const socket = connect({ host: parts[2]!, port: Number(parts[4]) });
  // A reset by the target is the expected outcome.
  socket.on('error', () => {});
  socket.resume();
  return socket;
}

/** Writes to raw sockets and waits for the target to close them. */
async function rawSockets(arena: Arena, make: () => Uint8Array): Promise<AttackResult> {
  const sinceMs = performance.now();
  const sockets = Array.from({ length: SOCKETS }, () => openSocket(arena.address));
  let open = SOCKETS;
  for (const socket of sockets) {
    socket.on('close', () => open--);
    socket.write(make());
  }

  try {
    const closed = await waitFor(CLOSE_WITHIN_MS, () => open === 0, arena.signal);
    const outcome = closed ? 'refused' : 'ignored';
    const disconnectedAfterMs = closed ? performance.now() - sinceMs : null;
    const detail = `${open} of ${SOCKETS} sockets still open`;
    return { sent: SOCKETS, sinceMs, culprit: null, outcome, disconnectedAfterMs, detail };
  } finally {
    for (const socket of sockets) socket.destroy();
  }
}

/** Writes `make()` to one new stream after another until the connection closes. */
async function streamsUntilOut(
  arena: Arena,
  plan: { protocol: string; most: number },
  make: () => Uint8Array,
): Promise<AttackResult> {
  const culprit = await arena.meet();
  const sinceMs = performance.now();

  let sent = 0;
  let refused = 0;
  while (sent < plan.most && culprit.isOpen()) {
    sent++;
    if (!(await writeStream(culprit, plan.protocol, make()))) refused++;
    await delay(10, undefined, { signal: arena.signal });
  }

  return { sent, sinceMs, culprit, detail: `${refused} streams could not be written` };
}

/** Sends one byte per second on many streams to test the request timeout. */
async function slowRequests(arena: Arena): Promise<AttackResult> {
  const culprit = await arena.meet();
  const sinceMs = performance.now();
  const streams = await Promise.allSettled(
    ['status', 'headers', 'blocks'].flatMap((protocol) =>
      Array.from({ length: 12 }, () => culprit.open(protocol)),
    ),
  );
  const open = streams.flatMap((entry) => (entry.status === 'fulfilled' ? [entry.value] : []));

  const bytes = requestFrame(new Uint8Array(100), 100);
  let sent = 0;
  for (let second = 0; second < 20 && culprit.isOpen(); second++) {
    for (const stream of open) {
      if (stream.status !== 'open') continue;
      stream.send(bytes.subarray(second, second + 1));
      sent++;
    }
    await delay(1000, undefined, { signal: arena.signal });
  }

  const standing = open.filter(({ status }) => status === 'open').length;
  const fault = standing > 0 && culprit.isOpen() ? `${standing} slow streams still open` : null;
  return { sent, sinceMs, culprit, detail: `${open.length} streams`, fault };
}

async function streamFlood(arena: Arena): Promise<AttackResult> {
  const culprit = await arena.meet();
  const sinceMs = performance.now();
  let opened = 0;
  let sent = 0;

  // Send in waves: overloading this process would distort the measurement.
  while (sent < FLOOD_STREAMS && culprit.isOpen()) {
    const wave = Array.from({ length: FLOOD_WAVE }, (_, i) =>
      writeStream(culprit, ['status', 'headers', 'blocks'][i % 3]!, new Uint8Array(1), true),
    );
    opened += (await Promise.all(wave)).filter(Boolean).length;
    sent += FLOOD_WAVE;
  }

  await waitFor(20_000, () => !culprit.isOpen(), arena.signal);
  return { sent, sinceMs, culprit, detail: `${opened} streams were accepted` };
}

const TRUNCATED_RPC = (() => {
  const whole = rpcBytes({ subscriptions: [{ subscribe: true, topic: 'a'.repeat(40) }] });
  return prefixed(whole.subarray(0, whole.length - 9));
})();

export const WIRE_ATTACKS: readonly Attack[] = [
  {
    name: 'tcp-garbage',
    threat: 'malformed bytes',
    description: 'random bytes on TCP instead of a handshake',
    allows: ['refused'],
    run: (arena) => rawSockets(arena, () => randomBytes(arena.rng, 4096)),
  },
  {
    name: 'multistream-garbage',
    threat: 'malformed bytes',
    description: '1000 unsupported protocols, then a 2 GiB line',
    allows: ['refused'],
    run: (arena) =>
      rawSockets(arena, () => {
        const offers = Array.from({ length: 1000 }, (_, i) => multistreamLine(`/evil/${i}`));
        return concatBytes(MULTISTREAM, ...offers, varint(2 ** 31), new Uint8Array(1024));
      }),
  },
  {
    name: 'noise-garbage',
    threat: 'malformed bytes',
    description: 'random bytes for the encrypted handshake',
    allows: ['refused'],
    run: (arena) =>
      rawSockets(arena, () => {
        const garbage = concatBytes(Uint8Array.of(0, 96), randomBytes(arena.rng, 96));
        return concatBytes(MULTISTREAM, multistreamLine('/noise'), garbage, garbage, garbage);
      }),
  },
  {
    name: 'request-4gib',
    threat: 'malformed bytes',
    description: 'requests declaring a length of 4 GiB',
    ...PROMPT_BAN,
    run: (arena) =>
      streamsUntilOut(arena, { protocol: 'headers', most: 50 }, () =>
        requestFrame(new Uint8Array(1024), 0xffff_ffff),
      ),
  },
  {
    name: 'request-truncated',
    threat: 'malformed bytes',
    description: 'truncated requests',
    ...PROMPT_BAN,
    run: (arena) =>
      streamsUntilOut(arena, { protocol: 'headers', most: 50 }, () => requestFrame(new Uint8Array(50), 100)),
  },
  {
    name: 'request-truncated-ssz',
    threat: 'malformed bytes',
    description: 'complete frames with truncated SSZ',
    ...PROMPT_BAN,
    run: (arena) => {
      const whole = encode(BlocksRequest, [randomBytes(arena.rng, 32), randomBytes(arena.rng, 32)]);
      return streamsUntilOut(arena, { protocol: 'blocks', most: 100 }, () =>
        requestFrame(whole.subarray(0, 41)),
      );
    },
  },
  {
    name: 'request-oversized',
    threat: 'malformed bytes',
    description: 'requests of 64 KiB, four times what is allowed',
    ...PROMPT_BAN,
    run: (arena) =>
      streamsUntilOut(arena, { protocol: 'blocks', most: 50 }, () => requestFrame(new Uint8Array(65_536))),
  },
  {
    name: 'slowloris',
    threat: 'held streams',
    description: 'requests of one byte a second on 36 streams',
    allows: ['banned'],
    outWithinMs: 20_000,
    run: slowRequests,
  },
  {
    name: 'stream-flood',
    threat: 'held streams',
    description: '1000 idle streams',
    allows: ['banned'],
    outWithinMs: 20_000,
    run: streamFlood,
  },
  {
    name: 'gossip-4gib',
    threat: 'malformed bytes',
    description: 'a gossip frame declaring a length of 4 GiB',
    allows: ['banned', 'disconnected'],
    outWithinMs: 10_000,
    run: async (arena) =>
      sendUntilOut(arena, await arena.meet(), { most: 5, pauseMs: 100 }, () =>
        concatBytes(varint(2 ** 32), new Uint8Array(1024)),
      ),
  },
  {
    name: 'gossip-truncated-protobuf',
    threat: 'malformed bytes',
    description: 'gossip frames with truncated protobuf',
    ...PROMPT_BAN,
    run: async (arena) =>
      sendUntilOut(arena, await arena.meet(), { most: 100, pauseMs: 5 }, () => TRUNCATED_RPC),
  },
];
