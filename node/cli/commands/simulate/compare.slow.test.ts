import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findPreset } from '../../../chain/protocol/presets/presets.ts';
import { BASELINES } from '../../../home/analytics/baselines/baselines.ts';
import { KPI_KEYS } from '../../../home/analytics/kpi/kpi-table.ts';
import { drawComparison } from '../../../lab/studies/compare/charts.ts';
import { loadRuleFile } from '../../../lab/studies/compare/rule-file.ts';
import { type CompareChoice, runComparison } from '../../../lab/studies/compare/run.ts';
import { compareCsv, compareDocument, compareMarkdown } from '../../../lab/studies/compare/table.ts';
import { knowledgeOf } from '../../../lab/studies/market/community.ts';
import { jsonText } from '../../../lab/studies/market/files.ts';
import { readReportInput } from '../../../lab/studies/report/read.ts';
import { parseCsv } from '../../../outputs/reports/html/chain.ts';
import { drawNotebookCharts } from '../../../outputs/reports/html/charts.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { report } from '../report/actions.ts';

const folder = mkdtempSync(join(tmpdir(), 'wattmesh-compare-'));
const EXAMPLE = new URL('../../../../docs/examples/rule-pay-as-bid.mjs', import.meta.url).pathname;
const never = new AbortController().signal;

beforeAll(async () => {
  await installHasher();
});
afterAll(() => rmSync(folder, { recursive: true }));

const CHOICE: CompareChoice = {
  preset: 'demo',
  config: null,
  seeds: ['1', '2', '3'],
  steps: 8,
  rules: ['kda', 'mid-market-rate'],
  policies: ['none', 'maximise-p2p'],
  file: null,
  forecast: 'own',
  pricing: null,
  sizing: undefined,
  battery: undefined,
};

type Compared = ReturnType<typeof compare>;
let usual: Compared | undefined;

/** The comparison of CHOICE, made once for all tests that only read it. */
function compared(): Compared {
  usual ??= compare();
  return usual;
}

async function compare(change: Partial<CompareChoice> = {}) {
  const choice = { ...CHOICE, ...change };
  const comparison = await runComparison(choice, never, () => {});
  const document = { ...compareDocument(choice, comparison), policyDifferences: [], warnings: [] };
  return { comparison, document };
}

const measure = (document: Awaited<Compared>['document'], name: string, key: string) =>
  document.schemes.find((scheme) => scheme.name === name)!.measures.find((row) => row.key === key)!;

