/** `wattmesh forecast evaluate` for prices, from files to figures. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest';
import { main } from '../../../cli/main.ts';
import { syntheticPrices } from '../../../home/forecast/prices/testing/prices.ts';
import { dataFile } from '../../../platform/util/testing/data-file.ts';

const PUN_FILE = dataFile('pun-hourly-2021-2025.csv.gz');
const NP_FILE = dataFile('epf-np-train.csv.gz');
const folder = mkdtempSync(join(tmpdir(), 'wattmesh-forecast-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = undefined;
});

/** Runs the command line in this process. */
async function run(...argv: string[]): Promise<{ out: string; err: string; failed: boolean }> {
  const texts = { out: '', err: '' };
  for (const [stream, name] of [
    [process.stdout, 'out'],
    [process.stderr, 'err'],
  ] as const) {
    vi.spyOn(stream, 'write').mockImplementation((text) => {
      texts[name] += String(text);
      return true;
    });
  }
  await main(['forecast', 'evaluate', ...argv]);
  const failed = (process.exitCode ?? 0) !== 0;
  process.exitCode = undefined;
  return { ...texts, failed };
}

const punFile = join(folder, 'pun.csv');
const rows = syntheticPrices(Date.UTC(2024, 7, 20, 22), 24 * 80 + 1).map(
  ({ startUtcMs, eurPerMwh }) =>
    `${new Date(startUtcMs).toISOString().slice(0, 16)}Z,${eurPerMwh},${eurPerMwh}`,
);
writeFileSync(punFile, `utc,pun_eur_mwh,nord_eur_mwh\n${rows.join('\n')}\n`);
const epfFile = join(folder, 'epf.csv');
const hours = syntheticPrices(Date.UTC(2023, 0, 1), 24 * 75).map(({ startUtcMs, eurPerMwh }, i) => {
  const hour = new Date(startUtcMs).toISOString().slice(0, 19).replace('T', ' ');
  return `${hour},${eurPerMwh},${1000 + (i % 24)},${500 + (i % 7)}`;
});
writeFileSync(epfFile, `Date, Price, Exogenous 1, Exogenous 2\n${hours.join('\n')}\n`);

const KEYS = ['MAE', 'RMSE', 'R2', 'sMAPE', 'rMAE', 'coverage80', 'width80', 'pinball'];

describe('wattmesh forecast evaluate', () => {
  it.each([
    ['24', ['sameHourYesterday', 'sameHourLastWeek', 'tueFriYesterdayElseLastWeek'], 73],
    ['1', ['persistence', 'sevenDayStep', 'sameHourYesterday', 'sameHourLastWeek'], 73],
  ])('prints exactly the figures of horizon %s', async (horizon, names, n) => {
    // 2024-10-26 to 28: the day in the middle has 25 hours.
    const period = ['--from', '2024-10-26', '--to', '2024-10-28', '--horizon', horizon];
    const { out, failed } = await run('--market', 'pun', '--prices', punFile, ...period, '--json');
    expect(failed).toBe(false);
    const report = JSON.parse(out);
    expect(Object.keys(report)).toEqual(['n', 'model', 'node', 'nodeFirstWeek', 'naive', 'secondsPerRefit']);
    expect(report.n).toBe(n);
    expect(Object.keys(report.naive)).toEqual(names);
    for (const figures of [report.model, ...Object.values<object>(report.naive)]) {
      expect(Object.keys(figures)).toEqual(KEYS);
      expect(Object.values(figures).every(Number.isFinite)).toBe(true);
    }
    expect(report.model.rMAE).toBeLessThan(1);
    expect(report.secondsPerRefit).toBeGreaterThan(0);
  });

  it('prints a readable table, also for the benchmark layout', async () => {
    const period = ['--from', '2023-03-14', '--to', '2023-03-15'];
    const { out, err, failed } = await run('--market', 'epf', '--prices', epfFile, ...period);
    expect(failed).toBe(false);
    expect(out).toMatch(/FORECAST +MAE +RMSE +R2 +sMAPE % +rMAE/);
    expect(out).toMatch(/\nmodel +\d.*\ndefault node +\d.*\ndefault node, first week +\d/);
    expect(out).toMatch(/\n48 periods, errors in EUR\/MWh/);
    expect(err).toContain('forecasting');
  });

  it.each([
    ['no file', ['--market', 'pun'], 'USAGE'],
    ['a file that is not there', ['--market', 'pun', '--prices', join(folder, 'none')], 'PRICE_FILE_MISSING'],
    ['a file of another layout', ['--market', 'epf', '--prices', punFile], 'PRICE_FILE_FORMAT'],
    [
      'a day after the file',
      ['--market', 'pun', '--prices', punFile, '--to', '2025-10-28'],
      'FORECAST_PERIOD',
    ],
    [
      'a period that ends first',
      ['--market', 'pun', '--prices', punFile, '--to', '2024-10-26'],
      'FORECAST_PERIOD',
    ],
    ['a day that is none', ['--market', 'pun', '--prices', punFile, '--to', '2024-10-32'], 'DATE_INVALID'],
  ])('refuses %s', async (_, args, code) => {
    const to = args.includes('--to') ? [] : ['--to', '2024-10-28'];
    const { out, err, failed } = await run(...args, '--from', '2024-10-27', ...to, '--json');
    expect([failed, out]).toEqual([true, '']);
    expect(err).toContain(`(${code})`);
  });

  it('reports the first day with enough history', async () => {
    const from = (date: string) =>
      run('--market', 'pun', '--prices', punFile, '--from', date, '--to', '2024-10-23', '--json');
    const early = await from('2024-10-22');
    expect(early.err).toContain('FORECAST_HISTORY_SHORT');
    expect(early.err).toContain('--from 2024-10-23');
    expect((await from('2024-10-23')).failed).toBe(false);
  });
});

describe.skipIf(!existsSync(PUN_FILE) || !existsSync(NP_FILE))(
  'real prices (skipped without the files)',
  () => {
    it('beats the naive forecasts on a fortnight that is part of validation', async () => {
      const period = ['--from', '2025-03-24', '--to', '2025-04-06', '--json'];
      const { out } = await run('--market', 'pun', '--prices', PUN_FILE, ...period);
      const { n, model, naive } = JSON.parse(out);
      // The spring day within has 23 hours.
      expect(n).toBe(14 * 24 - 1);
      expect(naive.sameHourLastWeek.rMAE).toBe(1);
      expect(model.MAE).toBeLessThan(0.85 * naive.sameHourYesterday.MAE);
    });
  },
);
