/** Checks the figures in docs/benchmarks.md that follow from the encoding. */
import { describe, expect, it } from 'vitest';
import { createGenesisState } from '../../node/chain/consensus/genesis.ts';
import { createBody, encode } from '../../node/chain/protocol/codec.ts';
import { StateFacts } from '../../node/chain/protocol/follow-wire.ts';
import { SettlementLine, Trade } from '../../node/chain/protocol/receipts.ts';
import { State } from '../../node/chain/protocol/state.ts';
import { exportStateParts, readState } from '../../node/chain/protocol/state-parts.ts';
import { SignedHeader, Transactions } from '../../node/chain/protocol/types.ts';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import { createManifest } from '../../node/inputs/community/manifest.ts';

const SCOPE = { account: 3, steps: { first: 0, end: 3 } };

const SLOT = { step: 0, account: 0, sequence: 0 };
const KINDS = {
  order: { kind: 'order', payload: { side: 0, energyWh: 0, limitMicroEurPerKwh: 0 } },
  contract: {
    kind: 'contract',
    payload: { buyer: 0, energyWh: 0, priceMicroEurPerKwh: 0, expiryHeight: 0, buyerSequence: 0 },
  },
  reading: {
    kind: 'reading',
    payload: {
      importRegisterWh: 0,
      exportRegisterWh: 0,
      telemetryRoot: new Uint8Array(32),
      attested: false,
    },
  },
} as const;

describe('the encoded size on a full node', () => {
  it.each([
    ['order', 1, 100],
    ['contract', 2, 173],
    ['reading', 1, 140],
  ] as const)('of a %s with %s signatures is %s bytes in a block', (kind, signatures, bytes) => {
    const transaction = {
      body: createBody({ ...SLOT, ...KINDS[kind] }),
      signatures: Array.from({ length: signatures }, () => new Uint8Array(64)),
    };
    const sizeOf = (count: number) =>
      encode(
        Transactions,
        Array.from({ length: count }, () => transaction),
      ).length;
    expect(sizeOf(2) - sizeOf(1)).toBe(bytes);
  });

  it('is 185 bytes of state for every member at genesis', () => {
    const sizeOf = (prosumers: number) => {
      const light = { nodesPerProcess: 20, prosumers };
      const manifest = createManifest({ preset: 'turin-100', seed: '42', timeMs: 1e12, portBase: 1, light });
      return createGenesisState(buildGenesis(manifest)).serialize().length;
    };
    expect(sizeOf(20) - sizeOf(10)).toBe(10 * 185);
  });
});

describe('the data sent to a light node', () => {
  it('has the size stated in the scaling page', () => {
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
