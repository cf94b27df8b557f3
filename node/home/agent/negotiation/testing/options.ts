/** Options, messages and scripted strategies for the tests of this folder. */
import { ASK, BID } from '../../../../chain/market/clearing/interface.ts';
import { createRng } from '../../../../platform/util/rng.ts';
import type {
  NegotiationEffect,
  NegotiationEvent,
  NegotiationStrategy,
  Negotiator,
  NegotiatorOptions,
  Response,
} from '../interface.ts';
import type { Intent, NegotiationMessage, OfferMessage } from '../messages.ts';
import { createNegotiator } from '../negotiator.ts';
import { fakeSigner } from './signer.ts';

export const STEP = 7;
/** The member under test sells 1 000 Wh for at least 100 000; account 2 buys. */
export const SELLER = 1;
export const BUYER = 2;

/** Offers everything to the first partner at 190 000 and replies with `response`. */
export function scripted(
  response: Response = { action: 'accept', reason: 'as told' },
  price = 190_000,
): NegotiationStrategy {
  return {
    name: 'scripted',
    choosePartners: (_view, partners) =>
      partners.map(({ account }, rank) => ({ account, reason: `rank ${rank}` })),
    firstOffer: (view, partner) => ({
      energyWh: Math.min(view.freeWh, partner.maxWh),
      priceMicroEurPerKwh: price,
      reason: 'as told',
    }),
    respond: () => response,
  };
}

export function optionsFor(account: number, overrides: Partial<NegotiatorOptions> = {}): NegotiatorOptions {
  const isSeller = account === SELLER;
  return {
    account,
    step: STEP,
    neighbourhood: 0,
    side: isSeller ? ASK : BID,
    quantityWh: 1_000,
    minWh: 10,
    limitMicroEurPerKwh: isSeller ? 100_000 : 280_000,
    tariff: { sellMicroEurPerKwh: 80_000, buyMicroEurPerKwh: 300_000 },
    expectedMicroEurPerKwh: [190_000, 190_000],
    legFeeMicroEurPerKwh: [1_000, 2_000],
    member: (other) => (other < 10 ? { neighbourhood: other === 9 ? 1 : 0, reliabilityBps: 10_000 } : null),
    startMs: 0,
    endMs: 10_000,
    answerMs: 1_000,
    releaseDepth: 0,
    firstSequence: 0,
    sequenceCount: 8,
    messageBudget: 60,
    isQuiet: false,
    strategy: scripted(),
    signer: fakeSigner(account),
    rng: createRng(BigInt(account)),
    ...overrides,
  };
}

export const intentOf = (account: number, overrides: Partial<Intent> = {}): Intent => ({
  account,
  step: STEP,
  side: account === SELLER ? ASK : BID,
  minWh: 10,
  maxWh: 600,
  expiryMs: 10_000,
  ...overrides,
});

/** A proposal of the buyer to the seller under test. */
export const proposalOf = (overrides: Partial<OfferMessage> = {}): OfferMessage => ({
  type: 'propose',
  step: STEP,
  opener: BUYER,
  number: 0,
  round: 1,
  seller: SELLER,
  buyer: BUYER,
  energyWh: 400,
  priceMicroEurPerKwh: 180_000,
  expiryHeight: 13,
  sequence: 3,
  ...overrides,
});

export interface Driver {
  readonly negotiator: Negotiator;
  nowMs: number;
  height: number;
  tick(advanceMs?: number): NegotiationEffect[];
  hear(intent: Intent): NegotiationEffect[];
  receive(message: NegotiationMessage, from?: number): NegotiationEffect[];
  /** Ticks until a message goes out, at most for the whole negotiation. */
  untilSent(): NegotiationMessage;
  event(event: NegotiationEvent): NegotiationEffect[];
}

/** A negotiator at height 10 whose first tick has passed. */
export function drive(options: NegotiatorOptions): Driver {
  const negotiator = createNegotiator(options);
  const driver: Driver = {
    negotiator,
    nowMs: 0,
    height: 10,
    tick(advanceMs = 100) {
      driver.nowMs += advanceMs;
      return negotiator.step({ type: 'tick', nowMs: driver.nowMs, height: driver.height });
    },
    hear: (intent) => negotiator.step({ type: 'intent', nowMs: driver.nowMs, intent }),
    receive: (message, from = options.account === SELLER ? BUYER : SELLER) =>
      negotiator.step({ type: 'message', nowMs: driver.nowMs, from, message }),
    untilSent() {
      for (let i = 0; i < 100; i++) {
        const [sent] = sentOf(driver.tick());
        if (sent !== undefined) return sent.message;
      }
      throw new Error('nothing was sent');
    },
    event: (event) => negotiator.step(event),
  };
  driver.tick(0);
  return driver;
}

export const sentOf = (effects: readonly NegotiationEffect[]) =>
  effects.filter((effect) => effect.type === 'send');
export const submittedOf = (effects: readonly NegotiationEffect[]) =>
  effects.filter((effect) => effect.type === 'submit');
export const reasonsOf = (effects: readonly NegotiationEffect[]) =>
  effects
    .filter((effect) => effect.type === 'decision')
    .map(({ decision }) => `${decision.kind}: ${decision.reason}`);
