/** The `variants` and `planning` sections of a community file, which `community plan` reads. */

import * as z from 'zod';
import { sum } from '../../../platform/util/sums.ts';
import { tariffSchema } from '../../tariffs/schema.ts';
import { amount, issueReporter, label, nameKey, signedAmount } from './fields.ts';
import { MemberSection } from './member-schema.ts';

/** The name of the unchanged community, in results and for `--variant`. */
export const TODAY = 'today';
const MAX_VARIANTS = 200;
/** Thirds may be written as 33.3. */
const SHARE_TOLERANCE = 0.5;

const { shape } = MemberSection;

/** Some keys of a member's section. The rules across keys apply once they are merged with today's. */
const someOf = <Shape extends z.core.$ZodLooseShape>(section: z.ZodOptional<{ shape: Shape } & z.ZodType>) =>
  z.strictObject(section.unwrap().shape).partial();

const MemberChange = z.strictObject({
  name: label.describe('The member to change.'),
  pv: someOf(shape.pv).optional().describe('{addKwp: 20} adds panels; {kwp: 20} sets the size of the plant.'),
  battery: someOf(shape.battery)
    .nullish()
    .describe('Adds or resizes the battery: {kwh: 10}; null removes it.'),
  ev: someOf(shape.ev).nullish().describe('Adds or changes the car; null removes it.'),
  waterHeater: someOf(shape.waterHeater).nullish().describe('Adds or changes the heater; null removes it.'),
  home: someOf(shape.home).optional().describe('Changes the household: {heating: "heat_pump"}.'),
  tariff: shape.tariff.nullable().describe("Replaces the member's own tariff; null: the community's."),
  exportLimitKw: shape.exportLimitKw.nullable().describe('Largest export, kW; null: no limit.'),
  connectionKw: shape.connectionKw,
});
export type MemberChange = z.infer<typeof MemberChange>;

const AddedMember = MemberSection.safeExtend({
  isNew: z
    .boolean()
    .optional()
    .describe(
      'Built by this variant, not a neighbour who joins. Default: true with load: null and an investment.',
    ),
});

const Variant = z
  .strictObject({
    name: label.describe('Unique name, such as "Larger roof"; "today" is reserved.'),
    description: z.string().optional().describe('Free text.'),
    changeMembers: z
      .array(MemberChange)
      .min(1)
      .optional()
      .describe('Changes to members: [{name: "Farm", pv: {addKwp: 20}}].'),
    addMembers: z.array(AddedMember).min(1).optional().describe('Further members, written as in "members".'),
    removeMembers: z.array(label).min(1).optional().describe('Names of members who leave.'),
    tariff: tariffSchema.optional().describe("Replaces the community's tariff."),
    investment: amount.optional().describe('Paid once at the start, after subsidies; default 0.'),
    lifetimeYears: z
      .int()
      .min(1)
      .max(100)
      .optional()
      .describe('Years in which the investment earns; required with an investment.'),
    runningCostPerYear: signedAmount
      .optional()
      .describe('Yearly upkeep, insurance and rent; negative for other savings, such as fuel. Default 0.'),
    owners: z
      .record(label, z.number().positive().max(100))
      .optional()
      .describe(
        'Who pays and earns, in percent by member: {Farm: 60, Bakery: 40}. Default: equal shares for the changed members, or else for all.',
      ),
  })
  .superRefine((variant, context) => {
    const report = issueReporter(context);
    const { investment = 0, lifetimeYears, owners } = variant;
    if (
      (variant.changeMembers ?? variant.addMembers ?? variant.removeMembers ?? variant.tariff) === undefined
    ) {
      report([], 'changes nothing', 'add changeMembers, addMembers, removeMembers or tariff');
    }
    if (investment > 0 && lifetimeYears === undefined) {
      report(['investment'], 'needs a lifetime', 'add lifetimeYears, such as 25 for PV or 15 for a battery');
    }
    const percent = sum(Object.values(owners ?? { all: 100 }));
    if (Math.abs(percent - 100) > SHARE_TOLERANCE) {
      const problem = `the shares add up to ${Number(percent.toFixed(2))}`;
      report(['owners'], problem, 'write percentages that add up to 100');
    }
  });
export type Variant = z.infer<typeof Variant>;

export const VariantsSection = z
  .array(Variant)
  .max(MAX_VARIANTS)
  .superRefine((variants, context) => {
    const names = new Set([TODAY]);
    for (const [index, { name }] of variants.entries()) {
      if (names.has(nameKey(name)))
        issueReporter(context)([index, 'name'], `"${name}" is taken`, 'rename it');
      names.add(nameKey(name));
    }
  });

const reduction = z.number().min(0).max(90);

export const PlanningSection = z
  .strictObject({
    discountPercent: z
      .number()
      .min(0)
      .max(50)
      .describe('Yearly discount rate of the net present value, in percent above inflation; default 3.'),
    co2KgPerKwh: z
      .number()
      .min(0)
      .max(2, 'is too high; write 210 g as 0.21')
      .describe("Emissions of the grid's electricity, kg of CO2 per kWh; default 0.21."),
    pessimistic: z
      .strictObject({
        lessYieldPercent: reduction.describe('Less output of all PV, in percent; default 10.'),
        lowerPricesPercent: reduction.describe(
          "Lower suppliers' prices for purchase and feed-in, in percent; default 20.",
        ),
      })
      .partial()
      .describe('The pessimistic case: {lessYieldPercent: 10, lowerPricesPercent: 20}.'),
  })
  .partial();
