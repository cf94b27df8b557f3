/**
 * Checks that the sources in the browser bundles use no built-in that the oldest supported browsers lack. The ordinary
 * type check cannot: the pages also import types from the node, whose code needs the newest library.
 *
 * Usage: npm run check:browsers
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '..');
const BUNDLES = ['dashboard', 'report-viewer'];
/** What the browsers of docs/guides/dashboard.md have. */
const LIBRARIES = 'es2024,dom,dom.iterable';
/** The compiler's errors for an unknown property or global name. */
const UNKNOWN_NAME = /^(.+?)\(\d+,\d+\): error TS(?:2304|2339|2503|2550|2551|2552|2583):.*/gm;
/** Node's types declare these under any library. */
const DISPOSAL = /\bSymbol\.(?:asyncD|d)ispose\b|DisposableStack\b|\busing \w+ =/;

function runNode(script: string, ...words: string[]): string {
  const argv = [join(ROOT, script), ...words];
  const { stdout, stderr, error } = spawnSync(process.execPath, argv, {
    cwd: ROOT,
    encoding: 'utf8',
    maxBuffer: 2 ** 26,
  });
  if (error !== undefined || stderr !== '') throw new Error(`${script} failed: ${stderr}`, { cause: error });
  return stdout;
}

function listLoadedSources(): Set<string> {
  runNode('scripts/build.mjs');
  const records: Record<string, { sources: string[] }> = JSON.parse(
    readFileSync(join(ROOT, 'dist/bundles.json'), 'utf8'),
  );
  return new Set(BUNDLES.flatMap((name) => records[name]!.sources));
}

const loaded = listLoadedSources();
const output = runNode(
  'node_modules/typescript/bin/tsc',
  '-p',
  'node/outputs/dashboard',
  '--singleThreaded',
  '--lib',
  LIBRARIES,
);
const errors = [...output.matchAll(UNKNOWN_NAME)];

// The node's own code uses newer built-ins, so without any error the older library was not in force.
if (errors.length === 0) throw new Error(`the compiler knows built-ins beyond ${LIBRARIES}:\n${output}`);

const tooNew = [
  ...errors.filter(([, path]) => loaded.has(path!)).map(([line]) => line),
  ...[...loaded]
    .filter((path) => DISPOSAL.test(readFileSync(join(ROOT, path), 'utf8')))
    .map((path) => `${path}: explicit resource management`),
];
if (tooNew.length > 0) {
  console.error([...tooNew, 'Browsers load these files: use only what ES2024 has.'].join('\n'));
  process.exitCode = 1;
}
