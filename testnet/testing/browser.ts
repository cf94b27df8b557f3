/** A real browser for the dashboard: Debian's Chromium, started and ended by the test or script that uses it. */
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import axe from 'axe-core';
import { type Browser, chromium, type Locator, type Page } from 'playwright-core';

const CANDIDATES = [
  process.env.WATTMESH_BROWSER,
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
];

/** Build output: `dist/screenshots`. */
export const SCREENSHOTS = fileURLToPath(new URL('../../dist/screenshots', import.meta.url));

/** Path of a browser on this machine; null where there is none. */
export function findBrowser(): string | null {
  return CANDIDATES.find((path): path is string => path !== undefined && existsSync(path)) ?? null;
}

export function launchBrowser(executablePath: string, timeout = 180_000): Promise<Browser> {
  // Root may not use the browser's own sandbox, and in containers tests run as root.
  const args = process.getuid?.() === 0 ? ['--no-sandbox'] : [];
  return chromium.launch({ executablePath, args, timeout });
}

/** Errors and cross-origin requests recorded from a page. */
export interface Watch {
  readonly errors: string[];
  /** Requests to other origins. */
  readonly foreign: string[];
}

export function watch(page: Page, origin: string): Watch {
  const seen: Watch = { errors: [], foreign: [] };
  page.on('console', (message) => {
    if (message.type() === 'error') seen.errors.push(message.text());
  });
  page.on('pageerror', (error) => seen.errors.push(error.message));
  page.on('request', (request) => {
    const url = new URL(request.url());
    if (url.origin !== origin && url.protocol !== 'ws:') seen.foreign.push(request.url());
    if (url.protocol === 'ws:' && `http://${url.host}` !== origin) seen.foreign.push(request.url());
  });
  return seen;
}

/** Opens a dashboard page and waits until it has rendered its data. */
export async function openPage(page: Page, origin: string, name: string): Promise<void> {
  await page.goto(`${origin}/${name}`);
  await page.locator('main h1').waitFor();
  await page.getByText('Loading …').first().waitFor({ state: 'detached' });
}

const MAX_TABS = 120;

/** Moves the focus to an element with Tab or Shift+Tab alone. Throws if they do not reach it. */
export async function tabTo(target: Locator): Promise<void> {
  for (let tabs = 0; tabs < MAX_TABS; tabs++) {
    const key = await target.evaluate((element) => {
      const focused = element.ownerDocument.activeElement!;
      if (focused === element) return null;
      return focused.compareDocumentPosition(element) & element.DOCUMENT_POSITION_FOLLOWING
        ? 'Tab'
        : 'Shift+Tab';
    });
    if (key === null) return;

    await target.page().keyboard.press(key);
  }

  throw new Error(`${MAX_TABS} presses of Tab did not reach ${target}`);
}

export async function screenshot(page: Page, name: string): Promise<void> {
  mkdirSync(SCREENSHOTS, { recursive: true });
  const before = page.viewportSize()!;
  // Use the full page height; otherwise sticky elements would appear in the middle of the screenshot.
  const height = Number(await page.evaluate('document.documentElement.scrollHeight'));
  await page.setViewportSize({ width: before.width, height });
  await page.screenshot({ path: join(SCREENSHOTS, `${name}.png`) });
  await page.setViewportSize(before);
}

interface Finding {
  id: string;
  impact: string;
  nodes: string[];
}

/** Findings of axe that are serious or critical. */
export async function seriousFindings(page: Page): Promise<Finding[]> {
  await page.evaluate(axe.source);
  return page.evaluate(`axe.run(document, { resultTypes: ['violations'] }).then(({ violations }) =>
    violations
      .filter(({ impact }) => impact === 'serious' || impact === 'critical')
      .map(({ id, impact, nodes }) => ({ id, impact, nodes: nodes.slice(0, 4).map(({ html }) => html.slice(0, 200)) })),
  )`);
}

/** Labels of a chart's time axis. */
export function timeLabels(plot: Locator): Promise<string[]> {
  return plot.locator('svg text', { hasText: /\d:\d\d/ }).allTextContents();
}

/** Zooms into the middle of a chart with Ctrl + wheel and waits until its first time label is out of view. */
export async function zoomIn(plot: Locator): Promise<void> {
  const { keyboard, mouse } = plot.page();
  await plot.hover();
  const [first] = await timeLabels(plot);
  await keyboard.down('Control');
  for (let turn = 0; turn < 12; turn++) await mouse.wheel(0, -500);
  await keyboard.up('Control');
  await plot.locator('svg').getByText(first!, { exact: true }).waitFor({ state: 'detached' });
}
