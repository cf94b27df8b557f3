/** For tests only: a node that syncs from scripted peers over one shared download line, in virtual time. */
import type { CoreEvent, Effect } from '../../../chain/core/events.ts';
import { followWaitMs } from '../../../chain/core/light/following.ts';
import { encode } from '../../../chain/protocol/codec.ts';
import { FollowRequest } from '../../../chain/protocol/follow-wire.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import type { PeerRequest } from '../../store/chain/peer-requests.ts';
import { type Opened, rules, serving } from '../../store/chain/testing/long-chain.ts';

const ROUND_TRIP_MS = 40;

/** `waitMs` passes before the answer begins. Null: the peer stays silent until the request times out. */
export type LinePeer = (
  protocol: string,
  bytes: Uint8Array,
) => Promise<{ bytes: Uint8Array | null; waitMs: number } | null>;

type Request = Extract<Effect, { type: 'request' | 'askFull' }>;

/** A full node as a peer. Its long polls wait in virtual time. */
export function servingLine(full: Opened): LinePeer {
  const ask: PeerRequest = serving(full);

  return async (protocol, bytes) => {
    if (protocol !== 'follow') return { bytes: await ask(protocol, bytes), waitMs: 0 };

    const asked = FollowRequest.deserialize(bytes);
    const { id } = full.core.chain.tip();
    const isKnown = [asked.told, ...asked.locator].some((known) => equalBytes(known, id));
    return {
      bytes: await ask(protocol, encode(FollowRequest, { ...asked, wantsState: 1 })),
      waitMs: isKnown && asked.wantsState === 0 ? followWaitMs(rules) : 0,
    };
  };
}

/** `startMs` is the wall time at which the node starts. */
export function createLine(
  node: Opened,
  { kbitPerSecond = 1_000_000, startMs = Number.MAX_SAFE_INTEGER / 2 } = {},
) {
  const peers = new Map<string, LinePeer>();
  const queue: { atMs: number; event: CoreEvent }[] = [];
  const requests: { atMs: number; peer: string; protocol: string; answerBytes: number }[] = [];
  const clock = { skewMs: 0 };
  let nowMs = 0;
  let wakeMs = Number.POSITIVE_INFINITY;
  let freeMs = 0;

  async function send({ peer, protocol, bytes, requestId, timeoutMs }: Request): Promise<void> {
    const answer = await peers.get(peer)!(protocol, bytes);
    const answerBytes = answer?.bytes?.length ?? 0;
    requests.push({ atMs: nowMs, peer, protocol, answerBytes });

    let atMs = nowMs + (answer === null ? timeoutMs : ROUND_TRIP_MS + answer.waitMs);
    if (answer?.waitMs === 0) atMs = freeMs = Math.max(atMs, freeMs) + (8 * answerBytes) / kbitPerSecond;
    queue.push({ atMs, event: { type: 'answer', requestId, bytes: answer?.bytes ?? null } });
  }

  async function step(event: CoreEvent): Promise<void> {
    for (const effect of node.core.step(event, { wallMs: startMs + nowMs + clock.skewMs, monoMs: nowMs })) {
      if (effect.type === 'wake') wakeMs = effect.atMonoMs;
      if (effect.type === 'request' || effect.type === 'askFull') await send(effect);
      if (effect.type !== 'persist') continue;

      await node.store.persist(effect.batch);
      queue.push({ atMs: nowMs, event: { type: 'persisted', batch: effect.batch.batch } });
    }
  }

  return {
    requests,
    clock,
    step,
    nowMs: () => nowMs,
    connect(peer: string, answer: LinePeer): void {
      peers.set(peer, answer);
      queue.push({ atMs: nowMs, event: { type: 'peerUp', peer } });
    },
    /** Runs for this long, or until `isDone`, which is called after every event. Returns whether it is done. */
    async run(forMs: number, isDone: () => boolean = () => false): Promise<boolean> {
      for (const endMs = nowMs + forMs; ;) {
        queue.sort((a, b) => a.atMs - b.atMs);
        const nextMs = Math.min(queue[0]?.atMs ?? wakeMs, wakeMs);
        nowMs = Math.min(nextMs, endMs);
        if (nextMs > endMs) return false;

        await step(queue[0]?.atMs === nextMs ? queue.shift()!.event : { type: 'wake' });
        if (isDone()) return true;
      }
    },
  };
}
