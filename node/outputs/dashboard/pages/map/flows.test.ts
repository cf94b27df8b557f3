import { describe, expect, it } from 'vitest';
import { flowsOf } from './flows.ts';
import { AREAS } from './turin.ts';
import { middleOf, zonesOf } from './zones.ts';

const members = [
  { id: 'p-0000', neighbourhood: 0 },
  { id: 'p-0001', neighbourhood: 1 },
];
const trade = (kind: 'P2P' | 'AUCTION' | 'GRID_BUY' | 'GRID_SELL', seller: string, buyer: string) => ({
  kind,
  seller,
  buyer,
  energyWh: 100,
  feeNanoEur: '7',
});

describe('flows between neighbourhoods', () => {
  it('sum contracts and auction fills, and leave the aggregator out', () => {
    const trades = [
      trade('P2P', 'p-0000', 'p-0001'),
      trade('AUCTION', 'p-0000', 'p-0001'),
      trade('AUCTION', 'p-0001', 'p-0001'),
      trade('GRID_BUY', 'aggregator', 'p-0001'),
      trade('GRID_SELL', 'p-0000', 'aggregator'),
    ];
    expect(flowsOf(members, trades)).toEqual([
      { from: 0, to: 1, energyWh: 200, feeNanoEur: 14n },
      { from: 1, to: 1, energyWh: 100, feeNanoEur: 7n },
    ]);
  });
});

describe('zones', () => {
  it('use the outline that contains their members', () => {
    const [longitude, latitude] = middleOf(AREAS[5]!);
    const zones = zonesOf([
      { neighbourhood: 3, latitudeMicroDeg: latitude * 1000, longitudeMicroDeg: longitude * 1000 },
    ]);
    expect(zones.get(3)).toMatchObject({ name: 'Lingotto', members: 1 });
  });

  it('have no outline far from all of them', () => {
    const zones = zonesOf([
      { neighbourhood: 2, latitudeMicroDeg: 52_520_000, longitudeMicroDeg: 13_400_000 },
    ]);
    expect(zones.get(2)).toMatchObject({ name: 'Neighbourhood 2', area: null });
  });
});
