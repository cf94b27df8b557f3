/**
 * Checks the tutorials' exit codes and output, and the seeded figures of the other pages.
 *
 * Usage: npm run tutorials -- [--update] [NAME...]
 *
 * A name is a tutorial, a set in figures/catalogue.ts, `figures` for the quick sets, or `all-figures`. The default is
 * every tutorial and `figures`.
 *
 * `--update` rewrites output, figures and pictures; pictures need Chromium and poppler. Read the text around a figure
 * that changes. page.ts describes how a tutorial marks its blocks.
 */
import { readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { parseArgs } from 'node:util';
import { ALL_FIGURES, QUICK_FIGURES } from './figures/catalogue.ts';
import { checkFigures } from './figures/set.ts';
import { DOCS, followTutorial } from './follow.ts';

const { values, positionals } = parseArgs({
  options: { update: { type: 'boolean', default: false } },
  allowPositionals: true,
});
const tutorials = readdirSync(new URL('tutorials', DOCS)).map((file) => basename(file, '.md'));
const groups = new Map([
  ['figures', Object.keys(QUICK_FIGURES)],
  ['all-figures', Object.keys(ALL_FIGURES)],
]);

async function checkAndReport(name: string): Promise<void> {
  const startedMs = performance.now();
  const figures = ALL_FIGURES[name];
  try {
    await (figures ? checkFigures(name, figures, values.update) : followTutorial(name, values.update));
    process.stdout.write(`ok: ${name}, ${Math.round((performance.now() - startedMs) / 1000)} s\n`);
  } catch (error) {
    process.stderr.write(`FAILED: ${name}\n${(error as Error).message}\n`);
    process.exitCode = 1;
  }
}

const known = [...tutorials, ...groups.keys(), ...Object.keys(ALL_FIGURES)];
const unknown = positionals.find((name) => !known.includes(name));
if (unknown !== undefined) {
  process.stderr.write(`error: unknown name ${unknown}; choose from: ${known.join(' ')}\n`);
  process.exit(2);
}

const chosen = positionals.length > 0 ? positionals : [...tutorials, 'figures'];
const names = chosen.flatMap((name) => groups.get(name) ?? name);

// Tutorials mostly wait, so they run side by side. Figures only compute.
await Promise.all(names.filter((name) => tutorials.includes(name)).map(checkAndReport));
for (const name of names.filter((name) => name in ALL_FIGURES)) await checkAndReport(name);
