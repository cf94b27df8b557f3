/** A file that keeps what the node has found out about its meters, so that a restart ends no pause and no task. */
import { existsSync } from 'node:fs';
import * as z from 'zod';
import type { MeteringLog } from '../../../home/metering/open-readings.ts';
import { Mismatch } from '../../../home/metering/power-check.ts';
import { removeTemporaryFiles, writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { MAX_BYTES, readTextFile } from '../../../platform/files/read-file.ts';

const Notes = z.object({
  /** By meter id. */
  mismatches: z.record(z.string(), Mismatch).optional(),
  contact: z.object({ isRare: z.boolean(), gapEndsMs: z.array(z.number()) }).optional(),
  pauses: z
    .object({
      isLong: z.boolean(),
      spans: z.array(z.object({ fromMs: z.number(), untilMs: z.number() })),
      tradedMs: z.number().nullable(),
    })
    .optional(),
});
type Notes = z.infer<typeof Notes>;

export interface MeterNotes {
  read(): Notes;
  /** Replaces the given parts. A failed write is logged, and made up for by the next. */
  write(parts: Notes): void;
}

function loadNotes(path: string, log: Pick<MeteringLog, 'warn'>): Notes {
  try {
    removeTemporaryFiles(path);
    return existsSync(path) ? Notes.parse(JSON.parse(readTextFile(path, MAX_BYTES.records))) : {};
  } catch (err) {
    log.warn({ err, path }, 'cannot read the earlier findings about the meters, so they are checked anew');
    return {};
  }
}

export function openMeterNotes(path: string, log: Pick<MeteringLog, 'warn'>): MeterNotes {
  let notes = loadNotes(path, log);

  return {
    read: () => notes,
    write(parts) {
      notes = { ...notes, ...parts };
      try {
        writeFileAtomic(path, `${JSON.stringify(notes)}\n`, { mode: 0o600 });
      } catch (err) {
        log.warn({ err, path }, 'cannot record the findings about the meters for the next start');
      }
    },
  };
}
