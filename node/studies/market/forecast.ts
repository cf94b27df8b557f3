/** What members expect of the steps to come: learnt as the daemon's agents learn, or, for a study alone, known. */
import { createHomeForecast, type HomeForecast } from '../../agent/home-forecast.ts';
import type { Outlook } from '../../agent/outlook.ts';
import type { Genesis, Member } from '../../protocol/types.ts';
import { homeOf } from '../../services/member/household-meter.ts';
import { type ExogenousSeries, energyAt } from './exogenous-series.ts';

/** The daemon's own forecasts; roofs of one neighbourhood count as standing in one place, so that they share its sun. */
export function createOwnForecast(given: {
  genesis: Genesis;
  member: Member;
  outlook: Outlook;
}): HomeForecast {
  const { genesis, member, outlook } = given;
  const first = genesis.members.find(({ neighbourhood }) => neighbourhood === member.neighbourhood)!;
  const { latitudeMicroDeg, longitudeMicroDeg } = first;
  const home = { ...homeOf(member), latitudeMicroDeg, longitudeMicroDeg };
  return createHomeForecast({ genesis, home, outlook });
}

/**
 * A forecast that is handed what will happen: for studies of a market without forecast errors. Nothing of a node can
 * have such a thing, for nobody there holds the future.
 */
export function createPerfectForecast(exogenous: ExogenousSeries, member: number): HomeForecast {
  return {
    learn: () => {},
    forecast(step) {
      // Beyond the study a plan needs some value: the last one.
      return energyAt(exogenous, member, Math.min(step, exogenous.steps - 1));
    },
  };
}
