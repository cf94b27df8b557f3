import { ask, bid, cancel, contract, observation, SALT, sealed } from '../market/testing/helpers.ts';
import { createBody } from '../protocol/codec.ts';
import type { StateStore } from '../protocol/state-store.ts';
import type { Params, TransactionBody } from '../protocol/types.ts';
import { describeRules, type MarketCase, marketRow, type RuleRow } from './testing/helpers.ts';

// ── Contracts ───────────────────────────────────────────────────────────────────────────────────────────────────────

interface Agreed {
  step?: number;
  seller?: number;
  buyer?: number;
  energyWh?: number;
  price?: number;
  sequence?: number;
  buyerSequence?: number;
  expiryHeight?: number;
}
/** Member 1 sells 1 Wh to member 2. */
const agree = (fields: Agreed = {}): TransactionBody =>
  contract({ step: 0, seller: 1, buyer: 2, energyWh: 1, price: 1, ...fields });
const buy = (account: number, energyWh: number, sequence = 0) =>
  bid({ step: 0, account, energyWh, limit: 1, sequence });
const sell = (account: number, energyWh: number, sequence = 0) =>
  ask({ step: 0, account, energyWh, limit: 1, sequence });
const poor = (more: MarketCase = {}): MarketCase => ({
  ...more,
  community: { member: { creditLimitNanoEur: 1_000_000n }, ...more.community },
});
const expelled = (index: number) => (state: StateStore) =>
  state.setMember(index, { ...state.member(index), status: 1 });
const suspended = (index: number, untilStep: number) => (state: StateStore) =>
  state.setMember(index, { ...state.member(index), suspendedUntilStep: untilStep });
const quota = (contractQuota: number): MarketCase => ({ community: { params: { contractQuota } } });
/** Members 0 and 2 live in zone 0, member 1 in zone 1; a contract at 98 040 costs 980 on each of two legs. */
const zones = { zones: 2 };

