/** The HTML report in a real browser, with and without script. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import {
  findBrowser,
  launchBrowser,
  seriousFindings,
  timeLabels,
  watch,
  zoomIn,
} from '../testing/browser.ts';
import { wattmesh } from '../testing/daemon.ts';

const executable = findBrowser();
const NAME = '</script><i>A & B';

it.skipIf(executable === null)('shows report charts offline; script adds tooltips and zoom', async () => {
  const out = mkdtempSync(join(tmpdir(), 'wattmesh-report-'));
  onTestFinished(() => rmSync(out, { recursive: true }));
  const run = ['simulate', 'run', '--market-only', '--preset', 'demo', '--steps', '8', '--out', out];
  expect(await wattmesh(...run)).toMatchObject({ code: 0 });
  const figures = JSON.parse(readFileSync(join(out, 'figures.json'), 'utf8'));
  for (const member of figures.members) member.balanceNanoEur = 1_250_000_000;
  writeFileSync(join(out, 'figures.json'), JSON.stringify(figures));
  const summary = JSON.parse(readFileSync(join(out, 'summary.json'), 'utf8'));
  for (const member of summary.savings.members) member.name = NAME;
  writeFileSync(join(out, 'summary.json'), JSON.stringify(summary));
  expect(await wattmesh('report', out)).toMatchObject({ code: 0 });
  const url = pathToFileURL(join(out, 'report.html'));
  const browser = await launchBrowser(executable!);
  onTestFinished(() => browser.close());

  const plain = await browser.newPage({ javaScriptEnabled: false });
  await plain.goto(url.href);
  expect(await plain.locator('svg:visible').count()).toBe(8);
  expect(await plain.locator('figure table').count()).toBe(25);

  const page = await browser.newPage();
  const seen = watch(page, url.origin);
  await page.goto(url.href);
  await page.getByText('More charts').click();
  expect(await page.locator('svg:visible').count()).toBe(24);
  const balances = page.getByRole('img', { name: 'Net income per member' });
  await balances.hover();
  await balances.locator('.chart-tooltip b').waitFor();
  expect(await balances.locator('.chart-tooltip').innerText()).toBe(`member: ${NAME}\nnet income: 1.25`);
  const day = page.getByRole('img', { name: 'Energy over the day' });
  await zoomIn(day);
  expect(await timeLabels(page.getByRole('img', { name: 'PV generation' }))).toEqual(await timeLabels(day));
  expect(await seriousFindings(page)).toEqual([]);

  // On a phone in dark mode, the page is dark and the whole chart fits.
  await page.emulateMedia({ colorScheme: 'dark' });
  await page.setViewportSize({ width: 360, height: 740 });
  await expect.poll(async () => (await day.locator('svg').boundingBox())!.width).toBeLessThan(360);
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(360);
  expect(await page.evaluate('getComputedStyle(document.body).backgroundColor')).toBe('rgb(24, 33, 29)');
  expect(await seriousFindings(page)).toEqual([]);
  expect(seen).toEqual({ errors: [], foreign: [] });
});
