import { expect, it } from 'vitest';
import { formatPairedBlocks } from '../../../outputs/reports/paired.ts';
import { describeDifference, pairPolicies } from './policies.ts';

const BEFORE_KWH = [40, 50, 60];

function createRuns(name, changesKwh) {
  const results = changesKwh.map((change, seed) => ({
    bills: [],
    regulation: {
      measure: 'traded-energy',
      flows: { members: 12, tradedWh: 1000 * (BEFORE_KWH[seed] + change) },
    },
  }));
  return { scheme: { name }, results };
}

function print(changesKwh, { policies = ['mine', 'none'], hasColdStart = false } = {}) {
  const schemes = [
    createRuns('kda', [0, 0, 0]),
    createRuns('kda + other', [1, 1, 1]),
    createRuns('kda + mine', changesKwh),
  ];
  const differences = pairPolicies({ rules: ['kda'], policies }, { schemes, hasColdStart }, 'EUR');
  return formatPairedBlocks(differences.map(describeDifference), 'EUR').map((line) =>
    line.replace(/ +/g, ' '),
  );
}

it.each([
  [[4, 4, 4], 'right direction, clearly in 2 of 3 seeds'],
  [[-1, -1.1, -0.9], 'wrong direction'],
  [[9, -9, 1], 'no clear effect'],
  [[0, 0, 0], 'no clear effect'],
  [[1, 1.1, 0.9], "no clear effect beyond a placebo's"],
  [[9], 'a verdict needs at least two seeds'],
])('calls changes of %j kWh "%s"', (changes, verdict) => {
  expect(print(changes)[1]).toBe(`kda + mine against kda: ${verdict}`);
});

it('claims no gain after a cold start', () => {
  expect(print([9, 9, 9], { hasColdStart: true })[1]).toContain('no clear effect without a warm-up');
});

it('pairs the seeds with the first policy, if none is not listed', () => {
  const [, title, own] = print([9, 10, 11], { policies: ['other', 'mine'] });

  // Half the interval is 4.303 / sqrt(3).
  expect(title).toContain('against kda + other');
  expect(own).toBe(' trade between homes (kWh) 51.00 +9.00 +6.52 to +11.48');
});
