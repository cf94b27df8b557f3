/**
 * Measures the node against its yardsticks.
 *
 * Usage: node scripts/bench.mjs [--json] [--only NAME] [--blocks N] [--minutes N] [--presets A,B] [--seeds 1,2]
 *
 * `--only savings`, `--only difficulty` and `--only dashboard` (which needs a browser) take minutes and run only when they are named.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { readArguments } from './arguments.mjs';
import { bundleOptions, DIST, ensureBuilt, ROOT } from './build.mjs';

const { values } = readArguments(import.meta.url, {
  options: {
    json: { type: 'boolean', default: false },
    only: { type: 'string', default: '' },
    blocks: { type: 'string', default: '10000' },
    presets: { type: 'string', default: 'demo' },
    seeds: { type: 'string', default: '42' },
    minutes: { type: 'string', default: '1' },
  },
});

await ensureBuilt();
mkdirSync(DIST, { recursive: true });
const outfile = join(DIST, 'bench.mjs');
await build({
  ...bundleOptions,
  entryPoints: [join(ROOT, 'scripts/bench/main.ts')],
  external: [...bundleOptions.external, 'playwright-core', 'axe-core'],
  outfile,
});
const gateway = join(DIST, 'metering-gateway.mjs');
await build({
  ...bundleOptions,
  entryPoints: [join(ROOT, 'node/metering/mqtt/testing/gateway-child.ts')],
  outfile: gateway,
});
const { main } = await import(pathToFileURL(outfile).href);
await main({
  json: values.json,
  only: values.only,
  // Not the script of the checkout, which builds anew when a source changes in between.
  wattmesh: join(DIST, 'cli.mjs'),
  node: join(DIST, 'node.mjs'),
  gateway,
  dist: DIST,
  blocks: Number(values.blocks),
  communities: { presets: values.presets.split(','), seeds: values.seeds.split(',') },
  minutes: Number(values.minutes),
});
