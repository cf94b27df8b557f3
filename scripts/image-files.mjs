/**
 * Copies what a node needs at run time, and nothing else, into a folder: the bundles, the dashboard, the launcher, and
 * the compiled packages for this machine's platform. The Dockerfile packs that folder.
 *
 * Usage: node scripts/image-files.mjs OUT
 */
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { DIST, ensureBuilt, programFiles, ROOT } from './build.mjs';
import { LICENCE_FILE } from './licences.mjs';

/** Packages with compiled code that the bundles load. */
const COMPILED = ['classic-level', 'sodium-native', '@chainsafe/hashtree'];
/** Sources from which the packages' binaries were built, and what only their developers need. */
const LEFT_OUT = /(^|\/)(deps|src|test|tests|docs|\.github)(\/|$)|\.(md|ts|map|gyp|gypi|cc|c|h|cpp)$/;

/** The compiled packages with all that they depend on, as folders in node_modules. */
export function runtimePackages(root = ROOT) {
  const found = new Set();
  const visit = (name, isOptional) => {
    const folder = join(root, 'node_modules', name);
    if (found.has(name)) return;
    if (!existsSync(folder)) {
      if (isOptional) return;
      throw new Error(`${name} is not installed; run: npm ci`);
    }
    found.add(name);
    const { dependencies = {}, optionalDependencies = {} } = JSON.parse(
      readFileSync(join(folder, 'package.json'), 'utf8'),
    );
    for (const inner of Object.keys(dependencies)) if (!(inner in optionalDependencies)) visit(inner, false);
    for (const inner of Object.keys(optionalDependencies)) visit(inner, true);
  };
  for (const name of COMPILED) visit(name, name !== 'classic-level');
  return [...found].sort();
}

/** Whether a file of a package is needed on this platform. */
export function isNeeded(path, { platform, arch } = process) {
  const prebuilt = /(?:^|\/)prebuilds\/([^/]+)/.exec(path)?.[1];
  if (prebuilt === undefined) return !LEFT_OUT.test(path);

  // One binary may serve several processors, as in darwin-x64+arm64.
  const prefix = `${platform}-`;
  return prebuilt.startsWith(prefix) && prebuilt.slice(prefix.length).split('+').includes(arch);
}

/** Copies a package without what no node needs; the binaries were built from sources whose licences stay with them. */
function copyPackage(from, to) {
  const filter = (path) => path === from || isNeeded(relative(from, path));
  cpSync(from, to, { recursive: true, filter, dereference: true });
  for (const path of readdirSync(from, { recursive: true })) {
    if (LICENCE_FILE.test(basename(path))) cpSync(join(from, path), join(to, path));
  }
}

/** Writes the files; returns the packages that are in. */
export function writeImageFiles(out) {
  rmSync(out, { recursive: true, force: true });
  mkdirSync(join(out, 'scripts'), { recursive: true });
  for (const file of ['package.json', 'docs/LICENSE', 'scripts/wattmesh.mjs']) {
    cpSync(join(ROOT, file), join(out, file));
  }
  for (const name of programFiles()) {
    cpSync(join(DIST, name), join(out, 'dist', name), { recursive: true });
  }
  const packages = runtimePackages();
  for (const name of packages) {
    copyPackage(join(ROOT, 'node_modules', name), join(out, 'node_modules', name));
  }
  const loader = join(out, 'node_modules/classic-level/prebuilds');
  if (!existsSync(loader) || readdirSync(loader).length === 0) {
    throw new Error(`classic-level has no binary for ${process.platform}-${process.arch}`);
  }
  return packages;
}

async function main() {
  const [out] = process.argv.slice(2);
  if (out === undefined) {
    process.stderr.write('usage: node scripts/image-files.mjs OUT\n');
    process.exitCode = 2;
    return;
  }
  await ensureBuilt({ complete: true });
  process.stdout.write(`${writeImageFiles(out).join('\n')}\n`);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await main();
