import { isatty } from 'node:tty';
import { afterEach, expect, it, vi } from 'vitest';
import { handleHangUp } from './terminal.ts';

vi.mock('node:tty', () => ({ isatty: vi.fn() }));

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

/** Starts with these standard streams on a terminal, then closes it. */
function hangUp(platform, command, terminals) {
  const listeners = {};
  vi.spyOn(process, 'on').mockImplementation((event, listener) =>
    Object.assign(listeners, { [event]: listener }),
  );
  vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
  vi.stubEnv('_', command);
  vi.mocked(isatty).mockImplementation((fd) => terminals.includes(fd));

  const notes = [];
  const stop = vi.fn();
  handleHangUp((message) => notes.push(message), stop);
  vi.mocked(isatty).mockReturnValue(false);
  listeners.SIGHUP();
  return { stops: stop.mock.calls.length, notes };
}

it.each([
  ['in a terminal', 'linux', [0, 1, 2]],
  ['in a terminal, with its output in a file', 'linux', [0]],
  ['in a terminal, between two pipes', 'darwin', [2]],
  ['on Windows, also without a terminal', 'win32', []],
])('stops a node %s', (_where, platform, terminals) => {
  expect(hangUp(platform, '/usr/bin/node', terminals)).toEqual({
    stops: 1,
    notes: [expect.stringMatching(/^stopping after a hang-up/)],
  });
});

it.each([
  ['has no terminal', undefined, []],
  ['runs under nohup', '/usr/bin/nohup', [0]],
])('goes on if the node %s', (why, command, terminals) => {
  expect(hangUp('linux', command, terminals)).toEqual({
    stops: 0,
    notes: [expect.stringContaining(`ignoring a hang-up (SIGHUP): the node ${why}`)],
  });
});
