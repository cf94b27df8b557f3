/** Limits announced rewards to the steps in which the fund is expected to hold the money for them. */
import type { AnnouncedStep } from '../../../chain/protocol/incentives.ts';
import { sumBy } from '../../../platform/util/sums.ts';

/** The community's metered energy in a step. */
interface StepUse {
  readonly sharedWh: number;
  readonly unsharedImportWh: number;
  readonly unsharedExportWh: number;
}

interface Fund {
  readonly balanceNanoEur: number;
  /** What the fund keeps when it refunds its surplus at the end of a day. */
  readonly reserveNanoEur: number;
}

interface PlannedStep extends AnnouncedStep {
  /** The most that a reward and a bonus for trading pay together. */
  readonly rewardCapMicroEurPerKwh: number;
}

export interface FundForecast {
  /** Records the members' net imports in a step, whose number is negative in a warm-up. */
  learn(step: number, netImportsWh: readonly number[]): void;
  /** `planned` holds the unsettled steps in order. Each is expected to repeat the same step of the latest day. */
  findFundedSteps(planned: readonly PlannedStep[], fund: Fund): Set<number>;
}

export function createFundForecast(stepsPerDay: number): FundForecast {
  const latest = new Map<number, StepUse>();
  const findSlot = (step: number) => ((step % stepsPerDay) + stepsPerDay) % stepsPerDay;

  return {
    learn(step, netImportsWh) {
      const importWh = sumBy(netImportsWh, (wh) => Math.max(0, wh));
      const exportWh = sumBy(netImportsWh, (wh) => Math.max(0, -wh));
      const sharedWh = Math.min(importWh, exportWh);
      latest.set(findSlot(step), {
        sharedWh,
        unsharedImportWh: importWh - sharedWh,
        unsharedExportWh: exportWh - sharedWh,
      });
    },

    findFundedSteps(planned, { balanceNanoEur, reserveNanoEur }) {
      const funded = new Set<number>();
      let fundNanoEur = balanceNanoEur;

      for (const { step, ...rates } of planned) {
        const use = latest.get(findSlot(step));
        if (use !== undefined) {
          const leviesNanoEur =
            use.unsharedImportWh * rates.importLevyMicroEurPerKwh +
            use.unsharedExportWh * rates.exportLevyMicroEurPerKwh;
          // Both sides of a shared kWh are paid. Bonuses draw on the fund even in a step without a reward.
          const dueNanoEur = 2 * use.sharedWh * rates.rewardCapMicroEurPerKwh;

          fundNanoEur = Math.max(0, fundNanoEur + leviesNanoEur - dueNanoEur);
          if (fundNanoEur > 0) funded.add(step);
        }

        if (findSlot(step + 1) === 0) fundNanoEur = Math.min(fundNanoEur, reserveNanoEur);
      }
      return funded;
    },
  };
}
