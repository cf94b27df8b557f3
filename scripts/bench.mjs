import { join } from 'node:path';
import { readArguments } from './arguments.mjs';
import { DIST, ensureBuilt } from './build.mjs';
import { bundleSource, importSource } from './import-source.mjs';

const { values } = readArguments(import.meta.url, {
  options: {
    json: { type: 'boolean', default: false },
    only: { type: 'string', default: '' },
    blocks: { type: 'string', default: '10000' },
    months: { type: 'string', default: '60' },
    'step-minutes': { type: 'string', default: '15' },
    unpaid: { type: 'boolean', default: false },
    presets: { type: 'string', default: 'demo' },
    seeds: { type: 'string', default: '42' },
    minutes: { type: 'string', default: '1' },
  },
});

await ensureBuilt();
const gateway = await bundleSource('metering-gateway', ['node/home/metering/testing/gateway-child.ts']);
const { main } = await importSource('bench', ['scripts/bench/main.ts']);
await main({
  json: values.json,
  only: values.only,
  // Not the script of the checkout, which builds anew when a source changes in between.
  wattmesh: join(DIST, 'cli.mjs'),
  node: join(DIST, 'node.mjs'),
  gateway,
  dist: DIST,
  blocks: Number(values.blocks),
  years: {
    months: Number(values.months),
    stepMinutes: Number(values['step-minutes']),
    isPaying: !values.unpaid,
  },
  communities: { presets: values.presets.split(','), seeds: values.seeds.split(',') },
  minutes: Number(values.minutes),
});
