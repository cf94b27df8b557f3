/** What a save that fails leaves behind. */
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { scratchFile } from '../../../node/platform/files/testing/scratch.ts';
import { WattmeshError } from '../../../node/platform/util/errors.ts';
import * as copying from '../../launcher/copy.ts';
import { markPaced } from '../../launcher/paced-mark.ts';
import { scriptTestnet } from '../../testing/scripted-testnet.ts';
import { savePaced } from './paced-save.ts';

afterEach(() => vi.restoreAllMocks());

function save({ copy, restart, beside = [] }) {
  const { testnet } = scriptTestnet();
  const { dir } = scratchFile();
  for (const name of beside) mkdirSync(join(dir, name, 'nodes'), { recursive: true });
  markPaced(testnet, { singleProcess: false });
  vi.spyOn(copying, 'copyTestnet').mockImplementation(async (from, to) => {
    writeFileSync(join(to, 'part'), '');
    copy?.(from, to);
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

it('removes what a killed save to the same name has left, and nothing else', async () => {
  // Above the highest pid that Linux and macOS give.
  const deadPid = 2 ** 23;
  const others = [
    `other.partial-${deadPid}-a1B2c3`,
    `saved.partial-${deadPid}-a1B2c3-kept`,
    `saved.partial-${process.ppid}-a1B2c3`,
    'saved.partial-backup',
  ];
  let ownName = '';
  const { dir, saving } = save({
    beside: [...[deadPid, process.pid].map((pid) => `saved.partial-${pid}-a1B2c3`), ...others],
    copy: (_, to) => (ownName = basename(to)),
    restart() {},
  });

  await saving;
  expect(readdirSync(dir).sort()).toEqual(['saved', ...others].sort());
  expect(ownName).toMatch(new RegExp(`^saved\\.partial-${process.pid}-\\w{6}$`));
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
