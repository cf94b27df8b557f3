import { beforeEach, expect, it, vi } from 'vitest';
import { createGossipRecorder } from './gossip-record.ts';

beforeEach(() => {
  vi.useFakeTimers({ now: 5000 });
  return () => vi.useRealTimers();
});

it('keeps the first arrival of the last 100 blocks', () => {
  const recorder = createGossipRecorder();
  for (let block = 0; block <= 100; block++) recorder.onReceived(`block ${block}`);
  vi.advanceTimersByTime(700);
  recorder.onReceived('block 1');

  const { received } = recorder.read();
  expect([received.length, received[0]]).toEqual([100, { hash: 'block 1', atMs: 5000 }]);
});

it('discards its blocks when its link faults change, and not when they are sent again', () => {
  const recorder = createGossipRecorder();
  recorder.onLinks([{ name: 'slow', delayMs: 700 }]);
  recorder.onMined('own');
  recorder.onReceived('other');

  recorder.onLinks([{ name: 'slow', delayMs: 700 }]);
  expect(recorder.read()).toMatchObject({ mined: [{ hash: 'own' }], received: [{ hash: 'other' }] });
  recorder.onLinks([]);
  expect(recorder.read()).toMatchObject({ mined: [], received: [] });
});

it('gives the recent traffic, without an earlier download', () => {
  const recorder = createGossipRecorder();
  let downloadedBytes = 0;
  recorder.followTraffic(() => ({
    receivedBytes: downloadedBytes + performance.now(),
    sentBytes: 2 * performance.now(),
  }));
  expect(recorder.read().receivedBytesPerSecond).toBeNull();

  downloadedBytes = 50_000;
  vi.advanceTimersByTime(5000);
  expect(recorder.read()).toMatchObject({ receivedBytesPerSecond: 11_000, sentBytesPerSecond: 2000 });

  vi.advanceTimersByTime(35_000);
  expect(recorder.read()).toMatchObject({ receivedBytesPerSecond: 1000, sentBytesPerSecond: 2000 });
  recorder.stop();
});
