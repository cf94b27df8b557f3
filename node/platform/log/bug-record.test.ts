import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pino } from 'pino';
import { expect, it, onTestFinished } from 'vitest';
import { markBug } from '../util/bugs.ts';
import { assert, WattmeshError } from '../util/errors.ts';
import { readBugEntries, readBugs, recordBugs } from './bug-record.ts';

function makeFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'wattmesh-bugs-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

function startLog(folder: string, level = 'info') {
  const lines = [];
  const log = pino({ level }, { write: (line) => lines.push(JSON.parse(line)) });
  return { log, lines, bugs: recordBugs(log, folder) };
}

function catchError(action: () => unknown): unknown {
  try {
    return action();
  } catch (error) {
    return error;
  }
}

const wrap = (code, cause) => new WattmeshError({ code, message: 'failed', remedy: 'retry', cause });

it('logs a bug whole and as an error, counts each occurrence, and keeps the first over a restart', () => {
  const folder = makeFolder();
  const { log, lines, bugs } = startLog(folder);
  for (const height of [7, 8]) {
    const failure = catchError(() => assert(false, `no block\n${height}`));
    log.warn(markBug(wrap('AGENT_FAILED', failure)), 'the agent failed');
  }

  expect(lines[0]).toMatchObject({
    level: 50,
    bug: true,
    err: { message: 'failed: assertion failed: no block\n7' },
  });
  expect(lines[0].err.stack).toContain('caused by: Error: assertion failed');
  expect(bugs.count()).toBe(2);
  expect(startLog(folder).bugs.list()).toEqual([
    {
      context: 'the agent failed',
      error: 'Error: assertion failed: no block 7',
      location: expect.stringMatching(/bug-record\.test\.ts:\d+$/),
    },
  ]);
});

it('counts each bug once after changes of the level', () => {
  const { log, lines, bugs } = startLog(makeFolder());
  for (const level of ['silent', 'debug', 'debug', 'error']) {
    log.level = level;
    log.warn(markBug('thrown text'), `failed at ${level}`);
  }

  expect(bugs.count()).toBe(4);
  expect(lines.map(({ msg }) => msg)).toEqual(['failed at debug', 'failed at debug', 'failed at error']);
});

it('records a bug that the log level hides', () => {
  const folder = makeFolder();
  const { log, lines } = startLog(folder, 'silent');
  log.error(markBug('thrown text'), 'handler failed');

  expect(lines).toEqual([]);
  expect(readBugs(folder)).toEqual([{ context: 'handler failed', error: 'thrown text', location: null }]);
});

it('takes no expected error for a bug, at any level', () => {
  const folder = makeFolder();
  const { log, lines, bugs } = startLog(folder);
  const missing = catchError(() => readFileSync(join(folder, 'missing')));

  log.fatal(markBug(missing), 'system');
  log.error(markBug(wrap('STORE_NO_SPACE', new Error('IO error'))), 'full disk');
  log.error(markBug(wrap('AGENT_FAILED', missing)), 'agent');
  log.error({ err: new TypeError('x') }, "a user's plug-in");
  log.warn('plain text');

  expect(lines.map(({ level }) => level)).toEqual([60, 50, 50, 50, 40]);
  expect([bugs.count(), bugs.list()]).toEqual([0, []]);
});

it('serves a bug that cannot be saved, and saves it later', () => {
  const folder = join(makeFolder(), 'later');
  const { log, bugs } = startLog(folder);
  log.error(markBug(new TypeError('planted')), 'handler failed');
  expect(bugs.list()).toMatchObject([{ error: 'TypeError: planted' }]);

  mkdirSync(folder);
  bugs.flush();
  expect(readBugs(folder)).toMatchObject([{ error: 'TypeError: planted' }]);
});

it('records a stop also when the list is full', () => {
  const folder = makeFolder();
  const { log } = startLog(folder);
  for (let i = 0; i < 32; i++) log.error(markBug(`bug ${i}`), 'handler failed');
  log.fatal(markBug('the last'), 'fatal node error');

  expect(readBugEntries(folder).slice(31)).toMatchObject([
    { error: 'the last', stoppedAtMs: expect.any(Number) },
  ]);
});

it('keeps at most 32 bugs', () => {
  const folder = makeFolder();
  const { log, bugs } = startLog(folder);
  for (let i = 0; i < 33; i++) log.error(markBug(`bug ${i}`), 'handler failed');

  expect([bugs.count(), readBugs(folder).length]).toEqual([33, 32]);
});

it.each(['', '[{"context":', '{}'])('does not take the damaged file %j for an empty one', (text) => {
  const folder = makeFolder();
  writeFileSync(join(folder, 'bugs.json'), text);
  expect(readBugs(folder)).toMatchObject([{ context: 'bugs.json cannot be read' }]);
});

it('takes an aborted signal for no bug, unlike other DOM exceptions', () => {
  expect(markBug(AbortSignal.abort().reason).bug).toBeUndefined();
  expect(markBug(new DOMException('planted', 'DataCloneError')).bug).toBe(true);
});
