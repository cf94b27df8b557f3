import { createPeriodSettlement } from '../period.ts';
import type { MemberTotals, Opening, PeriodStep } from '../period-types.ts';

/** Settles steps in order. With a generator, memory does not grow with their number. */
export function settlePeriod(steps: Iterable<PeriodStep>, opening?: Opening): MemberTotals[] {
  const settlement = createPeriodSettlement(opening);
  for (const step of steps) settlement.add(step);
  return settlement.members();
}