describe('simulate compare', () => {
  it('measures rules under policies, rules off the chain and every baseline', async () => {
    const { document } = await compare({ file: await loadRuleFile(EXAMPLE) });
    const names = document.schemes.map(({ name }) => name);
    expect(names).toEqual([
      'kda',
      'kda + maximise-p2p',
      'mid-market-rate',
      'mid-market-rate + maximise-p2p',
      'file rule-pay-as-bid',
      'pay-as-bid',
      ...Object.keys(BASELINES).map((name) => `baseline ${name}`),
    ]);
    for (const scheme of document.schemes) {
      expect(scheme.measures.map(({ key }) => key).slice(0, KPI_KEYS.length)).toEqual(KPI_KEYS);
    }
    const optimum = measure(document, 'baseline optimum', 'valueTappingShare').summary;
    expect(optimum).toMatchObject({ count: 3, mean: 1, ci95Low: 1, ci95High: 1 });
    expect(measure(document, 'kda', 'communitySavingsNanoEur').lessReference.mean).toBe(0);
    expect(measure(document, 'baseline grid-only', 'communitySavingsNanoEur').summary.mean).toBe(0);
    // Without a policy, no member is promised anything.
    expect(measure(document, 'kda', 'bonusCoverageShare').summary.mean).toBeNull();
    // An initially empty fund holds only its first levies, which cover part of the bonuses.
    const coverage = measure(document, 'kda + maximise-p2p', 'bonusCoverageShare').summary.mean;
    expect(coverage).toBeGreaterThan(0);
    expect(coverage).toBeLessThan(1);
  });

  it('is the same for the same seeds, as table, lines and text', async () => {
    const [once, again] = [await compared(), await compare()];
    expect(jsonText(again.document)).toBe(jsonText(once.document));
    const { document } = once;
    const rows = parseCsv({ path: 'x', text: compareCsv(document) }, ['scheme', 'measure', 'mean']);
    expect(rows).toHaveLength(document.schemes.length * document.schemes[0]!.measures.length);
    const shown = rows.find((row) => row.scheme === 'kda' && row.measure === 'localShare')!;
    expect(Number(shown.mean)).toBe(measure(document, 'kda', 'localShare').summary.mean);
    expect(compareMarkdown(document)).toContain('| localShare (share) |');
  });

  it('measures the predictions of every chain, and explains every empty cell', async () => {
    const { document } = await compared();
    expect(measure(document, 'mid-market-rate', 'priceMaeMicroEurPerKwh').summary.mean).toBeGreaterThan(0);
    expect(measure(document, 'baseline optimum', 'priceMaeMicroEurPerKwh').summary.mean).toBeNull();
    const text = compareMarkdown(document);
    expect(text).not.toMatch(/\| +\|/);
    expect(text).toContain('manipulationGainRatio: wattmesh simulate manipulation measures it');
    const rows = parseCsv({ path: 'x', text: compareCsv(document) }, ['mean', 'note']);
    for (const { mean, note } of rows) expect(mean === '').toBe(note !== '');
  });

  it('draws every figure of the notebook from sums that add up', async () => {
    const { comparison, document } = await compared();
    const { figures } = comparison;
    const drawn = drawNotebookCharts(figures).map(({ name }) => name.slice(0, 2));
    expect(drawn.slice(0, 2)).toEqual(['00', '00']);
    expect(drawn.slice(2)).toEqual(Array.from({ length: 15 }, (_, i) => String(i + 1).padStart(2, '0')));
    const local = figures.steps.reduce((sum, { localWh }) => sum + localWh, 0);
    expect(local).toBeGreaterThan(0);
    expect(figures.betweenWh.flat().reduce((sum, wh) => sum + wh, 0)).toBe(local);
    expect(figures.members.reduce((sum, { localBoughtWh }) => sum + localBoughtWh, 0)).toBe(local);
    for (const block of figures.blocks) expect(block.leadingZerosHex).toBeGreaterThanOrEqual(3);
    for (const { svg } of [...drawNotebookCharts(figures), ...drawComparison(document)]) {
      expect(svg).toMatch(/^<svg [^>]+>/);
      expect(svg).not.toMatch(/NaN|undefined|<script/);
    }
  });

  it('counts the members that pay more under each rule and policy, with a reason', async () => {
    const { document } = await compared();
    const lines = compareMarkdown(document).split('\n');
    for (const { name, kind, worseOff } of document.schemes) {
      const line = lines.find((text) => text.startsWith(`| ${name} | ${worseOff.length} | 36 |`));
      expect(line !== undefined, name).toBe(kind === 'rule');
      const counts = line?.split('|').slice(4, -1).map(Number) ?? [];
      expect(counts.reduce((sum, count) => sum + count, 0)).toBe(kind === 'rule' ? worseOff.length : 0);
    }
  });

  it("assumes the capabilities of real nodes, except in the seed's study, which is labelled", async () => {
    const { document } = await compare({ forecast: undefined });
    expect(document).toMatchObject({ forecast: 'own', sizing: 'point', study: null });
    expect(compareMarkdown(document)).not.toContain('Study mode');
    const parity = { preset: 'polito-2025', seeds: ['1'], policies: ['none'], rules: ['pairwise-midpoint'] };
    const seed = await compare({ ...parity, forecast: undefined } as Partial<CompareChoice>);
    expect(seed.document).toMatchObject({ forecast: 'perfect', sizing: 'point', study: 'seed parity' });
    expect(compareMarkdown(seed.document)).toContain('Study mode "seed parity"');
  });

  it("lets the caller set members' forecasts and order sizing", () => {
    const preset = findPreset('polito-2025')!;
    const nobody = { forecast: undefined, sizing: undefined, battery: undefined };
    const node = { dispatcher: 'look-ahead', efficiencyBps: 9000, isPowerLimited: true };
    expect(knowledgeOf({ preset: findPreset('turin-100')! }, nobody)).toEqual({
      forecast: 'own',
      sizing: 'hedged',
      battery: node,
      label: null,
    });
    const lossless = { dispatcher: 'greedy', efficiencyBps: 10_000, isPowerLimited: false };
    expect(knowledgeOf({ preset }, nobody)).toEqual({
      forecast: 'perfect',
      sizing: 'point',
      battery: lossless,
      label: 'seed parity',
    });
    expect(knowledgeOf({ preset: findPreset('demo')! }, nobody)).toMatchObject({ sizing: 'point' });
    expect(knowledgeOf({ preset }, { ...nobody, forecast: 'own' })).toMatchObject({ sizing: 'point' });
    expect(knowledgeOf({ preset }, { ...nobody, sizing: 'hedged' })).toMatchObject({ forecast: 'perfect' });
    const planned = { ...lossless, dispatcher: 'look-ahead' };
    expect(knowledgeOf({ preset }, { ...nobody, battery: 'look-ahead' }).battery).toEqual(planned);
  });

  it('stops at a custom rule that breaks an invariant, and names it', async () => {
    const path = join(folder, 'greedy.mjs');
    writeFileSync(
      path,
      'export default (book) => ({ fills: book.count < 2 ? [] : [{ sellerIndex: 0, buyerIndex: 0, energyWh: 1, sellerPriceMicroEurPerKwh: 0, buyerPriceMicroEurPerKwh: 0, networkFeeMicroEurPerKwh: 0 }] });',
    );
    const file = await loadRuleFile(path);
    await expect(compare({ file })).rejects.toMatchObject({
      code: 'RULE_INVARIANT',
      details: { invariant: 'asks sell and bids buy' },
    });
    writeFileSync(join(folder, 'none.mjs'), 'export const rule = 1;');
    await expect(loadRuleFile(join(folder, 'none.mjs'))).rejects.toMatchObject({ code: 'RULE_FILE' });
    await expect(loadRuleFile(join(folder, 'absent.mjs'))).rejects.toMatchObject({ code: 'RULE_FILE' });
  });
});

