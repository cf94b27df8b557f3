/** `dist/node.mjs`: starts the daemon's bundle, and caches the code that a start needs. */
import { setFlagsFromString } from 'node:v8';
import { loadBundle } from '../../platform/files/cached-bundle.ts';

const url = new URL('./node-main.cjs', import.meta.url);
const daemon = loadBundle<typeof import('./daemon.ts')>(url, 'daemon');

await daemon.exports.main();
if (!process.exitCode) daemon.saveCache();

// Parallel collection costs more CPU time in all. The flag comes last, because the cached code depends on V8's flags.
setFlagsFromString('--no-parallel-scavenge');
