import { EventEmitter } from 'node:events';
import { expect, it, onTestFinished, vi } from 'vitest';
import { startPacer } from './pacer.ts';

const QUIET = { tips: [], negotiationsMs: [] };

it('sends a standing pace once, and again when the limits on mining change', async () => {
  vi.useFakeTimers();
  const pacer = startPacer({ startMs: 1000, fullNodes: 1, hasFaults: () => false });
  onTestFinished(() => pacer.stop().finally(vi.useRealTimers));

  const sent = [];
  const child = new EventEmitter();
  child.send = (message) => {
    sent.push(message);
    queueMicrotask(() => child.emit('message', QUIET));
  };
  pacer.attach(child);
  child.emit('message', QUIET);

  await vi.advanceTimersByTimeAsync(5000);
  expect(sent).toMatchObject([{ pace: { rate: 0, chainMs: 1000 }, mining: {} }]);

  pacer.limitMining({ lastHeight: 7 });
  await vi.advanceTimersByTimeAsync(200);
  expect(sent.slice(1)).toMatchObject([{ pace: { rate: 0 }, mining: { lastHeight: 7 } }]);
});
