/** Refuses a new time zone whose name is ambiguous. A stored name keeps its meaning: see `resolveTimeZone`. */
import { usageError } from '../util/usage-error.ts';
import { isIanaTimeZone, resolveTimeZone, timeZoneNamedIn } from './time-zone.ts';

/** What an abbreviation commonly means, where ICU reads it as another zone or as none. */
const COMMON_MEANINGS: Readonly<Record<string, readonly string[]>> = {
  ACT: ['Australia/Sydney', 'America/Rio_Branco'],
  AEDT: ['Australia/Sydney'],
  AEST: ['Australia/Sydney', 'Australia/Brisbane'],
  ART: ['America/Argentina/Buenos_Aires'],
  AST: ['America/Halifax', 'Asia/Riyadh'],
  CDT: ['America/Chicago'],
  CST: ['Asia/Shanghai', 'America/Havana'],
  ECT: ['America/Guayaquil'],
  EDT: ['America/New_York'],
  IST: ['Europe/Dublin', 'Asia/Jerusalem'],
  MDT: ['America/Denver'],
  MIT: ['Pacific/Marquesas'],
  NST: ['America/St_Johns'],
  PDT: ['America/Los_Angeles'],
  PST: ['Asia/Manila'],
  SST: ['Asia/Singapore', 'Pacific/Pago_Pago'],
};

export interface ZoneProblem {
  readonly problem: string;
  readonly remedy: string;
}

function listMeanings(name: string): string[] {
  const city = `/${name.replaceAll(' ', '_').toLowerCase()}`;
  const cities = Intl.supportedValuesOf('timeZone').filter((zone) => zone.toLowerCase().endsWith(city));
  const common = COMMON_MEANINGS[name.toUpperCase()] ?? [];
  const labelled = name.includes('/') ? undefined : timeZoneNamedIn(name);
  return [...new Set([labelled ?? [], common, cities].flat())];
}

/** Null for an IANA name or an offset. */
export function findZoneProblem(name: string): ZoneProblem | null {
  if (isIanaTimeZone(name)) return null;

  const problem = `"${name}" is not an IANA time zone or an offset`;
  const meanings = listMeanings(name);
  const stored = resolveTimeZone(name);
  if (stored !== null && isIanaTimeZone(stored)) {
    const others = meanings.length === 0 ? '' : `${meanings.join(', ')} or `;
    return { problem, remedy: `write ${others}${stored}; data stored with "${name}" use ${stored}` };
  }

  const advice = meanings.length === 0 ? 'a name such as Europe/Rome' : meanings.join(' or ');
  return { problem, remedy: `write ${advice}` };
}

/** Checks every key of nested settings that is `timeZone` or ends in `TimeZone`. */
export function findZoneProblemIn(settings: unknown): (ZoneProblem & { path: (string | number)[] }) | null {
  if (typeof settings !== 'object' || settings === null) return null;

  for (const [key, value] of Object.entries(settings)) {
    const step = Array.isArray(settings) ? Number(key) : key;
    const own = typeof value === 'string' && /(?:^t|T)imeZone$/.test(key) ? findZoneProblem(value) : null;
    if (own !== null) return { ...own, path: [step] };

    const inner = findZoneProblemIn(value);
    if (inner !== null) return { ...inner, path: [step, ...inner.path] };
  }

  return null;
}

/** For options. Throws USAGE. */
export function requireIanaZonesIn(options: object): void {
  const found = findZoneProblemIn(options);
  if (found !== null) throw usageError(found.problem, found.remedy);
}
