import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { keepEngineFlags } from '../../testing/engine-flags.ts';
import { enterSandbox, runTyped } from '../../testing/sandbox.ts';

beforeEach(enterSandbox);
beforeEach(keepEngineFlags);

const SMALL = 'simulate network --blocks 50 --seeds 2';

const readFolder = (folder) =>
  Object.fromEntries(readdirSync(folder).map((name) => [name, readFileSync(`${folder}/${name}`, 'utf8')]));

function readCsv(folder) {
  const [names, ...rows] = readFolder(folder)
    ['network.csv'].trim()
    .split('\n')
    .map((line) => line.split(','));
  return rows.map((cells) => Object.fromEntries(cells.map((cell, i) => [names[i], cell])));
}

it('gives the same figures as text, JSON and CSV, and the same bytes for the same seed', async () => {
  const command = `${SMALL} --delay-ms 0,400 --hash-shares 3,1,1`;
  const { lines, out } = await runTyped(`${command} --out a`);
  const [, row] = JSON.parse((await runTyped(`${command} --out b --json`)).out).rows;
  await runTyped(`${command} --out c --seed 2`);

  expect(readFolder('b')).toEqual(readFolder('a'));
  expect(readCsv('c')).not.toEqual(readCsv('a'));
  expect(Object.keys(readFolder('a'))).toEqual([
    'chain-share.svg',
    'network.csv',
    'report.html',
    'stale-share.svg',
    'time-to-finality.svg',
  ]);

  // 1 - exp(-0.2 x (1 - 0.6² - 0.2² - 0.2²)) = 10.6 %
  const { mean, standardError } = row.staleShare;
  expect(lines[4]).toContain(`400 ${(100 * mean).toFixed(1)} ± ${(100 * standardError).toFixed(1)} 10.6 `);
  expect(lines[4]).toContain(` ${(row.timeToFinality.medianMs.mean / 1000).toFixed(1)} ± `);
  expect(lines[8]).toContain(`400 60.0 ${(100 * row.largestMiner.chainShare.mean).toFixed(1)} ± `);
  expect(out).toMatch(/no libp2p runs.*first 100 blocks/s);

  const cells = readCsv('a')[1];
  expect(Number(cells.stale_share)).toBeCloseTo(mean, 5);
  expect(Number(cells.finality_p95_ms)).toBeCloseTo(row.timeToFinality.p95Ms.mean, 0);
});

it('says so where too few miners mine for finality, and leaves no chart of an earlier sweep', async () => {
  await runTyped(`${SMALL} --delay-ms 0 --miners 2 --out a`);
  const { lines } = await runTyped(`${SMALL} --delay-ms 0 --hash-shares 1,1,0 --out a`);

  expect(lines[3]).toMatch(/ no finality no finality$/);
  expect(readCsv('a')[0]).toMatchObject({ runs_without_finality: '2', finality_median_ms: '' });
  expect(existsSync('a/time-to-finality.svg')).toBe(false);
});

it.each([
  ['--delay-ms 400ms', 'invalid --delay-ms "400ms"'],
  ['--selfish 33%', 'use numbers without a unit'],
  ['--delay-ms 0,,400', 'invalid --delay-ms "0,,400"'],
  ['--selfish 33', 'invalid --selfish 33'],
  ['--block-seconds 1', 'invalid --block-seconds 1'],
  ['--miners 100', 'the sweep is too large'],
])('refuses %s before it writes anything', async (flags, message) => {
  const { code, err } = await runTyped(`simulate network ${flags} --out a`);

  expect(code).toBe(2);
  expect(err).toContain(message);
  expect(existsSync('a')).toBe(false);
});

it('refuses an empty --out, which would replace the files of the current directory', async () => {
  const { code, err } = await runTyped(`${SMALL} --out=`);

  expect([code, existsSync('report.html')]).toEqual([2, false]);
  expect(err).toContain('--out is empty');
});
