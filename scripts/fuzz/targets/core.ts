/** Fuzzes the core with arbitrary events: anything from peers, but only legal events from the host. */

import { targetAfter } from '../../../node/chain/consensus/header.ts';
import { signHeader } from '../../../node/chain/consensus/testing/helpers.ts';
import type { CoreEvent } from '../../../node/chain/core/events.ts';
import { announce, BlockAnnouncement } from '../../../node/chain/protocol/announcement.ts';
import { decode, encode, transactionsRoot } from '../../../node/chain/protocol/codec.ts';
import type { Block, SignedHeader, Transaction } from '../../../node/chain/protocol/types.ts';
import {
  BlocksAnswer,
  BlocksRequest,
  HeadersAnswer,
  HeadersRequest,
  PROTOCOLS,
  type Protocol,
  SnapshotAnswer,
  TransactionBatch,
} from '../../../node/chain/protocol/wire.ts';
import { createRng } from '../../../node/platform/util/rng.ts';
import { transactionFrom } from '../bodies.ts';
import { createSubject, type Subject, step } from '../core-subject.ts';
import { runAmongHostilePeers } from '../hostile-run.ts';
import { invariant, type OpenTarget, type Target } from '../interface.ts';
import { mutate } from '../mutate.ts';
import { createReader, type Reader, randomInputs } from '../reader.ts';
import { samplesOf, statusOf } from '../samples.ts';
import { theWorld, type World } from '../world.ts';
import { checkState } from './transactions.ts';

const MAX_EVENTS = 24;
const PEERS = ['alice', 'bob', 'mallory'] as const;

/** Bytes for an expected type: valid, nearly valid, of another type, or random. */
function bytesFor(
  reader: Reader,
  samples: Readonly<Record<string, readonly Uint8Array[]>>,
  name: string,
): Uint8Array {
  const how = reader.below(8);
  if (how === 7) return reader.bytes(reader.below(200));
  const kind = how === 6 ? reader.pick(Object.keys(samples)) : name;
  const sample = reader.pick(samples[kind]!);
  if (how < 3) return sample;
  const sources = { pool: samples[name]!, words: [], maxBytes: 20_000 };
  return mutate(createRng(BigInt(reader.uint32())), sample, sources);
}

/** Names the samples of a protocol's requests or answers. A status is both. */
const nameSamples = (protocol: Protocol, kind: 'request' | 'answer'): string =>
  protocol === 'status' ? protocol : `${protocol}-${kind}`;

/** The response of an honest peer that has the whole trunk. */
function honestAnswer(world: World, protocol: Protocol, bytes: Uint8Array): Uint8Array | null {
  const heightOf = (id: Uint8Array) => world.trunk.findIndex(({ node }) => node.idHex === id.toHex()) + 1;
  if (protocol === 'status') return statusOf(world, world.trunk.length);
  if (protocol === 'headers') {
    const { locator, limit } = decode(HeadersRequest, bytes)!;
    const from = Math.max(0, ...locator.map(heightOf));
    const headers: SignedHeader[] = world.trunk
      .slice(from, from + limit)
      .map(({ block }) => block.signedHeader);
    return encode(HeadersAnswer, headers);
  }
  if (protocol === 'snapshot') return encode(SnapshotAnswer, SnapshotAnswer.defaultValue());
  const heights = decode(BlocksRequest, bytes)!.map(heightOf);
  const known = heights.includes(0) ? heights.slice(0, heights.indexOf(0)) : heights;
  return encode(
    BlocksAnswer,
    known.map((height) => world.trunk[height - 1]!.block),
  );
}

interface Parts {
  reader: Reader;
  world: World;
  samples: Readonly<Record<string, readonly Uint8Array[]>>;
  subject: Subject;
}

function transactionsFrom({ reader, world, subject }: Parts): Transaction[] {
  const count = reader.below(4);
  return Array.from({ length: count }, () => transactionFrom(reader, world.rules, subject.core.clockMs()));
}

