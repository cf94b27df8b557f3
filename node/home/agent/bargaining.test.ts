import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ASK, BID } from '../../chain/market/clearing/interface.ts';
import { createTestGenesis } from '../../chain/market/testing/helpers.ts';
import { orderWindow } from '../../chain/market/windows.ts';
import { MAX_ZONES } from '../../chain/protocol/types.ts';
import { createRng } from '../../platform/util/rng.ts';
import {
  type Bargaining,
  type BargainingOptions,
  contractBody,
  contractTermsOf,
  createBargaining,
  type Mandate,
} from './bargaining.ts';
import type { AgentEffect, ChainNews } from './interface.ts';
import type { NegotiationStrategy, Partner } from './negotiation/interface.ts';
import type { Intent } from './negotiation/messages.ts';
import { scripted } from './negotiation/testing/options.ts';
import { fakeSigner } from './negotiation/testing/signer.ts';
import { QUIET, viewAt } from './testing/view.ts';

const STEP = 7;
const START_MS = 1_000_000;
const END_MS = START_MS + 10_000;
const TERMS = {
  ...{ step: STEP, seller: 1, sellerSequence: 2, buyer: 3, buyerSequence: 4 },
  ...{ energyWh: 500, priceMicroEurPerKwh: -7, expiryHeight: 99 },
};
/** Between the aggregator's buying and selling prices at a wholesale price of 115 000. */
const PRICE = 115_000;

function bargainingOf(account: number, change: Partial<BargainingOptions> = {}): Bargaining {
  return createBargaining({
    genesis: createTestGenesis(),
    account,
    neighbourhood: 0,
    strategy: scripted(undefined, PRICE),
    signer: fakeSigner(account),
    neighbourhoodOf: (other) => (other < 12 ? 0 : null),
    rng: createRng(BigInt(account)),
    restartedMs: null,
    ...change,
  });
}

function mandateOf(side: typeof ASK | typeof BID, change: Partial<Mandate> = {}): Mandate {
  const limitMicroEurPerKwh = side === ASK ? 100_000 : 130_000;
  return {
    step: STEP,
    side,
    energyWh: 1000,
    limitMicroEurPerKwh,
    startMs: START_MS,
    endMs: END_MS,
    ...change,
  };
}

function intentOf(account: number, change: Partial<Intent> = {}): Intent {
  return { account, step: STEP, side: ASK, minWh: 10, maxWh: 600, expiryMs: END_MS, ...change };
}

const tickAt = (nowMs: number) => ({ type: 'tick', nowMs }) as const;
const hear = (bargaining: Bargaining, intent: Intent, nowMs = START_MS) =>
  bargaining.step({ type: 'intent', nowMs, intent }, viewAt(START_MS));
const tip = (bargaining: Bargaining, nowMs: number, news: Partial<ChainNews> = {}, height = 10) =>
  bargaining.step(
    { type: 'tip', nowMs, view: viewAt(nowMs, { height }), news: { ...QUIET, ...news } },
    viewAt(nowMs, { height }),
  );

/** Ticks until something is sent, or the negotiation is over. */
function untilSent(bargaining: Bargaining, fromMs = START_MS): Extract<AgentEffect, { type: 'send' }> | null {
  for (let nowMs = fromMs; nowMs < END_MS; nowMs += 200) {
    const effects = bargaining.step(tickAt(nowMs), viewAt(START_MS));
    const sent = effects.find((effect) => effect.type === 'send');
    if (sent !== undefined) return sent;
  }
  return null;
}

const reasons = (bargaining: Bargaining, kind: string) =>
  bargaining.decisions().flatMap((decision) => (decision.kind === kind ? [decision.reason] : []));

/** Chooses no partner, and records the candidates. */
function curiousStrategy(): { seen: Partner[]; strategy: NegotiationStrategy } {
  const seen: Partner[] = [];
  const strategy: NegotiationStrategy = {
    ...scripted(),
    choosePartners(_view, partners) {
      seen.push(...partners);
      return [];
    },
  };
  return { seen, strategy };
}

