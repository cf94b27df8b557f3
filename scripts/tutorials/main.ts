/**
 * Runs the tutorials side by side, and checks their exit codes and the output that they show.
 *
 * Usage: npm run tutorials -- [--update] [NAME...]
 *
 * `--update` rewrites their output and pictures. It needs Chromium and poppler. Read the text around a figure that
 * changes. page.ts describes how a tutorial marks its blocks.
 */
import { readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { parseArgs } from 'node:util';
import { DOCS, followTutorial } from './follow.ts';

const { values, positionals } = parseArgs({
  options: { update: { type: 'boolean', default: false } },
  allowPositionals: true,
});
const all = readdirSync(new URL('tutorials', DOCS)).map((file) => basename(file, '.md'));

async function followAndReport(name: string): Promise<void> {
  const startedMs = performance.now();
  try {
    await followTutorial(name, values.update);
    process.stdout.write(`ok: ${name}, ${Math.round((performance.now() - startedMs) / 1000)} s\n`);
  } catch (error) {
    process.stderr.write(`FAILED: ${name}\n${(error as Error).message}\n`);
    process.exitCode = 1;
  }
}

await Promise.all((positionals.length > 0 ? positionals : all).map(followAndReport));
