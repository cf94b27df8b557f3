import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pc from 'picocolors';
import { expect, it, onTestFinished } from 'vitest';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { explainExit } from './exits.ts';
import { writeNodeProcess } from './state.ts';
import { statusLines } from './status.ts';

const STARTED_MS = 5000;
const STACK = `Error: no tip
    at n (node/platform/util/errors.ts:48:25)
    at Array.map (<anonymous>)
    at Xe (node/chain/core/machine.ts:161:11)`;
const RUNNING = JSON.stringify({ url: 'http://127.0.0.1:1', p2p: [], pid: 1, startedMs: 1, peerId: 'a' });

const logFatal = (time, fields) => `${JSON.stringify({ level: 60, time, msg: 'fatal', ...fields })}\n`;
const bug = { bug: true, tipHeight: 12, err: { message: 'no tip', stack: STACK } };
const ioError = { err: { message: 'the disk failed', code: 'STORE_IO_FAILED' } };

it.each([
  [
    'bug',
    'exited on a bug: no tip, at node/chain/core/machine.ts:161, with its tip at block 12',
    { 'node.log': logFatal(6000, bug) + logFatal(6001, ioError) },
  ],
  ['error', 'exited: the disk failed (STORE_IO_FAILED)', { 'node.log': logFatal(6000, ioError) }],
  ['error', 'exited: bad settings', { 'output.log': 'error: bad settings\n  correct them\n  code X\n' }],
  ['error', 'exited: out of memory', { 'output.log': 'FATAL ERROR: out of memory\n-----\n 9: a\n10: b\n' }],
  ['command', 'by a command', { stopped: '', 'running.json': RUNNING }],
  ['killed', 'ended abruptly', { 'running.json': RUNNING, 'node.log': logFatal(4000, bug) }],
  ['shutdown', 'logged no error', { 'output.log': 'error: of an earlier start\nwaiting for peers\n' }],
])('finds the cause %s: %s', (cause, text, files) => {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-exits-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  writeNodeProcess(dir, 'n02', { pid: 1, birth: 'gone', startedMs: STARTED_MS });
  for (const [name, content] of Object.entries(files))
    writeFileSync(join(nodeFolder(dir, 'n02'), name), content);

  expect(explainExit(dir, 'n02')).toEqual({ cause, text: expect.stringContaining(text) });
});

it("shows a stopped testnet's failures, and not its orderly stops", () => {
  const down = { roles: [], state: 'down', pid: null, rpc: null, view: null };
  const nodes = [
    { ...down, name: 'n01', exit: { cause: 'shutdown', text: 'stopped' } },
    { ...down, name: 'n02', exit: { cause: 'bug', text: 'exited on a bug: no tip' } },
  ];
  const status = {
    dir: '/net',
    preset: 'demo',
    seed: '1',
    nodes,
    meters: null,
    guests: [],
    faults: [],
    findings: [],
    builds: [],
    community: null,
  };

  expect(statusLines(status, pc.createColors(false)).slice(4)).toEqual([
    'n02 exited on a bug: no tip',
    'folder /net',
  ]);
});
