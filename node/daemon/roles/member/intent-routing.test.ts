/** What a running member takes from real blocks: its intent topics, other members' keys, and the auction's prices. */
import { afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { createGenesisBlock, createGenesisState, genesisRoot } from '../../../chain/consensus/genesis.ts';
import { linkHeader } from '../../../chain/consensus/header-chain.ts';
import { mineBlock, signTransaction } from '../../../chain/consensus/testing/helpers.ts';
import { createCore } from '../../../chain/core/node.ts';
import { emptyReceipts } from '../../../chain/market/context.ts';
import {
  accountSigner,
  ask,
  bid,
  createTestGenesis,
  createTestMember,
  decree,
  meterSigner,
  register,
  testSigner,
  testVerifier,
} from '../../../chain/market/testing/helpers.ts';
import { announce, BlockAnnouncement } from '../../../chain/protocol/announcement.ts';
import { bodyRoot, encode } from '../../../chain/protocol/codec.ts';
import {
  FrameBody,
  SignedFrame,
  SignedIntent,
  signFrame,
  signIntent,
} from '../../../chain/protocol/negotiation-wire.ts';
import { Status } from '../../../chain/protocol/wire.ts';
import { NodeConfig } from '../../../inputs/config/node-config.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { recordDecisions } from '../../testnet-support/decisions.ts';
import { readIntents } from '../../testnet-support/intents.ts';
import { createLiveMember } from './live-member.ts';

/** Members 0 to 4 live in these neighbourhoods. Member 5 only mines. */
const ZONES = [1, 4, 9, 1, 9, 6];

const base = createTestGenesis({ members: 6, miners: 4, params: { timeLockSteps: 1 } });
const members = base.members.map((member, i) => ({ ...member, neighbourhood: ZONES[i] }));
members[5].connectionW = 0;
const genesis = { ...base, members };
const rules = { genesis, genesisRoot: genesisRoot(genesis), verifier: testVerifier };

const running = [];
beforeAll(async () => void (await installHasher()));
beforeEach(() => void vi.useFakeTimers({ now: genesis.timeMs }));
afterEach(() => {
  for (const member of running.splice(0)) member.stop();
  vi.useRealTimers();
});

function startHome(account, roles = []) {
  const state = createGenesisState(genesis);
  const block = createGenesisBlock(genesis, state);
  const execution = { ...block.signedHeader.header.body, state, receipts: emptyReceipts() };
  const core = createCore({
    rules,
    start: { genesis: block, headers: [], execution, finalHeight: 0 },
    ...{ replay: [], snapshotHeights: [], damagedHeights: [], miner: null, mining: false },
    rng: createRng(1n),
  });

  const network = { peerId: 'own', addresses: () => [], publish: async () => {} };
  for (const name of ['subscribe', 'report', 'penalise']) network[name] = vi.fn();

  const journal = [{ event: 'started', recordsIntents: true }];
  const settings = { p2p: { port: 0 }, rpc: { port: 0 }, mining: {}, feeds: {}, log: {} };
  const member = createLiveMember({
    config: NodeConfig.parse({ name: 'n01', roles, member: account, household: { seed: '1' }, ...settings }),
    keys: { account: accountSigner(account), meter: meterSigner(account), oracle: null },
    verifier: testVerifier,
    file: { load: () => null, save() {} },
    core,
    network: () => network,
    submit: async () => ({ violation: null }),
    nowMs: Date.now,
    log: { debug() {}, warn() {}, error: ({ err }) => expect.unreachable(err.stack) },
    recorder: recordDecisions({ note: (entry) => journal.push(entry) }, genesis),
    metering: null,
    observations: null,
  });
  running.push(member);

  return {
    core,
    member,
    network,
    journal,
    state: () => core.chain.execution(core.chain.tip()).state,
    tip: { node: linkHeader(null, block.signedHeader), execution },
    /** Mines blocks on `tip`, the first with these transactions, and gossips them to the node. */
    async mine(count, transactions = []) {
      for (let i = 0; i < count; i++) {
        const { node: parent, execution } = this.tip;
        const on = { parent, state: execution.state, author: parent.height % 4 };
        this.tip = mineBlock(rules, on, i === 0 ? transactions : []);
        if (i === 0) expect(this.tip.block.transactions).toHaveLength(transactions.length);

        vi.setSystemTime(Math.max(Date.now(), this.tip.node.timestampMs));
        const bytes = encode(BlockAnnouncement, announce(this.tip.block));
        const event = { type: 'gossip', topic: 'block', messageId: 'm', from: 'peer', bytes };
        for (const { notice } of core.step(event, { wallMs: Date.now(), monoMs: Date.now() }))
          if (notice?.type === 'tip') member.onTip(notice);
        await vi.advanceTimersByTimeAsync(1);
      }
    },
  };
}

const sign = (body, signers) => signTransaction(rules, body, signers);
const topics = (...zones) => zones.map((zone) => `intent/${zone}`);

/** Gossips an intent to the home, and returns the verdict. */
function hear({ member, network, state }, account, { signer = accountSigner(account), zone } = {}) {
  const terms = { account, step: state().market().nextToClear + 1, side: 0, minWh: 10, maxWh: 500 };
  const body = { ...terms, expiryMs: Date.now() + 9000, peerId: new Uint8Array(1), addresses: [] };
  const bytes = encode(SignedIntent, signIntent(rules.genesisRoot, signer, body));

  member.onIntent({ topic: `intent/${zone ?? ZONES[account]}`, messageId: 'm', from: 'peer', bytes });
  return network.report.mock.lastCall[2];
}

describe('the topics', () => {
  it.each([
    [0, [1, 4], [9]],
    [1, [4, 9], [1]],
    [2, [9, 1], [4]],
  ])(
    'of member %i are its own and the next with homes, and a full node forwards the rest',
    (i, read, rest) => {
      expect(startHome(i).member.listSubscriptions()).toEqual({
        read: topics(...read),
        forwarded: topics(...rest),
      });
      expect(startHome(i, ['light']).member.listSubscriptions()).toEqual({
        read: topics(...read),
        forwarded: [],
      });
    },
  );

  it('follow an admission and an expulsion', async () => {
    const home = startHome(0);
    const registration = register(0, createTestMember(6, { neighbourhood: 2 }));
    await home.mine(1, [sign(registration, [accountSigner(6)])]);
    expect(home.network.subscribe).toHaveBeenLastCalledWith({ read: topics(1, 4), forwarded: topics(9) });

    const admission = { registration: bodyRoot(registration), miner: false };
    await home.mine(1, [sign(decree('admit', { step: 0, sequence: 0 }, admission))]);
    expect(home.network.subscribe).toHaveBeenLastCalledWith({ read: topics(1, 2), forwarded: topics(4, 9) });

    const expulsion = { member: 6, evidence: new Uint8Array(32).fill(1) };
    await home.mine(24, [sign(decree('expel', { step: 0, sequence: 1 }, expulsion))]);
    expect(home.network.subscribe).toHaveBeenLastCalledWith({ read: topics(1, 4), forwarded: topics(9) });
  });
});

it('validates the intents that it only forwards, and keeps them from its agent', async () => {
  const home = startHome(0);
  await home.mine(1);
  const step = vi.spyOn(home.member.services.agent, 'step');

  expect(hear(home, 2)).toBe('accept');
  expect(hear(home, 2, { signer: accountSigner(3) })).toBe('reject');
  expect(hear(home, 3, { zone: 9 })).toBe('reject');
  expect(step).not.toHaveBeenCalled();

  expect(hear(home, 1)).toBe('accept');
  expect(step).toHaveBeenCalledOnce();
});

it.each([
  ['reads', 1],
  ['forwards', 0],
])('excuses an unknown key in what it %s, while a peer has a longer chain', async (_, account) => {
  const home = startHome(account);
  await home.mine(1);
  const signer = testSigner('next');
  const body = { ...FrameBody.defaultValue(), from: 4, to: account, opener: 4, round: 1, type: 3 };
  const send = () => {
    home.member.onFrame('peer', encode(SignedFrame, signFrame(rules.genesisRoot, signer, body)));
    return [hear(home, 4, { signer }), home.network.penalise.mock.calls.splice(0).length];
  };
  expect(send()).toEqual(['reject', 1]);

  const now = { wallMs: Date.now(), monoMs: Date.now() };
  const asked = home.core.step({ type: 'peerUp', peer: 'seed' }, now).find(({ type }) => type === 'request');
  const bytes = encode(Status, {
    ...Status.defaultValue(),
    ...{ genesisId: home.core.chain.genesis.id, tipHeight: 40, work: 40n * home.tip.node.work },
  });
  home.core.step({ type: 'answer', requestId: asked.requestId, bytes }, now);
  expect(send()).toEqual(['ignore', 0]);
});

it.each([
  ['reads', 1],
  ['forwards', 0],
])('penalises nobody for a changing key of a member whose intents it %s', async (_, account) => {
  const home = startHome(account);
  const [old, next, forged] = [accountSigner(4), testSigner('next'), testSigner('forged')];

  /** The verdict on an intent of member 4, and whether its frame is penalised. */
  const judge = (signer) => {
    const body = { ...FrameBody.defaultValue(), from: 4, to: account, opener: 4, round: 1, type: 3 };
    home.network.penalise.mockClear();
    home.member.onFrame('peer', encode(SignedFrame, signFrame(rules.genesisRoot, signer, body)));
    return `${hear(home, 4, { signer })} ${home.network.penalise.mock.calls.length}`;
  };

  await home.mine(1);
  expect([old, next].map(judge)).toEqual(['accept 0', 'reject 1']);

  await home.mine(1, [
    sign(decree('rotateKey', { step: 0, sequence: 0 }, { member: 4, key: next.publicKey })),
  ]);
  expect([old, next, forged].map(judge)).toEqual(['accept 0', 'ignore 0', 'reject 1']);

  // The key is replaced when step 1 clears. Steps 2 and 3 are open then.
  while (home.state().market().nextToClear < 2) await home.mine(1);
  expect([old, next, forged].map(judge)).toEqual(['ignore 0', 'accept 0', 'reject 1']);

  while (home.state().market().nextToClear < 4) await home.mine(1);
  expect(judge(old)).toBe('ignore 0');

  while (home.state().market().nextToClear < 5) await home.mine(1);
  expect(judge(old)).toBe('reject 1');
});

describe('the price that a negotiation expects', () => {
  // The tariff runs from 109 250 to 120 750.
  const [LOW, MIDDLE, HIGH] = [111_550, 115_000, 118_450];

  /** The two homes of neighbourhood 1 trade in the auction of step 0, at this price. */
  const cross = (limit) =>
    [
      bid({ step: 0, account: 3, energyWh: 100, limit }),
      ask({ step: 0, account: 0, energyWh: 100, limit }),
    ].map((body) => sign(body));

  async function readExpectation(home) {
    await home.mine(25 - home.tip.node.height);
    const { reason } = home.member.services.agent.negotiations().find(({ step }) => step === 3);
    return Number(/(?:expects|expected price) (\d+)/.exec(reason)[1]);
  }

  async function expectAfter(transactions) {
    vi.setSystemTime(genesis.timeMs);
    const home = startHome(0);
    await home.mine(1, transactions);
    return readExpectation(home);
  }

  it('follows the auction that cleared before it', async () => {
    expect(await expectAfter(cross(LOW))).toBe(LOW);
    expect(await expectAfter(cross(HIGH))).toBe(HIGH);
  });

  it("is in a testnet's record, with the intents that the home sent and heard", async () => {
    const home = startHome(1);
    await home.mine(1, cross(LOW));
    for (const account of [0, 2]) hear(home, account);
    await home.mine(23);

    const { steps } = readIntents(home.journal, ({ step }) => step < 2);
    expect(steps).toMatchObject([
      { step: 0, heard: [], hasLearnt: true },
      { step: 1, heard: [2], hasLearnt: false },
    ]);
    const published = home.member.services.agent
      .negotiations()
      .filter(({ kind, step }) => kind === 'intent' && step < 2);
    expect(published).not.toEqual([]);
    expect(steps.filter(({ sentMs }) => sentMs > 0)).toMatchObject(published.map(({ step }) => ({ step })));
  });

  it('keeps nothing of an auction that a reorganisation has undone', async () => {
    const home = startHome(0);
    await home.mine(10);
    const fork = home.tip;
    await home.mine(7, cross(LOW));
    expect(home.member.services.agent.listLearntAuctions()).toEqual([0]);

    home.tip = fork;
    expect(await readExpectation(home)).toBe(MIDDLE);
  });
});