describe('report', () => {
  it('makes one page of a comparison that fetches nothing and runs only the chart viewer', async () => {
    const { comparison, document } = await compared();
    writeFileSync(join(folder, 'compare.json'), jsonText(document));
    writeFileSync(join(folder, 'figures.json'), jsonText(comparison.figures));
    await report({ folder, out: undefined }, () => 'viewer()');
    const page = readFileSync(join(folder, 'report.html'), 'utf8');
    expect(page.replace('<script>viewer()</script>', '')).not.toMatch(
      /<script|https?:|src=|@import|url\((?!#)/,
    );
    expect(page.match(/<figure>/g)).toHaveLength(17 + drawComparison(document).length);
    expect(page).toContain('mid-market-rate + maximise-p2p: members saved');
    expect(page).toContain('Market studies do not mine');
    expect(page).not.toContain('figures are unavailable');
    rmSync(join(folder, 'compare.json'));
  });

  it('reads the files of a testnet: every trade once, though both parties list it', async () => {
    const trade = {
      sender: 'p-0000',
      receiver: 'p-0001',
      amount: 0.5,
      price_per_kWh: 0.1,
      type: 'AUCTION',
      hour: 9,
    };
    const grid = { ...trade, sender: 'aggregator', receiver: 'p-0001', amount: 0.25, type: 'GRID_buy' };
    const cell = (value: unknown) => `"${JSON.stringify(value).replaceAll('"', '""')}"`;
    const run = mkdtempSync(join(folder, 'run-'));
    const columns =
      'id,step,step_start_utc,neighbourhood,transactions,money_balance_nano_eur,pv_capacity_wp,bonus_nano_eur,penalty_nano_eur,load_wh';
    const time = '2025-08-15T07:00:00.000Z';
    writeFileSync(
      join(run, 'prosumer_stats.csv'),
      `${columns}\np-0000,0,${time},Centro,${cell([trade])},51000000,1000,1000000,0,200\np-0001,0,${time},Aurora,${cell([trade, grid])},-77000000,0,0,2000000,400\n`,
    );
    writeFileSync(
      join(run, 'blockchain_stats.csv'),
      `step,all_competitors,all_powers,winner_miner,num_pending_transactions,leading_zeros_hex\n0,${cell(['p-0000', 'p-0001'])},"[0.4,null]",p-0000,7,3\n`,
    );
    const checks = [{ name: 'same final block', ok: true, detail: 'x <b>' }];
    const summary = {
      ok: true,
      preset: 'demo',
      seed: '1',
      steps: 1,
      checks,
      tiers: {},
      blocks: 9,
      blocksMined: 9,
      blocksStale: 0,
      meanBlockMs: 2000,
    };
    writeFileSync(join(run, 'summary.json'), JSON.stringify(summary));
    writeFileSync(join(run, 'kpis.csv'), 'kpi,value,unit\nimportWh,750,Wh\npvWh,,Wh\n');
    const input = readReportInput(run);
    expect(input.figures.steps[0]).toMatchObject({
      bonusNanoEur: 1_000_000,
      penaltyNanoEur: 2_000_000,
      gridBuyMicroEurPerKwh: 100_000,
      loadMeanWh: 300,
      pvMeanWh: null,
    });
    await report({ folder: run, out: join(run, 'page.html') }, () => 'viewer()');
    const page = readFileSync(join(run, 'page.html'), 'utf8');
    expect(page).toContain('2 members traded 0.500 kWh with each other at 0.1000 EUR/kWh');
    expect(page).toContain('bought 0.250 kWh from the grid');
    expect(page).toContain('66.7 % of purchased energy came from members');
    expect(page).toContain('x &lt;b&gt;');
    expect(page).toContain('<tr><td>metered import (kWh)</td><td>0.75</td>');
    expect(page).toContain('<tr><td>PV generation (kWh)</td><td>behind-the-meter data is missing');
    expect(page).not.toMatch(/NaN|undefined/);
    expect(readdirSync(run)).toContain('page.html');
    const stats = join(run, 'prosumer_stats.csv');
    writeFileSync(stats, readFileSync(stats, 'utf8').replace('51000000', '"51,000,000"'));
    expect(() => readReportInput(run)).toThrow('row 2, column money_balance_nano_eur: expected a number');
  });

  it('reports missing or corrupt files', async () => {
    const empty = mkdtempSync(join(folder, 'empty-'));
    await expect(report({ folder: empty, out: undefined })).rejects.toMatchObject({
      code: 'REPORT_NOT_FOUND',
    });
    writeFileSync(join(empty, 'summary.json'), '{"a":');
    await expect(report({ folder: empty, out: undefined })).rejects.toMatchObject({ code: 'REPORT_INPUT' });
    writeFileSync(join(empty, 'summary.json'), '{"checks":[]}');
    writeFileSync(join(empty, 'prosumer_stats.csv'), 'id,step\n1,2\n');
    writeFileSync(join(empty, 'blockchain_stats.csv'), '');
    await expect(report({ folder: empty, out: undefined })).rejects.toMatchObject({ code: 'REPORT_INPUT' });
  });
});
