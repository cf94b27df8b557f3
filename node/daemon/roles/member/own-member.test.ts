import { describe, expect, it } from 'vitest';
import { createGenesisState } from '../../../chain/consensus/genesis.ts';
import { openAccount } from '../../../chain/market/rules/joining.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import { createSimCommunity } from '../../../lab/simulation/engine/community.ts';
import { signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { createMemberFinder } from './own-member.ts';

const { document } = createSimCommunity({ seed: 1n, members: 3, miners: 1, signerFromSeed });
const { members } = document.genesis;
const JOINER = new Uint8Array(32).fill(9);

function stateWith(...joined: Uint8Array[]): StateStore {
  const state = createGenesisState(document.genesis);
  for (const key of joined) state.addMember({ ...members[0]!, key }, openAccount(4));
  return state;
}

describe("a node's own member", () => {
  it('is found by its key, whichever member was expected', () => {
    for (const expected of [null, 0, 2, 7]) {
      expect(createMemberFinder(expected)(stateWith(), members[2]!.key)).toBe(2);
    }
    expect(createMemberFinder(1)(stateWith(), null)).toBeNull();
    expect(createMemberFinder(1)(stateWith(), JOINER)).toBeNull();
  });

  it('becomes known on admission, and may differ on another branch', () => {
    const finder = createMemberFinder(null);
    const find = (state: StateStore) => finder(state, JOINER);
    const other = new Uint8Array(32).fill(8);
    expect(find(stateWith(other))).toBeNull();
    expect(find(stateWith(JOINER))).toBe(3);
    expect(find(stateWith(JOINER, other))).toBe(3);
    expect(find(stateWith(other, JOINER))).toBe(4);
    expect(find(stateWith(other))).toBeNull();
  });

  it('is unset once its key is replaced', () => {
    const find = createMemberFinder(1);
    const state = stateWith();
    expect(find(state, members[1]!.key)).toBe(1);
    state.setMember(1, { ...members[1]!, key: JOINER });
    expect(find(state, members[1]!.key)).toBeNull();
    expect(find(state, JOINER)).toBe(1);
  });
});
