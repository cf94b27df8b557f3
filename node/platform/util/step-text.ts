/** Where a testnet's manual clock stands, in words. */

export const describeStep = (step: number): string => (step < 0 ? 'before step 0' : `in step ${step}`);

/** Says that a command has moved a manual clock into another step; nothing if it has not. */
export function describeStepChange(steps: { from: number; to: number } | null): string[] {
  if (steps === null || steps.to < 0 || steps.to <= steps.from) return [];
  return [
    `This needed time: the clock stood ${describeStep(steps.from)}, and now stands in step ${steps.to}.`,
  ];
}
