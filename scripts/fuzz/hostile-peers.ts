/** The messages of peers and clients that hold valid keys, and send well-formed but hostile content. */
import { pino } from 'pino';
import { marketClockMs } from '../../node/chain/consensus/header-chain.ts';
import { mineBlock, signHeader, signTransaction } from '../../node/chain/consensus/testing/helpers.ts';
import type { Effect } from '../../node/chain/core/events.ts';
import { type Core, createCore } from '../../node/chain/core/node.ts';
import { answerRequest } from '../../node/chain/core/server.ts';
import { announce, BlockAnnouncement } from '../../node/chain/protocol/announcement.ts';
import {
  type AnyType,
  decode,
  encode,
  transactionId,
  transactionsRoot,
} from '../../node/chain/protocol/codec.ts';
import { FollowAnswer, FollowRequest, SubmitAnswer } from '../../node/chain/protocol/follow-wire.ts';
import {
  type Block,
  HeaderBody,
  MAX_TRANSACTIONS,
  type Transaction,
  TransactionBody,
} from '../../node/chain/protocol/types.ts';
import { BlocksAnswer, HeadersAnswer, Status, TransactionBatch } from '../../node/chain/protocol/wire.ts';
import type { ChainStore } from '../../node/daemon/store/chain/chain-store.ts';
import { createLightServer, type LightServer } from '../../node/daemon/store/light/light-server.ts';
import { createRng } from '../../node/platform/util/rng.ts';
import { bodyFrom } from './bodies.ts';
import { distort, distortSometimes } from './distort.ts';
import type { Reader } from './reader.ts';
import type { Mined, World } from './world.ts';

/** Branches fork from here on. Every node under test starts at or below it. */
export const FORK_HEIGHT = 34;
const MINERS = 10;
const REFUSALS = [
  '',
  'TX_DUPLICATE',
  'TX_WINDOW_CLOSED',
  'TX_WINDOW_NOT_OPEN',
  'ORDER_NOT_OPEN',
  '__proto__',
];

export interface HostilePeers {
  readonly reader: Reader;
  readonly world: World;
  /** The full node whose answers are distorted. */
  readonly source: Core;
  readonly server: LightServer;
  /** The valid blocks of all branches. */
  readonly blocks: Mined[];
  /** Candidates for the next blocks. */
  readonly signed: Transaction[];
}

export function createHostilePeers(reader: Reader, world: World): HostilePeers {
  const blocks = world.trunk.slice(0, FORK_HEIGHT);
  const start = world.startAt(FORK_HEIGHT);
  const idle = { replay: [], snapshotHeights: [], miner: null, mining: false };
  const source = createCore({ ...idle, rules: world.rules, start, rng: createRng(2n) });

  const find = (id: Uint8Array) => blocks.find(({ node }) => node.idHex === id.toHex());
  const store: Pick<ChainStore, 'block' | 'receipts'> = {
    block: async (_height, id) => find(id)?.block ?? null,
    receipts: async (id) => find(id)?.execution.receipts ?? null,
  };
  const server = createLightServer({
    core: source,
    store: store as ChainStore,
    log: pino({ level: 'silent' }, { write() {} }),
    submit: async () => ({ violation: null }),
    // A long poll ends at once.
    after(_delayMs, action) {
      queueMicrotask(action);
      return () => {};
    },
  });
  return { reader, world, source, server, blocks, signed: [] };
}

/** A correctly signed transaction with extreme content, or a repetition. */
export function signHostile({ reader, world, source, signed }: HostilePeers, account?: number): Transaction {
  if (signed.length > 0 && reader.oneIn(5)) return reader.pick(signed);

  const drawn = bodyFrom(reader, world.rules, marketClockMs(source.chain.tip()), 2);
  const body = distortSometimes(reader, TransactionBody, { ...drawn, account: account ?? drawn.account });
  signed.push(signTransaction(world.rules, body));
  return signed.at(-1)!;
}

