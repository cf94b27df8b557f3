/**
 * Checks the style of the changed files, and the types that they affect. `npm run check` also finds unused code,
 * unsorted imports, import cycles and floating promises.
 *
 * Usage: npm run check:changed [-- BRANCH]   (default: the uncommitted changes)
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const DASHBOARD = 'node/outputs/dashboard';

function listChangedFiles(since: string): string[] {
  const git = (...words: string[]) => execFileSync('git', words, { cwd: ROOT, encoding: 'utf8' });
  const edited = git('diff', '-z', '--name-only', '--no-renames', '--merge-base', since, '--');
  const added = git('ls-files', '-z', '--others', '--exclude-standard');
  return `${edited}${added}`.split('\0').filter((path) => /\.(tsx?|mjs|json|css)$/.test(path));
}

/** Returns whether the tool passed. */
function runTool(script: string, words: string[]): boolean {
  const argv = [join(ROOT, 'node_modules', script), ...words];
  return spawnSync(process.execPath, argv, { cwd: ROOT, stdio: 'inherit' }).status === 0;
}

function checkStyle(files: string[]): boolean {
  const existing = files.filter((path) => existsSync(join(ROOT, path)));
  if (existing.length === 0) return true;

  // These two rules make Biome read the whole project, and `biome check` does so even if they are skipped.
  const skipped = ['--skip=nursery/noFloatingPromises', '--skip=suspicious/noImportCycles'];
  const runBiome = (...words: string[]) =>
    runTool('@biomejs/biome/bin/biome', [...words, '--no-errors-on-unmatched', ...existing]);

  return [runBiome('lint', ...skipped), runBiome('format')].every(Boolean);
}

/** The compiler keeps its results, so only the first run checks everything. */
function checkTypes(project: string, name: string): boolean {
  const results = ['--incremental', '--tsBuildInfoFile', `node_modules/.cache/${name}.tsbuildinfo`];
  return runTool('typescript/bin/tsc', ['-p', project, '--singleThreaded', ...results]);
}

const files = listChangedFiles(process.argv[2] ?? 'HEAD');
const typed = files.filter((path) => /\.tsx?$/.test(path) && !path.endsWith('.test.ts'));

const results = [checkStyle(files)];
if (typed.some((path) => !path.startsWith(DASHBOARD))) results.push(checkTypes('.', 'main'));

// The dashboard imports the node's types, such as those of JSON-RPC.
if (typed.some((path) => path.startsWith('node/'))) results.push(checkTypes(DASHBOARD, 'dashboard'));

const hasPassed = results.every(Boolean);
console.log(`${hasPassed ? 'ok' : 'FAILED'}; changed files: ${files.length}`);
process.exitCode = hasPassed ? 0 : 1;
