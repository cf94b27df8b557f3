/** Axes for the integer units of the RPC. */
import type { Axis } from '../../charts/spec.ts';
import type { Range } from '../app/range.tsx';
import { calendar, communityFormats, duration, energy, power, price } from '../format.ts';

export const PRICE_AXIS: Axis = {
  get name() {
    return communityFormats().priceUnit;
  },
  divisor: 10_000,
  format: price,
};
export const ENERGY_AXIS: Axis = { name: 'kWh', divisor: 1000, format: energy };
export const POWER_AXIS: Axis = { name: 'kW', divisor: 1000, format: power };
export const DURATION_AXIS: Axis = { name: 'seconds', divisor: 1000, format: duration };
export const TIME_AXIS: Axis = {
  name: '',
  get timeZone() {
    return communityFormats().timeZone;
  },
  format: calendar,
};

/** The time axis of the shared range. A chart of forecasts or plans continues past the latest step. */
export function rangeAxis({ fromStep, toStep, latest, startOf }: Range, hasFuture = false): Axis {
  const isOpen = hasFuture && toStep >= latest;
  return { ...TIME_AXIS, bounds: { min: startOf(fromStep), max: isOpen ? undefined : startOf(toStep + 1) } };
}

/** Whole numbers, such as steps or block heights. */
export const countAxis = (name: string): Axis => ({ name, integer: true });
