import { expect, it } from 'vitest';
import { joined, KEPT } from './meter.ts';

const reading = (sequence: number) => ({
  meterId: 'p-0003',
  sequence,
  atMs: sequence,
  receivedMs: sequence,
  importWh: 0,
  exportWh: 0,
  powerW: 0,
  pvW: null,
  attested: true,
});

it('merges stored and live readings without duplicates, and keeps the newest', () => {
  const stored = [1, 2, 3].map(reading);
  expect(joined(stored, [3, 4].map(reading)).map(({ sequence }) => sequence)).toEqual([1, 2, 3, 4]);
  const many = Array.from({ length: KEPT }, (_, i) => reading(4 + i));
  expect(joined(stored, many)).toEqual(many);
});
