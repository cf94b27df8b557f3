import { describe, expect, it } from 'vitest';
import type { NegotiationStrategy, NegotiatorOptions } from './interface.ts';
import type { AcceptMessage, ContractTerms, NegotiationMessage, OfferMessage } from './messages.ts';
import { contractTerms } from './messages.ts';
import {
  BUYER,
  drive,
  intentOf,
  optionsFor,
  proposalOf,
  reasonsOf,
  SELLER,
  STEP,
  scripted,
  sentOf,
  submittedOf,
} from './testing/options.ts';
import { fakeSignature } from './testing/signer.ts';

const seller = (overrides: Partial<NegotiatorOptions> = {}) => drive(optionsFor(SELLER, overrides));
const counterAt = (price: number, energyWh = 400): NegotiationStrategy =>
  scripted({ action: 'counter', energyWh, priceMicroEurPerKwh: price, reason: 'as told' });

/** The buyer's accept of an offer of the seller. */
function acceptOf(offer: OfferMessage, sequence = 5): AcceptMessage {
  const terms = contractTerms(offer, SELLER, sequence);
  const { step, opener, number, round } = offer;
  return { type: 'accept', step, opener, number, round, sequence, signature: fakeSignature(terms, BUYER) };
}

/** A seller whose proposal to the buyer is in flight. */
function proposing(overrides: Partial<NegotiatorOptions> = {}) {
  const driver = seller(overrides);
  driver.hear(intentOf(BUYER));
  const proposal = driver.untilSent() as OfferMessage;
  return { driver, proposal };
}

it.each([
  ['its terms conflict', { findConflict: () => 'no credit' }, 0, 0],
  ['its energy is withheld', {}, 401, 0],
  ['enough energy is left', {}, 400, 1],
])(
  'gives way to the owner when asked to sign or countersign, if %s',
  (_, options, withheldWh, signatures) => {
    const { driver, proposal } = proposing(options);
    driver.negotiator.withhold({ energyWh: withheldWh, reason: 'the owner has ordered' });
    expect(submittedOf(driver.receive(acceptOf(proposal)))).toHaveLength(signatures);

    const asked = seller({ ...options, strategy: scripted({ action: 'accept', reason: 'as told' }) });
    asked.negotiator.withhold({ energyWh: withheldWh, reason: 'the owner has ordered' });
    const sent = sentOf(asked.receive(proposalOf({ energyWh: 600 })));
    expect(sent.filter(({ message }) => message.type === 'accept')).toHaveLength(signatures);
  },
);

