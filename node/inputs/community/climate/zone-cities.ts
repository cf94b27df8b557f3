/** The city after which a time zone is named. */
import { resolveTimeZone } from '../../../platform/time/time-zone.ts';
import TABLE from './zone-cities.json' with { type: 'json' };

const CITIES: Readonly<Record<string, readonly number[]>> = TABLE.cities;

/** Finds the table's name for another spelling, such as Europe/Kiev or US/Pacific. */
function findAlias(timeZone: string): string | undefined {
  const resolved = resolveTimeZone(timeZone);
  if (resolved === null) return undefined;
  if (resolved in CITIES) return resolved;

  const region = `${resolved.split('/')[0]}/`;
  return Object.keys(CITIES).find((zone) => zone.startsWith(region) && resolveTimeZone(zone) === resolved);
}

/** Undefined for a zone without a city, such as UTC. */
export function findZoneCity(timeZone: string) {
  const zone = timeZone in CITIES ? timeZone : findAlias(timeZone);
  if (zone === undefined) return undefined;

  const [latitude, longitude] = CITIES[zone] as [number, number];
  return { name: zone.split('/').at(-1)!.replaceAll('_', ' '), location: { latitude, longitude } };
}
