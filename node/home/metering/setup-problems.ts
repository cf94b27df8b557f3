/** Signs that a meter's settings miss energy, found in the stored state of its counters. */
import { DAY_MS } from '../../platform/util/time.ts';
import type { MeterSource } from './meter-source.ts';
import type { Tracking } from './records.ts';

export interface SetupProblem {
  readonly code: 'METER_EXPORT_MISSING' | 'METER_INPUTS' | 'METER_REGISTER';
  readonly message: string;
  readonly remedy: string;
  /** The registers count, and only the power is wrong. */
  readonly cause?: 'power-frozen';
}

/** A device may send its power before its first export value. */
const MIN_EXPORTING_READINGS = 2;
/** Bridges nights and cloudy days. */
const EXPORT_REMEMBERED_MS = 7 * DAY_MS;

function missingExport({ meterId }: MeterSource, tracking: Tracking, nowMs: number): SetupProblem[] {
  const { readings = 0, lastMs = 0 } = tracking.unmeteredExport ?? {};
  if (readings < MIN_EXPORTING_READINGS || Math.abs(nowMs - lastMs) > EXPORT_REMEMBERED_MS) return [];
  return [
    {
      code: 'METER_EXPORT_MISSING',
      message: `meter ${meterId} reports negative power but no export register, so exported energy is not credited`,
      remedy:
        'enable the export register on the device, or name it in a mapping in metering.meters; if the home does not export, turn the current clamp around',
    },
  ];
}

/** A second clamp usually measures PV. Three circuits, or those that Tasmota lists, may be the phases of one line. */
function uncountedInputs({ meterId, map, inputs }: MeterSource, { state }: Tracking): SetupProblem[] {
  if (inputs || !(state.isThreePhase || map === 'tasmota')) return [];

  const circuits = Object.values(state.newest ?? {}).flatMap((sample) =>
    sample?.wiring === 'circuit' ? [sample] : [],
  );
  const isRunning = (channel: string) => (state.counters[channel]?.series.totalWh ?? 0) > 0;
  if (!circuits.some(({ input, channel }) => input > 0 && isRunning(channel))) return [];

  const all = [...new Set(circuits.map(({ input }) => input))].sort();
  return [
    {
      code: 'METER_INPUTS',
      message: `meter ${meterId} measures ${all.length} separate circuits, and only input 0 is counted`,
      remedy: `set inputs in metering.meters: [${all.join(', ')}] if they are the phases of the grid connection, or else the one that measures it, such as [0]`,
    },
  ];
}

export function setupProblems(meter: MeterSource, tracking: Tracking | null, nowMs: number): SetupProblem[] {
  return tracking === null
    ? []
    : [...missingExport(meter, tracking, nowMs), ...uncountedInputs(meter, tracking)];
}
