/** Options that resolve ambiguities in a price file. The keys are those of `feeds` in `node.json`. */
export const PRICE_UNITS = ['EUR/MWh', 'EUR/kWh', 'ct/kWh'] as const;
export type PriceUnit = (typeof PRICE_UNITS)[number];

export interface PriceReadOptions {
  /** Bidding zone or column. `pun` selects the file's default, like leaving it out. */
  readonly price?: string | undefined;
  /** Column name, or position from 1. */
  readonly priceColumn?: string | undefined;
  readonly priceUnit?: PriceUnit | undefined;
  /** IANA zone of timestamps without a UTC offset. */
  readonly priceTimeZone?: string | undefined;
  /** Such as `DD.MM.YYYY HH:mm`. */
  readonly priceTimeFormat?: string | undefined;
  readonly priceDateOrder?: 'dmy' | 'mdy' | 'ymd' | undefined;
  readonly priceDecimalMark?: 'point' | 'comma' | undefined;
  readonly priceSheet?: string | undefined;
}

/** The command-line flag of each option. */
export const PRICE_FLAGS = {
  price: 'zone',
  priceColumn: 'price-column',
  priceUnit: 'price-unit',
  priceTimeZone: 'price-time-zone',
  priceTimeFormat: 'price-time-format',
  priceDateOrder: 'price-date-order',
  priceDecimalMark: 'price-decimal-mark',
  priceSheet: 'price-sheet',
} as const satisfies Record<keyof PriceReadOptions, string>;

/** The read options that are set in a larger object. */
export function pickReadOptions(source: PriceReadOptions): PriceReadOptions {
  return Object.fromEntries(
    Object.entries(source).filter(([key, value]) => key in PRICE_FLAGS && value !== undefined),
  );
}

/** Both names of an option, for error messages. */
export const optionName = (key: keyof PriceReadOptions): string =>
  `--${PRICE_FLAGS[key]} (feeds.${key} in node.json)`;

/** The zone asked for; undefined for the file's default. */
export const wantedZone = ({ price }: PriceReadOptions): string | undefined =>
  price?.toLowerCase() === 'pun' ? undefined : price;
