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

const inTestnet = (rules) => ({ rules, isInTestnet: true, isCutOff: false });

describe('warnings during a split', () => {
  it('are not raised by the rule that keeps out guests', () => {
    expect(explainSplit(inTestnet([{ name: 'guests', drop: true, peers: ['!a'] }]), [stale])).toEqual([
      stale,
    ]);
  });

  it('name the split, and not the price feed', () => {
    const remedy = 'heal the split: wattmesh testnet heal';
    expect(
      explainSplit(inTestnet([{ name: 'partition', drop: true, peers: ['a', 'b'] }]), [stale, fixed]),
    ).toEqual([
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
    expect(explainSplit(inTestnet([{ name: 'topology', drop: true, peers: ['a'] }]), [stale])).toEqual([
      stale,
    ]);
  });

  it.each([
    ['partition', false],
    ['mine', false],
    ['mine', true],
  ])(
    'follow from a rule "%s" set by hand (in a testnet: %s) only while no peer answers',
    (name, isInTestnet) => {
      const facts = { rules: [{ name, drop: true, peers: ['a'] }], isInTestnet };

      expect(explainSplit({ ...facts, isCutOff: false }, [stale])).toEqual([stale]);
      expect(explainSplit({ ...facts, isCutOff: true }, [])).toMatchObject([{ code: 'NETWORK_SPLIT' }]);
    },
  );

  it('name no testnet outside one, during the split or after it', () => {
    const explain = trackSplit(() => 0);
    const stalled = { code: 'FINALITY_STALLED', message: 'not final', remedy: 'start the miners' };
    const during = explain({ rules: [{ name: 'cut', drop: true, peers: ['a'] }], isCutOff: true }, [stalled]);
    const after = explain({ rules: [], isCutOff: false }, [stalled]);

    expect([...during, ...after].map(({ remedy }) => remedy.match(/dev_setLinks|healed|testnet/g))).toEqual([
      ['dev_setLinks'],
      ['dev_setLinks'],
      ['healed'],
    ]);
  });

  it('are unchanged by slow links', () => {
    expect(
      explainSplit(inTestnet([{ name: 'slow', drop: false, swallow: false, peers: ['*'] }]), [stale]),
    ).toEqual([stale]);
  });
});

it('advises waiting for finality only shortly after a split has healed', () => {
  let nowMs = 0;
  const explain = trackSplit(() => nowMs);
  const stalled = { code: 'FINALITY_STALLED', message: 'not final', remedy: 'start the miners' } as const;
  expect(explain(inTestnet([]), [stalled])).toEqual([stalled]);

  explain(inTestnet([{ name: 'partition', drop: true, peers: ['a'] }]), []);
  nowMs = 60_000;
  expect(explain(inTestnet([]), [stalled])[0]!.remedy).toContain('a split has just healed');

  nowMs = 600_000;
  expect(explain(inTestnet([]), [stalled])).toEqual([stalled]);
});

it.each([
  [300_000, 'only the miners that an advance named'],
  [300_001, 'start the miners'],
])('%i ms after an advance by chosen miners, a stall has the remedy "%s"', (nowMs, remedy) => {
  const chosen = vi.spyOn(launcher, 'readChosenMinersMs').mockReturnValue(0);
  onTestFinished(() => chosen.mockRestore());

  const stalled = { code: 'FINALITY_STALLED', message: 'not final', remedy: 'start the miners' } as const;
  expect(trackSplit(() => nowMs)(inTestnet([]), [stalled])[0]!.remedy).toContain(remedy);
});
