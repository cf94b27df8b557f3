/** A loose lower bound on the grid import that a community's stores allow. Only `summary.json` has it. */

import { localClock } from '../../../chain/protocol/locale.ts';
import { homeBatteries } from '../../../home/analytics/kpi/stand-alone.ts';
import { yieldToSignal } from '../../../platform/time/yield.ts';
import type { StudiedCommunity } from '../market/community.ts';
import { energyAt } from '../market/exogenous-series.ts';
import { createOptimumSolver } from '../optimum/optimum.ts';
import { communityBefore } from './warm-up.ts';

/** The optimum's prices per imported kWh. The run's is a little higher, so that ties are decided in its favour. */
const IMPORT_WEIGHT = { warmUp: 1_000_000, run: 1_001_000 };

/**
 * Dispatches all batteries, cars and water heaters with perfect foresight, through a warm-up of its own and the run,
 * and returns the run's grid import in Wh. It does not depend on the policy.
 */
export async function solveLeastImport(community: StudiedCommunity, signal?: AbortSignal): Promise<number> {
  const before = community.warmUpDays === 0 ? null : communityBefore(community);
  const warmUpSteps = before?.exogenous.steps ?? 0;
  const steps = warmUpSteps + community.exogenous.steps;
  const { genesis, models } = before ?? community;
  const clock = localClock(genesis.policy);

  const solver = await createOptimumSolver({
    homes: genesis.members,
    batteries: homeBatteries(genesis, undefined, models),
    models: models.map((model) => ({ ...model, supplier: undefined })),
    calendar: genesis,
    steps,
    firstCountedStep: warmUpSteps,
    offsetMs: (utcMs) => clock(utcMs).offsetMs,
    hasCharges: false,
  });

  for (let step = 0; step < steps; step++) {
    const [{ exogenous }, index, weight] =
      before && step < warmUpSteps
        ? [before, step, IMPORT_WEIGHT.warmUp]
        : [community, step - warmUpSteps, IMPORT_WEIGHT.run];
    await yieldToSignal(signal);
    solver.add({
      step,
      wholesaleMicroEurPerKwh: 0,
      prices: { buyMicroEurPerKwh: weight, sellMicroEurPerKwh: 0, chargesMicroEurPerKwh: 0 },
      energy: genesis.members.map((_, member) => energyAt(exogenous, member, index)),
    });
  }

  return solver.result().gridImportWh;
}