describe('intents', () => {
  it('announces side and energy once, without a price', () => {
    const { negotiator } = seller();
    expect(negotiator.decisions().map(({ kind }) => kind)).toEqual(['intent']);
    const again = negotiator.step({ type: 'tick', nowMs: 50, height: 10 });
    expect(again).toEqual([]);
    const first = drive(optionsFor(SELLER, { startMs: 100, endMs: 10_100 }));
    expect(first.tick(100).filter(({ type }) => type === 'publish')).toEqual([
      {
        type: 'publish',
        intent: { account: SELLER, step: STEP, side: 1, minWh: 10, maxWh: 1_000, expiryMs: 10_100 },
      },
    ]);
  });

  it('sends nothing when the limit is out of reach, and logs why', () => {
    // The margin is 55 000, a quarter of it the slack.
    const reach = (limitMicroEurPerKwh: number, intents = []) => {
      const driver = seller({ limitMicroEurPerKwh, strategy: scripted(undefined, 250_000) });
      for (const intent of intents) driver.hear(intent);
      for (let i = 0; i < 10; i++) driver.tick();
      return driver.negotiator.decisions().map(({ kind }) => kind);
    };
    expect(reach(190_000 + 13_750)[0]).toBe('intent');
    expect(reach(190_000 + 13_751)).toEqual(['abstain']);

    // The buyer's demand raises the expected price while intents are gathered.
    expect(reach(190_000 + 13_751, [intentOf(BUYER, { maxWh: 5_000 })])).toEqual(['intent', 'propose']);
  });

  it('names the message budget if that keeps it from announcing', () => {
    const { reason } = seller({ messageBudget: 0 }).negotiator.decisions()[0];
    expect(reason).toBe('message budget of 0 exhausted: announces nothing');
  });

  it.each([
    ['another step', intentOf(BUYER, { step: STEP + 1 }), 'step 8 is not 7'],
    ['its own account', intentOf(SELLER), 'own account'],
    ['an unknown account', intentOf(10), 'p-0010 is not an active member'],
    ['expired', intentOf(BUYER, { expiryMs: 0 }), 'expired'],
    ['no side', intentOf(BUYER, { side: 2 }), 'malformed: side is neither bid nor ask'],
    ['no energy', intentOf(BUYER, { minWh: 0 }), 'malformed: smallest energy out of range'],
    ['energies crossed', intentOf(BUYER, { minWh: 601 }), 'malformed: largest energy out of range'],
    ['energy too large', intentOf(BUYER, { maxWh: 2 ** 32 }), 'malformed: largest energy out of range'],
    ['not a number', intentOf(BUYER, { maxWh: Number.NaN }), 'malformed: largest energy out of range'],
  ])('ignores an intent: %s', (_name, intent, reason) => {
    expect(reasonsOf(seller().hear(intent))).toEqual([`ignore: intent: ${reason}`]);
  });

  it('accepts one intent per account', () => {
    const driver = seller();
    expect(reasonsOf(driver.hear(intentOf(BUYER)))).toEqual([]);
    expect(reasonsOf(driver.hear(intentOf(BUYER, { maxWh: 900 })))).toEqual([
      'ignore: intent: duplicate intent from this account',
    ]);
  });
});

describe('a dialogue that ends in a contract', () => {
  it('proposes, countersigns an accept and submits with both signatures', () => {
    const { driver, proposal } = proposing();
    expect(proposal).toMatchObject({ type: 'propose', round: 1, energyWh: 600, expiryHeight: 0xffff_ffff });
    expect(driver.negotiator.freeWh()).toBe(400);
    expect(driver.negotiator.remainingWh()).toBe(1_000);
    const effects = driver.receive(acceptOf(proposal));
    const terms: ContractTerms = {
      step: STEP,
      seller: SELLER,
      sellerSequence: proposal.sequence,
      buyer: BUYER,
      buyerSequence: 5,
      energyWh: 600,
      priceMicroEurPerKwh: 190_000,
      expiryHeight: 0xffff_ffff,
    };
    expect(submittedOf(effects)).toEqual([
      {
        type: 'submit',
        terms,
        sellerSignature: fakeSignature(terms, SELLER),
        buyerSignature: fakeSignature(terms, BUYER),
      },
    ]);
    expect(driver.negotiator.remainingWh()).toBe(400);
  });

  it('accepts a proposal with its signature over the same terms', () => {
    const driver = seller();
    const proposal = proposalOf();
    const [sent] = sentOf(driver.receive(proposal));
    const accept = sent!.message as AcceptMessage;
    const terms = contractTerms(proposal, BUYER, accept.sequence);
    expect(sent!.to).toBe(BUYER);
    expect(accept).toMatchObject({ type: 'accept', opener: BUYER, number: 0, round: 1 });
    expect(accept.signature).toEqual(fakeSignature(terms, SELLER));
    expect(driver.negotiator.contracts()).toEqual([{ terms, sequence: accept.sequence, included: false }]);
    expect(driver.negotiator.freeWh()).toBe(600);
  });

  it('keeps the energy reserved when the block arrives, and logs it once', () => {
    const { driver, proposal } = proposing();
    driver.receive(acceptOf(proposal));
    const [{ terms } = { terms: null }] = driver.negotiator.contracts();
    const included = { type: 'included', nowMs: driver.nowMs, terms: terms! } as const;
    expect(reasonsOf(driver.event(included))).toEqual(['included: on the chain']);
    expect(driver.event(included)).toEqual([]);
    driver.height = 50;
    driver.tick();
    expect(driver.negotiator.remainingWh()).toBe(400);
  });

  it('goes through four rounds at most', () => {
    const driver = seller({ strategy: counterAt(200_000) });
    const second = sentOf(driver.receive(proposalOf()))[0]!.message as OfferMessage;
    expect(second).toMatchObject({ type: 'counter', round: 2, priceMicroEurPerKwh: 200_000 });
    const fourth = sentOf(
      driver.receive(proposalOf({ type: 'counter', round: 3, priceMicroEurPerKwh: 185_000 })),
    )[0]!.message;
    expect(fourth).toMatchObject({ type: 'counter', round: 4 });
    const opener = proposing({ strategy: counterAt(200_000) });
    const { opener: by, number } = opener.proposal;
    const reply = (round: number) =>
      opener.driver.receive(proposalOf({ type: 'counter', opener: by, number, round, energyWh: 300 }));
    expect(sentOf(reply(2))[0]!.message).toMatchObject({ type: 'counter', round: 3 });
    expect(sentOf(reply(4))[0]!.message).toMatchObject({ type: 'reject', round: 4, reason: 'rounds' });
    expect(opener.driver.negotiator.freeWh()).toBe(1_000);
  });

  it('counters with the remaining energy when only the price is acceptable', () => {
    const driver = seller();
    const [sent] = sentOf(driver.receive(proposalOf({ energyWh: 1_001 })));
    expect(sent!.message).toMatchObject({
      type: 'counter',
      energyWh: 1_000,
      priceMicroEurPerKwh: 180_000,
    });
    const exact = sentOf(seller().receive(proposalOf({ energyWh: 1_000 })));
    expect(exact[0]!.message.type).toBe('accept');
  });
});

