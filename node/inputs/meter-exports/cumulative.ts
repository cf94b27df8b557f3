/** Distinguishes cumulative register readings from energy per interval. */

import { nearestRankQuantile } from '../../platform/util/statistics.ts';
import { TableError } from '../tables/table.ts';
import type { Column, ProfileFile } from './file.ts';
import { namesRegister } from './headings.ts';
import { isPower, type ProfileUnit, scaleOf } from './units.ts';

export function trendOf({ values }: Column) {
  const all = values instanceof TableError ? new Float64Array() : values;
  const known = new Float64Array(all.length);
  const rises = new Float64Array(all.length);
  let count = 0;
  let risen = 0;
  let falls = 0;
  for (let i = 0; i < all.length; i++) {
    const value = all[i]!;
    if (Number.isNaN(value)) continue;
    const change = count === 0 ? 0 : value - known[count - 1]!;
    if (change > 0) rises[risen++] = change;
    if (change < 0) falls++;
    known[count++] = value;
  }
  return { known: known.subarray(0, count), rises: rises.subarray(0, risen), falls };
}

type Trend = ReturnType<typeof trendOf>;

/** An inverter's yield of the day rises until it returns to zero. Energy per interval falls as often as it rises. */
function restartsDaily(column: Column, { known, rises, falls }: Trend): boolean {
  if (rises.length < 6 * Math.max(1, falls)) return false;
  const restarts = known.filter((value, i) => value >= 0 && value < 0.1 * known[i - 1]!).length;
  const isNamed = /daily|today|tages|giornalier/i.test(column.name);
  return falls === restarts && (isNamed || (falls > 0 && rises.length >= 24));
}

function risesLikeRegister(
  column: Column,
  { known, rises, falls }: Trend,
  unit: ProfileUnit = 'kWh',
): boolean {
  if (isPower(unit) || rises.length === 0 || 4 * falls > rises.length) return false;
  const level = nearestRankQuantile(known, 0.5);
  if (level * scaleOf(unit) > 20_000 && level > 20 * nearestRankQuantile(rises, 0.5)) return true;
  if (namesRegister(column.name)) return 8 * falls <= rises.length;
  return rises.length >= 24 && 200 * falls < rises.length && level * scaleOf(unit) > 2000;
}

export function isCumulative(file: ProfileFile, column: Column, unit = column.unit): boolean {
  if (isPower(unit)) return false;
  if (file.layout.roles !== undefined) return file.layout.registers === true;
  const trend = trendOf(column);
  if (risesLikeRegister(column, trend, unit) || restartsDaily(column, trend)) return true;
  const { rises, falls, known } = trend;
  if (file.layout.states) return 2 * falls <= rises.length;
  // A register that hardly moves, such as export in winter, is recognized by the ones beside it.
  return (
    falls === 0 &&
    known.length > 1 &&
    file.columns.some(
      (other) => other.role !== 'other' && risesLikeRegister(other, trendOf(other), other.unit),
    )
  );
}
