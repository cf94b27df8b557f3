/** The days of a file that a backtest scores. */

import { localDateAt, localDayStartUtcMs } from '../../../platform/time/local-time.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { DAY_MS } from '../../../platform/util/time.ts';

/** In days from the file's start, both included. */
export interface Period {
  readonly firstDay: number;
  readonly lastDay: number;
}

/** YYYY-MM-DD, both included. */
type Dates = { readonly from: string; readonly to: string };

interface FileSpan {
  readonly path: string;
  /** Days since 1970. */
  readonly startDay: number;
  readonly days: number;
  /** Days of training history before the first forecast. */
  readonly needed: number;
  readonly isUtc?: boolean;
}

/** Throws DATE_INVALID, FORECAST_PERIOD, FORECAST_HISTORY_SHORT. */
export function findPeriod({ from, to }: Dates, { path, startDay, days, needed, isUtc }: FileSpan): Period {
  const dayOf = (date: string) => localDayStartUtcMs(date, 'UTC') / DAY_MS - startDay;
  const dateOf = (day: number) => localDateAt((startDay + day) * DAY_MS, 'UTC');
  const firstDay = dayOf(from);
  const lastDay = dayOf(to);
  const first = dateOf(0);
  const last = dateOf(days - 1);

  if (firstDay > lastDay || firstDay < 0 || lastDay >= days) {
    throw new WattmeshError({
      code: 'FORECAST_PERIOD',
      message: `${from} to ${to} is not a period within ${path}, which runs from ${first} to ${last}${isUtc ? ' (UTC)' : ''}`,
      remedy: 'choose --from and --to, in this order, within the file',
      details: { from, to, first, last },
    });
  }

  if (firstDay < needed) {
    throw new WattmeshError({
      code: 'FORECAST_HISTORY_SHORT',
      message: `insufficient training history: ${firstDay} days before ${from}`,
      remedy: `choose --from ${dateOf(needed)} or later, or use a file that begins earlier`,
      details: { from, days: firstDay, needed },
    });
  }

  return { firstDay, lastDay };
}

export function emptyPeriodError(
  { from, to }: Dates,
  path: string,
  what: 'prices' | 'values',
): WattmeshError {
  return new WattmeshError({
    code: 'FORECAST_PERIOD',
    message: `${path} has no ${what} from ${from} to ${to}`,
    remedy: `choose a period for which the file has ${what}`,
    details: { from, to },
  });
}