const CONTRACT_ROWS: RuleRow[] = [
  marketRow(
    'TX_WINDOW_CLOSED',
    [[agree(), { atMs: -24_000 }], [agree()]],
    [
      [agree(), { atMs: -24_001 }],
      [agree(), { atMs: 0 }],
    ],
  ),
  marketRow(
    'TX_STEP_TOO_FAR',
    [[agree({ step: 63 }), { atMs: 63 * 12_000 - 1 }]],
    [[agree({ step: 64 }), { atMs: 63 * 12_000 - 1 }]],
  ),
  marketRow('TX_UNKNOWN_ACCOUNT', [[agree()]], [[agree({ seller: 3 })], [agree({ buyer: 3 })]]),
  marketRow(
    'TX_EXPELLED',
    [[agree(), { prepare: expelled(0) }]],
    [
      [agree(), { prepare: expelled(1) }],
      [agree(), { prepare: expelled(2) }],
    ],
  ),
  marketRow(
    'TX_SUSPENDED',
    [
      [agree({ step: 1 }), { prepare: suspended(1, 1) }],
      [agree({ step: 1 }), { prepare: suspended(2, 1) }],
    ],
    [
      [agree(), { prepare: suspended(1, 1) }],
      [agree(), { prepare: suspended(2, 1) }],
    ],
  ),
  marketRow('CONTRACT_ONESELF', [[agree()]], [[agree({ seller: 1, buyer: 1 })]]),
  marketRow(
    'CONTRACT_EXPIRED',
    [
      [agree({ expiryHeight: 7 }), { height: 7 }],
      [agree({ expiryHeight: 7 }), { height: 6 }],
    ],
    [
      [agree({ expiryHeight: 7 }), { height: 8 }],
      [agree({ expiryHeight: 0 }), { height: 1 }],
    ],
  ),
  marketRow(
    'TX_OVER_QUOTA',
    [[agree({ sequence: 7, buyerSequence: 7 }), quota(8)]],
    [
      [agree({ sequence: 8 }), quota(8)],
      [agree({ buyerSequence: 8 }), quota(8)],
      [agree(), quota(0)],
    ],
  ),
  marketRow(
    'CONTRACT_PRICE',
    [[agree({ price: 10_000_000 })], [agree({ price: -10_000_000 })]],
    [[agree({ price: 10_000_001 })], [agree({ price: -10_000_001 })]],
  ),
  marketRow(
    'TX_DUPLICATE',
    [
      [agree({ sequence: 1, buyerSequence: 1 }), { before: [agree()] }],
      // Sequence numbers are per member and side: vary the seller, the buyer and the role.
      [agree({ seller: 0, buyerSequence: 1 }), { before: [agree()] }],
      [agree({ sequence: 1, buyer: 0 }), { before: [agree()] }],
      [agree({ step: 1 }), { before: [agree()] }],
      [agree(), { before: [sell(1, 1), buy(2, 1)] }],
    ],
    [
      [agree({ buyerSequence: 1 }), { before: [agree()] }],
      [agree({ sequence: 1 }), { before: [agree()] }],
      [agree({ buyer: 0, buyerSequence: 1 }), { before: [agree()] }],
      [agree({ seller: 0, sequence: 1 }), { before: [agree()] }],
    ],
  ),
  marketRow(
    'ORDER_BOTH_SIDES',
    [
      [agree(), { before: [sell(1, 1), buy(2, 1)] }],
      [agree(), { before: [buy(1, 1), cancel(0, 1)] }],
      [sell(1, 1), { before: [agree()] }],
    ],
    [
      [agree(), { before: [buy(1, 1)] }],
      [agree(), { before: [sell(2, 1)] }],
      [buy(1, 1), { before: [agree()] }],
      [sell(2, 1), { before: [agree()] }],
      [agree({ seller: 2, buyer: 1 }), { before: [agree()] }],
      [agree({ seller: 0, buyer: 1 }), { before: [agree()] }],
      [agree({ seller: 2, buyer: 0 }), { before: [agree()] }],
    ],
  ),
  marketRow(
    'ORDER_ENERGY',
    [
      [agree({ energyWh: 6000 })],
      [agree({ energyWh: 3000 }), { before: [sell(1, 3000), buy(2, 3000)] }],
      [sell(1, 3000), { before: [agree({ energyWh: 3000 })] }],
      [agree({ energyWh: 6000 }), { before: [sell(1, 3000), cancel(0, 1)] }],
    ],
    [
      [agree({ energyWh: 0 })],
      [agree({ energyWh: 6001 })],
      [agree({ energyWh: 3001 }), { before: [sell(1, 3000)] }],
      [agree({ energyWh: 3001 }), { before: [buy(2, 3000)] }],
      [sell(1, 3001), { before: [agree({ energyWh: 3000 })] }],
      [buy(2, 3001), { before: [agree({ energyWh: 3000 })] }],
      [agree({ energyWh: 3001, seller: 0, buyerSequence: 1 }), { before: [agree({ energyWh: 3000 })] }],
    ],
  ),
  marketRow(
    'ORDER_CREDIT',
    [
      [agree({ energyWh: 10, price: 100_000 }), poor()],
      [agree({ energyWh: 10, price: -100_000 }), poor()],
      [agree({ energyWh: 10, price: 98_040 }), poor({ community: zones })],
      [
        agree({ energyWh: 9, price: 100_000, sequence: 1, buyerSequence: 1 }),
        poor({ before: [agree({ energyWh: 1, price: 100_000 })] }),
      ],
    ],
    [
      [agree({ energyWh: 10, price: 100_001 }), poor()],
      [agree({ energyWh: 10, price: -100_001 }), poor()],
      [agree({ energyWh: 10, price: 98_041 }), poor({ community: zones })],
      [
        agree({ energyWh: 10, price: 100_000, sequence: 1, buyerSequence: 1 }),
        poor({ before: [agree({ energyWh: 1, price: 100_000 })] }),
      ],
      [
        bid({ step: 0, account: 2, energyWh: 10, limit: 100_000 }),
        poor({ before: [agree({ energyWh: 1, price: 1 })] }),
      ],
    ],
  ),
];

