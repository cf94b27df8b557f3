/** Refuses a new time zone whose name is ambiguous. A stored name keeps its meaning: see `resolveTimeZone`. */
import { usageError } from '../util/usage-error.ts';
import { resolveTimeZone, timeZoneNamedIn } from './time-zone.ts';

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
  EST: ['America/New_York'],
  IST: ['Europe/Dublin', 'Asia/Jerusalem'],
  MDT: ['America/Denver'],
  MIT: ['Pacific/Marquesas'],
  MST: ['America/Denver'],
  NST: ['America/St_Johns'],
  PDT: ['America/Los_Angeles'],
  PST: ['Asia/Manila'],
  SST: ['Asia/Singapore', 'Pacific/Pago_Pago'],
};

/** The names that ICU knows and IANA does not. `Intl` cannot tell them from the others. */
const ICU_NAMES: ReadonlySet<string> = new Set([
  ...['ACT', 'AET', 'AGT', 'ART', 'AST', 'BET', 'BST', 'CAT', 'CNT', 'CST', 'CTT', 'EAT', 'ECT'],
  ...['IET', 'IST', 'JST', 'MIT', 'NET', 'NST', 'PLT', 'PNT', 'PRT', 'PST', 'SST', 'VST'],
  ...['US/PACIFIC-NEW', 'CANADA/EAST-SASKATCHEWAN'],
]);

/** IANA's names for Panama and Phoenix. Most who write them mean a zone with summer time. */
const WINTER_NAMES: ReadonlySet<string> = new Set(['EST', 'MST']);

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

/** Whether a name that means `stored` is IANA's, or an offset in the plain form, unlike `Etc/GMT+01`. */
function isStandardName(name: string, stored: string): boolean {
  const isOffset = /^[+-]/.test(stored);
  return isOffset ? /^[+-]/.test(name) : !ICU_NAMES.has(name.toUpperCase());
}

function describeProblem(name: string, stored: string | null): string | null {
  if (WINTER_NAMES.has(name.toUpperCase())) return `"${name}" names a time zone without summer time`;
  if (stored !== null && isStandardName(name, stored)) return null;
  return `"${name}" is not an IANA time zone or an offset`;
}

/** Null for an offset, and for an IANA name other than EST and MST. */
export function findZoneProblem(name: string): ZoneProblem | null {
  const stored = resolveTimeZone(name);
  const problem = describeProblem(name, stored);
  if (problem === null) return null;

  const meanings = listMeanings(name);
  if (stored !== null) {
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
