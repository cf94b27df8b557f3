/** Gossip attacks: control messages, size and rate limits, and invalid transactions. */
import { setTimeout as delay } from 'node:timers/promises';
import { encode, transactionId } from '../../node/chain/protocol/codec.ts';
import type { Transaction } from '../../node/chain/protocol/types.ts';
import { TransactionBatch } from '../../node/chain/protocol/wire.ts';
import { signerFromSeed } from '../../node/platform/crypto/ed25519.ts';
import { hashMessage } from '../../node/platform/p2p/gossip/gossip.ts';
import { type Arena, type Attack, type AttackResult, PROMPT_BAN } from './attack.ts';
import { gossipFrame, type RawRpc } from './frames.ts';
import { encodeBlock, gossipUntilOut, messageFrame, randomBytes, sendUntilOut } from './tools.ts';
import { waitFor } from './view.ts';

const FLOOD_PER_SECOND = 1000;
const FLOOD_SECONDS = 5;
/** Above the message size limit, below the frame size limit. */
const OVERSIZE_BYTES = 400_000;
const LONGEST_BACKOFF = 2n ** 64n - 1n;
/** The decoder refuses numbers that a double does not hold. */
const LONGEST_DECODED_BACKOFF = 2n ** 53n - 1n;
/** A node offers an id within 4.6 s; the rest is for a busy machine. */
const OFFERED_WITHIN_MS = 20_000;
/** Attempts to mine a block before an honest miner does. */
const RACES = 6;

/** Sends one transaction per message until the sender is disconnected. */
async function transactions(arena: Arena, make: (i: number) => Transaction): Promise<AttackResult> {
  await arena.refresh();
  return gossipUntilOut(arena, 'tx', { most: 50 }, (i) => encode(TransactionBatch, [make(i)]));
}

/** An order in the name of a member, signed by a key made up for it. */
function forged(arena: Arena, i: number): Transaction {
  const { forge } = arena;
  const account = i % forge.rules.genesis.members.length;
  return forge.signed(forge.order(account), signerFromSeed(randomBytes(arena.rng, 32)));
}

/** Sends 1000 forged orders per second. */
async function flood(arena: Arena): Promise<AttackResult> {
  await arena.refresh();
  const most = FLOOD_PER_SECOND * FLOOD_SECONDS;
  const signer = signerFromSeed(randomBytes(arena.rng, 32));
  const members = arena.forge.rules.genesis.members.length;

  const frames = Array.from({ length: most }, (_, i) => {
    const { forge } = arena;
    const order = forge.signed(forge.order(i % members), signer);
    return messageFrame(arena, 'tx', encode(TransactionBatch, [order]));
  });

  const culprit = await arena.meet();
  const sinceMs = performance.now();
  let sent = 0;
  while (sent < most && culprit.isOpen()) {
    const due = Math.min(most, Math.ceil(((performance.now() - sinceMs) * FLOOD_PER_SECOND) / 1000));
    while (sent < due && (await culprit.send(frames[sent]!))) sent++;
    await delay(5, undefined, { signal: arena.signal });
  }

  return { sent, sinceMs, culprit };
}

/** Frames of control messages, hundreds of them. */
async function control(
  arena: Arena,
  plan: { most: number; pauseMs?: number },
  make: (i: number) => RawRpc,
): Promise<AttackResult> {
  const culprit = await arena.meet();
  const result = await sendUntilOut(arena, culprit, { pauseMs: 5, ...plan }, (i) => gossipFrame(make(i)));
  await delay(500, undefined, { signal: arena.signal });
  return result;
}

