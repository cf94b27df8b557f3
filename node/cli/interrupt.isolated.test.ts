import { afterEach, expect, it, vi } from 'vitest';
import { withInterrupt } from './interrupt.ts';

afterEach(() => vi.restoreAllMocks());

it('exits on a second Ctrl-C, but not on the echo of the first', async () => {
  const exit = vi.spyOn(process, 'exit').mockReturnValue(undefined as never);
  const now = vi.spyOn(performance, 'now').mockReturnValue(0);

  await withInterrupt(async (signal) => {
    const pressCtrlC = () => process.listeners('SIGINT').at(-1)!('SIGINT');
    pressCtrlC();
    pressCtrlC();
    expect(signal.reason).toMatchObject({ code: 'INTERRUPTED' });
    expect(exit).not.toHaveBeenCalled();

    now.mockReturnValue(1000);
    pressCtrlC();
    expect(exit).toHaveBeenCalledWith(130);
  });
});

it.each(['SIGTERM', 'SIGHUP'])('aborts the work on %s, and listens no longer than that', async (name) => {
  const before = process.listeners(name);

  await withInterrupt(async (signal) => {
    process.listeners(name)[before.length](name);
    expect(signal.reason.message).toContain(name);
  });

  expect(process.listeners(name)).toEqual(before);
});
