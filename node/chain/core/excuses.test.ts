/** What a node that is behind holds against the peers that relay transactions. */
import { afterEach, describe, expect, it, vi } from 'vitest';
import { signTransaction } from '../consensus/testing/helpers.ts';
import { accountSigner, bid } from '../market/testing/helpers.ts';
import { transactionMessage } from '../protocol/signing.ts';
import { createVictim, rules, trunk } from './testing/victim.ts';

const DAY_MS = 86_400_000;

const order = (account, change = {}) => ({ ...bid({ step: 0, account, energyWh: 1, limit: 1 }), ...change });
/** Signed with a key that the genesis does not give this account. */
const withNewKey = (body) => ({
  body,
  signatures: [accountSigner(999).sign(transactionMessage(rules.genesisRoot, body))],
});

function createLaggard() {
  const victim = createVictim();
  victim.grow(2);
  victim.meet('seed', trunk[39].node);
  return victim;
}

afterEach(() => vi.restoreAllMocks());

describe('a node that is behind', () => {
  it.each([
    ['a changed key', 1],
    ['the next member', rules.genesis.members.length],
    ['a member admitted much later', 500],
  ])('ignores the order of %s', (_what, account) => {
    expect(createLaggard().batch([withNewKey(order(account))], 'seed')).toMatchObject({
      verdict: 'ignore',
      reason: 'behind',
      penalties: [],
    });
  });

  it('keeps the valid part of such a batch, but does not relay it', () => {
    const victim = createLaggard();
    const batch = [withNewKey(order(1)), signTransaction(rules, order(2))];
    expect(victim.batch(batch)).toMatchObject({ verdict: 'ignore', reason: 'behind' });
    expect(victim.core.mempool.list().map(({ transaction }) => transaction.body.account)).toEqual([2]);
  });

  it.each([
    ['TX_OVER_QUOTA', () => withNewKey(order(1, { sequence: 60_000 }))],
    ['TX_SIGNATURE', () => ({ body: order(1), signatures: [] })],
    ['TX_UNKNOWN_ACCOUNT', () => withNewKey(order(70_000))],
  ])('penalises %s where no chain could accept it, also after excused transactions', (code, make) => {
    const excused = Array.from({ length: 50 }, (_, step) => withNewKey(order(1, { step })));
    expect(createLaggard().batch([...excused, make()])).toMatchObject({
      verdict: 'reject',
      penalties: [{ peer: 'mallory', points: 20, code }],
    });
  });

  it('checks 32 bad signatures of a peer in ten seconds, and goes on hearing the others', () => {
    const victim = createLaggard();
    const flood = Array.from({ length: 100 }, (_, step) => withNewKey(order(1, { step })));
    const valid = signTransaction(rules, order(2));
    const verify = vi.spyOn(rules.verifier, 'verify');

    victim.batch(flood);
    victim.batch(flood);
    expect(verify).toHaveBeenCalledTimes(32);
    expect(victim.batch([valid], 'seed').verdict).toBe('accept');

    victim.wait(10_000);
    verify.mockClear();
    victim.batch(flood);
    expect(verify).toHaveBeenCalledTimes(32);
  });

  it('penalises a forger again once it has caught up', () => {
    const victim = createLaggard();
    victim.batch(Array.from({ length: 50 }, (_, step) => withNewKey(order(1, { step }))));
    victim.grow(40);
    expect(victim.batch([withNewKey(order(1))]).verdict).toBe('reject');
  });
});

describe('a node with an old tip', () => {
  it.each([
    ['times out', 5000, 'ignore'],
    ['is refused', 10, 'reject'],
  ])('judges its only peer, whose status %s after %i ms, with %s', (_how, afterMs, verdict) => {
    const victim = createVictim();
    victim.wait(DAY_MS);
    victim.step({ type: 'peerUp', peer: 'mallory' });
    victim.wait(afterMs);
    victim.answer('mallory', 'status', null);
    expect(victim.batch([withNewKey(order(1))]).verdict).toBe(verdict);
  });

  it('believes a sender that claims more than its other peers, until that sender fails to prove it', () => {
    const victim = createVictim();
    victim.grow(2);
    victim.wait(DAY_MS);
    victim.meet('also-away', trunk[1].node);
    victim.meet('seed', trunk[39].node);
    expect(victim.core.sync.status().state).toBe('in-sync');
    expect(victim.batch([withNewKey(order(1))], 'seed')).toMatchObject({ verdict: 'ignore', penalties: [] });

    victim.answer('seed', 'headers', null);
    expect(victim.batch([withNewKey(order(1))], 'seed').verdict).toBe('reject');
  });

  it('penalises nobody until a peer has confirmed the tip, and then bans a forger on the stalled chain', () => {
    const victim = createVictim();
    victim.grow(2);
    victim.wait(DAY_MS);
    victim.step({ type: 'peerUp', peer: 'seed' });
    expect(victim.batch([withNewKey(order(1))])).toMatchObject({ verdict: 'ignore', penalties: [] });

    victim.meet('seed', trunk[1].node);
    expect(victim.batch([withNewKey(order(1))])).toMatchObject({
      verdict: 'reject',
      penalties: [{ peer: 'mallory', points: 20, code: 'TX_SIGNATURE' }],
    });
  });
});
