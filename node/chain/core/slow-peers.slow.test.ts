/** A first sync from ten peers in virtual time, of which some never answer. */
import { expect, it } from 'vitest';
import { makeLongChain, openFull } from '../../daemon/store/chain/testing/long-chain.ts';
import { createMemoryStore } from '../../platform/storage/testing/memory-store.ts';
import type { CoreEvent } from './events.ts';

const HEIGHT = 1100;
const ROUND_TRIP_MS = 20;
const honest = makeLongChain(HEIGHT, (height) => height % 10).peerAt(HEIGHT);

/** Virtual time until the tip is reached. The first `silent` peers answer only requests for their status. */
async function syncMs(silent: number): Promise<number> {
  const { core } = await openFull(createMemoryStore());
  const queue: { atMs: number; event: CoreEvent }[] = Array.from({ length: 10 }, (_, peer) => ({
    atMs: 0,
    event: { type: 'peerUp', peer: String(peer) },
  }));
  let wakeMs = Number.POSITIVE_INFINITY;
  for (;;) {
    queue.sort((a, b) => a.atMs - b.atMs);
    const { atMs, event } =
      queue[0]?.atMs <= wakeMs ? queue.shift() : { atMs: wakeMs, event: { type: 'wake' } };
    for (const effect of core.step(event, { wallMs: Number.MAX_SAFE_INTEGER, monoMs: atMs })) {
      if (effect.type === 'wake') wakeMs = effect.atMonoMs;
      if (effect.type !== 'request') continue;
      const { peer, protocol, requestId, timeoutMs } = effect;
      const bytes =
        Number(peer) < silent && protocol !== 'status' ? null : await honest(protocol, effect.bytes);
      queue.push({
        atMs: atMs + (bytes ? ROUND_TRIP_MS : timeoutMs),
        event: { type: 'answer', requestId, bytes },
      });
    }
    if (core.chain.tip().height === HEIGHT) return atMs;
  }
}

it('loses a few round trips to two silent peers, but never waits for a timeout', async () => {
  expect(await syncMs(2)).toBeLessThanOrEqual((await syncMs(0)) + 4 * ROUND_TRIP_MS);
});

it('requests from other peers well before the timeout when all requested peers are silent', async () => {
  expect(await syncMs(6)).toBeLessThan(2500);
});
