/**
 * Bundles the programs into dist/: the command line, the daemon, the threads of the miner, of a user's strategy, of price
 * weights and of a study's homes, the library and the dashboard.
 *
 * Usage: node scripts/build.mjs [--force] [--package]
 *
 * --package also writes the library's type declarations.
 * Does nothing when dist/ was built from the same sources. `ensureBuilt` does the same for other scripts and tests.
 */
import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { licencesText, packageOf } from './licences.mjs';

export const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));
export const DIST = join(ROOT, 'dist');
const STAMP = join(DIST, 'build.json');
/** Holds the checkout's package.json while npm packs it. */
export const KEPT_MANIFEST = join(ROOT, 'node_modules/.package.json.kept');

/** Program in dist/ -> its entry point. What a program loads only when it is needed lies in parts beside it. */
const PROGRAMS = {
  wattmesh: 'node/cli/main.ts',
  library: 'node/library/index.ts',
  'node-main': 'node/host/daemon.ts',
  'miner-worker': 'node/miner/worker.ts',
  'strategy-worker': 'node/services/member/strategy-worker.ts',
  'price-worker': 'node/services/member/price-worker.ts',
  'exogenous-worker': 'node/studies/market/exogenous-worker.ts',
  'holiday-program': 'node/tariffs/holiday-program.ts',
};
/** In dist/: the licences of the packages that are in the bundles. */
export const LICENCES = 'THIRD-PARTY-LICENSES.txt';
const PART = /^part-.*\.mjs(\.map)?$/;
/** Programs that run while dist/ is built anew may still load parts of before. */
const KEEP_PARTS_MS = 24 * 3_600_000;
/** Node reads the map of every module that it loads, so this is off unless requested. */
const DEBUG_MAPS = 'if (process.env.WATTMESH_DEBUG) process.setSourceMapsEnabled(true);';
/**
 * What starts the daemon: runtimes that can keep compiled code between starts (Node 22 and later) do so, which saves a
 * quarter of a start's CPU.
 */
const NODE_BOOT = `import module from 'node:module';
import { fileURLToPath } from 'node:url';
module.enableCompileCache?.(fileURLToPath(new URL('./compile-cache', import.meta.url)));
${DEBUG_MAPS}
await import('./node-main.mjs');
`;
/** The command line as a program of its own, for processes that start others without a checkout around them. */
const CLI_BOOT = `${DEBUG_MAPS}
const { main } = await import('./wattmesh.mjs');
await main(process.argv.slice(2));
`;
/** Compiled code: found in node_modules at run time, and partly optional. */
const NATIVE = ['classic-level', 'sodium-native', '@chainsafe/hashtree', '@chainsafe/hashtree-*', 'esbuild'];
/** Bundled CommonJS packages call `require` and know their folder. */
const BANNER = [
  "import { createRequire as wattmeshCreateRequire } from 'node:module';",
  "import { dirname as wattmeshDirname } from 'node:path';",
  "import { fileURLToPath as wattmeshFileURLToPath } from 'node:url';",
  'const require = wattmeshCreateRequire(import.meta.url);',
  'const wattmeshBundleFile = wattmeshFileURLToPath(import.meta.url);',
  'const wattmeshBundleDir = wattmeshDirname(wattmeshBundleFile);',
].join('\n');

function* sourceFiles(folder) {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) yield* sourceFiles(path);
    else if (/\.(tsx?|mjs|json|css|html|svg)$/.test(entry.name) && !entry.name.includes('.test.')) yield path;
  }
}

function sources() {
  const scripts = [fileURLToPath(import.meta.url), join(ROOT, 'scripts/licences.mjs')];
  const files = [join(ROOT, 'package.json'), join(ROOT, 'package-lock.json'), ...scripts];
  for (const folder of ['node', 'testnet']) files.push(...sourceFiles(join(ROOT, folder)));
  return files.sort();
}

/** Cheap: names, sizes and times. Equal to the stamp's: nothing can have changed. */
function fingerprint(files) {
  const hash = createHash('sha256');
  for (const file of files) {
    const { size, mtimeMs } = statSync(file);
    hash.update(`${relative(ROOT, file)}\0${size}\0${mtimeMs}\n`);
  }
  return hash.digest('hex');
}

function contentHash(files) {
  const hash = createHash('sha256');
  for (const file of files) hash.update(`${relative(ROOT, file)}\0`).update(readFileSync(file));
  return hash.digest('hex');
}

function readStamp() {
  try {
    const stamp = JSON.parse(readFileSync(STAMP, 'utf8'));
    const programs = stamp.programs.filter((name) => !PART.test(name));
    for (const file of [...programs, 'dashboard/index.html', LICENCES]) statSync(join(DIST, file));
    return stamp;
  } catch {
    return null;
  }
}

