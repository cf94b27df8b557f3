import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { parse } from 'csv-parse/sync';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const COMMAND = fileURLToPath(new URL('../../scripts/wattmesh.mjs', import.meta.url));
/** EUR/MWh per quarter-hour from 09:00 in Rome, when the demo starts. Hourly means: 130, -12.5 and 301.25. */
const QUARTER_HOURS = [100, 120, 140, 160, -50, 0, 10, -10, 300, 300, 300, 305];
const DEMO = ['--preset', 'demo', '--prices', 'demo.csv'];

let home: string;
const timestamp = (from: string, quarter: number) =>
  new Date(Date.parse(from) + quarter * 900_000).toISOString();
beforeAll(() => {
  home = mkdtempSync(join(tmpdir(), 'wattmesh-simulate-prices-'));
  const rows = QUARTER_HOURS.map((price, i) => `${timestamp('2025-11-03T08:00Z', i)},${price}\n`);
  writeFileSync(join(home, 'demo.csv'), `time,price (EUR/MWh)\n${rows.join('')}`);
});
afterAll(() => rmSync(home, { recursive: true, force: true }));

const simulate = (...argv: string[]) =>
  promisify(execFile)(process.execPath, [COMMAND, 'simulate', 'run', ...argv], { cwd: home });

function readColumn(file: string, column: string): number[] {
  const rows: Record<string, string>[] = parse(readFileSync(join(home, file)), { columns: true });
  return rows.map((row) => Number(row[column]));
}

describe.each([
  { out: 'full', mode: [], file: 'blockchain_stats.csv', column: 'market_price_micro_eur_per_kwh' },
  { out: 'market', mode: ['--market-only'], file: 'steps.csv', column: 'wholesale_micro_eur_per_kwh' },
])('simulate run --prices: $out', ({ out, mode, file, column }) => {
  it('prices each step at the mean of its quarter-hours', async () => {
    const { stdout } = await simulate(
      ...mode,
      ...DEMO,
      '--date=2025-11-03',
      '--steps=3',
      '--out',
      out,
      '--json',
    );
    expect(readColumn(join(out, file), column)).toEqual([130_000, -12_500, 301_250]);
    expect(JSON.parse(stdout).priceSource).toMatchObject({ date: '2025-11-03' });
  });

  it.each([
    ['PRICE_DATE_NEEDED', ['--steps=3']],
    ['PRICE_DATE_MISSING', ['--steps=4', '--date=2025-11-03']],
  ])('fails with %s before writing anything', async (code, argv) => {
    await expect(simulate(...mode, ...DEMO, ...argv, '--out=refused')).rejects.toThrow(code);
    expect(existsSync(join(home, 'refused'))).toBe(false);
  });
});
