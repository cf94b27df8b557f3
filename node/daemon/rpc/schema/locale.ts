/** The time zone and currency in results. */
import { text } from './common.ts';

export function localeFields() {
  return {
    timeZone: text(64).optional().describe('IANA name; absent: Europe/Rome'),
    currency: text(3).optional().describe('unit of all amounts with "Eur" in their name; absent: EUR'),
  };
}
