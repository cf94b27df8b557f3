/** The report of a scenario, as data and as text. */
import type { Check } from '../../node/outputs/reports/chain/verdict.ts';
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
  /** Every invariant, kept or not. */
  checks: Pick<Check, 'name' | 'ok' | 'detail'>[];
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
  /** See `Scenario`. */
  partitions: boolean;
  /** The checks of the nodes' whole chains; a failed one is also among the violations. */
  verified: readonly Check[];
  calibration: Calibration;
}

/** The invariants that are watched in every scenario, and the names of their violations. */
const WATCHED: Record<string, RegExp> = {
  'final blocks never conflict or change': /^(a|two) .*final block/,
  'no node dies by itself': /^no node dies/,
  'all nodes share one tip': /^all nodes share one tip/,
  'finality returns': /^finality returns/,
  'no final transaction is lost': /^no final transaction/,
  'no confirmed transaction is lost': /^no confirmed transaction/,
  'every transaction is in the chain or known to have expired': /^every transaction is in the chain/,
};

function listChecks({ violations, verified, partitions }: ReportParts): ChaosReport['checks'] {
  const watched = Object.entries(WATCHED).map(([name, pattern]) => {
    const broken = violations.filter(({ invariant }) => pattern.test(invariant));
    return { name, ok: broken.length === 0, detail: broken.map(({ detail }) => detail).join('; ') };
  });

  // A partition may revert confirmed transactions, and finality is awaited only on a common tip.
  const isApart = watched.some(({ name, ok }) => name.endsWith('one tip') && !ok);
  const made = watched.filter(
    ({ name }) => !(partitions && name.includes('confirmed')) && !(isApart && name === 'finality returns'),
  );

  const others = violations.filter(
    ({ invariant }) =>
      !Object.values(WATCHED).some((pattern) => pattern.test(invariant)) &&
      !verified.some(({ name }) => name === invariant),
  );
  return [
    ...made,
    ...verified.map(({ name, ok, detail }) => ({ name, ok, detail })),
    ...others.map(({ invariant, detail }) => ({ name: invariant, ok: false, detail })),
  ];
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
    checks: listChecks(parts),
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

/** The report's figures, each as a label and a text. */
export function figureRows({ figures, calibration }: ChaosReport): string[][] {
  const { backAtTipMs: back, oneTipMs: tips } = figures;
  const faults = Object.entries(figures.faults).map(([name, times]) => `${times} x ${name}`);
  const fitness = calibration.sane ? '' : '  (overloaded: timings are inconclusive)';
  const describeTimes = (times: Record<string, number>) =>
    Object.entries(times)
      .map(([name, ms]) => `${name} ${seconds(ms)}`)
      .join('  ');

  return Object.entries({
    faults: faults.length === 0 ? 'none' : faults.join(', '),
    'kills survived': `${figures.killsSurvived} of ${figures.faults.kill ?? 0}`,
    transactions: `${figures.transactions} seen, ${figures.confirmed} confirmed, ${figures.final} final`,
    lost: `${figures.finalLost} final, ${figures.confirmedLost} confirmed, ${figures.leftForGood} in total from reverted blocks`,
    'after reorganisation': `${figures.reincluded} re-included, ${figures.expired} expired, ${figures.pending} pending, ${figures.unaccounted} unknown to their owner`,
    ...(back && { 'resync time': describeTimes(back) }),
    ...(tips && { 'convergence time': describeTimes(tips) }),
    'stale blocks': `${(100 * figures.staleRate).toFixed(1)} % of those seen`,
    machine: `disk sync p99 ${calibration.diskSyncP99Ms} ms, timer lag p99 ${calibration.timerLagP99Ms} ms, ${calibration.loadPerCore} processes per core${fitness}`,
  });
}

export function reportLines(report: ChaosReport): string[] {
  return [
    `Scenario ${report.scenario}, seed ${report.seed}: ${report.ok ? 'ok' : 'FAILED'} after ${seconds(report.durationMs)}`,
    ...figureRows(report).map(([label, text]) => `  ${label!.padEnd(20)}  ${text}`),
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
