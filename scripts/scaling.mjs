/**
 * What a community costs as it grows: testnets of ten miners and so many households on light nodes, one after the other.
 *
 * Usage: node scripts/scaling.mjs [--households 0,20,50,100] [--steps N] [--preset NAME] [--seed N] [--json]
 *
 * It prints a table in Markdown. Every run takes the machine for some minutes more than its steps; run it alone. Linux only.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { readArguments } from './arguments.mjs';
import { ensureBuilt, ROOT } from './build.mjs';
import { importSource } from './import-source.mjs';

const { values } = readArguments(import.meta.url, {
  options: {
    households: { type: 'string', default: '0,20,50,100' },
    steps: { type: 'string', default: '24' },
    preset: { type: 'string', default: 'turin-100' },
    seed: { type: 'string', default: '42' },
    json: { type: 'boolean', default: false },
  },
});

/** The summary of one run; its notes go to stderr. */
async function run(prosumers) {
  const words = ['testnet', 'run', '--preset', values.preset, '--seed', values.seed, '--steps', values.steps];
  const argv = [join(ROOT, 'scripts/wattmesh.mjs'), ...words, '--prosumers', prosumers, '--json'];
  const child = spawn(process.execPath, argv, { stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(child, 'close');
  const text = await readText(child.stdout);
  const [code] = await ended;
  // A run whose checks fail has figures, too, and the table says so.
  if (text !== '') return JSON.parse(text);
  process.stderr.write(`error: the run with ${prosumers} households ended without figures\n`);
  process.exit(code ?? 1);
}

await ensureBuilt();
const { rowOf, tableOf } = await importSource('scaling', ['scripts/scaling.ts']);

const rows = [];
for (const prosumers of values.households.split(',')) rows.push(rowOf(await run(prosumers)));
console.log(values.json ? JSON.stringify({ rows }) : tableOf(rows));
