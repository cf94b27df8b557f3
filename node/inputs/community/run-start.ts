/** How a simulation or testnet begins: its local hour, and the days that its homes have lived before. */

import { calendarMs } from '../../chain/market/windows.ts';
import type { Preset } from '../../chain/protocol/presets/interface.ts';
import { solarPosition } from '../../home/forecast/solar.ts';
import { usageError } from '../../platform/util/usage-error.ts';
import { CONFIGURED_PRESET } from './configured.ts';

export interface RunStart {
  /** Days that the homes run, market-only, before step 0. Absent: none, so batteries start empty. */
  readonly warmUpDays?: number | undefined;
  /** Local hour of step 0. Absent: that of the preset or configuration. */
  readonly startHour?: number | undefined;
}

/** The warm-up takes its days from the week of history that simulated homes have. */
export const MAX_WARM_UP_DAYS = 7;
export const LAST_HOUR = 23;

function checkRange(value: number | undefined, option: string, most: number): void {
  if (value === undefined || (Number.isInteger(value) && value >= 0 && value <= most)) return;
  throw usageError(`invalid ${option} ${value}`, `use a whole number from 0 to ${most}`);
}

/** Validates the user's choice. By default presets warm up for a day, except under the Prosumers project's rules. */
export function chooseStart(
  { warmUpDays, startHour }: RunStart,
  run: { preset: string; config: string | null; community?: object | null | undefined },
): RunStart {
  checkRange(warmUpDays, '--warm-up-days', MAX_WARM_UP_DAYS);
  checkRange(startHour, '--start-hour', LAST_HOUR);

  if (run.community && (warmUpDays || startHour !== undefined)) {
    throw usageError(
      `${warmUpDays ? '--warm-up-days' : '--start-hour'} does not apply to a community file, which starts where its data start`,
      "omit it, and set period.from or a battery's initialKwh in the file",
    );
  }

  const startsEmpty = run.community || run.config !== null || run.preset === CONFIGURED_PRESET;
  return { warmUpDays: warmUpDays ?? (startsEmpty ? 0 : 1), startHour };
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
