/** Response caches for the weather and price services, in memory or on disk. */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import * as z from 'zod';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { createFolder } from '../../../platform/files/folder-watch.ts';
import { MAX_BYTES, readTextFile } from '../../../platform/files/read-file.ts';
import { createLru } from '../../../platform/util/lru.ts';

export interface CachedAnswer {
  /** Time of the response, UTC ms. */
  readonly savedAtMs: number;
  readonly text: string;
}

/** Responses by request key. Never throws: a failure is a cache miss. */
export interface ResponseCache {
  get(key: string): CachedAnswer | null;
  put(key: string, answer: CachedAnswer): void;
}

const KEPT_ANSWERS = 64;

/** Keeps the 64 most recently used responses in memory. */
export function createMemoryCache(): ResponseCache {
  const answers = createLru<string, CachedAnswer>(KEPT_ANSWERS);
  return { get: (key) => answers.get(key) ?? null, put: answers.set };
}

const CachedFile = z.object({ key: z.string(), savedAtMs: z.int(), text: z.string() });

/** One file per key, in a folder created on the first write. A corrupt file is a cache miss. */
export function createFolderCache(
  folder: string,
  log: { warn(fields: object, message: string): void },
): ResponseCache {
  const memory = createMemoryCache();
  const pathOf = (key: string) =>
    join(folder, `${createHash('sha256').update(key).digest('hex').slice(0, 32)}.json`);
  return {
    get(key) {
      const known = memory.get(key);
      if (known !== null) return known;
      try {
        const file = CachedFile.parse(JSON.parse(readTextFile(pathOf(key), MAX_BYTES.document)));
        return file.key === key ? { savedAtMs: file.savedAtMs, text: file.text } : null;
      } catch {
        return null;
      }
    },
    put(key, answer) {
      memory.put(key, answer);
      try {
        createFolder(folder);
        writeFileAtomic(pathOf(key), JSON.stringify({ key, ...answer }));
      } catch (err) {
        log.warn({ err }, 'cannot cache a reply: a restart will fetch it again');
      }
    },
  };
}