/** Two builds at once, and programs that start meanwhile, never see half a file. */
export function writeAtomic(path, content) {
  const temporary = `${path}.${randomBytes(6).toString('hex')}.tmp`;
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(temporary, content);
    renameSync(temporary, path);
  } finally {
    rmSync(temporary, { force: true });
  }
}

/** How every program of ours is bundled. */
export const bundleOptions = {
  absWorkingDir: ROOT,
  bundle: true,
  platform: 'node',
  format: 'esm',
  target: 'node20.19',
  external: NATIVE,
  banner: { js: BANNER },
  define: {
    __dirname: 'wattmeshBundleDir',
    __filename: 'wattmeshBundleFile',
    'process.env.NODE_ENV': '"production"',
  },
  minify: true,
  legalComments: 'none',
  logLevel: 'silent',
};

/**
 * The files of a program, and the sources in them. Each by itself: parts that several programs share would be many, and
 * each file costs time at the start.
 */
async function bundle([name, entry]) {
  const { build } = await import('esbuild');
  const result = await build({
    ...bundleOptions,
    entryPoints: { [name]: entry },
    splitting: true,
    sourcemap: 'linked',
    sourcesContent: false,
    outdir: DIST,
    outExtension: { '.js': '.mjs' },
    chunkNames: 'part-[hash]',
    write: false,
    metafile: true,
  });
  return {
    files: result.outputFiles.map((file) => ({ path: file.path, content: file.contents })),
    inputs: Object.values(result.metafile.outputs).flatMap(({ inputs }) => Object.keys(inputs)),
  };
}

/** The dashboard: a web app of its own, whose files the daemon serves. */
async function bundleDashboard() {
  const { build } = await import('vite');
  const root = join(ROOT, 'node/dashboard');
  const environment = process.env.NODE_ENV;
  // Else a build that a test sets off holds the development version of React.
  process.env.NODE_ENV = 'production';
  const { output } = await build({ root, configFile: join(root, 'vite.config.ts'), logLevel: 'error' });
  if (environment === undefined) delete process.env.NODE_ENV;
  else process.env.NODE_ENV = environment;
  return {
    files: output.map((file) => ({
      path: join(DIST, 'dashboard', file.fileName),
      content: file.type === 'chunk' ? file.code : file.source,
    })),
    inputs: output.flatMap((file) => file.moduleIds ?? []).map((path) => relative(ROOT, path)),
  };
}

/** The browser script that `wattmesh report` embeds in its HTML file. */
async function bundleReportViewer() {
  const { build } = await import('esbuild');
  const { outputFiles, metafile } = await build({
    ...bundleOptions,
    entryPoints: ['node/charts/browser/report-viewer.ts'],
    platform: 'browser',
    format: 'iife',
    target: 'es2022',
    banner: {},
    sourcemap: false,
    write: false,
    metafile: true,
  });
  return {
    files: [{ path: join(DIST, 'report-viewer.mjs'), content: outputFiles[0].contents }],
    inputs: Object.keys(metafile.inputs),
  };
}

/** HiGHS loads its WebAssembly from the folder of the bundle that contains it. */
function solverBinary() {
  const content = readFileSync(join(ROOT, 'node_modules/highs/build/highs.wasm'));
  return { files: [{ path: join(DIST, 'highs.wasm'), content }], inputs: [] };
}

/** What PDF invoices load from beside the bundles: two fonts and Unicode tables. As inputs, they add their licences. */
function invoiceAssets() {
  const inputs = [
    'node_modules/dejavu-fonts-ttf/ttf/DejaVuSans.ttf',
    'node_modules/dejavu-fonts-ttf/ttf/DejaVuSans-Bold.ttf',
    'node_modules/unicode-properties/data.trie',
  ];
  const copy = (path) => ({ path: join(DIST, basename(path)), content: readFileSync(join(ROOT, path)) });
  return { files: inputs.map(copy), inputs };
}

/** Everything that the sources become, but for what starts it. */
async function bundleAll() {
  const bundles = await Promise.all([
    ...Object.entries(PROGRAMS).map(bundle),
    bundleDashboard(),
    bundleReportViewer(),
    solverBinary(),
    invoiceAssets(),
  ]);
  const packages = bundles.flatMap(({ inputs }) => inputs.map(packageOf)).filter((folder) => folder !== null);
  const licences = licencesText(packages.map((folder) => join(ROOT, folder)));
  return [...bundles.flatMap(({ files }) => files), { path: join(DIST, LICENCES), content: licences }];
}

