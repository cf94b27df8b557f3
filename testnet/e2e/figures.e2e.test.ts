/** Reads every figure of one small run from each of its outputs, and finds one value. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { FIGURES, type FigureKey, type RunFigures } from '../../node/chain/accounting/figures.ts';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import type { Summary } from '../../node/outputs/reports/chain/summary.ts';
import { findBrowser, launchBrowser, openPage } from '../testing/browser.ts';
import { launchWattmesh, wattmesh } from '../testing/daemon.ts';
import { makeTestnetHome } from '../testing/testnet.ts';

const LIMIT_MS = 600_000;
const STEPS = 3;

const { dir, remove } = makeTestnetHome();
const read = (name: string) => readFileSync(join(dir, name), 'utf8');
const readCsv = (name: string) => parse<Record<string, string>>(read(name), { columns: true });

let figures: RunFigures;
let summary: Summary;
let printed: string;
let url: string;
let opened: ReturnType<typeof launchWattmesh> | undefined;

beforeAll(async () => {
  // In the morning the demo's homes both share energy and import it, so the regulator levies and rewards.
  const options = ['--single-process', '--steps', String(STEPS), '--verbose', '--dir', dir];
  const { code, out, err } = await wattmesh('testnet', 'run', ...options);
  expect(code, out + err).toBe(0);
  printed = out.slice(out.indexOf('\nFigures\n'));
  summary = JSON.parse(read('summary.json'));
  figures = summary.figures!;

  opened = launchWattmesh('testnet', 'open', '--dir', dir, '--json');
  url = JSON.parse(String(await Promise.race([once(opened.child.stdout!, 'data'), opened.exit]))).url;
}, LIMIT_MS);

afterAll(async () => {
  await Promise.all([wattmesh('testnet', 'down', '--dir', dir), opened?.exit]);
  await remove();
}, LIMIT_MS);

/** A node does not report the grid import. */
const listKeys = ({ onNode }: { onNode: boolean }) =>
  (Object.keys(figures) as (keyof RunFigures)[]).filter((key) => !onNode || key !== 'gridImportWh');

const SCALES = { EUR: 1e9, '€': 1e9, kWh: 1000, Wh: 1, '%': 0.01, '': 1 };

/** The text, such as `0.42 EUR`, must agree with the summary up to its last digit. */
function expectShown(key: keyof RunFigures, text: string | null | undefined): void {
  const shown = text?.replace('a loss under 0.0001', '-0.0000').replace('−', '-') ?? '';
  const [, number, decimals = '', unit = ''] = /^(-?\d+(?:\.(\d+))?)\s?(EUR|€|kWh|Wh|%)?/.exec(shown) ?? [];
  const scale = SCALES[unit as keyof typeof SCALES];

  const gap = Math.abs(Number(number) * scale - Number(figures[key]));
  expect(gap, `${key} is ${figures[key]}, but shown as ${text}`).toBeLessThan(scale / 10 ** decimals.length);
}

/** The text after a figure's name, in the terminal's two columns. */
const findField = (output: string, key: FigureKey) =>
  new RegExp(`^ *${FIGURES[key].name}  +(.*)$`, 'm').exec(output)?.[1];

it('has figures that tell the savings and payments apart', () => {
  const { savingsWithStoresNanoEur, meteredSavingNanoEur, sharingChargesNanoEur, leviesNanoEur } = figures;
  expect(new Set([savingsWithStoresNanoEur, meteredSavingNanoEur, sharingChargesNanoEur, '0']).size).toBe(4);
  expect(leviesNanoEur).not.toBe('0');
});

it('prints them in the summary', () => {
  for (const key of listKeys({ onNode: false })) expectShown(key, findField(printed, key));
});

