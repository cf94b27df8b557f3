/** When the browser keeps, replaces and deletes the read key. */
import { afterEach, expect, it, vi } from 'vitest';

afterEach(() => {
  vi.unstubAllGlobals();
  vi.resetModules();
});

const refusal = (status, reason) => Response.json({ error: { data: { reason } } }, { status });

/** Opens a page whose browser holds the key "old". `sent` has the secret of each request for data. */
async function openPage(hash, answer, token = null) {
  const stored = new Map([
    ['wattmesh-read-key', 'old'],
    ['wattmesh-token', token],
  ]);
  const storage = {
    getItem: (name) => stored.get(name) ?? null,
    setItem: (name, value) => stored.set(name, value),
    removeItem: (name) => stored.delete(name),
  };
  const sent = [];
  const fetch = async (path, { headers, body }) => {
    if (path === '/link/key')
      return body === '"good"' ? Response.json({ key: 'new' }) : refusal(403, 'RPC_UNAUTHORISED');

    sent.push(headers['x-wattmesh-token']);
    return answer(sent.at(-1));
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

it.each([
  ['#token=good', 'valid', ['good'], false],
  ['#token=stale', 'valid', ['stale', 'valid'], true],
  ['#token=stale', 'stale', ['stale', 'old'], true],
  ['#token=stale', null, ['stale', 'old'], true],
  ['#token=', 'valid', ['valid'], true],
  ['#token=%E2%80%A6', 'valid', ['valid'], true],
  ['', 'stale', ['stale', 'old'], false],
])('after the link %j, a tab with the token %s sends %j', async (hash, token, sent, isRefused) => {
  const answer = (secret) => (secret === 'stale' ? refusal(403, 'RPC_UNAUTHORISED') : Response.json({}));

  expect(await openPage(hash, answer, token)).toEqual({ sent, key: 'old', isRefused });
});

it("does not blame the link when the node's restart ends its token", async () => {
  let isRestarted = false;
  await openPage('#token=good', () => (isRestarted ? refusal(403, 'RPC_UNAUTHORISED') : Response.json({})));
  const page = await import('./read-key.ts');

  isRestarted = true;
  await page.fetchWithSecret('/', {});
  expect([page.readSecret(), page.hasRefusedLink()]).toEqual([null, false]);
});
