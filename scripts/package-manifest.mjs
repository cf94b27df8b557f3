/**
 * The manifest of the published package, while npm packs it. The bundles hold every package that is only JavaScript, so
 * the package asks for the compiled ones alone: a quick installation, without other people's version conflicts.
 *
 * Usage: node scripts/package-manifest.mjs publish|restore   (npm runs both around `npm pack`)
 */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildDeclarations, ensureBuilt, KEPT_MANIFEST as KEPT, programFiles, ROOT } from './build.mjs';

const MANIFEST = join(ROOT, 'package.json');

/** The published manifest of the checkout's; `versionOf` tells what is installed. */
export function publishedManifest(manifest, versionOf) {
  const { name, version, description, license, type, bin, man, engines, files, optionalDependencies } =
    manifest;
  return {
    ...{ name, version, description, license, type, bin, man, engines, files },
    types: manifest.types,
    exports: manifest.exports,
    dependencies: { 'classic-level': versionOf('classic-level') },
    optionalDependencies,
  };
}

function installedVersion(name) {
  return JSON.parse(readFileSync(join(ROOT, 'node_modules', name, 'package.json'), 'utf8')).version;
}

async function main() {
  const [verb] = process.argv.slice(2);
  if (verb === 'publish') {
    await ensureBuilt();
    buildDeclarations();
    const text = readFileSync(MANIFEST, 'utf8');
    writeFileSync(KEPT, text);
    const published = publishedManifest(JSON.parse(text), installedVersion);
    // dist/ also holds parts of earlier builds and the bundles of development scripts.
    published.files = [
      ...published.files.filter((pattern) => !pattern.startsWith('dist/*.')),
      ...programFiles().map((name) => `dist/${name}`),
    ];
    writeFileSync(MANIFEST, `${JSON.stringify(published, null, 2)}\n`);
  } else if (verb === 'restore') {
    if (existsSync(KEPT)) renameSync(KEPT, MANIFEST);
  } else {
    process.stderr.write('usage: node scripts/package-manifest.mjs publish|restore\n');
    process.exitCode = 2;
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await main();
