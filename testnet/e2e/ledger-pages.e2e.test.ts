/** Exploring the chain in a real browser: what a click opens is on the screen, and Back returns. */
import type { Browser, Locator, Page, Route } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { readRunningFile } from '../../node/inputs/config/running-file.ts';
import {
  findBrowser,
  launchBrowser,
  openPage,
  seriousFindings,
  type Watch,
  watch,
} from '../testing/browser.ts';
import { ask, sharedTestnet } from '../testing/testnet.ts';

const executable = findBrowser();
const WAIT_MS = 60_000;
const LAPTOP = { width: 1366, height: 768 };
const PHONE = { width: 360, height: 740 };

const poll = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: WAIT_MS });
const hasFocus = (element: Locator) => element.evaluate((found) => found.matches(':focus'));

/** Whether the element is in the window, with nothing in front of its middle. */
const isOnScreen = (element: Locator) =>
  element.evaluate((found) => {
    const { x, y, width, height } = found.getBoundingClientRect();
    return found.contains(found.ownerDocument.elementFromPoint(x + width / 2, y + height / 2));
  });

describe.skipIf(executable === null)('the Ledger in a browser', { timeout: 300_000 }, () => {
  const { dir, up, advanceUntil } = sharedTestnet();
  let browser: Browser;
  let page: Page;
  let seen: Watch;

  const urlOf = (name: string) => readRunningFile(nodeFolder(dir, name))!.url;
  const callNode = (name = 'n01') => callOf({ url: urlOf(name) });
  const open = (address: string) => openPage(page, urlOf('n01'), address);
  const readScroll = () => page.evaluate<number>('scrollY');
  const findHeading = (name: string) => page.getByRole('heading', { level: 1, name, exact: true });
  const findRows = () => page.getByRole('region', { name: 'Main chain blocks' }).locator('tbody tr');
  const readField = (name: string) => page.locator(`.fields dt:text-is("${name}") + dd`).innerText();

  async function expectOpened(title: string): Promise<void> {
    await poll(() => hasFocus(findHeading(title))).toBe(true);
    await poll(() => page.title()).toBe(`${title} · Wattmesh`);
    expect(await isOnScreen(findHeading(title))).toBe(true);
    expect(await readScroll()).toBe(0);
  }

  async function expectAccessible(): Promise<void> {
    expect(await seriousFindings(page)).toEqual([]);
    await page.setViewportSize(PHONE);
    await poll(() => page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(PHONE.width);
    await page.setViewportSize(LAPTOP);
  }

  /** An order that was filled, in a step that is settled. */
  async function findBilledOrder() {
    const call = callNode();
    const { items } = await call('market_listTrades', { kind: 'AUCTION', limit: 100 });
    const { settledSteps } = await call('community_getKpis');
    const trade = items.find(({ step }) => step < settledSteps);
    if (trade === undefined) return undefined;

    for (let height = trade.blockHeight; height > 0; height--) {
      const { transactions } = await call('chain_getBlock', { height, transactions: 'full' });
      const order = transactions.find(
        ({ kind, step, account }) => kind === 'order' && step === trade.step && account === trade.buyer,
      );
      if (order !== undefined) return { order, trade };
    }
  }

  beforeAll(async () => {
    await up();
    await advanceUntil('two pages of blocks', async () => (await callNode()('chain_getInfo')).height > 55);
    browser = await launchBrowser(executable!);
  }, 300_000);

  beforeEach(async () => {
    page = await browser.newPage({ viewport: LAPTOP });
    page.setDefaultTimeout(WAIT_MS);
    seen = watch(page, urlOf('n01'));
  });

  afterEach(async () => {
    await page.close();
    expect(seen.errors).toEqual([]);
  });

  afterAll(() => browser?.close(), 600_000);

  it("names the step of a block's trades, and shows what it did to each balance", async () => {
    const findTrade = async () =>
      (await callNode()('market_listTrades', { kind: 'GRID_BUY', limit: 1 })).items[0];
    await advanceUntil('a step is settled', findTrade);
    const { id, step, blockHash: hash } = await findTrade();
    const { balanceChanges } = await callNode()('chain_getBlock', { hash, balanceChanges: true });
    await open(`ledger?block=${hash}&page-trades=all&page-balance-changes=all`);

    const trade = page.getByRole('row').filter({ has: page.getByTitle(id) });
    expect(await trade.locator('[data-label="Step"]').innerText()).toBe(String(step));
    await page.getByText(`Step ${step} was settled`).waitFor();

    const changes = page.getByRole('region', { name: 'Balance changes' }).locator('tbody td:last-child');
    await poll(() => changes.count()).toBe(balanceChanges.length);
    for (const [i, shown] of (await changes.allInnerTexts()).entries())
      expect(Math.abs(Number(shown) - Number(balanceChanges[i].amountNanoEur) / 1e9)).toBeLessThan(0.0001);
    await expectAccessible();
  });

  it("leads from the Member page to the member's transactions, by kind and page", async () => {
    const list = (params) => callNode()('prosumer_listTransactions', { id: 'p-0001', limit: 25, ...params });
    await advanceUntil('there are two pages', async () => (await list({})).nextCursor !== null);
    const links = page.getByRole('region', { name: 'Transactions' }).locator('a:has(code)');
    const readIds = () => links.evaluateAll((found) => found.map((link) => link.getAttribute('title')));
    const listIds = async (params) => (await list(params)).items.map(({ id }) => id);

    await open('member?id=p-0001');
    await page.getByRole('link', { name: 'Transactions', exact: true }).click();
    await expectOpened('Transactions of n02 (p-0001)');
    await links.first().waitFor();
    await expectAccessible();

    await page.getByRole('button', { name: 'Older' }).click();
    await poll(readIds).toEqual(await listIds({ cursor: new URL(page.url()).searchParams.get('cursor') }));

    await page.getByLabel('Kind').selectOption('reading');
    await poll(async () => String(await readIds()) === String(await listIds({ kind: 'reading' }))).toBe(true);
    expect(page.url()).not.toContain('cursor');
  });

  it.each(['mouse', 'keyboard'])('opens a block from a scrolled list by %s, and returns', async (device) => {
    const activate = (control: Locator) => (device === 'mouse' ? control.click() : control.press('Enter'));
    await open('ledger');
    const older = page.getByRole('button', { name: 'Older' });
    await activate(older);
    const from = new URL(page.url()).searchParams.get('from');
    await poll(async () => (await findRows().locator('td').first().innerText()).replace(',', '')).toBe(from);
    expect(await hasFocus(older)).toBe(true);

    const rows = await findRows().allInnerTexts();
    const link = findRows().last().locator('a:has(code)');
    const block = await callNode()('chain_getBlock', { hash: (await link.getAttribute('title'))! });
    const { y } = (await link.boundingBox())!;
    const measureShift = async () => Math.abs((await link.boundingBox())!.y - y);
    expect(await readScroll()).toBeGreaterThan(400);
    if (device === 'mouse') await link.click();
    else {
      for (let presses = 0; presses < 5 && !(await hasFocus(link)); presses++)
        await page.keyboard.press('Shift+Tab');
      await page.keyboard.press('Enter');
    }

    await expectOpened(`Block ${block.height}`);
    expect(await findRows().count()).toBe(0);
    expect(await readField('Miner')).toContain(block.author);
    expect(await readField('Nonce')).toBe(block.nonce);
    expect(await readField('Target')).toBe(block.targetHex);
    expect(Date.parse(await readField('Date'))).toBe(block.timestampMs - (block.timestampMs % 1000));

    await page.goBack();
    await poll(() => findRows().allInnerTexts()).toEqual(rows);
    await poll(measureShift).toBeLessThan(2);
    await poll(() => hasFocus(link)).toBe(true);
    expect(await page.title()).toBe('Ledger · Wattmesh');

    // After a reload, no answer is cached, and the page grows while it loads.
    await page.reload();
    await poll(() => findRows().allInnerTexts()).toEqual(rows);
    await poll(measureShift).toBeLessThan(2);

    await activate(page.locator('nav a[href="/ledger"]'));
    await expectOpened('Ledger');
  });

  it('opens a block from the tree, walks to its neighbours, and copies its hash as over plain HTTP', async () => {
    await page.addInitScript('delete Navigator.prototype.clipboard');
    await open('ledger');
    // This one is past any race between miners, and stays in the tree for over twenty blocks.
    const height = (await callNode()('chain_getInfo')).height - 4;
    const { hash } = await callNode()('chain_getBlock', { height });
    await page.locator(`.tree a[href$="${hash}"]`).click();
    await expectOpened(`Block ${height}`);
    await expectAccessible();

    await page.getByRole('button', { name: 'Copy Hash' }).click();
    await page.getByText('Copied.').waitFor();
    await page.getByRole('searchbox').press('ControlOrMeta+v');
    expect(await page.getByRole('searchbox').inputValue()).toBe(hash);

    await page.getByRole('link', { name: 'Previous block' }).click();
    await expectOpened(`Block ${height - 1}`);
    await page.getByRole('link', { name: 'Next block' }).click();
    await expectOpened(`Block ${height}`);
  });

  it('keeps the range in the address, from page to page, and the focus in its field', async () => {
    const toStep = page.getByLabel('to', { exact: true });
    await open('member?steps=0-9');
    await toStep.fill('5');
    await page.waitForURL('**/member?steps=0-5');
    expect(await hasFocus(toStep)).toBe(true);
    await page.reload();
    expect(await toStep.inputValue()).toBe('5');

    await page.locator('nav a[href="/ledger"]').click();
    await page.getByRole('button', { name: 'Older' }).scrollIntoViewIfNeeded();
    expect(await readScroll()).toBeGreaterThan(0);
    await page.locator('nav a[href="/member"]').click();
    await expectOpened('Member');
    expect(await toStep.inputValue()).toBe('5');
  });

  it("leads from a shortened id to the order, to its step's lines, and back to a table's page", async () => {
    await advanceUntil('a billed order', async () => (await findBilledOrder()) !== undefined);
    const { order, trade } = (await findBilledOrder())!;
    await open(`ledger?tx=${order.id.slice(0, 8)}`);
    await expectOpened(`Transaction ${order.id.slice(0, 8)}`);
    await expectAccessible();

    await page.getByRole('link', { name: 'Open the statement' }).click();
    const statement = page.getByRole('region', { name: 'Statement' });
    await poll(() => isOnScreen(statement.locator('tbody tr').first())).toBe(true);
    const steps = await statement.locator('td:first-child').allInnerTexts();
    expect(new Set(steps)).toEqual(new Set([String(trade.step)]));

    // A party that mined the block also has a line for its share of the fee.
    await statement.locator(`a[title="${trade.id}"]`).first().click();
    await expectOpened(`Trade ${trade.id.slice(0, 8)}`);

    // Settled steps get no more lines, so their rows stay the same.
    let toStep = 0;
    await advanceUntil('two pages of lines', async () => {
      toStep = (await callNode()('community_getKpis')).settledSteps - 1;
      const { lines } = await callNode()('prosumer_getStatement', { id: trade.buyer, fromStep: 0, toStep });
      return lines.length > 25;
    });
    await open(`member?id=${trade.buyer}&steps=0-${toStep}`);
    await statement.getByLabel('Next rows').click();
    await statement.getByText('Rows 26 to').waitFor();
    const rows = await statement.locator('tbody tr').allInnerTexts();
    await statement.locator('a[href^="/ledger?block="]').last().click();
    await page.getByRole('button', { name: 'Copy Hash' }).waitFor();
    await page.goBack();
    await poll(() => statement.locator('tbody tr').allInnerTexts()).toEqual(rows);
  });

  it('opens each kind of address under its own title', async () => {
    const { hash } = await callNode()('chain_getBlock', { height: 3 });
    for (const [query, title, shown] of [
      ['block=0', 'Block 0', 'genesis block'],
      [`block=${hash.slice(0, 12)}`, 'Block 3', hash],
      ['block=999999', 'Block 999,999', 'has not reached this height'],
      ['find=nothing', 'Search for "nothing"', 'No results'],
      ['account=fund', 'Account of Community fund', 'Proof verified'],
      ['policy=now', 'Active policy', 'Proof verified'],
      ['settled=0&member=p-0001', 'Settlement of step 0 for n02 (p-0001)', 'Proof verified'],
    ]) {
      await open(`ledger?${query}`);
      await page.getByText(shown).waitFor();
      await poll(() => page.title()).toBe(`${title} · Wattmesh`);
    }
  });

  it('keeps the verdict of the last check when an earlier one is answered later', async () => {
    await open('ledger?account=fund');
    await page.getByText('Proof verified').waitFor();

    let held: Route | undefined;
    await page.route(`${urlOf('n01')}/`, async (route) => {
      if (held === undefined && route.request().postData()?.includes('chain_getProof')) held = route;
      else await route.continue();
    });
    await page.getByRole('button', { name: 'Verify in this browser' }).click();
    await poll(async () => held).toBeDefined();
    await page.getByRole('button', { name: 'Tamper and verify' }).click();
    await page.getByText('Proof rejected').waitFor();

    await held!.continue();
    await (await held!.request().response())!.finished();
    // Nothing shows when the page has dropped the answer.
    await page.waitForTimeout(2000);
    expect(await page.locator('[data-verdict]').getAttribute('data-verdict')).toBe('refused');
  });

  it('follows a block of a split from the other side to its deletion', async () => {
    const readTip = (name: string) => callNode(name)('chain_getInfo');
    await ask('testnet', 'partition', 'n02', '--dir', dir);
    const { height: forkHeight } = await readTip('n02');
    let lost: Awaited<ReturnType<typeof readTip>>;

    try {
      await advanceUntil('a block of n02, and a lead of the others', async () => {
        lost = await readTip('n02');
        return lost.height > forkHeight && (await readTip('n01')).height > lost.height + 2;
      });
      await open(`ledger?block=${lost.hash}`);
      await page.getByText('Open it on a node that has it').waitFor();
      await expectAccessible();

      const holder = page.locator('.detail').getByRole('link', { name: 'n02' });
      expect(await holder.getAttribute('href')).toBe(`${urlOf('n02')}/ledger?block=${lost.hash}`);
      await holder.click();
      await poll(() => readField('Miner')).toBe('n02 (p-0001)');
    } finally {
      await ask('testnet', 'heal', '--wait', '--dir', dir);
    }

    await advanceUntil('finality', async () => (await readTip('n02')).finalHeight > lost.height);
    await page.getByText('was dropped from the chain, and has been deleted').waitFor();

    await page.getByRole('link', { name: `Open the main chain's block ${lost.height}` }).click();
    const { hash } = await callNode()('chain_getBlock', { height: lost.height });
    await page.getByText(hash).waitFor();
  });
});
