import { expect, it } from 'vitest';
import { simulateNetwork } from '../../../library/index.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { recordNetwork } from './run.ts';
import { summariseRuns } from './sweep.ts';

const SETTING = {
  delayMs: 400,
  blockSeconds: 2,
  miners: 4,
  topology: 'full',
  selfish: 0,
  authorSpacing: false,
  finalityDepth: 12,
};
const EQUAL = [0.25, 0.25, 0.25, 0.25];
const RUN = {
  staleShare: 0.1,
  deepestReorganisation: 1,
  meanBlockMs: 2000,
  chainShare: 0.25,
  chainShares: EQUAL,
};
const FINAL = { ...RUN, timeToFinality: { medianMs: 1, p95Ms: 2 } };

it('gives the mean and its standard error, and no finality if one seed had none', () => {
  const other = { ...RUN, staleShare: 0.3, deepestReorganisation: 3, timeToFinality: null };

  expect(summariseRuns(SETTING, EQUAL, [FINAL, other])).toMatchObject({
    staleShare: { mean: expect.closeTo(0.2), standardError: expect.closeTo(0.1) },
    deepestReorganisation: 3,
    timeToFinality: null,
    largestMiner: null,
  });
});

it('gives a formula only where it applies', () => {
  const summarise = (change) => summariseRuns({ ...SETTING, ...change }, EQUAL, [FINAL]);

  // 1 - exp(-0.2 x 3/4)
  expect(summarise({}).staleShareFormula).toBeCloseTo(0.1393, 4);
  for (const change of [
    { delayMs: 401 },
    { topology: 'ring' },
    { selfish: 0.25 },
    { miners: 6, authorSpacing: true },
  ])
    expect(summarise(change).staleShareFormula).toBeNull();

  // Without ties won, selfish mining breaks even at a third.
  expect(summarise({ selfish: 1 / 3, delayMs: 40 }).largestMiner.chainShareFormula).toBeCloseTo(1 / 3, 10);
  expect(summarise({ selfish: 1 / 3, delayMs: 41 }).largestMiner.chainShareFormula).toBeNull();
});

it('forks as often as the formula predicts, at the target block time', async () => {
  const [none, slow] = (await simulateNetwork({ delayMs: [0, 400], miners: [4], blocks: 3000, seeds: 1 }))
    .rows;

  expect(none).toMatchObject({ staleShare: { mean: 0 }, deepestReorganisation: 0 });
  expect(Math.abs(slow.staleShare.mean - 0.1393)).toBeLessThan(0.014);
  expect(slow.deepestReorganisation).toBeGreaterThan(1);
  expect(Math.abs(slow.meanBlockMs.mean - 2000)).toBeLessThan(80);
});

it('connects all miners in every topology, and forks more where blocks take more hops', async () => {
  const topology = ['full', 'star', 'ring', 'random', 'clusters'];
  const { rows } = await simulateNetwork({ delayMs: [0], miners: [2, 7], topology, blocks: 10, seeds: 1 });
  for (const row of rows)
    expect(row).toMatchObject({ staleShare: { mean: 0 }, timeToFinality: expect.anything() });

  // Among six miners, a block takes 1.67 hops on average in a star, so 1 - exp(-0.1 x 1.67 x 5/6) = 13 % are stale.
  const [star] = (
    await simulateNetwork({ delayMs: [200], miners: [6], topology: ['star'], blocks: 2000, seeds: 1 })
  ).rows;
  expect(Math.abs(star.staleShare.mean - 0.13)).toBeLessThan(0.025);
});

it('needs the finality depth where the quorums come sooner', async () => {
  const sweep = { delayMs: [0], miners: [2], finalityDepth: [12, 36], blocks: 2000, seeds: 1 };
  const [row, deep] = (await simulateNetwork(sweep)).rows;

  // The median of a sum of twelve exponential block times is 11.67 of them.
  expect(row.timeToFinality.medianMs.mean / row.meanBlockMs.mean).toBeCloseTo(11.67, 0);
  expect(Math.abs(deep.timeToFinality.medianMs.mean / deep.meanBlockMs.mean - 35.67)).toBeLessThan(1.5);
});

it('gives the same runs with author spacing below six miners, and says so', async () => {
  const sweep = {
    delayMs: [200],
    hashShares: [9, 1, 1, 1, 1],
    authorSpacing: [false, true],
    blocks: 10,
    seeds: 1,
  };
  const { rows, notes } = await simulateNetwork(sweep);

  expect(rows[1]).toEqual({ ...rows[0], authorSpacing: true });
  expect(notes).toContain('Author spacing has no effect below six miners.');
});

it('lets a selfish hub win the ties of the spokes that it reaches first', async () => {
  const sweep = {
    delayMs: [10],
    miners: [7],
    selfish: [0.3],
    topology: ['selfish-hub'],
    blocks: 3000,
    seeds: 1,
  };
  const [{ largestMiner }] = (await simulateNetwork(sweep)).rows;

  // Equation 8 of Eyal and Sirer gives 36.2 % with γ = 5/6, and 27.3 % with γ = 0.
  expect(Math.abs(largestMiner.chainShare.mean - 0.362)).toBeLessThan(0.035);
});

/** Algorithm 1 of Eyal and Sirer with γ = 0. Given whether the pool found each block, says that of the chain's. */
function followPaper(finds) {
  const chain = [];
  let [branch, lead, isTied] = [0, 0, false];

  for (const isPool of finds) {
    if (isTied) chain.push(isPool, isPool);
    else if (isPool) [branch, lead] = [branch + 1, lead + 1];
    else if (lead === 0) chain.push(false);
    else if (lead === 2) chain.push(...new Array(branch).fill(true));

    isTied = !isTied && !isPool && lead === 1;
    if (!isPool && lead > 2) lead--;
    else if (!isPool) [branch, lead] = [0, 0];
  }
  return chain;
}

// One run's share varies by about 0.02 with its luck, so the comparison is made block for block.
it.each([0.25, 0.4])(
  'gives a selfish miner of %s exactly the blocks that Eyal and Sirer do',
  async (selfish) => {
    await installHasher();
    const shares = [selfish, ...new Array(9).fill((1 - selfish) / 9)];
    const setting = { ...SETTING, delayMs: 0, miners: 10, selfish };
    const { miners, chain } = await recordNetwork({
      ...setting,
      shares,
      blocks: 900,
      seed: '1',
      onHeight() {},
    });

    const finds = miners
      .flatMap(({ mined }, miner) => mined.map(({ minedMs }) => ({ minedMs, isPool: miner === 0 })))
      .sort((a, b) => a.minedMs - b.minedMs)
      .map(({ isPool }) => isPool);
    expect(chain.slice(0, 1000).map(({ author }) => author === 0)).toEqual(followPaper(finds).slice(0, 1000));

    // Three standard errors.
    expect(Math.abs(finds.filter(Boolean).length / finds.length - selfish)).toBeLessThan(0.04);
  },
);

it('refuses an unknown option, and stops on a signal', async () => {
  await expect(simulateNetwork({ delay: [0] })).rejects.toMatchObject({ code: 'USAGE' });

  const controller = new AbortController();
  const onProgress = () => controller.abort(new Error('enough'));
  await expect(simulateNetwork({ signal: controller.signal, onProgress })).rejects.toThrow('enough');
});
