/** Validates `--controller` before a run. */
import { loadController } from '../daemon/roles/member/controller-file.ts';
import { type ControllerChoice, chooseController } from '../inputs/community/controller-choice.ts';
import { type LoadedCommunity, memberNames } from '../inputs/community/file/plan.ts';
import { usageError } from '../platform/util/usage-error.ts';
import type { ControllerArguments } from './controller-option.ts';

/** Loads the file once, so that a fault shows before the run. Throws USAGE, CONTROLLER_FILE. */
export function checkControllerOption(
  { controller, controllerMember }: ControllerArguments,
  community: LoadedCommunity | null,
): ControllerChoice | undefined {
  if (controller === undefined) return undefined;
  if (Array.isArray(controller)) throw usageError('--controller is given more than once', 'give one file');

  const choice = chooseController(controller, controllerMember, memberNames(community?.plan));
  loadController({ path: choice.file, seed: '0' }).close();
  return choice;
}

/** A simulation's summary leaves such a controller out. */
export function describeIdleController(
  { controller }: ControllerArguments,
  summary: { controller?: unknown },
): string[] {
  if (controller === undefined || summary.controller !== undefined) return [];
  return [
    `${controller} changed no proposal and never failed, so the results are those without a controller.`,
  ];
}
