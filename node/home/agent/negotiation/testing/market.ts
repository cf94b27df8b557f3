/** A community of truthful prosumers that negotiate over a slow, lossy network, for the tests of this folder. */
import { type BookRow, createBook } from '../../../../chain/market/clearing/book.ts';
import { ASK, BID } from '../../../../chain/market/clearing/interface.ts';
import { clearKda } from '../../../../chain/market/clearing/kda.ts';
import { createRng, deriveSeed, type Rng } from '../../../../platform/util/rng.ts';
import { createScheduler, type Scheduler } from '../../../../platform/util/scheduler.ts';
import { createPriceMemory } from '../../price-memory.ts';
import type { NegotiationEffect, NegotiationStrategy, Negotiator, NegotiatorOptions } from '../interface.ts';
import { MESSAGE_BUDGET } from '../message-budget.ts';
import { type ContractTerms, contractKey, type Side } from '../messages.ts';
import { createNegotiator } from '../negotiator.ts';
import type { TariffPrices } from '../reservation.ts';
import { fakeSigner } from './signer.ts';

const TARIFF: TariffPrices = { sellMicroEurPerKwh: 80_000, buyMicroEurPerKwh: 300_000 };
const ZONES = 5;
/** 2 % of the tariff's middle across neighbourhoods, half on each leg. */
const LEG_FEE = 1_900;
const WINDOW_MS = 30_000;
const BLOCK_MS = 2_000;
const TICK_MS = 200;

interface Prosumer {
  zone: number;
  side: Side;
  energyWh: number;
  limitMicroEurPerKwh: number;
}

export interface Scenario {
  seed: bigint;
  members: number;
  /** Sellers among the members, percent. */
  sellersPercent: number;
  strategy: NegotiationStrategy;
  /** Steps that are played first. Members learn the prices of the auctions that followed their negotiations. */
  pastSteps: number;
  /** Share of direct messages and of gossip deliveries that get lost, percent. */
  lossPercent: number;
  /** Members that go permanently silent at a random time, percent. */
  silentPercent: number;
  /** Neighbourhoods other than its own whose intents a member reads. */
  otherZones: number;
  /** Limits spread over the tariff range, or equal to the tariff for all members. */
  limits: 'spread' | 'tariff';
}

export const STANDARD: Omit<Scenario, 'seed' | 'strategy'> = {
  members: 100,
  sellersPercent: 50,
  pastSteps: 0,
  lossPercent: 1,
  silentPercent: 0,
  otherZones: 1,
  limits: 'spread',
};

export interface MarketMeasures {
  /** Relative to the fee-aware optimum of the call auction. */
  negotiated: number;
  withAuction: number;
  /** Per member, intents included; every delivery counts, whether it was read or not. */
  mostMessages: number;
  meanMessages: number;
  dropped: number;
  contracts: number;
  /** By zone, of the auction that follows the negotiation; null: none. */
  auctionPrices: readonly (number | null)[];
}

/** Values and costs uniform in the tariff, 50..2 000 Wh, as in the reference measurements of the other rules. */
function drawProsumers(rng: Rng, scenario: Scenario): Prosumer[] {
  const { members, sellersPercent, limits } = scenario;
  const sellers = Math.round((members * sellersPercent) / 100);
  const sides: Side[] = Array.from({ length: members }, (_, i) => (i < sellers ? ASK : BID));
  for (let i = members - 1; i > 0; i--) {
    const j = rng.below(i + 1);
    [sides[i], sides[j]] = [sides[j]!, sides[i]!];
  }
  return sides.map((side, i) => {
    const energyWh = 50 + rng.below(1_951);
    const spread = 80_000 + rng.below(220_001);
    const tariff = side === BID ? TARIFF.buyMicroEurPerKwh : TARIFF.sellMicroEurPerKwh;
    return { zone: i % ZONES, side, energyWh, limitMicroEurPerKwh: limits === 'spread' ? spread : tariff };
  });
}

const tariffOf = () => ({ feeMicroEurPerKwh: new Array<number>(ZONES).fill(LEG_FEE) });

