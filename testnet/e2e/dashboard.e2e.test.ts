/** Every page of the dashboard in a real browser, against the shared testnet. */
import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { PAGE_NAMES, type PageName } from '../../node/daemon/rpc/page-names.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { readRunningFile, readToken } from '../../node/inputs/config/running-file.ts';
import { COLOURS } from '../../node/outputs/charts/palette.ts';
import type { HealOutcome } from '../chaos/heal-outcome.ts';
import { addNode } from '../launcher/members.ts';
import { findTestnet } from '../launcher/state.ts';
import {
  findBrowser,
  launchBrowser,
  openPage,
  screenshot,
  seriousFindings,
  timeLabels,
  watch,
  zoomIn,
} from '../testing/browser.ts';
import { wattmesh } from '../testing/daemon.ts';
import { ask, sharedTestnet } from '../testing/testnet.ts';

const executable = findBrowser();
if (executable === null) {
  console.warn('no browser found: the dashboard is not looked at; install chromium or set WATTMESH_BROWSER');
}

const MAX_FIRST_SCRIPT_BYTES = 150_000;
const WAIT_MS = 120_000;

const OUTCOME = [
  'dt:text-is("Metered saving")',
  'dt:text("Shared energy")',
  'dt:text("worse off")',
  '.day-bars',
];
/** A Playwright selector that each page must match, besides its table or chart. */
const SHOWS: Record<PageName, readonly string[]> = {
  live: [
    ...OUTCOME,
    '.legend :text("Own solar and battery")',
    'dt:text("Local share")',
    '.ring .newest',
    '.sankey .flow',
    '.phase .delivery',
    'dt:text("Next price")',
    'dt:text("Books")',
    'p:text("traded in advance +")',
    'footer li a',
  ],
  billing: ['dt:text("Due from members")', 'td a[href^="/billing?month="]'],
  prices: [
    '.plot path[fill-opacity="0.18"]',
    'h2:text("Cheapest hours ahead")',
    'td:text("reference price")',
    'h2:text("Forecast accuracy")',
  ],
  market: [
    `.plot path:is([stroke="${COLOURS.load}"], [stroke="${COLOURS.solar}"])`,
    'meter',
    'strong:text("active")',
    'h2:text("Negotiated trades")',
    'h2:text("Negotiations")',
  ],
  ledger: ['.tree circle', 'h2:text("Reorganisations")', 'h2:text("Main chain blocks")', 'h2:text("Tamper")'],
  map: ['.map .area.used', '.map .sun', 'h2:text("Energy between")'],
  network: [
    '.peers circle',
    '[data-state="up"]',
    'button:text("Split in halves")',
    '.branch .block.final',
    '[aria-label="Block propagation and traffic"] td:text-matches("[0-9] m?s$")',
    'td:text("Broker")',
    'td:text("Oracles and feeds")',
    'td meter',
  ],
  member: [
    ...OUTCOME,
    '.day-line',
    '[data-reading]',
    'figcaption:text("Values settled on the chain")',
    'h2:text("Household")',
    'h2:text("Statement")',
    'h2:text("Agent decisions")',
  ],
  regulator: [
    'p:text("Netting uses the dynamic key")',
    'dt:text("Community fund")',
    'h2:text("Counters")',
    'h2:text("Actions")',
    'button:text("Replay")',
  ],
};
const DESK = { width: 1280, height: 900 };
const PHONE = { width: 360, height: 740 };

/** Tables whose last columns are cut off. */
function cutTables(page: Page): Promise<string[]> {
  return page
    .locator('main .scroll')
    .evaluateAll((found) =>
      found.filter((table) => table.scrollWidth > table.clientWidth).map((table) => table.ariaLabel ?? ''),
    );
}

/** Hashes in tables that take more than one line. */
function wrappedHashes(page: Page): Promise<string[]> {
  return page
    .locator('main td code')
    .evaluateAll((found) =>
      found.filter((code) => code.getClientRects().length > 1).map((code) => code.textContent),
    );
}

