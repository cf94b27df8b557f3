import { beforeEach, describe, expect, it } from 'vitest';
import {
  accountSigner,
  createTestGenesis,
  createTestState,
  testVerifier,
} from '../../../chain/market/testing/helpers.ts';
import { decode, encode } from '../../../chain/protocol/codec.ts';
import {
  intentTopic,
  MAX_FRAME_BYTES,
  MAX_INTENT_BYTES,
  SignedFrame,
  SignedIntent,
  signFrame,
  signIntent,
} from '../../../chain/protocol/negotiation-wire.ts';
import type { Agent, AgentEffect, AgentEvent } from '../../../home/agent/interface.ts';
import type { Intent, NegotiationMessage } from '../../../home/agent/negotiation/messages.ts';
import type { Route } from './contacts.ts';
import { createNegotiationTransport, type NegotiationTransport } from './negotiation-transport.ts';

const ROOT = new Uint8Array(32).fill(1);
/** The member under test; members 1 and 3 are in the other neighbourhood. */
const OWN = 0;
const OTHER = 2;
const STEP = 5;
const NOW_MS = 1000;
const ROUTE = { peerId: '12D3KooWOther', addresses: ['/ip4/192.0.2.7/tcp/4001/p2p/12D3KooWOther'] };

interface Sent {
  route: Route;
  bytes: Uint8Array;
  failed: () => void;
}

let talks: NegotiationTransport;
let events: AgentEvent[];
/** The agent's reaction to the next event. */
let reaction: AgentEffect[];
let room: { intent: boolean; proposal: boolean };
let published: { topic: string; bytes: Uint8Array }[];
let sent: Sent[];
let handedOn: AgentEffect[];

const genesis = createTestGenesis({ members: 4, zones: 2 });

function talksOf(account: number, state = createTestState(genesis)): NegotiationTransport {
  state.setMarket({ nextToClear: STEP - 1 });
  const agent = {
    step(event: AgentEvent) {
      events.push(event);
      return reaction.splice(0);
    },
    hasRoomFor: (_step: number, what: 'intent' | 'proposal') => room[what],
  } as unknown as Agent;
  const made: NegotiationTransport = createNegotiationTransport({
    genesisRoot: ROOT,
    account,
    signer: accountSigner(account),
    verifier: testVerifier,
    agent,
    state: () => state,
    excuses: () => ({ grant: () => false, isSpent: () => false }),
    listChangingKeys: () => [],
    ports: {
      self: () => ({ peerId: '12D3KooWOwn', addresses: ['/ip4/192.0.2.1/tcp/4001/p2p/12D3KooWOwn'] }),
      publish: (topic, bytes) => void published.push({ topic, bytes }),
      send: (route, bytes, failed) => void sent.push({ route, bytes, failed }),
      nowMs: () => NOW_MS,
    },
    onEffects: (effects) => void handedOn.push(...made.perform(effects)),
  });
  return made;
}

beforeEach(() => {
  events = [];
  reaction = [];
  room = { intent: true, proposal: true };
  published = [];
  sent = [];
  handedOn = [];
  talks = talksOf(OWN);
});

const bytesOf = (text: string) => new TextEncoder().encode(text);

function intentOf(change: Partial<Intent> = {}): Intent {
  return { account: OTHER, step: STEP, side: 1, minWh: 10, maxWh: 500, expiryMs: NOW_MS + 1, ...change };
}

function encodedIntent(
  change: Partial<Intent> = {},
  { signer = accountSigner(change.account ?? OTHER), root = ROOT, route = ROUTE as Route } = {},
): Uint8Array {
  const body = {
    ...intentOf(change),
    peerId: bytesOf(route.peerId),
    addresses: route.addresses.map(bytesOf),
  };
  return encode(SignedIntent, signIntent(root, signer, body));
}

const hear = (bytes: Uint8Array, topic = intentTopic(0)) => talks.onIntent(topic, bytes);

const PROPOSAL: NegotiationMessage = {
  type: 'propose',
  step: STEP,
  opener: OTHER,
  number: 0,
  round: 1,
  seller: OTHER,
  buyer: OWN,
  energyWh: 400,
  priceMicroEurPerKwh: -180_000,
  expiryHeight: 13,
  sequence: 3,
};

/** The frame that a member's node sends, built by its own transport. */
function frameFrom(from: number, message: NegotiationMessage, to = OWN): Uint8Array {
  const theirs = talksOf(from);
  // The sender needs a route to the member first.
  const own = encodedIntent({ account: to }, { route: { peerId: 'to', addresses: [] } });
  theirs.onIntent(intentTopic(to % 2), own);
  events = [];
  theirs.perform([{ type: 'send', to, message }]);
  return sent.splice(0)[0]!.bytes;
}