function clear(prosumers: readonly Prosumer[]) {
  const rows: BookRow[] = prosumers.map(({ zone, side, energyWh, limitMicroEurPerKwh }, rank) => ({
    zone,
    side,
    energyWh,
    limitMicroEurPerKwh,
    rank,
  }));
  const clearing = clearKda(createBook(rows), tariffOf());
  let welfare = 0;
  for (const [i, { side, limitMicroEurPerKwh: limit }] of prosumers.entries())
    welfare += clearing.filledWh[i]! * (side === BID ? limit : -limit);
  for (const net of clearing.zoneNetImportWh) welfare -= Math.abs(net) * LEG_FEE;
  return { welfare, prices: clearing.zonePriceMicroEurPerKwh };
}

interface World {
  scenario: Scenario;
  scheduler: Scheduler;
  rng: Rng;
  prosumers: Prosumer[];
  negotiators: Negotiator[];
  silentFromMs: number[];
  /** Messages received and sent per member. */
  messages: number[];
  pool: Map<string, ContractTerms>;
  chain: Map<string, ContractTerms>;
  height: number;
}

const delayMs = (world: World) => 20 + world.rng.below(180);
const isLost = (world: World) => world.rng.below(100) < world.scenario.lossPercent;
const isSilent = (world: World, account: number) => world.scheduler.nowMs() >= world.silentFromMs[account]!;

function perform(world: World, from: number, effects: readonly NegotiationEffect[]): void {
  const { scheduler, scenario, prosumers } = world;
  const deliver = (to: number, action: () => NegotiationEffect[], isRefused: () => boolean) => {
    if (isLost(world)) return;
    scheduler.after(delayMs(world), () => {
      if (isSilent(world, to) || isRefused()) return;
      world.messages[to]!++;
      perform(world, to, action());
    });
  };
  const fail = (account: number) =>
    scheduler.after(delayMs(world), () => {
      if (isSilent(world, from)) return;
      const event = { type: 'failed', nowMs: scheduler.nowMs(), account } as const;
      perform(world, from, world.negotiators[from]!.step(event));
    });
  for (const effect of effects) {
    if (effect.type === 'publish') {
      world.messages[from]!++;
      for (const [to, { zone }] of prosumers.entries()) {
        const away = (prosumers[from]!.zone - zone + ZONES) % ZONES;
        if (to === from || away > scenario.otherZones) continue;
        const { intent } = effect;
        deliver(
          to,
          () => world.negotiators[to]!.step({ type: 'intent', nowMs: scheduler.nowMs(), intent }),
          () => !world.negotiators[to]!.hasRoomFor('intent'),
        );
      }
    } else if (effect.type === 'send') {
      world.messages[from]!++;
      const { to, message } = effect;
      deliver(
        to,
        () => world.negotiators[to]!.step({ type: 'message', nowMs: scheduler.nowMs(), from, message }),
        () => {
          const isRefused = message.type === 'propose' && !world.negotiators[to]!.hasRoomFor('proposal');
          if (isRefused) fail(to);
          return isRefused;
        },
      );
    } else if (effect.type === 'submit') {
      const { terms } = effect;
      scheduler.after(delayMs(world), () => world.pool.set(contractKey(terms), terms));
    }
  }
}

function mineBlock(world: World): void {
  world.height++;
  for (const [key, terms] of world.pool) {
    world.pool.delete(key);
    world.chain.set(key, terms);
    // A node tells its agent only of its own contracts.
    for (const account of [terms.seller, terms.buyer])
      world.negotiators[account]!.step({ type: 'included', nowMs: world.scheduler.nowMs(), terms });
  }
}

function optionsOf(world: World, account: number, expected: readonly number[]): NegotiatorOptions {
  const { prosumers, scenario } = world;
  const { zone, side, energyWh, limitMicroEurPerKwh } = prosumers[account]!;
  return {
    account,
    step: 7,
    neighbourhood: zone,
    side,
    quantityWh: energyWh,
    minWh: 10,
    limitMicroEurPerKwh,
    tariff: TARIFF,
    expectedMicroEurPerKwh: expected,
    legFeeMicroEurPerKwh: tariffOf().feeMicroEurPerKwh,
    member: (other) => {
      const known = prosumers[other];
      return known === undefined ? null : { neighbourhood: known.zone, reliabilityBps: 10_000 };
    },
    startMs: 0,
    endMs: WINDOW_MS,
    answerMs: 1_500,
    releaseDepth: 0,
    firstSequence: 0,
    sequenceCount: 32,
    messageBudget: MESSAGE_BUDGET,
    isQuiet: false,
    strategy: scenario.strategy,
    signer: fakeSigner(account),
    rng: createRng(deriveSeed(scenario.seed, `member-${account}`)),
  };
}

