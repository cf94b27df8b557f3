/**
 * Packs the published package from a staging folder. The bundles hold every package that is only JavaScript, so its
 * manifest asks for the compiled ones alone: a quick installation, without other people's version conflicts.
 *
 * Usage: npm pack   (npm can only pack the checkout's own manifest; it then runs this script, which replaces the tarball)
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { programFiles, ROOT } from './build.mjs';

const MANIFEST = join(ROOT, 'package.json');

/** The published manifest of the checkout's; `versionOf` tells what is installed. */
export function publishedManifest(manifest, versionOf) {
  const { name, version, description, license, type, bin, man, engines, files, optionalDependencies } =
    manifest;
  return {
    ...{ name, version, description, license, type, bin, man, engines, files },
    types: manifest.types,
    exports: manifest.exports,
    imports: manifest.imports,
    dependencies: { 'classic-level': versionOf('classic-level') },
    optionalDependencies,
  };
}

function installedVersion(name) {
  return JSON.parse(readFileSync(join(ROOT, 'node_modules', name, 'package.json'), 'utf8')).version;
}

function stage(folder) {
  const published = publishedManifest(JSON.parse(readFileSync(MANIFEST, 'utf8')), installedVersion);
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(published, null, 2)}\n`);

  // dist/ also holds parts of earlier builds and the bundles of development scripts.
  const built = [...programFiles(), 'types'].map((name) => `dist/${name}`);
  const tracked = published.files.filter((pattern) => !/^(dist\/|!)/.test(pattern));
  for (const path of ['README.md', 'LICENSE', ...tracked, ...built]) {
    cpSync(join(ROOT, path), join(folder, path), { recursive: true });
  }
}

function main() {
  const { npm_execpath, INIT_CWD } = process.env;
  if (npm_execpath === undefined) {
    process.stderr.write('usage: npm pack\n');
    process.exitCode = 2;
    return;
  }

  const folder = mkdtempSync(join(tmpdir(), 'wattmesh-package-'));
  try {
    stage(folder);

    // The environment carries the options of the outer npm, such as --pack-destination and --dry-run.
    const report = execFileSync(process.execPath, [npm_execpath, 'pack', '--json', folder], {
      cwd: INIT_CWD,
    });
    const [{ filename, shasum }] = Object.values(JSON.parse(report));
    process.stderr.write(
      `repacked ${filename} with the published manifest; its shasum is ${shasum}, not the one that npm prints\n`,
    );
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) main();
