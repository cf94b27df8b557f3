import { expect, it, onTestFinished, vi } from 'vitest';
import { connectLive } from './live.ts';

vi.mock('./queries.ts', () => ({ refresh: vi.fn() }));

it('keeps a quiet connection that answers, and replaces one that does not', () => {
  const sockets = [];
  let isAnswering = true;

  class FakeSocket {
    static OPEN = 1;
    readyState = 1;
    close = vi.fn();

    constructor() {
      sockets.push(this);
    }

    send(text) {
      if (isAnswering) this.onmessage({ data: JSON.stringify({ id: JSON.parse(text).id, result: 'x' }) });
    }
  }

  vi.useFakeTimers();
  vi.stubGlobal('WebSocket', FakeSocket).stubGlobal('location', { origin: 'http://localhost' });
  onTestFinished(() => void vi.useRealTimers().unstubAllGlobals());

  connectLive();
  sockets[0].onopen();
  vi.advanceTimersByTime(600_000);
  expect(sockets).toHaveLength(1);

  isAnswering = false;
  vi.advanceTimersByTime(81_000);
  expect(sockets).toHaveLength(2);
  expect(sockets[0].close).toHaveBeenCalledOnce();
});
