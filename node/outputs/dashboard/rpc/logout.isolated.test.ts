/** Logging out in one tab ends the token in all of them. */
import { afterEach, expect, it, vi } from 'vitest';

afterEach(() => vi.unstubAllGlobals());

function createStorage() {
  const stored = new Map();
  return {
    getItem: (name) => stored.get(name) ?? null,
    setItem: (name, value) => stored.set(name, value),
    removeItem: (name) => stored.delete(name),
  };
}

/** Loads a page. `enter` makes it the running one, and `hear` also tells it that another tab has written. */
async function openTab(localStorage, { sessionStorage = createStorage(), hash = '' } = {}) {
  const listeners = {};
  const globals = {
    localStorage,
    sessionStorage,
    location: { hash, pathname: '/', search: '' },
    history: { replaceState() {} },
    addEventListener: (name, listener) => Object.assign(listeners, { [name]: listener }),
  };
  const enter = () => {
    for (const [name, value] of Object.entries(globals)) vi.stubGlobal(name, value);
  };

  enter();
  vi.resetModules();
  const page = await import('./read-key.ts');
  page.loadSecrets();

  const hear = () => {
    enter();
    listeners.storage({});
    return page.readSecret();
  };
  return { ...page, sessionStorage, hear };
}

it('ends the token of an open tab and of a restored one, but not of a later one', async () => {
  const shared = createStorage();
  const open = await openTab(shared, { hash: '#token=first' });
  const closed = await openTab(shared, { hash: '#token=second' });
  expect(open.hear()).toBe('first');

  (await openTab(shared)).forgetReadKey();

  expect(open.hear()).toBeNull();
  expect((await openTab(shared, { sessionStorage: closed.sessionStorage })).readSecret()).toBeNull();

  const later = await openTab(shared, { hash: '#token=third' });
  expect(later.hear()).toBe('third');
  expect((await openTab(shared, { sessionStorage: later.sessionStorage })).readSecret()).toBe('third');
});
