/** One entry of `members` in a community file. */

import * as z from 'zod';
import { HEATING_TYPES } from '../../../chain/protocol/households.ts';
import { profileSourceSchema } from '../../meter-exports/source.ts';
import { memberTariffSchema } from '../../tariffs/schema.ts';
import { MemberBilling } from './billing-schema.ts';
import { MemberDevices } from './devices.ts';
import { busName } from './feeder-schema.ts';
import { amount, issueReporter, Location, label, perKwh } from './fields.ts';

/** Largest power of a member, kW. */
export const MAX_KW = 20_000;
const kwFromZero = z.number().min(0).max(MAX_KW);
const kw = z.number().min(0.001).max(MAX_KW);

const Pv = z
  .strictObject({
    kwp: kwFromZero.describe(
      'Peak power, kW. Scales data whose unit is per kWp. Default with a file: estimated from its peak.',
    ),
    addKwp: kwFromZero.describe('Studies: PV to add to what is installed or measured, kW; default 0.'),
    tilt: z.number().min(0).max(90).describe('Synthetic PV: degrees from the horizontal; default 40.'),
    azimuth: z
      .number()
      .min(0)
      .max(360)
      .describe('Synthetic PV: degrees clockwise from north; default: facing the equator.'),
    kwhPerKwp: z
      .number()
      .min(100, 'is too low; give the output of a whole year, such as 950')
      .max(2600, "is too high; divide the plant's yearly kWh by its kWp")
      .describe('Synthetic PV: yearly output per kWp, after losses; default: from the local climate.'),
    ...profileSourceSchema.shape,
  })
  .partial()
  .superRefine((pv, context) => {
    const { kwp, addKwp, file } = pv;
    if (file !== undefined) return;
    const report = issueReporter(context);
    const key = Object.keys(pv).find((name) => name in profileSourceSchema.shape);
    if (key !== undefined) report([key], 'needs a file', 'add "file", or remove this key for synthetic PV');
    else if ((kwp ?? addKwp) === undefined)
      report([], 'has neither kwp nor file', 'add the peak power, such as kwp: 5');
  });

const Battery = z
  .strictObject({
    kwh: z.number().min(0).max(100_000).describe('Capacity, kWh.'),
    kw: kw.optional().describe('Charging and discharging power, kW; default: half the capacity per hour.'),
    roundTripEfficiency: z
      .number()
      .min(0.1)
      .max(1)
      .optional()
      .describe('Energy discharged per energy charged, as a fraction; default 0.9.'),
    wearPerKwh: perKwh.optional().describe('Cost of wear per discharged kWh; default about 0.005 EUR.'),
    initialKwh: z.number().min(0).optional().describe('Charge at the start, kWh; default 0.'),
  })
  .refine(({ kwh, initialKwh = 0 }) => initialKwh <= kwh, {
    path: ['initialKwh'],
    message: 'exceeds the capacity',
    params: { remedy: 'set it to at most battery.kwh' },
  });

const Building = z
  .strictObject({
    kwhPerYear: z
      .number()
      .min(50, 'is too low; write 3,500 kWh as 3500')
      .max(10_000_000)
      .describe(
        'Yearly consumption, kWh, with heating but without ev and waterHeater; default: from the other keys.',
      ),
    residents: z.int().min(1).max(255).describe('Number of occupants; default 3.'),
    areaM2: z.int().min(1).max(65_535).describe('Living area, square metres; default 100.'),
    heating: z.enum(HEATING_TYPES).describe('How the home is heated; default natural_gas.'),
    yearBuilt: z.int().min(1000).max(2200).describe('Year of construction; default 1990.'),
    addHeating: z
      .boolean()
      .describe('Studies: adds the heating of such a home to a measured load; default false.'),
  })
  .partial()
  .refine(({ addHeating, heating }) => !addHeating || heating === 'heat_pump' || heating === 'electric', {
    path: ['addHeating'],
    message: 'needs heating that uses electricity',
    params: { remedy: 'set heating to "heat_pump" or "electric"' },
  });

export const MemberSection = z
  .strictObject({
    name: label.describe('Unique, unless the members have numbers. It never appears on the chain.'),
    connectionKw: kw
      .optional()
      .describe(
        'Grid connection, kW, within which the battery, ev and waterHeater stay; default: large enough for the home, and at least 6.',
      ),
    exportLimitKw: kwFromZero
      .optional()
      .describe('Largest export, kW; more is curtailed. Default: no limit.'),
    tariff: memberTariffSchema
      .optional()
      .describe("Own supplier's tariff for energy that is not shared; default: the community's."),
    location: Location.optional().describe("Where the home is; default: the community's location."),
    neighbourhood: label
      .optional()
      .describe('Members with the same value form one market zone, and so do those without.'),
    bus: busName.optional().describe('Its bus on the feeder: a name, or an index of a pandapower file.'),
    creditLimit: amount.optional().describe("Overrides the community's credit limit."),
    load: profileSourceSchema
      .nullable()
      .optional()
      .describe('Measured consumption; null: none. Default: from import and export, or else synthetic.'),
    pv: Pv.optional().describe('PV system, such as {kwp: 5}: measured with a file, otherwise synthetic.'),
    import: profileSourceSchema.optional().describe('Measured energy from the grid.'),
    export: profileSourceSchema.optional().describe('Measured energy to the grid.'),
    battery: Battery.optional().describe('Battery, such as {kwh: 10, kw: 5}.'),
    ...MemberDevices.shape,
    home: Building.optional().describe('The household behind a synthetic load.'),
    ...MemberBilling.shape,
  })
  .refine(({ joined, left }) => joined === undefined || left === undefined || joined <= left, {
    path: ['left'],
    message: 'is before joined',
    params: { remedy: 'correct one of the dates' },
  })
  .refine((member) => member.load === undefined || (member.import ?? member.export) === undefined, {
    path: ['load'],
    message: 'cannot be combined with import or export',
    params: { remedy: 'give either load and pv, or import and export' },
  });
export type MemberSection = z.infer<typeof MemberSection>;
