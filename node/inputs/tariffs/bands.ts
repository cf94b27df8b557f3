/** Time bands as people write them, and as the chain stores them. */
import type { Tariff } from '../../chain/protocol/types.ts';

export const DAY_NAMES = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
export const DAY_MINUTES = 1440;
const EVERY_DAY = 0b111_1111;

type Band = Tariff['bands'][number];

export interface WrittenBand {
  readonly days?: string | string[] | undefined;
  readonly from?: string | undefined;
  readonly until?: string | undefined;
  readonly buyPerKwh: number;
}

export const toMicro = (perKwh = 0): number => Math.round(perKwh * 1_000_000);
export const percentToBps = (percent = 0): number => Math.round(percent * 100);

/** `7:30` or `07:30`, up to `24:00`. */
export const TIME_OF_DAY = /^(?:(?:[01]?\d|2[0-3]):[0-5]\d|24:00)$/;

export const minuteOf = (time: string): number => Number(time.slice(0, -3)) * 60 + Number(time.slice(-2));

export const timeOfDay = (minute: number): string =>
  [Math.floor(minute / 60), minute % 60].map((part) => String(part).padStart(2, '0')).join(':');

/** The weekday bits of `mon-fri`, `sat,sun` or a list of such; null if a day is unknown. */
export const parseDays = (days: string | string[]): number | null => parseRanges(days, DAY_NAMES);

/** One bit per name in `names`, which form a cycle: a range may wrap around. Null if a name is unknown. */
export function parseRanges(ranges: string | string[], names: readonly string[]): number | null {
  let bits = 0;
  for (const range of String(ranges).toLowerCase().split(',')) {
    const ends = range.split('-').map((name) => names.indexOf(name.trim()));
    if (ends.length > 2 || ends.includes(-1)) return null;
    const length = (ends.at(-1)! - ends[0]! + names.length) % names.length;
    for (let i = 0; i <= length; i++) bits |= 1 << ((ends[0]! + i) % names.length);
  }
  return bits;
}

/** A band across midnight becomes two: the evening and the morning of each listed day. */
function chainBandsOf({ days, from = '00:00', until = '24:00', buyPerKwh }: WrittenBand): Band[] {
  const weekdays = days === undefined ? EVERY_DAY : parseDays(days)!;
  const band = (fromMinute: number, untilMinute: number): Band[] =>
    fromMinute < untilMinute
      ? [{ weekdays, fromMinute, untilMinute, energyMicroEurPerKwh: toMicro(buyPerKwh) }]
      : [];
  const start = minuteOf(from);
  const end = minuteOf(until);
  return start < end ? band(start, end) : [...band(start, DAY_MINUTES), ...band(0, end)];
}

/** The first time of the week that no band covers, and the first band that earlier ones hide completely. */
export function coverageOf(written: readonly WrittenBand[]): { gap: string | null; hidden: number | null } {
  const owners = new Int8Array(7 * DAY_MINUTES).fill(-1);
  for (const [index, band] of [...written.entries()].reverse()) {
    for (const { weekdays, fromMinute, untilMinute } of chainBandsOf(band)) {
      for (let day = 0; day < 7; day++) {
        const midnight = day * DAY_MINUTES;
        if (weekdays & (1 << day)) owners.fill(index, midnight + fromMinute, midnight + untilMinute);
      }
    }
  }
  const gap = owners.indexOf(-1);
  const hidden = written.findIndex((_, index) => !owners.includes(index));
  return {
    gap: gap < 0 ? null : `${DAY_NAMES[Math.floor(gap / DAY_MINUTES)]} ${timeOfDay(gap % DAY_MINUTES)}`,
    hidden: hidden < 0 ? null : hidden,
  };
}

/** The written bands, followed by `otherPerKwh` if they leave part of the week uncovered. */
export function weekOfBands(written: readonly WrittenBand[] = [], otherPerKwh = 0): Band[] {
  const rest = coverageOf(written).gap === null ? [] : [{ buyPerKwh: otherPerKwh }];
  return [...written, ...rest].flatMap(chainBandsOf);
}

/** A band of the RPC, whose weekdays are a list from 0 (Monday). */
export function bandOfRow({ weekdays, ...band }: Omit<Band, 'weekdays'> & { weekdays: number[] }): Band {
  return { weekdays: weekdays.reduce((bits, day) => bits | (1 << day), 0), ...band };
}
