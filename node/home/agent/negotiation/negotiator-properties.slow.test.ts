import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ASK, BID } from '../../../chain/market/clearing/interface.ts';
import { createRng, type Rng } from '../../../platform/util/rng.ts';
import type { NegotiationEffect, NegotiationStrategy, Negotiator } from './interface.ts';
import { type ContractTerms, contractKey, type NegotiationMessage } from './messages.ts';
import { createNegotiator } from './negotiator.ts';
import { intentOf, optionsFor } from './testing/options.ts';
import { fakeSignature, fakeSigner } from './testing/signer.ts';

const ACCOUNTS = [1, 2, 3, 4] as const;
const sideOf = (account: number) => (account % 2 === 1 ? ASK : BID);
const QUANTITY_WH = [0, 1_000, 700, 450, 900];
/** Tight in every second run. */
const budgetOf = (seed: bigint) => (seed % 2n === 0n ? 40 : 13);
const END_MS = 6_000;

/** Makes arbitrary valid moves, and occasionally invalid ones. */
const erratic: NegotiationStrategy = {
  name: 'erratic',
  choosePartners: (_view, partners) => partners.map(({ account }) => ({ account, reason: '' })),
  firstOffer: (view, partner, rng) => ({
    energyWh: 1 + rng.below(Math.ceil(view.freeWh * 1.1)),
    priceMicroEurPerKwh: partner.limitMicroEurPerKwh + (view.side === ASK ? 1 : -1) * (rng.below(100) - 5),
    reason: '',
  }),
  respond: (offer, view, rng) => {
    const draw = rng.below(10);
    if (draw < 5) return { action: 'accept', reason: '' };
    if (draw < 6) return { action: 'reject', reason: '' };
    if (draw < 7) throw new Error('erratic');
    const energyWh = 1 + rng.below(Math.max(1, view.freeWh));
    return { action: 'counter', energyWh, priceMicroEurPerKwh: offer.priceMicroEurPerKwh, reason: '' };
  },
};

interface Flight {
  from: number;
  to: number;
  message: NegotiationMessage;
}

interface Signed {
  terms: ContractTerms;
  sellerSignature: Uint8Array;
  buyerSignature: Uint8Array;
}

/** Members, the messages in flight between them, and a chain that includes contracts without checking headroom. */
function createModel(seed: bigint) {
  const rng = createRng(seed);
  const flights: Flight[] = [];
  const pool: Signed[] = [];
  const submitted: Signed[] = [];
  const chain = new Map<string, ContractTerms>();
  const members = new Map<number, Negotiator>();
  const dead = new Set<number>();
  let nowMs = 0;
  let height = 10;

  const start = (account: number, isQuiet: boolean) => {
    const options = optionsFor(account, {
      side: sideOf(account),
      quantityWh: QUANTITY_WH[account]!,
      limitMicroEurPerKwh: sideOf(account) === ASK ? 189_990 : 190_010,
      strategy: erratic,
      messageBudget: budgetOf(seed),
      isQuiet,
      answerMs: 400,
      startMs: 0,
      endMs: END_MS,
      signer: fakeSigner(account),
      rng: createRng(BigInt(account) + seed * 8n),
    });
    const negotiator = createNegotiator(options);
    members.set(account, negotiator);
    for (const other of ACCOUNTS) {
      const intent = intentOf(other, { side: sideOf(other), expiryMs: END_MS });
      if (other !== account) negotiator.step({ type: 'intent', nowMs, intent });
    }
    return negotiator;
  };
  const perform = (from: number, effects: readonly NegotiationEffect[]) => {
    for (const effect of effects) {
      if (effect.type === 'send') flights.push({ from, to: effect.to, message: effect.message });
      if (effect.type !== 'submit') continue;
      const { terms, sellerSignature, buyerSignature } = effect;
      pool.push({ terms, sellerSignature, buyerSignature });
      submitted.push({ terms, sellerSignature, buyerSignature });
    }
  };
  const deliver = ({ from, to, message }: Flight) => {
    if (!dead.has(to)) perform(to, members.get(to)!.step({ type: 'message', nowMs, from, message }));
  };
  const tick = (advanceMs: number) => {
    nowMs += advanceMs;
    for (const account of ACCOUNTS)
      if (!dead.has(account)) perform(account, members.get(account)!.step({ type: 'tick', nowMs, height }));
  };
  const mine = (mask: number) => {
    const taken = pool.filter((_, i) => (mask >> (i % 8)) & 1);
    for (const contract of taken) pool.splice(pool.indexOf(contract), 1);
    height++;
    for (const { terms } of taken) {
      if (terms.expiryHeight < height || chain.has(contractKey(terms))) continue;
      chain.set(contractKey(terms), terms);
      for (const account of ACCOUNTS)
        if (!dead.has(account)) members.get(account)!.step({ type: 'included', nowMs, terms });
    }
    tick(0);
  };
  const crash = (account: number) => {
    if (!dead.delete(account)) return void dead.add(account);
    const negotiator = start(account, true);
    for (const terms of chain.values()) negotiator.step({ type: 'included', nowMs, terms });
    perform(account, negotiator.step({ type: 'tick', nowMs, height }));
  };
  for (const account of ACCOUNTS) start(account, false);
  tick(0);
  return {
    budget: budgetOf(seed),
    nowMs: () => nowMs,
    rng,
    flights,
    submitted,
    chain,
    members,
    dead,
    deliver,
    tick,
    mine,
    crash,
  };
}

type Model = ReturnType<typeof createModel>;

