import { fileURLToPath } from 'node:url';
import { build as bundle } from 'esbuild';
import { expect, it } from 'vitest';

it('finds the node for a query without the schemas of manifests, settings and blocks', async () => {
  const { metafile } = await bundle({
    entryPoints: [fileURLToPath(new URL('../node/cli/target.ts', import.meta.url))],
    bundle: true,
    format: 'esm',
    packages: 'external',
    metafile: true,
    write: false,
  });
  const loaded = Object.keys(metafile.inputs);

  expect(loaded).toContain('node/daemon/rpc/client.ts');
  expect(loaded.filter((path) => /\/(manifest|node-config|protocol\/types)\.ts$/.test(path))).toEqual([]);
});