function changedFrame(bytes: Uint8Array, change: object, signer = accountSigner(OTHER), root = ROOT) {
  const { body } = decode(SignedFrame, bytes)!;
  return encode(SignedFrame, signFrame(root, signer, { ...body, ...change }));
}

describe('an intent', () => {
  it('of a member is relayed and passed to the agent, without its route', () => {
    expect(hear(encodedIntent())).toBe('accept');
    expect(events).toEqual([{ type: 'intent', nowMs: NOW_MS, intent: intentOf() }]);
  });

  it('beyond the budget is relayed unread, and its sender can be reached', () => {
    room.intent = false;
    expect(hear(encodedIntent())).toBe('accept');
    expect(events).toEqual([]);
    talks.perform([{ type: 'send', to: OTHER, message: PROPOSAL }]);
    expect(sent).toMatchObject([{ route: ROUTE }]);
  });

  it.each<[string, () => Uint8Array, string?]>([
    ['signed by another member', () => encodedIntent({}, { signer: accountSigner(1) })],
    ['signed for another chain', () => encodedIntent({}, { root: new Uint8Array(32) })],
    [
      'changed on the way',
      () => {
        const bytes = encodedIntent();
        bytes[8]! ^= 2;
        return bytes;
      },
    ],
    ['cut off', () => encodedIntent().subarray(0, 100)],
    ['of no energy', () => encodedIntent({ minWh: 0 })],
    ['of a third side', () => encodedIntent({ side: 2 })],
    ['too long', () => new Uint8Array(MAX_INTENT_BYTES + 1)],
    ['on the topic of another neighbourhood', () => encodedIntent(), intentTopic(1)],
  ])('%s is rejected', (_what, make, topic) => {
    expect(hear(make(), topic)).toBe('reject');
    expect(events).toEqual([]);
  });

  it('of maximum length is read', () => {
    const addresses = Array.from({ length: 4 }, () => '/'.repeat(256));
    const bytes = encodedIntent({}, { route: { peerId: 'p'.repeat(128), addresses } });
    expect(bytes.length).toBeLessThanOrEqual(MAX_INTENT_BYTES);
    expect(hear(bytes)).toBe('accept');
  });

  it.each<[string, Partial<Intent>]>([
    ['of a member that this chain does not know', { account: 4 }],
    ['of one’s own, come back', { account: OWN }],
    ['that is over', { expiryMs: NOW_MS }],
    ['of a step that is cleared', { step: STEP - 2 }],
    ['of a step far away', { step: STEP - 1 + 64 }],
  ])('%s is neither relayed nor penalised', (_what, change) => {
    expect(hear(encodedIntent(change))).toBe('ignore');
    expect(events).toEqual([]);
  });

  it.each([STEP - 1, STEP - 1 + 63])('of step %i, the first or last allowed, is relayed', (step) => {
    expect(hear(encodedIntent({ step }))).toBe('accept');
  });

  it('of an expelled member is ignored', () => {
    const state = createTestState(genesis);
    state.setMember(OTHER, { ...state.member(OTHER), status: 1 });
    talks = talksOf(OWN, state);
    expect(hear(encodedIntent())).toBe('ignore');
  });

  it('is relayed at most twice per member and step, and never as a duplicate', () => {
    expect(hear(encodedIntent())).toBe('accept');
    expect(hear(encodedIntent({ maxWh: 600 }))).toBe('accept');
    expect(hear(encodedIntent())).toBe('ignore');
    expect(hear(encodedIntent({ maxWh: 700 }))).toBe('ignore');
    expect(hear(encodedIntent({ step: STEP + 1 }))).toBe('accept');
    expect(hear(encodedIntent({ account: 3 }), intentTopic(1))).toBe('accept');
    expect(events).toHaveLength(4);
  });

  it('of the node itself is published on its neighbourhood topic, signed and with its route', () => {
    const rest = talks.perform([{ type: 'intent', intent: intentOf({ account: OWN }) }]);
    expect(rest).toEqual([]);
    const [{ topic, bytes }] = published as [{ topic: string; bytes: Uint8Array }];
    expect(topic).toBe(intentTopic(0));
    const neighbour = talksOf(OTHER);
    expect(neighbour.onIntent(topic, bytes)).toBe('accept');
    expect(events).toMatchObject([{ intent: intentOf({ account: OWN }) }]);
    neighbour.perform([{ type: 'send', to: OWN, message: PROPOSAL }]);
    expect(sent).toMatchObject([{ route: { peerId: '12D3KooWOwn' } }]);
  });
});