describe('a failing dialogue', () => {
  it('times out without a response, and never asks that partner again', () => {
    const { driver } = proposing();
    expect(reasonsOf(driver.tick(999))).toEqual([]);
    expect(reasonsOf(driver.tick(1))[0]).toBe('lapsed: no response within 1000 ms');
    expect(driver.negotiator.freeWh()).toBe(1_000);
    const later = Array.from({ length: 80 }, () => sentOf(driver.tick())).flat();
    expect(later).toEqual([]);
  });

  it('honours a late accept while the energy is free, and declines it otherwise', () => {
    const free = proposing();
    free.driver.tick(1_000);
    expect(submittedOf(free.driver.receive(acceptOf(free.proposal)))).toHaveLength(1);

    const gone = proposing();
    gone.driver.tick(1_000);
    gone.driver.receive(proposalOf({ energyWh: 401 }));
    const effects = gone.driver.receive(acceptOf(gone.proposal));
    expect(submittedOf(effects)).toEqual([]);
    expect(sentOf(effects)[0]!.message).toMatchObject({ type: 'reject', reason: 'filled' });
  });

  it('countersigns after any number of blocks; once the negotiation is over, only an offer that is still open', () => {
    const at = (nowMs: number, phase: 'open' | 'lapsed') => {
      const { driver, proposal } = proposing();
      driver.height = 1_000;
      driver.tick(phase === 'open' ? 1 : 1_000);
      driver.nowMs = nowMs;
      return submittedOf(driver.receive(acceptOf(proposal))).length;
    };
    expect([at(9_999, 'lapsed'), at(10_000, 'lapsed'), at(10_000, 'open')]).toEqual([1, 0, 1]);
  });

  it('keeps the expiry height of a proposal in its counter-offer, and countersigns only below it', () => {
    const at = (height: number) => {
      const driver = seller();
      const counter = sentOf(driver.receive(proposalOf({ energyWh: 2_000 })))[0]!.message as OfferMessage;
      expect(counter).toMatchObject({ type: 'counter', expiryHeight: 13 });
      driver.height = height;
      driver.tick(1);
      return submittedOf(driver.receive(acceptOf(counter))).length;
    };
    expect(at(12)).toBe(1);
    expect(at(13)).toBe(0);
  });

  it('frees the energy when the stream breaks', () => {
    const { driver } = proposing();
    expect(reasonsOf(driver.event({ type: 'failed', nowMs: driver.nowMs, account: 3 }))).toEqual([]);
    const effects = driver.event({ type: 'failed', nowMs: driver.nowMs, account: BUYER });
    expect(reasonsOf(effects)).toEqual([
      'lapsed: refused or unreachable: the partner did not read the offer',
    ]);
    expect(driver.negotiator.freeWh()).toBe(1_000);
  });

  it("reserves what it signed until the partner's expiry height has passed, whatever the partner sends", () => {
    const driver = seller();
    const accept = sentOf(driver.receive(proposalOf()))[0]!.message;
    driver.receive({ ...accept, type: 'reject', reason: 'late' } as NegotiationMessage);
    driver.height = 13;
    driver.tick();
    expect(driver.negotiator.freeWh()).toBe(600);
    driver.height = 14;
    expect(reasonsOf(driver.tick())[0]).toMatch(/^void: not on the chain by height 13/);
    expect(driver.negotiator.freeWh()).toBe(1_000);
  });

  it('waits for the release depth where reorganisations are possible', () => {
    const driver = seller({ releaseDepth: 2 });
    driver.receive(proposalOf());
    driver.height = 15;
    driver.tick();
    expect(driver.negotiator.freeWh()).toBe(600);
    driver.height = 16;
    driver.tick();
    expect(driver.negotiator.freeWh()).toBe(1_000);
  });

  it('holds a contract that a reorganisation removed until its expiry', () => {
    const driver = seller();
    driver.receive(proposalOf());
    const { terms } = driver.negotiator.contracts()[0]!;
    driver.event({ type: 'included', nowMs: driver.nowMs, terms });
    const effects = driver.event({ type: 'excluded', nowMs: driver.nowMs, terms });
    expect(reasonsOf(effects)).toEqual(['excluded: a reorganisation removed the trade']);
    expect(driver.negotiator.freeWh()).toBe(600);
    driver.height = 14;
    driver.tick();
    expect(driver.negotiator.freeWh()).toBe(1_000);
  });

  it('lets the lower account lead when proposals cross', () => {
    const crossing = proposalOf({ energyWh: 300 });
    const low = proposing({ quantityWh: 600 });
    expect(sentOf(low.driver.receive(crossing))[0]!.message).toMatchObject({
      type: 'reject',
      reason: 'busy',
    });
    const high = drive(optionsFor(BUYER));
    high.hear(intentOf(SELLER));
    high.untilSent();
    const answer = sentOf(high.receive(proposalOf({ opener: SELLER, energyWh: 1_000 })));
    expect(answer[0]!.message.type).toBe('accept');
  });
});

