/** Measures the dashboard in a real browser: update latency, and responsiveness with a long chain. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Browser, Page } from 'playwright-core';
import { dataFolder } from '../../node/config/data-folder.ts';
import { readJsonFile } from '../../node/config/json-file.ts';
import { NodeKeys } from '../../node/config/node-config.ts';
import { brokerPassword } from '../../node/metering/mqtt/credentials.ts';
import { createMeterPublisher } from '../../node/metering/mqtt/publisher.ts';
import type { Genesis } from '../../node/protocol/types.ts';
import { PAGE_NAMES } from '../../node/rpc/page-names.ts';
import { calendarNow, meteringSecret } from '../../node/services/metering/metering.ts';
import { nearestRankQuantile } from '../../node/util/statistics.ts';
import { findBrowser, launchBrowser, openPage } from '../../testnet/testing/browser.ts';
import { type Daemon, startDaemon } from '../../testnet/testing/daemon.ts';
import { writeDashboardChain } from './dashboard-chain.ts';
import { type Benchmark, round } from './interface.ts';

const CHAIN = { members: 1000, blocks: 10_000, steps: 40 };
/** Pause between interactions, to let their effects finish. */
const PAUSE_MS = 700;
/** The browser does not report shorter events. */
const LEAST_MS = 16;
const PER_SECOND = 100;
const PUBLISH_MS = 20_000;
const METER = 'p-0000';
const SILENT = { debug() {}, info() {}, warn() {}, error() {} };

/** Runs in the page: records each interaction's time to the next paint, and every task above 50 ms. */
const NOTE_EVENTS = `
  window.noted = { interactions: {}, tasks: [] };
  new PerformanceObserver((list) => {
    for (const { interactionId, duration } of list.getEntries()) {
      if (interactionId > 0) noted.interactions[interactionId] = Math.max(noted.interactions[interactionId] ?? 0, duration);
    }
  }).observe({ type: 'event', durationThreshold: ${LEAST_MS}, buffered: true });
  new PerformanceObserver((list) => {
    for (const { duration } of list.getEntries()) noted.tasks.push(duration);
  }).observe({ type: 'longtask', buffered: true });`;

interface Noted {
  interactions: Record<string, number>;
  tasks: number[];
}

/** Browses the dashboard like a user. Returns the number of interactions. */
async function lookAround(page: Page): Promise<number> {
  let done = 0;
  const act = async (action: () => Promise<void>) => {
    await action();
    done++;
    await delay(PAUSE_MS);
  };
  const press = (key: string) => act(() => page.keyboard.press(key));
  const click = (name: string) => act(() => page.getByRole('button', { name }).first().click());
  for (const name of PAGE_NAMES.filter((known) => known !== 'lab')) {
    await act(() => page.locator(`nav a[href="/${name}"]`).click());
    await page.locator('main table, main svg').first().waitFor();
    if (name === 'live' || name === 'market' || name === 'map') {
      for (let i = 0; i < 3; i++) await click('Previous step');
    }
    if (name === 'ledger') for (let i = 0; i < 3; i++) await click('Older');
    if (name === 'map') await click('Centro');
    if (name === 'regulator') await click('Show all');
    if (name === 'member') {
      await page.getByRole('combobox', { name: 'Member' }).focus();
      for (let i = 0; i < 3; i++) await press('ArrowDown');
    }
  }
  for (const key of ['/', '9', '9', '9', 'Enter']) await press(key);
  return done;
}

/** Baseline: ms from a click to the next paint on a page with only a button. */
async function emptyInteraction(browser: Browser): Promise<number> {
  const page = await browser.newPage();
  await page.setContent('<button onclick="this.textContent += 1">x</button>');
  await page.evaluate(`new Promise((resolve) => {
    const button = document.querySelector('button');
    window.took = [];
    button.addEventListener('click', ({ timeStamp }) => requestAnimationFrame(() => setTimeout(() => took.push(performance.now() - timeStamp))));
    resolve();
  })`);
  for (let i = 0; i < 20; i++) {
    await page.locator('button').click();
    await delay(50);
  }
  const took = (await page.evaluate('took')) as number[];
  await page.close();
  return nearestRankQuantile(took, 0.95);
}

