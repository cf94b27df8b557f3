/** A light node with honest and dishonest full nodes. */
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { genesisRoot } from '../../../chain/consensus/genesis.ts';
import type { Effect } from '../../../chain/core/events.ts';
import { createLightCore, type LightCore } from '../../../chain/core/light/node.ts';
import { isSignedBy } from '../../../chain/core/light/scope.ts';
import { decode, encode, transactionIdHex } from '../../../chain/protocol/codec.ts';
import { FollowAnswer, FollowRequest } from '../../../chain/protocol/follow-wire.ts';
import { proveState, verifyBranch } from '../../../chain/protocol/proof.ts';
import { State } from '../../../chain/protocol/state.ts';
import { loadVerifier } from '../../../platform/crypto/ed25519.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { createFixture, type Fixture } from '../../api/testing/access.ts';
import { SILENT } from '../../host/testing/node.ts';
import { newsOf, viewOf } from '../../roles/member/market-events.ts';
import { genesisAnchorOf } from '../chain/restore.ts';
import { createLightServer } from './light-server.ts';
import { followPacked, PACKED_FOLLOW } from './packed-follow.ts';
import { createLightStore, loadHeaders } from './store.ts';
import { verifyHeaders } from './verify.ts';

const MEMBER = 2;
/** Index of the member's account among the parts of a state. */
const ACCOUNT_PART = 8;
type Lie = (answer: FollowAnswer) => void;

let fixture: Fixture;
beforeAll(async () => {
  fixture = await createFixture(11);
  await fixture.run(120_000);
});

function openLight(headers: LightCoreHeaders = { headers: [], finalHeight: 0 }): LightCore {
  const { document, members } = fixture.community;
  const { genesis } = document;
  const beginning = genesisAnchorOf(document);
  return createLightCore({
    rules: { genesis, genesisRoot: genesisRoot(genesis), verifier: loadVerifier().verifier },
    genesis: beginning.block,
    genesisState: beginning.state,
    members: { members: genesis.members, root: State.fields.members.hashTreeRoot(genesis.members) },
    ...headers,
    accountKey: members[MEMBER]!.account.publicKey,
    rng: createRng(1n),
  });
}
type LightCoreHeaders = Pick<Parameters<typeof createLightCore>[0], 'headers' | 'finalHeight'>;

interface Course {
  light: LightCore;
  effects: Effect[];
  penalties: { peer: string; points: number; reason: string }[];
}

/** Syncs a light node from the named full nodes until it has no more requests. */
async function follow(light: LightCore, peers: Record<string, Lie | null>, rounds = 12): Promise<Course> {
  const { core, access, simulation, community } = fixture;
  const desk = createLightServer({ core, store: access.store, log: SILENT, submit: access.submit });
  const course: Course = { light, effects: [], penalties: [] };
  const wallMs = community.document.genesis.timeMs + simulation.nowMs();
  let monoMs = 0;
  const step = (event: Parameters<LightCore['step']>[0]): Effect[] => {
    monoMs += 1000;
    const effects = light.step(event, { wallMs, monoMs });
    course.effects.push(...effects);
    for (const effect of effects) if (effect.type === 'penalise') course.penalties.push(effect);
    return effects;
  };
  let open = Object.keys(peers).flatMap((peer) => step({ type: 'peerUp', peer }));
  for (let round = 0; round < rounds; round++) {
    const asked = open.find((effect) => effect.type === 'askFull');
    if (asked === undefined) {
      open = step({ type: 'wake' });
      continue;
    }
    const { peer, protocol, bytes, requestId } = asked;
    const answered = desk.answer({ protocol, from: peer, bytes });
    // Resolve requests that wait for the next block: this chain does not grow.
    desk.stop();
    const answer = await answered;
    const lie = peers[peer];
    const told = answer === null || !lie ? answer : changed(answer, lie);
    open = step({ type: 'answer', requestId, bytes: told });
    const banned = course.penalties.filter(({ points }) => points >= 100).map((entry) => entry.peer);
    if (banned.includes(peer)) open = [...open, ...step({ type: 'peerDown', peer })];
  }
  desk.stop();
  return course;
}

function changed(bytes: Uint8Array, lie: Lie): Uint8Array {
  // Decoded headers and receipts are shared, and must not be changed.
  const answer = structuredClone(decode(FollowAnswer, bytes)!);
  lie(answer);
  return encode(FollowAnswer, answer);
}

const ownIds = (light: LightCore, height: number) =>
  light.chain.block(light.chain.mainChainAt(height)!.idHex)!.transactions.map(transactionIdHex);

