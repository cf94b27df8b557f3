/**
 * Installs the package as users do, each time into an empty folder: from the tarball, from git, and globally from git.
 * Each installation writes invoices. The tarball's also runs the test kit, and `wattmesh dev` until a meter reading.
 *
 * Usage: node scripts/packed.mjs [--route tarball|git|global] [--runners] [--full] [--into DIR]   (exit code 7 when a check fails)
 *
 * --runners also runs the tarball's test kit under Jest, Vitest and node:test.
 * --full also runs a testnet from every installation. --into keeps each installation, in DIR/ROUTE.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { readArguments } from './arguments.mjs';

const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));
const LIMIT_MS = 120_000;
const LOOK_EVERY_MS = 500;

function say(text) {
  process.stdout.write(`${text}\n`);
}

/** The output of a command that must work. */
function run(cwd, command, ...words) {
  const { status, stdout } = spawnSync(command, words, {
    cwd,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  if (status !== 0) throw new Error(`${command} ${words.join(' ')} ended with ${status}\n${stdout}`);
  return stdout;
}

/** PDFs need the fonts and tables that lie beside the bundles. */
function tryInvoices(folder, command) {
  const meters = join(ROOT, 'docs/examples/meters');
  run(
    folder,
    ...command,
    'community',
    'init',
    '--from',
    meters,
    '--time-zone',
    'Europe/Rome',
    '--export-meters',
    'none',
  );
  const month = ['--month', '2025-04', '--from', '2025-04-28'];
  run(folder, ...command, 'billing', 'close', '--community', 'community.json5', ...month);
}

async function ask(url, method) {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method });
  const response = await fetch(url, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body,
  });
  return (await response.json()).result;
}

/** Waits for what `look` finds, null being nothing yet; gives up when the child, if one is given, has ended. */
async function until(what, look, child) {
  for (let waitedMs = 0; waitedMs < LIMIT_MS; waitedMs += LOOK_EVERY_MS) {
    const found = await look();
    if (found !== null) return found;
    if (child !== undefined && child.exitCode !== null) break;
    await setTimeout(LOOK_EVERY_MS);
  }
  throw new Error(`never: ${what}`);
}

