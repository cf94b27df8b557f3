import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pino } from 'pino';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { recordBugs } from '../../../platform/log/bug-record.ts';
import { markBug } from '../../../platform/util/bugs.ts';
import { run } from '../../testing/served-chain.ts';
import { checkBugs } from './bugs.ts';

let dataDir: string;
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'wattmesh-doctor-'));
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(dataDir, { recursive: true });
});

/** One start of the node, which opens its chain at this height. */
function start(height) {
  const lines = [];
  const log = pino({}, { write: (line) => lines.push(JSON.parse(line)) });
  const bugs = recordBugs(log, dataDir);
  if (height !== undefined) bugs.noteTip(height);
  return { log, bugs, lines };
}

const plant = (message) => markBug(new RangeError(message));
const check = () => checkBugs({ dataDir, env: {} });

it('says nothing of a node that has met no bug', () => {
  start(5).log.fatal(markBug(Object.assign(new Error('EIO'), { syscall: 'write' })), 'fatal node error');
  expect(check()).toEqual([]);
});

it('fails for the latest stop of a listed bug, until the tip has passed it', () => {
  const first = start(40);
  first.log.error(plant('harmless'), 'a listener failed');
  expect(check()).toMatchObject([{ state: 'note', detail: expect.stringContaining('RangeError: harmless') }]);

  vi.useFakeTimers({ now: Date.UTC(2027, 0, 3, 4, 5, 6) });
  first.bugs.noteTip(41);
  first.log.fatal(plant('too large'), 'fatal node error');
  expect(first.lines.at(-1)).toMatchObject({ msg: 'fatal node error', tipHeight: 41 });

  const second = start(41);
  const stop =
    'a bug stopped the node at 2027-01-03 04:05:06 UTC, with its tip at block 41: RangeError: too large';
  expect(check()).toMatchObject([{ state: 'bad', detail: expect.stringContaining(stop) }]);

  second.bugs.noteTip(42);
  expect(check()).toMatchObject([{ state: 'note', detail: expect.stringContaining(stop) }]);

  second.log.fatal(plant('again'), 'fatal node error');
  expect(check()).toMatchObject([
    { state: 'bad', detail: expect.stringContaining('block 42: RangeError: again') },
  ]);
});

it('fails for a bug that stops the start, until a start opens the chain', () => {
  start().log.fatal(plant('unreadable'), 'the node cannot start');
  expect(check()).toMatchObject([{ state: 'bad' }]);

  start(0);
  expect(check()).toMatchObject([{ state: 'note' }]);
});

it('makes the command exit with 7', async () => {
  start(40).log.fatal(plant('too large'), 'fatal node error');

  expect(await run('doctor', '--data-dir', dataDir)).toMatchObject({
    code: 7,
    err: expect.stringMatching(/bugs: a bug stopped the node .* block 40: RangeError: too large/),
  });
});

it('notes an entry of 0.7.0', () => {
  const entry = { context: 'fatal node error', error: 'Error: old', location: 'node/a.ts:3' };
  writeFileSync(join(dataDir, 'bugs.json'), JSON.stringify([entry]));
  expect(check()).toMatchObject([
    { state: 'note', detail: expect.stringContaining('Error: old, at node/a.ts:3') },
  ]);
});
