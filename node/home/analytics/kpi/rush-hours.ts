/** The hours that the policy `rush-hours` levies, and that its measure counts. */

/** Local hours. A step belongs to the hour in which it starts. */
const IMPORT_HOURS = [6, 7, 8];
const EXPORT_HOURS = [14, 15];

export const RUSH_HOURS_PER_DAY = IMPORT_HOURS.length + EXPORT_HOURS.length;

/** The direction in which the grid is busy at this local hour; null outside the rush hours. */
export function findRushDirection(hour: number): 'import' | 'export' | null {
  if (IMPORT_HOURS.includes(hour)) return 'import';
  return EXPORT_HOURS.includes(hour) ? 'export' : null;
}