describe('a contract', () => {
  it('keeps its energy and sequence when a negotiation is reopened', () => {
    const seller = bargainingOf(1);
    const signed = [{ terms: { ...TERMS, sellerSequence: 0 }, sequence: 0, included: false }];
    seller.open(mandateOf(ASK, { signed }), viewAt(START_MS));
    hear(seller, intentOf(2, { side: BID }));

    expect(untilSent(seller)?.message).toMatchObject({ type: 'propose', energyWh: 500, sequence: 1 });
  });

  it('is the transaction that both parties sign, and can be read back', () => {
    const body = contractBody(TERMS);
    expect(body).toMatchObject({ step: STEP, account: 1, sequence: 2 });
    expect(contractTermsOf(body)).toEqual(TERMS);
  });

  it('is concluded between two members: one intent, a proposal, an accept, both signatures', () => {
    const [seller, buyer] = [bargainingOf(1), bargainingOf(2, { strategy: scripted(undefined, PRICE) })];
    seller.open(mandateOf(ASK), viewAt(START_MS));
    buyer.open(mandateOf(BID, { energyWh: 400 }), viewAt(START_MS));
    const [intent] = buyer.step(tickAt(START_MS), viewAt(START_MS));
    expect(intent).toMatchObject({ type: 'intent', intent: { account: 2, side: BID, maxWh: 400 } });
    hear(seller, (intent as { intent: Intent }).intent);
    const proposal = untilSent(seller)!;
    expect(proposal).toMatchObject({ to: 2, message: { type: 'propose', energyWh: 400 } });
    expect([seller.listSigned(STEP), seller.hasOpenOffer(STEP)]).toEqual([[], true]);

    const nowMs = START_MS + 2000;
    const [answer] = buyer.step(
      { type: 'message', nowMs, from: 1, message: proposal.message },
      viewAt(nowMs),
    );
    expect(answer).toMatchObject({ type: 'send', to: 1, message: { type: 'accept' } });
    const { message } = answer as Extract<AgentEffect, { type: 'send' }>;
    const [contract] = seller.step({ type: 'message', nowMs, from: 2, message }, viewAt(nowMs));
    const { body, signatures } = contract as Extract<AgentEffect, { type: 'contract' }>;
    const terms = contractTermsOf(body);
    expect(terms).toMatchObject({
      step: STEP,
      seller: 1,
      buyer: 2,
      energyWh: 400,
      priceMicroEurPerKwh: PRICE,
    });
    expect(fakeSigner(0).verify(terms, 1, signatures[0])).toBe(true);
    expect(fakeSigner(0).verify(terms, 2, signatures[1])).toBe(true);

    for (const party of [seller, buyer]) {
      expect(party.contractedWh(STEP)).toBe(400);
      expect(party.listSigned(STEP)).toMatchObject([{ terms, included: false }]);
      expect(party.hasOpenOffer(STEP)).toBe(false);
      tip(party, nowMs, { included: [terms] });
      expect(reasons(party, 'included')).toEqual(['on the chain']);
      tip(party, nowMs, { excluded: [terms] });
      expect(reasons(party, 'excluded')).toHaveLength(1);
      expect(party.contractedWh(STEP)).toBe(400);
    }
    // No number of blocks voids it, only the end of the order window.
    tip(seller, nowMs, {}, 100_000);
    expect([seller.contractedWh(STEP), reasons(seller, 'void')]).toEqual([400, []]);
    seller.closeBefore(STEP + 1);
    expect(reasons(seller, 'void')).toEqual(['not on the chain when the order window closed: void']);
    tip(buyer, nowMs, { included: [terms] });
    buyer.closeBefore(STEP + 1);
    expect(reasons(buyer, 'void')).toEqual([]);
  });
});

