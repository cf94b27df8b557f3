/** The report of a scenario, as `--json` prints it. */
import { type Check, type CheckStatus, combineStatuses } from '../../node/outputs/reports/chain/check.ts';
import type { RunFaults } from '../../node/outputs/reports/chain/faults.ts';
import type { OpenCounts, OutcomeCounts } from '../checks/delivery.ts';
import type { Violation } from '../network/ledger.ts';
import type { TransactionOutcome } from '../network/outcomes.ts';
import type { NetworkVerdict, Reach } from '../network/verdict.ts';
import { type Calibration, quantile } from './calibrate.ts';
import type { Figures, TimingTarget, WriteCounts } from './scenario.ts';
import type { Plan } from './storm/plan.ts';

interface TimingVerdict extends TimingTarget {
  /** Whether the target was met; `inconclusive` if it was missed on an overloaded machine. */
  verdict: 'ok' | 'failed' | 'inconclusive';
}

export interface ChaosReport {
  scenario: string;
  seed: string;
  dir: string;
  ok: boolean;
  status: Exclude<CheckStatus, 'skipped'>;
  clock: Plan['clock'];
  /** The run's length in real time, like every duration but the next. */
  durationMs: number;
  chainDurationMs: number;
  violations: Violation[];
  /** Every invariant, kept or not. */
  checks: Check[];
  bars: TimingVerdict[];
  figures: Omit<Reach, 'notAwaited'> & {
    faults: Record<string, number>;
    /** Kills after which the node was at the common tip again. */
    killsSurvived: number;
    /** What became of each transaction that a node took on; null if no node returned the whole chain. */
    outcomes: OutcomeCounts | null;
    /** Why those that are `open` were not judged; null like `outcomes`. */
    stillOpen: OpenCounts | null;
    /** The remaining fault that kept the last writes from being awaited. */
    notAwaited: string | null;
    /** The faults that the nodes recorded, and the estimated readings; null like `outcomes`. */
    disturbed: RunFaults | null;
    /** The counts of a storm's writes; null unless it sent any. */
    writes: WriteCounts | null;
    /** This count and the following ones are of what the observer saw. */
    transactions: number;
    final: number;
    confirmed: number;
    finalLost: number;
    confirmedLost: number;
    /** Transactions that were on some node's main chain, however briefly, and are not in the chain now. */
    leftForGood: number;
    reincluded: number;
    expired: number;
    pending: number;
    unaccounted: number;
    backAtTipMs: { p50: number; p95: number; p99: number; max: number } | null;
    oneTipMs: { p50: number; p99: number; max: number } | null;
    staleRate: number;
  };
  calibration: Calibration;
  /** Paths of the logs of the nodes that a violation names, and the last lines of the first of them. */
  logFiles: string[];
  logLines: string[];
}

/** Judges a timing target. A met one passes on any machine; a missed one fails only if the machine was not overloaded. */
export function evaluateTiming(bar: TimingTarget, { sane }: Pick<Calibration, 'sane'>): TimingVerdict {
  if (bar.valueMs <= bar.limitMs) return { ...bar, verdict: 'ok' };
  return { ...bar, verdict: sane ? 'failed' : 'inconclusive' };
}

export interface ReportParts
  extends NetworkVerdict,
    Pick<ChaosReport, 'scenario' | 'dir' | 'clock' | 'durationMs' | 'chainDurationMs' | 'calibration'> {
  seed: bigint;
  bars: readonly TimingTarget[];
  figures: Figures;
}

export function makeReport(parts: ReportParts): ChaosReport {
  const { figures, observation, calibration, checks } = parts;
  const { accounts, questions } = observation;
  const count = (outcome: TransactionOutcome): number =>
    questions.filter((each) => each.outcome === outcome).length;

  const bars = parts.bars.map((bar) => evaluateTiming(bar, calibration));
  const round = (values: readonly number[], q: number) => Math.round(quantile(values, q));
  const { backAtTipMs: back, oneTipMs: tips } = figures;
  const status = bars.some(({ verdict }) => verdict === 'failed') ? 'failed' : combineStatuses(checks);

  return {
    scenario: parts.scenario,
    seed: String(parts.seed),
    dir: parts.dir,
    ok: status === 'passed',
    status,
    clock: parts.clock,
    durationMs: Math.round(parts.durationMs),
    chainDurationMs: Math.round(parts.chainDurationMs),
    violations: [...parts.violations],
    checks,
    bars,
    figures: {
      faults: figures.faults,
      killsSurvived: (figures.faults.kill ?? 0) - figures.notBack.length,
      outcomes: parts.outcomes ?? null,
      stillOpen: parts.stillOpen ?? null,
      unjudgedWrites: parts.unjudgedWrites,
      droppedWrites: parts.droppedWrites,
      lastJudgedStep: parts.lastJudgedStep,
      notAwaited: parts.notAwaited ?? null,
      disturbed: parts.disturbed ?? null,
      writes: figures.writes ?? null,
      transactions: accounts?.transactions ?? 0,
      final: accounts?.final ?? 0,
      confirmed: accounts?.confirmed ?? 0,
      finalLost: accounts?.finalLost.length ?? 0,
      confirmedLost: accounts?.confirmedLost.length ?? 0,
      leftForGood: accounts?.outside.filter(({ wasIncluded }) => wasIncluded).length ?? 0,
      reincluded: accounts?.reincluded.length ?? 0,
      expired: count('expired'),
      pending: count('pending'),
      unaccounted: count('silent'),
      backAtTipMs:
        back.length === 0
          ? null
          : { p50: round(back, 0.5), p95: round(back, 0.95), p99: round(back, 0.99), max: round(back, 1) },
      oneTipMs:
        tips.length === 0 ? null : { p50: round(tips, 0.5), p99: round(tips, 0.99), max: round(tips, 1) },
      staleRate: accounts === null ? 0 : Math.round((1e4 * accounts.staleBlocks) / accounts.blocks) / 1e4,
    },
    calibration,
    logFiles: [],
    logLines: [],
  };
}
