/** A run's highest import and export, compared with no planning and with no policy, and its devices' shortfalls. */

import type { GridUse } from '../../home/analytics/kpi/grid-use.ts';
import type { Table } from '../charts/spec.ts';
import { confirmEffect, type EffectSource, isEstimate } from './effect.ts';
import { kwhText } from './format.ts';
import type { PeakCause, PeakComparison } from './peak-types.ts';

/** A peak counts as higher beyond this share and power. A replayed home differs a little from its meter. */
const LEAST_RISE = { share: 0.01, kw: 0.1 };
const NAMED_MEMBERS = 5;

/** Causes are named together where no run tells their parts apart. */
const CAUSES: Record<PeakCause, string> = {
  planning: 'Planning',
  policy: 'The policy',
  both: 'Planning and the policy together',
  controlled: 'Planning and the controller together',
  all: 'Planning, the controller and the policy together',
};

export interface PeakSource {
  /** Absent where the flows are unknown. */
  readonly gridUse?: GridUse | undefined;
  readonly regulator?: EffectSource | undefined;
  readonly controller?: { readonly changed: number } | undefined;
  /** Only simulations name their members. */
  readonly savings?: { readonly members: readonly { id: string; name: string }[] } | undefined;
}

function findRises(
  { kw, unplannedKw, policy }: Omit<PeakComparison, 'rises'>,
  { regulator, controller }: PeakSource,
): PeakComparison['rises'] {
  const hasPolicy = (regulator?.policy ?? 'none') !== 'none';
  const [homes, withPolicy] = controller?.changed
    ? (['controlled', 'all'] as const)
    : (['planning', 'both'] as const);
  const changes: PeakComparison['rises'][number][] = [];

  if (unplannedKw !== null && policy?.isEstimate === false) {
    changes.push({ cause: homes, fromKw: unplannedKw, toKw: policy.withoutKw });
  } else if (unplannedKw !== null) {
    changes.push({ cause: hasPolicy ? withPolicy : homes, fromKw: unplannedKw, toKw: kw });
  }
  if (policy !== null) changes.push({ cause: 'policy', fromKw: policy.withoutKw, toKw: policy.withKw });

  return changes.filter(
    ({ fromKw, toKw }) => toKw - fromKw > Math.max(LEAST_RISE.kw, LEAST_RISE.share * fromKw),
  );
}

/** Import first. Empty where the flows are unknown. */
export function comparePeaks(source: PeakSource): PeakComparison[] {
  const { gridUse, regulator } = source;
  if (gridUse === undefined) return [];

  const { peaks, unplannedPeaks, stepHours } = gridUse;
  const toKw = (wh: number) => wh / stepHours / 1000;
  const effect = confirmEffect(regulator);

  return (['import', 'export'] as const).map((direction) => {
    const key = direction === 'import' ? 'peakImportWh' : 'peakExportWh';
    const withWh = effect?.withPolicy[key] ?? null;
    const withoutWh = effect?.withoutPolicy[key] ?? null;
    const figures = {
      direction,
      kw: toKw(peaks[`${direction}Wh`]),
      unplannedKw: unplannedPeaks && toKw(unplannedPeaks[`${direction}Wh`]),
      policy:
        withWh === null || withoutWh === null
          ? null
          : { withKw: toKw(withWh), withoutKw: toKw(withoutWh), isEstimate: isEstimate(regulator!) },
    };
    return { ...figures, rises: findRises(figures, source) };
  });
}

const kwText = (kw: number): string => `${kw.toFixed(1)} kW`;

function describeRises({ policy, rises }: PeakComparison, peak: string): string[] {
  return rises.map(({ cause, fromKw, toKw }) => {
    const estimated = cause === 'policy' && policy?.isEstimate ? ' in the estimate' : '';
    return `${CAUSES[cause]} made ${peak} worse${estimated}, from ${fromKw.toFixed(1)} to ${kwText(toKw)}.`;
  });
}

/** One row for each case whose peaks are known, and a sentence for each rise. Null without any. */
export function tabulatePeaks(source: PeakSource): { table: Table; rises: string[] } | null {
  const peaks = comparePeaks(source);
  if (peaks.length === 0) return null;

  const estimated = peaks[0]!.policy?.isEstimate ? ' (estimate)' : '';
  const repeatsRun = peaks.every(({ kw, policy }) => !estimated && policy?.withKw === kw);
  const cases = {
    'this run': peaks.map(({ kw }) => kw),
    'without planning': peaks.map(({ unplannedKw }) => unplannedKw),
    [`with the policy${estimated}`]: repeatsRun ? [] : peaks.map(({ policy }) => policy?.withKw ?? null),
    [`without the policy${estimated}`]: peaks.map(({ policy }) => policy?.withoutKw ?? null),
  };

  const rows = Object.entries(cases)
    .filter(([, values]) => values.some((kw) => kw !== null))
    .map(([name, values]) => [name, ...values.map((kw) => (kw === null ? '-' : kwText(kw)))]);
  return {
    table: { columns: ['case', 'peak import', 'peak export'], rows },
    rises: peaks.flatMap((peak) => describeRises(peak, `the peak ${peak.direction}`)),
  };
}

function describePeak(peak: PeakComparison): string {
  const { direction, kw, unplannedKw, policy } = peak;
  const parts = [kwText(kw)];
  if (unplannedKw !== null) parts.push(`without planning: ${kwText(unplannedKw)}`);

  if (policy?.isEstimate === false && policy.withKw === kw) {
    parts.push(`without the policy: ${kwText(policy.withoutKw)}`);
  } else if (policy !== null) {
    const estimated = policy.isEstimate ? 'estimated ' : '';
    parts.push(
      `${estimated}with the policy: ${kwText(policy.withKw)}, and without: ${kwText(policy.withoutKw)}`,
    );
  }

  return [`Peak ${direction}: ${parts.join('; ')}.`, ...describeRises(peak, 'it')].join(' ');
}

/** The largest first. */
export function listShortfalls({ gridUse, savings }: PeakSource): { name: string; wh: number }[] {
  return Object.entries(gridUse?.shortfallsWh ?? {})
    .map(([member, wh]) => ({ name: savings?.members.find(({ id }) => id === member)?.name ?? member, wh }))
    .sort((a, b) => b.wh - a.wh);
}

export function describeShortfalls(shortfalls: readonly { name: string; wh: number }[]): string[] {
  if (shortfalls.length === 0) return [];

  const named = shortfalls
    .slice(0, NAMED_MEMBERS)
    .map(
      ({ name, wh }) =>
        `${name.replace(/\p{Cc}/gu, ' ')} (${kwhText(wh, { decimals: wh < 100 ? 3 : 1 })} kWh)`,
    );
  const more = shortfalls.length > NAMED_MEMBERS ? `, and ${shortfalls.length - NAMED_MEMBERS} more` : '';
  return [
    `Shortfall: connectionKw left cars or water heaters short at ${named.join(', ')}${more}. The costs omit that energy. Raise connectionKw, or lower kwhPerDay.`,
  ];
}

export const describeGridUse = (source: PeakSource): string[] => [
  ...comparePeaks(source).map(describePeak),
  ...describeShortfalls(listShortfalls(source)),
];
