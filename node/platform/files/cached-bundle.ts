/** Loads a CommonJS bundle with V8's compiled code from an earlier run; it includes the functions that the run compiled lazily. */
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Script } from 'node:vm';
import zlib from 'node:zlib';

// Importing these as ES modules would also load every part that they otherwise load on demand.
const require = createRequire(import.meta.url);
const fs: typeof import('node:fs') = require('node:fs');
const v8: typeof import('node:v8') = require('node:v8');

/** A cache file is a CRC-32 of the bundle and the compiled code, then that code. V8 itself checks only lengths. */
const CHECKSUM_BYTES = 4;

export interface LoadedBundle<Exports> {
  exports: Exports;
  /** Stores the code compiled so far, unless a valid cache was used. */
  saveCache(): void;
}

/** Returns undefined when the file system refuses: a read-only installation or a full disk only starts more slowly. */
function tryFileAccess<T>(access: () => T): T | undefined {
  try {
    return access();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    return undefined;
  }
}

function readCache(path: string, sourceChecksum: number): Buffer | undefined {
  const stored = tryFileAccess(() => fs.readFileSync(path));
  if (stored === undefined || stored.length <= CHECKSUM_BYTES) return undefined;

  const code = stored.subarray(CHECKSUM_BYTES);
  return stored.readUInt32LE() === zlib.crc32(code, sourceChecksum) ? code : undefined;
}

/** Needs no atomic write: the checksum rejects a partial file, and the next run replaces it. */
function writeCache(path: string, sourceChecksum: number, script: Script): void {
  fs.mkdirSync(dirname(path), { recursive: true });
  fs.accessSync(dirname(path), fs.constants.W_OK);

  const code = script.createCachedData();
  const checksum = Buffer.alloc(CHECKSUM_BYTES);
  checksum.writeUInt32LE(zlib.crc32(code, sourceChecksum));
  fs.writeFileSync(path, Buffer.concat([checksum, code]));
}

/**
 * Runs a bundle of `CACHED_PROGRAMS` in scripts/build.mjs: ASCII text with one function. The cache lies beside it, so
 * only those who may change the program can change its compiled code.
 */
export function loadBundle<Exports>(url: URL, cacheName: string): LoadedBundle<Exports> {
  const path = fileURLToPath(url);

  const evaluate = (run: (...context: unknown[]) => void) => {
    const module = { exports: {} as Exports };
    run(module, createRequire(url), url.href, path, dirname(path));
    return module.exports;
  };

  if (process.env.WATTMESH_DEBUG) process.setSourceMapsEnabled(true);
  // Only Node's own loader applies source maps.
  if (process.sourceMapsEnabled) {
    return { exports: evaluate(require(path).run), saveCache() {} };
  }

  const source = fs.readFileSync(path);
  const checksum = zlib.crc32(source);
  // Identifies V8's version and flags, and the processor's features.
  const engine = v8.cachedDataVersionTag();
  const locate = (name: string) => join(dirname(path), 'compile-cache', `${name}-${engine}`);
  const save = (name: string) => tryFileAccess(() => writeCache(locate(name), checksum, script));

  // Without the named cache, the bundle's own at least saves parsing it.
  const named = readCache(locate(cacheName), checksum);
  const cachedData = named ?? readCache(locate(basename(path)), checksum);
  const script: Script = new Script(source.toString('latin1'), { filename: url.href, cachedData });
  const isAccepted = script.cachedDataRejected === false;
  const isSaved = isAccepted && named !== undefined;

  const exports = evaluate(script.runInThisContext());
  if (!isAccepted) save(basename(path));

  return {
    exports,
    saveCache() {
      // The next start would reject code that was saved after the program changed V8's flags.
      if (!isSaved && v8.cachedDataVersionTag() === engine) save(cacheName);
    },
  };
}
