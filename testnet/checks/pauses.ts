/**
 * Checks that an agent paused only around a gap in its home's readings, or for a register that missed energy. No other
 * check misses orders never decided.
 */
import { deliveryStartMs } from '../../node/chain/market/windows.ts';
import { accountName } from '../../node/chain/protocol/accounts.ts';
import type { Findings } from '../../node/outputs/reports/chain/check.ts';
import { HOUR_MS } from '../../node/platform/util/time.ts';
import { blame, type Charge, listDuring, type MarketEvidence } from './causes.ts';
import { type Activity, listActivities } from './records.ts';

/** An agent must have resumed once this many steps in a row were exact. */
const EXACT_STEPS = 3;
/** Readings this late can still settle exactly, but the agent could not know that they would come. */
const LATE_STEPS = 1.25;
/** A register shows that it works by counting 100 Wh, which takes this long at the least power that is compared. */
const RECOVERY_MS = 2 * HOUR_MS;

/** Returns a test of whether a step lies in a gap: the chain has no exact reading, or the meter was late. */
function findGaps({ genesis, data }: MarketEvidence, home: Activity): (step: number) => boolean {
  const account = home.node.member!;
  const member = accountName(account);
  const exact = new Set(
    data.settlements.flatMap((line) =>
      line.member === member && !line.substituted && line.sharing?.metering !== 'catch-up' ? line.step : [],
    ),
  );
  const silences = home.activity.disturbances.filter(
    ({ cause, fromMs, untilMs }) =>
      cause === 'meter' && (untilMs ?? Infinity) - fromMs >= LATE_STEPS * genesis.params.stepMs,
  );

  // A simulated founder trades from the first step. Any other home waits for its first readings.
  const startsAtOnce = account < genesis.members.length && !home.activity.hasDevice;

  return (step) => {
    if (step < 0) return !startsAtOnce;

    const span = { fromMs: deliveryStartMs(genesis, step), untilMs: deliveryStartMs(genesis, step + 1) };
    return !exact.has(step) || listDuring(silences, span).length > 0;
  };
}

/**
 * Lists the steps in which the node found that its device's register missed energy, and the chain bears that out: in the
 * step or shortly before, the register rose by no more than the node says. A simulated meter always counts.
 */
function listShortSteps({ genesis, data }: MarketEvidence, { node, activity }: Activity): number[] {
  if (!activity.hasDevice && !node.meter) return [];

  const member = accountName(node.member!);
  const lines = data.settlements.filter((line) => line.member === member && !line.substituted);
  const recoverySteps = EXACT_STEPS + Math.ceil(RECOVERY_MS / genesis.params.stepMs);

  return (activity.shortfalls ?? []).flatMap(({ step, register, countedWh, shownWh }) => {
    const isShort = countedWh === 0 || 2 * countedWh < shownWh;
    const isBorneOut = lines.some(
      (line) => line.step <= step && line.step >= step - recoverySteps && line[register] <= countedWh,
    );
    return isShort && isBorneOut ? step : [];
  });
}

/** Describes the first of a home's paused steps that no gap explains. */
function chargeHome(evidence: MarketEvidence, home: Activity, paused: readonly number[]): Charge[] {
  const isGap = findGaps(evidence, home);
  const short = new Set(listShortSteps(evidence, home));
  const isExplained = (step: number): boolean =>
    short.has(step) || Array.from({ length: EXACT_STEPS + 1 }, (_, back) => step - back).some(isGap);

  const step = paused.find((each) => !isExplained(each));
  if (step === undefined) return [];

  const node = home.node.name;
  const text = paused.includes(step - 1)
    ? `${node} was still paused in step ${step}, after ${EXACT_STEPS} exact steps`
    : `${node} paused in step ${step} without a gap in its readings`;
  return [{ node, text }];
}

export function auditPauses(evidence: MarketEvidence): Findings {
  const homes = listActivities(evidence).filter(({ node }) => node.member !== null);
  const charges: Charge[] = [];
  let pausedSteps = 0;

  for (const home of homes) {
    const paused = (home.activity.pausedSteps ?? []).filter((step) => step < evidence.steps);
    pausedSteps += paused.length;
    if (paused.length > 0) charges.push(...chargeHome(evidence, home, paused));
  }

  return {
    observed: homes.length,
    evidence: `${homes.length} homes, ${pausedSteps} paused steps`,
    skip: 'no home has a record',
    ...blame(charges),
  };
}
