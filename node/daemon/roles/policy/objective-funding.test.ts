import { expect, it } from 'vitest';
import { NO_RATES } from '../../../chain/protocol/incentives.ts';
import { createFundForecast } from './objective-funding.ts';

/** In a day of four steps, each shares 100 Wh, which costs 2 x 100 x 5 = 1000. The second also exports `exportWh`. */
function findFunded({ exportWh = 0, balanceNanoEur = 0, reserveNanoEur = 0, knownSteps = 4 }) {
  const forecast = createFundForecast(4);
  for (let step = -knownSteps; step < 0; step++)
    forecast.learn(step, [100, -100, step === -3 ? -exportWh : 0]);

  const rates = { ...NO_RATES, exportLevyMicroEurPerKwh: 10, rewardCapMicroEurPerKwh: 5 };
  const planned = [0, 1, 2, 3, 4, 5].map((step) => ({ step, ...rates }));
  return [...forecast.findFundedSteps(planned, { balanceNanoEur, reserveNanoEur })];
}

it.each([
  ['nothing without income', {}, []],
  ['nothing from a levy of 990', { exportWh: 99 }, []],
  ['one step a day from a levy of 1010', { exportWh: 101 }, [1, 5]],
  ['no step before the levy, or after the refund', { exportWh: 9000 }, [1, 2, 3, 5]],
  ['the next morning from a reserve', { exportWh: 9000, reserveNanoEur: 1001 }, [1, 2, 3, 4, 5]],
  ['as many steps as the balance covers', { balanceNanoEur: 2500 }, [0, 1]],
  ['no step whose cost is unknown', { balanceNanoEur: 9000, knownSteps: 1 }, [3]],
])('funds %s', (_, given, steps) => {
  expect(findFunded(given)).toEqual(steps);
});
