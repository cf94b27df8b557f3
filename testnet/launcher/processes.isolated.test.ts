import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { holdPorts, isPortFree, reservePorts } from '../setup/ports.ts';
import {
  birthOf,
  isRunning,
  ownRecord,
  resumeProcesses,
  signalProcess,
  spawnProcess,
  stopProcesses,
  waitForExit,
} from './processes.ts';

const HAS_PROC = birthOf(process.pid) !== null;

describe('ports', () => {
  it('are held until they are released', async () => {
    const range = await reservePorts(3);
    const ports = [0, 1, 2].map((i) => range.base + i);
    expect(await Promise.all(ports.map(isPortFree))).toEqual([false, false, false]);
    await expect(holdPorts(ports)).rejects.toMatchObject({ code: 'PORT_BUSY' });
    await range.release([ports[1]!]);
    expect(await Promise.all(ports.map(isPortFree))).toEqual([false, true, false]);
    await range.releaseAll();
    expect(await Promise.all(ports.map(isPortFree))).toEqual([true, true, true]);
  });

  it('lie between 1 and 65535', async () => {
    for (const base of [0, 65_533, 1.5]) {
      await expect(reservePorts(4, base)).rejects.toMatchObject({ code: 'PORT_RANGE' });
    }

    // Another program may have the last port.
    const outcome = await reservePorts(1, 65_535).then(
      (range) => range.releaseAll().then(() => range.base),
      ({ code }) => code,
    );
    expect(outcome).toBeOneOf([65_535, 'PORT_BUSY']);
  });
});

describe('processes', () => {
  it.skipIf(!HAS_PROC)(
    'are never confused with another process with the same pid (needs /proc)',
    async () => {
      const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { stdio: 'ignore' });
      try {
        const pid = child.pid!;
        const record = { pid, birth: birthOf(pid)! };
        expect(isRunning(record)).toBe(true);
        const recycled = { pid, birth: `${record.birth}0` };
        expect(isRunning(recycled)).toBe(false);
        expect(signalProcess(recycled, 'SIGKILL')).toBe(false);
        expect(await stopProcesses([recycled], 0)).toEqual({ stopped: 0, killed: 0, left: [] });
        expect(isRunning(record)).toBe(true);
        expect(signalProcess(record, 'SIGKILL')).toBe(true);
        expect(await waitForExit([record], 20_000)).toEqual([]);
      } finally {
        child.kill('SIGKILL');
      }
    },
  );

  it.skipIf(!HAS_PROC)('have released their ports once they count as exited (needs /proc)', async () => {
    const program = `const server = require('net').createServer().listen(0, '127.0.0.1', () => console.log(server.address().port.toString()));
      process.on('SIGTERM', () => process.exit(0));`;
    const child = spawn(process.execPath, ['-e', program]);
    onTestFinished(() => void child.kill('SIGKILL'));
    const [port] = await once(child.stdout, 'data');
    child.kill('SIGTERM');
    // No await: the last threads outlive the main one by milliseconds.
    while (birthOf(child.pid!) !== null);
    expect(await isPortFree(Number(port))).toBe(true);
  });

  it.skipIf(!HAS_PROC).each([
    ['SIGKILL', 'kill'],
    ['SIGTERM', 'stop'],
  ])('in a slot get %s as a request to %s (needs /proc)', (signal, ending) => {
    const home = mkdtempSync(join(tmpdir(), 'wattmesh-processes-'));
    onTestFinished(() => rmSync(home, { recursive: true }));
    const slot = join(home, 'n01');
    writeFileSync(slot, '');

    const record = { ...ownRecord(home), slot };
    resumeProcesses([record]);
    expect(signalProcess(record, signal)).toBe(true);
    expect(readdirSync(home).filter((name) => name.startsWith('n01.'))).toEqual([`n01.${ending}`]);
  });

  it('that are bound see EOF on stdin when the parent releases it', async () => {
    const home = mkdtempSync(join(tmpdir(), 'wattmesh-processes-'));
    onTestFinished(() => rmSync(home, { recursive: true }));
    const script = join(home, 'bound.mjs');
    writeFileSync(
      script,
      `process.stdin.on('end', () => process.exit(0)).resume(); setInterval(() => {}, 1000);`,
    );
    const output = join(home, 'output.log');
    const { record, child } = await spawnProcess({ script, args: [], outputPath: output, bound: true });
    expect(isRunning(record)).toBe(true);
    child.stdin!.destroy();
    expect(await waitForExit([record], 20_000)).toEqual([]);
    expect(readFileSync(output, 'utf8')).toBe('');
  });
});
