/** Nodes that run without a launcher: `start --detach`, `stop`, kept ports, `log-level` and `--wait`. */
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { clientOf } from '../../node/daemon/rpc/client-pool.ts';
import { readRunningFile } from '../../node/inputs/config/running-file.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { build, launchWattmesh, wattmesh } from '../testing/daemon.ts';

const LIMIT = { timeout: 240_000 };
const dir = mkdtempSync(join(tmpdir(), 'wattmesh-by-hand-'));
const at = (name: string) => join(dir, name);

const attempt = (name: string, ...words: string[]) => wattmesh(...words, '--data-dir', at(name));

async function run(name: string, ...words: string[]) {
  const result = await attempt(name, ...words);
  expect(result.code, result.err).toBe(0);
  return result;
}

const ask = async (name: string, ...words: string[]) => JSON.parse((await run(name, ...words, '--json')).out);
const start = (name: string, ...words: string[]) => run(name, 'start', '--detach', ...words);

function readAddresses(name: string) {
  const { url, p2p } = readRunningFile(at(name));
  return { url, p2p };
}

beforeAll(build, LIMIT.timeout);
afterAll(async () => {
  for (const name of readdirSync(dir)) if (existsSync(at(`${name}/node.json`))) await attempt(name, 'stop');
  rmSync(dir, { recursive: true });
}, LIMIT.timeout);

it('reconnects a full and a light node at their old addresses, the seed starting last', LIMIT, async () => {
  const light = ['--set', 'roles=["prosumer","light"]'];
  await run('a', 'init');
  await start('a');
  await run('b', 'init', '--join', at('a'), '--dev');
  await start('b', ...light);
  const before = ['a', 'b'].map(readAddresses);

  await run('a', 'stop');
  await run('b', 'stop');
  await start('b', ...light);
  await start('a');

  expect(['a', 'b'].map(readAddresses)).toEqual(before);
  await until('they meet', async () => (await ask('b', 'peers')).length === 1);
});

it("fails a second start with that start's error, and leaves the first running", LIMIT, async () => {
  const { code, out, err } = await attempt('a', 'start', '--detach');

  expect([code, out, err]).toEqual([1, '', expect.stringContaining('STORE_LOCKED')]);
  expect((await run('a', 'status')).err).not.toContain('waiting');
});

it.each(['b', 'a'])('logs arrivals on %s once the level is debug', LIMIT, async (name) => {
  const readArrivals = async () =>
    (await run(name, 'logs', '--grep', 'DEBUG (block|transaction) received')).out;
  expect(await readArrivals()).toBe('');

  const call = clientOf({ url: readAddresses(name).url }).call('node_logLevel', { level: 'debug' });
  await expect(call).rejects.toMatchObject({ code: 'RPC_UNAUTHORISED' });

  expect(await ask(name, 'log-level', 'debug')).toEqual({ level: 'debug', configured: 'info' });
  if (name === 'a') await run('b', 'member', 'register', '--wait');
  await until('an arrival is logged', async () => (await readArrivals()) !== '');
});

it('takes another port while its own is taken, and returns to it', LIMIT, async () => {
  const { url } = readAddresses('b');
  await run('b', 'stop');
  const squatter = createServer().listen(Number(new URL(url).port), '127.0.0.1');
  await once(squatter, 'listening');

  expect((await start('b')).err).toContain('PORT_CHANGED');
  expect(readAddresses('b').url).not.toBe(url);

  await once(squatter.close(), 'close');
  await run('b', 'stop');
  expect((await start('b')).err).not.toContain('PORT_CHANGED');
  expect(readAddresses('b').url).toBe(url);
  await run('b', 'stop');
});

it('lets a command wait for a start from its first line on, but not for a killed one', LIMIT, async () => {
  const first = launchWattmesh('start', '--data-dir', at('b'));
  await once(first.child.stderr, 'data');
  expect(await ask('b', 'log-level')).toEqual({ level: 'info', configured: 'info' });
  await run('b', 'stop');
  expect(await first.exit).toBe(0);

  const second = launchWattmesh('start', '--data-dir', at('b'));
  await once(second.child.stderr, 'data');
  second.child.kill('SIGKILL');
  await second.exit;
  expect(await attempt('b', 'status')).toMatchObject({ code: 3, err: expect.stringMatching(/^error: /) });
});

it('stops a node whose detached daemon is still loading', LIMIT, async () => {
  // The daemon loads only once `stop` has asked for it.
  const hook = `import { existsSync, writeFileSync } from 'node:fs';
    import { setTimeout } from 'node:timers/promises';
    if (process.argv.includes('--detached') && !existsSync(${JSON.stringify(at('loading'))})) {
      writeFileSync(${JSON.stringify(at('loading'))}, '');
      while (!existsSync(${JSON.stringify(at('b/stop-request'))})) await setTimeout(20);
    }`;
  writeFileSync(at('hook.mjs'), hook);
  vi.stubEnv('NODE_OPTIONS', `--import ${pathToFileURL(at('hook.mjs'))}`);
  const starting = launchWattmesh('start', '--detach', '--data-dir', at('b'));
  vi.unstubAllEnvs();
  await until('the daemon exists', () => existsSync(at('loading')));

  expect((await run('b', 'stop')).out).toContain('Stopped');
  await starting.exit;
  expect(await attempt('b', 'status')).toMatchObject({ code: 3 });
});

it('detaches and stops an applicant, and waits for its registration and admission', LIMIT, async () => {
  await run('a', 'stop');
  await start('a', '--set', 'p2p.membersOnly=true');
  await run('c', 'init', '--join', at('a'), '--dev');
  writeFileSync(at('password'), 'correct horse');
  await run('c', 'key', 'encrypt', '--kdf', 'pbkdf2', '--new-password-file', at('password'));
  expect((await attempt('c', 'start', '--detach')).err).toContain('KEYS_PASSWORD_MISSING');

  const settings = ['--password-file', at('password'), '--set', 'metering.port=0'];
  expect((await start('c', ...settings)).err).toContain('waiting for admission');
  expect((await attempt('c', 'start', '--detach', ...settings)).err).toContain('STORE_LOCKED');
  expect((await attempt('c', 'status')).err).toMatch(/^error: .* must be admitted/);
  expect((await run('c', 'stop')).out).toContain('Stopped');

  process.env.WATTMESH_KEYS_PASSWORD_FILE = at('password');
  const { registration } = await ask('c', 'member', 'register', '--wait').finally(() => {
    delete process.env.WATTMESH_KEYS_PASSWORD_FILE;
  });
  expect(await ask('a', 'regulator', 'admit', registration, '--wait')).toMatchObject({ member: 'p-0001' });

  await start('c', ...settings);
  expect(await ask('c', 'log-level', 'warn')).toMatchObject({ level: 'warn' });
});
