/** The library's declarations include these types, so they import nothing. */

export type PeakCause = 'planning' | 'policy' | 'both' | 'controlled' | 'all';

/** The peak in one direction, in kW. */
export interface PeakComparison {
  readonly direction: 'import' | 'export';
  readonly kw: number;
  readonly unplannedKw: number | null;
  /** Null without a confirmed effect. */
  readonly policy: { withKw: number; withoutKw: number; isEstimate: boolean } | null;
  readonly rises: readonly { cause: PeakCause; fromKw: number; toKw: number }[];
}