// ── Sealed orders ───────────────────────────────────────────────────────────────────────────────────────────────────

/** Commit in the first half of the order window; reveal in its second half, or in an extension of equal length. */
const SEALED: Partial<Params> = {
  sealedOrders: true,
  revealWindowMs: 12_000,
  depositNanoEur: 1000n,
};
const hidden = (more: MarketCase = {}): MarketCase => ({
  atMs: -12_001,
  ...more,
  community: { params: SEALED, ...more.community },
});
const revealing = (more: MarketCase = {}): MarketCase => hidden({ atMs: -12_000, ...more });
const order = bid({ step: 0, account: 1, energyWh: 10, limit: 90_000 });
const commit = (body: TransactionBody) => (root: Uint8Array) => sealed(root, body).commit;
const reveal =
  (body: TransactionBody, salt = SALT) =>
  (root: Uint8Array) =>
    sealed(root, body, salt).reveal;
const blank = createBody({
  kind: 'sealedOrder',
  step: 0,
  account: 1,
  sequence: 0,
  payload: { commitment: new Uint8Array(32) },
});
/** The state with these commitments applied. */
const committed =
  (...bodies: TransactionBody[]) =>
  (state: StateStore): void => {
    for (const body of bodies) {
      const { payload, step, account, sequence } = sealed(state.genesisRoot, body).commit;
      const { commitment } = payload.value as { commitment: Uint8Array };
      state.pushSealed(step, { account, sequence, commitment });
      state.setReservedNanoEur(account, state.reservedNanoEur(account) + 1000n);
    }
  };
const isCommitted = { prepare: committed(order) };
const thin = (limit: bigint) => ({ params: SEALED, member: { creditLimitNanoEur: limit } });
const side2 = createBody({
  kind: 'order',
  step: 0,
  account: 1,
  sequence: 0,
  payload: { side: 2, energyWh: 1, limitMicroEurPerKwh: 1 },
});
const large = bid({ step: 0, account: 1, energyWh: 6001, limit: 1 });
const other = ask({ step: 0, account: 1, energyWh: 1, limit: 1, sequence: 1 });