describe('unexpected messages', () => {
  const cases: [string, NegotiationMessage, number, RegExp][] = [
    ['another step', proposalOf({ step: 8 }), BUYER, /step 8 is not 7/],
    ['in another name', proposalOf({ opener: 3 }), BUYER, /proposer is not the sender/],
    ['sides swapped', proposalOf({ seller: BUYER, buyer: SELLER }), BUYER, /parties or sides/],
    ['a third party', proposalOf({ buyer: 3 }), BUYER, /parties or sides/],
    ['from oneself', proposalOf({ opener: SELLER }), SELLER, /sent by this account/],
    [
      'unknown dialogue',
      proposalOf({ type: 'counter', round: 2, opener: SELLER }),
      BUYER,
      /unknown dialogue/,
    ],
    ['round 0', proposalOf({ round: 0 }), BUYER, /round is not in 1..4/],
    ['round 5', proposalOf({ type: 'counter', round: 5 }), BUYER, /round is not in 1..4/],
    ['proposal of round 2', proposalOf({ round: 2 }), BUYER, /only round 1 is a proposal/],
    ['no energy', proposalOf({ energyWh: 0 }), BUYER, /energy out of range/],
    ['oversized', proposalOf({ energyWh: 2 ** 32 }), BUYER, /energy out of range/],
    ['price too large', proposalOf({ priceMicroEurPerKwh: 2 ** 31 }), BUYER, /price out of range/],
    ['half a Wh', proposalOf({ energyWh: 0.5 }), BUYER, /energy out of range/],
    ['not a number', proposalOf({ priceMicroEurPerKwh: Number.NaN }), BUYER, /price out of range/],
    ['sequence', proposalOf({ sequence: 65_536 }), BUYER, /sequence out of range/],
    ['number', proposalOf({ number: 65_536 }), BUYER, /number out of range/],
    ['type', { ...proposalOf(), type: 'shout' } as unknown as NegotiationMessage, BUYER, /unknown type/],
  ];
  it.each(cases)('ignores %s without responding', (_name, message, from, reason) => {
    const driver = seller();
    const effects = driver.receive(message, from);
    expect(sentOf(effects)).toEqual([]);
    expect(reasonsOf(effects)).toEqual([expect.stringMatching(reason)]);
    expect(driver.negotiator.freeWh()).toBe(1_000);
  });

  it('ignores a replayed proposal and a replayed accept', () => {
    const driver = seller();
    driver.receive(proposalOf());
    expect(reasonsOf(driver.receive(proposalOf()))).toEqual(['ignore: propose: replayed proposal']);
    const own = proposing();
    const accept = acceptOf(own.proposal);
    own.driver.receive(accept);
    expect(reasonsOf(own.driver.receive(accept))).toEqual([
      'ignore: duplicate acceptance, or the dialogue is closed',
    ]);
    expect(own.driver.negotiator.remainingWh()).toBe(400);
  });

  it('stops waiting when the response is invalid', () => {
    const { driver, proposal } = proposing();
    const accept = acceptOf(proposal);
    const forged = { ...accept, signature: accept.signature.map((byte) => byte ^ 1) };
    expect(reasonsOf(driver.receive(forged))).toEqual([
      'ignore: invalid signature',
      'lapsed: the response does not match the dialogue',
    ]);
    expect(driver.negotiator.freeWh()).toBe(1_000);
    const wrongRound = proposing();
    const early = { ...acceptOf(wrongRound.proposal), round: 2 };
    expect(submittedOf(wrongRound.driver.receive(early))).toEqual([]);
    const short = proposing();
    const cut = { ...acceptOf(short.proposal), signature: new Uint8Array(63) };
    expect(reasonsOf(short.driver.receive(cut))[0]).toMatch(/malformed: signature is not 64 bytes/);
  });

  it('rejects an expiry that leaves no block', () => {
    const reasonAt = (expiryHeight: number) =>
      (sentOf(seller().receive(proposalOf({ expiryHeight })))[0]!.message as { reason?: string }).reason;
    expect(reasonAt(10)).toBe('expiry');
    expect(reasonAt(11)).toBeUndefined();
    expect(reasonAt(0xffff_ffff)).toBeUndefined();
  });

  it('rejects messages outside the negotiation window', () => {
    const driver = seller();
    driver.nowMs = 10_000;
    expect(sentOf(driver.receive(proposalOf()))[0]!.message).toMatchObject({ reason: 'closed' });
    const intime = seller();
    intime.nowMs = 9_999;
    expect(sentOf(intime.receive(proposalOf()))[0]!.message.type).toBe('accept');
  });

  it('rejects less than the smallest contract, and more when nothing is left', () => {
    const tiny = sentOf(seller().receive(proposalOf({ energyWh: 9 })));
    expect(tiny[0]!.message).toMatchObject({ reason: 'energy' });
    const driver = seller({ quantityWh: 400 });
    driver.receive(proposalOf());
    const next = sentOf(driver.receive(proposalOf({ number: 1 })));
    expect(next[0]!.message).toMatchObject({ reason: 'filled' });
  });
});

