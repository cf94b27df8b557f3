import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
// @ts-expect-error A script without types.
import { ROOT } from './build.mjs';
// @ts-expect-error A script without types.
import { publishedManifest } from './package-manifest.mjs';

const manifest = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as Record<string, object>;

it('depends only on the compiled packages, and has no install scripts', () => {
  const published = publishedManifest(manifest, () => '3.0.0') as Record<string, object>;
  expect(published.dependencies).toEqual({ 'classic-level': '3.0.0' });
  expect(published.optionalDependencies).toEqual(manifest.optionalDependencies);
  expect(published.imports).toHaveProperty('#library', './dist/library-main.mjs');
  for (const left of ['scripts', 'devDependencies', 'overrides', 'private']) {
    expect(published).not.toHaveProperty(left);
  }
});

it('contains the files that its manifest names', () => {
  const { bin, man, files } = manifest as unknown as {
    bin: { wattmesh: string };
    man: string;
    files: string[];
  };
  for (const path of [bin.wattmesh, man]) expect(files).toContain(path);
  for (const path of files.filter((name) => !name.startsWith('dist/'))) {
    expect(existsSync(join(ROOT, path.replace(/^!/, ''))), path).toBe(true);
  }
});
