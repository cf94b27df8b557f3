/** An empty file that keeps a pause of trading across a restart, which would otherwise excuse the meter's silence. */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import type { MeteringLog } from '../../../home/metering/open-readings.ts';
import { requireFolder } from '../../../platform/files/folder-watch.ts';

export interface PauseMark {
  load(): boolean;
  save(isPaused: boolean): void;
}

export function createPauseMark(path: string, log: Pick<MeteringLog, 'warn'>): PauseMark {
  return {
    load: () => existsSync(path),
    save(isPaused) {
      try {
        requireFolder(path);
        if (isPaused) writeFileSync(path, '');
        else rmSync(path, { force: true });
      } catch (err) {
        log.warn({ err, path }, 'cannot record for the next start whether trading is paused');
      }
    },
  };
}