/** A block with valid work and signature but a fake state, on or below the tip, dated now or in the future. */
function forgedBlock({ reader, world, subject }: Parts): Block {
  const { rules } = world;
  const { spacingMs } = rules.genesis.params;
  const tip = subject.core.chain.tip();
  const parent = reader.oneIn(3) ? (tip.parent ?? tip) : tip;
  const author = reader.below(10);
  const body = {
    ...parent.signed.header.body,
    height: parent.height + 1,
    parent: parent.id,
    timestampMs:
      parent.timestampMs + reader.pick([2000, 200, 12_000, 30_000, 30_000, 60_000]) + reader.below(64),
    target: targetAfter(parent, spacingMs),
    author,
    transactionsRoot: transactionsRoot([]),
  };
  const header = { body, nonce: world.search(body) };
  return { signedHeader: signHeader(rules, header, author), transactions: [] };
}

function gossipFrom(parts: Parts, messageId: string): CoreEvent {
  const { reader, world, samples, subject } = parts;
  const from = reader.pick(PEERS);
  const topic = reader.bool() ? ('tx' as const) : ('block' as const);
  if (topic === 'tx') {
    const bytes = reader.bool()
      ? encode(TransactionBatch, transactionsFrom(parts))
      : bytesFor(reader, samples, 'transaction-batch');
    return { type: 'gossip', topic, messageId, from, bytes };
  }
  if (reader.oneIn(3)) {
    const forged = forgedBlock(parts);
    return { type: 'gossip', topic, messageId, from, bytes: encode(BlockAnnouncement, announce(forged)) };
  }
  const next = Math.min(world.trunk.length, subject.core.chain.tip().height + 1 + reader.below(2));
  const bytes = reader.bool()
    ? encode(
        BlockAnnouncement,
        announce(world.trunk[next - 1]!.block, () => reader.oneIn(4)),
      )
    : bytesFor(reader, samples, 'block-announcement');
  return { type: 'gossip', topic, messageId, from, bytes };
}

function answerFrom({ reader, world, samples, subject }: Parts): CoreEvent {
  const at = reader.below(Math.max(1, subject.requests.length));
  const request = subject.requests[at];
  if (request === undefined || reader.oneIn(12)) {
    return { type: 'answer', requestId: reader.uint32(), bytes: bytesFor(reader, samples, 'blocks-answer') };
  }
  subject.requests.splice(at, 1);
  const { requestId, protocol } = request;
  if (reader.oneIn(6)) return { type: 'answer', requestId, bytes: null };
  const honest = reader.below(3) < 2;
  const bytes = honest
    ? honestAnswer(world, protocol, request.bytes)
    : bytesFor(reader, samples, nameSamples(protocol, 'answer'));
  return { type: 'answer', requestId, bytes };
}

function minedFrom({ reader, world, subject }: Parts): CoreEvent {
  const { job } = subject;
  if (job === null || reader.oneIn(6)) {
    return {
      type: 'mined',
      jobId: reader.below(4),
      timestampMs: subject.clock.wallMs,
      nonce: reader.bytes(32),
    };
  }
  const timestampMs = Math.max(job.earliestMs, subject.clock.wallMs);
  return { type: 'mined', jobId: job.jobId, timestampMs, nonce: world.search({ ...job.body, timestampMs }) };
}

function linkFrom({ reader, subject }: Parts): CoreEvent {
  const peer = reader.pick(PEERS);
  if (!subject.connected.delete(peer)) {
    subject.connected.add(peer);
    return { type: 'peerUp', peer };
  }
  subject.requests = subject.requests.filter((request) => request.peer !== peer);
  return { type: 'peerDown', peer };
}

