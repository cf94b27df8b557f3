import { expect, it } from 'vitest';
import { simulateNetwork } from '../../../library/index.ts';
import { summariseRuns } from './sweep.ts';

const SETTING = { delayMs: 400, blockSeconds: 2, miners: 4, topology: 'full', selfish: 0 };
const EQUAL = [0.25, 0.25, 0.25, 0.25];
const RUN = { staleShare: 0.1, deepestReorganisation: 1, meanBlockMs: 2000, chainShare: 0.25 };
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
  for (const change of [{ delayMs: 401 }, { topology: 'ring' }, { selfish: 0.25 }])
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

it('needs twelve blocks for finality where the quorums come sooner', async () => {
  const [row] = (await simulateNetwork({ delayMs: [0], miners: [2], blocks: 2000, seeds: 1 })).rows;

  // The median of a sum of twelve exponential block times is 11.67 of them.
  expect(row.timeToFinality.medianMs.mean / row.meanBlockMs.mean).toBeCloseTo(11.67, 0);
});

it('pays a selfish miner as Eyal and Sirer predict: less than its due at 0.25, and more at 0.4', async () => {
  const { rows } = await simulateNetwork({ delayMs: [0], selfish: [0.25, 0.4], blocks: 4000, seeds: 1 });
  const [small, large] = rows.map(({ largestMiner }) => largestMiner.chainShare.mean);

  expect(Math.abs(small - 0.195)).toBeLessThan(0.04);
  expect(Math.abs(large - 0.484)).toBeLessThan(0.04);
});

it('refuses an unknown option, and stops on a signal', async () => {
  await expect(simulateNetwork({ delay: [0] })).rejects.toMatchObject({ code: 'USAGE' });

  const controller = new AbortController();
  const onProgress = () => controller.abort(new Error('enough'));
  await expect(simulateNetwork({ signal: controller.signal, onProgress })).rejects.toThrow('enough');
});
