import { readArguments } from './arguments.mjs';
import { ensureBuilt } from './build.mjs';
import { importSource } from './import-source.mjs';

const { values } = readArguments(import.meta.url, {
  options: {
    kills: { type: 'string', default: '50' },
    rate: { type: 'string', default: '1000' },
    meters: { type: 'string', default: '10' },
    seed: { type: 'string', default: '1' },
    broker: { type: 'string', default: '' },
    json: { type: 'boolean', default: false },
  },
});

await ensureBuilt();
const { main } = await importSource('metering-kills', ['scripts/metering-kills.ts']);
process.exitCode = await main(values);
