import { join } from 'node:path';
import { DIST, ensureBuilt } from './build.mjs';
import { bundleSource, importSource } from './import-source.mjs';

await ensureBuilt();
const gateway = await bundleSource('metering-gateway', ['node/home/metering/testing/gateway-child.ts']);
const { main } = await importSource('bench', ['scripts/bench/main.ts']);
await main({
  // Not the script of the checkout, which builds anew when a source changes in between.
  wattmesh: join(DIST, 'cli.mjs'),
  node: join(DIST, 'node.mjs'),
  gateway,
  dist: DIST,
});
