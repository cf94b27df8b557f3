/** KPIs of the community's exchange with the grid over time. Series hold one signed Wh figure per step. */
import { type CommunityStep, sumWh } from './community-step.ts';

/** Net import of the whole community per step, at the meters; negative where it exports. */
export function netExchangeWh(steps: readonly CommunityStep[]): number[] {
  return steps.map((step) => Number(sumWh([step], (line) => line.importWh - line.exportWh)));
}

/** Load minus PV per step: the exchange of the same households without batteries, the reference of the ratios below. */
export function loadLessPvWh(steps: readonly CommunityStep[]): number[] {
  return steps.map((step) => Number(sumWh([step], (line) => line.loadWh - line.pvWh)));
}

/** The largest |exchange| of a step in either direction, Wh; 0 for no steps. */
export function peakWh(seriesWh: readonly number[]): number {
  return seriesWh.reduce((peak, wh) => Math.max(peak, Math.abs(wh)), 0);
}

/** 1 - peak / peak of the reference; negative where the peak grew, null where the reference exchanges nothing. */
export function peakReduction(seriesWh: readonly number[], referenceWh: readonly number[]): number | null {
  const reference = peakWh(referenceWh);
  return reference === 0 ? null : 1 - peakWh(seriesWh) / reference;
}

/**
 * Peak-to-average ratio: max |exchange| / mean |exchange|, 1 for a flat exchange; null where nothing is exchanged.
 * Mohsenian-Rad, Wong, Jatskevich, Schober, Leon-Garcia (2010), IEEE Trans. Smart Grid 1(3), 320-331, define it for a
 * load; magnitudes are taken here because the mean net exchange of a community with PV can be 0.
 */
export function peakToAverageRatio(seriesWh: readonly number[]): number | null {
  const sum = seriesWh.reduce((total, wh) => total + Math.abs(wh), 0);
  return sum === 0 ? null : (peakWh(seriesWh) * seriesWh.length) / sum;
}

/** Population standard deviation; 0 for an empty series. */
function sigmaWh(seriesWh: readonly number[]): number {
  if (seriesWh.length === 0) return 0;
  const mean = seriesWh.reduce((sum, wh) => sum + wh, 0) / seriesWh.length;
  return Math.sqrt(seriesWh.reduce((sum, wh) => sum + (wh - mean) ** 2, 0) / seriesWh.length);
}

/**
 * Power flatness: standard deviation of the exchange over that of the reference; below 1 is flatter, null where the
 * reference is flat. After the index of Zhou, Wu, Long (2018), Applied Energy 222, 993-1022.
 */
export function powerFlatness(seriesWh: readonly number[], referenceWh: readonly number[]): number | null {
  const reference = sigmaWh(referenceWh);
  return reference === 0 ? null : sigmaWh(seriesWh) / reference;
}
