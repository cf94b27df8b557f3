/** The `tariff` of a community file. Prices are in the community's currency; a missing component is zero. */
import * as z from 'zod';
import { Tariff } from '../../chain/protocol/types.ts';
import { BPS_ONE, scalePriceUp } from '../../chain/protocol/units.ts';
import { isTimeZone } from '../../platform/time/time-zone.ts';
import { coverageOf, parseDays, percentToBps, TIME_OF_DAY, toMicro, weekOfBands } from './bands.ts';
import { highPriceOf, scaleOfCurrency } from './currencies.ts';
import { parseHolidayRule, placeOfRule } from './holidays.ts';
import { hasSeasons, listSeasons, MONTH_NAMES, parseMonths } from './seasons.ts';

export const currencySchema = z
  .string()
  .regex(/^[A-Z]{3}$/, 'expected a three-letter currency code, such as EUR or GBP');

export const timeZoneSchema = z
  .string()
  .max(64)
  .refine(isTimeZone, 'unknown time zone; use an IANA name, such as Europe/Dublin');

const price = z
  .number()
  .min(0, 'a price cannot be negative')
  .max(1000, 'the highest supported price is 1000 per kWh');
export const percent = z.number().min(0).max(100);
const factor = z.number().min(0).max(2);
const time = z.string().regex(TIME_OF_DAY, 'expected a time such as "07:30"');

const charges = {
  networkPerKwh: price.optional().describe('Network charge per kWh, before VAT; default 0.'),
  leviesPerKwh: price.optional().describe('Taxes and levies per kWh, before VAT; default 0.'),
  vatPercent: percent
    .refine((vat) => vat === 0 || vat >= 1, 'write 22 % as 22, not as 0.22')
    .optional()
    .describe('VAT in percent; default 0.'),
};

const band = z.strictObject({
  name: z.string().max(64).optional().describe('A label for the reader; it is not stored on the chain.'),
  days: z
    .union([z.string(), z.array(z.string())])
    .refine((days) => parseDays(days) !== null, 'expected days such as "mon-fri" or "sat,sun"')
    .optional()
    .describe('Weekdays, such as "mon-fri" or "sat,sun"; default: every day.'),
  months: z
    .union([z.string(), z.array(z.string())])
    .refine((months) => parseMonths(months) !== null, 'expected months such as "nov-mar" or "jul,aug"')
    .optional()
    .describe('Months, such as "nov-mar" or "jul,aug"; default: all year.'),
  from: time.optional().describe('Local time at which the band starts, such as "07:30"; default 00:00.'),
  until: time
    .optional()
    .describe('Local time at which it ends; if before "from", it spans midnight. Default 24:00.'),
  buyPerKwh: price.describe('Energy price per kWh in this band, before charges and VAT.'),
});

/** 64 yearly rules fit into the chain's list of holidays. */
export const holidaysSchema = z
  .array(
    z
      .string()
      .refine(
        (rule) => placeOfRule(rule) !== null || parseHolidayRule(rule) !== null,
        'expected a country or region such as "IT" or "DE-BY", or a day such as "12-25", "2027-03-17", "easter+1" or "05-last-mon"',
      ),
  )
  .max(64)
  .describe('Days priced as Sundays: "IT", "DE-BY", "12-25", "2027-03-17", "easter+1", "05-last-mon"');

const perMwh = z.number().min(0).max(10_000);

export const incentiveSchema = z.strictObject({
  scheme: z.literal('italy').describe("The only scheme: GSE's payments for shared energy."),
  zone: z.enum(['north', 'centre', 'south']).describe('Sets the PV supplement; "south" has none.'),
  plantKw: z
    .number()
    .positive()
    .max(1000)
    .optional()
    .describe('Size of a plant, kW, which sets its rates; default: up to 200.'),
  grantPercent: percent.optional().describe('Percent of the investment paid by capital grants; default 0.'),
  exemptPercent: percent
    .optional()
    .describe('Percent of the shared energy that is exempt from the reduction for grants; default 0.'),
  producersPercent: percent.optional().describe("Exporters' part of the payment, in percent; default 50."),
  zonalPricePerMwh: perMwh
    .optional()
    .describe('Fixed zonal price, EUR/MWh; default: the hourly wholesale price.'),
  valorisationPerMwh: z
    .record(z.string().regex(/^\d{4}$/), perMwh)
    .optional()
    .describe('EUR/MWh by year, such as {"2027": 12.1}; adds to or replaces the built-in rates.'),
});

