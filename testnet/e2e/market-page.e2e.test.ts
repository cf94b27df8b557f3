/**
 * Places orders and reads prices in a real browser, on twelve nodes with a manual clock, so that no step closes during
 * a task. The tests follow one morning under `rush-hours`, in order.
 */
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { readRunningFile, readToken } from '../../node/inputs/config/running-file.ts';
import { findBrowser, launchBrowser, openPage, seriousFindings, tabTo } from '../testing/browser.ts';
import { ask, makeTestnetHome, type TestnetHome } from '../testing/testnet.ts';

const executable = findBrowser();
const LAPTOP = { width: 1366, height: 768 };
const WAIT_MS = 120_000;
/** With this seed, it has no battery and next to no PV, so it can buy in every step. */
const BUYER = 'n11';
const OPTIONS = '--manual-clock --single-process --miners 4 --warm-up-days 0 --seed 13701';
const LEVY = '+ 7.00 ct/kWh levy on import that is not shared';

describe.skipIf(executable === null)('trading in a browser', { timeout: 600_000 }, () => {
  let home: TestnetHome;
  let browser: Browser;
  let page: Page;
  let buyer: { url: string; token: string };

  const call = (method, params = {}) => callOf(buyer)(method, params);
  const advance = (steps: number) => ask('testnet', 'advance', '--steps', String(steps), '--dir', home.dir);
  const form = () => page.locator('form.order-form');
  const button = (name: string) => form().getByRole('button', { name });
  const figure = (label: string) => page.locator('.figure', { hasText: label });
  const stepLink = (step: number) => page.locator('.step-bar').getByRole('link', { name: `Step ${step} ` });

  async function open(address: string) {
    await page.goto('about:blank');
    await openPage(page, buyer.url, `${address}#token=${buyer.token}`);
  }

  async function press(target: Locator) {
    await tabTo(target);
    await page.keyboard.press('Enter');
  }

  /** Every order of this file has its own energy. */
  async function findOrderSteps(energyWh: number) {
    const { items } = await call('market_listOrders', { limit: 100 });
    return items.filter((order) => order.energyWh === energyWh).map(({ step }) => step);
  }

  async function expectOnScreen(target: Locator) {
    const { y, height } = (await target.boundingBox())!;
    expect(y).toBeGreaterThan(0);
    expect(y + height).toBeLessThan(LAPTOP.height);
  }

  async function expectSubmitted(energyWh: number, step: number) {
    const confirmation = form().getByText(`buy ${energyWh} Wh for at most 15.00 ct/kWh`);
    expect(await confirmation.textContent()).toContain(
      `Submitted for step ${step}, Fri 15 Aug, 0${step + 3}:00`,
    );
    await expectOnScreen(confirmation);
    expect(await findOrderSteps(energyWh)).toEqual([step]);
  }

  beforeAll(async () => {
    home = makeTestnetHome();
    await ask(
      'testnet',
      'up',
      ...OPTIONS.split(' '),
      '--start-hour',
      '3',
      '--policy',
      'rush-hours',
      '--dir',
      home.dir,
    );
    const folder = nodeFolder(home.dir, BUYER);
    buyer = { url: readRunningFile(folder)!.url, token: readToken(folder)! };

    browser = await launchBrowser(executable!);
    page = await browser.newPage({ viewport: LAPTOP, hasTouch: true });
    page.setDefaultTimeout(WAIT_MS);
  }, 300_000);

  afterAll(async () => {
    await browser?.close();
    await home.remove();
  }, 300_000);

  it("calls a new testnet's meter waiting, and healthy after its first reading", async () => {
    await open('network');
    const state = page
      .locator('tr', { has: page.getByRole('cell', { name: 'Meters', exact: true }) })
      .locator('.state');
    expect(await state.textContent()).toBe('waiting');

    await advance(1);
    await state.getByText('healthy').waitFor();
  });

  it('names the levy of 06:00 at 05:30, and ranks the cheapest hours by price plus levy', async () => {
    await open('live');
    await figure('Next price').getByText(LEVY).waitFor();
    expect(await figure('Next price').textContent()).toContain('06:00');
    expect(await figure('Current price').textContent()).not.toContain('levy');

    // With equal predictions, only the levy of 06:00 to 09:00 can move an hour down the list.
    await page.route(`${buyer.url}/`, async (route) => {
      const text = await (await route.fetch()).text();
      await route.fulfill({
        body: text.replaceAll(/"priceMicroEurPerKwh":\d+/g, '"priceMicroEurPerKwh":200000'),
      });
    });
    await open('prices');
    await page.getByText('Ranked by the sum').waitFor();
    const hours = await page
      .getByRole('region', { name: 'Cheapest hours ahead' })
      .getByRole('link')
      .allTextContents();
    expect(hours.map((hour) => hour.slice(-5))).toEqual(['05:00', '09:00', '10:00', '11:00', '12:00']);
    await page.locator('.legend').getByText('With the levy').waitFor();
    await page.unrouteAll({ behavior: 'wait' });
  });

  it("shows the energy chart's values on a tap and by keyboard", async () => {
    await open('live');
    const chart = page.getByRole('slider', { name: 'Energy by step' });
    const values = page.locator('.step-values');
    const [{ gridWh }] = (await call('community_getOverview')).day;

    await chart.tap({ position: { x: 55, y: 100 } });
    expect(await values.textContent()).toMatch(/^Fri 15 Aug, 03:00/);
    expect(await values.textContent()).toContain(
      `Grid import ${(Math.round(gridWh / 10) / 100).toFixed(2)} kWh`,
    );

    await page.keyboard.press('ArrowRight');
    await values.getByText('Fri 15 Aug, 04:00').waitFor();
    expect(await chart.getAttribute('aria-valuetext')).toBe('Fri 15 Aug, 04:00: not settled yet');
    await page.keyboard.press('Escape');
    await values.waitFor({ state: 'detached' });
  });

  it("shows every open step, also from Live's link, and names the latest while a closed one is shown", async () => {
    await open('live');
    await page.locator('.phases').getByRole('link', { name: 'Step 4' }).click();
    await page.getByRole('heading', { name: 'Order book of step 4' }).waitFor();
    await expect
      .poll(() => page.locator('.step-bar a').allTextContents(), { timeout: WAIT_MS })
      .toEqual([
        'Step 2 Fri 15 Aug, 05:00 delivering',
        'Step 3 Fri 15 Aug, 06:00 accepting orders',
        'Step 4 Fri 15 Aug, 07:00 accepting orders',
      ]);

    await stepLink(2).click();
    await page.getByRole('heading', { name: 'Order book of step 2' }).waitFor();
    await page.getByLabel('Energy (Wh)').fill('11');
    await button('Submit order for step 4').click();
    await expectSubmitted(11, 4);
  });

  it('sends one order to the shown step that its form names, on a double click', async () => {
    await open('market');
    await stepLink(3).click();
    await page.getByLabel('Energy (Wh)').fill('12');
    await button('Submit order for step 3').dblclick({ delay: 200 });

    await expectSubmitted(12, 3);
    await expectOnScreen(page.getByRole('heading', { name: 'Order book of step 3' }));
  });

  it('does so by keyboard, and keeps the focus', async () => {
    await open('market');
    await press(stepLink(3));
    await tabTo(page.getByLabel('Energy (Wh)'));
    await page.keyboard.type('13');
    await press(button('Submit order for step 3'));

    await expectSubmitted(13, 3);
    expect(await form().locator(':focus').textContent()).toBe('Submit order for step 3');
  });

  it('offers the other open step when the named one refuses', async () => {
    const fillQuota = async () => {
      for (let i = 0; i < 4; i++)
        await call('market_submitOrder', { side: 'buy', energyWh: 1, limitMicroEurPerKwh: 0, step: 4 });
    };
    await expect(fillQuota()).rejects.toMatchObject({ code: 'TX_OVER_QUOTA' });

    await open('market?step=4');
    await page.getByLabel('Energy (Wh)').fill('14');
    await button('Submit order for step 4').click();
    await form()
      .getByRole('alert')
      .getByText('orders for step 4 is exhausted; cancelled and automatic orders count too')
      .waitFor();
    expect(await findOrderSteps(14)).toEqual([]);
    expect(await seriousFindings(page)).toEqual([]);

    await press(button('Submit for step 3, Fri 15 Aug, 06:00'));
    await expectSubmitted(14, 3);
    await page.getByRole('heading', { name: 'Order book of step 3' }).waitFor();
    expect(await form().locator(':focus').textContent()).toBe('Submit order for step 3');
  });

  it('repeats an unanswered order with its step, after that has closed and the page was left', async () => {
    await advance(1);
    await open('market');

    // The node gets the order, but its answer is lost.
    await page.route(`${buyer.url}/`, async (route) => {
      if (!route.request().postData()?.includes('market_submitOrder')) return route.continue();
      await route.fetch();
      return route.abort();
    });
    await page.getByLabel('Energy (Wh)').fill('15');
    await button('Submit order for step 5').click();
    await form().getByText('The node has an order with these terms for step 5.').waitFor();
    await form().getByText('Send it again unchanged').waitFor({ state: 'detached' });
    await page.unrouteAll({ behavior: 'wait' });

    await page.locator('nav.pages').getByRole('link', { name: 'Prices' }).click();
    await advance(2);
    await page.locator('nav.pages').getByRole('link', { name: 'Market' }).click();
    await stepLink(7).waitFor();

    await button('Repeat order for step 5').click();
    await form().getByText('Already submitted for step 5,').waitFor();
    expect(await findOrderSteps(15)).toEqual([5]);
    await button('Submit order for step 7').waitFor();
  });

  it("lists all of the owner's orders, and the home's automatic ones apart", async () => {
    const listEnergies = (name: string) =>
      page.getByRole('region', { name }).locator('[data-label="Energy (kWh)"]').allTextContents();
    await open('market');
    await page.getByText("Your home's automatic orders").click();
    await page.getByRole('region', { name: 'automatic orders' }).waitFor();

    const own = ['0.011', '0.012', '0.013', '0.014', '0.015'];
    expect(await listEnergies('Your orders')).toEqual(expect.arrayContaining(own));
    expect((await listEnergies('automatic orders')).filter((shown) => own.includes(shown))).toEqual([]);
  });

  it('gives the prices in reasons with their unit, and the objective without denying it', async () => {
    await open('member');
    await page
      .getByText(/^wants to buy; expects \d+\.\d\d, limit \d+\.\d\d ct\/kWh$/)
      .first()
      .waitFor();

    await open('regulator');
    await page.getByText('The objective "Less grid use in rush hours" works through the levies').waitFor();
  });
});
