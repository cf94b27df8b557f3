/** What a simulated home used and made before its agent came: a real member reads that from the meter it has had. */
import type { PastStep } from '../../agent/warm-up.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import { calendarMs } from '../../market/windows.ts';
import type { Genesis, Member } from '../../protocol/types.ts';
import { buildHousehold } from './household-meter.ts';

const PAST_MS = 7 * 86_400_000;

/** Steps of a week. */
export function pastStepsOf({ params }: Pick<Genesis, 'params'>): number {
  return PAST_MS / params.stepNominalMs;
}

/** The week before a step, which may be the first of the community. */
export function pastOf(
  given: { config: NodeConfig; genesis: Genesis; member: Member },
  untilStep: number,
): PastStep[] {
  const { genesis } = given;
  const household = buildHousehold(given, () => null);
  const steps = pastStepsOf(genesis);
  return Array.from({ length: steps }, (_, i) => {
    const step = untilStep - steps + i;
    const interval = { startMs: calendarMs(genesis, step), durationMs: genesis.params.stepNominalMs };
    const { loadWh, pvWh } = household.deliver(interval);
    return { step, loadWh, pvWh };
  });
}
