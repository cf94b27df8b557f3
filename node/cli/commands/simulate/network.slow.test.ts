import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { keepEngineFlags } from '../../testing/engine-flags.ts';
import { enterSandbox, runTyped } from '../../testing/sandbox.ts';

beforeEach(enterSandbox);
beforeEach(keepEngineFlags);

const SMALL = 'simulate network --blocks 50 --seeds 2';

const readFolder = (folder) =>
  Object.fromEntries(readdirSync(folder).map((name) => [name, readFileSync(`${folder}/${name}`, 'utf8')]));

function readCsv(folder, name = 'network.csv') {
  const [names, ...rows] = readFolder(folder)
    [name].trim()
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
    'miners.csv',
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

const average = (values) => values.reduce((a, b) => a + b) / values.length;

it('writes blocks from which the table and the shares of the miners follow', async () => {
  const flags = '--delay-ms 200,900 --hash-shares 4,1,1,1,1,1 --author-spacing off,on --per-block --out a';
  await runTyped(`${SMALL} ${flags}`);
  const [rows, miners, blocks] = ['network', 'miners', 'blocks'].map((name) => readCsv('a', `${name}.csv`));
  expect(rows).toHaveLength(4);

  for (const row of rows) {
    const isInRow = (other) => other.delay_ms === row.delay_ms && other.author_spacing === row.author_spacing;
    const runs = ['1', '2'].map((seed) => {
      const all = blocks.filter((block) => isInRow(block) && block.seed === seed);
      const counted = all.filter((block) => block.counted === 'true');
      const kept = counted.filter((block) => block.on_chain === 'true');
      const waits = kept.map((block) => block.final_ms - block.found_ms).sort((a, b) => a - b);

      for (const { parent, height } of kept)
        expect(all[parent - 1]).toMatchObject({
          block: parent,
          height: String(height - 1),
          on_chain: 'true',
        });
      expect(kept).toHaveLength(50);
      return { stale: 1 - 50 / counted.length, median: waits[24], p95: waits[47], kept };
    });

    expect(Number(row.stale_share)).toBeCloseTo(average(runs.map(({ stale }) => stale)), 5);
    expect(Number(row.finality_median_ms)).toBeCloseTo(average(runs.map(({ median }) => median)), 0);
    expect(Number(row.finality_p95_ms)).toBeCloseTo(average(runs.map(({ p95 }) => p95)), 0);

    const authors = runs.flatMap(({ kept }) => kept.map(({ miner }) => miner));
    expect(miners.filter(isInRow).map(({ chain_share }) => Number(chain_share))).toEqual(
      [...'123456'].map((miner) => authors.filter((author) => author === miner).length / 100),
    );
  }
});

it('holds a miner with 99 % of the hash power to every third block among ten, at the target block time', async () => {
  const flags = '--delay-ms 200 --hash-shares 891,1,1,1,1,1,1,1,1,1 --author-spacing on --per-block --out a';
  const { lines } = await runTyped(`simulate network --blocks 300 --seeds 1 ${flags}`);
  const chain = readCsv('a', 'blocks.csv').filter((block) => block.on_chain === 'true');

  // Ten miners leave floor(10 / 3) heights between their blocks, unless none came for 6 x 2 s + 10 s.
  const isWaived = (index) => chain[index].found_ms - chain[index - 1].found_ms >= 22_000;
  const own = [...chain.keys()].filter((index) => chain[index].miner === '1');
  expect(own.filter((index, i) => index - own[i - 1] < 3 && !isWaived(index))).toEqual([]);

  expect(lines).toContainEqual(expect.stringMatching(/^1 99.0 3[23]\.\d$/));
  expect(Math.abs(readCsv('a')[0].mean_block_ms - 2000)).toBeLessThan(200);
});

it('says so where too few miners mine for finality, and leaves no chart of an earlier sweep', async () => {
  await runTyped(`${SMALL} --delay-ms 0 --miners 2 --out a --per-block`);
  const { lines } = await runTyped(`${SMALL} --delay-ms 0 --hash-shares 1,1,0 --out a`);

  expect(lines[3]).toMatch(/ no finality no finality$/);
  expect(readCsv('a')[0]).toMatchObject({ runs_without_finality: '2', finality_median_ms: '' });
  expect([existsSync('a/time-to-finality.svg'), existsSync('a/blocks.csv')]).toEqual([false, false]);
});

it.each([
  ['--delay-ms 400ms', 'invalid --delay-ms "400ms"'],
  ['--selfish 33%', 'use numbers without a unit'],
  ['--delay-ms 0,,400', 'invalid --delay-ms "0,,400"'],
  ['--selfish 33', 'invalid --selfish 33'],
  ['--block-seconds 1', 'invalid --block-seconds 1'],
  ['--author-spacing yes', 'use on, off, or off,on'],
  ['--miners 100 --blocks 5000', 'the sweep is too large'],
])('refuses %s before it writes anything', async (flags, message) => {
  const { code, err } = await runTyped(`simulate network ${flags} --out a`);

  expect(code).toBe(2);
  expect(err).toContain(message);
  expect(existsSync('a')).toBe(false);
});

it('refuses --per-block without a directory', async () => {
  expect(await runTyped(`${SMALL} --per-block`)).toMatchObject({
    code: 2,
    err: expect.stringContaining('--per-block needs --out'),
  });
});

it('refuses an empty --out, which would replace the files of the current directory', async () => {
  const { code, err } = await runTyped(`${SMALL} --out=`);

  expect([code, existsSync('report.html')]).toEqual([2, false]);
  expect(err).toContain('--out is empty');
});
