import { describe, expect, it } from 'vitest';
import { PRIORS } from '../../../daemon/roles/member/priors.ts';
import { createOutlook } from '../../../home/agent/outlook.ts';
import { studyCommunity } from './community.ts';
import { createOwnForecast, createPerfectForecast } from './forecast.ts';

const STEPS = 10 * 24;
const { genesis, exogenous } = studyCommunity({ preset: 'demo', config: null, seed: '3', steps: STEPS });

describe('forecasts of a study', () => {
  it("beat the typical profile after a week of a home's history", () => {
    const outlook = createOutlook({ genesis, usual: PRIORS });
    let [missedWh, unlearntWh] = [0, 0];
    for (const [m, member] of genesis.members.entries()) {
      const own = createOwnForecast({ genesis, member, outlook });
      const never = createOwnForecast({ genesis, member, outlook });
      for (let step = 0; step < STEPS - 2; step++) {
        const at = m * STEPS + step;
        own.learn(step, { loadWh: exogenous.loadWh[at]!, pvWh: exogenous.pvWh[at]! });
        if (step < 7 * 24) continue;
        const loadWh = exogenous.loadWh[at + 2]!;
        missedWh += Math.abs(own.forecast(step + 2).loadWh - loadWh);
        unlearntWh += Math.abs(never.forecast(step + 2).loadWh - loadWh);
      }
    }
    expect(missedWh).toBeLessThan(0.75 * unlearntWh);
  });

  it('use perfect foresight only on request', () => {
    const perfect = createPerfectForecast(exogenous, 1);
    expect(perfect.forecast(5)).toEqual({
      loadWh: exogenous.loadWh[STEPS + 5],
      pvWh: exogenous.pvWh[STEPS + 5],
    });
    expect(perfect.forecast(STEPS + 9)).toEqual(perfect.forecast(STEPS - 1));
  });
});
