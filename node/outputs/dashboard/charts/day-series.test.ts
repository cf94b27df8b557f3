import { expect, it } from 'vitest';
import { DAY_VIEWS, stackStep } from './day-series.ts';

const stack = (row) =>
  stackStep(DAY_VIEWS.sources, row).map((span) => span && `${span.fromWh} to ${span.toWh}`);

it('stacks own energy, P2P trades, the local market and the import', () => {
  const row = { tiers: { ownWh: 500, p2pWh: 100 }, sharedWh: 300, gridWh: 50 };
  expect(stack(row).slice(0, 4)).toEqual(['0 to 500', '500 to 600', '600 to 800', '800 to 850']);
});

it('counts contracts only as far as energy was shared, and puts the export below zero', () => {
  const row = { tiers: { ownWh: null, p2pWh: 400 }, sharedWh: 300, gridWh: -70 };
  expect(stack(row)).toEqual([null, '0 to 300', '300 to 300', '300 to 300', '0 to -70']);
});

it.each([
  [-300, -300],
  [300, 300],
  [undefined, 300],
])('draws the shared energy of a net import of %s Wh up to %i', (netImportWh, toWh) => {
  expect(stackStep(DAY_VIEWS.homes, { sharedWh: 300, gridWh: 0, netImportWh })[0]).toEqual({
    fromWh: 0,
    toWh,
  });
});

it('draws nothing for a step that is not settled', () => {
  expect(stack({ sharedWh: null, gridWh: null })).toEqual([null, null, null, null, null]);
});
