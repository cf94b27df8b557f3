/** The market-only study beside a run on nodes, real or simulated. It supplies the run's warm-up and its policy's effect. */

import { stepsPerDay } from '../../../chain/market/windows.ts';
import type { HomeModel } from '../../../home/household/model.ts';
import { findNodePolicy } from '../../../inputs/config/node-policy.ts';
import type { ControllerEffect } from '../../../outputs/reports/controller.ts';
import type { PolicyEffect } from '../../../outputs/reports/effect.ts';
import { drawStudyCommunity, type StudyChoice } from '../market/community.ts';
import { drawCommunity } from '../market/drawn-community.ts';
import { measureController } from './controller-effect.ts';
import { hasMeasurableEffect, measureEffect } from './effect.ts';
import { warmUp } from './warm-up.ts';

export interface CompanionStudy {
  /** By member, after the warm-up; empty without one. */
  readonly models: readonly HomeModel[];
  /** Null without a policy, and for a long run. */
  measureEffect(): Promise<PolicyEffect | null>;
  /** Null without a controller. */
  measureController(): Promise<ControllerEffect | null>;
}

/** Runs the warm-up at once. Throws POLICY_FILE, and the signal's reason. */
export async function startCompanionStudy(
  choice: StudyChoice & { readonly optimum?: boolean | undefined },
  signal: AbortSignal,
): Promise<CompanionStudy> {
  const { preset, genesis } = drawCommunity(choice.preset, choice.seed, choice.config, choice);
  const { steps = preset.steps, policyFile, optimum } = choice;
  const hasEffect = hasMeasurableEffect(genesis, {
    steps,
    policyFile,
    nodePolicy: findNodePolicy(choice.objective),
  });

  // The warm-up alone reads no further than the first day.
  const drawnSteps = hasEffect || choice.controller ? steps : Math.min(steps, stepsPerDay(genesis));
  const draw = () => drawStudyCommunity({ ...choice, steps: drawnSteps }, signal);
  const warmed = choice.warmUpDays ? await warmUp(await draw(), { policyFile }, signal) : null;

  return {
    models: warmed?.models ?? [],
    measureEffect: async () =>
      hasEffect ? measureEffect(warmed ?? (await draw()), { policyFile, optimum }, signal) : null,
    measureController: async () => measureController(warmed ?? (await draw()), { policyFile }, signal),
  };
}
