import { expect, test } from 'vitest';
import { createGenesisState } from '../../../chain/consensus/genesis.ts';
import { createMemberState } from '../../../chain/core/light/proven-state.ts';
import {
  accountSigner,
  createTestGenesis,
  createTestMember,
  oracleSigner,
  regulatorSigner,
} from '../../../chain/market/testing/helpers.ts';
import type { Signer } from '../../../chain/protocol/signing.ts';
import { createRoster, type RosterChain } from './roster.ts';

const genesis = createTestGenesis({ version: 6 });
const founded = createGenesisState(genesis);

function follow() {
  const tip = { height: 0, finalHeight: 0, state: founded };
  const statusOf = createRoster({
    rules: { genesis },
    tip: () => tip,
    final: () => ({ height: tip.finalHeight }),
    execution: () => tip,
    miners: () => genesis.miners,
  } as unknown as RosterChain);
  return (signer: Pick<Signer, 'publicKey'>, next: Partial<typeof tip> = {}) => {
    Object.assign(tip, next);
    return statusOf([signer.publicKey]);
  };
}

function without(member: number) {
  const state = founded.fork();
  state.setMember(member, createTestMember(member, { status: 1 }));
  return state;
}

test('members and authorities are admitted, and the placeholder feeder key is not', () => {
  const statusOf = follow();
  for (const signer of [accountSigner(11), oracleSigner(2), regulatorSigner(0)])
    expect(statusOf(signer)).toBe('current');
  for (const signer of [accountSigner(12), { publicKey: genesis.feederKey }])
    expect(statusOf(signer)).toBe('unknown');
});

test.each([
  ['two blocks after its last bill is final', 11, 32],
  ['after 120 blocks without finality', 10, 130],
])('a departed member loses access %s', (_, finalHeight, lastHeight) => {
  const statusOf = follow();
  const member = accountSigner(11);
  expect(statusOf(member, { height: 10 })).toBe('current');
  expect(statusOf(member, { height: 30, finalHeight, state: without(11) })).toBe('current');
  expect(statusOf(member, { height: lastHeight })).toBe('current');
  expect(statusOf(member, { height: lastHeight + 1 })).toBe('departed');
});

test('after a restart a departed member is refused unless it still mines', () => {
  expect(follow()(accountSigner(11), { state: without(11) })).toBe('departed');
  expect(follow()(accountSigner(0), { state: without(0) })).toBe('current');
});

test('a restarted light node admits only miners until it has a state, and renews no grace period', () => {
  const statusOf = follow();
  const state = createMemberState(
    { members: genesis.members, root: new Uint8Array(32) },
    founded.genesisRoot,
  );
  expect(statusOf(accountSigner(0), { state, height: 900 })).toBe('current');
  expect(statusOf(accountSigner(11))).toBe('unknown');
  expect(statusOf(regulatorSigner(0))).toBe('unknown');
  expect(statusOf(accountSigner(11), { state: without(11), height: 901 })).toBe('departed');
  expect(statusOf(accountSigner(10))).toBe('current');
});
