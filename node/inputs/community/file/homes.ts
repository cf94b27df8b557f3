/** The home attributes that the members of a community file register on the chain. */

import { HEATING_TYPES } from '../../../chain/protocol/households.ts';
import type { Neighbourhood } from '../../../chain/protocol/presets/neighbourhoods.ts';
import type { Place } from '../../../home/forecast/solar.ts';
import { flexiblePowerW } from '../../../home/household/devices.ts';
import { offsetMsAt } from '../../../platform/time/time-zone.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { LOCATION_GRID_MICRO_DEG } from '../../config/node-config.ts';
import { connectionSizeW, type Home, neededW } from '../community.ts';
import { flexibleOf } from './devices.ts';
import type { MemberSection } from './member-schema.ts';
import type { CommunityFile } from './schema.ts';

export const USUAL_CONNECTION_W = 6000;

export const fromKilo = (value: number): number => Math.round(value * 1000);

/**
 * A mid-latitude point on the zone's standard meridian; daylight saving in January means the southern hemisphere.
 * The genesis of a stored manifest or founding file depends on it, so it must not change.
 */
function estimatedLocation(timeZone: string) {
  const hoursIn = (month: number) => offsetMsAt(Date.UTC(2025, month), timeZone) / HOUR_MS;
  const isSouthern = hoursIn(0) > hoursIn(6) || timeZone.startsWith('Australia/');
  const degrees = 15 * Math.min(hoursIn(0), hoursIn(6));
  return { latitude: isSouthern ? -35 : 45, longitude: degrees > 180 ? degrees - 360 : degrees };
}

/** The community's location, or else the first that a member has. */
export const statedLocation = (file: CommunityFile) =>
  file.location ?? file.members.find((member) => member.location)?.location;

/** A location, by default the community's, rounded to the grid that the chain uses for privacy. */
export function placeOf(
  file: CommunityFile,
  { latitude, longitude } = statedLocation(file) ?? estimatedLocation(file.timeZone),
): Place {
  const onGrid = (degrees: number) =>
    Math.round((degrees * 1e6) / LOCATION_GRID_MICRO_DEG) * LOCATION_GRID_MICRO_DEG || 0;
  return { latitudeMicroDeg: onGrid(latitude), longitudeMicroDeg: onGrid(longitude) };
}

export const zonesOf = ({ members }: CommunityFile) => [
  ...new Set(members.map((member) => member.neighbourhood)),
];

/** In order of first use, each the bounding box of its members. The unnamed one takes the community's name. */
export function neighbourhoodsOf(file: CommunityFile): Neighbourhood[] {
  const range = (values: number[]) => [Math.min(...values), Math.max(...values)] as const;
  return zonesOf(file).map((zone) => {
    const places = file.members
      .filter(({ neighbourhood }) => neighbourhood === zone)
      .map(({ location }) => placeOf(file, location));
    return {
      name: zone ?? file.name,
      latitude: range(places.map((place) => place.latitudeMicroDeg)),
      longitude: range(places.map((place) => place.longitudeMicroDeg)),
    };
  });
}

export function describeBuilding({ home = {} }: MemberSection) {
  const { residents = 3, areaM2 = 100, heating = 'natural_gas', yearBuilt = 1990 } = home;
  return { residents, areaM2, heating, yearBuilt };
}

export function describeRoof({ pv = {} }: Pick<MemberSection, 'pv'>, { latitudeMicroDeg }: Place) {
  return { tiltDeg: pv.tilt ?? 40, azimuthDeg: pv.azimuth ?? (latitudeMicroDeg < 0 ? 0 : 180) };
}

/** The registration of a member from the file alone, without its measured data. */
export function registeredHome(file: CommunityFile, index: number): Home {
  const { pv, battery, connectionKw, location, neighbourhood } = file.members[index]!;
  const { residents, areaM2, heating, yearBuilt } = describeBuilding(file.members[index]!);
  const body = {
    pvWp: fromKilo(pv?.kwp ?? 0),
    batteryWh: fromKilo(battery?.kwh ?? 0),
    heating: HEATING_TYPES.indexOf(heating),
    residents,
    areaM2,
    yearBuilt,
  };
  return {
    neighbourhood: zonesOf(file).indexOf(neighbourhood),
    ...placeOf(file, location),
    connectionW:
      connectionKw === undefined
        ? connectionSizeW(neededW(body, flexiblePowerW(flexibleOf(file.members[index]!))), USUAL_CONNECTION_W)
        : fromKilo(connectionKw),
    ...body,
  };
}
