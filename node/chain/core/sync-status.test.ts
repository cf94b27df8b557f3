import { expect, it } from 'vitest';
import { deriveSyncStatus } from './sync-status.ts';

const SPACING_MS = 30_000;

it('tells a returning miner of pruning, although it has just mined a block alone', () => {
  const wallMs = 100_000 * SPACING_MS;
  const final = { height: 10, work: 10n, timestampMs: 10 * SPACING_MS };
  const tip = { height: 21, work: 21n, timestampMs: wallMs };
  const chain = {
    tip: () => tip,
    bestHeader: () => tip,
    final: () => final,
    safeMode: () => null,
    rules: { genesis: { params: { spacingMs: SPACING_MS } } },
  };

  // The peer has deleted the headers that would prove its claim.
  const claim = { tipHeight: 100_000, baseHeight: 90_000, work: 100_000n };
  const peers = [{ claim, isNew: false, isDoubted: true, shown: null }];

  expect(deriveSyncStatus({ chain, peers, neededHeight: 22, stalledMs: 0, wallMs })).toMatchObject({
    state: 'stuck',
    cause: 'pruned',
  });
});
