/** Announces the incentives of a built-in policy, from public chain data only. Used by every host. */

import { DECREE_SEQUENCES } from '../../../chain/core/mempool.ts';
import {
  capRates,
  computeIncentiveCaps,
  expectedTerms,
  findAnnounceableSteps,
  maxRateMicroEurPerKwh,
} from '../../../chain/market/incentives.ts';
import { OBJECTIVES } from '../../../chain/market/regulator.ts';
import { sharingTerms } from '../../../chain/market/sharing/terms.ts';
import { calendarMs, openSteps, stepsPerDay } from '../../../chain/market/windows.ts';
import { computeBalanceNanoEur, FUND } from '../../../chain/protocol/accounts.ts';
import { createBody } from '../../../chain/protocol/codec.ts';
import { currencyScale } from '../../../chain/protocol/currency-scale.ts';
import type { AnnouncedStep } from '../../../chain/protocol/incentives.ts';
import { localClock } from '../../../chain/protocol/locale.ts';
import type { SettlementLine } from '../../../chain/protocol/receipts.ts';
import type { StateStore } from '../../../chain/protocol/state-interface.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { rulesOfState } from '../../../chain/protocol/versions.ts';
import { createCommunityForecast } from '../../../home/agent/community-forecast.ts';
import { createOutlook } from '../../../home/agent/outlook.ts';
import type { WarmStart } from '../../../home/household/model.ts';
import type { NodePolicy } from '../../../inputs/config/node-policy.ts';
import { homesOf, publicViewOf } from '../member/market-events.ts';
import { PRIORS } from '../member/priors.ts';
import { createFundForecast, type FundForecast } from './objective-funding.ts';
import { createUseHistory } from './objective-limit.ts';
import { createAnnouncementQueue } from './objective-queue.ts';
import { chooseRushRates, createLevyWeight, objectiveRates } from './objective-rates.ts';
import type { Regulator } from './regulator.ts';

/** Each announcement covers two days, so agents always know the day that they plan, even if one comes late. */
const ANNOUNCEMENTS_PER_DAY = 2;

/** Whether there are incentives to announce: for the node's policy, or for a present or coming objective. */
export function hasAnnouncingObjective(state: StateStore, nodePolicy?: NodePolicy): boolean {
  const policies = [state.policy(), ...state.pendingPolicies().map(({ policy }) => policy)];
  return (
    rulesOfState(state).announcesIncentives &&
    (nodePolicy !== undefined || policies.some(({ objective }) => OBJECTIVES[objective] !== 'none'))
  );
}

interface ObjectiveOptions {
  readonly nodePolicy?: NodePolicy | undefined;
  /** Default: true. */
  readonly protectMembers?: boolean | undefined;
  /** The warm-up of a simulated community, which trains the regulator's forecasts as it does the members'. */
  readonly history?: WarmStart['history'] | undefined;
}

/** Withholds each reward that the fund is not expected to pay, after the earlier steps that are still unsettled. */
function withholdUnfunded(
  genesis: Genesis,
  state: StateStore,
  funding: FundForecast,
  wanted: readonly AnnouncedStep[],
): AnnouncedStep[] {
  const termsOf = expectedTerms(genesis, state);
  const unsettled = state.announced().filter(({ step }) => step < wanted[0]!.step);
  const planned = [...unsettled, ...wanted].map((entry) => {
    const { policy, prices } = termsOf(entry.step);
    const caps = computeIncentiveCaps(policy.tariff, prices);
    return { ...entry, ...capRates(entry, caps), rewardCapMicroEurPerKwh: caps.sharedRewardMicroEurPerKwh };
  });

  const funded = funding.findFundedSteps(planned, {
    balanceNanoEur: Number(computeBalanceNanoEur(state.systemBalance(FUND))),
    reserveNanoEur: Number(sharingTerms(genesis, state.policy().tariff).fundReserveNanoEur),
  });
  return wanted.map((entry) =>
    funded.has(entry.step) ? entry : { ...entry, sharedRewardMicroEurPerKwh: 0 },
  );
}

