import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { scriptTestnet } from '../testing/scripted-testnet.ts';
import * as launcher from './launcher.ts';
import { bringUp } from './up.ts';

it('lists every node for Prometheus before any has started', async () => {
  const { testnet } = scriptTestnet();
  const start = vi.spyOn(launcher, 'startNodes').mockRejectedValue(new Error('no node starts'));
  onTestFinished(() => start.mockRestore());

  await expect(bringUp({ testnet, isNew: false }, { isPrivate: true })).rejects.toThrow('no node starts');

  expect(JSON.parse(readFileSync(join(testnet.dir, 'prometheus-targets.json'), 'utf8'))).toEqual(
    [1, 2, 3, 4].map((n) => ({ targets: [`127.0.0.1:${20_999 + n}`], labels: { instance: `n0${n}` } })),
  );
});
