/** "My home" on a phone, in a real browser, served in process from a planned chain. */

import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { documentOf, homeChain, INVOICED } from '../../node/daemon/api/testing/home-chain.ts';
import { createPassword } from '../../node/daemon/rpc/home/login.ts';
import { startHomeServer } from '../../node/daemon/rpc/home/server.ts';
import { PAGE_NAMES } from '../../node/daemon/rpc/page-names.ts';
import { findBrowser, launchBrowser, screenshot, seriousFindings, watch } from '../testing/browser.ts';
import { build, startDaemon, wattmesh } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';

const executable = findBrowser();
const PHONE = { width: 360, height: 740 };

/** Cheap for three hours of each day. */
const agent = {
  surplusWh: () => 0,
  prices: (step: number) => ({
    importMicroEurPerKwh: step % 24 >= 15 && step % 24 < 18 ? 200_000 : 300_000,
    exportMicroEurPerKwh: 100_000,
  }),
};

it("keeps a development node running when the page's port is taken, with that warning alone", async () => {
  await build();
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-home-port-'));
  onTestFinished(() => removeNetworkFolder(dir));
  const other = createServer().listen(0);
  onTestFinished(() => void other.close());
  await once(other, 'listening');

  const { port } = other.address() as AddressInfo;
  expect((await wattmesh('init', '--data-dir', dir)).code).toBe(0);
  expect((await wattmesh('member', 'phone', '--data-dir', dir, '--port', `${port}`)).code).toBe(0);
  const node = await startDaemon(dir);
  onTestFinished(async () => void (await node.stop()));

  const codes = async () => (await node.call('node_health')).warnings!.map(({ code }) => code);
  await expect.poll(codes, { timeout: 60_000 }).toEqual(['HOME_PAGE_LISTEN_FAILED']);
  expect((await (await fetch(`${node.url}/home.json`)).json()).tasks).not.toContain('offline');
});

describe.skipIf(executable === null)('"My home" on the home network', () => {
  let dir: string;
  let password: string;
  let server: Awaited<ReturnType<typeof startHomeServer>>;
  let browser: Browser;
  let page: Page;

  const text = async () => (await page.locator('body').innerText()).replace(/\s+/g, ' ');
  const logIn = async (typed: string) => {
    await page.getByLabel('Password').fill(typed);
    await page.getByRole('button', { name: 'Log in' }).click();
  };
  /** The paths that the page can fetch successfully with its current cookie. */
  const readable = () =>
    page.evaluate(
      async (paths) => {
        const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'prosumer_list' });
        const rpc = await fetch('/', {
          method: 'POST',
          headers: { 'content-type': 'application/json' },
          body,
        });
        const answers = [rpc, ...(await Promise.all(paths.map((path) => fetch(path))))];
        return answers.filter(({ ok }) => ok).map(({ url }) => new URL(url).pathname);
      },
      ['home.json', 'index.html', 'metrics', 'readyz', 'evcc/grid', 'lab', ...PAGE_NAMES].map(
        (name) => `/${name}`,
      ),
    );

  beforeAll(async () => {
    await build();
    dir = mkdtempSync(join(tmpdir(), 'wattmesh-home-'));
    password = createPassword(join(dir, 'password'));
    server = await startHomeServer({
      ...{ host: '127.0.0.1', port: 0, allowedHosts: [], nowMs: Date.now, log: () => {} },
      passwordPath: join(dir, 'password'),
      pagesDir: fileURLToPath(new URL('../../dist/dashboard', import.meta.url)),
      document: documentOf(homeChain(INVOICED), 0, { agent: agent as never }),
    });
    browser = await launchBrowser(executable!);
    page = await browser.newPage({ viewport: PHONE, locale: 'en-GB' });
    page.setDefaultTimeout(120_000);
  });

  afterAll(async () => {
    await browser?.close();
    await server?.stop();
    removeNetworkFolder(dir);
  });

  it('shows nothing without the login, and says that the connection is not encrypted', async () => {
    await page.goto(server.url);
    await logIn('aaaa-bbbb-cccc-dddd');
    await page.getByText('That password is wrong.').waitFor();
    expect(await text()).toContain('not encrypted');
    expect(await text()).not.toMatch(/\d/);
    expect(await readable()).toEqual([]);
    await screenshot(page, 'home-login');
  });

  it("shows the household's own figures after the login, and nothing of another", async () => {
    await logIn(password);
    await page.getByText('Saved in November').waitFor();
    for (const shown of [
      'Saved in November €0.70 Cost at grid prices €6.30 Cost with the community €5.60',
      'What I owe Still open from invoices €0.50 Cost since the last invoice €5.60',
      'From neighbours 7.0 kWh From the grid 14.0 kWh',
      'Monday 11:00–14:00 About €0.20 per kWh',
      'October 2027 Invoiced: €0.80',
      'Pay your last invoice',
    ]) {
      expect(await text()).toContain(shown);
    }
    expect(await readable()).toEqual(['/home.json']);
    const json = (path: string) => page.evaluate(async (url) => (await fetch(url)).text(), path);
    expect(await json('/home.json?member=p-0001&id=1')).toBe(await json('/home.json'));
    // The neighbour has earned 2.20.
    expect(await json('/home.json')).not.toMatch(/p-\d|2200000000/);
    expect(await page.evaluate('document.cookie')).toBe('');
  });

  it.each([
    ['de', 'Gespart im November 0,70 €'],
    ['it', 'Risparmio di novembre 0,70 €'],
    ['en', 'Saved in November €0.70'],
  ])('fits a phone in %s, without technical terms', async (language, saving) => {
    const seen = watch(page, server.url);
    await page.getByRole('combobox').selectOption(language);
    await page.reload();
    await page.locator(`html[lang="${language}"] .headline`).first().waitFor();
    expect(await text()).toContain(saving);
    expect(await text()).not.toMatch(/\b(blo[ck]+|step|hash|chain|ledger|node|undefined|NaN)|[0-9a-f]{8}/i);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(PHONE.width);
    if (language === 'en') expect(await seriousFindings(page)).toEqual([]);
    await screenshot(page, `home-${language}`);
    expect(seen).toEqual({ errors: [], foreign: [] });
    page.removeAllListeners();
  });

  it('shows a credit and a lost connection as such', async () => {
    const seller = await documentOf(homeChain(), 1, { network: { peers: () => [] } as never })();
    await page.route('**/home.json', (route) => route.fulfill({ json: { ...seller, isLoggedIn: true } }));
    await page.reload();
    await page.getByRole('heading', { name: 'In my favour' }).waitFor();

    expect(await text()).toContain('no connection to the community');
    expect(await text()).not.toMatch(/What I owe|nothing you need to do/);
    await page.unrouteAll();
  });

  it('says beside the button that a logout has failed', async () => {
    await page.route('**/logout', (route) => route.abort());
    await page.getByRole('button', { name: 'Log out' }).click();
    await page.locator('footer').getByRole('alert').getByText('You are still logged in').waitFor();
    await page.unrouteAll();
  });

  it('removes the figures at logout', async () => {
    await page.getByRole('button', { name: 'Log out' }).click();
    await page.getByLabel('Password').waitFor();
    expect(await text()).not.toMatch(/\d/);
    expect(await readable()).toEqual([]);
  });
});
