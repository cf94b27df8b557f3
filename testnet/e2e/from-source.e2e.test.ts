import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { startTestnet } from '../kit/index.ts';

afterEach(() => vi.unstubAllEnvs());

it.skipIf(process.platform !== 'linux')('mines from source with WATTMESH_SOURCE (needs /proc)', async () => {
  vi.stubEnv('WATTMESH_SOURCE', '1');
  const net = await startTestnet({ miners: 1, prosumers: 0, warmUpDays: 0 });
  onTestFinished(net.close);

  const { height } = await net.advance({ blocks: 1 });
  const { pid } = JSON.parse(readFileSync(join(net.dir, 'nodes/n01/running.json'), 'utf8'));

  expect(height).toBeGreaterThan(1);
  expect(readFileSync(`/proc/${pid}/cmdline`, 'utf8')).toContain('/dist/source/node.mjs');
});
