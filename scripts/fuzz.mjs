import { join } from 'node:path';
import { ROOT } from './build.mjs';
import { main } from './fuzz/main.ts';

process.exitCode = await main(join(ROOT, 'scripts/fuzz/corpus'));
