import {
  fillRow,
  HOURS,
  hourlyOf,
  type LocalClock,
  type LocalPeriod,
  localPeriod,
  type PricePeriod,
  type PriceTable,
  SLOTS,
  slotMeans,
} from './market-days.ts';

/** A table that grows: prices of unfinished days may still come in any order. */
export interface LiveTable {
  readonly table: PriceTable;
  /** Adds or replaces a period. Returns false if its day is finished or precedes the first day. */
  put(period: PricePeriod): boolean;
  /** Closes all days before `row`: fills their gaps and freezes them. */
  finish(row: number): void;
  /** Removes the first `days` rows, which must be closed, and renumbers the rest. */
  forget(days: number): void;
  /** Number of closed rows. */
  readonly finished: number;
  /** Sets provisional hourly prices for an unfinished day; its traded periods are unchanged. */
  supposeHours(row: number, hours: readonly number[]): void;
}

const FIRST_CAPACITY_DAYS = 128;

type Grown = { -readonly [Key in keyof PriceTable]: PriceTable[Key] } & { periods: LocalPeriod[][] };

function grown<T extends Float64Array | Uint8Array>(old: T, length: number): T {
  const larger = new (old.constructor as new (length: number) => T)(length);
  larger.set(old);
  return larger;
}

export function createLiveTable(clock: LocalClock): LiveTable {
  let finished = 0;
  const table: Grown = {
    firstDay: 0,
    days: 0,
    hourly: new Float64Array(0),
    slots: new Float64Array(0),
    isFine: new Uint8Array(0),
    isFilled: new Uint8Array(0),
    exogenous: [],
    periods: [],
  };

  const growTo = (days: number): void => {
    while (table.periods.length < days) table.periods.push([]);
    table.days = Math.max(table.days, days);
    if (table.isFine.length >= days) return;

    const capacity = Math.max(FIRST_CAPACITY_DAYS, 2 * table.isFine.length, days);
    table.hourly = grown(table.hourly, capacity * HOURS);
    table.slots = grown(table.slots, capacity * SLOTS);
    table.isFine = grown(table.isFine, capacity);
    table.isFilled = grown(table.isFilled, capacity);
  };

  return {
    table,
    get finished() {
      return finished;
    },
    put(period) {
      const { day, local } = localPeriod(period, clock);
      if (table.days === 0) table.firstDay = day;
      const row = day - table.firstDay;
      if (row < finished) return false;

      // Keep a row for tomorrow, which the models forecast.
      growTo(row + 2);
      const periods = table.periods[row]!;
      const same = periods.findIndex(({ startUtcMs }) => startUtcMs === local.startUtcMs);
      if (same >= 0) periods[same] = local;
      else periods.push(local);
      periods.sort((a, b) => a.startUtcMs - b.startUtcMs);
      return true;
    },
    finish(row) {
      growTo(row + 2);
      for (; finished < row; finished++) {
        const periods = table.periods[finished]!;
        table.slots.set(slotMeans(periods), finished * SLOTS);
        table.isFine[finished] = periods.some(({ slots }) => slots < 4) ? 1 : 0;
        table.isFilled[finished] = fillRow(table.slots, finished).longest > 4 ? 1 : 0;
        table.hourly.set(
          hourlyOf(table.slots.subarray(finished * SLOTS, (finished + 1) * SLOTS)),
          finished * HOURS,
        );
      }
    },
    forget(days) {
      table.hourly = table.hourly.slice(days * HOURS);
      table.slots = table.slots.slice(days * SLOTS);
      table.isFine = table.isFine.slice(days);
      table.isFilled = table.isFilled.slice(days);

      table.periods.splice(0, days);
      table.firstDay += days;
      table.days -= days;
      finished -= days;
    },
    supposeHours(row, hours) {
      growTo(row + 2);
      table.hourly.set(hours, row * HOURS);
    },
  };
}