describe('failures', () => {
  it('a partner that never answers delays the next one by one and a half seconds', () => {
    const buyer = bargainingOf(2);
    buyer.open(mandateOf(BID), viewAt(START_MS));
    for (const account of [1, 3]) hear(buyer, intentOf(account));
    const first = untilSent(buyer)!;
    const second = untilSent(buyer, START_MS + 2000)!;
    expect([first.to, second.to].sort()).toEqual([1, 3]);
    expect(reasons(buyer, 'lapsed')).toEqual(['no response within 1500 ms']);
  });

  it('a partner that cannot be reached is left out at once', () => {
    const buyer = bargainingOf(2);
    buyer.open(mandateOf(BID), viewAt(START_MS));
    hear(buyer, intentOf(1));
    const { to } = untilSent(buyer)!;
    const nowMs = START_MS + 2000;
    buyer.step({ type: 'failed', nowMs, step: STEP, account: to }, viewAt(nowMs));
    expect(reasons(buyer, 'lapsed')).toEqual(['refused or unreachable: the partner did not read the offer']);
    expect(untilSent(buyer, nowMs)).toBeNull();
  });

  it('a strategy that throws is logged, and nothing is sent', () => {
    const broken: NegotiationStrategy = {
      ...scripted(),
      name: 'broken',
      firstOffer() {
        throw new Error('no idea');
      },
    };
    const buyer = bargainingOf(2, { strategy: broken });
    buyer.open(mandateOf(BID), viewAt(START_MS));
    hear(buyer, intentOf(1));
    expect(untilSent(buyer)).toBeNull();
    expect(reasons(buyer, 'fault')).toEqual(['broken: threw no idea']);
  });

  it('a clock that is set back', () => {
    const buyer = bargainingOf(2);
    buyer.open(mandateOf(BID), viewAt(START_MS));
    buyer.step(tickAt(START_MS + 5000), viewAt(START_MS));
    const dueMs = buyer.nextTickMs();
    expect(dueMs).toBeGreaterThan(START_MS + 5000);
    expect(() => buyer.step(tickAt(START_MS - 5000), viewAt(START_MS))).not.toThrow();
    expect(buyer.nextTickMs()).toBe(dueMs);
  });

  it('a clock that was hours ahead, which leaves later steps their whole time', () => {
    const seller = bargainingOf(1);
    seller.step(tickAt(START_MS + 7_200_000), viewAt(START_MS));
    seller.step(tickAt(START_MS), viewAt(START_MS));

    seller.open(mandateOf(ASK), viewAt(START_MS));
    hear(seller, intentOf(2, { side: BID }));
    expect(untilSent(seller)).toMatchObject({ to: 2, message: { type: 'propose' } });
  });

  it.each([
    ['opens after 3 s', 6000, 7500],
    ['never opens', null, 11_500],
  ])('a connection that %s: the time to respond starts then, or at the end', (_case, openAtMs, lapseAtMs) => {
    const seller = bargainingOf(1);
    const stepAt = (ms: number, event: object) =>
      seller.step({ ...event, nowMs: START_MS + ms }, viewAt(START_MS));
    const dialling = { type: 'dialling', step: STEP, account: 2 };
    seller.open(mandateOf(ASK), viewAt(START_MS));
    hear(seller, intentOf(2, { side: BID }));
    expect(stepAt(3000, { type: 'tick' })).toContainEqual(expect.objectContaining({ type: 'send', to: 2 }));

    stepAt(3000, { ...dialling, waitMs: 10_000 });
    stepAt(5000, { type: 'tick' });
    if (openAtMs !== null) stepAt(openAtMs, { ...dialling, waitMs: 0 });

    stepAt(lapseAtMs - 1, { type: 'tick' });
    expect(seller.hasOpenOffer(STEP)).toBe(true);
    stepAt(lapseAtMs, { type: 'tick' });
    expect(reasons(seller, 'lapsed')).toEqual(['no response within 1500 ms']);
  });

  it('a member that has just restarted proposes nothing for the steps that were open', () => {
    const { fromMs } = orderWindow(createTestGenesis(), STEP);
    const buyer = bargainingOf(2, { restartedMs: fromMs });
    buyer.open(mandateOf(BID), viewAt(START_MS));
    hear(buyer, intentOf(1));
    expect(untilSent(buyer)).toBeNull();
    const awake = bargainingOf(2, { restartedMs: fromMs - 1 });
    awake.open(mandateOf(BID), viewAt(START_MS));
    hear(awake, intentOf(1));
    expect(untilSent(awake)).not.toBeNull();
  });

  it('a member that restarted with a clock far ahead proposes once it is corrected', () => {
    const buyer = bargainingOf(2, { restartedMs: START_MS + 86_400_000 });
    buyer.open(mandateOf(BID), viewAt(START_MS));
    hear(buyer, intentOf(1));
    expect(untilSent(buyer)).not.toBeNull();
  });
});

describe('messages received before the negotiation opens', () => {
  it('are processed when the negotiation opens', () => {
    const buyer = bargainingOf(2);
    expect(buyer.hasRoomFor(STEP, 'intent')).toBe(true);
    expect(buyer.hasRoomFor(STEP, 'proposal')).toBe(false);
    expect(hear(buyer, intentOf(1), START_MS - 3000)).toEqual([]);
    buyer.open(mandateOf(BID), viewAt(START_MS));
    expect(untilSent(buyer)).toMatchObject({ to: 1, message: { type: 'propose' } });
  });

  it('are buffered for four steps, thirty per step, and not for past steps', () => {
    const buyer = bargainingOf(2);
    const hearOf = (step: number, count: number) => {
      for (let account = 20; account < 20 + count; account++) hear(buyer, intentOf(account, { step }));
    };
    hearOf(STEP, 29);
    expect(buyer.hasRoomFor(STEP, 'intent')).toBe(true);
    hearOf(STEP, 30);
    expect(buyer.hasRoomFor(STEP, 'intent')).toBe(false);
    for (const step of [STEP + 1, STEP + 2]) hearOf(step, 1);
    expect(buyer.hasRoomFor(STEP + 3, 'intent')).toBe(true);
    hearOf(STEP + 3, 1);
    expect(buyer.hasRoomFor(STEP + 4, 'intent')).toBe(false);
    buyer.closeBefore(STEP + 1);
    expect(buyer.hasRoomFor(STEP, 'intent')).toBe(false);
    expect(buyer.hasRoomFor(STEP + 4, 'intent')).toBe(true);
  });
});

