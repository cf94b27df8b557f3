import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { SAMPLE_READING } from '../../../daemon/rpc/schema/meters.ts';
import { METHODS } from '../../../daemon/rpc/schema/methods.ts';
import { startLine } from '../../../daemon/rpc/testing/line.ts';
import { startTestServer, type TestServer } from '../../../daemon/rpc/testing/server.ts';
import { main } from '../../main.ts';
import { meterPassword } from './password.ts';

let home: string;
let out = '';
let err = '';

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'wattmesh-meters-'));
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
    out += String(text);
    return true;
  });
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    err += String(text);
    return true;
  });
  [out, err] = ['', ''];
});

afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = undefined;
  rmSync(home, { recursive: true, force: true });
});

async function run(server: TestServer, ...argv: string[]): Promise<number> {
  await main(['meters', ...argv, '--rpc', server.url]);
  return Number(process.exitCode ?? 0);
}

describe('meters', () => {
  it('lists the meters of a node, as text and as JSON', async () => {
    const server = await startTestServer();
    expect(await run(server, 'list')).toBe(0);
    expect(out).toContain('mqtt://127.0.0.1:1883');
    expect(out).toContain('4512 stored, 3 duplicate, 1 malformed');
    expect(out).toMatch(/p-0003\s+wattmesh\s.*1843021\s+902114\s+-1320\s+7\s+yes/);
    out = '';
    expect(await run(server, 'list', '--json')).toBe(0);
    expect(JSON.parse(out)).toEqual(METHODS.meters_list.example().result);
  });

  it('watches readings until the node stops', async () => {
    const server = await startTestServer();
    const watching = run(server, 'watch', '--json', '--meter', 'p-0003');
    while (!out.includes('\n')) {
      server.server.emit('meter', { ...SAMPLE_READING, meterId: 'p-0004' });
      server.server.emit('meter', SAMPLE_READING);
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
    await server.server.stop();
    expect(await watching).toBe(3);
    const lines = out.trim().split('\n');
    for (const line of lines) expect(JSON.parse(line)).toEqual(SAMPLE_READING);
    expect(err).toContain('NODE_UNREACHABLE');
  });

  it('says that its line is lost', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    const server = await startTestServer({ limits: { heartbeatMs: 1e9 } });
    const line = await startLine(server.port);
    const watching = run({ ...server, url: line.url }, 'watch');
    await expect.poll(() => server.server.emit('meter', SAMPLE_READING) ?? out).toContain('p-0003');

    line.silence();
    await vi.advanceTimersByTimeAsync(100_000);
    expect(await watching).toBe(3);
    expect(err).toContain(`lost the connection to ${line.url}: it has not answered for a minute`);
  });

  it.each([
    ['main', { metering: { meters: [{ id: 'main' }] } }, /^$/],
    ['reader', { metering: {} }, /^$/],
    ['p-0003', { member: 3, metering: {} }, /^$/],
    ['mian', { metering: { meters: [{ id: 'main' }] } }, /"mian" is not configured.*"main"/],
    ['p-0004', { member: 3, metering: {} }, /"p-0004" is not configured.*"p-0003"/],
    ['p-0003', { metering: {} }, /only if .* admitted as p-0003/],
    ['main', { metering: null }, /runs no built-in broker/],
    ['reader', { metering: { broker: 'mqtt://127.0.0.1' } }, /runs no built-in broker/],
    ['main', { metering: 1 }, /cannot check/],
  ])('says whether %s can log in with %j', async (user, config, note) => {
    const keys = { peer: 'aa'.repeat(32), account: null, meter: null, oracle: null, regulator: null };
    writeFileSync(join(home, 'keys.json'), JSON.stringify(keys), { mode: 0o600 });
    const base = {
      name: 'home',
      roles: [],
      member: null,
      p2p: { port: 0 },
      rpc: { port: 0 },
      mining: {},
      feeds: { seed: '1' },
      log: {},
    };
    writeFileSync(join(home, 'node.json'), JSON.stringify({ ...base, ...config }));
    await main(['meters', 'password', user, '--data-dir', home]);
    expect(out).toMatch(/^[0-9a-f]{64}\n$/);
    expect(err).toMatch(note);
    expect(process.exitCode ?? 0).toBe(0);
  });

  it("prints the password derived from a node's keys", async () => {
    const keys = {
      peer: 'aa'.repeat(32),
      account: null,
      meter: 'bb'.repeat(32),
      oracle: null,
      regulator: null,
    };
    writeFileSync(join(home, 'keys.json'), JSON.stringify(keys), { mode: 0o600 });
    const place = { dataDir: home, passwordFile: undefined };
    const password = await meterPassword('p-0003', place);
    expect(password).toMatch(/^[0-9a-f]{64}$/);
    await main(['meters', 'password', 'p-0003', '--data-dir', home]);
    expect(out).toBe(`${password}\n`);
    await main(['meters', 'password', 'p-0003', '--short', '--data-dir', home]);
    expect(out).toBe(`${password}\n${password.slice(0, 16)}\n`);
    expect(await meterPassword('reader', place)).not.toBe(password);
    writeFileSync(join(home, 'keys.json'), JSON.stringify({ ...keys, meter: null }));
    expect(await meterPassword('p-0003', place)).not.toBe(password);
    await expect(meterPassword('a b', place)).rejects.toThrow(/invalid meter ID/);
    await expect(meterPassword('p-0003', { ...place, dataDir: join(home, 'none') })).rejects.toThrow(
      /file not found/,
    );
  });
});