it('writes them to kpis.csv, and as the sums of the other files', () => {
  const kpis = new Map(readCsv('kpis.csv').map(({ kpi, value }) => [kpi, value]));
  for (const key of listKeys({ onNode: false })) expect(kpis.get(key), key).toBe(String(figures[key]));

  // In savings.csv, money has nine decimals.
  const sum = (file: string, column: string) =>
    String(readCsv(file).reduce((total, row) => total + BigInt(row[column]!.replace('.', '')), 0n));
  expect(sum('savings.csv', 'saving_with_stores')).toBe(figures.savingsWithStoresNanoEur);
  expect(sum('savings.csv', 'saving')).toBe(kpis.get('membersSavingsNanoEur'));
  expect(sum('prosumer_stats.csv', 'saving_nano_eur')).toBe(kpis.get('membersSavingsNanoEur'));

  const columns = {
    cost_nano_eur: ['settledCostNanoEur'],
    netted_bought_wh: ['nettedWh'],
    bought_from_members_wh: ['boughtContractWh', 'boughtAuctionWh'],
    bought_from_aggregator_wh: ['boughtGridWh'],
    sold_to_aggregator_wh: ['soldGridWh'],
    network_fee_nano_eur: ['feesOnTradesNanoEur'],
    sharing_charges_nano_eur: ['sharingChargesNanoEur'],
    levy_nano_eur: ['leviesNanoEur'],
    penalty_nano_eur: ['penaltiesNanoEur', 'leviesNanoEur'],
    bonus_nano_eur: ['bonusesNanoEur', 'rewardsNanoEur'],
    refund_nano_eur: ['refundsNanoEur'],
  } as const;
  for (const [column, keys] of Object.entries(columns)) {
    const expected = keys.reduce((total, key) => total + BigInt(figures[key]!), 0n);
    expect(sum('prosumer_stats.csv', column), column).toBe(String(expected));
  }
});

it('serves them by RPC', async () => {
  const call = callOf({ url, timeoutMs: LIMIT_MS });
  const kpis = await call('community_getKpis');
  const { saving } = (await call('chain_getInfo')).ended!.run!;

  expect(kpis).toMatchObject({ fromStep: 0, toStep: STEPS - 1, settledSteps: STEPS });
  expect({
    ...kpis.figures,
    savingsWithStoresNanoEur: saving!.savingNanoEur,
    membersWorseOffWithStores: saving!.membersWorseOff,
    gridImportWh: figures.gridImportWh,
  }).toEqual(figures);
});

it("has the ledger's balances and bills, which differ from the costs by the miners' fees", async () => {
  const { items } = await callOf({ url, timeoutMs: LIMIT_MS })('prosumer_list');
  const { balancesNanoEur, billsNanoEur, minerFeesNanoEur } = summary.ledger!;

  expect(balancesNanoEur).toEqual(Object.fromEntries(items.map((row) => [row.id, row.balanceNanoEur])));
  expect(BigInt(billsNanoEur)).toBe(-items.reduce((sum, row) => sum + BigInt(row.balanceNanoEur), 0n));
  expect(BigInt(billsNanoEur) + BigInt(minerFeesNanoEur)).toBe(BigInt(figures.settledCostNanoEur!));
  expect(read('report.html')).toContain(`Member balances total ${(-billsNanoEur / 1e9).toFixed(4)} EUR`);
});

it('splits the saving of each home as the CSV files do', () => {
  const sumOwn = (id: string, column: string) =>
    String(
      readCsv('prosumer_stats.csv').reduce(
        (sum, row) => sum + (row.id === id ? BigInt(row[column]!) : 0n),
        0n,
      ),
    );

  expect(summary.worseOff).toHaveLength(figures.membersWorseOffWithStores!);
  expect(summary.homeSavings).toHaveLength(readCsv('savings.csv').length);
  for (const { member, leviesNanoEur, rewardsNanoEur, refundsNanoEur } of summary.homeSavings!) {
    expect([leviesNanoEur, rewardsNanoEur, refundsNanoEur]).toEqual(
      ['penalty', 'bonus', 'refund'].map((name) => sumOwn(member, `${name}_nano_eur`)),
    );
  }
});