/** Takes away parts and the dashboard's files of earlier builds: their names carry a hash of their content. */
function dropOldFiles(outputs) {
  const current = new Set(outputs.map(({ path }) => path));
  const drop = (folder, isOld) => {
    for (const name of readdirSync(folder)) {
      const path = join(folder, name);
      if (!current.has(path) && isOld(name, path)) rmSync(path, { force: true });
    }
  };
  drop(join(DIST, 'dashboard/assets'), (name) => !name.endsWith('.tmp'));
  drop(DIST, (name, path) => PART.test(name) && statSync(path).mtimeMs < Date.now() - KEEP_PARTS_MS);
}

/** The files of dist/ that the programs of the latest build are made of, with their source maps. */
export function programFiles() {
  return [...readStamp().programs, 'node.mjs', 'cli.mjs'];
}

/** Writes dist/types/. Only the package needs it, so `ensureBuilt` does not. */
export function buildDeclarations() {
  const script = join(ROOT, 'scripts/build/declarations.ts');
  execFileSync(process.execPath, ['--import', 'tsx', script], { cwd: ROOT, stdio: 'inherit' });
}

/**
 * The error for a checkout without its build tools; null when they are installed. For `npm install -g GIT_URL`, npm
 * installs none and links the package to a temporary clone that it then deletes, so building anyway would not help.
 */
function missingToolsError() {
  if (existsSync(join(ROOT, 'node_modules/esbuild'))) return null;
  const { npm_config_global, npm_config_location, npm_config_prefix, _PACOTE_NO_PREPARE_ } = process.env;
  const isGlobal = npm_config_global === 'true' || npm_config_location === 'global';
  const url = _PACOTE_NO_PREPARE_?.split('\n').at(-1);
  if (!isGlobal || url === undefined) return 'the build tools are not installed\nRun: npm ci';
  const { name, version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const quote = (text) => (process.platform === 'win32' ? `"${text}"` : `'${text.replaceAll("'", "'\\''")}'`);
  const prefix = npm_config_prefix === undefined ? '' : ` --prefix ${quote(npm_config_prefix)}`;
  return [
    'npm cannot build a git dependency during a global install; pack it first',
    `Run: npm pack ${quote(url)} && npm install -g${prefix} ./${name}-${version}.tgz`,
  ].join('\n');
}

/** Builds when the sources differ from what dist/ was built from; says whether it did. */
export async function ensureBuilt(options = {}) {
  const files = sources();
  const marks = fingerprint(files);
  const stamp = options.force ? null : readStamp();
  if (stamp?.fingerprint === marks) return { built: false };
  const content = contentHash(files);
  let programs = stamp?.programs;
  if (stamp?.content !== content) {
    options.onBuild?.();
    mkdirSync(DIST, { recursive: true });
    const outputs = await bundleAll();
    // Parts first: a program that starts meanwhile finds what it loads.
    const isPart = ({ path }) => PART.test(basename(path));
    outputs.sort((a, b) => isPart(b) - isPart(a));
    for (const { path, content: bytes } of outputs) writeAtomic(path, bytes);
    dropOldFiles(outputs);
    const names = outputs.filter(({ path }) => dirname(path) === DIST).map(({ path }) => basename(path));
    programs = [...new Set(names)].filter((name) => name !== LICENCES);
    writeAtomic(join(DIST, 'node.mjs'), NODE_BOOT);
    writeAtomic(join(DIST, 'cli.mjs'), CLI_BOOT);
  }
  writeAtomic(STAMP, `${JSON.stringify({ fingerprint: marks, content, programs })}\n`);
  return { built: stamp?.content !== content };
}

async function main() {
  const missing = missingToolsError();
  if (missing !== null) {
    process.stderr.write(`error: ${missing}\n`);
    process.exitCode = 1;
    return;
  }
  // `npm pack` runs `prepare` after `prepack`, which has built everything and put the published manifest in place.
  if (process.env.npm_command === 'pack' && existsSync(KEPT_MANIFEST)) return;
  const startedMs = performance.now();
  try {
    const { built } = await ensureBuilt({ force: process.argv.includes('--force') });
    if (process.argv.includes('--package')) buildDeclarations();
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
    process.stdout.write(built ? `built dist/ in ${seconds} s\n` : 'dist/ is up to date\n');
  } catch (error) {
    const problems = error.errors?.map(
      ({ text, location }) => `${location ? `${location.file}:${location.line}: ` : ''}${text}`,
    );
    process.stderr.write(`error: the build failed\n${(problems ?? [error.message]).join('\n')}\n`);
    process.exitCode = 1;
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await main();
