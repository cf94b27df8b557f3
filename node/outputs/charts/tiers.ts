/** The stacked chart that opens both the dashboard and a run's report. */

interface StepEnergy {
  /** Load that the homes covered without importing. */
  readonly ownWh: number;
  /** As contracted. */
  readonly p2pWh: number;
  readonly sharedWh: number;
  /** Negative: export. */
  readonly gridWh: number;
}

/** Splits a step's metered demand by its source. P2P trades count up to the energy that was really shared. */
export function splitDemand({ ownWh, p2pWh, sharedWh, gridWh }: StepEnergy) {
  const p2p = Math.min(p2pWh, sharedWh);
  return {
    own: ownWh,
    p2p,
    market: sharedWh - p2p,
    imported: Math.max(0, gridWh),
    exported: Math.min(0, gridWh),
  };
}
