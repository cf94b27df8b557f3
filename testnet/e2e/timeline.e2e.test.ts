/** Follows an order from the dashboard's form to its line on the bill, in a real browser on the shared testnet. */
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { readRunningFile, readToken } from '../../node/inputs/config/running-file.ts';
import { findBrowser, launchBrowser, openPage, screenshot, seriousFindings } from '../testing/browser.ts';
import { sharedTestnet } from '../testing/testnet.ts';

const executable = findBrowser();
const SELLERS = ['n04', 'n05', 'n06', 'n07'];
const ATTEMPTS = 3;

describe.skipIf(executable === null)("an order's timeline in a browser", { timeout: 600_000 }, () => {
  const { dir, up, advanceUntil } = sharedTestnet();
  let browser: Browser;
  let page: Page;

  const running = (name: string) => readRunningFile(nodeFolder(dir, name))!;
  const token = (name: string) => readToken(nodeFolder(dir, name))!;
  const node = (name: string) => ({ call: callOf({ url: running(name).url, token: token(name) }) });
  const stage = (name: string) => page.locator(`[data-stage="${name}"][data-state="done"]`);

  async function search(text: string): Promise<void> {
    await page.getByRole('searchbox').fill(text);
    await page.keyboard.press('Enter');
  }

  /** Buys at n03, with cheap offers so that it is filled at any hour. Null if the order missed its step or fill. */
  async function buyInForm(): Promise<{ id: string; step: number } | null> {
    await openPage(page, running('n03').url, 'market');
    await page.getByLabel(/^Limit/).fill('0.25');
    await page.getByText('The limit is in ct/kWh').waitFor();
    await page.getByLabel(/^Limit/).fill('50');
    await page.getByText('The limit is in ct/kWh').waitFor({ state: 'detached' });
    await page.getByLabel('RPC token').first().fill(token('n03'));
    await page.getByRole('button', { name: 'Submit order' }).click();

    const link = page.locator('form [role="status"] a');
    await link.or(page.locator('form [role="alert"]')).waitFor();
    if (!(await link.isVisible())) return null;
    const id = (await link.getAttribute('title'))!;
    const follow = () => node('n03').call('tx_getTimeline', { id });
    const { step } = (await follow()).transaction!;

    // A home whose agent already buys in this step may not sell, so ask several.
    const offer = { side: 'sell' as const, energyWh: 200, limitMicroEurPerKwh: 0, step };
    await Promise.allSettled(SELLERS.map((name) => node(name).call('market_submitOrder', offer)));
    await advanceUntil('the clearing', async () => {
      const { dropped, trade } = await follow();
      return dropped !== null || Boolean(trade?.clearing);
    });
    return (await follow()).trade?.clearing?.lines.length ? { id, step } : null;
  }

  /** Submits a bid of 25 EUR/kWh, answers the page's question, and returns that question. */
  async function bidAbsurdly(energyWh: number, answer: 'accept' | 'dismiss'): Promise<string> {
    await openPage(page, running('n03').url, 'market');
    await page.getByLabel('RPC token').first().fill(token('n03'));
    await page.getByLabel('Energy (Wh)').fill(String(energyWh));
    await page.getByLabel(/^Limit/).fill('2500');
    await page.getByText('At worst').waitFor();

    await page.getByRole('button', { name: 'Submit order' }).click();
    const dialog = page.getByRole('dialog');
    const question = await dialog.innerText();
    await dialog.getByRole('button', { name: answer === 'accept' ? 'Submit anyway' : 'Cancel' }).click();
    return question;
  }

  /** False if the node refused the bid, or its step began before the cancellation was mined. */
  async function bidAndCancel(): Promise<boolean> {
    await bidAbsurdly(10, 'accept');
    const link = page.locator('form [role="status"] a');
    await link.or(page.locator('form [role="alert"]')).waitFor();
    if (!(await link.isVisible())) return false;

    const row = page
      .getByRole('region', { name: 'Your orders' })
      .locator('tr', { has: page.locator(`a[title="${await link.getAttribute('title')}"]`) });
    await row.waitFor();
    // The button disappears when the step begins, so a click must not wait for it.
    await row.getByRole('button', { name: 'Cancel order' }).evaluateAll(([button]) => button?.click());

    const outcome = row.locator('[data-label="State"]', { hasNotText: /^(pending|open|cancel requested)/ });
    return (await outcome.innerText()).startsWith('cancelled');
  }

  beforeAll(async () => {
    await up();
    browser = await launchBrowser(executable!);
    page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
    page.setDefaultTimeout(180_000);
  }, 300_000);

  afterAll(() => browser?.close(), 600_000);

  it('leads from the order form to the line on the bill, also at another node', async () => {
    let order = null;
    for (let attempt = 0; attempt < ATTEMPTS && order === null; attempt++) order = await buyInForm();
    expect(order).not.toBeNull();
    const { id, step } = order!;

    await openPage(page, running('n01').url, 'live');
    await search(id);
    await advanceUntil('a final bill', () => stage('final').isVisible());
    for (const name of ['received', 'mined', 'filled', 'delivered', 'billed', 'final'])
      await stage(name).waitFor();
    expect(await seriousFindings(page)).toEqual([]);
    await screenshot(page, 'ledger-timeline');

    const fill = await stage('filled').locator('p').first().textContent();
    const [, energyWh, seller, cents] = /^(\d+) Wh from n\d\d \((p-\d{4})\) at ([\d.]+) ct\/kWh$/.exec(
      fill!,
    )!;
    const { items } = await node('n01').call('market_listTrades', { step, kind: 'AUCTION', member: 'n03' });
    const trade = items.find((item) => item.seller === seller && item.energyWh === Number(energyWh))!;
    expect(trade.buyer).toBe('p-0002');
    expect(Math.abs(Number(cents) * 10_000 - trade.priceMicroEurPerKwh)).toBeLessThanOrEqual(50);

    const [, amount] = /: (-[\d.]+) €/.exec((await stage('billed').locator('p').first().textContent())!)!;
    await page.getByRole('link', { name: 'Open the statement' }).click();
    const row = page
      .getByRole('region', { name: 'Statement' })
      .locator('tr', { has: page.locator(`a[title="${trade.id}"]`) });
    expect(await row.first().textContent()).toContain(amount);
  });

  it("asks before it submits a bid at over ten times the grid's price, and cancels it", async () => {
    expect(await bidAbsurdly(20, 'dismiss')).toContain('At worst this order costs 0.50 €');
    const { items } = await node('n03').call('market_listOrders', {});
    expect(items.map((order) => order.limitMicroEurPerKwh)).not.toContain(25_000_000);

    let isCancelled = false;
    for (let attempt = 0; attempt < ATTEMPTS && !isCancelled; attempt++) isCancelled = await bidAndCancel();
    expect(isCancelled).toBe(true);
  });

  it('finds a home by each of its names, and the final block', async () => {
    for (const name of ['n03', 'P-2', running('n03').peerId]) {
      await openPage(page, running('n01').url, 'ledger');
      await search(name);
      await page.waitForURL('**/member?id=p-0002');
    }
    await search('final');
    await page.locator('.fields dd:text-is("final")').waitFor();
    await page.locator('nav a[href="/ledger"]').click();
    await page.getByText("in this node's mempool").waitFor();
  });
});
