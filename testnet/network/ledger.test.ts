import { describe, expect, it } from 'vitest';
import { type BlockRef, createLedger, type Ledger } from './ledger.ts';

const DEPTH = 3;
const tx = (id: string, account = 'p-0001') => ({ id, kind: 'order', account });

/** Blocks `a1 a2 ...`: branch and height. */
const branch = (name: string, from: number, to: number): BlockRef[] =>
  Array.from({ length: to - from + 1 }, (_, i) => ({ height: from + i, hash: `${name}${from + i}` }));

function tell(ledger: Ledger, node: string, blocks: BlockRef[], finalHeight = 0): void {
  ledger.onView(node, { tip: blocks.at(-1)!, finalHeight, blocks });
}

/** Node A has branch a up to height 5, final up to 2; transaction t is in a2 and u in a4. */
function begun(): Ledger {
  const ledger = createLedger(DEPTH);
  tell(ledger, 'A', branch('a', 1, 5), 2);
  for (const { hash } of ledger.missingBodies()) {
    ledger.onBody(hash, hash === 'a2' ? [tx('t')] : hash === 'a4' ? [tx('u')] : []);
  }
  return ledger;
}

/** A's accounts, once its new blocks have been read and found empty. */
function account(ledger: Ledger) {
  for (const { hash } of ledger.missingBodies()) ledger.onBody(hash, []);
  return ledger.account('A');
}

describe('the observer ledger', () => {
  it('takes neither an unread node nor an unread block for a loss', () => {
    const ledger = begun();
    expect(ledger.account('B')).toBeNull();

    tell(ledger, 'A', branch('b', 4, 6), 2);
    expect(ledger.account('A')).toBeNull();
  });

  it('requests each block once, oldest first', () => {
    const ledger = createLedger(DEPTH);
    tell(ledger, 'A', branch('a', 1, 3));
    tell(ledger, 'B', branch('a', 1, 2));
    expect(ledger.missingBodies().map(({ hash }) => hash)).toEqual(['a1', 'a2', 'a3']);
    ledger.onBody('a1', []);
    expect(ledger.missingBodies().map(({ hash }) => hash)).toEqual(['a2', 'a3']);
  });

  it('counts a transaction as confirmed exactly at the confirmation depth', () => {
    const ledger = begun();
    // u is in a4, so it has depth 2 at tip a5.
    expect(ledger.account('A')).toMatchObject({ transactions: 2, final: 1, confirmed: 1, outside: [] });
    tell(ledger, 'A', branch('a', 6, 6), 2);
    expect(account(ledger)).toMatchObject({ final: 1, confirmed: 2 });
    tell(ledger, 'A', branch('a', 7, 7), 4);
    expect(account(ledger)).toMatchObject({ final: 2, confirmed: 2 });
  });

  it('handles a block whose status arrives before its body', () => {
    const ledger = createLedger(DEPTH);
    tell(ledger, 'A', branch('a', 1, 5), 3);
    ledger.onBody('a1', [tx('t')]);
    expect(account(ledger)).toMatchObject({ final: 1 });
  });

  it('tracks transactions that a reorganisation removed, re-included or left out', () => {
    const ledger = begun();
    tell(ledger, 'A', branch('a', 6, 6), 2);
    tell(ledger, 'A', branch('b', 3, 7), 2);
    for (const { hash } of ledger.missingBodies()) ledger.onBody(hash, []);
    expect(ledger.violations()).toEqual([]);
    expect(ledger.account('A')).toMatchObject({
      finalLost: [],
      confirmedLost: [{ id: 'u', nodes: ['A'], heights: [4] }],
      reincluded: [],
      outside: [{ id: 'u', wasIncluded: true }],
      staleBlocks: 4,
      blocks: 11,
    });
    tell(ledger, 'A', branch('b', 8, 8), 2);
    ledger.onBody('b8', [tx('u')]);
    expect(ledger.account('A')).toMatchObject({ confirmedLost: [], reincluded: ['u'], outside: [] });
  });

  it('detects a final block that changed on one node', () => {
    const ledger = begun();
    tell(ledger, 'A', branch('b', 3, 6), 2);
    expect(ledger.violations()).toEqual([]);
    tell(ledger, 'A', branch('c', 2, 7), 2);
    expect(ledger.violations()).toMatchObject([
      { invariant: 'a final block changed', nodes: ['A'], heights: [2] },
      { invariant: 'two final blocks at one height', nodes: ['A', 'A'], heights: [2] },
    ]);
    expect(account(ledger).finalLost).toEqual([{ id: 't', nodes: ['A'], heights: [2] }]);
  });

  it('detects conflicting blocks on two nodes only when both are final', () => {
    const ledger = begun();
    tell(ledger, 'B', [...branch('a', 1, 1), ...branch('b', 2, 6)], 1);
    expect(ledger.violations()).toEqual([]);
    tell(ledger, 'B', branch('b', 7, 7), 3);
    expect(ledger.violations()).toMatchObject([
      { invariant: 'two final blocks at one height', nodes: ['A', 'B'], heights: [2] },
    ]);
  });

  it('remembers final blocks that a node lost in a restart', () => {
    const ledger = begun();
    tell(ledger, 'A', branch('a', 5, 5), 1);
    expect(ledger.violations()).toMatchObject([{ detail: 'A fell from final block 2 to 1' }]);
    tell(ledger, 'A', branch('z', 1, 6), 0);
    expect(ledger.violations()).toMatchObject([
      { invariant: 'a node let go of a final block', heights: [2, 1] },
    ]);
  });

  it('allows a damaged node to lose final blocks, but not to contradict them', () => {
    const ledger = begun();
    ledger.onDamage('A');
    tell(ledger, 'A', branch('z', 2, 6), 0);
    expect(ledger.violations()).toEqual([]);
    tell(ledger, 'A', branch('z', 7, 7), 2);
    expect(ledger.violations()).toMatchObject([
      { invariant: 'two final blocks at one height', heights: [2] },
    ]);
  });

  it('allows a damaged node to leave a branch that was never final', () => {
    const ledger = begun();
    ledger.onDamage('A');
    tell(ledger, 'A', branch('z', 2, 6), 0);
    tell(ledger, 'A', branch('a', 2, 7), 4);
    expect(ledger.violations()).toEqual([]);
    tell(ledger, 'A', branch('z', 4, 8), 4);
    expect(ledger.violations()).toMatchObject([
      { invariant: 'a final block changed', heights: [4] },
      { invariant: 'two final blocks at one height', heights: [4] },
    ]);
  });

  it('drops blocks above a tip that moved back', () => {
    const ledger = begun();
    ledger.onView('A', { tip: { height: 3, hash: 'a3' }, finalHeight: 2, blocks: [] });
    expect([ledger.hashAt('A', 3), ledger.hashAt('A', 4), ledger.hashAt('A', 5)]).toEqual([
      'a3',
      undefined,
      undefined,
    ]);
  });

  it('tracks pending transactions that were never included', () => {
    const ledger = begun();
    ledger.onPending([tx('w'), tx('t')]);
    expect(ledger.account('A').outside).toEqual([{ ...tx('w'), wasIncluded: false, nodes: [], heights: [] }]);
  });
});
