/** When the browser keeps, replaces and deletes the read key. */
import { afterEach, expect, it, vi } from 'vitest';

afterEach(() => {
  vi.unstubAllGlobals();
  vi.resetModules();
});

const refusal = (status, reason) => Response.json({ error: { data: { reason } } }, { status });

/** Opens a page whose browser holds the key "old". `sent` has the secret of each request for data. */
async function openPage(hash, answer) {
  const stored = new Map([['wattmesh-read-key', 'old']]);
  const storage = {
    getItem: (name) => stored.get(name) ?? null,
    setItem: (name, value) => stored.set(name, value),
    removeItem: (name) => stored.delete(name),
  };
  const sent = [];
  const fetch = async (path, { headers, body }) => {
    if (path !== '/link/key') return answer(sent.push(headers['x-wattmesh-token']));
    return body === '"good"' ? Response.json({ key: 'new' }) : refusal(403, 'RPC_UNAUTHORISED');
  };
  const globals = {
    fetch,
    localStorage: storage,
    sessionStorage: storage,
    location: { hash, pathname: '/', search: '' },
    history: { replaceState() {} },
    addEventListener() {},
  };
  for (const [name, value] of Object.entries(globals)) vi.stubGlobal(name, value);

  const page = await import('./read-key.ts');
  page.loadSecrets();
  await page.fetchWithSecret('/', {});
  return { sent, key: stored.get('wattmesh-read-key'), isRefused: page.hasRefusedLink() };
}

it.each([
  ['#code=good', 'new', false],
  ['#key=good', 'new', false],
  ['#code=used', 'old', true],
  ['#key=wrong', 'old', true],
  ['', 'old', false],
])('after the link %j, keeps and sends the %s key', async (hash, key, isRefused) => {
  expect(await openPage(hash, () => Response.json({}))).toEqual({ sent: [key], key, isRefused });
});

it.each([
  ['a refused key', () => refusal(403, 'RPC_UNAUTHORISED'), undefined, ['old', undefined]],
  ['a foreign host', () => refusal(403, 'RPC_FORBIDDEN_HOST'), 'old', ['old']],
  ["a proxy's login page", () => new Response('Log in', { status: 401 }), 'old', ['old']],
])('deletes the key only if the node refuses it: %s', async (_, answer, key, sent) => {
  expect(await openPage('', answer)).toMatchObject({ key, sent });
});
