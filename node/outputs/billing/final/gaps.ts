/** A member's steps that have neither a reading of their own nor official data. */
import { sumBy } from '../../../platform/util/sums.ts';
import { MINUTE_MS } from '../../../platform/util/time.ts';
import type { Estimate } from '../model/totals.ts';
import { estimatedSteps } from './report.ts';
import type { SettledMember } from './settle-month.ts';

/** Null without such steps. */
export function sumGaps(member: SettledMember, stepMs: number): Estimate | null {
  const { readings } = member;
  const steps = estimatedSteps(member);
  if (steps.length === 0) return null;

  const readWh = (i: number) => readings[i]!.importWh + readings[i]!.exportWh;
  const billedWh = (i: number) => readWh(i) - readings[i]!.gap!.correctedWh;
  const sumBilledWh = (some: readonly number[]) => Math.max(0, sumBy(some, billedWh));

  const kinds = { late: { steps: 0, energyWh: 0 }, open: { steps: 0, energyWh: 0 } };
  let first = 0;
  for (const [k, step] of steps.entries()) {
    const isLate = readings[step]!.gap!.metering === 'catch-up';
    if (!isLate && steps[k + 1] === step + 1) continue;

    // A late reading may include an earlier month's energy, and may leave estimates that later steps refund.
    const gap = steps.slice(first, k + 1);
    const kind = kinds[isLate ? 'late' : 'open'];
    kind.steps += gap.length;
    kind.energyWh += isLate ? Math.min(readWh(step), sumBilledWh(gap)) : sumBilledWh(gap);
    first = k + 1;
  }

  return {
    method: 'chain',
    steps: steps.length,
    energyWh: sumBilledWh(steps),
    kinds,
    stepMinutes: stepMs / MINUTE_MS,
  };
}
