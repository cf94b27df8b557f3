/** Counts the code that a start loads, from V8's coverage report, which lists every script that ran. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { build } from '../testnet/testing/daemon.ts';

const COMMAND = fileURLToPath(new URL('./wattmesh.mjs', import.meta.url));

function countLoadedBytes(...argv: string[]): number {
  const folder = mkdtempSync(join(tmpdir(), 'wattmesh-start-up-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const env = { ...process.env, NODE_V8_COVERAGE: folder, WATTMESH_DEBUG: '' };
  execFileSync(process.execPath, [COMMAND, ...argv], { env });

  const report = readFileSync(join(folder, readdirSync(folder)[0]!), 'utf8');
  return (JSON.parse(report) as { result: { url: string }[] }).result
    .filter(({ url }) => url.startsWith('file:'))
    .reduce((bytes, { url }) => bytes + statSync(new URL(url)).size, 0);
}

beforeAll(build);

it('loads less than 50 kB for --version, unlike for --help', () => {
  expect(countLoadedBytes('--version')).toBeLessThan(50_000);
  expect(countLoadedBytes('--help')).toBeGreaterThan(500_000);
});