describe('bounds', () => {
  it('never sends or reads more messages than the budget, and reports those dropped', () => {
    const driver = seller({ messageBudget: 7, quantityWh: 100_000 });
    for (let number = 0; number < 5; number++) driver.receive(proposalOf({ number }));
    // The intent, three proposals with their answers.
    expect(driver.negotiator.messages()).toEqual({ used: 7, sent: 4, received: 3, dropped: 2 });
    expect(driver.negotiator.hasRoomFor('proposal')).toBe(false);
    expect(driver.negotiator.hasRoomFor('intent')).toBe(false);
    expect(driver.negotiator.contracts()).toHaveLength(3);
  });

  it('reserves half of the budget for messages other than intents', () => {
    const driver = seller({ messageBudget: 8 });
    for (let account = 2; account < 9; account++) driver.hear(intentOf(account));
    expect(driver.negotiator.messages()).toMatchObject({ sent: 1, received: 3, dropped: 4 });
    expect(driver.negotiator.hasRoomFor('proposal')).toBe(true);
  });

  it('opens no dialogue that it could not finish', () => {
    const sends = (messageBudget: number) => {
      const driver = seller({ messageBudget });
      driver.hear(intentOf(BUYER));
      return Array.from({ length: 50 }, () => sentOf(driver.tick())).flat().length;
    };
    expect(sends(4)).toBe(0);
    expect(sends(5)).toBe(1);
  });

  it('signs nothing when no sequence number is left', () => {
    const driver = seller({ sequenceCount: 1 });
    driver.receive(proposalOf({ energyWh: 100 }));
    const [second] = sentOf(driver.receive(proposalOf({ number: 1, energyWh: 100 })));
    expect(second!.message).toMatchObject({ type: 'reject', reason: 'no-agreement' });
  });

  it('skips partners that have already traded on the chain', () => {
    const terms = contractTerms(proposalOf({ seller: 4, energyWh: 591 }), BUYER, 0);
    const driver = seller();
    driver.hear(intentOf(BUYER));
    driver.event({ type: 'included', nowMs: 0, terms });
    expect(Array.from({ length: 90 }, () => sentOf(driver.tick())).flat()).toEqual([]);
    const rest = seller();
    rest.hear(intentOf(BUYER));
    rest.event({ type: 'included', nowMs: 0, terms: { ...terms, energyWh: 590 } });
    expect(rest.untilSent()).toMatchObject({ energyWh: 10 });
    expect(rest.negotiator.remainingWh()).toBe(1_000);
  });

  it('signs nothing for a step that was open at a restart', () => {
    const driver = seller({ isQuiet: true });
    driver.height = 1_000;
    expect(sentOf(driver.tick())).toEqual([]);
    const [sent] = sentOf(driver.receive(proposalOf({ expiryHeight: 0xffff_ffff })));
    expect(sent!.message).toMatchObject({ reason: 'busy' });
  });

  it('counts contracts from before a restart, and withdraws offers that no longer fit', () => {
    const { driver } = proposing();
    const forgotten = contractTerms(proposalOf({ energyWh: 700, buyer: 5 }), 5, 6);
    const effects = driver.event({ type: 'included', nowMs: driver.nowMs, terms: forgotten });
    expect(reasonsOf(effects)).toEqual([
      'lapsed: withdrawn: an earlier trade was discovered',
      'included: on the chain, signed before a restart',
    ]);
    expect(driver.negotiator.freeWh()).toBe(300);
  });
});

