/** Requests are injected: no socket is opened, and the addresses are only labels. */
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { SECRET_MODE } from '../../../platform/util/testing/platform.ts';
import type { HomeDocument } from './document.ts';
import { createPassword } from './login.ts';
import { createHomeApp } from './server.ts';

function setUp() {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-home-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const path = join(dir, 'home-password');
  const clock = { nowMs: 0 };
  const app = createHomeApp({
    ...{ host: '0.0.0.0', port: 0, allowedHosts: ['home.example'], passwordPath: path, pagesDir: null },
    document: async () => ({ currency: 'EUR' }) as HomeDocument,
    nowMs: () => clock.nowMs,
    log: () => {},
  });
  const logIn = (password: unknown, more = {}) =>
    app.inject({ method: 'POST', url: '/login', payload: { password }, ...more });
  const cookieFor = async (password: string) =>
    String((await logIn(password)).headers['set-cookie']).split(';')[0]!;
  const status = async (cookie: string, headers = {}, more = {}) =>
    (await app.inject({ url: '/home.json', headers: { cookie, ...headers }, ...more })).statusCode;
  return { app, path, clock, password: createPassword(path), logIn, cookieFor, status };
}

it('stores only a hash, and accepts the password regardless of case and separators', async () => {
  const { app, path, password, logIn } = setUp();
  expect(password).toMatch(/^(\w{4}-){3}\w{4}$/);
  expect(readFileSync(path, 'utf8')).toMatch(/^[0-9a-f]{64}\n$/);
  expect(statSync(path).mode & 0o777).toBe(SECRET_MODE);
  const { headers } = await logIn(` ${password.toUpperCase().replaceAll('-', ' ')}`);
  expect(headers['set-cookie']).toMatch(/; Max-Age=2592000; Path=\/; HttpOnly; SameSite=Strict$/);
  const proxied = await logIn(password, {
    headers: { host: 'home.example', origin: 'https://home.example' },
  });
  expect(proxied.headers['set-cookie']).toMatch(/; Secure$/);
  expect((await logIn(readFileSync(path, 'utf8'))).statusCode).toBe(401);
  for (const refused of [await logIn('wrong'), await app.inject({ url: '/home.json' })])
    expect([refused.statusCode, refused.headers['www-authenticate']]).toEqual([401, 'Bearer']);
  expect((await logIn(7)).statusCode).toBe(400);
});

it('ends a session at logout, after 30 days, and when the password is replaced or deleted', async () => {
  const { app, path, clock, password, cookieFor, status, logIn } = setUp();
  expect([await status(''), await status(`wattmesh_home=${'0'.repeat(64)}`)]).toEqual([401, 401]);
  const [first, second] = [await cookieFor(password), await cookieFor(password)];
  await app.inject({ method: 'POST', url: '/logout', payload: {}, headers: { cookie: first } });
  expect([await status(first), await status(`other=1; ${second}`)]).toEqual([401, 200]);
  clock.nowMs += 30 * 86_400_000;
  const third = await cookieFor(password);
  expect([await status(second), await status(third)]).toEqual([401, 200]);
  const fourth = await cookieFor(createPassword(path));
  expect([await status(third), await status(fourth)]).toEqual([401, 200]);
  rmSync(path);
  expect([await status(fourth), (await logIn('')).statusCode]).toEqual([401, 503]);
});

it('tells a phone whose session it does not know that its login has ended', async () => {
  const before = setUp();
  const cookie = await before.cookieFor(before.password);
  const { app } = setUp();
  const read = async (headers) => (await app.inject({ url: '/home.json', headers })).json();

  expect(await read({ cookie })).toEqual({ refused: 'login', hasEnded: true });
  expect(await read({})).toEqual({ refused: 'login' });
});

it('locks an address for five minutes after five wrong passwords', async () => {
  const { clock, password, logIn } = setUp();
  for (let i = 0; i < 5; i++) expect((await logIn('wrong')).statusCode).toBe(401);
  expect((await logIn(password)).statusCode).toBe(429);
  expect((await logIn(password, { remoteAddress: '192.168.1.9' })).statusCode).toBe(204);
  clock.nowMs += 299_999;
  expect((await logIn(password)).statusCode).toBe(429);
  clock.nowMs += 1;
  expect((await logIn(password)).statusCode).toBe(204);
});

it('ends a lockout with a new password, whose own guesses count from none', async () => {
  const { path, logIn } = setUp();
  for (let i = 0; i < 5; i++) await logIn('wrong');

  const password = createPassword(path);
  expect((await logIn(password)).statusCode).toBe(204);
  for (let i = 0; i < 5; i++) expect((await logIn('wrong')).statusCode).toBe(401);
  expect((await logIn(password)).statusCode).toBe(429);
});

it('refuses a foreign Host, a foreign Origin, a form and a public client', async () => {
  const { password, cookieFor, status, logIn } = setUp();
  const cookie = await cookieFor(password);
  expect(await status(cookie, { host: '192.168.1.2:80' })).toBe(200);
  expect(await status(cookie, { host: 'other.example' })).toBe(403);
  expect(await status(cookie, { host: '192.168.1.2:8646', origin: 'http://192.168.1.2:8123' })).toBe(403);
  expect((await logIn(password, { headers: { 'content-type': 'text/plain' } })).statusCode).toBe(415);
  const from = (remoteAddress: string) => status(cookie, {}, { remoteAddress });
  for (const address of ['::ffff:10.0.0.5', 'fe80::1%eth0']) expect(await from(address)).toBe(200);
  for (const address of ['203.0.113.5', '::ffff:203.0.113.5', '2001:db8::1'])
    expect(await from(address)).toBe(403);
});

it('forgets wrong passwords after a login, and keeps the 32 newest sessions', async () => {
  const { clock, password, logIn, cookieFor, status } = setUp();
  const cookies = [];
  for (let i = 0; i < 4; i++) await logIn('wrong');
  for (let i = 0; i < 33; i++) cookies.push(await cookieFor(password));

  clock.nowMs += 30 * 86_400_000 - 1;
  expect([await status(cookies[0]), await status(cookies[1])]).toEqual([401, 200]);
});

it('names its cookie after the port, so that another node on this computer does not replace it', async () => {
  const { app, password } = setUp();
  const nameAt = async (host) => {
    const { headers } = await app.inject({
      method: 'POST',
      url: '/login',
      payload: { password },
      headers: { host },
    });
    return String(headers['set-cookie']).split('=')[0];
  };

  expect([await nameAt('192.168.1.2:8646'), await nameAt('192.168.1.2:8647')]).toEqual([
    'wattmesh_home_8646',
    'wattmesh_home_8647',
  ]);
});
