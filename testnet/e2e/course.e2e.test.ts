/** The course assignment from the command line: the closing summary, the report and the Prosumers project's set-up. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { afterAll, expect, it } from 'vitest';
import { wattmesh } from '../testing/daemon.ts';
import { auditReasons } from '../testing/reasons.ts';

const home = mkdtempSync(join(tmpdir(), 'wattmesh-course-'));
afterAll(() => rmSync(home, { recursive: true }));

function writeInput(name: string, text: string): string {
  writeFileSync(join(home, name), text);
  return join(home, name);
}

async function simulate(...argv: string[]) {
  const dir = mkdtempSync(join(home, 'run-'));
  const { code, out, err } = await wattmesh('simulate', 'run', ...argv, '--out', dir);
  expect(code, err).toBe(0);
  expect(out.trimEnd().split('\n').length).toBeLessThanOrEqual(25);

  const read = (name: string) => readFileSync(join(dir, name), 'utf8');
  const rows = (name: string) => parse<Record<string, string>>(read(name), { columns: true });
  return { dir, out, err, read, rows };
}

it('shows a regulator at work, in the summary and in a report of that day', async () => {
  const { dir, out, read, rows } = await simulate('--market-only', '--policy', 'maximise-renewables');
  expect(Number(/grid import .* kWh +(-[\d.]+) %/.exec(out)?.[1])).toBeLessThan(-20);
  expect(out).toMatch(new RegExp(`^Report +.*${basename(dir)}/report.html$`, 'm'));

  const charts = ['energy-by-tier', 'policy-effect', 'map', 'price-forecast', 'batteries', 'blocks-by-miner'];
  expect(readdirSync(join(dir, 'figures'))).toEqual(
    expect.arrayContaining(charts.map((name) => `${name}.svg`)),
  );

  const [opening] = read('report.html').split('<details class="fold">');
  expect(opening!.match(/<figure>/g)).toHaveLength(charts.length);
  expect(opening).not.toContain('a year');

  const [first] = rows('prosumer_stats.csv');
  expect(`${first!.latitude} ${first!.longitude}`).toMatch(/^45\.\d+ 7\.\d+$/);
});

it("follows the Prosumers project's labels, difficulty and start hour", async () => {
  const settings = {
    hours: 2,
    start_hour: 12,
    community: { num_prosumers: 20 },
    blockchain: { difficulty: 4 },
  };
  const { read, rows } = await simulate('--config', writeInput('config.json', JSON.stringify(settings)));

  expect(read('prosumer_stats.csv')).toContain('P2P');
  expect(read('prosumer_stats.csv')).not.toContain('AUCTION');
  expect(Number(rows('kpis.csv').find(({ kpi }) => kpi === 'p2pShare')!.value)).toBeGreaterThan(0);
  expect(rows('blockchain_stats.csv').map((row) => [row.hour, Number(row.leading_zeros_hex) >= 4])).toEqual([
    ['12', true],
    ['13', true],
  ]);
});

it('gives the homes of a config file about 19 kWh a day, and compares its regulator by a second run', async () => {
  const config = writeInput('day.json', JSON.stringify({ community: { num_prosumers: 20 } }));
  const day = await simulate('--config', config, '--market-only');
  const loadKwh = day.rows('prosumer_stats.csv').reduce((sum, row) => sum + Number(row.load), 0);

  // The mean of 20 base loads between 0.5 and 1.5 kW has a standard error of 6.5 %.
  expect(loadKwh / 20).toBeGreaterThan(16);
  expect(loadKwh / 20).toBeLessThan(24);

  const short = ['--config', config, '--steps', '2', '--start-hour', '12'];
  const [compared, none] = [
    await simulate(...short, '--baseline', 'full'),
    await simulate(...short, '--policy', 'none'),
  ];
  const regulatorOf = (run) => JSON.parse(run.read('summary.json')).regulator;

  expect(regulatorOf(compared).effect.withoutPolicy).toEqual(regulatorOf(none).metered);
  expect(compared.out).toContain('objective: traded between members');
  expect(compared.read('report.html')).not.toContain('(estimate)');
});

it.each([[[]], [['--market-only']]])(
  "keeps limits within the project's ranges of the price bid on %j",
  async (mode) => {
    const settings = { hours: 9, community: { num_prosumers: 14 } };
    const { rows } = await simulate('--config', writeInput('bids.json', JSON.stringify(settings)), ...mode);

    const orders = rows('prosumer_stats.csv').filter((row) => row.trading_price_micro_eur_per_kwh !== '');
    const listOutside = (column) =>
      orders.filter((row) => !(Math.abs(row.trading_price / row[column] - 0.9) <= 0.2001));

    expect(listOutside('market_price').length).toBeGreaterThan(0);
    expect(listOutside('bid_reference_price')).toEqual([]);
  },
);

it('bans promptly on nodes, and lists who was punished', async () => {
  const policy = writeInput(
    'strict.mjs',
    `export default { decide({ step }) {
      console.log('seen', step);
      if (step === 0) return { suspensions: [{ member: 'p-0003', steps: 1, reason: '<b>late</b>' }] };
      return step === 1 ? { expulsions: [{ member: 'p-0011' }] } : {};
    } };`,
  );
  const { out, err, read, rows } = await simulate('--preset', 'demo', '--steps', '8', '--policy', policy);

  expect(out).toContain('Sanctions against 2 members: 1 suspension and 1 expulsion.');
  for (const phase of ['warm-up', 'run', 'estimate']) expect(err).toContain(`[${phase}] seen 0\n`);
  expect(read('report.html')).toContain('step 0: &lt;b&gt;late&lt;/b&gt;');

  const marked = rows('prosumer_stats.csv').filter(({ status }) => status !== 'active');
  expect(marked.map(({ id, status }) => `${id} ${status}`).sort()).toEqual([
    ...Array(3).fill('p-0003 suspended'),
    'p-0011 expelled',
  ]);
  expect(Number(marked[0]!.step)).toBeLessThanOrEqual(4);

  // The protocol keeps contracts that were mined before the suspension, and allows no other trade with members.
  const { transactions, bought_from_members_wh: bought, sold_to_members_wh: sold } = marked[0]!;
  const contracts = JSON.parse(transactions).filter(({ type }) => type === 'P2P');
  const contractWh = contracts.reduce((sum, { amount }) => sum + Math.round(amount * 1000), 0);
  expect(Number(bought) + Number(sold)).toBe(contractWh);
});

it('leaves a banned home whole steps without trade, and gives only true reasons', async () => {
  const policy = writeInput(
    'bans.mjs',
    `export default { decide: ({ step, members }) => ({
      suspensions: step < 2 ? members.slice(6 * step, 6 * step + 6).map(({ id }) => ({ member: id, steps: 1 + step })) : [],
    }) };`,
  );
  const { out, read, rows } = await simulate('--preset', 'demo', '--steps', '12', '--policy', policy);
  const [stats, decisions] = [rows('prosumer_stats.csv'), rows('decisions.csv')];
  const local = rows('trades.csv').filter(({ kind }) => kind === 'P2P' || kind === 'AUCTION');
  const listTrades = ({ id, step }) =>
    local.filter((trade) => trade.step === step && [trade.seller, trade.buyer].includes(id));

  const suspended = stats.filter(({ status }) => status === 'suspended');
  for (const [i, { id }] of stats.slice(0, 12).entries()) {
    const [, , ...whole] = suspended.filter((row) => row.id === id);
    expect(whole.map(listTrades), id).toEqual(i < 6 ? [[]] : [[], []]);
  }

  const kept = [...new Set(suspended.flatMap(listTrades))];
  const energyWh = kept.reduce((sum, trade) => sum + Number(trade.energy_wh), 0);
  expect(new Set(kept.map(({ kind }) => kind))).toEqual(new Set(['P2P']));
  expect(JSON.parse(read('summary.json')).regulator.suspendedTrade).toEqual({
    trades: kept.length,
    energyWh,
  });
  expect(out).toContain(`Suspended homes kept ${kept.length} trades`);

  expect(auditReasons(decisions, stats)).toEqual([]);
  const reasons = decisions.map(({ reason }) => reason).join('\n');
  for (const words of [
    'after the battery',
    'out of reach',
    'expected gain',
    'at random',
    'not traded, as the member is suspended',
  ])
    expect(reasons).toContain(words);
});

it("leads with a strategy's failures, and compares no strategy that never worked", async () => {
  const strategy = writeInput(
    'misspelt.mjs',
    `export default {
      choosePartners: (view, partners) => partners,
      firstOffer: (view, partner) => ({ energyWh: view.freeWh, priceMicroEurPerKwh: partner.expected.price }),
      respond: () => ({ action: 'accept' }),
    };`,
  );
  const { out, read } = await simulate('--preset', 'demo', '--steps', '2', '--strategy', strategy);

  const report = JSON.parse(read('summary.json')).strategy;
  expect(report).toMatchObject({ validMoves: 0, costWithoutNanoEur: expect.any(String) });
  expect(report.firstFault.message).toMatch(/^firstOffer: threw .*'price'/);
  expect(report.failedCalls).toBeGreaterThan(1);

  for (const text of [out.replace(/\s+/g, ' '), read('report.html')]) {
    expect(text).toContain(
      `Strategy misspelt.mjs: ${report.failedCalls} of ${report.calls} calls failed, first for`,
    );
    expect(text).not.toContain('with it and');
  }
});

it('applies no sanction in the warm-up, and says when a suspension began', async () => {
  const decision = '{ suspensions: members.map(({ id }) => ({ member: id, steps: 48 })) }';
  const policy = writeInput(
    'suspend.mjs',
    `export default { decide: ({ step, members }) => (step === 1 ? ${decision} : {}) };`,
  );
  const demo = ['--market-only', '--preset', 'demo', '--steps', '6', '--policy'];
  const [strict, none] = [await simulate(...demo, policy), await simulate(...demo, 'none')];

  expect(strict.out).toContain('Suspensions began 3 steps after their cause');
  expect(strict.rows('prosumer_stats.csv').slice(0, 12)).toEqual(
    none.rows('prosumer_stats.csv').slice(0, 12),
  );
});
