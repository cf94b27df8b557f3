import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createVictim, rules, trunk } from '../../../chain/core/testing/victim.ts';
import { accountSigner, meterSigner, testVerifier } from '../../../chain/market/testing/helpers.ts';
import type { Violation } from '../../../chain/market/violation.ts';
import { decode, encode, kindOf } from '../../../chain/protocol/codec.ts';
import {
  intentTopic,
  SignedFrame,
  SignedIntent,
  signFrame,
  signIntent,
} from '../../../chain/protocol/negotiation-wire.ts';
import type { Transaction } from '../../../chain/protocol/types.ts';
import type { Intent } from '../../../home/agent/negotiation/messages.ts';
import { PRICING } from '../../../home/agent/pricing.ts';
import { NodeConfig } from '../../../inputs/config/node-config.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Network } from '../../../platform/p2p/interface.ts';
import { createLiveMember, type LiveMember, NEGOTIATION } from './live-member.ts';
import type { TipNotice } from './market-events.ts';
import { createSealedOrders, type SealedFile, type SealedOrders } from './sealed-orders.ts';

const OWN = 1;
const OTHER = 2;
const START_MS = rules.genesis.timeMs;
/** Blocks until the first step is decided, halfway through its order window. */
const BLOCKS = 7;

const configOf = (household: object | null, member: number | null = OWN) =>
  NodeConfig.parse({
    name: 'n01',
    roles: [],
    member,
    p2p: { port: 0 },
    rpc: { port: 0 },
    mining: {},
    feeds: {},
    log: {},
    household,
  });

interface Live {
  /** Requests get no response, instead of failing. */
  isSilent?: boolean;
  member: LiveMember;
  victim: ReturnType<typeof createVictim>;
  published: { topic: string; intent: Intent }[];
  requests: { peerId: string; addresses: readonly string[]; bytes: Uint8Array }[];
  submitted: Transaction[];
  reports: string[];
  penalties: number[];
  log: Record<'debug' | 'warn' | 'error', ReturnType<typeof vi.fn>>;
  /** If set, the member's next transactions are refused with this violation. */
  violation: Violation | null;
  tip(): TipNotice;
}

const made: LiveMember[] = [];
beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  for (const member of made.splice(0)) member.stop();
  vi.useRealTimers();
});