function createPlanner(genesis: Genesis, first: StateStore, options: ObjectiveOptions) {
  const { nodePolicy, protectMembers = true, history = [] } = options;
  let latest = first;
  const outlook = createOutlook({ genesis, usual: PRIORS, history });
  const community = createCommunityForecast({ genesis, outlook, history, homes: () => homesOf(latest) });
  const uses = createUseHistory(genesis);
  const weights = new Map<number, number>();

  const funding = createFundForecast(stepsPerDay(genesis));
  for (const [i, { netImportsWh }] of history.entries()) funding.learn(i - history.length, netImportsWh);

  return {
    observe(lines: readonly SettlementLine[], state: StateStore, clockMs: number): void {
      if (lines.length === 0) return;

      latest = state;
      outlook.observe(publicViewOf(genesis, state, clockMs));
      community.observe(lines);
      uses.observe(lines, state, (step) => weights.get(step) ?? 1);

      for (const [step, settled] of Map.groupBy(lines, (line) => line.step)) {
        const netImportsWh = settled.map(({ importWh, exportWh }) => importWh - exportWh);
        funding.learn(step, netImportsWh);
        weights.delete(step);
      }
    },
    /** The rates of every step that can be announced, each under the policy that will apply to it. */
    plan(state: StateStore, clockMs: number): AnnouncedStep[] {
      const view = publicViewOf(genesis, state, clockMs);
      outlook.observe(view);
      // Drops the forecasts that were made for an earlier view.
      community.observe([]);

      const { first: from, end } = findAnnounceableSteps(genesis, clockMs);
      const termsOf = expectedTerms(genesis, state);
      const steps = Array.from({ length: end - from }, (_, i) => {
        const { policy } = termsOf(from + i);
        const { prices, demandWh } = community.at(from + i, { ...view, policy });
        const rewardCapMicroEurPerKwh = computeIncentiveCaps(
          policy.tariff,
          prices,
        ).sharedRewardMicroEurPerKwh;
        return { step: from + i, policy, prices, demandWh, rewardCapMicroEurPerKwh };
      });

      const weightOf = createLevyWeight(steps);
      for (const expected of steps) weights.set(expected.step, weightOf(expected));

      const period = { steps, members: uses.members(), protectMembers };
      const maxRate = maxRateMicroEurPerKwh(state.policy().tariff);
      const rules = OBJECTIVES.map((name) => objectiveRates(name, period, maxRate));
      const wanted = steps.map((expected) => {
        const { step, policy } = expected;
        if (nodePolicy === undefined || OBJECTIVES[policy.objective] !== 'none')
          return { step, ...rules[policy.objective]!(expected) };

        const { hour } = localClock(policy)(calendarMs(genesis, step));
        return { step, ...chooseRushRates(hour, currencyScale(policy.tariff)) };
      });

      // The protecting rule has set its reward by what its levy raises, and counts on it to protect members.
      return protectMembers ? wanted : withholdUnfunded(genesis, state, funding, wanted);
    },
  };
}

/** Changes when a policy is scheduled or comes into force. */
const scheduleKey = (state: StateStore): string =>
  [
    state.policy().objective,
    ...state.pendingPolicies().map((each) => `${each.fromStep} ${each.policy.objective}`),
  ].join();

/** The objective of each step that can be announced. */
function objectivesOf(genesis: Genesis, state: StateStore, clockMs: number): Map<number, number> {
  const { first, end } = findAnnounceableSteps(genesis, clockMs);
  const termsOf = expectedTerms(genesis, state);
  return new Map(
    Array.from({ length: end - first }, (_, i) => [first + i, termsOf(first + i).policy.objective]),
  );
}

/** Under `none` without a node policy, and before protocol 7, it only withdraws an earlier objective's announcements. */
export function createObjectiveRegulator(genesis: Genesis, options: ObjectiveOptions = {}): Regulator {
  const intervalSteps = Math.ceil(stepsPerDay(genesis) / ANNOUNCEMENTS_PER_DAY);
  const queue = createAnnouncementQueue();
  let planner: ReturnType<typeof createPlanner> | null = null;
  let planned: { untilStep: number; key: string; objectives: Map<number, number> } | null = null;

  const ensurePlanner = (state: StateStore) => {
    if (hasAnnouncingObjective(state, options.nodePolicy)) planner ??= createPlanner(genesis, state, options);
    return planner;
  };

  return {
    observe(receipts, state, _evidence, clockMs) {
      ensurePlanner(state)?.observe(receipts.settlements, state, clockMs);
    },
    decrees(state, clockMs) {
      const active = ensurePlanner(state);
      if (active === null) return [];

      const { first } = findAnnounceableSteps(genesis, clockMs);
      const key = scheduleKey(state);
      if (planned === null || key !== planned.key || first >= planned.untilStep) {
        const objectives = objectivesOf(genesis, state, clockMs);
        const changed = [...(planned?.objectives ?? [])].filter(
          ([step, was]) => objectives.get(step) !== was,
        );
        queue.adopt(state, new Set(changed.map(([step]) => step)));
        queue.set(active.plan(state, clockMs));
        planned = { untilStep: first + intervalSteps, key, objectives };
      }

      const entries = queue.missing(state, first);
      if (entries.length === 0) return [];

      const step = openSteps(genesis, clockMs).first;
      const slot = { step, account: 0, sequence: state.market().adminSequence % DECREE_SEQUENCES };
      const body = createBody({ kind: 'announce', ...slot, payload: { entries } });
      queue.noteIssued(body);
      return [body];
    },
    noteAnnouncement: (body) => queue.noteIncluded(body, planned === null),
  };
}
