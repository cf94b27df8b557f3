/** Members' forecasts: learnt as by the daemon's agents or, in studies only, perfect. */

import type { Genesis, Member } from '../../../chain/protocol/types.ts';
import { homeOf } from '../../../daemon/roles/metering/household-meter.ts';
import { createHomeForecast, type HomeForecast } from '../../../home/agent/home-forecast.ts';
import type { Outlook } from '../../../home/agent/outlook.ts';
import { type ExogenousSeries, energyAt } from './exogenous-series.ts';

/** The daemon's forecasts; all roofs of a neighbourhood use one location, so that they share the sun's position. */
export function createOwnForecast(given: {
  genesis: Genesis;
  member: Member;
  outlook: Outlook;
  hasNoLoad?: boolean | undefined;
}): HomeForecast {
  const { genesis, member, outlook, hasNoLoad } = given;
  const first = genesis.members.find(({ neighbourhood }) => neighbourhood === member.neighbourhood)!;
  const { latitudeMicroDeg, longitudeMicroDeg } = first;
  const home = { ...homeOf(member), latitudeMicroDeg, longitudeMicroDeg };
  return createHomeForecast({ genesis, home, outlook, hasNoLoad });
}

/**
 * A forecast that returns the realised values, for studying a market without forecast errors. Not available on nodes.
 */
export function createPerfectForecast(exogenous: ExogenousSeries, member: number): HomeForecast {
  return {
    learn: () => {},
    forecast(step) {
      // Plans that extend beyond the study reuse its last value.
      return energyAt(exogenous, member, Math.min(step, exogenous.steps - 1));
    },
  };
}