describe('a frame', () => {
  const MESSAGES: NegotiationMessage[] = [
    PROPOSAL,
    { ...PROPOSAL, type: 'counter', round: 3 },
    {
      type: 'accept',
      step: STEP,
      opener: OWN,
      number: 1,
      round: 2,
      sequence: 7,
      signature: new Uint8Array(64).fill(9),
    },
    { type: 'reject', step: STEP, opener: OWN, number: 1, round: 2, reason: 'filled' },
  ];

  it.each(MESSAGES)('carries a $type unchanged', (message) => {
    const bytes = frameFrom(OTHER, message);
    expect(bytes.length).toBeLessThanOrEqual(MAX_FRAME_BYTES);
    expect(talks.onFrame('peer', bytes)).toBe('taken');
    expect(events).toEqual([{ type: 'message', nowMs: NOW_MS, from: OTHER, message }]);
  });

  it.each<[string, (bytes: Uint8Array) => Uint8Array]>([
    ['signed by another member', (bytes) => changedFrame(bytes, {}, accountSigner(1))],
    [
      'signed for another chain',
      (bytes) => changedFrame(bytes, {}, accountSigner(OTHER), new Uint8Array(32)),
    ],
    ['in the name of another', (bytes) => changedFrame(bytes, { from: 1 })],
    ['to somebody else', (bytes) => changedFrame(bytes, { to: 1 })],
    ['of an unknown type', (bytes) => changedFrame(bytes, { type: 4 })],
    ['of round 5', (bytes) => changedFrame(bytes, { round: 5 })],
    ['rejecting for no known reason', (bytes) => changedFrame(bytes, { type: 3, reason: 200 })],
    ['cut off', (bytes) => bytes.subarray(0, bytes.length - 1)],
    ['too long', () => new Uint8Array(MAX_FRAME_BYTES + 1)],
    ['empty', () => new Uint8Array()],
    ['changed on the way', (bytes) => bytes.map((byte, i) => (i === 30 ? byte ^ 1 : byte))],
  ])('%s is treated as dishonest', (_what, change) => {
    const bytes = change(frameFrom(OTHER, PROPOSAL));
    expect(talks.onFrame('peer', bytes)).toBe('dishonest');
    expect(events).toEqual([]);
  });

  it('of a member that this chain does not know yet is refused without a penalty', () => {
    const bytes = changedFrame(frameFrom(OTHER, PROPOSAL), { from: 4 }, accountSigner(4));
    expect(talks.onFrame('peer', bytes)).toBe('busy');
    expect(events).toEqual([]);
  });

  it('with a proposal that cannot be answered is refused; answers are always accepted', () => {
    room.proposal = false;
    expect(talks.onFrame('peer', frameFrom(OTHER, PROPOSAL))).toBe('busy');
    expect(events).toEqual([]);
    expect(talks.onFrame('peer', frameFrom(OTHER, MESSAGES[3]!))).toBe('taken');
  });

  it('that is replayed is left to the agent to refuse, and does not change the route', () => {
    const bytes = frameFrom(OTHER, PROPOSAL);
    hear(encodedIntent());
    for (let i = 0; i < 2; i++) expect(talks.onFrame('thief', bytes)).toBe('taken');
    talks.perform([{ type: 'send', to: OTHER, message: PROPOSAL }]);
    expect(sent).toMatchObject([{ route: ROUTE }]);
  });

  it('of a later step than the last intent is answered through the peer that delivered it', () => {
    const bytes = frameFrom(OTHER, PROPOSAL);
    hear(encodedIntent({ step: STEP - 1 }));
    reaction = [{ type: 'send', to: OTHER, message: MESSAGES[3]! }];
    talks.onFrame('new key', bytes);
    expect(sent).toMatchObject([{ route: { peerId: 'new key' } }]);
  });

  it('of a member without an intent is answered through the peer that delivered it', () => {
    const bytes = frameFrom(OTHER, PROPOSAL);
    reaction = [{ type: 'send', to: OTHER, message: MESSAGES[3]! }];
    expect(talks.onFrame('peer', bytes)).toBe('taken');
    expect(sent).toMatchObject([{ route: { peerId: 'peer', addresses: [] } }]);
  });
});

