/** Beside a register that stands still, a column that seldom falls may be a second register or energy per interval. */
import {
  type Channel,
  type FileSeries,
  periodOf,
  ROUNDING_WH,
  type Series,
  sliceSeries,
} from '../../inputs/meter-exports/series.ts';
import { withKwh } from '../reports/format.ts';

interface Read {
  readonly channel: Channel;
  readonly byFile?: readonly FileSeries[] | undefined;
}

/** A portal may write 0 for a register now and then: once in a file, or less than once in this many rows. */
const ROWS_PER_GLITCH = 200;

const isMostlyPositive = ({ wh }: Series): boolean => 2 * wh.filter((value) => value > 0).length > wh.length;

function seldomFalls(series: Series): boolean {
  const { wh } = series;
  const falls = wh.filter((value, i) => i > 0 && value < wh[i - 1]! - ROUNDING_WH).length;
  if (falls === 0) return true;

  return (falls === 1 || ROWS_PER_GLITCH * falls < wh.length) && isMostlyPositive(series);
}

/** `all` is what one member's meters gave. One file whose values fall shows that all files of the flow hold energy. */
export function listUnclearSeries({ channel, byFile = [] }: Read, all: readonly Read[]): Series[] {
  const assumed = byFile.filter(({ form }) => form === 'assumed').map(({ series }) => series);
  if (!assumed.every(seldomFalls)) return [];

  const idle = all
    .flatMap((other) => (other.channel === channel ? [] : (other.byFile ?? [])))
    .filter(({ form }) => form === 'idle');
  return assumed.filter(
    (own) =>
      (own.wh.at(-1)! > 0 || isMostlyPositive(own)) &&
      idle.some(({ series }) => sliceSeries(own, periodOf(series))),
  );
}

export const describeUnclearSeries = (name: string, { wh }: Series): string =>
  `the ${name} starts at ${withKwh(wh[0]!)} and seldom or never falls, beside a register that stands still, so it may be a meter reading or the energy of each interval`;

/** `cumulative: false` for a file that has both columns would bill the still register as energy. */
export const UNCLEAR_REMEDY =
  'if it is a meter reading, set "cumulative" to true for its file in "fileChoices"; if it is energy, move that column to a file of its own, and set false for that file';