it("serves the homes' own use as their rows give it", async () => {
  const expected = Array(STEPS).fill(0);
  for (const { step, load_wh, import_wh, export_wh } of readCsv('prosumer_stats.csv'))
    expected[step] += Math.max(0, load_wh - Math.max(0, import_wh - export_wh));

  const { day } = await callOf({ url, timeoutMs: LIMIT_MS })('community_getOverview');
  expect(day.map(({ tiers }) => tiers.ownWh)).toEqual(expected);
});

it('prints them in community kpis, led by the saving', { timeout: LIMIT_MS }, async () => {
  const { code, out, err } = await wattmesh('community', 'kpis', '--dir', dir);

  expect(code, err).toBe(0);
  expect(out).toMatch(/^steps .*\nsaving /);
  for (const key of listKeys({ onNode: true })) expectShown(key, findField(out, key));
});

describe.runIf(findBrowser() !== null)('the dashboard', { timeout: LIMIT_MS }, () => {
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    browser = await launchBrowser(findBrowser()!);
    page = await browser.newPage({ locale: 'en-GB' });
    // Below the test's limit, so that a failure names its locator.
    page.setDefaultTimeout(LIMIT_MS / 4);
  }, LIMIT_MS);
  afterAll(() => browser?.close(), LIMIT_MS);

  const readTile = (label: RegExp) => page.locator('.figure', { hasText: label }).locator('a').textContent();
  const follow = (name: string) => page.locator(`nav a[href="/${name}"]`).click();

  it("shows the member's saving on My home", async () => {
    const saving = Number(readCsv('savings.csv')[0]!.saving_with_stores);
    await openPage(page, url, 'home');

    const card = page.locator('.card', { hasText: 'Against the same home without a community' });
    expect(await card.locator('.headline').textContent()).toBe(`€${Math.abs(saving).toFixed(2)}`);
    expect(await card.textContent()).toContain('until 15 Aug, 12:00');
  });

  it('shows them all, led by one saving', async () => {
    await openPage(page, url, 'live');

    for (const key of listKeys({ onNode: true }))
      expectShown(key, await page.locator(`[data-figure="${key}"] b`).textContent());
    // The locator refuses a second tile.
    expectShown('savingsWithStoresNanoEur', await readTile(/saving/i));
  });

  it("shows the run's levies, and no form that would sign", async () => {
    await follow('regulator');
    await page.getByRole('columnheader', { name: 'levy' }).first().waitFor();
    expectShown('leviesNanoEur', await readTile(/^Levies/));
    expect(await page.getByLabel('RPC token').count()).toBe(0);

    await follow('market');
    await page.getByRole('heading', { name: /^Order book of step \d+$/ }).waitFor();
    expect(await page.getByLabel('RPC token').count()).toBe(0);
  });

  it('leads from the number of homes that are worse off to those homes', async () => {
    await openPage(page, url, 'live');
    await page.getByRole('link', { name: 'Members worse off' }).click();
    const homes = page.getByRole('region', { name: 'Homes that are worse off' });
    await expect
      .poll(async () => (await homes.boundingBox())!.y)
      .toBeLessThan(page.viewportSize()!.height - 100);
    expect(await homes.getByRole('link').count()).toBe(figures.membersWorseOffWithStores);

    await homes.getByRole('link').first().click();
    const own = page.getByRole('region', { name: 'Why this home is worse off' });
    expect(await own.getByRole('cell').last().innerText()).toBe(
      (summary.worseOff![0]!.savingNanoEur / 1e9).toFixed(4),
    );
  });

  it("finds a settlement by the id on a member's statement", async () => {
    await openPage(page, url, 'member');
    const link = page.locator('a[href*="settled="]:has(code)').first();
    const href = await link.getAttribute('href');

    await page.getByRole('searchbox').fill(await link.innerText());
    await page.keyboard.press('Enter');
    await page.waitForURL(url + href);
  });

  it('finds a trade by the shortened id that it shows', async () => {
    await follow('live');
    const link = page.getByRole('region', { name: 'Latest trades' }).locator('a:has(code)').first();
    const id = await link.getAttribute('title');

    await page.getByRole('searchbox').fill(await link.innerText());
    await page.keyboard.press('Enter');
    await page.waitForURL(`**/ledger?trade=${id}`);
  });
});