const monthly = z.number().min(0).max(1_000_000);

const supplierFields = z.strictObject({
  buyPerKwh: price
    .optional()
    .describe(
      'Energy price per kWh outside all bands, before charges and VAT. With "wholesale", it is the mark-up, by default 0.',
    ),
  feedInPerKwh: price.optional().describe('Paid per exported kWh; default 0.'),
  feedInAtNegativePrices: z
    .boolean()
    .optional()
    .describe('If false, exports earn and cost nothing while the wholesale price is negative; default true.'),
  ...charges,
  bands: z
    .array(band)
    .max(16)
    .optional()
    .describe("Time-of-use prices. The first band that contains a step's start applies."),
  holidays: holidaysSchema.optional(),
  wholesale: z
    .strictObject({
      buyFactor: factor
        .optional()
        .describe('Multiple of the wholesale price that is added to the energy price; default 1.'),
      feedInFactor: factor
        .optional()
        .describe('Multiple of the wholesale price that is added to the feed-in price; default 0.'),
      exchangeRate: z
        .number()
        .min(0.01)
        .max(5000)
        .optional()
        .describe('Units of the currency per EUR; required unless the currency is EUR.'),
      feedInFeePerKwh: price.optional().describe('Subtracted from the feed-in price, per kWh; default 0.'),
    })
    .optional()
    .describe('Indexes the prices to the wholesale price; default: fixed prices.'),
  standingPerMonth: monthly
    .optional()
    .describe("The supplier's fixed charge per member and month, before VAT; default 0."),
  peakPerKwMonth: monthly
    .optional()
    .describe("Charge per kW of the month's highest import in a step, before VAT; default 0."),
});

const fields = supplierFields.extend({
  shared: z
    .strictObject(charges)
    .optional()
    .describe(
      'Charges on energy received from other members; default: none. VAT applies only to the charges.',
    ),
  incentive: incentiveSchema
    .optional()
    .describe('An incentive that is paid from outside the community, and reported separately.'),
});

export type TariffSpec = z.infer<typeof fields>;
export type IncentiveSpec = z.infer<typeof incentiveSchema>;

/** The wholesale index in the chain's units. */
export function indexOf({ wholesale = { buyFactor: 0 } }: TariffSpec) {
  const oneBps = (wholesale.exchangeRate ?? 1) * BPS_ONE;
  return {
    buyIndexBps: Math.round((wholesale.buyFactor ?? 1) * oneBps),
    feedInIndexBps: Math.round((wholesale.feedInFactor ?? 0) * oneBps),
    feedInFeeMicroEurPerKwh: toMicro(wholesale.feedInFeePerKwh),
  };
}

/** Whether a study's results depend on wholesale prices. */
export function needsWholesalePrices(spec: TariffSpec): boolean {
  const { buyIndexBps, feedInIndexBps } = indexOf(spec);
  const needsZonalPrice = spec.incentive !== undefined && spec.incentive.zonalPricePerMwh === undefined;
  return buyIndexBps > 0 || feedInIndexBps > 0 || needsZonalPrice || spec.feedInAtNegativePrices === false;
}

interface Problem {
  path: (string | number)[];
  message: string;
}

const hiddenBand = (index: number): Problem => ({
  path: ['bands', index],
  message: 'earlier bands cover all of this one; move it before them',
});

function inconsistencyOf(spec: TariffSpec): Problem | null {
  if (!hasSeasons(spec)) return weekInconsistencyOf(spec);
  const seasons = listSeasons(spec.bands);
  const hidden = spec.bands!.findIndex((each) => !seasons.some((bands) => bands.includes(each)));
  if (hidden >= 0) return hiddenBand(hidden);
  for (const [index, bands] of seasons.entries()) {
    const problem = weekInconsistencyOf({ ...spec, bands });
    if (problem !== null) return { ...problem, message: `in ${MONTH_NAMES[index]}, ${problem.message}` };
  }
  return null;
}

