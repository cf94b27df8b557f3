/** Sealed orders and their reveals in the reference model. */
import { ByteVectorType, ContainerType } from '@chainsafe/ssz';
import { payloadOf } from '../../../chain/protocol/codec.ts';
import { Uint16, Uint32 } from '../../../chain/protocol/ssz-basic.ts';
import { OrderPayload, type TransactionBody } from '../../../chain/protocol/types.ts';
import { freeNanoEur, traderChecks } from './headroom.ts';
import { entryOf, orderEntryChecks, withOrder } from './order-rules.ts';
import {
  bookOf,
  isHidden,
  type Progress,
  type ReferenceBook,
  type ReferenceSealed,
  type ReferenceState,
  withBook,
  withReserve,
} from './state.ts';
import { type Check, revealTiming, sealTiming, startMs } from './timing.ts';

const MOST_AUTHORS = 3;

/** The container whose root is the commitment. */
const SealedTerms = new ContainerType({
  genesisRoot: new ByteVectorType(32),
  step: Uint32,
  account: Uint32,
  sequence: Uint16,
  order: OrderPayload,
  salt: new ByteVectorType(32),
});

/** The commitment that matches a reveal. */
export function commitmentOf(genesisRoot: Uint8Array, reveal: TransactionBody): Uint8Array {
  const { step, account, sequence } = reveal;
  return SealedTerms.hashTreeRoot({ genesisRoot, step, account, sequence, ...payloadOf(reveal, 'reveal') });
}

function sealedOf(state: ReferenceState, body: TransactionBody): ReferenceSealed | undefined {
  const { step, account, sequence } = body;
  const { sealed } = bookOf(state, step);
  return sealed.find((entry) => entry.account === account && entry.sequence === sequence);
}

export function sealedChecks(progress: Progress, body: TransactionBody): Check[] {
  const { state, genesis } = progress;
  const { account, step, sequence } = body;
  const { depositNanoEur, orderQuota, sealedOrders } = genesis.params;
  const { commitment } = payloadOf(body, 'sealedOrder');
  const known = state.members[account] !== undefined;

  return [
    ['ORDER_NOT_OPEN_RULE', !sealedOrders],
    ...sealTiming(progress, step),
    ...traderChecks(state, account, step),
    ['TX_OVER_QUOTA', sequence >= orderQuota],
    ['SEALED_COMMITMENT', commitment.every((byte) => byte === 0)],
    ['TX_DUPLICATE', sealedOf(state, body) !== undefined],
    ['ORDER_CREDIT', known && depositNanoEur > freeNanoEur(state, account)],
  ];
}

export function applySealed(state: ReferenceState, body: TransactionBody, depositNanoEur: bigint) {
  const { account, sequence, step } = body;
  const { commitment } = payloadOf(body, 'sealedOrder');
  const book = bookOf(state, step);
  const sealed = [...book.sealed, { account, sequence, commitment }];
  return withReserve(withBook(state, { ...book, sealed }), account, depositNanoEur);
}

export function revealChecks(progress: Progress, body: TransactionBody): Check[] {
  const { state } = progress;
  const entry = sealedOf(state, body);
  const hidden = entry !== undefined && isHidden(entry);
  const committed = commitmentOf(state.genesisRoot, body);
  return [
    ...revealTiming(progress, body.step),
    ['REVEAL_LATE', body.step < state.nextToClear],
    ['REVEAL_UNKNOWN', !hidden],
    ['REVEAL_MISMATCH', hidden && committed.some((byte, i) => byte !== entry.commitment[i])],
    ...orderEntryChecks(progress, body, entryOf(body)),
  ];
}

export function applyReveal(state: ReferenceState, body: TransactionBody, depositNanoEur: bigint) {
  const { account, step } = body;
  const revealed = sealedOf(state, body)!;
  const book = bookOf(state, step);
  const sealed = book.sealed.map((entry) =>
    entry === revealed ? { ...entry, commitment: new Uint8Array(32) } : entry,
  );
  const opened = withBook(state, { ...book, sealed });
  return withOrder(withReserve(opened, account, -depositNanoEur), step, entryOf(body));
}

function withAuthor(book: ReferenceBook, author: number): ReferenceBook {
  const { sealed, revealAuthors } = book;
  const counts = sealed.length > 0 && revealAuthors.length < MOST_AUTHORS && !revealAuthors.includes(author);
  return counts ? { ...book, revealAuthors: [...revealAuthors, author] } : book;
}

/** Records this block's author in every step whose reveal window is open. */
export function noteRevealAuthor(progress: Progress): Progress {
  const { genesis, clockMs, author } = progress;
  if (!genesis.params.sealedOrders) return progress;
  let { state } = progress;
  const { revealWindowMs } = genesis.params;
  for (let step = state.nextToClear; startMs(genesis, step) - revealWindowMs <= clockMs; step++) {
    const book = bookOf(state, step);
    const noted = withAuthor(book, author);
    if (noted !== book) state = withBook(state, noted);
  }
  return { ...progress, state };
}
