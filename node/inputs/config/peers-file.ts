/** The file in which a node keeps what `peers add` and `peers ban` have set. */
import { existsSync } from 'node:fs';
import * as z from 'zod';
import { writeFileAtomic } from '../../platform/files/atomic-write.ts';
import { hasCode, WattmeshError } from '../../platform/util/errors.ts';
import { readJsonFile } from './json-file.ts';

const PeersFile = z.object({
  added: z.array(z.string()),
  bans: z.array(z.object({ peerId: z.string(), untilMs: z.int().nonnegative().nullable() })),
});
type PeersFile = z.infer<typeof PeersFile>;

/** Throws CONFIG_INVALID if the file is damaged, since ignoring it would lift the bans unnoticed. */
export function readPeersFile(path: string): PeersFile {
  try {
    return existsSync(path) ? readJsonFile(path, PeersFile) : { added: [], bans: [] };
  } catch (cause) {
    if (!hasCode(cause, 'CONFIG_INVALID')) throw cause;

    const remedy = 'fix the file, or delete it and add and ban its peers again';
    throw new WattmeshError({ code: 'CONFIG_INVALID', message: (cause as Error).message, remedy, cause });
  }
}

export function writePeersFile(path: string, choices: PeersFile): void {
  writeFileAtomic(path, `${JSON.stringify(choices, null, 2)}\n`);
}

export function openPeersFile(path: string): { load(): PeersFile; save(choices: PeersFile): void } {
  return { load: () => readPeersFile(path), save: (choices) => writePeersFile(path, choices) };
}
