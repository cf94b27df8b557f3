import { open } from 'node:fs/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { writeBatch } from './level-walk.ts';
import { withFolder, withRawLevel } from './testing/folder.ts';

it.each([
  ['darwin', true, 1],
  ['darwin', false, 0],
  ['linux', true, 0],
] as const)("on %s, a write with sync %s adds %i of Node's own syncs", (platform, sync, count) =>
  withFolder((dir) =>
    withRawLevel(dir, async (db) => {
      onTestFinished(() => void vi.restoreAllMocks());
      const handle = await open(dir);
      await handle.close();
      const synced = vi.spyOn(Object.getPrototypeOf(handle), 'sync');
      vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
      await writeBatch(db, [{ type: 'put', key: Uint8Array.of(1), value: Uint8Array.of(2) }], { sync });
      expect(synced).toHaveBeenCalledTimes(count);
    }),
  ),
);
