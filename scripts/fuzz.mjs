import { join } from 'node:path';
import { readArguments } from './arguments.mjs';
import { ROOT } from './build.mjs';
import { importSource } from './import-source.mjs';

const { values } = readArguments(import.meta.url, {
  options: {
    target: { type: 'string', default: '' },
    minutes: { type: 'string', default: '1' },
    seed: { type: 'string', default: '' },
    input: { type: 'string', default: '' },
    property: { type: 'string', default: '' },
    json: { type: 'boolean', default: false },
    keep: { type: 'boolean', default: false },
    list: { type: 'boolean', default: false },
    // For the tests of the runner itself.
    corpus: { type: 'string', default: join(ROOT, 'scripts/fuzz/corpus') },
    'hang-seconds': { type: 'string', default: '60' },
    'heap-mb': { type: 'string', default: '1536' },
  },
});

// Unminified, for readable stack traces.
const { main } = await importSource('fuzz', ['scripts/fuzz/main.ts'], { minify: false });
process.exitCode = await main({ ...values, hangSeconds: values['hang-seconds'], heapMb: values['heap-mb'] });