describe('the size of the community', () => {
  /** Thirty members of the own neighbourhood. */
  const NEIGHBOURS = Array.from({ length: 30 }, (_, i) => 2 * (i + 1));

  function join(members: number): void {
    talks = talksOf(OWN, createTestState(createTestGenesis({ members, zones: 2 })));
  }

  /** Proposes to that many neighbours, and returns who of them all counts as a stranger in the next step. */
  function listStrangersAfter(partners: number, silent = 0): number[] {
    const asked = NEIGHBOURS.slice(0, partners + silent);
    const proposal = frameFrom(OTHER, PROPOSAL);
    for (const [index, account] of asked.entries()) {
      hear(encodedIntent({ account }));
      talks.perform([{ type: 'send', to: account, message: PROPOSAL }]);
      if (index >= partners) continue;

      const answer = changedFrame(
        proposal,
        { from: account, opener: account, seller: account },
        accountSigner(account),
      );
      expect(talks.onFrame(ROUTE.peerId, answer)).toBe('taken');
    }

    events = [];
    for (const account of NEIGHBOURS.slice(0, 14)) hear(encodedIntent({ account, step: STEP + 1 }));
    return events.filter(({ intent }) => intent.isStranger).map(({ intent }) => intent.account);
  }

  it('bounds nothing up to 128 members', () => {
    join(128);

    expect(listStrangersAfter(30)).toEqual([]);
    expect(sent.map(({ route }) => route)).toEqual(NEIGHBOURS.map(() => ROUTE));
  });

  it('bounds the relayed intents of each topic and step to the 28 that an agent reads', () => {
    join(129);

    const verdicts = NEIGHBOURS.map((account) => hear(encodedIntent({ account })));
    expect(verdicts).toEqual([...Array(28).fill('accept'), 'ignore', 'ignore']);
    expect(hear(encodedIntent({ account: 3 }), intentTopic(1))).toBe('accept');
    expect(hear(encodedIntent({ step: STEP + 1 }))).toBe('accept');
  });

  it('counts no member as a partner who has not answered', () => {
    join(129);

    expect(listStrangersAfter(12, 2)).toEqual([26, 28]);
  });

  it('lets no forged intent use up that bound', () => {
    join(129);

    for (const account of NEIGHBOURS) hear(encodedIntent({ account }, { signer: accountSigner(1) }));
    expect(hear(encodedIntent())).toBe('accept');
  });

  it('keeps no node of an earlier release from trading with one that ignored its intent', () => {
    // A community of four bounds nothing, as releases up to 0.4.0 do at any size.
    const proposal = frameFrom(OTHER, PROPOSAL);
    join(129);
    for (const account of NEIGHBOURS.slice(1)) hear(encodedIntent({ account }));
    expect(hear(encodedIntent())).toBe('ignore');

    const accept = { type: 'accept', step: STEP, opener: OTHER, number: 0, round: 1, sequence: 0 };
    reaction = [{ type: 'send', to: OTHER, message: { ...accept, signature: new Uint8Array(64).fill(9) } }];
    expect(talks.onFrame('earlier', proposal)).toBe('taken');

    expect(sent).toMatchObject([{ route: { peerId: 'earlier' } }]);
    expect(talksOf(OTHER).onFrame('own', sent[0]!.bytes)).toBe('taken');
    expect(events.at(-1)).toMatchObject({ from: OWN, message: accept });
  });

  it.each([
    [11, []],
    [12, [26, 28]],
  ])('makes strangers of the others once a home has twelve partners (it has %i)', (partners, strangers) => {
    join(129);

    expect(listStrangersAfter(partners)).toEqual(strangers);
  });
});

describe("an agent's action", () => {
  it('is sent if it is a network action, and passed on otherwise', () => {
    hear(encodedIntent());
    const contract = { type: 'contract' } as AgentEffect;
    const rest = talks.perform([{ type: 'send', to: OTHER, message: PROPOSAL }, contract]);
    expect(rest).toEqual([contract]);
    expect(sent).toHaveLength(1);
  });

  it('is reported as failed when there is no route or the route fails', () => {
    const failed = { type: 'failed', nowMs: NOW_MS, step: STEP, account: OTHER };
    talks.perform([{ type: 'send', to: OTHER, message: PROPOSAL }]);
    expect(events).toEqual([failed]);
    hear(encodedIntent());
    talks.perform([{ type: 'send', to: OTHER, message: PROPOSAL }]);
    events = [];
    const order = { type: 'order' } as AgentEffect;
    reaction = [order];
    sent[0]!.failed();
    expect(events).toEqual([failed]);
    expect(handedOn).toEqual([order]);
  });

  it('follows a member to its newest address', () => {
    hear(encodedIntent());
    const route = { peerId: '12D3KooWNew', addresses: [] };
    hear(encodedIntent({ maxWh: 501 }, { route }));
    talks.perform([{ type: 'send', to: OTHER, message: PROPOSAL }]);
    expect(sent).toMatchObject([{ route }]);
  });
});
