/**
 * The main job, `testnet run`, and the independent verifier on its chain. WATTMESH_INSTALLED names a folder with the
 * package installed (`node scripts/packed.mjs --route tarball --into DIR` makes DIR/tarball); default: this checkout.
 */
import { execFile, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { parse } from 'csv-parse/sync';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { NODE_FIGURE_KEYS } from '../../node/chain/accounting/figures.ts';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { loadWholesaleFile } from '../../node/inputs/feeds/wholesale/load.ts';
import { priceSeries } from '../../node/inputs/feeds/wholesale/series.ts';
import type { Summary } from '../../node/outputs/reports/chain/summary.ts';
import { dataFile } from '../../node/platform/util/testing/data-file.ts';
import { birthOf } from '../launcher/processes.ts';
import { findBrowser, launchBrowser, openPage } from '../testing/browser.ts';
import { lateStart } from '../testing/late-start.ts';
import { makeTestnetHome, pidsOf } from '../testing/testnet.ts';

/** Real wholesale prices, if present next to the checkout. */
const PRICES = dataFile('pun-hourly-2021-2025.csv.gz');
const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const LIMIT_MS = 600_000;
const STEPS = 6;
const hasPython = spawnSync('python3', ['--version']).status === 0;
const exec = promisify(execFile);

/** Rejects, with the command's stderr, unless it exits with 0. */
function wattmesh(...argv: string[]) {
  const env = { ...process.env, NO_COLOR: '1', NODE_OPTIONS: LATE };
  const installed = process.env.WATTMESH_INSTALLED;
  if (installed) return exec('npx', ['--no-install', 'wattmesh', ...argv], { cwd: installed, env });
  return exec(process.execPath, ['scripts/wattmesh.mjs', ...argv], { cwd: ROOT, env });
}

const { dir, remove } = makeTestnetHome();
afterAll(remove, LIMIT_MS);
const LATE = lateStart(join(dir, '..'), { n10: 2000, meters: 1000 });

/** Times of a node's log lines that contain a text. */
function loggedMs(name: string, text: string): number[] {
  const lines = readFileSync(join(dir, 'nodes', name, 'node.log'), 'utf8')
    .split('\n')
    .slice(0, -1);
  return lines.filter((line) => line.includes(text)).map((line) => JSON.parse(line).time);
}

function expectNoBlockBeforeReady(names: string[]): void {
  const startedMs = names.map((name) => loggedMs(name, 'metering started')[0]!);
  const firstBlockMs = Math.min(...names.flatMap((name) => loggedMs(name, '"event":"tip"')));
  expect(firstBlockMs).toBeLessThan(Date.now());
  expect(firstBlockMs).toBeGreaterThan(Math.max(...startedMs));
  expect(firstBlockMs).toBeGreaterThan(statSync(join(dir, 'meters', 'connected')).mtimeMs);
}

it(
  'trades six steps, verifies on every node, writes its books and leaves nothing behind',
  async () => {
    const real = existsSync(PRICES);
    const prices = real ? ['--prices', PRICES, '--date', '2024-08-15'] : [];
    // Ten miners and two light nodes.
    const options = ['--steps', String(STEPS), '--prosumers', '2', '--dir', dir, '--json', ...prices];
    const { stdout: out, stderr: err } = await wattmesh('testnet', 'run', ...options);
    const summary = JSON.parse(out) as Summary;
    expect(summary).toEqual(JSON.parse(readFileSync(join(dir, 'summary.json'), 'utf8')));
    expect(summary.checks.every((check) => check.ok)).toBe(true);
    const checks = new Map(summary.checks.map(({ name, detail }) => [name, detail]));
    expect([...checks.keys()]).toContain("the feeder's meter agrees with the members' in most steps");
    expect(checks.get('load, sun and battery of the homes agree with their meters in most steps')).toMatch(
      /^readings compared: [1-9]/,
    );
    expect(summary.nodes).toHaveLength(12);
    if (process.platform === 'linux') {
      // The bounds are wide: they catch a wrong unit.
      const { memoryMb, processes } = summary.usage!.roles[0]!;
      expect(memoryMb / processes).toBeGreaterThan(20);
      expect(memoryMb / processes).toBeLessThan(5000);
    }
    expect(summary.nodes.every((node) => node.verified)).toBe(true);
    expect(new Set(summary.nodes.map((node) => `${node.height} ${node.hash} ${node.stateRoot}`)).size).toBe(
      1,
    );
    expect(new Set(summary.nodes.map((node) => node.peerId)).size).toBe(12);
    expect(summary.tiers.AUCTION.trades + summary.tiers.P2P.trades).toBeGreaterThan(0);
    expect(Object.keys(summary.blocksPerMiner).length).toBeGreaterThanOrEqual(7);
    expect(summary.nodes.filter((node) => node.isLight)).toHaveLength(2);
    expect([...checks.keys()]).toContain('no transaction was lost');
    expectNoBlockBeforeReady(summary.nodes.map(({ name }) => name));
    expect(err).toMatch(/^12 homes traded for 6 hours, [\s\S]*^Chain +All 12 nodes agree on /m);
    expect(err).not.toContain('cause unknown');
    expect(summary.steps).toBe(STEPS);
    const steps = Array.from({ length: STEPS }, (_, step) => step);
    expect(summary.priceByStep.map(({ step }) => step)).toEqual(steps);
    if (real) {
      // Step 0 is 09:00 of that day in Turin, summer time.
      const series = priceSeries(await loadWholesaleFile(PRICES));
      const expected = steps.map((step) => series.at(Date.UTC(2024, 7, 15, 7 + step)));
      const reported = summary.priceByStep.map((step) => step.wholesaleMicroEurPerKwh);
      expect(reported).toEqual(expected);
    }
    const lines = (name: string) => readFileSync(join(dir, name), 'utf8').trimEnd().split('\n');
    const [titles, ...rows] = lines('prosumer_stats.csv');
    expect([rows.length, lines('blockchain_stats.csv').length]).toEqual([
      12 * steps.length,
      1 + steps.length,
    ]);
    // Behind-the-meter figures, which simulated homes report.
    expect(titles).toContain(',pv_generation_wh,load_wh,battery_level_wh,');
    const records = parse<Record<string, string>>(readFileSync(join(dir, 'prosumer_stats.csv')), {
      columns: true,
    });
    for (const row of records.slice(-12 * 2)) {
      expect([row.pv_generation_wh, row.load_wh, row.battery_level_wh].join()).toMatch(/^\d+,\d+,\d+$/);
    }
    expect(lines('kpis.csv').join('\n')).toMatch(/^selfConsumptionShare,0\.\d+,share,$/m);
    expect(err).toContain('Expected wall time');
    expect(err).toMatch(/^Dashboard: http:\/\/127\.0\.0\.1:\d+\/live$/m);
    expect(err).toContain('nothing left running');
    const pids = pidsOf(dir);
    expect(pids).toHaveLength(12);
    expect(pids.map(birthOf)).toEqual(pids.map(() => null));
  },
  LIMIT_MS,
);

it.runIf(hasPython)('leaves a chain that the Python verifier accepts', async () => {
  const chain = join(dir, '..', 'chain.jsonl');
  await wattmesh('export', 'chain', '--node', 'n01', '--out', chain);
  const { stdout } = await exec('python3', [join(ROOT, 'scripts/verifier/verify.py'), chain]);
  expect(stdout).toContain('every rule holds');
  const { nodes } = JSON.parse(readFileSync(join(dir, 'summary.json'), 'utf8')) as Summary;
  expect(Number(/^tip +block (\d+)/m.exec(stdout)?.[1]), stdout).toBeGreaterThanOrEqual(nodes[0]!.height);
});

it.runIf(findBrowser() !== null)(
  'opens as it ended, with the figures of its summary',
  async () => {
    const summary = JSON.parse(readFileSync(join(dir, 'summary.json'), 'utf8')) as Summary;
    const opened = wattmesh('testnet', 'open', '--dir', dir, '--json');
    const ended = Promise.allSettled([opened]);
    onTestFinished(
      async () => void (await Promise.all([wattmesh('testnet', 'down', '--dir', dir), ended])),
      LIMIT_MS,
    );
    const { url } = JSON.parse(String(await Promise.race([once(opened.child.stdout!, 'data'), opened])));

    const reorgs = loggedMs('n01', 'chain reorganised').length;
    expect(await callOf({ url })('chain_getInfo')).toMatchObject({
      step: STEPS - 1,
      staleBlocks: summary.blocksStale,
      reorgs,
    });

    // The served node answers for the seller of the report's trade too, with the token only.
    const { tradeId, step, seller } = JSON.parse(readFileSync(join(dir, 'negotiation.json'), 'utf8'));
    const asked = ['--dir', dir, '--node', seller.home, '--step', String(step), '--json'];
    const decisions = JSON.parse((await wattmesh('prosumer', 'decisions', ...asked)).stdout);
    expect(decisions).toMatchObject({ steps: [{ step, side: 'ask' }], missingSteps: [] });
    expect(decisions.negotiations).toContainEqual(expect.objectContaining({ kind: 'included', tradeId }));
    await expect(callOf({ url })('prosumer_getDecisions', {})).rejects.toThrow(/token/);

    const browser = await launchBrowser(findBrowser()!);
    onTestFinished(() => browser.close(), LIMIT_MS);
    const page = await browser.newPage();
    page.setDefaultTimeout(LIMIT_MS);
    await openPage(page, url, 'live');
    await page.getByRole('status').getByText('ended').waitFor();

    const { stdout: kpis } = await wattmesh('community', 'kpis', '--rpc', url);
    const saving = Number(summary.figures!.savingsWithStoresNanoEur) / 1e9;
    expect(Number(/^saving +(\S+)/m.exec(kpis)?.[1])).toBeCloseTo(saving, 3);

    // The page rounds to a cent, to 10 Wh and to a tenth of a per cent.
    const expectShown = async (selector: string, value: string | number | null) => {
      const [number, unit = ''] = (await page.locator(selector).textContent())!.split(' ');
      const scale = { '€': 1e9, kWh: 1000, '%': 0.01 }[unit] ?? 1;
      expect(Math.abs(Number(number) - Number(value) / scale), selector).toBeLessThan(
        unit === '%' ? 0.051 : 0.0051,
      );
    };
    await expectShown('.figure:has(dt:text-is("Saving")) a', summary.figures!.savingsWithStoresNanoEur);
    for (const key of ['membersWorseOffWithStores', ...NODE_FIGURE_KEYS] as const)
      await expectShown(`[data-figure="${key}"] b`, summary.figures![key]);

    // The chart has every step, and the range holds on the next page.
    const countSteps = () =>
      page
        .getByRole('slider', { name: 'Energy by step' })
        .evaluate(({ ariaValueMin, ariaValueMax }) => ariaValueMax - ariaValueMin + 1);
    await expect.poll(countSteps).toBe(STEPS);
    await page.getByLabel('Steps', { exact: true }).fill('2');
    await page.locator('nav a[href="/member"]').click();
    await page.getByText(`Steps 2 to ${STEPS - 1}`).waitFor();
    await expect.poll(countSteps).toBe(STEPS - 2);
  },
  LIMIT_MS,
);
