/** Back returns to the rows that were left, although the chain has moved on. The clock never stands here. */
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startTestnet, type Testnet } from '../kit/index.ts';
import { findBrowser, launchBrowser, openPage } from '../testing/browser.ts';
import { build } from '../testing/daemon.ts';

const executable = findBrowser();
const WAIT_MS = 60_000;

const poll = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: WAIT_MS });

describe.skipIf(executable === null)('Back on a moving chain', { timeout: 300_000 }, () => {
  let net: Testnet;
  let browser: Browser;
  let page: Page;

  const readInfo = () => net.node('n01').call('chain_getInfo');
  const open = (address: string) => openPage(page, net.node('n01').url, address);
  const findBlocks = () => page.getByRole('region', { name: 'Main chain blocks' }).locator('tbody tr');
  const readTop = async () => Number(await findBlocks().locator('td').first().innerText());

  /** Reads the rows and follows a link in one turn of the page, so that no block comes between. */
  const leave = (rows: Locator, link: string) =>
    rows.evaluateAll((found, selector) => {
      const texts = found.map((row) => row.textContent);
      document.querySelector(selector).click();
      return texts;
    }, link);

  /** Follows a link, and saves the last blocks that were shown. One may still arrive while another document loads. */
  const leaveBlocks = (link: string) =>
    findBlocks().evaluateAll(([{ parentElement: body }], selector) => {
      const save = () =>
        sessionStorage.setItem('left', JSON.stringify([...body.rows].map((row) => row.textContent)));
      save();
      addEventListener('pagehide', save);
      document.querySelector(selector).click();
    }, link);

  beforeAll(async () => {
    await build();
    net = await startTestnet({ miners: 1, prosumers: 1, warmUpDays: 0, realTime: true, seed: 16506 });
    browser = await launchBrowser(executable!);
    page = await browser.newPage({ viewport: { width: 1366, height: 768 } });
    page.setDefaultTimeout(WAIT_MS);
  }, 300_000);

  afterAll(async () => {
    await browser?.close();
    await net?.close();
  }, 300_000);

  it.each([
    ['a block', 'main tbody a[href^="/ledger?block="]'],
    ['"My home", which is another document', 'a[href="/home"]'],
  ])('shows the same blocks after a visit to %s, and follows the tip again on request', async (_, link) => {
    await open('ledger');
    await findBlocks().first().waitFor();
    await leaveBlocks(link);
    await findBlocks().first().waitFor({ state: 'detached' });
    const { height } = await net.advance({ blocks: 2 });

    await page.goBack();
    const rows = JSON.parse(await page.evaluate(() => sessionStorage.getItem('left')));
    await poll(() => findBlocks().allTextContents()).toEqual(rows);

    await page.getByRole('button', { name: 'Latest' }).click();
    await poll(readTop).toBeGreaterThan(height);
  });

  it('goes on following the tip after a reload', async () => {
    await open('ledger');
    const top = await readTop();
    await page.reload();
    await poll(readTop).toBeGreaterThan(top);
  });

  it('shows the same step on Market, and the same steps of a statement', async () => {
    const book = page.getByRole('heading', { name: 'Order book of step' });
    const steps = page.locator('.panel', { hasText: 'Monthly statements' }).locator('.steps span').first();
    await open('market');
    const shownBook = await leave(book, 'nav a[href="/member"]');
    await steps.waitFor();
    const shownSteps = await leave(steps, 'nav a[href="/ledger"]');

    const step = Math.max(0, (await readInfo()).step);
    await page
      .locator('.clock')
      .getByText(`Step ${step + 1}`)
      .waitFor({ timeout: 4 * WAIT_MS });

    await page.goBack();
    await poll(() => steps.allTextContents()).toEqual(shownSteps);
    expect(page.url()).toMatch(/steps=0-\d+$/);
    await page.goBack();
    await poll(() => book.allTextContents()).toEqual(shownBook);
  });
});
