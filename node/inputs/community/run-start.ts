/** How a simulation or testnet begins: its local date and hour, and the days that its homes have lived before. */

import { calendarMs } from '../../chain/market/windows.ts';
import { localeOf } from '../../chain/protocol/locale.ts';
import type { Preset } from '../../chain/protocol/presets/interface.ts';
import { solarPosition } from '../../home/forecast/solar.ts';
import { localDateAt, localDayStartUtcMs } from '../../platform/time/local-time.ts';
import { usageError } from '../../platform/util/usage-error.ts';
import { FIRST_YEAR } from '../config/seed-config.ts';
import { CONFIGURED_PRESET } from './configured.ts';
import { checkRange } from './run-option-lists.ts';

export interface RunStart {
  /** Days that the homes run, market-only, before step 0. Absent: none, so batteries start empty. */
  readonly warmUpDays?: number | undefined;
  /** Local date of step 0, YYYY-MM-DD. Absent: that of the preset or configuration. */
  readonly date?: string | undefined;
  /** Local hour of step 0. Absent: that of the preset or configuration. */
  readonly startHour?: number | undefined;
}

const LAST_YEAR = 2099;

/** Throws DATE_INVALID, USAGE. */
function checkDate(date: string): void {
  const year = new Date(localDayStartUtcMs(date, 'UTC')).getUTCFullYear();
  if (year >= FIRST_YEAR && year <= LAST_YEAR) return;
  throw usageError(`invalid --date ${date}`, `use a year from ${FIRST_YEAR} to ${LAST_YEAR}`);
}

/** Validates the user's choice. By default presets warm up for a day, except under the Prosumers project's rules. */
export function chooseStart(
  { warmUpDays, date, startHour, prices }: RunStart & { readonly prices?: string | undefined },
  run: { preset: string; config: string | null; community?: object | null | undefined },
): RunStart & { readonly warmUpDays: number } {
  checkRange('warmUpDays', warmUpDays);
  checkRange('startHour', startHour);
  if (date !== undefined) checkDate(date);

  // Beside a community file, the date only selects the day in a price file.
  if (run.community && date !== undefined && prices === undefined) {
    throw usageError(
      '--date does not move a community file, which starts where its data start',
      'omit it, and set period.from in the file',
    );
  }
  if (run.community && (warmUpDays || startHour !== undefined)) {
    throw usageError(
      `${warmUpDays ? '--warm-up-days' : '--start-hour'} does not apply to a community file, which starts where its data start`,
      "omit it, and set period.from or a battery's initialKwh in the file",
    );
  }

  const startsEmpty = run.community || run.config !== null || run.preset === CONFIGURED_PRESET;
  return {
    warmUpDays: warmUpDays ?? (startsEmpty ? 0 : 1),
    date: run.community ? undefined : date,
    startHour,
  };
}

/** The local date of step 0, YYYY-MM-DD. */
export function formatStartDate({ params, policy }: Pick<Preset, 'params' | 'policy'>): string {
  return localDateAt(params.calendarStartMs, localeOf(policy).timeZone);
}

/** Below this elevation, roofs produce next to nothing. */
const LOW_SUN_DEG = 3;

/** Warns if the sun is down in every step of a preset's run. */
export function darknessWarnings(preset: Preset, steps = preset.steps): string[] {
  const { latitude, longitude } = preset.community.pool[0]!;
  const place = { latitudeMicroDeg: latitude[0], longitudeMicroDeg: longitude[0] };

  for (let step = 0; step < steps; step++) {
    const utcMs = calendarMs(preset, step) + preset.params.stepNominalMs / 2;
    if (solarPosition({ ...place, utcMs }).elevationDeg > LOW_SUN_DEG) return [];
  }

  return [
    'this run has no sun, so members can trade only what their batteries hold; for daylight, use --start-hour 11',
  ];
}
