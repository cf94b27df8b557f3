/**
 * Writes testnet/deploy/compose from a preset: the Compose file with what its services read.
 *
 * Usage: node scripts/compose.mjs [--preset NAME] [--seed N] [--out FOLDER] [--check]
 *
 * `--check` writes nothing and fails when a file differs from what the code says.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { readArguments } from './arguments.mjs';
import { bundleOptions, DIST, ROOT } from './build.mjs';

const { values } = readArguments(import.meta.url, {
  options: {
    preset: { type: 'string', default: 'demo' },
    seed: { type: 'string', default: '42' },
    out: { type: 'string', default: join(ROOT, 'testnet/deploy/compose') },
    check: { type: 'boolean', default: false },
  },
});

const { build } = await import('esbuild');
const outfile = join(DIST, 'compose.mjs');
await build({ ...bundleOptions, entryPoints: [join(ROOT, 'testnet/deploy/compose/files.ts')], outfile });
const { composeFiles } = await import(pathToFileURL(outfile).href);

function textOf(path) {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return null;
  }
}

mkdirSync(values.out, { recursive: true });
for (const [name, text] of composeFiles({ preset: values.preset, seed: values.seed })) {
  const path = join(values.out, name);
  if (!values.check) writeFileSync(path, text);
  else if (textOf(path) !== text) {
    process.stderr.write(`${path} differs from the code\nRun: node scripts/compose.mjs\n`);
    process.exitCode = 1;
  }
}