function eventFrom(parts: Parts, count: number): CoreEvent {
  const { reader, world, samples, subject } = parts;
  switch (reader.below(12)) {
    case 1:
    case 2:
    case 3:
      return gossipFrom(parts, `m${count}`);
    case 4: {
      const protocol = reader.pick(PROTOCOLS);
      const bytes = bytesFor(reader, samples, nameSamples(protocol, 'request'));
      return { type: 'request', requestId: count, from: reader.pick(PEERS), protocol, bytes };
    }
    case 5:
    case 6:
      return answerFrom(parts);
    case 7:
      return minedFrom(parts);
    case 8: {
      const batch = subject.batches.shift();
      return batch === undefined ? { type: 'wake' } : { type: 'persisted', batch };
    }
    case 9: {
      const transaction = transactionFrom(reader, world.rules, subject.core.clockMs());
      return { type: 'submit', requestId: count, transaction };
    }
    case 10:
      return reader.bool()
        ? { type: 'setMining', on: reader.bool() }
        : { type: 'damaged', height: reader.below(64) };
    case 11:
      return linkFrom(parts);
    default:
      return { type: 'wake' };
  }
}

function pass(subject: Subject, ms: number): void {
  subject.clock.wallMs += ms;
  subject.clock.monoMs += ms;
}

const RECOVERY_ROUNDS = 40;

/**
 * After any history, one honest peer must bring the node to at least the honest tip. With `known`, that peer is one the
 * node has queried before, and the other peers stay connected but silent.
 */
function checkRecovery(subject: Subject, world: World, known: boolean): void {
  const tip = world.trunk.at(-1)!.node;
  for (const { requestId } of subject.requests.splice(0)) {
    step(subject, { type: 'answer', requestId, bytes: null });
  }
  const [old] = subject.connected;
  const honest = known && old !== undefined ? old : 'honest';
  if (honest === 'honest') {
    for (const peer of subject.connected) step(subject, { type: 'peerDown', peer });
    subject.connected = new Set([honest]);
    step(subject, { type: 'peerUp', peer: honest });
  }
  // Advance the clock so that queued future blocks become due: a dishonest miner can lie about timestamps.
  subject.clock.wallMs = Math.max(subject.clock.wallMs, tip.timestampMs);
  const isThere = () => subject.core.chain.tip().work >= tip.work;
  for (let round = 0; round < RECOVERY_ROUNDS && !isThere(); round++) {
    for (const { requestId, peer, protocol, bytes } of subject.requests.splice(0)) {
      const answer = peer === honest ? honestAnswer(world, protocol, bytes) : null;
      step(subject, { type: 'answer', requestId, bytes: answer });
    }
    pass(subject, 1000);
    step(subject, { type: 'wake' });
  }
  invariant(isThere(), `stays at height ${subject.core.chain.tip().height} beside an honest peer`);
  const { tip: own, execution } = subject.core.chain;
  checkState(execution(own()).state);
}

async function openCore(): Promise<OpenTarget> {
  const world = await theWorld();
  const latest = await theWorld(7);
  const samples = samplesOf(world);
  return {
    seeds: randomInputs(3, 32, 400),
    async run(input) {
      const reader = createReader(input);
      const subject = createSubject(world);
      for (const peer of PEERS) {
        subject.connected.add(peer);
        step(subject, { type: 'peerUp', peer });
      }
      for (let count = 0; count < MAX_EVENTS && reader.more(); count++) {
        pass(subject, reader.pick([0, 0, 10, 200, 2000, 5000]));
        step(subject, eventFrom({ reader, world, samples, subject }, count));
      }
      checkRecovery(subject, world, input.length % 2 === 0);

      const choices = createReader(input);
      const hostile = await runAmongHostilePeers(choices, choices.oneIn(4) ? world : latest);
      return [...subject.outcomes, ...hostile].join(' ') || 'nothing';
    },
  };
}

export const coreTarget: Target = {
  name: 'core-step',
  about:
    'core.step on any gossip, requests and answers: right effects, bounded memory, then recovery with one honest peer; no hostile peer or client makes a full or light core or its outbox throw',
  maxBytes: 2048,
  briefRuns: 80,
  mustReach: [
    'accept',
    'ignore',
    'reject',
    'grew',
    'peer_malformed',
    'request-refused',
    'request-answered',
    'published',
    ...['full', 'light'].flatMap((kind) =>
      ['tip', 'penalised', 'offered', 'acknowledged', 'refused'].map((outcome) => `${kind}-${outcome}`),
    ),
  ],
  open: openCore,
};
