/** The report of a scenario, as data and as text. */
import { type Calibration, quantile } from './calibrate.ts';
import type { Violation } from './ledger.ts';
import type { Figures, TimingTarget } from './scenario.ts';
import type { Settled } from './settle.ts';

interface TimingVerdict extends TimingTarget {
  /** `inconclusive`: a timing target was missed on an overloaded machine. */
  verdict: 'ok' | 'failed' | 'inconclusive';
}

export interface ChaosReport {
  scenario: string;
  seed: string;
  dir: string;
  ok: boolean;
  durationMs: number;
  violations: Violation[];
  bars: TimingVerdict[];
  figures: {
    faults: Record<string, number>;
    /** Kills after which the node was at the common tip again. */
    killsSurvived: number;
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

/** A met timing target passes on any machine; a missed one fails only if the machine was not overloaded. */
export function evaluateTiming(bar: TimingTarget, { sane }: Pick<Calibration, 'sane'>): TimingVerdict {
  if (bar.valueMs <= bar.limitMs) return { ...bar, verdict: 'ok' };
  return { ...bar, verdict: sane ? 'failed' : 'inconclusive' };
}

export interface ReportParts {
  scenario: string;
  seed: bigint;
  dir: string;
  durationMs: number;
  violations: readonly Violation[];
  bars: readonly TimingTarget[];
  figures: Figures;
  settled: Settled;
  calibration: Calibration;
}

export function makeReport(parts: ReportParts): ChaosReport {
  const { figures, settled, calibration } = parts;
  const { accounts } = settled;
  const bars = parts.bars.map((bar) => evaluateTiming(bar, calibration));
  const round = (values: readonly number[], q: number) => Math.round(quantile(values, q));
  const { backAtTipMs: back, oneTipMs: tips } = figures;
  return {
    scenario: parts.scenario,
    seed: String(parts.seed),
    dir: parts.dir,
    ok: parts.violations.length === 0 && bars.every(({ verdict }) => verdict !== 'failed'),
    durationMs: Math.round(parts.durationMs),
    violations: [...parts.violations],
    bars,
    figures: {
      faults: figures.faults,
      killsSurvived: figures.kills - figures.notBack.length,
      transactions: accounts.transactions,
      final: accounts.final,
      confirmed: accounts.confirmed,
      finalLost: accounts.finalLost.length,
      confirmedLost: accounts.confirmedLost.length,
      leftForGood: accounts.outside.filter(({ wasIncluded }) => wasIncluded).length,
      reincluded: accounts.reincluded.length,
      expired: settled.expired,
      pending: settled.pending,
      unaccounted: settled.silent,
      backAtTipMs:
        back.length === 0
          ? null
          : { p50: round(back, 0.5), p95: round(back, 0.95), p99: round(back, 0.99), max: round(back, 1) },
      oneTipMs:
        tips.length === 0 ? null : { p50: round(tips, 0.5), p99: round(tips, 0.99), max: round(tips, 1) },
      staleRate: accounts.blocks === 0 ? 0 : Math.round((1e4 * accounts.staleBlocks) / accounts.blocks) / 1e4,
    },
    calibration,
    logFiles: [],
    logLines: [],
  };
}

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

export function reportLines(report: ChaosReport): string[] {
  const { figures, calibration } = report;
  const { backAtTipMs: back, oneTipMs: tips } = figures;
  const faults = Object.entries(figures.faults).map(([name, times]) => `${times} x ${name}`);
  const fitness = calibration.sane ? '' : '  (overloaded: timings are inconclusive)';
  return [
    `Scenario ${report.scenario}, seed ${report.seed}: ${report.ok ? 'ok' : 'FAILED'} after ${seconds(report.durationMs)}`,
    `  faults                ${faults.length === 0 ? 'none' : faults.join(', ')}`,
    `  kills survived        ${figures.killsSurvived} of ${figures.faults.kill ?? 0}`,
    `  transactions          ${figures.transactions} seen, ${figures.confirmed} confirmed, ${figures.final} final`,
    `  lost                  ${figures.finalLost} final, ${figures.confirmedLost} confirmed, ${figures.leftForGood} in total from reverted blocks`,
    `  after reorganisation  ${figures.reincluded} re-included, ${figures.expired} expired, ${figures.pending} pending, ${figures.unaccounted} unknown to their owner`,
    ...(back === null
      ? []
      : [
          `  resync time           p50 ${seconds(back.p50)}  p95 ${seconds(back.p95)}  p99 ${seconds(back.p99)}  max ${seconds(back.max)}`,
        ]),
    ...(tips === null
      ? []
      : [
          `  convergence time      p50 ${seconds(tips.p50)}  p99 ${seconds(tips.p99)}  max ${seconds(tips.max)}`,
        ]),
    `  stale blocks          ${(100 * figures.staleRate).toFixed(1)} % of those seen`,
    `  machine               disk sync p99 ${calibration.diskSyncP99Ms} ms, timer lag p99 ${calibration.timerLagP99Ms} ms, ${calibration.loadPerCore} processes per core${fitness}`,
    ...report.bars.map(
      (bar) =>
        `  ${bar.verdict.padEnd(12)} ${bar.name}: ${seconds(bar.valueMs)}, limit ${seconds(bar.limitMs)}`,
    ),
    ...report.violations.flatMap(({ invariant, nodes, heights, detail }) => [
      `  VIOLATED     ${invariant}: ${detail}`,
      `               nodes ${nodes.join(' ') || '-'}, heights ${heights.join(' ') || '-'}`,
    ]),
    ...report.logFiles.map((path) => `  log                   ${path}`),
  ];
}
