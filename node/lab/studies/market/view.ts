/** The chain as the members of a study see it. */

import { expectedIncentives } from '../../../chain/market/incentives.ts';
import { forecastReference } from '../../../chain/market/observations.ts';
import { openSteps } from '../../../chain/market/windows.ts';
import type { StateStore } from '../../../chain/protocol/state-interface.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { rulesOfStep } from '../../../chain/protocol/versions.ts';
import { sumCreditNanoEur } from '../../../daemon/roles/member/market-events.ts';
import type { MarketView } from '../../../home/agent/interface.ts';

/** The market view before a block; `memberView` adds each member's factors and suspension. */
export function viewOf(genesis: Genesis, state: StateStore, clockMs: number, height: number): MarketView {
  const { wholesaleMicroEurPerKwh, temperatureCentiC } = state.market();

  const references = new Map<number, number>();
  const { first, end } = openSteps(genesis, clockMs);
  for (let step = first; step < end; step++) {
    // All oracles of a study report the same values.
    const [report] = state.observations(step);
    const price = forecastReference({ state, genesis }, step) ?? report?.wholesaleMicroEurPerKwh;
    if (price !== undefined) references.set(step, price);
  }

  return {
    clockMs,
    height,
    wholesaleMicroEurPerKwh,
    temperatureCentiC,
    references,
    incentives: expectedIncentives(genesis, state, references),
    policy: state.policy(),
    isNetted: (step) => rulesOfStep(state, step).settlesOnDelivery,
    bonusBps: 0,
    penaltyBps: 0,
    suspendedUntilStep: 0,
  };
}

export function memberView(state: StateStore, view: MarketView, account: number): MarketView {
  const { bonusBps, penaltyBps } = state.account(account);
  return {
    ...view,
    bonusBps,
    penaltyBps,
    suspendedUntilStep: state.member(account).suspendedUntilStep,
    findCreditNanoEur: () => sumCreditNanoEur(state, account),
  };
}
