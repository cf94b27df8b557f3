/** Heating types in the order of their numbers in a member's record. */
export const HEATING_TYPES = ['electric', 'heat_pump', 'natural_gas', 'biomass', 'other'] as const;
export type HeatingType = (typeof HEATING_TYPES)[number];

/** Battery power in W for a given capacity, assuming a full charge in two hours. */
export function batteryPowerW(batteryWh: number): number {
  return Math.floor(batteryWh / 2);
}

/** False for a member that only mines: it has no grid connection. */
export function hasHousehold(member: { readonly connectionW: number }): boolean {
  return member.connectionW > 0;
}
