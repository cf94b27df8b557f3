/**
 * Runs what package.json names `check:…` beside one another, and prints what each says once it ends.
 *
 * Usage: node scripts/check.mjs
 */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { readArguments } from './arguments.mjs';
import { ROOT } from './build.mjs';

readArguments(import.meta.url, { options: {} });

async function run(name) {
  const child = spawn(`npm run ${name} 2>&1`, {
    cwd: ROOT,
    shell: true,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = new Promise((resolve) => child.once('close', resolve));
  process.stdout.write(await text(child.stdout));
  return (await ended) === 0;
}

const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
const passed = await Promise.all(
  Object.keys(scripts)
    .filter((name) => name.startsWith('check:') && name !== 'check:changed')
    .map(run),
);
process.exitCode = passed.every(Boolean) ? 0 : 1;
