import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { IS_WINDOWS } from '../util/testing/platform.ts';
import { openForTest, withFolder } from './testing/folder.ts';

// On Windows, the accent in the folder's name has this effect.
vi.mock('./level-walk.ts', async (original) => {
  const level = await original<typeof import('./level-walk.ts')>();
  async function openDb(dir: string) {
    const db = await level.openDb(dir);
    if (!IS_WINDOWS) rmSync(join(dir, 'LOG'));
    return db;
  }
  return { ...level, openDb };
});

it('creates and reopens a store for which LevelDB writes no LOG', () =>
  withFolder(async (parent) => {
    const dir = join(parent, 'Università');
    const key = Uint8Array.of(1);

    const created = await openForTest(dir);
    await created.write([{ type: 'put', key, value: Uint8Array.of(7) }], { sync: true });
    await created.close();

    const reopened = await openForTest(dir);
    const value = await reopened.get(key);
    await reopened.close();
    expect([...value!]).toEqual([7]);
  }));
