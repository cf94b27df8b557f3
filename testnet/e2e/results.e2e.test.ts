/** A form's result follows its subject, and goes when it stops being true. The homes place no orders of their own. */
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { testSigner } from '../../node/chain/market/testing/helpers.ts';
import { isDecree } from '../../node/chain/protocol/kinds.ts';
import { transactionMessage } from '../../node/chain/protocol/signing.ts';
import { decodeDecreeFile, encodeDecreeFile } from '../../node/daemon/api/regulator/decree-file.ts';
import { startTestnet, type Testnet } from '../kit/index.ts';
import { findBrowser, launchBrowser, openPage, seriousFindings } from '../testing/browser.ts';
import { build } from '../testing/daemon.ts';

const executable = findBrowser();
/** The last of the two miners. */
const REGULATOR = 'n02';
const SECOND_REGULATOR = testSigner('second regulator');

describe.skipIf(executable === null)("the results of the dashboard's forms", { timeout: 300_000 }, () => {
  let net: Testnet;
  let browser: Browser;
  let page: Page;

  const call = (method, params = {}) => net.node(REGULATOR).call(method, params);
  const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });
  const sanctions = () => page.getByRole('form', { name: 'Sanctions' });
  const orderForm = () => page.locator('form.order-form');

  async function open(address: string) {
    const { url, token } = net.node(REGULATOR);
    await page.goto('about:blank');
    await openPage(page, url, `${address}#token=${token}`);
  }

  /** Lets `handle` deal with the requests that call this method. */
  const intercept = (method: string, handle) =>
    page.route('**/', (route) =>
      route.request().postData()?.includes(method) ? handle(route) : route.fallback(),
    );

  /** A miner may have prepared the next block before the decree reached it. */
  async function includeDecrees() {
    const isWaiting = async () => (await call('tx_getPending')).items.some(({ kind }) => isDecree(kind));
    for (let blocks = 0; blocks < 7 && (await isWaiting()); blocks++) await net.advance({ blocks: 1 });
    expect(await isWaiting()).toBe(false);
  }

  async function cosign(transaction: string) {
    const file = decodeDecreeFile(transaction);
    const genesisRoot = Uint8Array.fromHex((await call('chain_getProof', { policy: {} })).genesisRoot);
    for (const { body, signatures } of file.transactions)
      signatures.push(SECOND_REGULATOR.sign(transactionMessage(genesisRoot, body)));

    await call('regulator_cosign', { transaction: encodeDecreeFile(file) });
  }

  /** Returns the transaction in the command for the next signer. */
  async function suspend(member: string, steps: number): Promise<string> {
    await open('regulator');
    await sanctions().getByLabel('Member').selectOption(member);
    await sanctions().getByLabel('Evidence').fill('ab'.repeat(32));
    await sanctions().getByLabel('Duration (steps)').fill(String(steps));
    await button('Suspend').click();
    await sanctions().getByText('It needs 1 more signature').waitFor();

    await sanctions().getByRole('button', { name: 'Copy' }).click();
    await sanctions().getByText('Copied.').waitFor();
    const command = await page.evaluate(() => navigator.clipboard.readText());
    return /^wattmesh regulator cosign ([0-9a-f]+)$/.exec(command)![1]!;
  }

  beforeAll(async () => {
    await build();
    const size = { miners: 2, prosumers: 2, agents: false, warmUpDays: 0 };
    net = await startTestnet({ ...size, singleProcess: true, seed: 17903 });
    await net.advance({ steps: 1 });

    const add = SECOND_REGULATOR.publicKey.toHex();
    await call('regulator_propose', { action: { kind: 'changeRegulator', add, threshold: 2, force: true } });
    await includeDecrees();

    browser = await launchBrowser(executable!);
    page = await browser.newPage({
      viewport: { width: 390, height: 844 },
      permissions: ['clipboard-read', 'clipboard-write'],
    });
    page.setDefaultTimeout(60_000);
  }, 300_000);

  afterEach(() => page.unrouteAll({ behavior: 'wait' }));

  afterAll(async () => {
    await browser?.close();
    await net?.close();
  }, 300_000);

  it("keeps a cosigner's whole command over a reload, and follows the action to its end", async () => {
    const transaction = await suspend('p-0002', 5);
    await page.reload();
    const command = sanctions().getByText(`wattmesh regulator cosign ${transaction}`);
    expect(await command.evaluate((code) => code.scrollWidth - code.clientWidth)).toBe(0);
    expect(await sanctions().getByText('cannot trade from step').count()).toBe(0);
    expect(await seriousFindings(page)).toEqual([]);

    await cosign(transaction);
    await sanctions().getByText('It waits for a block').waitFor();
    expect(await command.count()).toBe(0);

    await includeDecrees();
    await net.advance({ steps: 2 });
    const [{ fromStep }] = (await call('regulator_listActions', { kind: 'suspend' })).items;
    await sanctions().getByText(`It took effect in step ${fromStep}. Negotiated trades`).waitFor();

    await net.advance({ steps: 5 });
    await sanctions().getByText('Signed:').waitFor({ state: 'detached' });
  });

  it('withdraws the command once another action has taken its place, and signs anew', async () => {
    await suspend('p-0003', 20);
    await cosign(
      (await call('regulator_propose', { action: { kind: 'lift', member: 'p-0002' } })).transaction,
    );
    await includeDecrees();

    await sanctions().getByText('This action can no longer be cosigned').waitFor();
    expect(await sanctions().getByText('wattmesh regulator cosign').count()).toBe(0);
    await button('Suspend').click();
    await sanctions().getByText('It needs 1 more signature').waitFor();
  });

  it('keeps its doubt about the unit while the order can be cancelled', async () => {
    await open('market');
    await page.getByLabel(/^Limit/).fill('0,18');
    await button(/^Submit order/).click();
    const doubt = orderForm().getByText('Did you mean 18.00? You can cancel it below');
    await doubt.waitFor();

    await button('Cancel order').click();
    await doubt.waitFor({ state: 'detached' });
  });

  it('follows an order that got no answer, and drops the advice to repeat a cancellation', async () => {
    await net.advance({ steps: 1 });
    await open('market');
    await intercept('market_submitOrder', (route) => route.fetch().then(() => route.abort()));
    await intercept('market_cancelOrder', (route) => route.abort());
    await button(/^Submit order/).click();
    await orderForm()
      .getByText(/^The node has an order with these terms .* It waits for a block/)
      .waitFor();

    await button('Cancel order').click();
    await page.getByText('Send it again').waitFor();
    await net.advance({ steps: 3 });
    await orderForm().getByText('It was not filled').waitFor();
    await page.getByText('Send it again').waitFor({ state: 'detached' });
  });

  it('names no open step in the refusal of a closed one, whose buttons follow the clock', async () => {
    await open('market');
    await intercept('market_submitOrder', (route) => net.advance({ steps: 3 }).then(() => route.continue()));
    const { step } = (await call('market_listOpenSteps')).items.at(-1);
    await button(`Submit order for step ${step}`).click();
    await orderForm().getByRole('alert').waitFor();

    await net.advance({ steps: 2 });
    await button(new RegExp(`^Submit for step ${step + 5},`)).waitFor();
    expect(await orderForm().getByRole('alert').innerText()).toBe(
      `Step ${step} had closed, so nothing was placed. Choose another step.`,
    );
  });
});
