/** A core with an outbox, and the transactions and blocks that its tests feed it. */
import { genesisAnchorOf, restoreChain } from '../../../../daemon/store/chain/restore.ts';
import { attachOutbox } from '../../../../daemon/store/outbox/attach.ts';
import { openOutboxStore } from '../../../../daemon/store/outbox/outbox-store.ts';
import { createMemoryStore } from '../../../../platform/storage/testing/memory-store.ts';
import { createRng } from '../../../../platform/util/rng.ts';
import { createGenesisBlock } from '../../../consensus/genesis.ts';
import { createTestChain, mineBlock, signTransaction } from '../../../consensus/testing/helpers.ts';
import { accountSigner, ask, cancel, decree } from '../../../market/testing/helpers.ts';
import type { Violation } from '../../../market/violation.ts';
import { orderWindow } from '../../../market/windows.ts';
import { announce, BlockAnnouncement } from '../../../protocol/announcement.ts';
import { decode, encode, transactionIdHex } from '../../../protocol/codec.ts';
import { SubmitAnswer } from '../../../protocol/follow-wire.ts';
import { State } from '../../../protocol/state.ts';
import type { Transaction } from '../../../protocol/types.ts';
import { TransactionBatch } from '../../../protocol/wire.ts';
import type { CoreEvent, Effect } from '../../events.ts';
import { createLightCore } from '../../light/node.ts';
import { createCore } from '../../node.ts';
import type { BlockPosition, OutboxChanges, OutboxStatus } from '../entry.ts';

const made = createTestChain({
  members: 4,
  miners: 3,
  params: { revealWindowMs: 2000 },
});
const { genesisNode, genesisState } = made;
export const { rules } = made;
export const { genesis } = rules;
const document = { genesis, nonce: createGenesisBlock(genesis, genesisState).signedHeader.header.nonce };
export const MEMBER = 3;
export const GATE_MS = orderWindow(genesis, 0).untilMs;

export const order = (sequence: number, energyWh = 100) =>
  signTransaction(rules, ask({ step: 0, account: MEMBER, sequence, energyWh, limit: 90_000 }));
export const cancellation = signTransaction(rules, cancel(0, MEMBER));
export const lift = (member: number) =>
  signTransaction(
    rules,
    decree('suspend', { step: 0, sequence: 0 }, { member, untilStep: 0, evidence: new Uint8Array(32) }),
  );

export function createBareCore(isLight: boolean) {
  const anchor = genesisAnchorOf(document);
  const given = { rules, rng: createRng(1n) };
  if (!isLight) {
    return createCore({
      ...given,
      ...restoreChain(anchor, null),
      snapshotHeights: [],
      miner: null,
      mining: false,
    });
  }

  return createLightCore({
    ...{ ...given, genesis: anchor.block, genesisState: anchor.state, headers: [], finalHeight: 0 },
    members: { members: genesis.members, root: State.fields.members.hashTreeRoot(genesis.members) },
    accountKey: accountSigner(MEMBER).publicKey,
  });
}

interface Seen {
  answers: string[];
  /** Ids of the transactions that were gossiped or offered. */
  sent: string[];
  requests: { requestId: number }[];
  writes: OutboxChanges[];
  fates: [OutboxStatus, BlockPosition | null][];
  batches: number[];
}

function noteEffect(seen: Seen, effect: Effect): void {
  if (effect.type === 'submitted') seen.answers[effect.requestId] = effect.violation?.code ?? 'accepted';
  if (effect.type === 'notify' && effect.notice.type === 'write')
    seen.fates.push([effect.notice.entry.status, effect.notice.orphaned]);
  if (effect.type === 'persist') seen.batches.push(effect.batch.batch);
  if (effect.type === 'saveOutbox') seen.writes.push(effect);

  const isOffer = effect.type === 'askFull' && effect.protocol === 'submit';
  if (isOffer) seen.requests.push(effect);
  if (isOffer || (effect.type === 'publish' && effect.topic === 'tx'))
    seen.sent.push(...decode(TransactionBatch, effect.bytes)!.map(transactionIdHex));
}

/** A node with an empty chain, whose disk and peers the test drives. */
export async function startNode({
  isLight = false,
  records = new Map(),
  limits = {},
  bare = createBareCore(isLight),
  wallMs = GATE_MS + 600_000,
} = {}) {
  const store = await openOutboxStore(async () => createMemoryStore(records), rules.genesisRoot);
  const core = attachOutbox(bare, store, limits);
  const seen: Seen = { answers: [], sent: [], requests: [], writes: [], fates: [], batches: [] };
  const now = { wallMs, monoMs: 0 };
  let submissions = 0;

  function step(event: CoreEvent): void {
    for (const effect of core.step(event, { ...now })) noteEffect(seen, effect);
  }

  async function finishWrite(failure: Violation | null = null) {
    const write = seen.writes.shift()!;
    if (failure === null) await store.save(write);
    step({ type: 'outboxSaved', failure });
  }

  step({ type: 'wake' });
  return {
    ...seen,
    core,
    store,
    step,
    finishWrite,
    submit: (transaction: Transaction) => step({ type: 'submit', requestId: submissions++, transaction }),
    statusOf: (transaction: Transaction) => core.outbox!.get(transactionIdHex(transaction))?.status,
    async flush() {
      while (seen.writes.length > 0) await finishWrite();
    },
    /** Makes the connected blocks durable, which their finality waits for. */
    persist() {
      for (const batch of seen.batches.splice(0)) step({ type: 'persisted', batch });
    },
    wait(ms: number) {
      now.monoMs += ms;
      now.wallMs += ms;
      step({ type: 'wake' });
    },
    /** Answers the oldest offer, of one transaction. */
    reply(code: string, message = '') {
      const verdict = { code: Buffer.from(code), message: Buffer.from(message) };
      step({
        type: 'answer',
        requestId: seen.requests.shift()!.requestId,
        bytes: encode(SubmitAnswer, [verdict]),
      });
    },
    connect(blocks: ReturnType<typeof mineBlock>[]) {
      for (const { block, node } of blocks) {
        const bytes = encode(BlockAnnouncement, announce(block));
        step({ type: 'gossip', topic: 'block', messageId: node.idHex, from: 'a', bytes });
      }
    },
  };
}

/** A branch from the genesis, whose first block has this time and these transactions. */
export function mineBranch(
  length: number,
  { held = [], author = 0, ...time }: { timestampMs?: number; held?: Transaction[]; author?: number } = {},
) {
  const blocks = [mineBlock(rules, { parent: genesisNode, state: genesisState, author, ...time }, held)];
  while (blocks.length < length) {
    const { node, execution } = blocks.at(-1)!;
    blocks.push(mineBlock(rules, { parent: node, state: execution.state, author }));
  }
  return blocks;
}
