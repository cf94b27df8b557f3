/** Helpers shared by the attacks. */
import { setTimeout as delay } from 'node:timers/promises';
import { announce, BlockAnnouncement } from '../../node/chain/protocol/announcement.ts';
import { encode } from '../../node/chain/protocol/codec.ts';
import type { SignedHeader, Transaction } from '../../node/chain/protocol/types.ts';
import type { Topic } from '../../node/chain/protocol/wire.ts';
import type { Rng } from '../../node/platform/util/rng.ts';
import type { Arena, AttackResult } from './attack.ts';
import { gossipFrame } from './frames.ts';
import type { HostilePeer } from './peer.ts';

export function randomBytes(rng: Rng, length: number): Uint8Array {
  return Uint8Array.from({ length }, () => rng.below(256));
}

export const encodeBlock = (signedHeader: SignedHeader, transactions: Transaction[] = []): Uint8Array =>
  encode(BlockAnnouncement, announce({ signedHeader, transactions }));

/** One message of a topic of the chain as a frame. */
export function messageFrame(arena: Arena, topic: Topic, data: Uint8Array): Uint8Array {
  return gossipFrame({ messages: [{ topic: arena.names.id(topic), data }] });
}

export interface Repeat {
  /** Maximum number of frames. */
  most: number;
  pauseMs?: number;
}

/** Sends frame after frame until the link has ended or `most` are sent. */
export async function sendUntilOut(
  arena: Arena,
  culprit: HostilePeer,
  repeat: Repeat,
  frame: (i: number) => Uint8Array,
): Promise<AttackResult> {
  const sinceMs = performance.now();
  let sent = 0;
  for (; sent < repeat.most && culprit.isOpen(); sent++) {
    if (!(await culprit.send(frame(sent)))) break;
    if (repeat.pauseMs !== undefined) await delay(repeat.pauseMs, undefined, { signal: arena.signal });
  }
  return { sent, sinceMs, culprit };
}

/** The same with a new identity and messages of one topic. */
export async function gossipUntilOut(
  arena: Arena,
  topic: Topic,
  repeat: Repeat,
  make: (i: number) => Uint8Array,
): Promise<AttackResult> {
  const culprit = await arena.meet();
  return sendUntilOut(arena, culprit, { pauseMs: 20, ...repeat }, (i) => messageFrame(arena, topic, make(i)));
}

/** Writes bytes to a new stream and half-closes it unless `stays` is set; false if it was refused. */
export async function writeStream(
  peer: HostilePeer,
  protocol: string,
  bytes: Uint8Array,
  stays = false,
): Promise<boolean> {
  try {
    const stream = await peer.open(protocol);
    stream.addEventListener('message', () => {});
    stream.send(bytes);
    if (!stays) await stream.close({ signal: AbortSignal.timeout(2000) });
    return true;
  } catch {
    return false;
  }
}
