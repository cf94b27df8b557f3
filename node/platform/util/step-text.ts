/** Describes the step of a testnet's manual clock. */

export const describeStep = (step: number): string => (step < 0 ? 'before step 0' : `at step ${step}`);

/** Says that a command has advanced a manual clock into another step; nothing if it has not. */
export function describeStepChange(steps: { from: number; to: number } | null): string[] {
  if (steps === null || steps.to < 0 || steps.to <= steps.from) return [];
  const from = steps.from < 0 ? 'before step 0' : `step ${steps.from}`;

  return [`This command advanced the manual clock from ${from} to step ${steps.to}.`];
}
