import { join } from 'node:path';
import { ROOT } from './build.mjs';
import { importSource } from './import-source.mjs';

// Unminified, for readable stack traces.
const { main } = await importSource('fuzz', ['scripts/fuzz/main.ts'], { minify: false });
process.exitCode = await main(join(ROOT, 'scripts/fuzz/corpus'));
