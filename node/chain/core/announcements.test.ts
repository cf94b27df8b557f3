/** Blocks announced over gossip by their transaction ids. */
import { describe, expect, it } from 'vitest';
import { mineBlock, signTransaction } from '../consensus/testing/helpers.ts';
import { bid } from '../market/testing/helpers.ts';
import { announce, BlockAnnouncement } from '../protocol/announcement.ts';
import { decode, encode, transactionId } from '../protocol/codec.ts';
import { BlocksAnswer, BlocksRequest } from '../protocol/wire.ts';
import { createVictim, penaltiesOf, rules, trunk } from './testing/victim.ts';

const order = (account: number) => signTransaction(rules, bid({ step: 0, account, energyWh: 1, limit: 1 }));
const transactions = [order(1), order(2), order(3)];

/** A node that has received the first of three transactions, and a block on its tip that holds them all. */
function begin() {
  const victim = createVictim();
  victim.grow(2);
  victim.batch([transactions[0]!], 'alice');
  const { node, execution } = trunk[1]!;
  const mined = mineBlock(rules, { parent: node, state: execution.state, author: 5 }, transactions);
  victim.clock.wallMs = mined.node.timestampMs;
  const tell = (known: readonly number[], from: string) => {
    const announcement = announce(mined.block, ({ body }) => known.includes(body.account));
    return victim.gossip('block', encode(BlockAnnouncement, announcement), from);
  };
  const give = (from: string) => victim.answer(from, 'blocks', encode(BlocksAnswer, [mined.block]));
  const verdictsOf = (effects: ReturnType<typeof give>) =>
    effects.flatMap((e) => (e.type === 'verdict' ? [[e.from, e.verdict]] : []));
  return { victim, mined, tell, give, verdictsOf };
}

describe('an announced block', () => {
  it('is rebuilt from the mempool and the attached transactions', () => {
    const { victim, mined, tell } = begin();
    expect(tell([1], 'alice')).toMatchObject({ verdict: 'accept', penalties: [] });
    expect(victim.core.chain.tip().idHex).toBe(mined.node.idHex);
    expect(victim.core.chain.block(mined.node.idHex)!.transactions).toEqual(mined.block.transactions);
  });

  it('is requested when a transaction is unknown, and relayed once it arrives', () => {
    const { victim, mined, tell, give, verdictsOf } = begin();
    victim.step({ type: 'peerUp', peer: 'alice' });
    expect(tell([1, 2], 'alice')).toMatchObject({ verdict: undefined, penalties: [] });
    const asked = decode(BlocksRequest, victim.asked('alice', 'blocks')!.bytes)!;
    expect(asked.map((id) => id.toHex())).toEqual([mined.node.idHex]);
    expect(verdictsOf(give('alice'))).toEqual([['alice', 'accept']]);
    expect(victim.core.chain.tip().idHex).toBe(mined.node.idHex);
    expect(victim.core.sizes().incompleteBlocks).toBe(0);
  });

  it('needs no response when another peer announces the missing transactions', () => {
    const { victim, mined, tell } = begin();
    victim.step({ type: 'peerUp', peer: 'mallory' });
    expect(tell([2], 'mallory').verdict).toBeUndefined();
    const { effects } = tell([1], 'bob');
    const verdicts = effects.flatMap((e) => (e.type === 'verdict' ? [[e.from, e.verdict]] : []));
    // Bob's arrives second: one message per block is enough.
    expect(verdicts).toEqual([
      ['mallory', 'accept'],
      ['bob', 'ignore'],
    ]);
    expect(victim.core.chain.tip().idHex).toBe(mined.node.idHex);
  });

  it('is not relayed if it listed other transactions, and its sender is penalised', () => {
    const { victim, mined, tell } = begin();
    const { signedHeader } = mined.block;
    const knownIds = [transactionId(order(7))];
    const lie = encode(BlockAnnouncement, { signedHeader, knownIds, transactions: [] });
    expect(victim.gossip('block', lie, 'mallory').verdict).toBeUndefined();
    const { effects } = tell([], 'bob');
    expect(effects.filter((e) => e.type === 'verdict')).toMatchObject([
      { from: 'mallory', verdict: 'reject' },
      { from: 'bob', verdict: 'ignore' },
    ]);
    expect(penaltiesOf(effects)).toEqual([{ peer: 'mallory', points: 50, code: 'PEER_BLOCKS' }]);
    expect(victim.core.chain.tip().idHex).toBe(mined.node.idHex);
  });
});
