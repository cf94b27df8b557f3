/** How each picture of the tutorials is made, at the point where the page shows it. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { loadReadKey } from '../../node/daemon/rpc/read-key.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { readRunningFile } from '../../node/inputs/config/running-file.ts';
import { findBrowser, launchBrowser, openPage } from '../../testnet/testing/browser.ts';

/** The reader's folder and shell. */
interface Reader {
  dir: string;
  run(script: string): Promise<string>;
}

/** Both branches of a split are this long in its picture. */
const BRANCH_BLOCKS = 5;

async function inBrowser(
  width: number,
  height: number,
  use: (page: Page) => Promise<unknown>,
): Promise<void> {
  const program = findBrowser();
  if (program === null) throw new Error('no browser; install Chromium or set WATTMESH_BROWSER');

  await using browser = await launchBrowser(program);
  const page = await browser.newPage({ viewport: { width, height } });
  page.setDefaultTimeout(300_000);
  await use(page);
}

const PICTURES: Record<string, (reader: Reader, path: string) => Promise<void> | void> = {
  'policy-effect.svg': ({ dir }, path) => copyFileSync(join(dir, 'results/policy-effect.svg'), path),

  'negotiation.png': ({ dir }, path) =>
    inBrowser(900, 900, async (page) => {
      await page.goto(pathToFileURL(join(dir, 'results/report.html')).href);
      await page.locator('#negotiation').screenshot({ path });
    }),

  'plan.png': ({ dir }, path) =>
    inBrowser(900, 900, async (page) => {
      await page.goto(pathToFileURL(join(dir, 'plan/report.html')).href);
      const { height } = (await page.locator('section.first').boundingBox())!;
      await page.screenshot({ path, fullPage: true, clip: { x: 0, y: 0, width: 900, height: height + 40 } });
    }),

  'controller.png': ({ dir }, path) =>
    inBrowser(900, 900, async (page) => {
      await page.goto(pathToFileURL(join(dir, 'night/report.html')).href);
      await page.locator('section.first .result').screenshot({ path });
    }),

  'chaos-report.png': ({ dir }, path) =>
    inBrowser(900, 1000, async (page) => {
      await page.goto(pathToFileURL(join(dir, 'net/report.html')).href);
      await page.locator('svg.timeline').screenshot({ path });
    }),

  'invoice.png': ({ dir }, path) => {
    const folder = join(dir, 'billing/2025-04');
    const [first] = readdirSync(folder).filter((name) => name.endsWith('.pdf'));
    const topOfPage = ['-singlefile', '-r', '100', '-H', '960'];
    execFileSync('pdftoppm', ['-png', ...topOfPage, join(folder, first!), path.replace(/\.png$/, '')]);
  },

  'network.png': ({ run }, path) =>
    inBrowser(1280, 720, async (page) => {
      const { nodes } = JSON.parse(await run('npx wattmesh testnet status --json\n'));
      await openPage(page, nodes[0].rpc, 'network');
      for (const tone of [1, 2]) {
        const blocks = page.locator(`.followed.tone-${tone} > .block:not(.tone-5)`);
        await blocks.nth(BRANCH_BLOCKS - 1).waitFor();
      }
      await page.screenshot({ path, animations: 'disabled' });
    }),

  'two-builds.png': ({ run }, path) =>
    inBrowser(1280, 720, async (page) => {
      const { nodes } = JSON.parse(await run('npx wattmesh testnet status --json\n'));
      await openPage(page, nodes[0].rpc, 'network');
      await page.locator('.followed.tone-2 > .block:not(.tone-5)').first().waitFor();
      await page.getByRole('button', { name: 'n04', exact: true }).last().click();
      await page.evaluate('scrollTo(0, 0)');
      await page.screenshot({ path, animations: 'disabled' });
    }),

  'indexer-fork.png': (_, path) =>
    inBrowser(1280, 720, async (page) => {
      await openPage(page, 'http://127.0.0.1:18647', 'network');
      await page.locator('.followed.tone-2 > .block:not(.tone-5)').nth(1).waitFor();
      await page.screenshot({ path, animations: 'disabled' });
    }),

  'joined.png': ({ dir }, path) =>
    inBrowser(1280, 686, async (page) => {
      await openPage(page, readRunningFile(join(dir, 'mine'))!.url, 'live');
      await page.locator('svg.day').waitFor();
      await page.screenshot({ path, animations: 'disabled' });
    }),

  'by-hand.png': ({ dir }, path) =>
    inBrowser(1280, 720, async (page) => {
      await openPage(page, readRunningFile(join(dir, 'a'))!.url, 'network');
      await page.getByText(/final \(up to height [1-9]/).waitFor();
      await page.screenshot({ path, animations: 'disabled' });
    }),

  'founded.png': ({ dir }, path) =>
    inBrowser(1280, 795, async (page) => {
      const { root, readKey } = dataFolder(join(dir, 'rehearsal/home1'));
      await openPage(page, readRunningFile(root)!.url, `network#key=${loadReadKey(readKey)}`);
      await page.getByText(/final \(up to height [1-9]/).waitFor();
      await page.screenshot({ path, animations: 'disabled' });
    }),
};

export async function takePicture(name: string, reader: Reader, path: string): Promise<void> {
  const take = PICTURES[name];
  if (take === undefined) throw new Error(`scripts/tutorials/pictures.ts cannot make ${name}`);
  await take(reader, path);
}
