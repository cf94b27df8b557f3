import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createDownloadLine } from './download-line.ts';

beforeEach(() => void vi.useFakeTimers({ now: 0 }));
afterEach(() => void vi.useRealTimers());

const PACKET = 1448;

/** A line that carries one packet in 100 ms. */
function createLine() {
  const state = { bytesPerMs: PACKET / 100, arrivals: [] };
  const open = createDownloadLine({
    nowMs: () => Date.now(),
    after(delayMs, run) {
      const timer = setTimeout(run, Math.ceil(delayMs));
      return { cancel: () => clearTimeout(timer) };
    },
  });
  const connect = (name) =>
    open({
      bytesPerMs: () => state.bytesPerMs,
      deliver: (bytes) => state.arrivals.push(`${name}${bytes[0]} at ${Date.now()}`),
    });
  return { state, a: connect('a'), b: connect('b') };
}

const packets = (count) => Uint8Array.from({ length: count * PACKET }, (_, i) => 1 + Math.floor(i / PACKET));

it('shares one rate among all connections, which take turns', () => {
  const { state, a, b } = createLine();
  a.receive(packets(3));
  b.receive(packets(2));
  vi.runAllTimers();

  expect(state.arrivals).toEqual(['a1 at 100', 'b1 at 200', 'a2 at 300', 'b2 at 400', 'a3 at 500']);
});

it('saves up nothing while idle', () => {
  const { state, a } = createLine();
  vi.advanceTimersByTime(5000);
  a.receive(packets(2));
  vi.runAllTimers();

  expect(state.arrivals).toEqual(['a1 at 5100', 'a2 at 5200']);
});

it('gives the turns of a closed connection to the others', () => {
  const { state, a, b } = createLine();
  a.receive(packets(50));
  b.receive(packets(2));
  vi.advanceTimersByTime(100);
  a.clear();
  vi.runAllTimers();

  expect(state.arrivals).toEqual(['a1 at 100', 'b1 at 200', 'b2 at 300']);
});

it('keeps the order when the limit ends', () => {
  const { state, a } = createLine();
  a.receive(packets(2));
  state.bytesPerMs = null;
  a.receive(Uint8Array.of(3));
  a.receive(Uint8Array.of(4));

  expect(state.arrivals).toEqual(['a1 at 0', 'a2 at 0', 'a3 at 0', 'a4 at 0']);
});
