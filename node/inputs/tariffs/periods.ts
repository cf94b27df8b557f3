/** Local dates and months as ranges of steps. A step belongs to the day on which it starts. */

import type { Params } from '../../chain/protocol/types.ts';
import { localDayStartUtcMs } from '../../platform/time/local-time.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { addMonths } from '../../platform/util/time.ts';

interface Timed {
  readonly params: Pick<Params, 'calendarStartMs' | 'stepNominalMs'>;
}

function firstStepFrom({ params }: Timed, utcMs: number): number {
  return Math.ceil((utcMs - params.calendarStartMs) / params.stepNominalMs) || 0;
}

/** The first step that starts at or after local midnight; negative before step 0. Throws DATE_INVALID. */
export function firstStepOfDate(genesis: Timed, date: string, timeZone: string): number {
  return firstStepFrom(genesis, localDayStartUtcMs(date, timeZone));
}

/** Returns a `YYYY-MM` unchanged. Throws DATE_INVALID. */
export function checkMonth(month: string): string {
  if (!/^[1-8]\d{3}-(?:0[1-9]|1[0-2])$/.test(month)) {
    throw new WattmeshError({
      code: 'DATE_INVALID',
      message: `"${month}" is not a month`,
      remedy: 'write the month as YYYY-MM, for example 2027-03',
    });
  }
  return month;
}

/** The steps and UTC instants of `YYYY-MM`, ends exclusive; no steps before the chain began. Throws DATE_INVALID. */
export function stepsOfMonth(genesis: Timed, month: string, timeZone: string) {
  const fromMs = localDayStartUtcMs(`${checkMonth(month)}-01`, timeZone);
  const untilMs = localDayStartUtcMs(`${addMonths(month, 1)}-01`, timeZone);
  const stepFrom = (utcMs: number) => Math.max(0, firstStepFrom(genesis, utcMs));
  return { fromStep: stepFrom(fromMs), untilStep: stepFrom(untilMs), fromMs, untilMs };
}
