/** Notifications about a transaction whose block has left the main chain. */
import { describe, expect, it } from 'vitest';
import { createHistory } from '../../daemon/store/chain/history.ts';
import { genesisAnchorOf, restoreChain } from '../../daemon/store/chain/restore.ts';
import { createRng } from '../../platform/util/rng.ts';
import { createGenesisBlock } from '../consensus/genesis.ts';
import { createTestChain, mineBlock, signTransaction } from '../consensus/testing/helpers.ts';
import { accountSigner, ask } from '../market/testing/helpers.ts';
import { orderWindow } from '../market/windows.ts';
import { announce, BlockAnnouncement } from '../protocol/announcement.ts';
import { encode, transactionIdHex } from '../protocol/codec.ts';
import { FollowAnswer } from '../protocol/follow-wire.ts';
import { State } from '../protocol/state.ts';
import { exportStateParts } from '../protocol/state-parts.ts';
import type { Transaction } from '../protocol/types.ts';
import type { Effect } from './events.ts';
import { prepareServedBlock, proveOwnTransactions } from './light/answer.ts';
import { createLightCore } from './light/node.ts';
import { scopeAfter } from './light/scope.ts';
import { type Core, createCore } from './node.ts';

const { rules, genesisNode, genesisState } = createTestChain({ members: 4, miners: 3 });
const { genesis } = rules;
const document = { genesis, nonce: createGenesisBlock(genesis, genesisState).signedHeader.header.nonce };
const MEMBER = 3;
const endMs = orderWindow(genesis, 0).untilMs;
const now = { wallMs: endMs + 600_000, monoMs: 0 };
const order = signTransaction(rules, ask({ step: 0, account: MEMBER, energyWh: 100, limit: 90_000 }));

type Mined = ReturnType<typeof mineBlock>;

/** Two blocks by one author that advance the market clock to `clockMs`. */
function branch(clockMs: number, held: readonly Transaction[]): Mined[] {
  const first = mineBlock(
    rules,
    { parent: genesisNode, state: genesisState, author: 1, timestampMs: clockMs },
    held,
  );
  return [first, mineBlock(rules, { parent: first.node, state: first.execution.state, author: 1 })];
}

/** Moves a core from a block that contains the order to a longer branch; returns the resulting effects. */
type Move = (other: readonly Mined[]) => { core: Core; effects: Effect[] };
const short = [mineBlock(rules, { parent: genesisNode, state: genesisState }, [order])];

const full: Move = (other) => {
  const core = createCore({
    rules,
    ...restoreChain(genesisAnchorOf(document), null),
    ...{ snapshotHeights: [], miner: null, mining: false, rng: createRng(1n) },
  });
  const take = (blocks: readonly Mined[]): Effect[] =>
    blocks.flatMap(({ block, node }) => {
      const given = {
        topic: 'block',
        messageId: node.idHex,
        from: 'a',
        bytes: encode(BlockAnnouncement, announce(block)),
      } as const;
      return core.step({ type: 'gossip', ...given }, now);
    });
  take(short);
  return { core, effects: take(other) };
};

const light: Move = (other) => {
  const { block, state } = genesisAnchorOf(document);
  const membersRoot = State.fields.members.hashTreeRoot(genesis.members);
  const core = createLightCore({
    ...{ rules, genesis: block, genesisState: state, headers: [], finalHeight: 0, rng: createRng(1n) },
    members: { members: genesis.members, root: membersRoot },
    accountKey: accountSigner(MEMBER).publicKey,
  });
  const answerOf = (blocks: readonly Mined[]): Uint8Array => {
    const { node: tip, execution } = blocks.at(-1)!;
    const scope = scopeAfter(genesis, tip, MEMBER);
    return encode(FollowAnswer, {
      tip: tip.id,
      headers: blocks.map(({ node }) => node.signed),
      facts: blocks.map(({ block: { transactions }, execution: { receipts } }) => {
        const told = prepareServedBlock({ receipts, transactions });
        return { receipts: told.receipts, own: proveOwnTransactions(told, MEMBER) };
      }),
      state: [exportStateParts(execution.state.tree(), scope, { block: tip.id, membersRoot })],
      again: [],
    });
  };
  let effects = core.step({ type: 'peerUp', peer: 'a' }, now);
  for (const blocks of [short, other]) {
    const asked = effects.find((effect) => effect.type === 'askFull' && effect.protocol === 'follow');
    if (asked?.type !== 'askFull') throw new Error('nobody was asked');
    effects = core.step({ type: 'answer', requestId: asked.requestId, bytes: answerOf(blocks) }, now);
  }
  return { core, effects };
};

describe.each<[string, Move]>([
  ['a full node', full],
  ['a light node', light],
])('on %s, a transaction whose block has left the chain', (_, move) => {
  const outcome = (other: readonly Mined[]) => {
    const { core, effects } = move(other);
    expect(core.chain.tip().idHex).toBe(other.at(-1)!.node.idHex);
    expect(core.stats().reorganisations).toBe(1);
    const history = createHistory();
    for (const effect of effects) if (effect.type === 'notify') history.onNotice(core, effect.notice, 0);
    const told = effects.flatMap((effect) =>
      effect.type === 'notify' && effect.notice.type === 'dropped' ? [effect.notice] : [],
    );
    return {
      status: history.status(core, transactionIdHex(order)).status,
      told: told.map(({ transaction, violation }) => [transactionIdHex(transaction), violation.code]),
    };
  };

  it('returns to the mempool while its window is open', () => {
    expect(outcome(branch(endMs - 1, []))).toEqual({ status: 'pending', told: [] });
  });

  it('is reported as dropped once the window is closed', () => {
    expect(outcome(branch(endMs, []))).toEqual({
      status: 'dropped',
      told: [[transactionIdHex(order), 'TX_EXPIRED']],
    });
  });

  it('is remembered with its block, and is still an orphan if it expires in the mempool later', () => {
    const { core, effects } = move(branch(endMs - 1, []));
    const history = createHistory();

    // Listeners run after the core has pruned the branch.
    const pruned = { ...core, chain: { ...core.chain, block: () => undefined } };
    for (const effect of effects) if (effect.type === 'notify') history.onNotice(pruned, effect.notice, 7);

    const id = transactionIdHex(order);
    const block = {
      height: 1,
      hash: short[0].node.idHex,
      author: 0,
      transactionCount: 1,
      transactions: [id],
    };
    expect(history.reorgs()).toMatchObject([{ atMs: 7, depth: 1, fork: { height: 0 }, blocks: [block] }]);

    core.mempool.remove(id);
    const violation = { code: 'TX_EXPIRED', message: 'late' };
    history.onNotice(core, { type: 'dropped', transaction: order, violation, receivedMs: 1 }, 8);
    expect(history.status(core, id).violation.message).toMatch(/^its block was orphaned \(height 1, /);
  });

  it('stays included, without a notification, if the new branch contains it', () => {
    expect(outcome(branch(endMs, [order]))).toEqual({ status: 'included', told: [] });
  });
});
