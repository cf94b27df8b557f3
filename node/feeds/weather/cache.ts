/** Where answers of the weather and price services are kept: in memory, or in a folder that outlives the process. */
import { createHash } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { writeFileAtomic } from '../../files/atomic-write.ts';
import { MAX_BYTES, readTextFile } from '../../files/read-file.ts';

export interface CachedAnswer {
  /** UTC ms at which the service gave it. */
  readonly savedAtMs: number;
  readonly text: string;
}

/** Answers by question. A cache that fails is one that holds nothing: it never throws. */
export interface ResponseCache {
  get(key: string): CachedAnswer | null;
  put(key: string, answer: CachedAnswer): void;
}

const KEPT_ANSWERS = 64;

/** The newest 64 answers, until the process ends. */
export function createMemoryCache(): ResponseCache {
  const answers = new Map<string, CachedAnswer>();
  return {
    get: (key) => answers.get(key) ?? null,
    put(key, answer) {
      answers.delete(key);
      answers.set(key, answer);
      if (answers.size > KEPT_ANSWERS) answers.delete(answers.keys().next().value!);
    },
  };
}

const CachedFile = z.object({ key: z.string(), savedAtMs: z.int(), text: z.string() });

/** One file per question in a folder, which is made when the first is written; damaged files count as none. */
export function createFolderCache(folder: string): ResponseCache {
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
        mkdirSync(folder, { recursive: true });
        writeFileAtomic(pathOf(key), JSON.stringify({ key, ...answer }));
      } catch {
        // A full disk costs the copy that outlives the process, no more.
      }
    },
  };
}
