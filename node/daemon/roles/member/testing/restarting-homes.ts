/** Real agents that trade over a modelled network and chain, while their nodes stop and start. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createTestGenesis } from '../../../../chain/market/testing/helpers.ts';
import { payloadOf } from '../../../../chain/protocol/codec.ts';
import { contractTermsOf } from '../../../../home/agent/bargaining.ts';
import type { Agent, AgentEvent, Decision, MarketView } from '../../../../home/agent/interface.ts';
import type { ContractTerms } from '../../../../home/agent/negotiation/messages.ts';
import { NEGOTIATION_STRATEGIES } from '../../../../home/agent/negotiation/strategies.ts';
import { fakeSigner } from '../../../../home/agent/negotiation/testing/signer.ts';
import { PRICING } from '../../../../home/agent/pricing.ts';
import { createProsumer } from '../../../../home/agent/prosumer.ts';
import { QUIET, viewAt } from '../../../../home/agent/testing/view.ts';
import { createRng, type Rng } from '../../../../platform/util/rng.ts';
import { takeHandover, writeHandover } from '../handover-file.ts';
import { createSuccession, type Inheritance, type Succession } from '../succession.ts';

/** Step 0 is delivered at noon in June. */
export const GENESIS = createTestGenesis({ params: { calendarStartMs: Date.UTC(2025, 5, 21, 10) } });
const HOMES = 4;
const ROUND_MS = 200;
const BLOCK_MS = 2000;

/** How a start reads the file. A test replaces it to plant a fault. */
type ReadHandover = typeof takeHandover;

interface Home {
  readonly account: number;
  readonly path: string;
  agent: Agent | null;
  succession: Succession;
  /** The first decision on each step, by any of its agents. */
  readonly plans: Map<number, Decision>;
  readonly signed: { kind: string; step: number; side: string; energyWh: number; sequence?: number }[];
  /** The file of its latest clean stop. */
  backup: { atMs: number; text: Buffer } | null;
}

type TimedEvent = Extract<AgentEvent, { nowMs: number }>;

interface World {
  readonly homes: Home[];
  readonly rng: Rng;
  nowMs: number;
  tipMs: number;
  /** They arrive in the next round. */
  readonly messages: [to: number, event: TimedEvent][];
  readonly mempool: ContractTerms[];
}

function createAgent(world: World, home: Home, { restartedMs, handover }: Inheritance): Agent {
  const { account } = home;
  const signer = fakeSigner(account);
  const sign = (terms: ContractTerms) => {
    const isSeller = terms.seller === account;
    const sequence = isSeller ? terms.sellerSequence : terms.buyerSequence;
    home.signed.push({ ...terms, sequence, kind: 'contract', side: isSeller ? 'ask' : 'bid' });
    return signer.sign(terms);
  };

  return createProsumer({
    genesis: GENESIS,
    account,
    neighbourhood: 0,
    // Each agent sees another home, so that a new plan differs from the old one, at times even in its side.
    home: {
      attributes: { residents: 1 + world.rng.below(5), areaM2: 100, heating: 'electric', yearBuilt: 1980 },
      latitudeMicroDeg: 45_070_000,
      longitudeMicroDeg: 7_680_000,
      pvWp: (account % 2 === 0) === world.rng.below(5) > 0 ? 1500 + world.rng.below(1500) : 0,
      batteryWh: 0,
      batteryPowerW: 0,
      connectionW: 6000,
    },
    pricing: PRICING.truthful,
    dispatcher: 'greedy',
    usual: { priceEurPerMwh: () => 100, temperatureCentiC: () => 2000 },
    negotiation: {
      strategy: NEGOTIATION_STRATEGIES.concession,
      signer: { ...signer, sign },
      neighbourhoodOf: () => 0,
      restartedMs,
    },
    handover,
    rng: createRng(BigInt(world.rng.below(1_000_000))),
  });
}

function readView({ tipMs }: World): MarketView {
  const references = new Map(Array.from({ length: 20 }, (_, step) => [step, 115_000]));
  return viewAt(tipMs, { height: (tipMs - GENESIS.timeMs) / BLOCK_MS, references });
}

function deliver(world: World, home: Home, event: TimedEvent): void {
  const { nowMs } = world;
  if (home.agent === null) {
    const inheritance = home.succession.inherit(home.account);
    home.agent = createAgent(world, home, inheritance);
    if (inheritance.handover) home.agent.step({ type: 'resume', nowMs, view: readView(world) });
  }

  for (const effect of home.agent.step({ ...event, nowMs })) {
    if (effect.type === 'contract') world.mempool.push(contractTermsOf(effect.body));
    if (effect.type === 'order') {
      const { side, step } = effect.decision;
      home.signed.push({ kind: 'order', step, side, energyWh: payloadOf(effect.body, 'order').energyWh });
    }
    if (effect.type === 'send')
      world.messages.push([
        effect.to,
        { type: 'message', nowMs, from: home.account, message: effect.message },
      ]);
    if (effect.type === 'intent') {
      for (const other of world.homes)
        if (other !== home) world.messages.push([other.account, { ...effect, nowMs }]);
    }
  }

  for (const decision of home.agent.decisions()) {
    if (!home.plans.has(decision.step)) home.plans.set(decision.step, { ...decision });
  }
}

function runRound(world: World): void {
  world.nowMs += ROUND_MS;
  const { nowMs } = world;
  for (const [to, event] of world.messages.splice(0)) deliver(world, world.homes[to]!, event);

  const isBlock = (world.nowMs - GENESIS.timeMs) % BLOCK_MS === 0;
  if (isBlock) world.tipMs = world.nowMs;
  const included = isBlock ? world.mempool.splice(0) : [];

  for (const home of world.homes) {
    const own = included.filter(({ seller, buyer }) => [seller, buyer].includes(home.account));
    const tip = (): TimedEvent => ({
      type: 'tip',
      nowMs,
      view: readView(world),
      news: { ...QUIET, included: own },
    });
    deliver(world, home, isBlock ? tip() : { type: 'tick', nowMs });
  }
}

export function createRestartingHomes(seed: bigint, dir: string, read: ReadHandover = takeHandover) {
  const homes = Array.from(
    { length: HOMES },
    (_, account): Home => ({
      account,
      path: join(dir, `${seed}-${account}.json`),
      agent: null,
      succession: createSuccession({ restartedMs: null, handover: undefined }),
      plans: new Map(),
      signed: [],
      backup: null,
    }),
  );
  const { timeMs } = GENESIS;
  const world: World = {
    homes,
    rng: createRng(seed),
    nowMs: timeMs,
    tipMs: timeMs,
    messages: [],
    mempool: [],
  };

  const start = (home: Home, isStanding = true): void => {
    const found = read(home.path, { nowMs: world.nowMs, isStanding });
    const handover = found === 'unusable' || found === null ? undefined : found;
    home.succession = createSuccession({ restartedMs: world.nowMs, handover });
    home.agent = null;
  };

  return {
    homes,
    rng: world.rng,
    nowMs: () => world.nowMs,
    runRound: () => runRound(world),
    crash: start,
    restartCleanly(home: Home, isStanding = true): void {
      const { account, agent } = home;
      const handover = home.succession.handOver(agent && { account, agent });
      writeHandover(home.path, handover, { nowMs: world.nowMs, isStanding });
      if (existsSync(home.path)) home.backup = { atMs: world.nowMs, text: readFileSync(home.path) };
      start(home, isStanding);
    },
    /** A crash, after which the file of an earlier stop is back. */
    restoreBackup(home: Home): void {
      writeFileSync(home.path, home.backup!.text);
      start(home);
    },
  };
}
