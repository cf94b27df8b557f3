import { beforeAll, expect, it } from 'vitest';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { formatBlocks } from './files.ts';
import { planSweep } from './options.ts';
import { runSweep } from './sweep.ts';

beforeAll(() => installHasher());

/** One short run: its row of the table, and its rows of `blocks.csv`. */
async function simulate(sweep) {
  let csv = '';
  const plan = planSweep({ delayMs: [10], blocks: 20, seeds: 1, ...sweep }, (name) => name);
  const { rows } = await runSweep(plan, {}, (request, recorded) => {
    csv = formatBlocks(request, recorded);
  });

  const [names, ...lines] = csv.trim().split('\n');
  const toBlock = (line) => Object.fromEntries(line.split(',').map((cell, i) => [names.split(',')[i], cell]));
  return { row: rows[0], blocks: lines.map(toBlock) };
}

it('holds a dominant miner among six to every second block, and waits for the finality depth', async () => {
  const sweep = { hashShares: [1e9, 1, 1, 1, 1, 1], authorSpacing: [true], finalityDepth: [60] };
  const { row, blocks } = await simulate(sweep);
  const chain = blocks.filter((block) => block.on_chain === 'true');
  const counted = chain.filter((block) => block.counted === 'true');

  expect(counted.map(({ height }) => Number(height))).toEqual(Array.from({ length: 20 }, (_, i) => 101 + i));
  expect(counted.filter(({ miner }) => miner === '1')).toHaveLength(10);
  expect(row.minerShares[0].chainShare.mean).toBe(0.5);
  expect(row.staleShareFormula).toBeNull();

  // At the lowest difficulty the small miners would need far longer than the 2 s target.
  expect(row.meanBlockMs.mean).toBeLessThan(4000);
  for (const { height, final_ms } of counted)
    expect(Number(final_ms)).toBeGreaterThanOrEqual(Number(chain[Number(height) + 59].found_ms));
});

it.each([
  ['star', false],
  ['selfish-hub', true],
])(
  'lets honest miners build on the selfish side of a tie, in the topology %s: %s',
  async (topology, winsTies) => {
    const { blocks } = await simulate({ miners: [4], selfish: [0.3], topology: [topology] });
    const honest = blocks.filter(({ miner }) => miner !== '1');
    const isContested = ({ miner, height }) =>
      miner === '1' && honest.some((rival) => rival.height === height);

    // The first blocks come faster than the links carry them.
    const settled = honest.filter(({ height }) => height > 50);
    expect(settled.some(({ parent }) => isContested(blocks[parent - 1]))).toBe(winsTies);
  },
);
