/** For tests only: bundles a worker script to JavaScript. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';

/** `source`: the program's file, relative to this folder. */
export async function bundleWorker(
  source: string,
): Promise<{ folder: string; workerUrl: URL; remove(): void }> {
  const name = basename(source, '.ts');
  const folder = mkdtempSync(join(tmpdir(), `wattmesh-${name}-`));
  const outfile = join(folder, `${name}.mjs`);
  await build({
    entryPoints: [fileURLToPath(new URL(`../${source}`, import.meta.url))],
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    logLevel: 'error',
  });
  const remove = () => rmSync(folder, { recursive: true, force: true });
  return { folder, workerUrl: pathToFileURL(outfile), remove };
}