/** A member's node with a few blocks and no responding peers. */
function live(household: object | null = { seed: '1' }, sealed?: SealedOrders): Live {
  const victim = createVictim();
  const log = { debug: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const network = {
    peerId: 'own',
    addresses: () => ['/ip4/192.0.2.1/tcp/4001/p2p/own'],
    async publish(topic: string, bytes: Uint8Array) {
      world.published.push({ topic, intent: decode(SignedIntent, bytes)!.body });
    },
    subscribe() {},
    report: (_id: string, _from: string, verdict: string) => void world.reports.push(verdict),
    penalise: (_peer: string, points: number) => void world.penalties.push(points),
    async request(
      peerId: string,
      protocol: string,
      bytes: Uint8Array,
      { addresses = [] as readonly string[] },
    ) {
      expect(protocol).toBe(NEGOTIATION.name);
      world.requests.push({ peerId, addresses, bytes });
      if (world.isSilent) await new Promise(() => {});
      throw new Error('nobody there');
    },
  } as unknown as Network;
  const member = createLiveMember({
    config: configOf(household),
    keys: { account: accountSigner(OWN), meter: meterSigner(OWN), oracle: null },
    verifier: testVerifier,
    file: { load: () => null, save: () => {} },
    sealed,
    core: victim.core,
    network: () => network,
    async submit(transaction) {
      world.submitted.push(transaction);
      return { violation: world.violation };
    },
    nowMs: Date.now,
    log: log as unknown as Logger,
    metering: null,
    observations: null,
  });
  const world: Live = {
    member,
    victim,
    log,
    violation: null,
    published: [],
    requests: [],
    submitted: [],
    reports: [],
    penalties: [],
    tip: () => victim.notices().findLast((notice) => notice.type === 'tip')! as TipNotice,
  };
  made.push(member);
  return world;
}

/** Grows the chain until the first step is decided, and notifies the member. */
async function decided(world: Live): Promise<Live> {
  world.victim.grow(BLOCKS);
  vi.setSystemTime(START_MS + BLOCKS * 2000);
  world.member.onTip(world.tip());
  await vi.advanceTimersByTimeAsync(1);
  return world;
}

function intentFrom(account: number, side: number): Uint8Array {
  const text = (words: string) => new TextEncoder().encode(words);
  return encode(
    SignedIntent,
    signIntent(rules.genesisRoot, accountSigner(account), {
      account,
      step: 0,
      side,
      minWh: 10,
      maxWh: 100_000,
      expiryMs: START_MS + 100_000,
      peerId: text('other'),
      addresses: [text('/ip4/192.0.2.2/tcp/4001/p2p/other')],
    }),
  );
}

const hear = (world: Live, bytes: Uint8Array) =>
  world.member.onIntent({ topic: intentTopic(0), messageId: 'm', from: 'peer', bytes });

describe('a member in the daemon', () => {
  it('publishes an intent first, and sends the remainder to the auction at the deadline', async () => {
    const world = await decided(live());
    expect(world.published).toMatchObject([{ topic: intentTopic(0), intent: { account: OWN, step: 0 } }]);
    expect(world.submitted).toEqual([]);
    await vi.advanceTimersByTimeAsync(10_000);
    expect(world.submitted.map(({ body }) => kindOf(body))).toEqual(['order']);
    expect(world.member.services.agent!.negotiations().at(-1)).toMatchObject({ kind: 'end' });
    expect(vi.getTimerCount()).toBe(0);
  });

  it('has the prices of its first tip before that tip, and does nothing when asked for them', async () => {
    const [asked, unasked] = [live(), live()];
    const listPrices = ({ member }) => [0, 1, 5, 20].map((step) => member.services.agent.prices(step));
    for (const world of [asked, unasked]) world.victim.grow(BLOCKS);
    vi.setSystemTime(START_MS + BLOCKS * 2000);

    const early = listPrices(asked);
    expect(early).not.toContain(null);
    expect(asked.member.services.tick()).toEqual([]);
    expect(asked.member.services.nextTickMs()).toBeNull();
    expect([asked.published, asked.submitted, asked.member.services.agent.decisions()]).toEqual([[], [], []]);

    for (const world of [asked, unasked]) world.member.onTip(world.tip());
    await vi.advanceTimersByTimeAsync(10_000);
    expect(listPrices(unasked)).toEqual(early);
    expect(asked.submitted).toHaveLength(1);
    expect(asked.submitted).toEqual(unasked.submitted);
  });

  it('contacts members whose intents it receives, and skips unreachable ones', async () => {
    const world = await decided(live());
    hear(world, intentFrom(OTHER, 1 - world.published[0]!.intent.side));
    expect(world.reports).toEqual(['accept']);
    await vi.advanceTimersByTimeAsync(10_000);
    expect(world.requests).toMatchObject([
      { peerId: 'other', addresses: ['/ip4/192.0.2.2/tcp/4001/p2p/other'] },
    ]);
    expect(decode(SignedFrame, world.requests[0]!.bytes)!.body).toMatchObject({ from: OWN, to: OTHER });
    const lapsed = world.member.services.agent!.negotiations().filter(({ kind }) => kind === 'lapsed');
    expect(lapsed).toMatchObject([
      { account: OTHER, reason: 'refused or unreachable: the partner did not read the offer' },
    ]);
    expect(world.submitted.map(({ body }) => kindOf(body))).toEqual(['order']);
  });

  it('orders only when its last offer has been answered or has lapsed', async () => {
    const world = await decided(live());
    world.isSilent = true;
    const { side, expiryMs } = world.published[0]!.intent;
    await vi.advanceTimersByTimeAsync(expiryMs - 1000 - Date.now());
    hear(world, intentFrom(OTHER, 1 - side));
    await vi.advanceTimersByTimeAsync(1300);
    expect([world.requests.length, world.submitted.length]).toEqual([1, 0]);
    await vi.advanceTimersByTimeAsync(2000);
    expect(world.submitted.map(({ body }) => kindOf(body))).toEqual(['order']);
  });

  it('reports a gossip verdict for each intent', async () => {
    const world = await decided(live());
    hear(world, new Uint8Array(3));
    hear(world, intentFrom(99, 0));
    expect(world.reports).toEqual(['reject', 'ignore']);
  });

  it('penalises nobody for a key or neighbourhood that it cannot know yet', async () => {
    const world = await decided(live());
    const newKey = accountSigner(9);
    const { body } = decode(SignedIntent, intentFrom(OTHER, 0));
    const intent = encode(SignedIntent, signIntent(rules.genesisRoot, newKey, body));
    const refusal = {
      ...SignedFrame.defaultValue().body,
      from: OTHER,
      to: OWN,
      opener: OWN,
      round: 2,
      type: 3,
    };
    const frame = (change) =>
      encode(
        SignedFrame,
        signFrame(rules.genesisRoot, newKey, { ...refusal, priceMicroEurPerKwh: 0, ...change }),
      );
    const sendAll = () => {
      hear(world, intent);
      world.member.onIntent({
        topic: intentTopic(5),
        messageId: 'm',
        from: 'peer',
        bytes: intentFrom(OTHER, 0),
      });
      world.member.onFrame('peer', frame({}));
    };

    sendAll();
    expect([world.reports.splice(0), world.penalties.splice(0)]).toEqual([['reject', 'reject'], [20]]);

    world.victim.meet('seed', trunk[39].node);
    sendAll();
    expect([world.reports.splice(0), world.penalties]).toEqual([['ignore', 'ignore'], []]);

    hear(world, intentFrom(OTHER, 2));
    world.member.onFrame('peer', frame({ round: 9 }));
    expect([world.reports, world.penalties]).toEqual([['reject'], [20]]);
  });

  it('answers an accepted frame, refuses one that it has no room for, and penalises a forged one', async () => {
    const world = await decided(live());
    const isBid = world.published[0]!.intent.side === 0;
    const [seller, buyer] = isBid ? [OTHER, OWN] : [OWN, OTHER];
    const frame = (change: object, signer = accountSigner(OTHER)) =>
      encode(
        SignedFrame,
        signFrame(rules.genesisRoot, signer, {
          from: OTHER,
          to: OWN,
          step: 0,
          opener: OTHER,
          number: 0,
          round: 1,
          type: 0,
          seller,
          buyer,
          energyWh: 50,
          priceMicroEurPerKwh: 1,
          expiryHeight: BLOCKS + 4,
          sequence: 0,
          reason: 0,
          contractSignature: new Uint8Array(64),
          ...change,
        }),
      );
    expect(world.member.onFrame('peer', frame({}))).toEqual(new Uint8Array());
    // A frame for a step that is not being negotiated.
    expect(world.member.onFrame('peer', frame({ step: 9 }))).toBeNull();
    expect(world.penalties).toEqual([]);
    expect(world.member.onFrame('peer', frame({}, accountSigner(3)))).toBeNull();
    expect(world.member.onFrame('peer', frame({ to: 3 }))).toBeNull();
    expect(world.penalties).toEqual([20, 20]);
    await vi.advanceTimersByTimeAsync(1);
    expect(world.requests).toMatchObject([{ peerId: 'peer' }]);
  });

  it('survives an agent failure: the meter reports, and trading resumes in the next step', async () => {
    const world = live({ seed: '1', negotiation: 'off' });
    const limit = vi.spyOn(PRICING['zero-intelligence'], 'limit');
    limit.mockImplementationOnce(() => {
      throw new Error('no price');
    });
    await decided(world);
    expect(limit).toHaveBeenCalledTimes(1);
    expect(world.submitted).toEqual([]);
    const error = expect.objectContaining({ code: 'AGENT_FAILED', cause: new Error('no price') });
    expect(world.log.error.mock.calls).toEqual([
      [{ code: 'AGENT_FAILED', remedy: expect.any(String), err: error, bug: true }, 'the agent failed'],
    ]);
    expect(world.member.shown.agentFailures()).toBe(1);
    expect(vi.getTimerCount()).toBe(0);
    world.victim.grow(2 * BLOCKS);
    vi.setSystemTime(START_MS + 2 * BLOCKS * 2000);
    world.member.onTip(world.tip());
    await vi.advanceTimersByTimeAsync(1);
    const kinds = world.submitted.map(({ body }) => `${kindOf(body)} ${body.step}`);
    expect(kinds).toEqual(expect.arrayContaining(['order 1']));
    expect(world.log.error).toHaveBeenCalledTimes(1);
    limit.mockRestore();
  });

  it('seals its order, unless it could not be revealed with the others or was not saved', async () => {
    const traded = async (save: SealedFile['save'], change: Partial<SealedOrders> = {}) => {
      const file = { load: () => [], save };
      const sealed = createSealedOrders({ genesis: rules.genesis, file, salt: (n) => new Uint8Array(n) });
      const world = await decided(live({ seed: '1', negotiation: 'off' }, { ...sealed, ...change }));
      return { ...world, kinds: world.submitted.map(({ body }) => kindOf(body)) };
    };
    expect((await traded(() => {})).kinds).toEqual(['sealedOrder']);
    const order = { energyWh: 1, limitMicroEurPerKwh: 1 };
    const both = [0, 1].map((side) => ({ sequence: side + 1, order: { side, ...order } }));
    const hopeless = await traded(() => {}, { committed: () => both });
    expect(hopeless.kinds).toEqual([]);
    const violation = expect.objectContaining({ code: 'ORDER_BOTH_SIDES' });
    expect(hopeless.log.warn.mock.calls).toEqual([[{ violation, step: 0 }, 'own transaction refused']]);
    const full = await traded(() => {
      throw new Error('ENOSPC');
    });
    expect([full.kinds, full.member.shown.agentFailures()]).toEqual([[], 1]);
    expect(full.log.error.mock.calls[0]![0]).toMatchObject({ code: 'SEALED_NOT_KEPT' });
  });

  it('logs its refused transactions, at a lower level if the chain already had them', async () => {
    for (const [code, level] of [
      ['TX_DUPLICATE', 'debug'],
      ['ORDER_CREDIT', 'warn'],
    ] as const) {
      const world = await decided(live());
      world.violation = { code, message: 'no' };
      await vi.advanceTimersByTimeAsync(10_000);
      const told = { violation: world.violation, step: 0 };
      expect(world.log[level]).toHaveBeenCalledWith(told, 'own transaction refused');
    }
  });

  it('does nothing once it is stopped', async () => {
    const world = await decided(live());
    world.member.stop();
    expect(vi.getTimerCount()).toBe(0);
    world.member.onTip(world.tip());
    await vi.advanceTimersByTimeAsync(10_000);
    expect(world.submitted).toEqual([]);
  });

  it('forwards intents, but does not trade, without a household', async () => {
    const world = await decided(live(null));
    expect(world.member.services.agent).toBeNull();
    hear(world, intentFrom(OTHER, 0));
    expect(world.reports).toEqual(['accept']);
    expect(world.member.onFrame('peer', new Uint8Array(5))).toBeNull();
    expect(world.penalties).toEqual([]);
    await vi.advanceTimersByTimeAsync(10_000);
    expect([world.submitted, world.published]).toEqual([[], []]);
  });

  it('orders immediately when negotiation is off', async () => {
    const world = await decided(live({ seed: '1', negotiation: 'off' }));
    expect(world.published).toEqual([]);
    expect(world.submitted.map(({ body }) => kindOf(body))).toEqual(['order']);
  });

  it('fails to start with an invalid strategy file', () => {
    expect(() => live({ seed: '1', strategyFile: '/nowhere.mjs' })).toThrow(
      expect.objectContaining({ code: 'STRATEGY_FILE' }),
    );
  });
});

it('rebuilds the agent when the equipment changes, and only then', () => {
  const { member, victim } = live();
  const { state } = victim.core.chain.execution(victim.core.chain.tip());
  const registered = state.member(OWN);
  const { agent } = member.services;
  const seen = vi.spyOn(state, 'member').mockReturnValue({ ...registered, creditLimitNanoEur: 1n });
  expect(member.services.agent).toBe(agent);
  seen.mockReturnValue({ ...registered, batteryWh: registered.batteryWh + 5000 });
  expect([null, agent]).not.toContain(member.services.agent);
  seen.mockRestore();
});

it('logs a bug in a tick once, and ticks again after the next tip', async () => {
  const world = await decided(live());
  const tick = vi.spyOn(world.member.services, 'tick').mockImplementationOnce(() => {
    throw new TypeError('planted');
  });
  await vi.advanceTimersToNextTimerAsync();
  expect([tick.mock.calls.length, vi.getTimerCount()]).toEqual([1, 0]);
  expect(world.log.error.mock.calls).toMatchObject([[{ bug: true }, 'a listener failed']]);

  world.member.onTip(world.tip());
  await vi.advanceTimersByTimeAsync(10_000);
  expect(world.submitted.map(({ body }) => kindOf(body))).toEqual(['order']);
});
