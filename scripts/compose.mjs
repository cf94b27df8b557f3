/**
 * Writes testnet/deploy/compose from a preset: the Compose file with what its services read.
 *
 * Usage: node scripts/compose.mjs [--preset NAME] [--seed N] [--out FOLDER] [--check]
 *
 * `--check` writes nothing and fails when a file differs from what the code says.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readArguments } from './arguments.mjs';
import { ROOT } from './build.mjs';
import { importSource } from './import-source.mjs';

const { values } = readArguments(import.meta.url, {
  options: {
    preset: { type: 'string', default: 'demo' },
    seed: { type: 'string', default: '42' },
    out: { type: 'string', default: join(ROOT, 'testnet/deploy/compose') },
    check: { type: 'boolean', default: false },
  },
});

const { composeFiles } = await importSource('compose', ['scripts/deploy/files.ts']);

mkdirSync(values.out, { recursive: true });
for (const [name, text] of composeFiles({ preset: values.preset, seed: values.seed })) {
  const path = join(values.out, name);
  if (!values.check) writeFileSync(path, text);
  else if (!existsSync(path) || readFileSync(path, 'utf8') !== text) {
    process.stderr.write(`${path} differs from the code\nRun: node scripts/compose.mjs\n`);
    process.exitCode = 1;
  }
}
