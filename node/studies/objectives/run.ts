/**
 * A community whose members answer to the factors of a policy (`studies/objectives/response.ts`), on the real chain: homes,
 * weather and prices of a preset, and every rule of the market block by block. The same seed has the same homes, dice
 * and prices under every objective.
 */

import { createTallyBook } from '../../analytics/counterfactual/tally.ts';
import { communityCostNanoEur } from '../../analytics/kpi/bills.ts';
import type { CommunityStep } from '../../analytics/kpi/community-step.ts';
import { kpisOf } from '../../analytics/kpi/kpi-table.ts';
import { objectiveOf } from '../../community/policy-choice.ts';
import { createGenesisState } from '../../consensus/genesis.ts';
import { ASK, BID } from '../../market/clearing/interface.ts';
import type { Standing } from '../../market/policies/interface.ts';
import type { StateStore } from '../../protocol/state-store.ts';
import type { Genesis } from '../../protocol/types.ts';
import { valueNanoEur } from '../../protocol/units.ts';
import { createRng, deriveSeed, type Rng } from '../../util/rng.ts';
import { genesisUnder, type StudiedCommunity } from '../market/community.ts';
import { flowOf, type HouseFlow, type Participants, runBlocks } from '../market/runner.ts';
import { createWorld } from './model-community.ts';
import { battery, type Household, type Plan, plan, type ResponsePolicy, type World } from './response.ts';

const MODEL_CONNECTION_W = 15_000;
/** Of a day's load this part may run at any time of the day (boiler, car, washing), in so many pieces. */
const FLEXIBLE_SHARE = 0.3;
const CHUNKS_PER_DAY = 3;
const DAY_STEPS = 24;
/** Before a day's seventh hour nothing runs that could wait. */
const FIRST_HOUR = 7;

/** Figures of one run; money in nanoEUR. */
export interface ObjectiveRun {
  /** Metered; trades on paper do not change it. */
  sharedWh: number;
  membersSavingsNanoEur: number;
  /** Bought from members / all bought. */
  localShare: number;
  /** PV used inside the community / PV generated; what is still stored at the end does not count. */
  selfConsumptionShare: number;
  /** What members pay less what their fund gained, and less the energy left in batteries at the reference price. */
  communityCostNanoEur: number;
  participationShare: number;
  peakWh: number;
  suspensions: number;
  bonusesNanoEur: number;
  penaltiesNanoEur: number;
}

/** Homes that may answer: drawn from the seed, the same under every objective. */
function drawHome(rng: Rng, given: { loadWh: number[]; pvWh: number[]; capacityWh: number }): Household {
  const loadWh = [...given.loadWh];
  const within = (low: number, high: number) => Math.round(low + rng.next() * (high - low));
  const chunks: Household['chunks'] = [];
  for (let day = 0; day + DAY_STEPS <= loadWh.length; day += DAY_STEPS) {
    let movableWh = 0;
    for (let step = day; step < day + DAY_STEPS; step++) {
      const partWh = Math.floor(loadWh[step]! * FLEXIBLE_SHARE);
      loadWh[step]! -= partWh;
      movableWh += partWh;
    }
    for (let i = 0; i < CHUNKS_PER_DAY; i++) {
      const energyWh = Math.floor(movableWh / (CHUNKS_PER_DAY - i));
      movableWh -= energyWh;
      const [untilStep, dislikeMicroEurPerKwh] = [day + within(18, 21), within(0, 150_000)];
      chunks.push({ fromStep: day + FIRST_HOUR, untilStep, energyWh, dislikeMicroEurPerKwh, done: false });
    }
  }
  return {
    pvWh: given.pvWh,
    loadWh,
    errorWh: loadWh.map((wh, step) => {
      const spread = 0.15 * (wh + given.pvWh[step]!);
      return within(-spread, spread);
    }),
    capacityWh: given.capacityWh,
    chunks,
    wearMicroEurPerKwh: within(0, 80_000),
    effortMicroEurPerKwh: within(0, 40_000),
    dice: loadWh.map(() => rng.next()),
  };
}

