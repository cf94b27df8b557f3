/** What the dashboard's forms sign, by mouse and by keyboard. The homes place no orders, so every order is a test's. */
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { isDecree } from '../../node/chain/protocol/kinds.ts';
import { startTestnet, type Testnet } from '../kit/index.ts';
import { findBrowser, launchBrowser, openPage, seriousFindings, tabTo } from '../testing/browser.ts';
import { build } from '../testing/daemon.ts';

const executable = findBrowser();
/** The last of the two miners. */
const REGULATOR = 'n02';

describe.skipIf(executable === null)("the dashboard's forms", { timeout: 300_000 }, () => {
  let net: Testnet;
  let browser: Browser;
  let page: Page;

  const call = (method, params = {}) => net.node(REGULATOR).call(method, params);
  const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });
  const submit = () => button(/^Submit order for step/);
  const sanctions = () => page.getByRole('form', { name: 'Sanctions' });

  async function open(address: string, token = net.node(REGULATOR).token) {
    await page.goto('about:blank');
    await openPage(page, net.node(REGULATOR).url, `${address}#token=${token}`);
  }

  /** Begins with an unused quota of orders. */
  async function openMarket(energy: string, limit: string, token?: string) {
    await net.advance({ steps: 1 });
    await open('market', token);
    await type('Energy (Wh)', energy);
    await type(/^Limit/, limit);
  }

  async function type(label: string | RegExp, text: string) {
    await page.getByLabel(label).first().fill('');
    await page.keyboard.type(text);
  }

  async function press(target: Locator) {
    await tabTo(target);
    await page.keyboard.press('Enter');
  }

  async function hold(key: string, repeats: number) {
    for (let i = 0; i <= repeats; i++) await page.keyboard.down(key);
    await page.keyboard.up(key);
  }

  /** Decrees get no answer, once `gate` has opened. */
  const loseAnswers = ({ arrives, gate = Promise.resolve() }) =>
    page.route('**/', async (route) => {
      if (!route.request().postData()?.includes('regulator_propose')) return route.continue();
      if (arrives) await route.fetch();
      await gate;
      return route.abort();
    });

  async function awaitLostAnswer() {
    await page.getByText('the request may have arrived').waitFor();
    await page.unrouteAll({ behavior: 'wait' });
  }

  /** The limits of the orders with this energy. Each test has its own. */
  async function listLimits(energyWh: number) {
    await page.locator('[aria-busy="true"]').waitFor({ state: 'detached' });
    const { items } = await call('market_listOrders', { limit: 100 });
    return items.filter((order) => order.energyWh === energyWh).map((order) => order.limitMicroEurPerKwh);
  }

  /** A miner may have prepared the next block before the transaction reached it. */
  async function advanceToState(energyWh: number, wanted: string) {
    let state: string | undefined;
    for (let blocks = 0; blocks < 3 && state !== wanted; blocks++) {
      await net.advance({ blocks: 1 });
      const { items } = await call('market_listOrders', { limit: 100 });
      state = items.find((order) => order.energyWh === energyWh).state;
    }
    expect(state).toBe(wanted);
  }

  /** Miners renew a block's contents once a second, so two quick blocks may both lack a new decree. */
  async function includeDecrees() {
    const isWaiting = async () => (await call('tx_getPending')).items.some(({ kind }) => isDecree(kind));

    await net.advance({ blocks: 2 });
    for (let blocks = 0; blocks < 5 && (await isWaiting()); blocks++) await net.advance({ blocks: 1 });
    expect(await isWaiting()).toBe(false);
  }

  const INPUTS = [
    ['mouse', (target: Locator) => target.click({ force: true }), 100],
    ['keyboard', press, 200],
  ] as const;

  beforeAll(async () => {
    await build();
    const size = { miners: 2, prosumers: 2, agents: false, warmUpDays: 0 };
    net = await startTestnet({ ...size, policy: 'rush-hours', singleProcess: true, seed: 15403 });

    browser = await launchBrowser(executable!);
    page = await browser.newPage({ viewport: { width: 1366, height: 768 }, locale: 'de-DE' });
    page.setDefaultTimeout(60_000);
  }, 300_000);

  afterAll(async () => {
    await browser?.close();
    await net?.close();
  }, 300_000);

  it.each(INPUTS)('signs a decimal comma as typed, and refuses "1.000", by %s', async (_, use, energyWh) => {
    await openMarket('1.000', '12,5');
    await use(submit());
    await page.getByRole('alert').getByText('1.000 can mean 1 or 1000.').waitFor();
    expect(await page.locator(':focus').getAttribute('name')).toBe('energy');
    expect(await seriousFindings(page)).toEqual([]);

    await type('Energy (Wh)', String(energyWh));
    await use(submit());
    await page.getByText(`buy ${energyWh} Wh for at most 12.50 ct/kWh`).waitFor();
    expect([await listLimits(energyWh), await listLimits(1), await listLimits(1000)]).toEqual([
      [125_000],
      [],
      [],
    ]);
  });

  it.each(INPUTS)('sends again only after an edit or "again", by %s', async (_, use, base) => {
    const energyWh = base + 1;
    await openMarket(String(energyWh), '11');
    await use(submit());
    await page.getByText('Submitted for step').waitFor();
    await use(submit());
    await page.getByLabel(/^Limit/).press('Enter');
    expect(await listLimits(energyWh)).toEqual([110_000]);

    await use(button(/^Submit the same order again/));
    await button(/^Submit the same order again/).waitFor();
    await hold('Enter', 5);
    expect(await listLimits(energyWh)).toEqual([110_000, 110_000]);

    await page.getByLabel(/^Limit/).press('ArrowUp');
    await use(submit());
    await page.getByText('for at most 12.00 ct/kWh').waitFor();
    expect((await listLimits(energyWh)).sort()).toEqual([110_000, 110_000, 120_000]);
  });

  it('lets no held Enter confirm a loss, and follows the order to its cancellation', async () => {
    await openMarket('3', '2500');
    await hold('Enter', 5);
    await page.getByRole('dialog').getByText('At worst').waitFor();
    expect(await listLimits(3)).toEqual([]);

    await press(button('Submit anyway'));
    await page.getByText('You can cancel it below').waitFor();
    await page.locator('tr', { hasText: '0.003' }).getByRole('button', { name: 'Cancel order' }).click();
    await page.getByText('Its cancellation waits for a block').waitFor();
    expect(await page.getByText('You can cancel it below').count()).toBe(0);
  });

  it('follows an order to its end on a light node, which reports no blocks', async () => {
    const { url, token } = net.node('n04');
    await openPage(page, url, `market#token=${token}`);
    await submit().click();
    await page.getByText('It waits for a block').waitFor();

    await net.advance({ steps: 3 });
    await page.getByText(/^Your order for step .* It was not filled\./).waitFor();
  });

  it('drops a refusal of both sides with the order that caused it', async () => {
    await openMarket('6', '10');
    await submit().click();
    await page.getByText('It waits for a block').waitFor();
    await advanceToState(6, 'open');
    await page.getByText('It is in the order book').waitFor();

    await page.getByLabel('Side').selectOption('sell');
    await submit().click();
    const refusal = page.getByText('You cannot buy and sell in one step');
    await refusal.waitFor();

    await page.locator('tr', { hasText: '0.006' }).getByRole('button', { name: 'Cancel order' }).click();
    await page.getByText('cancel requested').waitFor();
    expect(await refusal.count()).toBe(1);
    await advanceToState(6, 'cancelled');
    await refusal.waitFor({ state: 'detached' });
  });

  it('repeats an order that lacked the token, whose error goes with its cause', async () => {
    // A wrong token would leave the tab's earlier one in place.
    await open('market');
    await page.evaluate(() => sessionStorage.clear());
    await openMarket('4', '10', 'wrong');
    await submit().click();
    await page.locator('form [role="alert"]').waitFor();
    expect(await page.locator('form .token-note:visible').count()).toBe(1);

    await page.getByLabel('RPC token').fill(net.node(REGULATOR).token!);
    await page.locator('form [role="alert"]').waitFor({ state: 'detached' });
    await submit().click();
    expect(await listLimits(4)).toEqual([100_000]);
  });

  it.each(INPUTS)('asks before Expel, names its real step, and lifts it, by %s', async (_, use) => {
    const { hash } = await call('chain_getInfo');
    const { nextStep, timeLockSteps } = await call('regulator_getPolicy');
    await open('regulator');
    await sanctions().getByLabel('Member').selectOption('p-0002');
    await sanctions().getByLabel('Action').selectOption('expel');
    await use(button('Expel'));
    await sanctions().getByRole('alert').getByText('Enter the ID').waitFor();

    await type('Evidence', hash.slice(0, 10));
    await sanctions().getByText('The evidence is').waitFor();
    await use(button('Expel'));
    await use(button('Expel n03 (p-0002)'));
    await sanctions()
      .getByText(`in step ${nextStep + timeLockSteps} at the earliest`)
      .and(page.getByRole('status'))
      .waitFor();

    await includeDecrees();
    const { pending } = await call('regulator_listActions');
    expect(pending).toMatchObject([{ kind: 'expulsion', member: 'p-0002' }]);
    await sanctions().getByText(`It takes effect in step ${pending[0].fromStep}.`).waitFor();

    await sanctions().getByLabel('Action').selectOption('lift');
    await sanctions().getByText('This cancels the expulsion of n03').waitFor();
    await use(button('Lift sanctions'));
    await sanctions().getByText('Signed: Lift the sanctions on n03').waitFor();
    await includeDecrees();
    expect((await call('regulator_listActions')).pending).toEqual([]);
  });

  it('suspends for the duration that the form proposes', async () => {
    await open('regulator');
    await type('Evidence', 'ab'.repeat(32));
    await hold('Enter', 3);
    await sanctions().getByText('Signed: Suspend n01').waitFor();

    await includeDecrees();
    const { items } = await call('regulator_listActions', { kind: 'suspend' });
    expect(items).toHaveLength(1);
    await sanctions()
      .getByText(new RegExp(`through step ${items[0].untilStep - 1}\\. .* in step ${items[0].fromStep}\\.`))
      .waitFor();
  });

  it('signs no second suspension for a lost answer, and says when a repeated one is over', async () => {
    const listSuspensions = async () => (await call('regulator_listActions', { kind: 'suspend' })).items;
    const before = (await listSuspensions()).length;
    await open('regulator');
    await type('Evidence', 'cd'.repeat(32));
    await type('Duration (steps)', '20');

    await loseAnswers({ arrives: true });
    await button('Suspend').click();
    await awaitLostAnswer();

    const preview = await sanctions().locator('p.quiet').last().innerText();
    await net.advance({ steps: 1 });
    await call('regulator_propose', {
      action: { kind: 'lift', member: (await listSuspensions())[0].member },
    });
    await includeDecrees();
    await sanctions().getByText(preview).waitFor({ state: 'detached' });

    await button('Suspend').click();
    await sanctions().getByText('This repeated a request whose answer was lost').waitFor();
    await includeDecrees();
    expect(await listSuspensions()).toHaveLength(before + 1);
  });

  it.each([
    ['arrived', 'p-0003', true],
    ['was lost', 'p-0002', false],
  ])(
    'signs the shown end once after a visit to another page, if the request %s',
    async (_, member, arrives) => {
      const fill = async () => {
        await sanctions().getByLabel('Member').selectOption(member);
        // A page takes the focus on arrival, so single keys could miss their field.
        await sanctions().getByLabel('Evidence').fill('12'.repeat(32));
        await sanctions().getByLabel('Duration (steps)').fill('20');
      };
      const { nextStep } = await call('regulator_getPolicy');
      await open('regulator');
      await fill();
      await loseAnswers({ arrives });
      await button('Suspend').click();
      await awaitLostAnswer();

      await page.locator('nav a[href^="/market"]').first().click();
      await submit().waitFor();
      await net.advance({ steps: 1 });
      await page.goBack();
      await fill();
      const later = (await call('regulator_getPolicy')).nextStep;
      await expect
        .poll(() => sanctions().innerText(), { timeout: 15_000 })
        .toMatch(new RegExp(`step ${later}\\b.*again in step ${nextStep + 20}\\.`));

      await button('Suspend').click();
      await sanctions().getByRole('status').waitFor();
      await includeDecrees();
      const { items } = await call('regulator_listActions', { kind: 'suspend', member });
      expect(items.map(({ untilStep }) => untilStep)).toEqual([nextStep + 20]);
    },
  );

  it('asks before a suspension shortens another, which may still wait for a block', async () => {
    const { nextStep } = await call('regulator_getPolicy');
    const action = { kind: 'suspend', member: 'p-0001', untilStep: nextStep + 20, evidence: '34'.repeat(32) };
    await call('regulator_propose', { action });
    await open('regulator');
    await sanctions().getByLabel('Member').selectOption('p-0001');
    await sanctions().getByLabel('Evidence').fill(action.evidence);
    await sanctions().getByLabel('Duration (steps)').fill('4');

    const warning = `would end after step ${nextStep + 3} instead of step ${nextStep + 19}.`;
    await sanctions().getByText(warning).waitFor();
    await button('Suspend').click();
    await page.getByRole('dialog').getByText(warning).waitFor();
    await button(/^Suspend n02/).click();
    await sanctions().getByText('Signed: Suspend n02').waitFor();

    await includeDecrees();
    await page.getByText(`through step ${nextStep + 19}, but replaced in step`).waitFor();
    await call('regulator_propose', { action: { kind: 'lift', member: 'p-0001' } });
    await includeDecrees();
  });

  it('shows the failure of a policy although another objective was chosen meanwhile', async () => {
    const objective = page.getByLabel('Objective to replay');
    let openGate = () => {};
    await open('regulator');
    await objective.selectOption('maximum-chaos');
    await button('Replay').click();
    await page.getByText('Replay under').waitFor();

    await loseAnswers({
      arrives: false,
      gate: new Promise((done) => {
        openGate = done;
      }),
    });
    await button('Sign and propose').click();
    await objective.selectOption('maximise-p2p');
    openGate();
    await awaitLostAnswer();
    expect(await page.getByText('the request may have arrived').count()).toBe(1);
  });

  it('sends what the form shows if it was edited while a request got no answer', async () => {
    const kinds = [];
    let loseAnswer = (_value) => {};
    const isEdited = new Promise((done) => {
      loseAnswer = done;
    });
    await open('regulator');
    await page.route('**/', async (route) => {
      const kind = /regulator_propose.*?"kind":"(\w+)"/.exec(route.request().postData() ?? '')?.[1];
      if (kind === undefined) return route.continue();
      kinds.push(kind);
      await isEdited;
      return route.abort();
    });

    await type('Evidence', 'ef'.repeat(32));
    await button('Suspend').click();
    await sanctions().getByLabel('Action').selectOption('lift');
    loseAnswer(true);
    await sanctions().getByText('the request may have arrived').waitFor();
    await sanctions().locator('button[type="submit"]').click();

    await expect.poll(() => kinds).toEqual(['suspend', 'lift']);
    await page.unrouteAll({ behavior: 'wait' });
  });

  it('signs only the objective that was replayed, and not one that changes nothing', async () => {
    const objective = page.getByLabel('Objective to replay');
    await open('regulator');
    await button('Replay').click();
    await page.getByText('Replay under "Less grid use in rush hours"').waitFor();
    expect(await button('Sign and propose').isDisabled()).toBe(true);

    // The answer arrives after another objective was chosen.
    let resolve = (_value) => {};
    const isChosen = new Promise((done) => {
      resolve = done;
    });
    await page.route('**/', (route) => isChosen.then(() => route.continue()));
    await objective.selectOption('maximise-p2p');
    await button('Replay').click();
    await objective.selectOption('maximum-chaos');
    resolve(true);
    await button('Replay').waitFor();
    await page.unrouteAll({ behavior: 'wait' });
    expect([
      await page.getByText('Replay under').count(),
      await button('Sign and propose').isDisabled(),
    ]).toEqual([0, true]);

    await button('Replay').click();
    await page.getByText('leaves out all announced levies').waitFor();
    await button('Sign and propose').dblclick({ delay: 200 });
    await page.getByText('Signed: Change the objective to "Chaos"').waitFor();
    await includeDecrees();
    await page.getByRole('region', { name: 'Audit log' }).getByText('objective: Chaos').waitFor();
    expect((await call('regulator_getPolicy')).pending).toHaveLength(1);
  });

  it('refuses a valid proof of another item', async () => {
    await open('ledger?settled=0&member=n01');
    await page.locator('[data-verdict="proven"]').waitFor();

    await page.route('**/', (route) =>
      route.continue({ postData: route.request().postData()?.replace('"step":0', '"step":1') }),
    );
    await button('Verify in this browser').click();
    await page.locator('[data-verdict="refused"]').getByText('something other than').waitFor();
    await page.unrouteAll({ behavior: 'wait' });
  });

  it('follows a held arrow key with few changes of the history', async () => {
    await open('market?step=300');
    await page.evaluate(() => {
      Object.assign(window, { changes: 0 });
      addEventListener('replaceState', () => window.changes++);
    });
    await page.getByLabel('Step', { exact: true }).focus();

    const startMs = performance.now();
    await hold('ArrowDown', 199);
    await page.getByRole('heading', { name: 'Order book of step 100' }).waitFor();
    const allowed = 2 + ((performance.now() - startMs) * 100) / 30_000;
    expect(await page.evaluate(() => window.changes)).toBeLessThanOrEqual(allowed);
  });

  it('works where the browser blocks site data', async () => {
    await page.addInitScript(() => {
      const get = () => {
        throw new DOMException('Access is denied', 'SecurityError');
      };
      for (const area of ['localStorage', 'sessionStorage']) Object.defineProperty(window, area, { get });
    });

    await openMarket('5', '10');
    await submit().click();
    expect(await listLimits(5)).toEqual([100_000]);

    await page.getByRole('link', { name: 'My home' }).click();
    await page.getByRole('heading', { name: 'Mein Zuhause' }).waitFor();
  });
});
