import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { run } from '../../testing/served-chain.ts';

const folder = mkdtempSync(join(tmpdir(), 'wattmesh-cold-start-'));
afterAll(() => rmSync(folder, { recursive: true }));

const COMPARE = 'compare --seeds 1 --rules kda --out DIR --policies';

it.each([
  ['objectives --seeds 2 --warm-up-days 0', true],
  ['objectives --seeds 2', false],
  [`${COMPARE} none,maximise-p2p --warm-up-days 0`, true],
  [`${COMPARE} none,maximise-p2p`, false],
  [`${COMPARE} none --warm-up-days 0`, false],
])('simulate %s warns of untrained batteries: %s', async (line, warns) => {
  const words = line.split(' ').map((word) => word.replace('DIR', folder));
  const { code, err } = await run('simulate', ...words, '--preset', 'demo', '--steps', '2');

  expect(code, err).toBe(0);
  expect(err.includes('warning: the batteries had no warm-up')).toBe(warns);
});
