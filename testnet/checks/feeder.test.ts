import { expect, it } from 'vitest';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import type { ChainData, Settlement } from '../../node/outputs/reports/chain/collect.ts';
import { feederCheck } from './feeder.ts';

const manifest = createManifest({ preset: 'demo', seed: '1', timeMs: 0, portBase: 1 });
const HOMES = manifest.nodes.length;

/** Per step: members settled, members substituted, and whether the feeder reading is out of tolerance. */
function judge(steps: readonly (readonly [settled: number, substituted: number, outside: boolean])[]) {
  const settlements = steps.flatMap(([settled, substituted], step) =>
    Array.from({ length: settled }, (_, i) => ({ step, substituted: i < substituted }) as Settlement),
  );
  const feederChecks = steps.map(([, , outside], step) => ({ step, outside }));
  const { ok, detail } = feederCheck({ settlements, feederChecks } as unknown as ChainData, manifest);
  return `${ok}: ${detail}`;
}

it('fails if all homes were read and the feeder disagrees in most steps', () => {
  const [agreed, apart] = [[HOMES, 0, false] as const, [HOMES, 0, true] as const];
  expect(judge([agreed, agreed])).toBe('true: steps compared: 2');
  expect(judge([agreed, apart])).toBe('true: outside tolerance in step 1, of 2 compared');
  expect(judge([agreed, apart, apart])).toBe('false: outside tolerance in step 1 2, of 3 compared');
});

it('skips steps with a substitution, the steps after them, and steps with a new household', () => {
  const apart = [HOMES, 0, true] as const;
  expect(judge([[HOMES, 1, true], apart])).toBe('true: steps compared: 0');
  expect(judge([[HOMES, 1, true], apart, apart])).toBe('false: outside tolerance in step 2, of 1 compared');
  expect(judge([[HOMES + 1, 0, true]])).toBe('true: steps compared: 0');
});

it('fails if the chain has no feeder reading', () => {
  expect(judge([])).toBe('false: steps compared: 0');
});
