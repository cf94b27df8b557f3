/** Runs a community's homes through the days before step 0, so that a short run is taken from the middle of its life. */

import { findAnnounceableSteps } from '../../../chain/market/incentives.ts';
import { calendarMs, stepsPerDay } from '../../../chain/market/windows.ts';
import { NO_RATES } from '../../../chain/protocol/incentives.ts';
import type { MarketView } from '../../../home/agent/interface.ts';
import type { WarmStart } from '../../../home/household/model.ts';
import type { HomeState } from '../../../home/household/step.ts';
import { deriveSeed } from '../../../platform/util/rng.ts';
import type { StudiedCommunity } from '../market/community.ts';
import { seriesBefore } from '../market/exogenous-series.ts';
import type { SettledStep } from '../market/run.ts';
import { type PolicyTerms, runUnderPolicy } from './run.ts';

const EMPTY: HomeState = { storedWh: 0, flexible: [] };
/** Unlike no start at all, this leaves the end open: cars stay beyond the last step. */
const EMPTY_START: WarmStart = {
  stores: EMPTY,
  standAlone: EMPTY,
  uncontrolled: EMPTY,
  firstIncentives: [],
  history: [],
};

/** The community during its warm-up days, as a study of its own that starts empty. */
export function communityBefore(community: StudiedCommunity): StudiedCommunity {
  const { genesis: later, warmUpDays, prices, seed } = community;
  const perDay = stepsPerDay(later);
  const steps = warmUpDays * perDay;
  const genesis = { ...later, params: { ...later.params, calendarStartMs: calendarMs(later, -steps) } };
  const models = community.models.map((model) => ({ ...model, start: EMPTY_START }));
  const feedsSeed = deriveSeed(BigInt(seed), 'weather');
  const exogenous = seriesBefore(community.exogenous, { genesis, steps, feedsSeed, models });

  // Where a price file does not reach back, the run's own first day stands in.
  const runPrices = community.exogenous.wholesaleMicroEurPerKwh;
  for (let step = 0; prices && step < steps; step++) {
    exogenous.wholesaleMicroEurPerKwh[step] =
      prices.stepPriceAt(calendarMs(genesis, step)) ?? runPrices[step % perDay] ?? runPrices.at(-1)!;
  }

  const agentSeeds = community.agentSeeds.map((agent) => deriveSeed(agent, 'warm-up'));
  return { ...community, genesis, exogenous, models, agentSeeds, warmUpDays: 0, controller: undefined };
}

/** Drops the flows that a home's state carries from its last step. */
const keepStores = ({ storedWh, flexible }: HomeState): HomeState => ({
  storedWh,
  flexible: flexible.map(({ owedWh }) => ({ owedWh })),
});

/**
 * Returns the community with the starts that its warm-up under `terms` leaves. The baselines do not depend on the
 * policy, so a community that was warmed up before keeps theirs. Throws POLICY_FILE, and the signal's reason.
 */
export async function warmUp(
  community: StudiedCommunity,
  terms: PolicyTerms,
  signal: AbortSignal,
): Promise<StudiedCommunity> {
  if (community.warmUpDays === 0) return community;

  const history: WarmStart['history'][number][] = [];
  const onStep = ({ clearing, flows }: SettledStep) =>
    history.push({
      wholesaleMicroEurPerKwh: clearing.wholesaleMicroEurPerKwh,
      netImportsWh: flows.map(({ importWh, exportWh }) => importWh - exportWh),
    });
  let announced: MarketView['incentives'];
  const onView = (view: MarketView) => {
    announced = view.incentives;
  };

  const hasBaselines = community.models.every(({ start }) => start !== undefined);
  const result = await runUnderPolicy(
    communityBefore(community),
    { ...terms, onStep, onView, phase: 'warm-up', standAlone: hasBaselines ? false : undefined },
    signal,
  );

  const { first } = findAnnounceableSteps(community.genesis, community.genesis.timeMs);
  const firstIncentives = Array.from(
    { length: first },
    (_, step) => announced?.get(history.length + step) ?? NO_RATES,
  );

  const models = community.models.map((model, member) => {
    const { stores, standAlone, uncontrolled, record } = {
      ...EMPTY_START,
      ...model.start,
      ...result.stores[member],
    };
    const start = {
      stores: keepStores(stores),
      standAlone: keepStores(standAlone),
      uncontrolled: keepStores(uncontrolled),
      record,
      firstIncentives,
      history,
    };
    return { ...model, start };
  });
  return { ...community, models };
}