/** A copy with one field changed, as a dishonest partner might send it. */
function mutate({ from, to, message }: Flight, rng: Rng): Flight {
  const fields = ['energyWh', 'priceMicroEurPerKwh', 'round', 'number', 'sequence', 'expiryHeight', 'step'];
  const field = fields[rng.below(fields.length)]!;
  const changed = { ...message } as unknown as Record<string, unknown>;
  const values = [
    Number.NaN,
    -1,
    0.5,
    2 ** 32,
    Number(changed[field] ?? 0) + 1,
    Number(changed[field] ?? 0) - 1,
  ];
  changed[field] = values[rng.below(values.length)];
  return { from, to, message: changed as unknown as NegotiationMessage };
}

const KINDS = [
  ...new Array<'deliver'>(8).fill('deliver'),
  ...new Array<'tick'>(5).fill('tick'),
  ...(['mine', 'mine', 'mine', 'crash', 'twice', 'lose', 'mutate', 'crash', 'fail'] as const),
];
const actions = fc.array(
  fc.record({
    kind: fc.constantFrom(...KINDS),
    at: fc.nat({ max: 255 }),
  }),
  { minLength: 60, maxLength: 200, size: 'max' },
);

function act(model: Model, kind: string, at: number): void {
  const { flights } = model;
  const index = flights.length === 0 ? -1 : at % flights.length;
  const account = ACCOUNTS[at % ACCOUNTS.length]!;
  if (kind === 'tick') return model.tick(20 + (at >> 1));
  if (kind === 'mine') return model.mine(at);
  if (kind === 'crash') {
    const [dead] = model.dead;
    if (dead !== undefined || at < 64) model.crash(dead ?? account);
    return;
  }
  if (kind === 'fail') {
    const other = ACCOUNTS[(at + 1) % ACCOUNTS.length]!;
    if (!model.dead.has(account))
      model.members.get(account)!.step({ type: 'failed', nowMs: model.nowMs(), account: other });
    return;
  }
  if (index < 0) return model.tick(100);
  if (kind === 'mutate') return model.deliver(mutate(flights[index]!, model.rng));
  const flight = kind === 'twice' ? flights[index]! : flights.splice(index, 1)[0]!;
  if (kind !== 'lose') model.deliver(flight);
}

/** `expect` is too slow for a million checks. */
function must(holds: boolean, what: string): void {
  if (!holds) throw new Error(what);
}

function check(model: Model): void {
  const onChain = new Map<number, number>();
  for (const { seller, buyer, energyWh } of model.chain.values())
    for (const party of [seller, buyer]) onChain.set(party, (onChain.get(party) ?? 0) + energyWh);
  for (const account of ACCOUNTS) {
    const quantityWh = QUANTITY_WH[account]!;
    must((onChain.get(account) ?? 0) <= quantityWh, `member ${account} sold more than it has on the chain`);
    if (model.dead.has(account)) continue;
    const negotiator = model.members.get(account)!;
    const freeWh = negotiator.freeWh();
    const promisedWh = negotiator.contracts().reduce((sum, { terms }) => sum + terms.energyWh, 0);
    must(freeWh >= 0 && freeWh <= negotiator.remainingWh(), `free energy of member ${account}`);
    must(promisedWh + freeWh <= quantityWh, `member ${account} promised more than it has`);
    must(negotiator.messages().used <= model.budget, `messages of member ${account}`);
  }
}

describe('any interleaving of deliveries, losses, duplicates, forgeries, blocks and crashes', () => {
  it('never commits more energy than it has, and every contract carries two signatures over its terms', async () => {
    let contracts = 0;
    await fc.assert(
      fc.property(fc.bigInt({ min: 0n, max: 2n ** 32n }), actions, (seed, list) => {
        const model = createModel(seed);
        for (const { kind, at } of list) {
          act(model, kind, at);
          check(model);
        }
        for (const { terms, sellerSignature, buyerSignature } of model.submitted) {
          expect(sideOf(terms.seller)).toBe(ASK);
          expect(sideOf(terms.buyer)).toBe(BID);
          expect(sellerSignature).toEqual(fakeSignature(terms, terms.seller));
          expect(buyerSignature).toEqual(fakeSignature(terms, terms.buyer));
          expect(terms.priceMicroEurPerKwh).toBeGreaterThanOrEqual(189_990);
          expect(terms.priceMicroEurPerKwh).toBeLessThanOrEqual(190_010);
        }
        contracts += model.chain.size;
      }),
      { numRuns: 400 },
    );
    // The model must reach the cases under test.
    expect(contracts).toBeGreaterThan(100);
  });

  it('releases everything that the chain did not include once the order window has closed', async () => {
    await fc.assert(
      fc.property(fc.bigInt({ min: 0n, max: 2n ** 32n }), actions, (seed, list) => {
        const model = createModel(seed);
        for (const { kind, at } of list) act(model, kind, at);
        model.tick(END_MS);
        for (const account of ACCOUNTS) {
          if (model.dead.has(account)) continue;
          model.members.get(account)!.step({ type: 'closed', nowMs: model.nowMs() });
          const own = [...model.chain.values()].filter(
            ({ seller, buyer }) => seller === account || buyer === account,
          );
          const tradedWh = own.reduce((sum, { energyWh }) => sum + energyWh, 0);
          expect(model.members.get(account)!.remainingWh()).toBe(QUANTITY_WH[account]! - tradedWh);
          expect(model.members.get(account)!.freeWh()).toBe(QUANTITY_WH[account]! - tradedWh);
        }
      }),
      { numRuns: 150 },
    );
  });
});
