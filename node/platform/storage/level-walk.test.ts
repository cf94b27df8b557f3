import { open } from 'node:fs/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { chainClock } from '../time/clock.ts';
import { writeBatch } from './level-walk.ts';
import { withFolder, withRawLevel } from './testing/folder.ts';

const PACES = { real: null, paced: { realMs: 0, chainMs: 0, rate: 8, untilMs: 1000 } };

it.each([
  ['darwin', 'real', true, 1],
  ['darwin', 'real', false, 0],
  ['darwin', 'paced', true, 0],
  ['linux', 'real', true, 0],
  ['linux', 'paced', true, 0],
] as const)('on %s in %s time, LevelDB gets sync %s, and Node adds %i', (platform, time, sync, count) =>
  withFolder((dir) =>
    withRawLevel(dir, async (db) => {
      onTestFinished(() => void vi.restoreAllMocks());
      const handle = await open(dir);
      await handle.close();
      const synced = vi.spyOn(Object.getPrototypeOf(handle), 'sync');
      vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
      vi.spyOn(chainClock, 'pace').mockReturnValue(PACES[time]);
      const batch = vi.spyOn(db, 'batch');

      await writeBatch(db, [{ type: 'put', key: Uint8Array.of(1), value: Uint8Array.of(2) }], { sync });
      expect(batch.mock.calls[0][1].sync).toBe(sync);
      expect(synced).toHaveBeenCalledTimes(count);
    }),
  ),
);
