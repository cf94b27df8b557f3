/** The child process of `public-holidays.ts`: takes a `HolidayQuery` as its argument and prints the reply. */
import Holidays from 'date-holidays';
import { DAY_MS, HOUR_MS } from '../../platform/util/time.ts';
import type { HolidayQuery, HolidayReply } from './public-holidays.ts';

/** The library ignores an unknown state or region, so each level is checked. Null: the place is known. */
function alternativesOf(place: string): string[] | null {
  const [country = '', state, region] = place.split('-');
  const all = new Holidays();
  if (!(country in all.getCountries())) return [];
  const below = (parent: string, names = {}) => [
    parent,
    ...Object.keys(names).map((name) => `${parent}-${name}`),
  ];
  const states = below(country, all.getStates(country));
  if (state === undefined) return null;
  if (!states.includes(`${country}-${state}`)) return states;
  const regions = below(`${country}-${state}`, all.getRegions(country, state));
  return region === undefined || regions.includes(place) ? null : regions;
}

/** Holidays that begin during the day are left out, because a tariff prices whole days. */
function daysOf(place: string, { fromYear, untilYear }: HolidayQuery): number[] {
  const [country = '', state = '', region = ''] = place.split('-');
  const calendar = new Holidays({ country, state, region });
  const days: number[] = [];
  for (let year = fromYear; year < untilYear; year++) {
    for (const { type, date, start, end } of calendar.getHolidays(year)) {
      if (type !== 'public' || date.slice(11, 16) !== '00:00') continue;
      const first = Date.parse(date.slice(0, 10)) / DAY_MS;
      // The hour allows for the day on which summer time begins.
      const length = Math.floor((end.getTime() - start.getTime() + HOUR_MS) / DAY_MS);
      for (let day = first; day < first + length; day++) days.push(day);
    }
  }
  return days;
}

function answer(query: HolidayQuery): HolidayReply {
  for (const place of query.places) {
    const known = alternativesOf(place);
    if (known !== null) return { unknown: place, known };
  }
  return { days: query.places.flatMap((place) => daysOf(place, query)) };
}

process.stdout.write(JSON.stringify(answer(JSON.parse(process.argv[2]!))));