/** The member's view as plain data: functions compare by identity. */
function marketView(core: Parameters<typeof viewOf>[0]) {
  const { findCreditNanoEur, isNetted, ...view } = viewOf(core, MEMBER);
  return { ...view, credit: findCreditNanoEur(), isNetted: [0, 1, 100].map((step) => isNetted(step)) };
}

describe('a light node', () => {
  it("rebuilds the tree for a proof of its balance or the policy, which equals a full node's", async () => {
    const { light } = await follow(openLight(), { a: null });
    const tip = fixture.core.chain.tip();
    const { header } = tip.signed;
    const full = fixture.core.chain.execution(tip).state;
    const { state } = light.chain.execution(light.chain.tip());

    for (const place of [
      { subject: 'balance', index: MEMBER },
      { subject: 'policy', index: 0 },
    ]) {
      const proof = proveState(header, state.tree(), place);
      expect(proof).toEqual(proveState(header, full.tree(), place));
      expect(verifyBranch({ ...proof, root: tip.id })).toBe(true);
    }
    expect(state.root()).toEqual(full.root());
  });

  it("reaches a full node's tip, with the same market view for its member", async () => {
    const { light, penalties, effects } = await follow(openLight(), { a: null, b: null });
    const { core } = fixture;
    const tip = core.chain.tip();
    expect(penalties).toEqual([]);
    expect(light.chain.tip().idHex).toBe(tip.idHex);
    expect(light.chain.final().height).toBe(core.chain.final().height);
    expect(tip.height).toBeGreaterThan(20);
    expect(marketView(light)).toEqual(marketView(core));
    const full = core.chain.execution(tip).state;
    const { state } = light.chain.execution(light.chain.tip());
    expect(state.account(MEMBER)).toEqual(full.account(MEMBER));
    expect(state.reservedNanoEur(MEMBER)).toBe(full.reservedNanoEur(MEMBER));
    expect(() => state.account(0)).toThrowError(expect.objectContaining({ code: 'LIGHT_DISABLED' }));
    for (let height = 1; height <= tip.height; height++) {
      const { transactions } = core.chain.block(core.chain.mainChainAt(height)!.idHex)!;
      const own = transactions.filter(({ body }) => isSignedBy(body, MEMBER)).map(transactionIdHex);
      expect(ownIds(light, height)).toEqual(own);
    }
    const told = effects.flatMap((effect) =>
      effect.type === 'notify' && effect.notice.type === 'tip' ? [newsOf(effect.notice, MEMBER)] : [],
    );
    expect(told.flatMap(({ settled }) => settled).length).toBeGreaterThan(0);
  });

  it.each<[string, Lie, string]>([
    ['another balance', ({ state }) => void state[0]!.parts[ACCOUNT_PART]!.reverse(), 'PEER_PROOF'],
    [
      'a step that was never closed',
      ({ facts }) => void facts.at(-1)!.receipts.emptyRanges.push({ first: 1, end: 2 }),
      'PEER_PROOF',
    ],
    [
      'a transaction at another place',
      ({ facts }) => {
        for (const { own } of facts) for (const proven of own) proven.index++;
      },
      'PEER_PROOF',
    ],
    [
      'a transaction beyond any block',
      ({ facts }) => {
        for (const { own } of facts) for (const proven of own) proven.index += 2 ** 31;
      },
      'PEER_PROOF',
    ],
    [
      'a transaction twice',
      ({ facts }) => {
        for (const { own } of facts) own.push(...own);
      },
      'PEER_PROOF',
    ],
    [
      'a header that its author did not sign',
      ({ headers }) => void headers[0]!.signature.fill(7),
      'BLOCK_SIGNATURE',
    ],
    ['a header without work', ({ headers }) => void headers[0]!.header.nonce.fill(7), 'BLOCK_WORK'],
  ])('bans a peer that reports %s, and follows the others', async (_, lie, code) => {
    const { light, penalties } = await follow(openLight(), { a: lie, b: null, c: null });
    expect(penalties).toEqual([
      { type: 'penalise', peer: 'a', points: 100, code, reason: expect.stringMatching(code) },
    ]);
    expect(light.chain.tip().idHex).toBe(fixture.core.chain.tip().idHex);
  });

  it('bans a peer that omits a transaction that another proves', async () => {
    const withhold: Lie = ({ facts, again }) => {
      for (const block of facts) block.own = [];
      for (const block of again) block.own = [];
    };
    const { light, penalties } = await follow(openLight(), { a: withhold, b: null }, 24);
    expect(penalties[0]).toMatchObject({
      peer: 'a',
      points: 100,
      reason: expect.stringMatching('PEER_WITHHELD'),
    });
    expect(penalties.every(({ peer }) => peer === 'a')).toBe(true);
    const { chain } = light;
    expect(chain.tip().idHex).toBe(fixture.core.chain.tip().idHex);
  });

  it('is not sent a tip or a state that it already has', async () => {
    const { effects } = await follow(openLight(), { a: null });
    const { bytes } = effects.findLast((effect) => effect.type === 'askFull')!;
    const { core, access } = fixture;
    const server = createLightServer({ core, store: access.store, log: SILENT, submit: access.submit });
    const onAnswer = vi.fn();

    vi.useFakeTimers();
    try {
      void server.answer({ protocol: 'follow', from: 'light', bytes }).then(onAnswer);
      server.onTip();
      await vi.advanceTimersByTimeAsync(1000);
      expect(onAnswer).not.toHaveBeenCalled();

      await vi.advanceTimersByTimeAsync(20_000);
    } finally {
      vi.useRealTimers();
    }

    await expect.poll(() => onAnswer).toHaveBeenCalled();
    expect(decode(FollowAnswer, onAnswer.mock.calls[0]![0])).toMatchObject({ headers: [], state: [] });
  });

  it('is refused the state of an account that the full node does not know', async () => {
    const { core, access, community } = fixture;
    const server = createLightServer({ core, store: access.store, log: SILENT, submit: access.submit });
    const request = { ...FollowRequest.defaultValue(), locator: [core.chain.tip().id], wantsState: 1 };
    const ask = (account: number) =>
      server.answer({
        protocol: 'follow',
        from: 'light',
        bytes: encode(FollowRequest, { ...request, account }),
      });

    const count = community.members.length;
    expect(decode(FollowAnswer, await ask(count - 1)).state).toHaveLength(1);
    expect([await ask(count), await ask(2 ** 32 - 2)]).toEqual([null, null]);
  });

  it('shares one read of a block with those that ask at the same time, unless it finds nothing', async () => {
    const { effects } = await follow(openLight(), { a: null });
    const { bytes } = effects.find((effect) => effect.type === 'askFull')!;
    const { core, access } = fixture;
    const receipts = vi.fn(access.store.receipts);
    const askTogether = () => {
      const store = { ...access.store, receipts };
      const server = createLightServer({ core, store, log: SILENT, submit: access.submit });
      return Promise.all(['a', 'b'].map((from) => server.answer({ protocol: 'follow', from, bytes })));
    };

    const [first, second] = await askTogether();
    expect(second).toEqual(first);
    expect(receipts).toHaveBeenCalledTimes(decode(FollowAnswer, first).headers.length);

    receipts.mockResolvedValueOnce(null);
    expect(await askTogether()).toEqual([null, first]);
  });

  it('gets the same answers packed, and only the changes to a state that it has verified', async () => {
    const { core, access } = fixture;
    const server = createLightServer({ core, store: access.store, log: SILENT, submit: access.submit });
    server.onTip();

    const honest = await follow(openLight(), { a: null });
    const deceived = await follow(openLight(), { a: ({ state }) => void state[0]!.hashes[0]!.fill(7) });
    const { bytes } = honest.effects.findLast((effect) => effect.type === 'askFull')!;
    const tip = core.chain.tip();
    while (core.chain.tip() === tip) await fixture.run(500);

    const plain = await server.answer({ protocol: 'follow', from: 'light', bytes });
    const sizes: number[] = [];
    for (const { light } of [honest, deceived]) {
      const unpacked = await followPacked(light, bytes, async (packed) => {
        const answer = await server.answer({ protocol: PACKED_FOLLOW, from: 'light', bytes: packed });
        sizes.push(answer.length);
        return answer;
      });
      expect(unpacked).toEqual(plain);
    }

    expect(sizes[0]).toBeLessThan(plain.length / 2);
    expect(sizes[1]).toBeGreaterThan(sizes[0]);
    expect(honest.light.heldState(MEMBER + 1)).toBeNull();
  });

  it('stores its headers, verifies them, and resumes from them after a restart', async () => {
    const { light, effects } = await follow(openLight(), { a: null });
    const raw = createMemoryStore(new Map());
    const store = createLightStore(raw, { sequence: 0n, recent: light.facts });
    for (const effect of effects) if (effect.type === 'persist') await store.persist(effect.batch);
    const tip = light.chain.tip();
    const checked = await verifyHeaders({ core: light, store }, { to: tip.height, account: MEMBER });
    expect(checked).toMatchObject({ ok: true, checked: tip.height, hash: tip.idHex });
    const stored = await loadHeaders(raw);
    expect(stored.headers).toHaveLength(tip.height);
    const again = openLight(stored);
    expect(again.chain.tip().idHex).toBe(tip.idHex);
    expect(again.chain.final().height).toBe(light.chain.final().height);
    await follow(again, { a: null });
    expect(marketView(again)).toEqual(marketView(fixture.core));
  });
});
