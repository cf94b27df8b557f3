/** Compares the main meter's energy in a step with the sum of the members' settled readings. */

import { calendarMs, connectionLimitWh } from '../../../chain/market/windows.ts';
import { SUBSTITUTED } from '../../../chain/protocol/receipts.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { clamp } from '../../../chain/protocol/units.ts';
import type { ChainNews } from '../../../home/agent/interface.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import { findUnitWh, type MainMeterFlow } from './main-meter-flow.ts';
import type { MainMeterFault, MainMeterStep } from './step-log.ts';

/** For losses, unmetered load and the meters' own errors: a share of the members' imports and exports, and a power. */
const TOLERANCE = { share: 0.05, watts: 50 };
/** A reading may be this late. On an accelerated testnet, the delay of a busy machine is longer. */
const LATE = { calendarMs: 30_000, wallMs: 500 };
/** Ratios that differ by less than this share count as equal. */
const SAME_RATIO = 0.15;
/** A member's register is taken for coarse if this many of its steps are round, and not all the same. */
const ROUND_STEPS = 8;
/** An offset is learnt from this many steps at least. */
const OFFSET_STEPS = 8;

type Lines = ChainNews['settled'];
type StepStart = NonNullable<MainMeterStep['start']>;
/** Energies are import minus export. */
export type Balance = NonNullable<MainMeterStep['mismatch']>;

export const isBalanced = ({ mainWh, membersWh, toleranceWh }: Balance): boolean =>
  Math.abs(mainWh - membersWh) <= toleranceWh;

/** The register at the start of a step, and what it would differ by if it were late. Null without readings around it. */
export function readStepStart(genesis: Genesis, meter: MainMeterFlow, step: number): StepStart | null {
  const startMs = calendarMs(genesis, step);
  const start = meter.findRegister(startMs);
  if (start === null) return null;

  const { stepNominalMs, stepMs } = genesis.params;
  const lateMs = Math.max(LATE.calendarMs, (LATE.wallMs * stepNominalMs) / stepMs, start.gapMs / 2);
  const before = meter.findRegister(startMs - lateMs);
  const after = meter.findRegister(startMs + lateMs);
  if (before === null || after === null) return null;

  return {
    netWh: start.netWh,
    slackWh: Math.max(...[before, after].map(({ netWh }) => Math.abs(netWh - start.netWh))),
  };
}

interface MembersSum extends Pick<Balance, 'membersWh' | 'toleranceWh'> {
  /** False: a member's energy is not known, so the tolerance includes all that its connection carries. */
  readonly isComplete: boolean;
}

/** Sums the lines of one step after another. */
export function createMembersSum(genesis: Genesis, findConnectionW: (member: number) => number) {
  const { stepNominalMs, stepMs } = genesis.params;
  const recentWh = new Map<number, number[]>();
  let substituted = new Set<number>();
  let usualGrossWh = 0;
  let steps = 0;

  function learnResolutionWh({ member, importWh, exportWh }: Lines[number]): number {
    const netsWh = [...(recentWh.get(member) ?? []).slice(1 - ROUND_STEPS), importWh - exportWh];
    recentWh.set(member, netsWh);
    return new Set(netsWh).size > 1 ? findUnitWh(netsWh) : 0;
  }

  return (settled: Lines): MembersSum => {
    // The first reading after a gap covers the whole gap.
    const isExact = ({ member, flags, sharing }: Lines[number]): boolean =>
      !(flags & SUBSTITUTED) && !substituted.has(member) && (sharing?.metering ?? 0) === 0;
    const lines = settled.filter(isExact);
    const unknown = settled.filter((line) => !isExact(line));
    substituted = new Set(settled.flatMap(({ member, flags }) => (flags & SUBSTITUTED ? member : [])));

    // Unmetered load goes on in quiet steps, so the day's mean flow counts if it is larger.
    const grossWh = sumBy(lines, ({ importWh, exportWh }) => importWh + exportWh);
    usualGrossWh += (grossWh - usualGrossWh) / Math.min(++steps, DAY_MS / stepNominalMs);

    const toleranceWh =
      TOLERANCE.share * Math.max(grossWh, usualGrossWh) +
      (TOLERANCE.watts * stepNominalMs) / HOUR_MS +
      (grossWh * LATE.wallMs) / stepMs +
      sumBy(lines, learnResolutionWh) +
      (1 + TOLERANCE.share) *
        sumBy(unknown, ({ member }) => connectionLimitWh(genesis, findConnectionW(member)));
    const membersWh = sumBy(lines, ({ importWh, exportWh }) => importWh - exportWh);
    return { membersWh, toleranceWh, isComplete: unknown.length === 0 };
  };
}

