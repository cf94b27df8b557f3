import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { PAGE_NAMES } from './page-names.ts';
import { http, startTestServer } from './testing/server.ts';

const folders: string[] = [];
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true });
});

function pagesFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'wattmesh-pages-'));
  folders.push(folder);
  mkdirSync(join(folder, 'assets'));
  writeFileSync(join(folder, 'index.html'), '<!doctype html><title>pages</title>');
  writeFileSync(join(folder, 'assets/main-12.js'), 'console.log(1)');
  writeFileSync(join(folder, 'secret.key'), 'no type that is served');
  return folder;
}

describe('pages', () => {
  it('serves the one page at the root and at the address of each page, under strict headers', async () => {
    const { url } = await startTestServer({ pagesDir: pagesFolder() });
    for (const path of ['/', ...PAGE_NAMES.map((name) => `/${name}?step=3`)]) {
      const answer = await http(`${url}${path}`);
      expect(answer.status, path).toBe(200);
      expect(answer.text, path).toContain('<title>pages</title>');
      expect(answer.headers['content-security-policy']).toContain("script-src 'self'");
      expect(answer.headers['content-security-policy']).not.toContain('unsafe');
      expect(answer.headers['x-frame-options']).toBe('DENY');
    }
  });

  it('opens on "My home" once the node has a member', async () => {
    const pagesDir = pagesFolder();
    writeFileSync(join(pagesDir, 'home.html'), 'my home');
    let hasMember = false;
    const document = async () => ({ currency: 'CHF' }) as never;
    const { url } = await startTestServer({ pagesDir, home: { hasMember: () => hasMember, document } });
    const texts = () =>
      Promise.all(['/', '/home', '/live'].map(async (path) => (await http(url + path)).text));
    expect((await texts()).map((text) => text === 'my home')).toEqual([false, true, false]);
    hasMember = true;
    expect((await texts()).map((text) => text === 'my home')).toEqual([true, true, false]);
    expect((await http(`${url}/home.json`)).text).toBe('{"currency":"CHF"}');
  });

  it('leaves prices from a private tariff out of "My home" without the token', async () => {
    const home = { hasMember: () => true, document: async () => ({ prices: [1] }) as never };
    const { url, token } = await startTestServer({ home, hasPrivateRates: true });
    expect((await http(`${url}/home.json`)).text).toBe('{"prices":"private"}');
    const headers = { 'x-wattmesh-token': token };
    expect((await http(`${url}/home.json`, { headers })).text).toBe('{"prices":[1]}');
  });

  it('marks only files with a hash in their name as immutable', async () => {
    const { url } = await startTestServer({ pagesDir: pagesFolder() });
    const script = await http(`${url}/assets/main-12.js`);
    expect(script.headers['cache-control']).toContain('immutable');
    expect(script.headers['content-type']).toContain('text/javascript');
    const page = await http(`${url}/`);
    expect(page.headers['cache-control']).toBe('no-cache');
    const etag = String(page.headers.etag);
    expect((await http(`${url}/`, { headers: { 'if-none-match': etag } })).status).toBe(304);
    expect((await http(`${url}/`, { headers: { 'if-none-match': '"other"' } })).status).toBe(200);
  });

  it('compresses for clients that accept it', async () => {
    const { url } = await startTestServer({ pagesDir: pagesFolder() });
    const response = await fetch(`${url}/assets/main-12.js`, { headers: { 'accept-encoding': 'gzip' } });
    expect(response.headers.get('content-encoding')).toBe('gzip');
    expect(await response.text()).toBe('console.log(1)');
  });

  it('serves nothing outside the folder, of another type, or of another name', async () => {
    const { url } = await startTestServer({ pagesDir: pagesFolder() });
    for (const path of [
      '/secret.key',
      '/assets/../secret.key',
      '/assets/%2e%2e/secret.key',
      '/assets/no.js',
      '/etc',
    ]) {
      expect((await http(`${url}${path}`)).status, path).toBe(404);
    }
  });

  it('is refused to a foreign host, like every response', async () => {
    const { url } = await startTestServer({ pagesDir: pagesFolder() });
    expect((await http(`${url}/`, { headers: { host: 'evil.example' } })).status).toBe(403);
  });

  it('does not shadow JSON-RPC and health routes', async () => {
    const { url } = await startTestServer({ pagesDir: pagesFolder() });
    expect((await http(`${url}/healthz`)).status).toBe(200);
    const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'node_health' });
    const answer = await http(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
    expect(JSON.parse(answer.text)).toHaveProperty('result');
  });
});
