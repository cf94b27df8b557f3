/** Command-line options shared by every command that accepts a price file. */
import type { Argv, Options } from 'yargs';
import { PRICE_FLAGS, PRICE_UNITS, type PriceReadOptions } from '../inputs/feeds/wholesale/options.ts';
import { PRICE_FORMAT_FLAGS, withDetailGroups } from './option-groups.ts';

export type PriceReadArguments = {
  readonly [Key in keyof PriceReadOptions as (typeof PRICE_FLAGS)[Key]]: PriceReadOptions[Key];
};

const READ_OPTIONS: Record<keyof PriceReadArguments, Options> = {
  zone: { describe: 'Bidding zone, such as NORD or DE-LU (default: PUN, or the only one)' },
  'price-column': { describe: 'Name or number of the price column' },
  'price-unit': { choices: PRICE_UNITS, describe: 'Price unit' },
  'price-time-zone': { describe: 'Time zone of local times, such as Europe/Berlin' },
  'price-time-format': { describe: 'Format of the times, such as "DD.MM.YYYY HH:mm"' },
  'price-date-order': { choices: ['dmy', 'mdy', 'ymd'], describe: 'Field order of dates such as 01/02/2025' },
  'price-decimal-mark': { choices: ['point', 'comma'], describe: 'Decimal mark of numbers such as 1,234' },
  'price-sheet': { describe: 'Name of the workbook sheet' },
};

/** Adds the options that override what is detected in a price file. `shared` applies to each of them. */
export function withPriceReadOptions<T>(y: Argv<T>, shared: Options = {}): Argv<T & PriceReadArguments> {
  for (const [flag, option] of Object.entries(READ_OPTIONS)) {
    const coerce = (value: unknown) => {
      if (Array.isArray(value)) throw new Error(`--${flag} is given more than once`);
      if (value === '') throw new Error(`--${flag} needs a value`);
      return value;
    };
    y.option(flag, { type: 'string', coerce, ...option, ...shared });
  }
  return y as Argv<T & PriceReadArguments>;
}

/** Adds `--prices` and the read options, for commands that replay real prices. */
export function withPriceReplayOptions<T>(y: Argv<T>) {
  const withFile = withDetailGroups(y, { 'Price file': ['prices', ...PRICE_FORMAT_FLAGS] }).option('prices', {
    type: 'string',
    describe: 'Wholesale price file (see docs/guides/prices.md)',
  });
  return withPriceReadOptions(withFile, { implies: 'prices' });
}

/** The read options given on the command line; the others are absent. */
export function priceReadOptions(args: PriceReadArguments): PriceReadOptions {
  const given = Object.entries(PRICE_FLAGS).filter(([, flag]) => args[flag] !== undefined);
  return Object.fromEntries(given.map(([key, flag]) => [key, args[flag]]));
}
