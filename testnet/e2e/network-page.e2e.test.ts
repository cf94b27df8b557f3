/** Operates twelve nodes from the Network page and the header, by mouse and by keyboard, on a manual clock. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { readRunningFile, readToken } from '../../node/inputs/config/running-file.ts';
import { findTestnet, runningNodes } from '../launcher/state.ts';
import { findBrowser, launchBrowser, openPage, seriousFindings, tabTo } from '../testing/browser.ts';
import { ask, makeTestnetHome, type TestnetHome } from '../testing/testnet.ts';

const executable = findBrowser();
const LAPTOP = { width: 1366, height: 768 };
const MINERS = ['n03', 'n05', 'n06', 'n09'];

/** The answer of `lab_getNodes` on `testnet up --preset turin-100`. */
const HUNDRED = new URL('testing/lab-get-nodes-110.json.gz', import.meta.url);

describe.skipIf(executable === null)('operating a testnet in a browser', { timeout: 600_000 }, () => {
  let home: TestnetHome;
  let browser: Browser;
  let page: Page;

  const findUrl = (name = 'n01') => readRunningFile(nodeFolder(home.dir, name))!.url;
  const findToken = () => readToken(nodeFolder(home.dir, 'n01'))!;
  const survey = () => callOf({ url: findUrl() })('lab_getNodes');
  const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });
  const node = (name: string) => page.locator('.peers').getByRole('button', { name: `${name}:` });
  const banner = (name: string) => page.locator('.banner').getByRole('button', { name });
  const hasFocus = (target: Locator) => target.evaluate((element) => element === document.activeElement);

  /** Uses only Tab and Enter. */
  async function press(target: Locator) {
    await tabTo(target);
    await page.keyboard.press('Enter');
  }

  const INPUTS = [
    ['mouse', (target: Locator) => target.click()],
    ['keyboard', press],
  ] as const;

  /** Where the controls and the pictures are. All of them must be on the screen, above the line of the action. */
  async function measureLayout() {
    const boxes = await page
      .locator(
        '.clock button, .toolbar > :not(datalist), .node-actions > button, .banner, svg.peers, svg.branches',
      )
      .evaluateAll((found) => found.map((element) => element.getBoundingClientRect().toJSON()));

    expect(boxes).toHaveLength(15);
    expect(boxes.filter(({ top, bottom }) => top < 0 || bottom > LAPTOP.height - 40)).toEqual([]);
    return boxes;
  }

  /** Runs one action, which must show that it works, keep the focus, move nothing, and name its command. */
  async function act(use: (target: Locator) => Promise<void>, target: Locator, command: string) {
    const before = await measureLayout();
    const pressed = await target.elementHandle();
    await use(target);
    expect(await pressed.getAttribute('aria-busy')).toBe('true');

    await page
      .locator('.action-line .answered summary', { hasText: `wattmesh testnet ${command}` })
      .waitFor();
    expect(await page.locator('.action-line pre').isVisible()).toBe(false);
    expect(await pressed.evaluate((element) => element === document.activeElement)).toBe(true);
    expect(await measureLayout()).toEqual(before);
  }

  async function openNetwork(address = `network#token=${findToken()}`) {
    await page.goto('about:blank');
    await openPage(page, findUrl(), address);
    await page.locator('.node-actions').waitFor();
  }

  beforeAll(async () => {
    home = makeTestnetHome();
    const options = ['--manual-clock', '--single-process', '--start-hour', '10', '--warm-up-days', '0'];
    await ask('testnet', 'up', ...options, '--seed', '1371', '--dir', home.dir);

    browser = await launchBrowser(executable!);
    page = await browser.newPage({ viewport: LAPTOP });
    page.setDefaultTimeout(120_000);
  }, 300_000);

  afterAll(async () => {
    await browser?.close();
    await home.remove();
  }, 300_000);

  it('explains a missing token, keeps one across a reload, and deletes it when refused or forgotten', async () => {
    const readStored = () =>
      page.evaluate(() => [Object.values(sessionStorage), Object.values(localStorage)]);
    await openNetwork('network');

    await button('+1 block').click();
    await page.locator('.action-line').getByText(`${home.dir}/nodes/n01/token`).waitFor();
    await page.getByLabel('RPC token').fill('wrong');
    await page.getByPlaceholder('Token refused').waitFor();
    expect((await readStored()).flat()).not.toContain('wrong');

    await openNetwork();
    expect(page.url()).toBe(`${findUrl()}/network`);
    await openPage(page, findUrl(), 'member');
    const decisions = page
      .locator('.panel', { hasText: 'Agent decisions' })
      .getByRole('heading', { name: 'Negotiations' });
    await decisions.waitFor();
    const [session, local] = await readStored();
    expect([session.includes(findToken()), local.includes(findToken())]).toEqual([true, false]);
    expect(await page.content()).not.toContain(findToken());

    await button('Forget').click();
    await decisions.waitFor({ state: 'detached' });
    expect((await readStored()).flat()).not.toContain(findToken());
  });

  it("shows a node's links and dashboard, and keeps the selection across a reload", async () => {
    await openNetwork();
    await node('n05').click();
    await page.reload();

    const { nodes } = await survey();
    const peerIds = nodes.find(({ name }) => name === 'n05').peers.map(({ peerId }) => peerId);
    const peers = nodes.filter(({ peerId }) => peerIds.includes(peerId)).map(({ name }) => name);
    await page
      .locator('.node-facts')
      .getByText(`${peers.length}: ${peers.join(', ')}`)
      .waitFor();
    expect(await page.locator('.links .chosen').count()).toBe(peers.length);

    const link = page.getByRole('link', { name: 'Open the dashboard of n05' });
    expect(await link.getAttribute('href')).toBe(`${findUrl('n05')}/network`);
    expect(await button('Pause').count()).toBe(0);
    expect(await seriousFindings(page)).toEqual([]);
  });

  it.each(INPUTS)('kills four miners in five clicks, and starts them in one, by %s', async (_, use) => {
    await openNetwork();
    for (const name of MINERS) await use(node(name));
    await act(use, button('Kill 4'), `kill ${MINERS.join(' ')}`);

    expect((await survey()).activeFaults).toEqual([{ kind: 'down', nodes: MINERS }]);
    expect(await page.locator('.peers .node.down').count()).toBe(4);
    expect(await page.locator('.faults').textContent()).toContain('Finality has stopped');

    await act(use, banner('Start 4 nodes'), `start ${MINERS.join(' ')}`);
    expect((await survey()).nodes.filter(({ state }) => state === 'up')).toHaveLength(12);
    expect(await page.locator('.peers .node.down').count()).toBe(0);
  });

  it('returns the focus from "Close" to the button that began the action', async () => {
    await openNetwork();
    await press(button('+1 block'));
    await button('Close').press('Enter');
    expect(await hasFocus(button('+1 block'))).toBe(true);
  });

  it.each(INPUTS)('splits, mines ten blocks and heals in three clicks, by %s', async (_, use) => {
    await openNetwork();
    const before = (await survey()).branches[0].blocks[0].height;

    await act(use, button('Split in halves'), 'partition --halves');
    expect(await page.locator('.peers .group').count()).toBe(2);

    await act(use, button('+10 blocks'), 'advance --blocks 10');
    const { nodes } = await survey();
    expect(Math.max(...nodes.map(({ height }) => height))).toBeGreaterThanOrEqual(before + 10);
    expect(await page.locator('.node-state a').textContent()).toBe(`Block ${nodes[0].height}`);

    // Both sides' tips are in the tree, and the other side's opens on a node that has it.
    for (const { hash } of nodes.slice(0, 2))
      expect(await page.locator(`.branch.followed a[href="/ledger?block=${hash}"]`).count()).toBe(1);
    const row = page.getByRole('region', { name: 'Testnet nodes' }).locator('tr', { hasText: 'n02' });
    expect(await row.locator('a[title]').getAttribute('href')).toBe(
      `${findUrl('n02')}/ledger?block=${nodes[1].hash}`,
    );
    expect(await seriousFindings(page)).toEqual([]);

    await act(use, banner('Heal'), 'heal --wait');
    expect(await page.locator('.peers .group').count()).toBe(1);
    expect(await page.locator('.branch.dropped:not(.race)').count()).toBeGreaterThan(0);
    expect((await survey()).activeFaults).toEqual([]);
  });

  it('splits off, slows and skews a selection, and ends each fault from the banner', async () => {
    const click = (target: Locator) => target.click();
    const listFaults = async () =>
      (await survey()).activeFaults.map(({ kind, nodes }) => `${kind} ${nodes.length}`);
    await openNetwork();
    for (const name of ['n11', 'n12']) await node(name).click();

    await act(click, button('Slow links 2'), 'slow n11');
    await act(click, button('Skew clock 2'), 'skew n11 14000ms');
    await act(click, button('Split off 2'), 'partition n11,n12');
    expect(await listFaults()).toEqual(['partition 12', 'slow 2', 'skew 2']);

    await act(click, banner('Reset the clocks'), 'skew n11 0ms && wattmesh testnet skew n12 0ms');
    await act(click, banner('Heal'), 'heal');
    expect(await listFaults()).toEqual([]);

    // After an action, a click begins a new selection.
    await node('n04').click();
    expect(await page.locator('.peers [aria-pressed="true"]').count()).toBe(1);
  });

  it.each([
    ['mouse', (target: Locator) => target.click({ delay: 100 })],
    ['keyboard', press],
  ])('adds a split to a split, says "may stop", and loses no press in the banner, by %s', async (_, use) => {
    const run = async (target: Locator, command: string) => {
      await use(target);
      await page.locator('.action-line .answered summary', { hasText: command }).waitFor();
    };
    await openNetwork();
    for (const name of ['n03', 'n07']) await use(node(name));
    await run(button('Skew clock 2'), 'skew n03');

    // The selection has been acted on, also after a reload.
    await page.reload();
    await use(node('n08'));
    await run(button('Split off'), 'partition n08');
    expect(await page.locator('.faults').textContent()).not.toContain('Finality');

    await use(node('n09'));
    await run(button('Split off'), 'partition n08 n09');
    expect(await page.locator('.faults').textContent()).toContain('Finality may stop: only 6 of 8 connected');
    await use(node('n11'));
    await run(button('Kill'), 'kill n11');

    await run(banner('Heal'), 'heal');
    await run(banner('Start n11'), 'start n11');
    await run(banner('Reset the clocks'), 'skew n03 0ms');
    expect((await survey()).activeFaults).toEqual([]);
  });

  it('advances one step from another page', async () => {
    const call = callOf({ url: findUrl() });
    const { settledSteps } = await call('community_getKpis');
    await openPage(page, findUrl(), 'market');
    await button('+1 step').click();
    await page.locator('.action-line .answered').waitFor();

    const { step } = await call('chain_getInfo');
    expect((await call('community_getKpis')).settledSteps).toBe(settledSteps + 1);
    expect(await page.locator('.clock p').textContent()).toMatch(
      new RegExp(`^Step ${step}\\D.* ${String((10 + step) % 24).padStart(2, '0')}:00$`),
    );
  });

  it('finds each of 110 nodes by name, and has no fault controls where actions are refused', async () => {
    const recorded = JSON.parse(gunzipSync(readFileSync(HUNDRED)).toString());
    let verbs = recorded.verbs;
    await page.route(`${findUrl()}/`, async (route) => {
      const calls = [route.request().postDataJSON()].flat();
      const id = calls.find(({ method }) => method === 'lab_getNodes')?.id;
      if (id === undefined) return route.continue();

      const answers = [await (await route.fetch()).json()].flat();
      const json = answers.map((each) =>
        each.id === id ? { ...each, result: { ...recorded, findings: [], builds: [], verbs } } : each,
      );
      return route.fulfill({ json });
    });

    await openNetwork();
    const names = recorded.nodes.map(({ name }) => name);
    const field = page.getByRole('combobox', { name: 'Find a node' });
    await field.fill(names.at(-1));
    await field.press('Enter');
    await page.getByRole('region', { name: names.at(-1), exact: true }).waitFor();
    await field.fill(names.slice(0, -1).join(' '));
    await field.press('Enter');
    await button('Kill 110').waitFor();
    await measureLayout();

    verbs = [];
    await page.locator('.node-actions').waitFor({ state: 'detached' });
    expect(await button('Split in halves').count()).toBe(0);
    expect(await page.locator('.peers [aria-pressed="true"]').count()).toBe(110);
    await page.unrouteAll({ behavior: 'wait' });
  });

  it('warns before it kills its own node, and forgets the outage when the node is back', async () => {
    await openNetwork();
    await node('n01').click();
    await button('Kill').click();
    await page.getByRole('dialog').getByText(`wattmesh testnet start n01 --dir ${home.dir}`).waitFor();
    await page.keyboard.press('Enter');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    expect([await hasFocus(button('Kill')), (await survey()).activeFaults]).toEqual([true, []]);

    await button('Kill').click();
    await button('Kill anyway').click();
    await page.locator('.outage').waitFor();

    // The node closes its connections before the kill has ended.
    await expect.poll(() => runningNodes(home.dir, findTestnet(home.dir).manifest).has('n01')).toBe(false);
    await ask('testnet', 'start', 'n01', '--dir', home.dir);

    await page.getByPlaceholder('Token refused').waitFor();
    await node('n01').waitFor();
    expect(await page.locator('.outage, .action-line .bad').count()).toBe(0);
  });
});
