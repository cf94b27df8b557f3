/** One flat's year of hourly downloads, damaged as portals damage them. All values are invented. */
import { HOUR_MS } from '../../../../platform/util/time.ts';

export const YEAR_START_MS = Date.UTC(2025, 0, 1);
/** The first hour of each month, and of the next year. */
export const MONTH_STARTS = Array.from(
  { length: 14 },
  (_, i) => (Date.UTC(2025, i) - YEAR_START_MS) / HOUR_MS,
);

export interface Damage {
  /**
   * - `outage`, `zeros`: the values are empty or 0, and the register repeats its reading until it catches up.
   * - `counting`: the values are 0, and the register goes on.
   * - `blank`: the values are empty, and the register reads 0.
   * - `holiday`: no damage; the flat really uses nothing.
   * - `spike`: one reading is far too high. `value-spike`: one value is, where the file has values.
   * - `correction`: the register runs ahead by 7 kWh, and is put right.
   * - `reset`: it starts again from zero.
   */
  readonly kind:
    | 'outage'
    | 'zeros'
    | 'counting'
    | 'blank'
    | 'holiday'
    | 'spike'
    | 'value-spike'
    | 'correction'
    | 'reset';
  readonly from: number;
  readonly hours: number;
}

export interface YearLayout {
  readonly hasValues: boolean;
  /** Whether a zero is left out. */
  readonly isSparse: boolean;
  /** Whether each file begins with the reading at the month's first instant. */
  readonly hasOpening: boolean;
  /** Whether the flat draws nothing around noon. */
  readonly hasRoof: boolean;
}

const formatKwh = (wh: number): string => (wh / 1000).toFixed(3);

function listUse(damages: readonly Damage[], { hasRoof }: YearLayout): number[] {
  return Array.from({ length: MONTH_STARTS.at(-1)! }, (_, hour) => {
    const isAway = damages.some(
      (own) => own.kind === 'holiday' && hour >= own.from && hour < own.from + own.hours,
    );
    const isSunny = hasRoof && hour % 24 >= 10 && hour % 24 < 15;
    return isAway || isSunny ? 0 : 203 + ((hour * 37) % 11) * 41 + (hour % 7);
  });
}

/** `readings[i]` is taken at the start of hour i. A value of null is an empty cell. */
function applyDamage({ kind, from, hours }: Damage, readings: number[], values: (number | null)[]): void {
  const until = from + hours;
  const before = readings[from]!;

  if (kind === 'outage' || kind === 'blank') values.fill(null, from, until);
  if (kind === 'zeros' || kind === 'counting') values.fill(0, from, until);
  if (kind === 'outage' || kind === 'zeros') readings.fill(before, from + 1, until + 1);
  if (kind === 'blank') readings.fill(0, from + 1, until + 1);
  if (kind === 'spike') readings[from]! += 70_000 + 1000 * hours;
  if (kind === 'value-spike') values[from] = 4_294_967;
  if (kind === 'correction') for (let i = from; i < until; i++) readings[i]! += 7000;
  if (kind === 'reset') for (let i = from + 1; i < readings.length; i++) readings[i]! -= before;
}

/** The true energy of each hour, and the text of each month's download. The damages must not overlap. */
export function buildYear(damages: readonly Damage[], layout: YearLayout) {
  const use = listUse(damages, layout);
  const values: (number | null)[] = use.map((wh) => (layout.isSparse && wh === 0 ? null : wh));
  const readings = [5_000_000];
  for (const wh of use) readings.push(readings.at(-1)! + wh);
  for (const damage of damages) applyDamage(damage, readings, values);

  const formatRow = (end: number, value: number | null) => {
    const time = new Date(YEAR_START_MS + end * HOUR_MS).toISOString();
    const cells = layout.hasValues ? [value === null ? '' : formatKwh(value)] : [];
    return [time, formatKwh(readings[end]!), ...cells].join();
  };

  const downloads = MONTH_STARTS.slice(1).map((until, month) => {
    const from = MONTH_STARTS[month]!;
    const rows = Array.from({ length: until - from }, (_, i) => formatRow(from + i + 1, values[from + i]!));
    const opening = layout.hasOpening || month === 0 ? [formatRow(from, null)] : [];
    return [
      `End,Import meter reading (kWh)${layout.hasValues ? ',Import (kWh)' : ''}`,
      ...opening,
      ...rows,
    ].join('\n');
  });
  return { use, downloads };
}