/** Heights missing from the block strip, between its lowest and highest block. */
async function missingInStrip(page: Page): Promise<number[]> {
  const heights = (await page.locator('.strip-block:not(.orphaned) b').allTextContents()).map(Number);
  const lowest = Math.min(...heights);
  const all = Array.from({ length: Math.max(...heights) - lowest }, (_, i) => lowest + i);
  return all.filter((height) => !heights.includes(height));
}

describe.skipIf(executable === null)('the dashboard in a browser', { timeout: 600_000 }, () => {
  const { dir, up, advanceUntil } = sharedTestnet();
  let browser: Browser;
  let origin: string;
  let page: Page;

  const running = (name: string) => readRunningFile(nodeFolder(dir, name))!;
  const token = (name: string) => readToken(nodeFolder(dir, name))!;
  const giveToken = (to: Page, text: string) => to.getByLabel('RPC token').fill(text);

  beforeAll(async () => {
    await up();
    origin = running('n01').url;
    browser = await launchBrowser(executable!);
    page = await browser.newPage({ viewport: DESK });
    page.setDefaultTimeout(WAIT_MS);
  }, 300_000);

  afterAll(() => browser?.close(), 600_000);

  it('serves a page that forbids framing and runs only its own scripts', async () => {
    const headers = (await fetch(`${origin}/live`)).headers;
    expect(headers.get('content-security-policy')).toContain("frame-ancestors 'none'");
    expect(readFileSync(new URL('../../dist/dashboard/index.html', import.meta.url), 'utf8')).not.toMatch(
      /<script(?![^>]*src=)/,
    );
  });

  it('loads at most 150 kB of compressed script for the first page', async () => {
    const scripts: Promise<Buffer>[] = [];
    page.on('response', (response) => {
      if (response.url().endsWith('.js')) scripts.push(response.body());
    });
    await openPage(page, origin, 'live');
    const bytes = (await Promise.all(scripts)).reduce((sum, body) => sum + gzipSync(body).length, 0);
    expect(scripts.length).toBeGreaterThan(0);
    expect(bytes).toBeLessThanOrEqual(MAX_FIRST_SCRIPT_BYTES);
    page.removeAllListeners('response');
  });

  it('searches for blocks, reports failed searches, and navigates by keyboard', async () => {
    await page.keyboard.press('/');
    await page.keyboard.type('1');
    await page.keyboard.press('Enter');
    const { hash } = await callOf({ url: origin })('chain_getBlock', { height: 1 });
    await page.waitForURL(`**/ledger?block=${hash}`);
    await page.getByRole('searchbox').fill('no such thing');
    await page.keyboard.press('Enter');
    await page.getByRole('alert').waitFor();
    await page.getByRole('searchbox').blur();
    await page.keyboard.press('g');
    await page.keyboard.press('6');
    await page.waitForURL('**/network');
  });

  it('pauses and resumes a process, and shows a killed one going down and recovering', async () => {
    const press = async (name: string, condition: string) => {
      await page.locator('.node-actions').getByRole('button', { name }).click();
      await page.getByRole('button', { name: `n05: ${condition}` }).waitFor();
    };
    await giveToken(page, token('n01'));
    await page.getByRole('button', { name: 'n05: up' }).click();

    await press('Pause', 'paused');
    await press('Resume', 'up');
    await press('Kill', 'down');
    await press('Start', 'up');
    await page.locator('.action-line .answered').waitFor();
  });

  it('reports a lost connection, and reconnects when the node restarts with a new token', async () => {
    await page.locator('nav a[href="/live"]').click();
    await page.locator('.light.open').waitFor();
    expect((await wattmesh('testnet', 'kill', 'n01', '--dir', dir)).code).toBe(0);
    await page.locator('.light.lost').waitFor();
    const other = page.getByRole('alert').getByRole('link', { name: 'n02' });
    expect(await other.getAttribute('href')).toBe(`${running('n02').url}/live`);
    expect(await page.locator('main h1').isVisible()).toBe(false);

    expect((await wattmesh('testnet', 'start', 'n01', '--dir', dir)).code).toBe(0);
    await page.locator('.light.open').waitFor();
    const height = page.locator('.node-state a');
    const before = await height.textContent();
    await expect.poll(() => height.textContent(), { timeout: WAIT_MS }).not.toBe(before);
    // Blocks mined while the page was disconnected appear too.
    await expect.poll(() => missingInStrip(page), { timeout: WAIT_MS }).toEqual([]);
    await page.getByPlaceholder('Token refused').waitFor();
    // Leave the page, which would keep polling every node during later tests.
    await page.goto('about:blank');
  });

  it('admits a household that applies on its page once the regulator approves', async () => {
    // `testnet add --member` would also send the registration.
    await addNode(findTestnet(dir), { hasHome: true });
    await ask('testnet', 'start', 'x01', '--dir', dir);
    const { url } = running('x01');
    const asking = await browser.newPage({ viewport: DESK });
    asking.setDefaultTimeout(WAIT_MS);
    await openPage(asking, url, 'member');
    await giveToken(asking, token('x01'));
    await asking.getByRole('button', { name: 'Request membership' }).click();
    await asking.getByText(/^Registration (submitted|confirmed)/).waitFor();
    await openPage(asking, running('n12').url, 'regulator');
    await giveToken(asking, token('n12'));
    await asking.getByRole('button', { name: 'Admit' }).click();
    await asking.getByRole('button', { name: 'Admit this household' }).click();
    await asking.getByText(/^Signed: /).waitFor();
    await asking.close();
    const call = callOf({ url, token: token('x01') });
    await advanceUntil('its membership', async () => (await call('member_status')).status === 'admitted');
    await ask('testnet', 'rm', 'x01', '--dir', dir);
  });

  it('lets the regulator sign only a policy that was simulated', async () => {
    const call = callOf({ url: origin });
    await advanceUntil('a settled step', async () => (await call('community_getKpis')).settledSteps > 1);
    await openPage(page, running('n12').url, 'regulator');
    const propose = page.getByRole('button', { name: 'Sign and propose' });
    await giveToken(page, token('n12'));
    await page.getByRole('combobox', { name: 'Objective' }).selectOption('maximum-chaos');
    expect(await propose.isDisabled()).toBe(true);
    await page.getByRole('button', { name: 'Replay' }).click();
    await page.getByText('Steps replayed').waitFor();
    expect(await propose.isDisabled()).toBe(false);
    await page.getByRole('combobox', { name: 'Objective' }).selectOption('maximise-renewables');
    expect(await propose.isDisabled()).toBe(true);
  });

  it.each(PAGE_NAMES)(
    'shows %s with data on a screen and a phone, without errors, foreign requests or serious findings',
    async (name) => {
      // The previous page, possibly of another node, would keep polling while this one loads.
      await page.goto('about:blank');
      const seen = watch(page, origin);
      await page.emulateMedia({ colorScheme: 'light' });
      await openPage(page, origin, name);
      expect(await page.locator('nav.pages a[href]:not([href="/home"])').count()).toBe(PAGE_NAMES.length);
      expect(await page.locator(`nav a[href="/${name}"]`).getAttribute('aria-current')).toBe('page');
      for (const what of SHOWS[name]) await page.locator(what).first().waitFor({ state: 'attached' });
      expect(await seriousFindings(page)).toEqual([]);
      expect(await cutTables(page)).toEqual([]);
      expect(await wrappedHashes(page)).toEqual([]);
      await screenshot(page, name);
      await page.emulateMedia({ colorScheme: 'dark' });
      await page.setViewportSize(PHONE);
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(PHONE.width);
      expect(await page.locator('nav.pages').evaluate((menu) => menu.scrollWidth)).toBeLessThanOrEqual(
        PHONE.width,
      );
      expect(await cutTables(page)).toEqual([]);
      expect(await seriousFindings(page)).toEqual([]);
      await page.setViewportSize(DESK);
      expect(seen).toEqual({ errors: [], foreign: [] });
      page.removeAllListeners();
    },
  );

  it('shows a whole chart and the nodes on the first screen of a laptop', async () => {
    await page.setViewportSize({ width: 1280, height: 720 });
    await openPage(page, origin, 'live');
    // Earlier tests killed nodes, whose warnings stand above the page.
    await page.locator('.day-bars').first().waitFor({ state: 'attached' });
    await page
      .locator('main > div > .notice')
      .evaluateAll((found) => found.map((notice) => notice.setAttribute('hidden', '')));

    const strip = (await page.locator('footer.strip').boundingBox())!;
    expect(strip.y + strip.height).toBeLessThanOrEqual((await page.locator('main').boundingBox())!.y);
    for (const picture of ['svg:has(.day-bars)', 'svg.ring']) {
      const { y, height } = (await page.locator(picture).boundingBox())!;
      expect(y + height).toBeLessThan(720);
    }
    await page.setViewportSize(DESK);
  });

  it('opens on "My home", which links to the technical pages and back', async () => {
    await page.goto(origin);
    await page.getByText('From neighbours').waitFor();
    await page.getByRole('link', { name: 'Technical pages' }).click();
    await page.locator('nav a[href="/home"]').click();
    await page.getByRole('heading', { name: 'My home' }).waitFor();
  });

  it('shows tooltips under the CSP and keeps the zoomed range while readings arrive', async () => {
    const seen = watch(page, origin);
    await openPage(page, origin, 'member');
    const plot = page.getByRole('img', { name: 'Power at the meter' }).locator('.plot');
    const nextReading = async () => {
      const reading = () => page.locator('[data-reading]').getAttribute('data-reading');
      await expect.poll(reading, { timeout: WAIT_MS }).not.toBe(await reading());
    };
    await plot.hover();
    await plot
      .locator('.chart-tooltip b', { hasText: /\d k?W/ })
      .first()
      .waitFor();
    await zoomIn(plot);
    await nextReading();
    const zoomed = await timeLabels(plot);
    expect(zoomed.length).toBeGreaterThan(1);
    for (let i = 0; i < 3; i++) await nextReading();
    expect(await timeLabels(plot)).toEqual(zoomed);
    await plot.dblclick();
    await expect.poll(() => timeLabels(plot), { timeout: WAIT_MS }).not.toEqual(zoomed);
    expect(seen).toEqual({ errors: [], foreign: [] });
    page.removeAllListeners();
  });

  it('draws netting and proves it in the browser', async () => {
    const call = callOf({ url: origin });
    const netted = async () =>
      (await call('prosumer_getStatement', { id: 'p-0002' })).lines.find(({ kind }) =>
        kind.startsWith('netting'),
      );
    await advanceUntil('netted energy', async () => (await netted()) !== undefined);
    const { step, receiptId } = (await netted())!;
    await openPage(page, origin, `live?step=${step}`);
    await page.locator('.sankey a[aria-label*="p-0002"][aria-label$="Netting"]').dispatchEvent('click');
    const text = await page.locator('[data-verdict="proven"]').textContent();
    expect(text).toContain(receiptId);
    expect(text).toMatch(/netted bought/i);
  });

  it('verifies proofs in the browser, and rejects one with a changed digit', async () => {
    const call = callOf({ url: origin });
    const contracts = async () => (await call('market_listTrades', { kind: 'P2P', limit: 1 })).items;
    await advanceUntil('a contract', async () => (await contracts()).length > 0);
    const { id, step, seller } = (await contracts())[0]!;
    await openPage(page, origin, `map?step=${step}`);
    await page.locator('th:text("Network fee")').waitFor();
    expect(await cutTables(page)).toEqual([]);
    const proven = page.locator('[data-verdict="proven"]');
    const { genesisRoot } = await call('chain_getProof', { tradeId: id });
    // A figure links to the proof of its value.
    for (const [name, figure] of [
      [`member?id=${seller}`, 'Balance'],
      ['regulator', 'Community fund'],
      ['regulator', 'Objective'],
    ] as const) {
      await openPage(page, origin, name);
      await page.locator(`.figure:has(dt:text-is("${figure}")) a`).click();
      await proven.waitFor();
      expect(await proven.textContent()).toContain(genesisRoot);
    }
    await openPage(page, origin, `ledger?trade=${id}`);
    await proven.waitFor();
    const text = await proven.textContent();
    for (const shown of [id, seller, 'ct/kWh', 'Negotiated trade']) expect(text).toContain(shown);
    await page.getByRole('button', { name: 'Tamper and verify' }).click();
    await page.locator('[data-verdict="refused"]').waitFor();
  });

  it('shows two groups and two branches during a split, and after healing one of each and the dropped blocks', async () => {
    const count = (selector: string) =>
      expect.poll(() => page.locator(selector).count(), { timeout: WAIT_MS });
    await page.setViewportSize({ width: 1280, height: 720 });
    await page.goto('about:blank');
    await openPage(page, origin, `network#token=${token('n01')}`);
    expect(page.url()).toBe(`${origin}/network`);

    try {
      await page.getByRole('button', { name: 'Split in halves' }).click();
      await page.locator('.action-line .answered').waitFor();
      await page.locator('nav a[href="/live"]').click();
      await page.locator('.faults').getByRole('link', { name: 'See the network' }).click();
      await page.getByRole('heading', { name: 'Network', exact: true }).waitFor();
      await page.getByText('Final on n01').waitFor();
      await count('.peers .group').toBe(2);
      await ask('testnet', 'advance', '--blocks', '5', '--dir', dir);
      // The first side's branch also holds the common blocks, which are grey.
      for (const tone of [1, 2])
        await count(`.followed.tone-${tone} > .block:not(.tone-5)`).toBeGreaterThan(3);
      await count('.branch.followed').toBe(2);
      await count('.peers .node.tone-2').toBe(6);

      const sides =
        /split in 2: n01, n03, n05, n07, n09, n11 at height \d+; n02, n04, n06, n08, n10, n12 at \d+/i;
      expect(await page.locator('.faults').textContent()).toMatch(sides);
      expect((await wattmesh('testnet', 'status', '--dir', dir)).out.split('\n')[0]).toMatch(sides);
      for (const picture of ['svg.peers', 'svg.branches']) {
        const { y, height } = (await page.locator(picture).boundingBox())!;
        expect(y + height).toBeLessThan(720);
      }
      expect(await seriousFindings(page)).toEqual([]);
      const { warnings = [] } = await callOf({ url: origin })('node_health');
      expect(warnings[0]?.code).toBe('NETWORK_SPLIT');

      // The losers' own records give the depth.
      const { outcome } = await ask<{ outcome: HealOutcome }>('testnet', 'heal', '--wait', '--dir', dir);
      const loser = outcome.sides.find(({ won }) => !won)!;
      const records = await Promise.all(
        loser.nodes.map((name) => callOf({ url: running(name).url })('chain_getReorgs')),
      );
      const depth = Math.max(
        ...records.flat().map((each) => (each.forkHeight === loser.keptHeight ? each.depth : 0)),
      );
      expect(depth).toBeGreaterThan(3);
      expect(outcome.sides.map(({ droppedBlocks }) => droppedBlocks).sort()).toEqual([0, depth]);

      await count('.peers .group').toBe(1);
      await count('.branch.followed').toBe(1);
      await count('.faults').toBe(0);
      await page.locator('.legend').getByText(`${depth} blocks dropped by`).first().waitFor();
    } finally {
      await wattmesh('testnet', 'heal', '--dir', dir);
      await page.goto('about:blank');
    }
  });
});
