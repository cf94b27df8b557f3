/** Keeps a node's answers about final blocks on disk, so that a month's commands execute its blocks only once. */
import { existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { MIB } from '../../../platform/files/read-file.ts';
import { VERSION } from '../../../platform/util/version.ts';
import { sha256, storePrivateFile } from '../stored-files.ts';
import type { Client } from './chain-month.ts';

type Page = Result<'billing_getSteps' | 'billing_getActivity'>;

const MAX_CACHE_BYTES = 64 * MIB;

/** The last page of activity holds the present balances, and an empty page of steps only asks to call again. */
const isLasting = (page: Page): boolean =>
  'nextCursor' in page ? page.nextCursor !== null : page.items.length > 0;

/** A recovery checkpoint can replace even final blocks, and the folder may have served another chain. */
async function isOnMainChain(client: Client, { asOf }: Page): Promise<boolean> {
  const { items } = await client.call('chain_getHeaders', { from: asOf.height, limit: 1 });
  return items[0]?.hash === asOf.hash;
}

function removeOldest(dir: string): void {
  const files = readdirSync(dir).map((name) => ({ path: join(dir, name), stats: statSync(join(dir, name)) }));

  let bytes = 0;
  for (const { path, stats } of files.sort((a, b) => b.stats.mtimeMs - a.stats.mtimeMs)) {
    bytes += stats.size;
    if (bytes > MAX_CACHE_BYTES) rmSync(path, { force: true });
  }
}

function writePage(path: string, page: Page): void {
  storePrivateFile(path, gzipSync(JSON.stringify(page)));
  removeOldest(dirname(path));
}

/** Throws if the file is damaged: gzip has a checksum. */
const readPage = (path: string): Page | null =>
  existsSync(path) ? JSON.parse(gunzipSync(readFileSync(path)).toString()) : null;

/** A cache that cannot be used costs only time, so it gives one warning. */
export function withPageCache(client: Client, dir: string, warn: (text: string) => void): Client {
  let hasWarned = false;
  function attempt<T>(work: () => T): T | null {
    try {
      return work();
    } catch (error) {
      if (!hasWarned)
        warn(`the cache ${dir} failed (${(error as Error).message}); the node is asked instead`);
      hasWarned = true;
      return null;
    }
  }

  const ask = client.call.bind(client) as (method: string, params?: unknown) => Promise<unknown>;
  async function call(method: string, params?: unknown): Promise<unknown> {
    if (method !== 'billing_getSteps' && method !== 'billing_getActivity') return ask(method, params);

    const key = sha256(JSON.stringify([VERSION, method, params]));
    const path = join(dir, `${key.slice(0, 32)}.json.gz`);
    const kept = attempt(() => readPage(path));
    if (kept !== null && (await isOnMainChain(client, kept))) return kept;

    const page = (await ask(method, params)) as Page;
    if (isLasting(page)) attempt(() => writePage(path, page));
    return page;
  }
  return { call: call as Client['call'] };
}
