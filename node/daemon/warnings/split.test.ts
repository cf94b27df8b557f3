import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { createTestGenesis } from '../../chain/market/testing/helpers.ts';
import * as launcher from '../../platform/time/launcher-link.ts';
import { priceWarnings } from './prices.ts';
import { explainSplit, trackSplit } from './split.ts';

const stale = {
  code: 'PRICE_STALE',
  message: 'step 9 uses the wholesale price of step 6, 80 EUR/MWh: no two oracles have agreed since step 7',
  remedy: 'check feeds.dayAhead',
};
const [fixed] = priceWarnings({ feeds: { prices: null } }, createTestGenesis({ oracles: 1 }), null);

describe('warnings during a split', () => {
  it('are not raised by the rule that keeps out guests', () => {
    expect(explainSplit([{ name: 'guests', drop: true, peers: ['!a'] }], [stale])).toEqual([stale]);
  });

  it('name the split, and not the price feed', () => {
    const remedy = 'heal the split: wattmesh testnet heal';
    expect(explainSplit([{ name: 'partition', drop: true, peers: ['a', 'b'] }], [stale, fixed])).toEqual([
      {
        code: 'NETWORK_SPLIT',
        message: 'the network is split: a partition cuts this node off from 2 nodes',
        remedy,
      },
      {
        code: 'PRICE_STALE',
        message:
          'step 9 uses the wholesale price of step 6, 80 EUR/MWh: the network is split, and this side has too few oracles',
        remedy,
      },
      fixed,
    ]);
  });

  it('are unchanged by a line or ring', () => {
    expect(explainSplit([{ name: 'topology', drop: true, peers: ['a'] }], [stale])).toEqual([stale]);
  });

  it('are unchanged by slow links', () => {
    expect(explainSplit([{ name: 'slow', drop: false, swallow: false, peers: ['*'] }], [stale])).toEqual([
      stale,
    ]);
  });
});

it('advises waiting for finality only shortly after a split has healed', () => {
  let nowMs = 0;
  const explain = trackSplit(() => nowMs);
  const stalled = { code: 'FINALITY_STALLED', message: 'not final', remedy: 'start the miners' } as const;
  expect(explain([], [stalled])).toEqual([stalled]);

  explain([{ name: 'partition', drop: true, peers: ['a'] }], []);
  nowMs = 60_000;
  expect(explain([], [stalled])[0]!.remedy).toContain('a split has just healed');

  nowMs = 600_000;
  expect(explain([], [stalled])).toEqual([stalled]);
});

it.each([
  [300_000, 'only the miners that an advance named'],
  [300_001, 'start the miners'],
])('%i ms after an advance by chosen miners, a stall has the remedy "%s"', (nowMs, remedy) => {
  const chosen = vi.spyOn(launcher, 'readChosenMinersMs').mockReturnValue(0);
  onTestFinished(() => chosen.mockRestore());

  const stalled = { code: 'FINALITY_STALLED', message: 'not final', remedy: 'start the miners' } as const;
  expect(trackSplit(() => nowMs)([], [stalled])[0]!.remedy).toContain(remedy);
});