/** Mines the valid ones among the hostile transactions on any branch. Gaps in time clear and settle their steps. */
export function mineBranch({ reader, world, source, blocks, signed }: HostilePeers): Mined {
  const { node: parent, execution } = reader.oneIn(3)
    ? reader.pick(blocks.slice(FORK_HEIGHT - 1))
    : blocks.at(-1)!;
  const timestampMs = parent.timestampMs + reader.pick([2000, 2000, 12_000, 40_000]);
  const on = { parent, state: execution.state, timestampMs, author: reader.below(MINERS) };

  const mined = mineBlock(world.rules, on, reader.oneIn(4) ? [] : signed);
  blocks.push(mined);

  const bytes = encode(BlockAnnouncement, announce(mined.block));
  source.step(
    { type: 'gossip', topic: 'block', messageId: '', from: '', bytes },
    { wallMs: timestampMs, monoMs: 0 },
  );
  return mined;
}

/** Gives a block a hostile header or unchecked transactions, with valid work and a valid signature. */
function forgeBlock({ reader, world, signed }: HostilePeers, block: Block): Block {
  const honest = block.signedHeader.header.body;
  const transactions = reader.bool() ? signed.slice(-1 - reader.below(3)) : block.transactions;
  const changed = distortSometimes(reader, HeaderBody, {
    ...honest,
    transactionsRoot: transactionsRoot(transactions),
  });

  const body = { ...changed, target: honest.target };
  return {
    signedHeader: signHeader(world.rules, { body, nonce: world.search(body) }, honest.author),
    transactions,
  };
}

export function announceHostile(peers: HostilePeers, { block }: Mined): Uint8Array {
  const { reader, signed } = peers;
  const announcement = announce(reader.oneIn(3) ? forgeBlock(peers, block) : block, () => reader.oneIn(4));

  // Each list is within its limit, but their union is not.
  if (signed.length > 0 && reader.oneIn(16)) {
    const knownIds = new Array(MAX_TRANSACTIONS).fill(transactionId(reader.pick(signed)));
    return encode(BlockAnnouncement, { ...announcement, knownIds, transactions: signed });
  }
  return encode(
    BlockAnnouncement,
    reader.oneIn(4) ? distort(reader, BlockAnnouncement, announcement) : announcement,
  );
}

function distortBytes<V>(reader: Reader, type: AnyType<V>, bytes: Uint8Array | null): Uint8Array | null {
  return bytes && encode(type, distortSometimes(reader, type, decode(type, bytes)!));
}

function answerOffer(reader: Reader, request: Uint8Array): Uint8Array {
  const verdicts = decode(TransactionBatch, request)!.map(() => ({
    code: new TextEncoder().encode(reader.pick(REFUSALS)),
    message: new Uint8Array(reader.pick([0, 512])).fill(255),
  }));
  return encode(SubmitAnswer, distortSometimes(reader, SubmitAnswer, verdicts));
}

export async function answerHostile(
  { reader, source, server }: HostilePeers,
  { protocol, bytes, requestId }: Extract<Effect, { type: 'request' | 'askFull' }>,
): Promise<Uint8Array | null> {
  if (protocol === 'submit') return answerOffer(reader, bytes);
  if (protocol === 'follow') {
    // The answer to another question has valid proofs. It also tests the server.
    const asked = reader.oneIn(4) ? distortBytes(reader, FollowRequest, bytes)! : bytes;
    return distortBytes(reader, FollowAnswer, await server.answer({ protocol, from: '', bytes: asked }));
  }

  const answer = answerRequest(source.chain, { protocol, bytes, requestId });
  if (answer.type === 'respondBlocks') {
    const held = answer.blocks.flatMap((entry) => ('block' in entry ? entry.block : []));
    return distortBytes(reader, BlocksAnswer, encode(BlocksAnswer, held));
  }

  if (answer.type !== 'respond') return null;
  return protocol === 'status'
    ? distortBytes(reader, Status, answer.bytes)
    : distortBytes(reader, HeadersAnswer, answer.bytes);
}
