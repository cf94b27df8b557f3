import { PassThrough } from 'node:stream';
import { expect, it, vi } from 'vitest';
import { withInterrupt } from '../../interrupt.ts';
import { listenForQuit } from './keys.ts';

it.each([
  ['q', true],
  ['\x03', true],
  ['x', false],
])('quits on the key %j: %s, and restores the terminal', async (key, quits) => {
  const input = Object.assign(new PassThrough(), { isTTY: true, setRawMode: vi.fn() });

  await withInterrupt(async (signal) => {
    const restore = listenForQuit(input);
    input.emit('data', Buffer.from(key));
    restore();
    expect(signal.aborted).toBe(quits);
  });

  expect(input.setRawMode.mock.calls).toEqual([[true], [false]]);
  expect(input.isPaused()).toBe(true);
});

it('does not read piped input', () => {
  const input = new PassThrough();
  listenForQuit(input);

  expect(input.listenerCount('data')).toBe(0);
});
