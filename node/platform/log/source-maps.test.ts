import { mkdtempSync, readFileSync, rmSync, utimesSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createLocationMapper } from './source-maps.ts';

const folder = mkdtempSync(join(tmpdir(), 'wattmesh maps-'));
const bundle = pathToFileURL(join(folder, 'main.cjs'));

beforeAll(() =>
  build({
    entryPoints: [fileURLToPath(new URL('./logger.ts', import.meta.url))],
    outfile: fileURLToPath(bundle),
    bundle: true,
    platform: 'node',
    packages: 'external',
    minify: true,
    lineLimit: 200,
    sourcemap: true,
    logLevel: 'silent',
  }),
);
afterAll(() => rmSync(folder, { recursive: true }));

it("finds the same source as Node's decoder for every place in a bundle, in any order", () => {
  const reference = new SourceMap(JSON.parse(readFileSync(new URL(`${bundle}.map`), 'utf8')));
  const mapLocations = createLocationMapper(bundle);
  const places = readFileSync(bundle, 'utf8')
    .split('\n')
    .flatMap((text, line) => Array.from(text, (_, column) => ({ line, column })))
    .map((place) => ({ ...place, entry: reference.findEntry(place.line, place.column) }))
    .filter(({ line, entry }) => entry.generatedLine === line)
    .reverse();

  expect(new Set(places.map(({ entry }) => entry.originalSource)).size).toBeGreaterThan(2);
  expect(
    places.map(({ line, column }) => mapLocations(`at f (${bundle}:${line + 1}:${column + 1})`)),
  ).toEqual(
    places.map(
      ({ entry }) =>
        `at f (${entry.originalSource.slice('../'.length)}:${entry.originalLine + 1}:${entry.originalColumn + 1})`,
    ),
  );
});

it('keeps locations without a map, beyond the map and in other folders', () => {
  const unmapped = `${new URL('other.mjs', bundle)}:3:1 ${bundle}:99999999999:1 ${bundle}:0:1`;
  expect(createLocationMapper(bundle)(unmapped)).toBe(unmapped);

  const foreign = `${bundle}:5:9 beside ${new URL('./dist/', bundle)}`;
  expect(createLocationMapper(new URL('./dist/main.cjs', bundle))(foreign)).toBe(foreign);
});

it('keeps the locations of a bundle that was replaced while it ran', () => {
  const mapLocations = createLocationMapper(bundle);
  utimesSync(bundle, 1, 1);

  expect(mapLocations(`${bundle}:5:9`)).toBe(`${bundle}:5:9`);
  expect(createLocationMapper(bundle)(`${bundle}:5:9`)).toMatch(/\.ts:\d+:\d+$/);
});