function weekInconsistencyOf(spec: TariffSpec): Problem | null {
  const { gap, hidden } = coverageOf(spec.bands ?? []);
  if (hidden !== null) return hiddenBand(hidden);
  const bands = weekOfBands(spec.bands, spec.buyPerKwh);
  const { limit } = Tariff.fields.bands;
  if (bands.length > limit) {
    const message = `more than ${limit} bands (one across midnight counts twice, buyPerKwh once); merge some`;
    return { path: ['bands'], message };
  }
  if (indexOf(spec).buyIndexBps > 0) return null;
  if (gap !== null && spec.buyPerKwh === undefined) {
    return spec.bands === undefined
      ? { path: [], message: 'no purchase price; set buyPerKwh, bands or wholesale' }
      : { path: ['bands'], message: `no band covers ${gap}; add one, or set buyPerKwh for all other times` };
  }
  const energy = Math.min(...bands.map((each) => each.energyMicroEurPerKwh));
  const net = energy + toMicro(spec.networkPerKwh) + toMicro(spec.leviesPerKwh);
  const lowest = scalePriceUp(net, BPS_ONE + percentToBps(spec.vatPercent));
  if (toMicro(spec.feedInPerKwh) <= lowest) return null;
  const message = `feed-in above the lowest purchase price is not supported; use at most ${lowest / 1_000_000}`;
  return { path: ['feedInPerKwh'], message };
}

function checkConsistency(spec: TariffSpec, context: z.RefinementCtx): void {
  const problem = context.issues.length === 0 ? inconsistencyOf(spec) : null;
  if (problem !== null) context.addIssue({ code: 'custom', ...problem });
}

export const tariffSchema = fields.superRefine(checkConsistency);

/** A member's own tariff; the terms of sharing are the community's. */
export const memberTariffSchema = supplierFields.superRefine(checkConsistency);

/** The first key whose terms a chain cannot hold, with the operator's workaround. */
export function offChainKeyOf(spec: TariffSpec): (Problem & { remedy: string }) | null {
  const season = spec.bands?.findIndex(({ months }) => months !== undefined) ?? -1;
  if (season >= 0) {
    return {
      path: ['bands', season, 'months'],
      message: 'a chain holds one season at a time',
      remedy: 'write the bands of one season, and schedule each change with "wattmesh regulator set-tariff"',
    };
  }
  const charge = (['standingPerMonth', 'peakPerKwMonth'] as const).find((key) => (spec[key] ?? 0) > 0);
  if (charge === undefined) return null;
  return {
    path: [charge],
    message: 'a chain bills energy only',
    remedy: 'remove the key; billing.feePerMonth puts a fixed charge on the invoices',
  };
}

/** Checks the parts of a tariff that depend on its currency. */
export function currencyProblemOf(spec: TariffSpec, currency: string): Problem | null {
  const highPrice = highPriceOf(spec, currency);
  if (highPrice !== null) return highPrice;
  const path = ['wholesale', 'exchangeRate'];
  const rate = spec.wholesale?.exchangeRate;
  if (currency === 'EUR') {
    return (rate ?? 1) === 1 ? null : { path, message: 'the currency is EUR; remove the exchange rate' };
  }
  if (spec.incentive !== undefined) {
    return { path: ['incentive'], message: `Italy's incentive is paid in EUR, not ${currency}; remove it` };
  }
  const highestRate = 50 * Math.min(scaleOfCurrency(currency), 100);
  if (rate !== undefined && rate > highestRate) {
    return { path, message: `the highest supported rate for ${currency} is ${highestRate}` };
  }
  const { buyIndexBps, feedInIndexBps } = indexOf(spec);
  const lacksRate = rate === undefined && buyIndexBps + feedInIndexBps > 0;
  if (!lacksRate) return null;
  return { path, message: `wholesale prices are in EUR; set exchangeRate to the ${currency} per EUR` };
}
