import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir, totalmem } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { estimateClockOffset } from '../../../daemon/roles/clock/offset.ts';
import { initNode } from '../../../daemon/setup/init.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { IS_WINDOWS } from '../../../platform/util/testing/platform.ts';
import { checkStart } from './actions.ts';
import {
  checkDisk,
  checkMemory,
  checkNode,
  checkPrograms,
  checkSignatures,
  checkTimer,
  findProgram,
  syncTimes,
} from './checks.ts';
import { checkClock } from './clock.ts';
import { checkFolder } from './folder.ts';

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'wattmesh-doctor-'));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));
const place = (dataDir = join(dir, 'node')) => ({ dataDir, env: {} });
const init = (ports: { rpcPort?: number; p2pPort?: number } = {}) =>
  initNode({
    preset: 'demo',
    dataDir: place().dataDir,
    rpcPort: 0,
    p2pPort: 0,
    p2pHost: '127.0.0.1',
    ...ports,
  });

describe('doctor', () => {
  it.each([
    ['26.0.0', 'ok'],
    ['25.99.0', 'bad'],
    ['100.0.0', 'ok'],
  ])('checks Node.js %s', (version, state) => expect(checkNode(version).state).toBe(state));

  it('does not check file modes on Windows', async () => {
    await init();
    expect(checkFolder(place(), 'win32').folder).toMatchObject({
      state: 'note',
      remedy: expect.stringContaining('icacls'),
    });
  });

  it('checks disk, timer, memory and clock on both sides of their limits', async () => {
    const disk = (ms: number) => checkDisk(place(), () => [1, ms]).state;
    expect([disk(200), disk(200.1)]).toEqual(['ok', 'note']);
    const fill = () => {
      throw Object.assign(new Error('full'), { code: 'ENOSPC' });
    };
    expect(checkDisk(place(), fill).state).toBe('bad');
    const timer = async (ms: number) => (await checkTimer(async () => ms)).state;
    expect([await timer(100), await timer(100.1)]).toEqual(['ok', 'note']);
    const memory = (bytes: number) => checkMemory(bytes).state;
    expect([memory(256 * 1024 * 1024), memory(256 * 1024 * 1024 - 1)]).toEqual(['ok', 'note']);
    const clock = (ms: number) => checkClock(ms, null).state;
    expect([clock(Date.UTC(2025, 0, 1)), clock(Date.UTC(2025, 0, 1) - 1)]).toEqual(['note', 'bad']);
    expect([checkSignatures('sodium').state, checkSignatures('node').state]).toEqual(['ok', 'note']);
  });

  it("judges the machine's or container's whole memory, however little is free", () => {
    const limit = vi.spyOn(process, 'constrainedMemory').mockReturnValue(0);
    onTestFinished(() => limit.mockRestore());
    expect(checkMemory()).toMatchObject({
      state: 'ok',
      detail: `${Math.floor(totalmem() / 1e6)} MB in total`,
    });

    limit.mockReturnValue(200_000_000);
    expect(checkMemory()).toMatchObject({ state: 'note', detail: '200 MB in total' });
  });

  it('reports the clock as ok only after a measurement', () => {
    const nowMs = Date.UTC(2026, 0, 1);
    const measured = (offsetsMs: number[]) => checkClock(nowMs, { clock: estimateClockOffset(offsetsMs) });
    expect(measured([20])).toMatchObject({ state: 'ok', remedy: null });
    expect(measured([])).toMatchObject({ state: 'note', detail: expect.stringContaining('not measured') });
    expect(checkClock(nowMs, {}).state).toBe('note');
    expect(measured([245_000])).toMatchObject({
      state: 'note',
      detail: expect.stringContaining('4 min 5 s ahead'),
    });
    expect(measured([-240_000, -240_000])).toMatchObject({
      state: 'bad',
      detail: expect.stringContaining('4 min behind'),
      remedy: expect.stringContaining('set-ntp'),
    });
  });

  it('measures synced writes, and cleans up', () => {
    let now = 0;
    expect(syncTimes(dir, 3, () => now++)).toEqual([1, 1, 1]);
    expect(readdirSync(dir)).toEqual([]);
  });

  it.skipIf(IS_WINDOWS)('warns of a folder that others can open (needs file modes)', async () => {
    const listPrivacy = () => checkFolder(place()).findings.filter(({ name }) => name === 'privacy');
    await init();
    expect(listPrivacy()).toEqual([]);

    chmodSync(place().dataDir, 0o750);
    expect(listPrivacy()).toMatchObject([{ state: 'note', remedy: expect.stringContaining('chmod 700') }]);
  });

  it.skipIf(IS_WINDOWS)('checks the folder and its keys (needs file modes)', async () => {
    expect(checkFolder(place()).folder).toMatchObject({
      state: 'note',
      remedy: expect.stringContaining('wattmesh init'),
    });
    await init();
    expect(checkFolder(place()).folder).toMatchObject({ state: 'ok', remedy: null });
    const { keys } = dataFolder(place().dataDir);
    chmodSync(keys, 0o640);
    expect(checkFolder(place()).folder.state).toBe('note');
    chmodSync(keys, 0o604);
    expect(checkFolder(place()).folder).toMatchObject({
      state: 'bad',
      remedy: expect.stringContaining(`chmod 600 ${keys}`),
    });
    rmSync(keys);
    expect(checkFolder(place()).folder.remedy).toContain('backup');
  });

  it('probes the configured ports, unless the node is using them', async () => {
    const check = () => checkStart(place(), checkFolder(place()));
    expect(await check()).toEqual([]);
    const server = createServer();
    await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
    const { port } = server.address() as { port: number };
    await init({ rpcPort: port });
    const states = async () => (await check()).map(({ name, state }) => `${name} ${state}`);
    expect(await states()).toEqual(['settings ok', 'port p2p ok', 'port rpc bad']);
    const { running } = dataFolder(place().dataDir);
    writeFileSync(running, JSON.stringify({ url: '', p2p: [], pid: process.pid, startedMs: 0, peerId: '' }));
    expect(await states()).toEqual(['settings ok', 'ports ok']);
    rmSync(running);
    await new Promise((done) => server.close(done));
    expect(await states()).toEqual(['settings ok', 'port p2p ok', 'port rpc ok']);
    writeFileSync(dataFolder(place().dataDir).config, '{ "name": 1 }');
    expect(await states()).toEqual(['settings bad']);
  });

  it.each([
    ['{', 'or delete it'],
    ['{"added":["hub"],"bans":[]}', 'remove it from peers.json'],
  ])('reports the peers file %s, which stops a start', async (text, remedy) => {
    await init();
    writeFileSync(dataFolder(place().dataDir).peers, text);

    const findings = await checkStart(place(), checkFolder(place()));
    expect(findings.filter(({ state }) => state === 'bad')).toMatchObject([
      { remedy: expect.stringContaining(remedy) },
    ]);
  });

  it('finds programs in PATH and beside it', () => {
    const bin = join(dir, 'bin');
    mkdirSync(bin);
    writeFileSync(join(bin, 'mosquitto'), '');
    expect(findProgram(['firefox', 'mosquitto'], { PATH: `/none:${bin}` })).toBe(join(bin, 'mosquitto'));
    expect(findProgram(['mosquitto'], {}, [bin])).toBe(join(bin, 'mosquitto'));
    expect(findProgram(['mosquitto'], { PATH: '' })).toBeNull();
    const [browser] = checkPrograms({ dataDir: dir, env: { PATH: bin } });
    expect(browser).toMatchObject({ state: 'note', remedy: expect.stringContaining('SSH') });
  });
});
