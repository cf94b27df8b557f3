/** Finds price changes within a step: the band at a step's start prices all of it. */
import type { Tariff } from '../../chain/protocol/types.ts';
import { MINUTE_MS } from '../../platform/util/time.ts';
import { DAY_NAMES, timeOfDay } from './bands.ts';

function priceAt(bands: Tariff['bands'], weekday: number, minute: number): number | undefined {
  return bands.find(
    ({ weekdays, fromMinute, untilMinute }) =>
      weekdays & (1 << weekday) && fromMinute <= minute && minute < untilMinute,
  )?.energyMicroEurPerKwh;
}

/** Null: every change falls on the start of a step. Steps count from local midnight. */
export function unalignedBands(
  bands: Tariff['bands'],
  stepMs: number,
): { message: string; remedy: string } | null {
  const stepMinutes = stepMs / MINUTE_MS;
  const edges = new Set(bands.flatMap(({ fromMinute, untilMinute }) => [fromMinute, untilMinute]));
  const changes = [...edges]
    .filter((minute) => minute % stepMinutes !== 0)
    .filter((minute) =>
      DAY_NAMES.some((_, day) => priceAt(bands, day, minute - 1) !== priceAt(bands, day, minute)),
    )
    .sort((a, b) => a - b);
  if (changes.length === 0) return null;
  return {
    message: `the tariff's price changes at ${changes.map(timeOfDay).join(', ')}, within a step of ${stepMinutes} minutes, so the earlier price applies until that step ends`,
    remedy: `start and end bands at multiples of ${stepMinutes} minutes, or choose shorter steps (stepMinutes) before founding`,
  };
}
