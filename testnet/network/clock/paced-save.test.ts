/** What a save that fails leaves behind. */
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { scratchFile } from '../../../node/platform/files/testing/scratch.ts';
import { WattmeshError } from '../../../node/platform/util/errors.ts';
import * as copying from '../../launcher/copy.ts';
import { markPaced } from '../../launcher/paced-mark.ts';
import { scriptTestnet } from '../../testing/scripted-testnet.ts';
import { savePaced } from './paced-save.ts';

afterEach(() => vi.restoreAllMocks());

function save({ copy, restart }) {
  const { testnet } = scriptTestnet();
  const { dir } = scratchFile();
  markPaced(testnet, { singleProcess: false });
  vi.spyOn(copying, 'copyTestnet').mockImplementation(async (from, to) => {
    writeFileSync(join(to, 'part'), '');
    copy?.(from);
  });

  const network = {
    testnet,
    clock: { nowMs: () => 0 },
    faults: { isActive: () => false },
    whileHalted: (work) => work().finally(() => restart(readdirSync(dir))),
  };
  return { dir, testnet, saving: savePaced(network, join(dir, 'saved')) };
}

it('removes a copy that failed before the nodes restart', async () => {
  const restart = vi.fn();
  const copy = () => {
    throw new Error('full');
  };

  await expect(save({ copy, restart }).saving).rejects.toThrow('full');
  expect(restart.mock.calls).toEqual([[[]]]);
});

it('keeps the copy, and says so, if the restart fails', async () => {
  const restart = () => {
    throw new WattmeshError({ code: 'NODE_CRASHED', message: 'n01 exited', remedy: '' });
  };
  const { dir, saving } = save({ restart });

  await expect(saving).rejects.toThrow(/^saved in .*saved, but the restart failed: n01 exited$/);
  expect(readdirSync(dir)).toEqual(['saved']);
});

it('marks the nodes only after the copy, so that a kill during it leaves nothing to their next start', async () => {
  const isMarked = (original) => existsSync(join(original, 'nodes/n01/saved'));
  const seen = [];
  const { testnet, saving } = save({
    copy: (original) => seen.push(isMarked(original)),
    restart: () => seen.push(isMarked(testnet.dir)),
  });

  await saving;
  expect([...seen, isMarked(testnet.dir)]).toEqual([false, true, false]);
});