/** Runs a community's earlier steps, and measures the next. Each step draws its homes' energies and limits anew. */
export function runMarket(scenario: Scenario): MarketMeasures {
  const memories = Array.from({ length: ZONES }, createPriceMemory);
  const listExpected = (step: number) => memories.map((memory) => memory.expected({ step, hour: 0 }, TARIFF));

  for (let step = 0; step < scenario.pastSteps; step++) {
    const seed = deriveSeed(scenario.seed, `past-${step}`);
    const { auctionPrices } = runStep({ ...scenario, seed }, listExpected(step));
    for (const [zone, price] of auctionPrices.entries()) {
      if (price !== null) memories[zone]!.learn({ step, hour: 0, priceMicroEurPerKwh: price }, TARIFF);
    }
  }

  return runStep(scenario, listExpected(scenario.pastSteps));
}

function runStep(scenario: Scenario, expected: readonly number[]): MarketMeasures {
  const rng = createRng(deriveSeed(scenario.seed, 'market'));
  const prosumers = drawProsumers(rng, scenario);
  const scheduler = createScheduler();
  const world: World = {
    scenario,
    scheduler,
    rng: createRng(deriveSeed(scenario.seed, 'network')),
    prosumers,
    negotiators: [],
    silentFromMs: prosumers.map(() =>
      rng.below(100) < scenario.silentPercent ? rng.below(WINDOW_MS) : Number.POSITIVE_INFINITY,
    ),
    messages: prosumers.map(() => 0),
    pool: new Map(),
    chain: new Map(),
    height: 0,
  };
  for (const account of prosumers.keys())
    world.negotiators.push(createNegotiator(optionsOf(world, account, expected)));
  const endMs = WINDOW_MS + 6 * BLOCK_MS;
  for (const account of prosumers.keys()) {
    for (let atMs = rng.below(TICK_MS); atMs < endMs; atMs += TICK_MS) {
      scheduler.after(atMs, () => {
        if (isSilent(world, account)) return;
        const event = { type: 'tick', nowMs: atMs, height: world.height } as const;
        perform(world, account, world.negotiators[account]!.step(event));
      });
    }
  }
  for (let atMs = BLOCK_MS; atMs < endMs; atMs += BLOCK_MS) scheduler.after(atMs, () => mineBlock(world));
  scheduler.runUntil(endMs);
  return measure(world);
}

/** Checks the included contracts and compares welfare with the optimum; throws if an invariant is violated. */
function measure(world: World): MarketMeasures {
  const { prosumers, chain, negotiators } = world;
  const rest = prosumers.map((prosumer) => ({ ...prosumer }));
  let welfare = 0;
  for (const { seller, buyer, energyWh, priceMicroEurPerKwh: price } of chain.values()) {
    const ask = rest[seller]!;
    const bid = rest[buyer]!;
    const fee = ask.zone === bid.zone ? 0 : 2 * LEG_FEE;
    if (ask.side !== ASK || bid.side !== BID) throw new Error('a member traded on the wrong side');
    if (price < ask.limitMicroEurPerKwh || price + fee > bid.limitMicroEurPerKwh)
      throw new Error('a contract is beyond a limit');
    ask.energyWh -= energyWh;
    bid.energyWh -= energyWh;
    if (ask.energyWh < 0 || bid.energyWh < 0) throw new Error('a member promised more than it has');
    welfare += energyWh * (bid.limitMicroEurPerKwh - ask.limitMicroEurPerKwh - fee);
  }
  const optimum = clear(prosumers).welfare;
  const auction = clear(rest);
  return {
    negotiated: welfare / optimum,
    withAuction: (welfare + auction.welfare) / optimum,
    mostMessages: Math.max(...world.messages),
    meanMessages: world.messages.reduce((sum, count) => sum + count, 0) / prosumers.length,
    dropped: negotiators.reduce((sum, negotiator) => sum + negotiator.messages().dropped, 0),
    contracts: chain.size,
    auctionPrices: auction.prices,
  };
}