describe('a strategy that fails', () => {
  const broken = (part: Partial<NegotiationStrategy>) => ({ ...scripted(), ...part, name: 'broken' });
  const throws = () => {
    throw new Error('no idea');
  };

  it.each([
    ['throws', throws],
    ['returns nothing', () => undefined],
    ['invents an action', () => ({ action: 'shrug' })],
    ['counters with NaN', () => ({ action: 'counter', energyWh: 100, priceMicroEurPerKwh: Number.NaN })],
    ['counters with negative energy', () => ({ action: 'counter', energyWh: -1, priceMicroEurPerKwh: 2e5 })],
    ['counters with too much', () => ({ action: 'counter', energyWh: 1_001, priceMicroEurPerKwh: 2e5 })],
    ['counters beyond the limit', () => ({ action: 'counter', energyWh: 9, priceMicroEurPerKwh: 99_999 })],
  ])('reaches no agreement when it %s', (_name, respond) => {
    const strategy = broken({ respond: respond as unknown as NegotiationStrategy['respond'] });
    const driver = seller({ strategy });
    const effects = driver.receive(proposalOf());
    expect(sentOf(effects)[0]!.message).toMatchObject({ type: 'reject', reason: 'no-agreement' });
    expect(reasonsOf(effects)[0]).toMatch(/^fault: broken: /);
    expect(driver.negotiator.freeWh()).toBe(1_000);
  });

  it('does not accept a price beyond the limit', () => {
    const at = (priceMicroEurPerKwh: number) =>
      sentOf(seller().receive(proposalOf({ priceMicroEurPerKwh })))[0]!.message.type;
    expect(at(100_000)).toBe('accept');
    expect(at(99_999)).toBe('reject');
    const buys = (opener: number, priceMicroEurPerKwh: number) =>
      sentOf(
        drive(optionsFor(BUYER)).receive(proposalOf({ opener, seller: opener, priceMicroEurPerKwh }), opener),
      )[0]!.message.type;
    expect(buys(SELLER, 280_000)).toBe('accept');
    expect(buys(SELLER, 280_001)).toBe('reject');
    // From the other neighbourhood the buyer pays 3 000 of fees on top.
    expect(buys(9, 277_000)).toBe('accept');
    expect(buys(9, 277_001)).toBe('reject');
  });

  it.each([
    ['partners: throws', broken({ choosePartners: throws })],
    ['partners: a stranger', broken({ choosePartners: () => [{ account: 8, reason: 'x' }] })],
    ['partners: no list', broken({ choosePartners: (() => 3) as never })],
    ['offer: throws', broken({ firstOffer: throws })],
    ['offer: beyond the limit', scripted(undefined, 99_999)],
    ['offer: no price', scripted(undefined, Number.NaN)],
  ])('sends nothing and logs the fault once: %s', (_name, strategy) => {
    const driver = seller({ strategy });
    driver.hear(intentOf(BUYER));
    const effects = Array.from({ length: 50 }, () => driver.tick()).flat();
    expect(sentOf(effects)).toEqual([]);
    expect(reasonsOf(effects).filter((reason) => reason.startsWith('fault'))).toHaveLength(1);
  });
});

