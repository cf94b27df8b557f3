/** `dist/node.mjs`: starts the daemon's bundle, and caches the code that a start needs. */
import { setFlagsFromString } from 'node:v8';
import { loadBundle } from '../../platform/files/cached-bundle.ts';

const url = new URL('./node-main.cjs', import.meta.url);
const daemon = loadBundle<typeof import('./daemon.ts')>(url, 'daemon');

await daemon.exports.main();
if (!process.exitCode) daemon.saveCache();

// Optimising took almost a third of a sync's CPU time. The flags come last, because the cached code depends on them.
setFlagsFromString('--max-inlined-bytecode-size-cumulative=100');
setFlagsFromString('--no-parallel-scavenge');