function worldOf({ genesis, exogenous, seed }: StudiedCommunity): World {
  const rng = createRng(deriveSeed(BigInt(seed), 'objectives'));
  const { steps } = exogenous;
  const series = (all: Uint32Array, m: number) => Array.from(all.subarray(m * steps, (m + 1) * steps));
  const homes = genesis.members.map(({ batteryWh }, m) =>
    drawHome(rng, {
      loadWh: series(exogenous.loadWh, m),
      pvWh: series(exogenous.pvWh, m),
      capacityWh: batteryWh,
    }),
  );
  const nets = Array.from({ length: steps }, (_, step) =>
    homes.map((home) => home.pvWh[step]! - home.loadWh[step]!),
  );
  const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);
  return {
    steps,
    referenceMicroEurPerKwh: genesis.params.defaultWholesaleMicroEurPerKwh,
    homes,
    wholesale: Array.from(exogenous.wholesaleMicroEurPerKwh),
    expectedNetWh: nets.map(sum),
    matchedShare: nets.map((net) => {
      const supplyWh = sum(net.filter((wh) => wh > 0));
      const demandWh = -sum(net.filter((wh) => wh < 0));
      return Math.min(supplyWh, demandWh) / Math.max(1, supplyWh, demandWh);
    }),
  };
}

/** A member between two blocks. */
interface RespondingMember {
  home: Household;
  storedWh: number;
  /** Until the step is delivered. */
  plans: Map<number, Plan>;
}

function standingOf(state: StateStore, account: number): Standing {
  const { p2pSteps, gridSteps, bonusBps, penaltyBps, brokenSteps } = state.account(account);
  const { suspendedUntilStep } = state.member(account);
  return {
    rewardCount: p2pSteps,
    penaltyCount: gridSteps,
    bonusBps,
    penaltyBps,
    brokenSteps,
    suspendedUntilStep,
  };
}

/** What the battery holds before `step`, as far as the member knows: the step before is not delivered yet. */
function expectedStoredWh({ home, storedWh, plans }: RespondingMember, step: number): number {
  const coming = plans.get(step - 1);
  if (coming === undefined) return storedWh;
  const rawNetWh = home.pvWh[step - 1]! - coming.loadWh;
  return battery(home, { storedWh, rawNetWh, extraWh: coming.extraWh }).storedWh;
}

function participantsOf(world: World, policy: ResponsePolicy, state: StateStore): Participants {
  const members = world.homes.map((home): RespondingMember => ({ home, storedWh: 0, plans: new Map() }));
  return {
    steps: world.steps,
    observation: (step) => ({ temperatureCentiC: 2000, wholesaleMicroEurPerKwh: world.wholesale[step]! }),
    orders: (step) =>
      members.map((member, account) => {
        const standing = standingOf(state, account);
        const storedWh = expectedStoredWh(member, step);
        const planned = plan({ world, policy, home: member.home, standing, storedWh, step });
        member.plans.set(step, planned);
        if (standing.suspendedUntilStep > step) return null;
        const { forecastNetWh, limitMicroEurPerKwh } = planned;
        return {
          side: forecastNetWh < 0 ? BID : ASK,
          energyWh: Math.abs(forecastNetWh),
          limitMicroEurPerKwh,
        };
      }),
    deliver: (step) =>
      members.map((member) => {
        const { home, storedWh, plans } = member;
        const { loadWh, extraWh } = plans.get(step)!;
        plans.delete(step);
        const pvWh = home.pvWh[step]!;
        const done = battery(home, { storedWh, rawNetWh: pvWh - loadWh, extraWh });
        member.storedWh = done.storedWh;
        return flowOf({ loadWh, pvWh }, -done.netWh, done.storedWh);
      }),
  };
}