/**
 * Learns the power that the main meter counts beyond the members' meters, as for losses or the stairwell's light. It is
 * what three quarters of the last day's agreeing steps show at least, so that noise and the peak hours do not count.
 */
export function createOffsetEstimate({ params: { stepNominalMs } }: Genesis) {
  let gapsWh: number[] = [];
  let offsetW = 0;

  return {
    findW: (): number => offsetW,
    learn({ mainWh, membersWh }: Balance): void {
      gapsWh = [...gapsWh, mainWh - membersWh].slice(-DAY_MS / stepNominalMs);
      if (gapsWh.length < OFFSET_STEPS) return;

      const sorted = gapsWh.toSorted((a, b) => a - b);
      const quarter = Math.floor(sorted.length / 4);
      offsetW = (clamp(0, sorted[quarter]!, sorted.at(-1 - quarter)!) * HOUR_MS) / stepNominalMs;
    },
  };
}

/** Whether the second step makes up for the first one's difference, as when a reading is late. */
export function isMadeUp(first: Balance, second: Balance): boolean {
  const gapWh = first.mainWh - first.membersWh + second.mainWh - second.membersWh;
  return second.step === first.step + 1 && Math.abs(gapWh) <= Math.max(first.toleranceWh, second.toleranceWh);
}

const isReversed = ({ mainWh, membersWh }: Balance): boolean => Math.abs(mainWh / membersWh + 1) < SAME_RATIO;

/** Whether the meter shows the first step's energy in the second, although the two differ clearly. */
const isStepLate = (first: Balance, second: Balance): boolean =>
  second.step === first.step + 1 &&
  Math.abs(second.mainWh - first.membersWh) <= SAME_RATIO * Math.abs(second.membersWh - first.membersWh);

interface Signs {
  /** The register is at rest now. */
  readonly isStill: boolean;
  /** The meter has already been found late. */
  readonly wasLate: boolean;
}

function findCause(first: Balance, second: Balance, { isStill, wasLate }: Signs): MainMeterFault['cause'] {
  const { mainWh, membersWh, toleranceWh } = second;
  if (mainWh === 0 && isStill) return 'frozen';

  // A late meter can reverse one step by chance, but hardly two.
  if (first !== second && isReversed(first) && isReversed(second)) return 'sign';

  // Under a steady flow, an offset looks like a factor, so only a large factor or a wrong unit counts then.
  const ratio = mainWh / membersWh;
  const isOffset = Math.abs(mainWh - membersWh - first.mainWh + first.membersWh) <= toleranceWh / 2;
  const isSameRatio =
    first !== second && ratio > 0 && Math.abs(first.mainWh / first.membersWh / ratio - 1) < SAME_RATIO;
  const isScaled = isSameRatio && (!isOffset || ratio > 4 || Math.abs(1000 * ratio - 1) < 0.5);
  if (isScaled) return 'ratio';

  if (isMadeUp(first, second) || isStepLate(first, second)) return 'delay';
  if (isReversed(second)) return wasLate ? 'delay' : 'sign';

  // The tolerance is at least a twentieth of all that the members' meters counted.
  const isBeyondAll = Math.abs(mainWh) > toleranceWh / TOLERANCE.share;
  return isBeyondAll ? 'ratio' : 'members';
}

const formatEnergy = (wh: number): string =>
  `${(Math.abs(wh) / 1000).toFixed(2)} kWh ${wh < 0 ? 'exported' : 'imported'}`;

/** The likely cause of two steps that disagree. */
export function explainMismatch(first: Balance, second: Balance, signs: Signs): Omit<MainMeterFault, 'atMs'> {
  const { step, mainWh, membersWh } = second;
  return {
    cause: findCause(first, second, signs),
    evidence: `in step ${step} it counted ${formatEnergy(mainWh)}, and the members' meters ${formatEnergy(membersWh)}`,
  };
}