describe('the record', () => {
  it('logs partner, energy, price and reason, and why others were skipped', () => {
    const driver = seller();
    for (const account of [BUYER, 3, 4]) driver.hear(intentOf(account));
    driver.untilSent();
    expect(driver.negotiator.decisions().at(-1)).toEqual({
      atMs: driver.nowMs,
      step: STEP,
      dialogue: `${SELLER}/0`,
      kind: 'propose',
      account: BUYER,
      energyWh: 600,
      priceMicroEurPerKwh: 190_000,
      reason: 'rank 0; as told',
      others: [
        { account: 3, reason: 'rank 1' },
        { account: 4, reason: 'rank 2' },
      ],
    });
  });

  it('names what is withheld, to a partner and at the end', () => {
    const driver = seller();
    driver.negotiator.withhold({ energyWh: 1_000, reason: 'the member is suspended' });

    const refusal = driver.receive(proposalOf());
    expect(reasonsOf(refusal)).toEqual(['reject: withheld, as the member is suspended']);
    expect(sentOf(refusal)[0].message.reason).toBe('closed');
    expect(reasonsOf(driver.tick(10_000))).toEqual([
      'end: 1000 of 1000 Wh are left and withheld, as the member is suspended',
    ]);
  });

  it('logs the end only after the response to its last offer', () => {
    const { driver, proposal } = proposing({ answerMs: 20_000 });
    expect(reasonsOf(driver.tick(10_000))).toEqual([]);
    expect(reasonsOf(driver.receive(acceptOf(proposal))).at(-1)).toBe(
      'end: 400 of 1000 Wh go on to the auction',
    );
  });

  it('logs the remainder for the auction once, at the end', () => {
    const driver = seller();
    driver.receive(proposalOf());
    expect(reasonsOf(driver.tick(9_999)).filter((reason) => reason.startsWith('end'))).toEqual([]);
    expect(reasonsOf(driver.tick(1))).toEqual(['end: 600 of 1000 Wh go on to the auction']);
    expect(driver.tick(1)).toEqual([]);
  });
});