describe('a step', () => {
  it('skips only ticks that have no effect, matching a run with empty tips', async () => {
    const moment = fc.record({ gapMs: fc.nat(400), action: fc.nat(24) });
    await fc.assert(
      fc.property(fc.array(moment, { minLength: 80, maxLength: 80 }), (moments) => {
        const play = (isTip: boolean) => {
          const buyer = bargainingOf(2);
          buyer.open(mandateOf(BID), viewAt(START_MS));
          let [nowMs, height] = [START_MS, 10];
          const effects = moments.map(({ gapMs, action }) => {
            nowMs += gapMs;
            if (action < 2) height++;
            else if (action < 6) hear(buyer, intentOf(action), nowMs);
            else if (action === 6) buyer.open(mandateOf(ASK, { step: STEP + 1 }), viewAt(nowMs));
            return isTip
              ? tip(buyer, nowMs, {}, height)
              : buyer.step(tickAt(nowMs), viewAt(nowMs, { height }));
          });
          return { effects, decisions: buyer.decisions() };
        };
        expect(play(false)).toEqual(play(true));
      }),
      { seed: 26, numRuns: 50 },
    );
  });

  it('requests ticks only for its deadlines', () => {
    const buyer = bargainingOf(2);
    expect(buyer.nextTickMs()).toBeNull();
    expect(buyer.listSigned(STEP)).toBeNull();
    buyer.open(mandateOf(BID), viewAt(START_MS));
    buyer.step(tickAt(START_MS), viewAt(START_MS));
    // The first tenth of a negotiation only gathers intents.
    expect(buyer.nextTickMs()).toBe(START_MS + (END_MS - START_MS) / 10);
    hear(buyer, intentOf(1));
    expect(buyer.nextTickMs()).toBe(START_MS + 200);
    buyer.step(tickAt(END_MS), viewAt(START_MS));
    expect(buyer.nextTickMs()).toBeNull();
    expect(reasons(buyer, 'end')).toEqual(['1000 of 1000 Wh go on to the auction']);
    buyer.closeBefore(STEP + 1);
    expect(buyer.listSigned(STEP)).toBeNull();
  });

  it('is opened once', () => {
    const buyer = bargainingOf(2);
    buyer.open(mandateOf(BID), viewAt(START_MS));
    buyer.open(mandateOf(BID, { energyWh: 5 }), viewAt(START_MS));
    expect(buyer.listSigned(STEP)).toEqual([]);
  });

  it('is negotiated in a neighbourhood that the genesis does not know, at the fee of both legs', () => {
    const { seen, strategy: curious } = curiousStrategy();
    const neighbourhoodOf = (other: number) => (other === 1 ? MAX_ZONES - 1 : 0);
    const buyer = bargainingOf(12, { neighbourhood: MAX_ZONES - 1, neighbourhoodOf, strategy: curious });
    buyer.open(mandateOf(BID), viewAt(START_MS));
    for (const account of [1, 3]) hear(buyer, intentOf(account));
    untilSent(buyer);
    const fees = new Map(seen.map((partner) => [partner.account, partner.feeMicroEurPerKwh]));
    expect(fees.get(1)).toBe(0);
    expect(fees.get(3)).toBe(2300);
  });

  it("gives the strategy each partner's on-chain reliability", () => {
    const { seen, strategy: curious } = curiousStrategy();
    const buyer = bargainingOf(2, { strategy: curious });
    const settled = (member: number, deliveredWh: number) => ({
      ...{ step: 0, flags: 0 },
      ...{ member, boughtWh: 0, soldWh: 100_000, importWh: 0, exportWh: deliveredWh },
    });
    tip(buyer, START_MS, { settled: [settled(1, 100_000), settled(3, 0)] });
    buyer.open(mandateOf(BID), viewAt(START_MS));
    for (const account of [1, 3]) hear(buyer, intentOf(account));
    untilSent(buyer);
    const reliability = new Map(seen.map((partner) => [partner.account, partner.reliabilityBps]));
    expect(reliability.get(1)!).toBeGreaterThan(9000);
    expect(reliability.get(3)!).toBeLessThan(1000);
  });
});
