/** Builds cars and water heaters from their ratings. The sources are in docs/adr/0049-one-planner.md. */
import type { FlexibleLoad, WaterHeater } from './flexible.ts';

/** Thousandths of a day's hot water by local hour: the US residential schedule of honeybee-ph. */
const HOT_WATER_HOURS = [
  6, 3, 1, 1, 3, 22, 75, 79, 76, 67, 61, 48, 42, 37, 37, 33, 44, 58, 69, 65, 59, 48, 42, 23,
];
const WATER_WH_PER_LITRE_KELVIN = 1.163;
/** A tank set to 60 °C is hot enough down to 40 °C. */
const TANK_RANGE_KELVIN = 20;
/** Covers the rounding of five minutes' use and charge to whole Wh. */
const ROUNDING_W = 12;

interface Tank extends Pick<WaterHeater, 'dailyWh' | 'powerW' | 'shiftCostMicroEurPerKwh'> {
  readonly litres: number;
  /** Heat per unit of electricity. */
  readonly cop: number;
}

export function waterHeaterOf({ litres, cop, ...device }: Tank): WaterHeater {
  const bufferWh = Math.floor((litres * WATER_WH_PER_LITRE_KELVIN * TANK_RANGE_KELVIN) / cop);
  return { kind: 'water-heater', ...device, bufferWh, hourWeights: HOT_WATER_HOURS };
}

/** The power that keeps up with the busiest hour, even when the tank has no reserve left. */
export function leastHeaterW(dailyWh: number): number {
  const total = HOT_WATER_HOURS.reduce((sum, weight) => sum + weight, 0);
  return Math.ceil((dailyWh * Math.max(...HOT_WATER_HOURS)) / total) + ROUNDING_W;
}

/** The devices' combined draw when all run at once. */
export const flexiblePowerW = (loads: readonly FlexibleLoad[] = []): number =>
  loads.reduce((sum, { powerW }) => sum + powerW, 0);