function figuresOf(world: World, steps: readonly CommunityStep[], lastFlows: readonly HouseFlow[]) {
  const kpis = kpisOf(steps);
  const leftWh = lastFlows.reduce((sum, { storedWh }) => sum + storedWh, 0);
  const stored = valueNanoEur(leftWh, world.referenceMicroEurPerKwh);
  return {
    sharedWh: Number(kpis.sharedWh),
    membersSavingsNanoEur: Number(kpis.membersSavingsNanoEur),
    localShare: Number(kpis.localShare),
    selfConsumptionShare: Number(kpis.selfConsumptionShare),
    communityCostNanoEur: Number(communityCostNanoEur(steps) - stored),
    participationShare: Number(kpis.participationShare),
    peakWh: Number(kpis.peakWh),
  };
}

export interface ObjectiveTerms {
  objective: string;
  /** How much of a factor to come counts for members today, 0..1. */
  patience: number;
}

/** What a run starts from; `world` makes the homes anew, for a run uses them up. */
export interface ObjectiveCommunity {
  readonly genesis: Genesis;
  readonly world: () => World;
}

/** Homes, weather and prices of a preset. */
export function presetCommunity(study: StudiedCommunity): ObjectiveCommunity {
  return {
    genesis: genesisUnder(study, { rule: 'kda', policy: null, grantNanoEur: 0n }),
    world: () => worldOf(study),
  };
}

/** The model community of a seed under the terms of a preset, all in one zone. */
export function modelCommunity(study: StudiedCommunity): ObjectiveCommunity {
  const genesis = genesisUnder(study, { rule: 'kda', policy: null, grantNanoEur: 0n });
  const world = () => createWorld(Number(study.seed));
  const { homes, referenceMicroEurPerKwh } = world();
  return {
    world,
    genesis: {
      ...genesis,
      params: { ...genesis.params, defaultWholesaleMicroEurPerKwh: referenceMicroEurPerKwh },
      members: genesis.members.slice(0, homes.length).map((member) => ({
        ...member,
        neighbourhood: 0,
        connectionW: MODEL_CONNECTION_W,
      })),
    },
  };
}

/** One community under one objective; the fund begins with nothing. */
export function runObjective(
  community: ObjectiveCommunity,
  { objective, patience }: ObjectiveTerms,
): ObjectiveRun {
  const genesis = {
    ...community.genesis,
    policy: { ...community.genesis.policy, objective: objectiveOf(objective) },
  };
  const world = community.world();
  const state = createGenesisState(genesis);
  const participants = participantsOf(world, { ...genesis.policy, patience }, state);
  const book = createTallyBook(genesis, { fromStep: 0, toStep: world.steps - 1 });
  const flows: (readonly HouseFlow[])[] = [];
  for (const block of runBlocks(genesis, state, participants)) {
    book.add(block.receipts, genesis.policy);
    if (block.flows.length > 0) flows.push(block.flows);
  }
  const { steps: settled, suspensions, members: tallies } = book.tally();
  const aloneStoredWh = world.homes.map(() => 0);
  const steps = settled.map((at) => ({
    ...at,
    members: at.members.map((line) => {
      const { loadWh, pvWh, chargedWh, dischargedWh } = flows[at.step]![line.member]!;
      // The model's own battery, so that the baseline differs only in how it is used.
      const storedWh = aloneStoredWh[line.member]!;
      const alone = battery(world.homes[line.member]!, { storedWh, rawNetWh: pvWh - loadWh, extraWh: 0 });
      aloneStoredWh[line.member] = alone.storedWh;
      return { ...line, loadWh, pvWh, chargedWh, dischargedWh, standAloneWh: -alone.netWh };
    }),
  }));
  const sum = (of: 'bonusNanoEur' | 'penaltyNanoEur') =>
    [...tallies.values()].reduce((total, tally) => total + Number(tally[of]), 0);
  return {
    ...figuresOf(world, steps, flows.at(-1)!),
    suspensions: suspensions.length,
    bonusesNanoEur: sum('bonusNanoEur'),
    penaltiesNanoEur: sum('penaltyNanoEur'),
  };
}
