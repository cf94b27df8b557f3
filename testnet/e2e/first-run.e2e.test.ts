/** The README's first command, as it is written there. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, it } from 'vitest';
import { expectSummaryFromCsv } from '../../node/cli/testing/summary-figures.ts';
import { makeTestnetHome } from '../testing/testnet.ts';

const ROOT = new URL('../..', import.meta.url);
const LIMIT_MS = 600_000;
const STEP_MS = 12_000;

const { dir, remove } = makeTestnetHome();
afterAll(remove, LIMIT_MS);

/** Whether a whole step of chain time passed without a block. */
function hadLongGap() {
  const lines = readFileSync(join(dir, 'nodes/n01/node.log'), 'utf8').trim().split('\n');
  const tips = lines.map((line) => JSON.parse(line)).filter(({ event }) => event === 'tip');
  return tips.slice(1).some(({ chainMs }, i) => chainMs - tips[i].chainMs > STEP_MS);
}

it('shows a regulator that works, in a short summary that follows from its CSV files', {
  timeout: LIMIT_MS,
}, async () => {
  const readme = readFileSync(new URL('README.md', ROOT), 'utf8');
  const words = /^npm ci && npm ([^#\n]*)/m.exec(readme)![1]!.trim().split(' ');
  const { stdout } = await promisify(execFile)('npm', [...words, '--dir', dir], { cwd: ROOT });

  const summary = stdout.slice(stdout.indexOf('12 homes traded for 24 hours')).replaceAll(dir, 'DIR');
  expect(summary).toMatch(/^(.{1,80}\n){1,15}$/);
  expect(summary).toMatch(/^Chain +All 12 nodes agree/m);
  expectSummaryFromCsv(summary, dir);

  const { effect } = JSON.parse(readFileSync(join(dir, 'summary.json'), 'utf8')).regulator;
  expect(effect.withPolicy.rushHoursWh).toBeLessThan(0.9 * effect.withoutPolicy.rushHoursWh);

  // Block times are random. Batteries deliver no trade that a long gap keeps off the chain, which the estimate omits.
  const verdicts = [expect.stringMatching(/^It cut grid use in rush hours by /)];
  if (hadLongGap()) verdicts.push('No clear effect: the estimate does not match this run.');
  expect(/^Regulator +(.*)/m.exec(summary)![1]).toBeOneOf(verdicts);

  expect(stdout.indexOf('100 %')).toBeGreaterThan(stdout.indexOf('Verifying the chain'));
});
