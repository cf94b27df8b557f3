/** A core under test, with its clock and the invariants checked after every event. */

import type { CoreEvent, Effect } from '../../node/chain/core/events.ts';
import { type Core, createCore } from '../../node/chain/core/node.ts';
import { rethrowBugs } from '../../node/chain/core/rethrow-bugs.ts';
import { accountSigner } from '../../node/chain/market/testing/helpers.ts';
import { BlockAnnouncement } from '../../node/chain/protocol/announcement.ts';
import { decode } from '../../node/chain/protocol/codec.ts';
import {
  MAX_ANSWER_BYTES,
  MAX_HEADERS,
  PROTOCOLS,
  TransactionBatch,
} from '../../node/chain/protocol/wire.ts';
import { createRng } from '../../node/platform/util/rng.ts';
import { invariant } from './interface.ts';
import type { World } from './world.ts';

const START_HEIGHT = 34;
/** The core mines as member 0. */
const MINER = 0;
/** Small enough for a fuzz input to exceed. */
const LIMITS = { mempoolCount: 12, futureBlocks: 1, incompleteBlocks: 2, sideHeaders: 64, bodyRequests: 2 };
const MAX_RESPONSE_BYTES = 1_114_112;

type Request = Extract<Effect, { type: 'request' }>;
const ANSWERS = ['respond', 'respondBlocks', 'respondSnapshot'] as const;
type Answering = Extract<Effect, { type: (typeof ANSWERS)[number] }>;

/** A core, its clock and its outstanding effects. */
export interface Subject {
  core: Core;
  clock: { wallMs: number; monoMs: number };
  connected: Set<string>;
  requests: Request[];
  batches: number[];
  job: Extract<Effect, { type: 'mine' }> | null;
  /** Parents of the blocks that this node published. */
  signedOn: Set<string>;
  outcomes: Set<string>;
}

export function createSubject(world: World): Subject {
  const { timestampMs } = world.trunk[START_HEIGHT - 1]!.node;
  const core = createCore({
    rules: world.rules,
    start: world.startAt(START_HEIGHT),
    replay: [],
    snapshotHeights: [],
    miner: { signer: accountSigner(MINER), ownBlocks: [] },
    mining: false,
    rng: createRng(1n),
    limits: LIMITS,
  });
  const clock = { wallMs: timestampMs, monoMs: 0 };
  return {
    core,
    clock,
    connected: new Set(),
    requests: [],
    batches: [],
    job: null,
    signedOn: new Set(),
    outcomes: new Set(),
  };
}

/** Applies an event and checks the invariants. */
export function step(subject: Subject, event: CoreEvent): Effect[] {
  const { core, clock } = subject;
  const before = core.chain.tip();
  const effects = rethrowBugs(core.step(event, { ...clock }));
  const last = effects.at(-1);
  invariant(last?.type === 'wake' && last.atMonoMs >= clock.monoMs, 'a step does not end with the next wake');
  const verdicts = effects.filter((effect) => effect.type === 'verdict');
  if (event.type === 'gossip' && !isMeaningful(event)) {
    invariant(verdicts[0]?.verdict === 'reject', 'a message that says nothing is not rejected');
  }
  invariant(
    verdicts.length === (event.type === 'gossip' ? 1 : 0),
    `${verdicts.length} verdicts on ${event.type}`,
  );
  const answers = effects.filter((effect): effect is Answering =>
    (ANSWERS as readonly string[]).includes(effect.type),
  );
  invariant(
    answers.length === (event.type === 'request' ? 1 : 0),
    `${answers.length} responses to ${event.type}`,
  );
  for (const answer of answers) checkAnswer(subject, answer);
  for (const effect of effects) note(subject, effect);
  const { tip, final } = core.chain;
  invariant(tip().height >= final().height, 'the final block is above the tip');
  if (tip() !== before) subject.outcomes.add(tip().parent === before ? 'grew' : 'moved');
  checkSizes(subject);
  return effects;
}

/** Whether a message decodes to a block or a non-empty batch. */
function isMeaningful({ topic, bytes }: Extract<CoreEvent, { type: 'gossip' }>): boolean {
  return topic === 'block'
    ? decode(BlockAnnouncement, bytes) !== null
    : (decode(TransactionBatch, bytes) ?? []).length > 0;
}

function checkAnswer(subject: Subject, answer: Answering): void {
  if (answer.type === 'respondBlocks') {
    invariant(answer.blocks.length <= 64, 'block request limit exceeded');
    subject.outcomes.add(answer.blocks.length > 0 ? 'blocks' : 'no-blocks');
  } else if (answer.type === 'respondSnapshot') {
    subject.outcomes.add('snapshot-part');
  } else {
    const bytes = answer.bytes?.length ?? 0;
    invariant(bytes <= MAX_RESPONSE_BYTES, `a response of ${bytes} bytes`);
    subject.outcomes.add(answer.bytes === null ? 'request-refused' : 'request-answered');
  }
}

function checkSizes({ core, connected }: Subject): void {
  const sizes = core.sizes();
  invariant(sizes.mempool! <= LIMITS.mempoolCount, `${sizes.mempool} pending transactions`);
  invariant(sizes.futureBlocks! <= LIMITS.futureBlocks, `${sizes.futureBlocks} future blocks queued`);
  invariant(
    sizes.incompleteBlocks! <= LIMITS.incompleteBlocks,
    `${sizes.incompleteBlocks} blocks wait for transactions`,
  );
  invariant(sizes.pendingRequests! <= PROTOCOLS.length * connected.size, `${sizes.pendingRequests} requests`);
  // A response is accepted in full; the excess is pruned at the next chain change.
  invariant(
    sizes.sideHeaders! <= LIMITS.sideHeaders + MAX_HEADERS,
    `${sizes.sideHeaders} side-branch headers`,
  );
}

function note(subject: Subject, effect: Effect): void {
  const { outcomes } = subject;
  switch (effect.type) {
    case 'request':
      invariant(subject.connected.has(effect.peer), 'request to a disconnected peer');
      subject.requests.push(effect);
      return;
    case 'persist':
      subject.batches.push(effect.batch.batch);
      return;
    case 'mine':
      subject.job = effect;
      return;
    case 'stopMining':
      subject.job = null;
      return;
    case 'verdict':
      outcomes.add(effect.verdict);
      return;
    case 'penalise':
      invariant(effect.points > 0 && effect.points <= 100, `${effect.points} points`);
      outcomes.add(effect.code.toLowerCase());
      return;
    case 'publish': {
      invariant(effect.bytes.length <= MAX_ANSWER_BYTES, 'a message over the limit');
      if (effect.topic === 'tx')
        return void invariant(decode(TransactionBatch, effect.bytes) !== null, 'no batch');
      const block = decode(BlockAnnouncement, effect.bytes);
      invariant(block !== null, 'malformed published message');
      const parent = block.signedHeader.header.body.parent.toHex();
      invariant(!subject.signedOn.has(parent), 'two own blocks on one parent');
      subject.signedOn.add(parent);
      outcomes.add('published');
    }
  }
}