/** Sends a valid order in a message with forged source and signature fields. */
async function spoofed(arena: Arena): Promise<AttackResult> {
  await arena.refresh();
  const { forge } = arena;
  const culprit = await arena.meet();

  const order = forge.signed(forge.order(forge.miner!.member), forge.miner!.signer);
  const message = {
    topic: arena.names.id('tx'),
    data: encode(TransactionBatch, [order]),
    from: randomBytes(arena.rng, 38),
    seqno: randomBytes(arena.rng, 8),
    signature: randomBytes(arena.rng, 64),
    key: randomBytes(arena.rng, 36),
  };

  const result = await sendUntilOut(arena, culprit, { most: 20, pauseMs: 20 }, () =>
    gossipFrame({ messages: [message] }),
  );

  const idHex = transactionId(order).toHex();
  const taken = await arena.view.knowsTransaction(idHex);
  if (taken) return { ...result, fault: 'the target accepted a message with a forged source' };

  // Control: the same order must be accepted without the forgery, or the rejection had another cause.
  const { topic, data } = message;
  const honest = await arena.meet();
  await honest.send(gossipFrame({ messages: [{ topic, data }] }));
  const isAccepted = await waitFor(5000, () => arena.view.knowsTransaction(idHex), arena.signal);
  return { ...result, fault: isAccepted ? null : 'the order is also rejected without the forgery' };
}

/** Connects a home whose only peer is the target. Returns whether the home has been sent some bytes since. */
async function connectLoneHome(arena: Arena): Promise<(bytes: Uint8Array) => boolean> {
  const heard: Uint8Array[] = [];
  const home = await arena.meet({ onGossip: (bytes) => void heard.push(bytes.slice()) });
  await home.send(gossipFrame({ subscriptions: [{ subscribe: true, topic: arena.names.id('block') }] }));

  return (bytes) => Buffer.concat(heard).includes(Buffer.from(bytes));
}

/** Sends a valid block with the claim that all of the target's peers have it. A lone home must still be offered it. */
async function claimFalseRecipients(arena: Arena): Promise<AttackResult> {
  const { forge, view, signal } = arena;
  const hasHeard = await connectLoneHome(arena);
  const culprit = await arena.meet();
  const tags = (await view.peerIds()).map((peerId) => peerId.slice(-4));
  const list = { topic: 'sent-to', data: Buffer.from(tags.join('')) };

  const sinceMs = performance.now();
  for (let sent = 1; sent <= RACES; sent++) {
    await arena.refresh();
    const { node, block } = await forge.next(forge.tip());
    const message = { topic: arena.names.id('block'), data: encodeBlock(block.signedHeader) };
    await culprit.send(gossipFrame({ messages: [message, list] }));
    // The target need not relay a block that lost its race.
    if (!(await waitFor(1500, () => view.hasMainBlock(node.idHex), signal))) continue;

    const id = hashMessage(message);
    if (await waitFor(OFFERED_WITHIN_MS, () => hasHeard(id) || hasHeard(message.data), signal)) {
      return { sent, sinceMs, culprit, detail: 'a listed home with one peer was offered the block' };
    }
    // The key's owner may have signed a block on the same parent first, and only that one is relayed.
  }

  return { sent: RACES, sinceMs, culprit, fault: 'a listed home with one peer was never offered the block' };
}

