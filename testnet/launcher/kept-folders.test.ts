import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { keepFolder } from './kept-folders.ts';
import { ownRecord } from './processes.ts';
import { writeNodeProcess } from './state.ts';
import { openTestnet } from './up.ts';

function openParent() {
  const parent = mkdtempSync(join(tmpdir(), 'wattmesh-kept-'));
  onTestFinished(() => rmSync(parent, { recursive: true }));

  const locate = (name) => join(parent, `wattmesh-testnet-${name}`);
  return {
    locate,
    /** Keeps the folders with these numbers, one second apart. */
    keep(from, until) {
      for (let number = from; number < until; number++) {
        mkdirSync(locate(number), { recursive: true });
        keepFolder(locate(number));
        utimesSync(join(locate(number), 'kept'), number, number);
      }
    },
    listGone: (...names) => names.filter((name) => !existsSync(locate(name))),
  };
}

it('deletes the oldest kept folder when there is a 21st', () => {
  const { keep, listGone } = openParent();
  const numbers = Array.from({ length: 20 }, (_, i) => i);

  keep(0, 20);
  expect(listGone(...numbers)).toEqual([]);
  keep(20, 22);
  expect(listGone(...numbers, 20, 21)).toEqual([0, 1]);
});

it('deletes no folder of a running test, no copy, and none that was started again', () => {
  const { locate, keep, listGone } = openParent();
  mkdirSync(locate('live'));
  keep(0, 2);
  cpSync(locate(0), locate('copy'), { recursive: true, preserveTimestamps: true });
  writeNodeProcess(locate(1), 'n01', { ...ownRecord(locate(1)), startedMs: 0 });

  keep(2, 23);
  expect(listGone('live', 'copy', 0, 1, 2, 3)).toEqual([0, 2]);
});

it('deletes no folder that was resumed, and has stopped since', async () => {
  const { locate, keep, listGone } = openParent();
  const dir = locate(0);
  await (await openTestnet({ dir, miners: 1, prosumers: 0, fresh: true })).ports.releaseAll();
  keep(0, 2);

  await (await openTestnet({ dir, fresh: false })).ports.releaseAll();
  keep(2, 22);
  expect(listGone(0, 1, 2)).toEqual([1]);
});
