/** The README's first command, as it is written there. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { afterAll, expect, it } from 'vitest';
import { expectSummaryFromCsv } from '../../node/cli/testing/summary-figures.ts';
import { makeTestnetHome } from '../testing/testnet.ts';

const ROOT = new URL('../..', import.meta.url);
const LIMIT_MS = 600_000;

const { dir, remove } = makeTestnetHome();
afterAll(remove, LIMIT_MS);

it('shows a regulator that works, in a short summary that follows from its CSV files', {
  timeout: LIMIT_MS,
}, async () => {
  const readme = readFileSync(new URL('README.md', ROOT), 'utf8');
  const words = /^npm ci && npm ([^#\n]*)/m.exec(readme)![1]!.trim().split(' ');
  const { stdout } = await promisify(execFile)('npm', [...words, '--dir', dir], { cwd: ROOT });

  const summary = stdout.slice(stdout.indexOf('12 homes traded for 24 hours')).replaceAll(dir, 'DIR');
  expect(summary).toMatch(/^(.{1,80}\n){1,15}$/);
  expect(summary).toMatch(/^Regulator +It cut grid use in rush hours by .*\nChain +All 12 nodes agree/m);
  expectSummaryFromCsv(summary, dir);

  expect(stdout.indexOf('100 %')).toBeGreaterThan(stdout.indexOf('Verifying the chain'));
});
