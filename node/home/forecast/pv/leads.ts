/** Forecast weights by lead time, fitted to PVGIS for Turin, 2021-2023, four roofs. */

interface Lead {
  /** Maximum hours from the newest metered step to the end of the forecast step. */
  readonly untilHours: number;
  /** Weights of the clearness within the hour, the day, the month and the season; least squares on output. */
  readonly weights: readonly [number, number, number, number];
}

export const LEADS: readonly Lead[] = [
  { untilHours: 1, weights: [0.842, 0.041, 0.034, 0.084] },
  { untilHours: 2, weights: [0.727, 0.063, 0.043, 0.168] },
  { untilHours: 3, weights: [0.642, 0.055, 0.055, 0.25] },
  { untilHours: 6, weights: [0.497, 0.039, 0.076, 0.389] },
  { untilHours: 12, weights: [0.245, 0.172, 0.074, 0.51] },
  { untilHours: 24, weights: [0.17, 0.228, 0.06, 0.543] },
  // Fitted at a two-day lead, when recent cloud cover no longer matters.
  { untilHours: 72, weights: [0, 0, 0.214, 0.788] },
];

/** Index of the lead that covers `hours`; longer times use the last one. */
export function leadOf(hours: number): number {
  const lead = LEADS.findIndex(({ untilHours }) => hours <= untilHours);
  return lead < 0 ? LEADS.length - 1 : lead;
}