export const GOSSIP_ATTACKS: readonly Attack[] = [
  {
    name: 'tx-undecodable',
    threat: 'invalid gossip',
    description: 'undecodable bytes on the transaction topic',
    ...PROMPT_BAN,
    run: (arena) => gossipUntilOut(arena, 'tx', { most: 50 }, () => randomBytes(arena.rng, 200)),
  },
  {
    name: 'tx-bad-signature',
    threat: 'forged identity',
    description: 'member orders signed with the wrong keys',
    ...PROMPT_BAN,
    run: (arena) => transactions(arena, (i) => forged(arena, i)),
  },
  {
    name: 'tx-unknown-account',
    threat: 'invalid gossip',
    description: 'orders of accounts that do not exist',
    ...PROMPT_BAN,
    run(arena) {
      const { forge } = arena;
      const signer = signerFromSeed(randomBytes(arena.rng, 32));
      return transactions(arena, (i) => forge.signed(forge.order(60_000 + i), signer));
    },
  },
  {
    name: 'tx-over-quota',
    threat: 'invalid gossip',
    description: 'validly signed orders exceeding the per-step quota',
    needsMiner: true,
    ...PROMPT_BAN,
    run(arena) {
      const { forge } = arena;
      const { member, signer } = forge.miner!;
      const quota = forge.rules.genesis.params.orderQuota;
      return transactions(arena, (i) => forge.signed(forge.order(member, { sequence: quota + i }), signer));
    },
  },
  {
    name: 'tx-other-chain',
    threat: 'forged identity',
    description: 'orders that their member signed for another chain',
    needsMiner: true,
    ...PROMPT_BAN,
    run(arena) {
      const { forge } = arena;
      const { member, signer } = forge.miner!;
      const root = randomBytes(arena.rng, 32);
      return transactions(arena, (i) => forge.signed(forge.order(member, { sequence: i % 4 }), signer, root));
    },
  },
  {
    name: 'tx-flood',
    threat: 'invalid gossip',
    description: 'a thousand forged orders a second for five seconds',
    ...PROMPT_BAN,
    run: flood,
  },
  {
    name: 'gossip-oversize',
    threat: 'invalid gossip',
    description: 'messages of 400 kB',
    ...PROMPT_BAN,
    run: (arena) =>
      gossipUntilOut(arena, 'block', { most: 20 }, () => randomBytes(arena.rng, OVERSIZE_BYTES)),
  },
  {
    name: 'gossip-spoofed-source',
    threat: 'forged identity',
    description: 'a valid order in a message with source and signature fields',
    needsMiner: true,
    allows: ['ignored', 'penalised', 'banned'],
    run: spoofed,
  },
  {
    name: 'false-recipients',
    threat: 'gossip control',
    description: 'a valid block whose recipient list names every peer, though none was sent it',
    needsMiner: true,
    allows: ['ignored'],
    run: claimFalseRecipients,
  },
  {
    name: 'subscription-flood',
    threat: 'gossip control',
    description: 'ten thousand topics, sixty-four in a frame, then five thousand in one',
    allows: ['ignored', 'penalised', 'banned', 'disconnected'],
    run: (arena) =>
      control(arena, { most: 160 }, (i) => {
        const count = i === 159 ? 5000 : 64;
        return {
          subscriptions: Array.from({ length: count }, (_, k) => ({
            subscribe: true,
            topic: `/wattmesh/${i}/${k}/${'x'.repeat(100)}`,
          })),
        };
      }),
  },
  {
    name: 'ihave-flood',
    threat: 'gossip control',
    description: '200 frames of 2000 undeliverable message IDs each',
    allows: ['ignored', 'penalised', 'banned', 'disconnected'],
    run: (arena) =>
      control(arena, { most: 200 }, () => {
        const bytes = randomBytes(arena.rng, 2000 + 32);
        const ids = Array.from({ length: 2000 }, (_, k) => bytes.slice(k, k + 32));
        return { ihave: [{ topic: arena.names.id('block'), ids }] };
      }),
  },
  {
    name: 'iwant-flood',
    threat: 'gossip control',
    description: '200 frames of 2000 IWANT and IDONTWANT entries each',
    allows: ['ignored', 'penalised', 'banned', 'disconnected'],
    run: (arena) =>
      control(arena, { most: 200 }, () => {
        const bytes = randomBytes(arena.rng, 2000 + 32);
        const ids = Array.from({ length: 2000 }, (_, k) => bytes.slice(k, k + 32));
        return { iwant: [ids], idontwant: [ids.slice(0, 500)] };
      }),
  },
  {
    name: 'prune-longest-back-off',
    threat: 'gossip control',
    description: 'PRUNE with a back-off of 2^64 - 1 seconds',
    allows: ['ignored', 'penalised', 'banned'],
    run: (arena) =>
      control(arena, { most: 50 }, () => ({
        prune: [{ topic: arena.names.id('block'), backoffSeconds: LONGEST_BACKOFF }],
      })),
  },
  {
    name: 'graft-prune-flood',
    threat: 'gossip control',
    description:
      'GRAFT and PRUNE of real and invented topics in turn, with the longest back-off that decodes',
    allows: ['ignored', 'penalised', 'banned'],
    run: (arena) =>
      control(arena, { most: 400, pauseMs: 2 }, (i) => {
        const topics = [arena.names.id('block'), arena.names.id('tx'), `/invented/${i}`];
        return i % 2 === 0
          ? { graft: topics }
          : { prune: topics.map((topic) => ({ topic, backoffSeconds: LONGEST_DECODED_BACKOFF })) };
      }),
  },
];
