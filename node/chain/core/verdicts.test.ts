/** The reason of each gossip verdict, and what the core reports of the blocks and transactions that it receives. */
import { expect, it } from 'vitest';
import { mineBlock, signTransaction } from '../consensus/testing/helpers.ts';
import { bid } from '../market/testing/helpers.ts';
import { announce, BlockAnnouncement } from '../protocol/announcement.ts';
import { encode, transactionId, transactionIdHex } from '../protocol/codec.ts';
import { MAX_TRANSACTIONS } from '../protocol/types.ts';
import { BlocksAnswer } from '../protocol/wire.ts';
import { createVictim, resigned, rules, trunk } from './testing/victim.ts';

const order = (account, step = 0) => signTransaction(rules, bid({ step, account, energyWh: 1, limit: 1 }));
const forge = (transaction) => ({ ...transaction, signatures: [new Uint8Array(64)] });
const listArrivals = (effects) => effects.flatMap(({ arrival }) => arrival ?? []);

function mineSecond(afterMs, transactions = []) {
  const { node: parent, execution } = trunk[0];
  return mineBlock(
    rules,
    { parent, state: execution.state, author: 1, timestampMs: parent.timestampMs + afterMs },
    transactions,
  );
}

it.each([
  ['accept', 'new', () => trunk[2]],
  ['ignore', 'known', () => trunk[1]],
  ['ignore', 'orphan', () => trunk[3]],
  ['ignore', 'future', () => mineSecond(60_000)],
  ['ignore', 'second-block', () => mineSecond(3001)],
  ['reject', 'BLOCK_WORK', () => resigned(2, 'work')],
])('gives a block the verdict %s for the reason %s', (verdict, reason, make) => {
  const victim = createVictim();
  victim.grow(2);
  expect(victim.block(make())).toMatchObject({ verdict, reason });
});

it.each([
  ['accept', 'new', () => [order(2), order(3, 99)]],
  ['ignore', 'known', () => [order(1)]],
  ['ignore', 'TX_WINDOW_NOT_OPEN', () => [order(2, 99), order(1)]],
  ['reject', 'TX_SIGNATURE', () => [order(2), forge(order(3))]],
  ['reject', 'malformed', () => []],
])('gives a batch the verdict %s for the reason %s', (verdict, reason, make) => {
  const victim = createVictim();
  victim.batch([order(1)]);
  expect(victim.batch(make())).toMatchObject({ verdict, reason });
});

it('rejects an announcement whose two lists together exceed a block', () => {
  const victim = createVictim();
  victim.batch([order(1)]);

  const knownIds = new Array(MAX_TRANSACTIONS).fill(transactionId(order(1)));
  const bytes = encode(BlockAnnouncement, {
    ...announce(trunk[0].block),
    knownIds,
    transactions: [order(2)],
  });
  expect(victim.gossip('block', bytes)).toMatchObject({ verdict: 'reject', reason: 'BLOCK_BODY' });
  victim.grow(2);
});

it('reports each transaction of a batch, but only if the host has asked', () => {
  const victim = createVictim();
  expect(listArrivals([...victim.batch([order(1)]).effects, ...victim.block(trunk[0]).effects])).toEqual([]);

  victim.core.reportArrivals(true);
  const batch = [order(1), order(2), forge(order(3)), order(4)];
  const ids = batch.map(transactionIdHex);
  expect(listArrivals(victim.batch(batch, 'bob').effects)).toMatchObject([
    { kind: 'transaction', id: ids[0], peer: 'bob', via: 'gossip', verdict: 'ignore', reason: 'known' },
    { id: ids[1], verdict: 'accept', reason: 'new' },
    { id: ids[2], verdict: 'reject', reason: 'TX_SIGNATURE' },
    { id: ids[3], verdict: 'ignore', reason: 'unchecked' },
  ]);
});

it('reports a block whose verdict waits for its transactions, and then the verdict', () => {
  const victim = createVictim();
  victim.grow(1);
  victim.meet('bob', trunk[0].node);
  victim.core.reportArrivals(true);

  const { block, node } = mineSecond(3000, [order(1)]);
  const { effects } = victim.gossip(
    'block',
    encode(
      BlockAnnouncement,
      announce(block, () => true),
    ),
    'bob',
  );
  const later = victim.answer('bob', 'blocks', encode(BlocksAnswer, [block]));

  const named = { kind: 'block', id: node.idHex, height: 2, peer: 'bob' };
  expect(listArrivals([...effects, ...later])).toEqual([
    { ...named, via: 'gossip', verdict: 'defer', reason: 'incomplete' },
    { ...named, via: 'gossip', verdict: 'accept', reason: 'new' },
    { ...named, via: 'sync', verdict: 'accept', reason: 'new' },
  ]);
});
