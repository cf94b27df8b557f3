import { readFileSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { keepEngineFlags } from '../../testing/engine-flags.ts';
import { enterSandbox } from '../../testing/sandbox.ts';
import { run } from '../../testing/served-chain.ts';
import { expectSummaryFromCsv } from '../../testing/summary-figures.ts';

beforeEach(enterSandbox);
beforeEach(keepEngineFlags);

async function simulate(line: string): Promise<string> {
  const { code, out, err } = await run('simulate', ...line.split(' '), '--preset', 'demo', '--out', 'out');
  expect(code, err).toBe(0);
  return out;
}

it.each([
  ['--market-only', /due in rewards/],
  ['--market-only --policy rush-hours', /1 home is up to .*\nRegulator +It cut grid use in rush hours/],
  ['--policy rush-hours --start-hour 19 --steps 3', /Battery levels fell by \d.*covers no rush hour/s],
])('prints a summary that follows from the CSV files, with %s', async (options, covered) => {
  const out = await simulate(`run --no-optimum ${options}`);

  expect(out).toMatch(covered);
  expectSummaryFromCsv(out, 'out');
});

it('leads a comparison of policies with their difference, and repeats its warning in compare.md', async () => {
  const out = await simulate(
    'compare --steps 8 --seeds 1 --rules kda --policies none,rush-hours --warm-up-days 0',
  );

  expect(out).toMatch(
    /^Comparison .*\n.*interval\nkda \+ rush-hours against kda.*\n +grid use in rush hours/,
  );
  expect(out).not.toContain('baseline optimum');
  expect(readFileSync('out/compare.md', 'utf8')).toMatch(
    /Warning: the batteries had no warm-up.*against kda.*## Metrics/s,
  );
});

it("fits a comparison of rules into 80 columns, and marks the schemes that reuse the auction's flows", async () => {
  const out = await simulate('compare --steps 4 --seeds 1 --rules kda --warm-up-days 0');

  expect(out.split('\n').filter((line) => line.length > 80 && !line.includes(process.cwd()))).toEqual([]);
  expect(out).toMatch(/^baseline optimum\* .*^\* Reuses /ms);
  expect(out).toMatch(/^baseline grid-only /m);
  for (const text of [out, readFileSync('out/compare.md', 'utf8')])
    expect(text).toMatch(/^Grid import and local share are physical flows/m);
});