async function benchInteraction(browser: Browser, { url }: Daemon): Promise<Benchmark> {
  const page = await browser.newPage({ viewport: { width: 1280, height: 860 } });
  await page.addInitScript(NOTE_EVENTS);
  await openPage(page, url, 'live');
  const done = await lookAround(page);
  const { interactions, tasks } = (await page.evaluate('noted')) as Noted;
  await page.close();
  const told = Object.values(interactions);
  const all = [...told, ...Array.from({ length: Math.max(0, done - told.length) }, () => LEAST_MS)];
  const empty = await emptyInteraction(browser);
  const { members, blocks } = CHAIN;
  return {
    name: 'dashboard-interaction',
    value: round(nearestRankQuantile(all, 0.95)),
    unit: `ms to the next paint, p95 of ${done} with ${members} members and ${blocks} blocks (longest ${round(Math.max(...all))}, longest task ${round(Math.max(0, ...tasks))})`,
    yardstick: { name: 'a click on an empty page, p95', value: round(empty), unit: 'ms' },
    ratio: round(nearestRankQuantile(all, 0.95) / empty),
  };
}

/** Runs in the page: records when each reading was first painted. */
const NOTE_READINGS = `
  window.painted = [];
  new MutationObserver(() => {
    const sequence = Number(document.querySelector('[data-reading]')?.dataset.reading ?? 0);
    if (sequence === (painted.at(-1)?.sequence ?? 0)) return;
    requestAnimationFrame(() => setTimeout(() => painted.push({ sequence, atMs: performance.timeOrigin + performance.now() })));
  }).observe(document, { subtree: true, childList: true, attributes: true, attributeFilter: ['data-reading'] });`;

async function benchMeter(browser: Browser, node: Daemon, files: ChainFiles): Promise<Benchmark> {
  const page = await browser.newPage({ viewport: { width: 1280, height: 860 } });
  await openPage(page, node.url, 'member');
  await page.evaluate(NOTE_READINGS);
  const nowMs = () => calendarNow(files.genesis, Date.now());
  const { importWh, exportWh } = await node.call('prosumer_get', { id: METER });
  const publisher = await createMeterPublisher({
    url: (await node.call('meters_list', {})).broker!,
    meterId: METER,
    password: brokerPassword(meteringSecret(readJsonFile(dataFolder(files.root).keys, NodeKeys)), METER),
    confirm: 'puback',
    nowMs,
    log: SILENT,
  });
  const total = (PER_SECOND * PUBLISH_MS) / 1000;
  const sentMs: number[] = [];
  const startedMs = performance.now();
  for (let n = 0; n < total; n++) {
    const waitMs = startedMs + (n * 1000) / PER_SECOND - performance.now();
    if (waitMs > 0) await delay(waitMs);
    sentMs.push(performance.timeOrigin + performance.now());
    publisher.publish({ sequence: n + 1, atMs: nowMs(), importWh, exportWh, powerW: 100 + (n % 50) });
  }
  await page.locator(`[data-reading="${total}"]`).waitFor();
  await delay(PAUSE_MS);
  const painted = (await page.evaluate('painted')) as { sequence: number; atMs: number }[];
  // A reading counts as shown once it, or a newer one in the same frame, is painted.
  const latencies = sentMs.map((ms, n) => painted.find(({ sequence }) => sequence > n)!.atMs - ms);
  const { syncP99Ms } = await node.call('meters_list', {});
  await publisher.close();
  await page.close();
  return {
    name: 'dashboard-meter',
    value: round(nearestRankQuantile(latencies, 0.95)),
    unit: `ms from meter to painted value, p95 of ${total} at ${PER_SECOND}/s (median ${round(nearestRankQuantile(latencies, 0.5))}, longest ${round(Math.max(...latencies))})`,
    yardstick: { name: "p99 of the disk's syncs in this run", value: syncP99Ms ?? 0, unit: 'ms' },
    ratio: round(nearestRankQuantile(latencies, 0.95) / Math.max(1, syncP99Ms ?? 0)),
  };
}

type ChainFiles = { root: string; genesis: Genesis };

/** Benchmarks the dashboard of one node with a long chain. */
export async function benchDashboard(wants: (name: string) => boolean): Promise<Benchmark[]> {
  const executable = findBrowser();
  if (executable === null) throw new Error('no browser; install chromium or set WATTMESH_BROWSER');
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-bench-dashboard-'));
  const browser = await launchBrowser(executable);
  let node: Daemon | null = null;
  try {
    const files = await writeDashboardChain(dir, CHAIN);
    node = await startDaemon(files.root);
    const found: Benchmark[] = [];
    if (wants('dashboard-interaction')) found.push(await benchInteraction(browser, node));
    if (wants('dashboard-meter')) found.push(await benchMeter(browser, node, files));
    return found;
  } finally {
    await browser.close();
    await node?.stop();
    rmSync(dir, { recursive: true, force: true });
  }
}
