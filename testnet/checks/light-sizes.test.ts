/** Checks the figures in docs/benchmarks.md that follow from the encoding. */
import { describe, expect, it } from 'vitest';
import { createGenesisState } from '../../node/chain/consensus/genesis.ts';
import { encode } from '../../node/chain/protocol/codec.ts';
import { StateFacts } from '../../node/chain/protocol/follow-wire.ts';
import { SettlementLine, Trade } from '../../node/chain/protocol/receipts.ts';
import { State } from '../../node/chain/protocol/state.ts';
import { exportStateParts, readState } from '../../node/chain/protocol/state-parts.ts';
import { SignedHeader } from '../../node/chain/protocol/types.ts';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import { createManifest } from '../../node/inputs/community/manifest.ts';

const SCOPE = { account: 3, steps: { first: 0, end: 3 } };

describe('the data sent to a light node', () => {
  it('has the size stated in the benchmarks', () => {
    expect(encode(SignedHeader, SignedHeader.defaultValue())).toHaveLength(398);
    expect(encode(SettlementLine, SettlementLine.defaultValue())).toHaveLength(65);
    expect(encode(Trade, Trade.defaultValue())).toHaveLength(65);
  });

  it.each([
    [11, 3963],
    [30, 5939],
    [60, 9059],
    [110, 14_259],
  ])(
    'of %s members, all of them changed, is proven by %s bytes, and by 2819 when none has',
    (members, bytes) => {
      const light = { nodesPerProcess: 20, prosumers: members - 10 };
      const given = { preset: 'turin-100', protocol: 7, seed: '42', timeMs: 1e12, portBase: 1, light };
      const genesis = buildGenesis(createManifest(given));
      const state = createGenesisState(genesis);
      const known = { members: genesis.members, root: State.fields.members.hashTreeRoot(genesis.members) };
      const tell = (membersRoot: Uint8Array) =>
        exportStateParts(state.tree(), SCOPE, { block: new Uint8Array(32), membersRoot });
      expect(encode(StateFacts, tell(new Uint8Array(32)))).toHaveLength(bytes);
      const short = tell(known.root);
      expect(encode(StateFacts, short)).toHaveLength(2819);
      const stateRoot = state.root();
      expect(readState(short, SCOPE, { version: 7, stateRoot, members: known })?.members).toBe(known);
      expect(
        readState(short, { ...SCOPE, account: 4 }, { version: 7, stateRoot, members: known }),
      ).toBeNull();
    },
  );
});
