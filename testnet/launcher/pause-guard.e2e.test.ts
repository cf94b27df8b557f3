import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { markPaused } from '../../node/daemon/testnet-support/stop-marks.ts';
import { scratchFile } from '../../node/platform/files/testing/scratch.ts';
import { guardPaused } from './pause-guard.ts';
import { birthOf, type ProcessRecord } from './processes.ts';

const children: ChildProcess[] = [];
afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
});

/** A process that exits when its stdin closes, like a supervised node. */
async function start(): Promise<{ child: ChildProcess; record: ProcessRecord }> {
  const program = `process.stdin.on('end', () => process.exit(0)).resume(); console.log('up')`;
  const child = spawn(process.execPath, ['-e', program], { stdio: ['pipe', 'pipe', 'ignore'] });
  children.push(child);
  await once(child.stdout!, 'data');
  return { child, record: { pid: child.pid!, birth: birthOf(child.pid!)! } };
}

const stateOf = ({ pid }: ProcessRecord): string => {
  const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
  return stat.slice(stat.lastIndexOf(')') + 2, stat.lastIndexOf(')') + 3);
};
const isPaused = (node: ProcessRecord) => expect.poll(() => stateOf(node), { timeout: 30_000 });

describe.skipIf(process.platform !== 'linux')('a paused process (needs /proc)', () => {
  it('resumes only once its supervisor has exited', async () => {
    const [supervisor, node] = [await start(), await start()];
    node.child.kill('SIGSTOP');
    await isPaused(node.record).toBe('T');
    guardPaused(node.record, supervisor.record, markPaused(scratchFile().dir, node.record.pid));
    node.child.stdin!.end();
    const ended = once(node.child, 'exit');
    // It is still paused, so it cannot have seen the end of its input.
    expect(stateOf(node.record)).toBe('T');
    supervisor.child.kill('SIGKILL');
    await once(supervisor.child, 'exit');
    expect(await ended).toEqual([0, null]);
  });

  it('resumes if its folder is replaced before the guard has started', async () => {
    const { dir } = scratchFile();
    const node = await start();
    node.child.kill('SIGSTOP');
    await isPaused(node.record).toBe('T');

    guardPaused(node.record, null, markPaused(dir, node.record.pid));
    rmSync(dir, { recursive: true });
    mkdirSync(dir);

    await isPaused(node.record).not.toBe('T');
  });
});
