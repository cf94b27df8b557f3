import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
// @ts-expect-error A script without types.
import { ensureBuilt } from './build.mjs';
// @ts-expect-error A script without types.
import { isNeeded, runtimePackages, writeImageFiles } from './image-files.mjs';

const read = (path: string) => readFileSync(fileURLToPath(new URL(`../${path}`, import.meta.url)), 'utf8');

describe('the container image files', () => {
  it('include the compiled packages and their dependencies', () => {
    const packages = runtimePackages() as string[];
    expect(packages).toEqual(expect.arrayContaining(['classic-level', 'abstract-level', 'node-gyp-build']));
    for (const bundled of ['libp2p', 'fastify', 'esbuild', 'vitest']) expect(packages).not.toContain(bundled);
  });

  it('include binaries for the target platform only, without their sources', () => {
    const here = { platform: 'linux', arch: 'x64' };
    const needed = (path: string) => isNeeded(path, here) as boolean;
    expect(needed('prebuilds/linux-x64/node.napi.node')).toBe(true);
    expect(needed('prebuilds/linux-arm64/node.napi.node')).toBe(false);
    expect(needed('index.js')).toBe(true);
    for (const path of ['deps/leveldb/db.cc', 'README.md', 'index.d.ts', 'binding.gyp'])
      expect(needed(path)).toBe(false);
  });

  it.each([
    ['darwin-x64+arm64', 'darwin', 'arm64', true],
    ['darwin-x64+arm64', 'darwin', 'x64', true],
    ['darwin-x64+arm64', 'linux', 'arm64', false],
    ['linux-arm64', 'linux', 'arm', false],
    ['linux-arm64-musl', 'linux', 'arm64', false],
  ])('include the binary %s on %s %s: %s', (folder, platform, arch, expected) => {
    expect(isNeeded(`prebuilds/${folder}/node.napi.node`, { platform, arch })).toBe(expected);
  });

  it('include the licences of all contents', async () => {
    await ensureBuilt();
    const out = mkdtempSync(join(tmpdir(), 'wattmesh-image-'));
    try {
      writeImageFiles(out);
      for (const path of [
        'docs/LICENSE',
        'dist/THIRD-PARTY-LICENSES.txt',
        'node_modules/classic-level/LICENSE',
        'node_modules/classic-level/deps/leveldb/leveldb-1.20/LICENSE',
      ]) {
        expect(existsSync(join(out, path)), path).toBe(true);
      }
      expect(existsSync(join(out, 'node_modules/classic-level/deps/leveldb/leveldb.gyp'))).toBe(false);
    } finally {
      rmSync(out, { recursive: true });
    }
  });

  it('are packaged by an unprivileged Dockerfile', () => {
    const lines = read('Dockerfile').split('\n');
    const stages = lines.filter((line) => line.startsWith('FROM '));
    expect(stages).toEqual(['FROM node:26-slim AS build', 'FROM node:26-slim']);
    const last = lines.slice(lines.lastIndexOf('FROM node:26-slim'));
    const at = (start: string) => last.findIndex((line) => line.startsWith(start));
    expect(at('USER node')).toBeGreaterThan(at('COPY --from=build'));
    expect(at('HEALTHCHECK')).toBeGreaterThan(0);
    expect(last.filter((line) => /^(ADD|COPY) /.test(line))).toHaveLength(1);
    expect(read('.dockerignore').split('\n')).toContain('*');
  });
});