const SEALED_ROWS: RuleRow[] = [
  marketRow(
    'ORDER_NOT_OPEN_RULE',
    [[commit(order), hidden()]],
    [[commit(order), { atMs: -12_001, community: { params: { sealedOrders: false } } }]],
  ),
  marketRow(
    'TX_WINDOW_CLOSED',
    [
      [commit(order), hidden({ atMs: -24_000 })],
      [commit(order), hidden({ atMs: -12_001 })],
      [reveal(order), hidden({ ...isCommitted, atMs: -12_000 })],
      [reveal(order), hidden({ ...isCommitted, atMs: 11_999 })],
    ],
    [
      [commit(order), hidden({ atMs: -24_001 })],
      [commit(order), hidden({ atMs: -12_000 })],
      [reveal(order), hidden({ ...isCommitted, atMs: -12_001 })],
      [reveal(order), hidden({ ...isCommitted, atMs: 12_000 })],
    ],
  ),
  marketRow(
    'TX_SUSPENDED',
    [[commit(order), hidden({ prepare: suspended(2, 1) })]],
    [
      [commit(order), hidden({ prepare: suspended(1, 1) })],
      [
        reveal(order),
        revealing({
          prepare: (state) => {
            committed(order)(state);
            suspended(1, 1)(state);
          },
        }),
      ],
    ],
  ),
  marketRow(
    'TX_OVER_QUOTA',
    [[commit({ ...order, sequence: 3 }), hidden()]],
    [[commit({ ...order, sequence: 4 }), hidden()]],
  ),
  marketRow('SEALED_COMMITMENT', [[commit(order), hidden()]], [[blank, hidden()]]),
  marketRow(
    'TX_DUPLICATE',
    [[commit({ ...order, sequence: 1 }), hidden(isCommitted)]],
    [[commit(order), hidden(isCommitted)]],
  ),
  marketRow(
    'ORDER_CREDIT',
    [
      [commit(order), hidden({ community: thin(1000n) })],
      // 10 Wh x 90 000, on top of the deposit.
      [reveal(order), revealing({ ...isCommitted, community: thin(901_000n) })],
    ],
    [
      [commit(order), hidden({ community: thin(999n) })],
      [reveal(order), revealing({ ...isCommitted, community: thin(900_999n) })],
    ],
  ),
  marketRow(
    'REVEAL_LATE',
    [[reveal(order), revealing(isCommitted)]],
    [
      [
        reveal(order),
        revealing({
          prepare: (state) => {
            committed(order)(state);
            state.setMarket({ nextToClear: 1 });
          },
        }),
      ],
    ],
  ),
  marketRow(
    'REVEAL_UNKNOWN',
    [[reveal(order), revealing(isCommitted)]],
    [
      [reveal(order), revealing()],
      [reveal({ ...order, sequence: 1 }), revealing(isCommitted)],
      [reveal({ ...order, account: 2 }), revealing(isCommitted)],
      [
        reveal(order),
        revealing({
          prepare: (state) => {
            committed(order)(state);
            state.setSealed(0, 0, { account: 1, sequence: 0, commitment: new Uint8Array(32) });
          },
        }),
      ],
    ],
  ),
  marketRow(
    'REVEAL_MISMATCH',
    [[reveal(order), revealing(isCommitted)]],
    [
      [reveal(order, new Uint8Array(32)), revealing(isCommitted)],
      [reveal(bid({ step: 0, account: 1, energyWh: 11, limit: 90_000 })), revealing(isCommitted)],
      [reveal(ask({ step: 0, account: 1, energyWh: 10, limit: 90_000 })), revealing(isCommitted)],
      [
        // Member 2 copies member 1's commitment, and reveals it in its own name.
        reveal({ ...order, account: 2 }),
        revealing({
          prepare: (state) => {
            committed(order)(state);
            state.pushSealed(0, { ...state.sealed(0)[0]!, account: 2 });
          },
        }),
      ],
      [
        // A commitment for another chain.
        reveal(order),
        revealing({
          prepare: (state) => {
            const { payload } = sealed(new Uint8Array(32), order).commit;
            state.pushSealed(0, {
              account: 1,
              sequence: 0,
              ...(payload.value as { commitment: Uint8Array }),
            });
          },
        }),
      ],
    ],
  ),
  marketRow(
    'ORDER_SIDE',
    [[reveal(order), revealing(isCommitted)]],
    [[reveal(side2), revealing({ prepare: committed(side2) })]],
  ),
  marketRow(
    'ORDER_ENERGY',
    [[reveal(order), revealing(isCommitted)]],
    [[reveal(large), revealing({ prepare: committed(large) })]],
  ),
  marketRow(
    'ORDER_BOTH_SIDES',
    [[reveal(other), revealing({ prepare: committed(order, other) })]],
    [
      [
        reveal(other),
        revealing({
          prepare: (state) => {
            committed(other)(state);
            state.pushOrder(0, { account: 1, sequence: 0, side: 0, energyWh: 1, limitMicroEurPerKwh: 1 });
          },
        }),
      ],
      [reveal(other), revealing({ prepare: committed(other), before: [agree({ seller: 2, buyer: 1 })] })],
    ],
  ),
  marketRow(
    'ORDER_NOT_SEALED',
    [[observation(0, 0, 1), hidden()]],
    [
      [order, hidden()],
      [order, revealing()],
    ],
  ),
];

describeRules('contract', CONTRACT_ROWS);
describeRules('sealed order', SEALED_ROWS);
