/** Load and PV forecast of a member's home, learnt from its own meter. */

import { calendarMs } from '../../chain/market/windows.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { createLoadForecaster } from '../forecast/load-forecaster.ts';
import { createPvForecaster } from '../forecast/pv/forecaster.ts';
import type { Home, PrivateTerms } from './interface.ts';
import type { Outlook } from './outlook.ts';

export interface HomeEnergy {
  readonly loadWh: number;
  readonly pvWh: number;
}

export interface HomeForecast {
  /** Records a delivered step. Steps arrive in order, possibly with gaps. The temperature defaults to the outlook's. */
  learn(step: number, delivered: HomeEnergy & { readonly temperatureCentiC?: number | undefined }): void;
  forecast(step: number): HomeEnergy;
}

export function createHomeForecast(
  given: { genesis: Genesis; home: Home; outlook: Outlook } & Pick<PrivateTerms, 'hasNoLoad'>,
): HomeForecast {
  const { genesis, home, outlook, hasNoLoad } = given;
  const { stepNominalMs: stepMs, calendarStartMs } = genesis.params;
  const { latitudeMicroDeg, longitudeMicroDeg, pvWp } = home;
  const place = { latitudeMicroDeg, longitudeMicroDeg };
  const stepOf = (startMs: number) => Math.floor((startMs - calendarStartMs) / stepMs);

  const cloudlessAt = outlook.cloudlessAt(place);
  const pv = createPvForecaster({
    system: { ...place, pvWp },
    stepMs,
    cloudlessAt: (startMs) => cloudlessAt(stepOf(startMs)),
  });

  const load = createLoadForecaster({
    attributes: home.attributes,
    stepMs,
    mostW: home.connectionW,
    localTime: (startMs) => outlook.localTime(stepOf(startMs)),
  });

  return {
    learn(step, { loadWh, pvWh, temperatureCentiC = outlook.temperatureCentiC(step) }) {
      const startMs = calendarMs(genesis, step);
      pv.learn({ startMs, energyWh: pvWh });
      load.learn({ startMs, energyWh: loadWh, temperatureCentiC });
    },
    forecast(step) {
      const startMs = calendarMs(genesis, step);
      return {
        loadWh: hasNoLoad
          ? 0
          : load.expectedWh({ startMs, temperatureCentiC: outlook.temperatureCentiC(step) }),
        pvWh: pv.expectedWh(startMs),
      };
    },
  };
}