async function tryDev(folder, [command, ...words]) {
  // A group of its own, which gets the signal as a whole, as from a terminal.
  const child = spawn(command, [...words, 'dev', '--json'], {
    cwd: folder,
    detached: true,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = once(child, 'exit');
  let out = '';
  child.stdout.on('data', (chunk) => {
    out += chunk;
  });
  let node;
  try {
    node = await until('a first block', () => (out.endsWith('}\n') ? JSON.parse(out) : null), child);
    const { height } = await ask(node.url, 'chain_getInfo');
    const { importWh } = await until(
      'a reading',
      async () => (await ask(node.url, 'meters_list')).meters[0].latest,
      child,
    );
    say(`block ${height}; the meter counts ${importWh} Wh`);
  } finally {
    if (child.exitCode === null) process.kill(-child.pid, 'SIGINT');
    await ended;
  }
  // npx does not wait for what it started.
  await until('the end of it', () => (existsSync(node.dataDir) ? null : true));
  if (await ask(node.url, 'chain_getInfo').catch(() => null)) throw new Error('the node still runs');
}

/** The URL of a repository with the working tree as its only commit, so that uncommitted changes are checked too. */
function snapshot(folder) {
  const repository = join(folder, 'source.git');
  run(folder, 'git', 'init', '--quiet', '--bare', repository);
  const git = ['git', '--git-dir', repository, '--work-tree', ROOT];
  const identity = ['-c', 'user.name=wattmesh', '-c', 'user.email=wattmesh@example.invalid'];
  run(ROOT, ...git, 'add', '--all');
  run(ROOT, ...git, ...identity, 'commit', '--quiet', '--no-gpg-sign', '--message', 'Snapshot');
  return `git+${pathToFileURL(repository)}`;
}

/** Type-checks and runs the manual's example, with the checkout's Vitest. */
function tryTestKit(folder) {
  copyFileSync(join(ROOT, 'docs/examples/trade.test.ts'), join(folder, 'trade.test.mts'));
  symlinkSync(join(ROOT, 'node_modules/vitest'), join(folder, 'node_modules/vitest'), 'junction');

  const strict = ['--strict', '--noEmit', '--skipLibCheck', '--module', 'nodenext'];
  run(folder, join(ROOT, 'node_modules/.bin/tsc'), ...strict, 'trade.test.mts');
  run(folder, join(ROOT, 'node_modules/.bin/vitest'), 'run', 'trade.test.mts');
}

/** Runs the guide's exact bill under Jest with its defaults, Vitest and node:test, each with its timers and date faked. */
function tryRunners(folder) {
  const guide = readFileSync(join(ROOT, 'docs/guides/test-kit.md'), 'utf8');
  const [, bill] = /## An exact bill[\s\S]*?```js\n([\s\S]*?)```/.exec(guide);
  const withRunner = (lines) => bill.replace("import { test } from 'node:test';", lines);
  const now = '{ now: Date.UTC(2025, 7, 15) }';

  // Beside the project, so that the package is installed without it.
  const runners = `${folder}-runners`;
  cpSync(join(ROOT, 'scripts/runners'), runners, { recursive: true });
  run(runners, 'npm', 'ci', '--ignore-scripts');
  const commonJs = withRunner(`jest.useFakeTimers(${now});`).replace(
    /^import (.+) from (.+);/gm,
    'const $1 = require($2);',
  );
  writeFileSync(join(folder, 'jest.test.js'), commonJs);
  run(folder, join(runners, 'node_modules/.bin/jest'), 'jest.test.js');

  writeFileSync(
    join(folder, 'vitest.test.mjs'),
    withRunner(`import { test, vi } from 'vitest'; vi.useFakeTimers(${now});`),
  );
  run(folder, join(ROOT, 'node_modules/.bin/vitest'), 'run', 'vitest.test.mjs');

  writeFileSync(
    join(folder, 'node.test.mjs'),
    withRunner(`import { mock, test } from 'node:test'; mock.timers.enable(${now});`),
  );
  run(folder, process.execPath, '--test', 'node.test.mjs');
  say("the guide's bill is exact under Jest, Vitest and node:test");
}

function installLocally(folder, source) {
  run(folder, 'npm', 'install', '--prefix', folder, source);
  const program =
    "import { createClient, verifyProof } from 'wattmesh'; import { startTestnet } from 'wattmesh/testnet';";
  writeFileSync(join(folder, 'use.mts'), program);
  run(folder, join(ROOT, 'node_modules/.bin/tsc'), '--strict', '--noEmit', '--module', 'nodenext', 'use.mts');
  run(folder, process.execPath, '--input-type=module', '--eval', program);
  return ['npx', '--no-install', 'wattmesh'];
}

/** Each installs into `folder` and returns the words that start the command. */
const ROUTES = {
  tarball(folder) {
    const [{ filename, size, entryCount }] = JSON.parse(
      run(ROOT, 'npm', 'pack', '--json', '--pack-destination', folder),
    );
    say(`${filename}: ${entryCount} files, ${(size / 1e6).toFixed(1)} MB`);
    const command = installLocally(folder, join(folder, filename));
    tryTestKit(folder);
    return command;
  },
  git: (folder) => installLocally(folder, snapshot(folder)),
  global(folder) {
    const prefix = join(folder, 'prefix');
    const words = ['install', '-g', '--prefix', prefix, snapshot(folder)];
    const { status, stderr } = spawnSync('npm', words, { cwd: folder, encoding: 'utf8' });
    if (status !== 0) {
      const remedy = /Run: (npm pack .*)/.exec(stderr)?.[1];
      if (!remedy?.includes(prefix))
        throw new Error(`the global install failed without a remedy:\n${stderr}`);
      say(`following the error message: ${remedy}`);
      run(folder, 'sh', '-c', remedy);
    }
    return [join(prefix, 'bin/wattmesh')];
  },
};

async function main() {
  const { values } = readArguments(import.meta.url, {
    options: {
      route: { type: 'string', multiple: true },
      runners: { type: 'boolean' },
      full: { type: 'boolean' },
      into: { type: 'string' },
    },
  });
  const scratch = mkdtempSync(join(tmpdir(), 'wattmesh-packed-'));
  Object.assign(process.env, {
    XDG_STATE_HOME: join(scratch, 'state'),
    npm_config_audit: 'false',
    npm_config_fund: 'false',
    npm_config_loglevel: 'error',
    npm_config_prefer_offline: 'true',
  });
  try {
    for (const route of values.route ?? Object.keys(ROUTES)) {
      if (!Object.hasOwn(ROUTES, route)) throw new Error(`unknown route ${route}: see --help`);
      const folder = resolve(values.into ?? scratch, route);
      mkdirSync(folder, { recursive: true });
      const command = ROUTES[route](folder);
      if (route === 'tarball') await tryDev(folder, command);
      if (route === 'tarball' && values.runners) tryRunners(folder);
      tryInvoices(folder, command);
      if (values.full) run(folder, ...command, 'testnet', 'run', '--steps', '2');
      say(`ok: the ${route} installation runs`);
    }
  } catch (error) {
    say(`FAILED: ${error.message}`);
    process.exitCode = 7;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

await main();
