/** Files that cannot import the version agree with package.json. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import packageJson from '../package.json' with { type: 'json' };

const { version } = packageJson;
const url = (path: string) => new URL(`../${path}`, import.meta.url);
const read = (path: string) => readFileSync(url(path), 'utf8');

it('matches the version in the lock file', () => {
  const lock = JSON.parse(read('package-lock.json'));
  expect([lock.version, lock.packages[''].version]).toEqual([version, version]);
});

it("is the changelog's top section, and no other", () => {
  const sections = [...read('docs/CHANGELOG.md').matchAll(/^## (\S+)/gm)].map(([, name]) => name);
  expect(sections[0]).toBe(version);
  expect(sections.slice(1)).not.toContain(version);
});

it('is not the version of a recorded release', () => {
  const fixtures = 'testnet/compatibility/testing/fixtures';
  const released = readdirSync(url(fixtures)).map(
    (name) => JSON.parse(read(`${fixtures}/${name}/release.json`)).version,
  );
  expect(released).toContain('0.2.0');
  expect(released).not.toContain(version);
});

it.each(['wattmesh', 'wattmesh-member'])('matches the version of the Helm chart %s', (name) => {
  const chart = parse(read(`testnet/deploy/helm/${name}/Chart.yaml`));
  expect([chart.version, chart.appVersion ?? version]).toEqual([version, version]);
});

it('is in every tarball name and image tag of the documentation', () => {
  const pages = readdirSync(url('docs'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md') && name !== 'CHANGELOG.md')
    .map((name) => `docs/${name}`);
  const named = ['README.md', ...pages].flatMap((path) =>
    [...read(path).matchAll(/wattmesh[-:](\d+\.\d+\.\d+)/g)].map(([, found]) => ({ path, found })),
  );
  expect(named.length).toBeGreaterThan(0);
  expect(named.filter(({ found }) => found !== version)).toEqual([]);
});
