/** The city after which a time zone is named. */
import { isTimeZone } from '../../../platform/time/time-zone.ts';
import TABLE from './zone-cities.json' with { type: 'json' };

const CITIES: Readonly<Record<string, readonly number[]>> = TABLE.cities;

const resolveZone = (timeZone: string): string =>
  new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone;

/** Finds the table's name for another spelling, such as Europe/Kiev or US/Pacific. */
function findAlias(timeZone: string): string | undefined {
  const resolved = resolveZone(timeZone);
  if (resolved in CITIES) return resolved;

  const region = `${resolved.split('/')[0]}/`;
  return Object.keys(CITIES).find(
    (zone) => zone.startsWith(region) && isTimeZone(zone) && resolveZone(zone) === resolved,
  );
}

/** Undefined for a zone without a city, such as UTC. */
export function findZoneCity(timeZone: string) {
  const zone = timeZone in CITIES ? timeZone : findAlias(timeZone);
  if (zone === undefined) return undefined;

  const [latitude, longitude] = CITIES[zone] as [number, number];
  return { name: zone.split('/').at(-1)!.replaceAll('_', ' '), location: { latitude, longitude } };
}
