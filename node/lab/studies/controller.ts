/** Runs a controller file in a simulation. */
import { loadController } from '../../daemon/roles/member/controller-file.ts';
import type { ControllerLink, ControllerTally } from '../../home/agent/controller/interface.ts';
import { type ControllerChoice, isControlled } from '../../inputs/community/controller-choice.ts';

export type FindController = (member: number | null) => ControllerLink | undefined;

/** Each run loads the file afresh, in one thread for all its homes. Throws CONTROLLER_FILE. */
export async function withController<T>(
  { controller: choice, seed }: { controller?: ControllerChoice | undefined; seed: string },
  run: (findController: FindController) => Promise<T>,
): Promise<{ result: T; tally: ControllerTally | undefined }> {
  const controller = choice && loadController({ path: choice.file, seed });

  try {
    const result = await run((member) => (isControlled(choice, member) ? controller : undefined));
    return { result, tally: controller?.tally };
  } finally {
    controller?.close();
  }
}
