/** Command-line options shared by every command that accepts a price file. */
import type { Argv, Options } from 'yargs';
import { listOptions, spellFlag } from '../inputs/community/run-option-lists.ts';
import { PRICE_FLAGS, type PriceReadOptions } from '../inputs/feeds/wholesale/options.ts';
import { declareFlag, isPriceFormat } from './run-flags.ts';

export type PriceReadArguments = {
  readonly [Key in keyof PriceReadOptions as (typeof PRICE_FLAGS)[Key]]: PriceReadOptions[Key];
};

/** Adds the options that override what is detected in a price file. `shared` applies to each of them. */
export function withPriceReadOptions<T>(y: Argv<T>, shared: Options = {}): Argv<T & PriceReadArguments> {
  for (const option of listOptions('simulate run').filter(isPriceFormat))
    y.option(spellFlag(option.name), { ...declareFlag(option), ...shared });
  return y as Argv<T & PriceReadArguments>;
}

/** The read options given on the command line; the others are absent. */
export function priceReadOptions(args: PriceReadArguments): PriceReadOptions {
  const given = Object.entries(PRICE_FLAGS).filter(([, flag]) => args[flag] !== undefined);
  return Object.fromEntries(given.map(([key, flag]) => [key, args[flag]]));
}
