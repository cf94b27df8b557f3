/** The community file. Manifests store the parsed value and parse it again, so the schema has no transforms. */

import * as z from 'zod';
import { OBJECTIVE_RULES } from '../../../chain/market/policies/objectives.ts';
import { hasMinorUnit } from '../../../chain/protocol/locale.ts';
import { MAX_ZONES } from '../../../chain/protocol/types.ts';
import { fileChoiceSchema } from '../../meter-exports/choices.ts';
import { meterChoiceSchema } from '../../meter-exports/meter-choices.ts';
import { highPriceOf } from '../../tariffs/currencies.ts';
import { currencyProblemOf, currencySchema, tariffSchema, timeZoneSchema } from '../../tariffs/schema.ts';
import { bankChoiceSchema } from './bank-choices.ts';
import { accountKey, BillingSection, labelMembers, meterKey, readMemberNumber } from './billing-schema.ts';
import { FeederSection } from './feeder-schema.ts';
import { amount, issueReporter, Location, label, localDate, nameKey } from './fields.ts';
import { MemberSection } from './member-schema.ts';
import { PricesSection } from './prices.ts';
import { meterDirectionsSchema } from './saved-meters.ts';
import { PlanningSection, VariantsSection } from './variant-schema.ts';

export const MAX_LISTED_MEMBERS = 2000;

const Period = z
  .strictObject({
    from: localDate.optional().describe('First local day, such as "2024-01-01".'),
    to: localDate.optional().describe('Last local day, inclusive, such as "2024-12-31".'),
  })
  .refine(({ from, to }) => from === undefined || to === undefined || from <= to, {
    path: ['to'],
    message: 'is before period.from',
    params: { remedy: 'swap the dates' },
  });

function checkMeterDates(members: MemberSection[], context: z.RefinementCtx): void {
  for (const [index, { meter = [], meterDates = [] }] of members.entries()) {
    const undated = new Set([meter].flat().map(meterKey));
    for (const [i, dates] of meterDates.entries()) {
      if (undated.delete(meterKey(dates.meter))) continue;
      issueReporter(context)(
        [index, 'meterDates', i, 'meter'],
        `"${dates.meter}" is not under "meter", or has dates already`,
        'list former and new meters under "meter", and date each once',
      );
    }
  }
}

function checkMembers(members: MemberSection[], context: z.RefinementCtx): void {
  const report = issueReporter(context);
  const names = new Set<string>();
  const accounts = new Set<string>();
  const zones = new Set<string | undefined>();
  const numbers = new Set<string | undefined>();
  const labels = labelMembers(members);

  for (const [index, member] of members.entries()) {
    const { account, neighbourhood } = member;
    const name = labels[index]!;
    const number = readMemberNumber(member);
    const key = nameKey(name);
    if (number !== undefined && numbers.has(number)) {
      report([index, 'number'], 'another member has this number', 'give a new member the next unused one');
    } else if (names.has(key)) {
      const remedy = 'rename or remove one of the two, or give each a member number';
      report([index, 'name'], `duplicate member "${name}"`, remedy);
    } else if (accounts.has(accountKey({ name, account }))) {
      report([index, 'account'], 'another member has the same account', 'give each member its own');
    }

    numbers.add(number);
    names.add(key);
    accounts.add(accountKey({ name, account }));
    if (zones.add(neighbourhood).size > MAX_ZONES) {
      report([index, 'neighbourhood'], `more than ${MAX_ZONES} neighbourhoods`, 'merge some of them');
    }
  }
}

/** A list of saved answers. */
const choices = <Entry extends z.ZodType>(entry: Entry) => z.array(entry).max(MAX_LISTED_MEMBERS).optional();

export const CommunityFile = z
  .strictObject({
    $schema: z.string().optional().describe('Path of the JSON Schema, for editors.'),
    name: label.describe('Name of the community.'),
    description: z.string().optional().describe('Free text.'),
    timeZone: timeZoneSchema.describe(
      'IANA time zone, such as "Europe/Rome". Also applies to timestamps without an offset.',
    ),
    location: Location.optional().describe(
      "Centre of the community: {latitude: 45.07, longitude: 7.68}. Default: a member's location, or else from the time zone.",
    ),
    currency: currencySchema
      .default('EUR')
      .describe('ISO 4217 code of all prices and amounts, such as "EUR".'),
    stepMinutes: z.literal([15, 30, 60]).default(60).describe('Length of a market step, minutes.'),
    period: Period.optional().describe('Days to simulate; default: the period that all data cover.'),
    tariff: tariffSchema.describe("The supplier's prices, such as {buyPerKwh: 0.3, feedInPerKwh: 0.08}."),
    billing: BillingSection.optional().describe('Terms and details of invoices: {model: "own-suppliers"}.'),
    prices: PricesSection.optional().describe('Prices for a wholesale-indexed tariff: {file: "prices.csv"}.'),
    mainMeter: z
      .boolean()
      .optional()
      .describe('The members share one grid connection, whose meter their batteries follow; default false.'),
    feeder: FeederSection.optional().describe(
      'The local grid, whose power flow a run reports: {file: "net.json"}.',
    ),
    policy: z
      .enum(OBJECTIVE_RULES.map(({ name }) => name))
      .default('none')
      .describe("The regulator's objective."),
    creditLimit: amount
      .optional()
      .describe(
        'Largest debt of a member; default: no limit in simulations, and about 1000 EUR at a founding.',
      ),
    grant: amount.optional().describe('Opening balance of the community fund; default 0.'),
    weather: z
      .strictObject({ file: z.string().min(1).describe('A saved hourly Open-Meteo response (JSON).') })
      .optional()
      .describe('Weather for synthetic load and PV: {file: "weather.json"}.'),
    fileChoices: choices(fileChoiceSchema).describe(
      'How to read meter exports, by layout or file name: [{layout: "time | kWh", stamp: "end"}].',
    ),
    meterChoices: choices(meterChoiceSchema).describe(
      'What is true of one meter, such as its direction: [{meter: "mill", direction: "export"}].',
    ),
    meterDirections: choices(meterDirectionsSchema).describe(
      'The directions that release 0.12.0 saved for downloads that state none; "meterChoices" outranks them.',
    ),
    bankChoices: choices(bankChoiceSchema).describe(
      'How to read bank tables, by layout. "billing pay" adds each layout that you confirm.',
    ),
    members: z
      .array(MemberSection)
      .min(1)
      .max(MAX_LISTED_MEMBERS)
      .superRefine(checkMembers)
      .superRefine(checkMeterDates)
      .describe('The members in order, such as [{name: "Home 1"}]; the first is p-0000.'),
    variants: VariantsSection.optional().describe(
      'What "community plan" compares with the community as it is.',
    ),
    planning: PlanningSection.optional().describe('Assumptions of "community plan": {discountPercent: 3}.'),
  })
  .superRefine(({ tariff, currency, billing, members }, context) => {
    const report = issueReporter(context);
    if (billing?.incentive && !tariff.incentive) {
      const remedy = 'add incentive: {scheme: "italy", zone: "north"} to the tariff';
      report(['billing', 'incentive'], 'needs tariff.incentive', remedy);
    }
    const checkCurrency = (spec: typeof tariff | undefined, at: (string | number)[]) => {
      const problem = spec && currencyProblemOf(spec, currency);
      if (problem)
        context.addIssue({ code: 'custom', message: problem.message, path: [...at, ...problem.path] });
    };
    checkCurrency(tariff, ['tariff']);
    const others = { billing, members: members.map(({ battery }) => ({ battery })) };
    const highPrice = highPriceOf(others, currency);
    if (highPrice) context.addIssue({ code: 'custom', ...highPrice });
    const checkFee = (fee: number | undefined, at: (string | number)[]) => {
      if (fee !== undefined && !hasMinorUnit(currency) && fee % 1 !== 0)
        report([...at, 'feePerMonth'], `${currency} has no decimals`, 'round the fee');
    };
    checkFee(billing?.feePerMonth, ['billing']);
    for (const [index, change] of (billing?.changes ?? []).entries()) {
      const at = ['billing', 'changes', index];
      checkFee(change.feePerMonth, at);
      checkCurrency(change.tariff, [...at, 'tariff']);
      if (change.tariff?.incentive && !tariff.incentive)
        report([...at, 'tariff', 'incentive'], 'needs tariff.incentive', "add it to the community's tariff");
    }
    for (const [index, member] of members.entries())
      checkCurrency(member.tariff, ['members', index, 'tariff']);
  })
  .meta({ title: 'Wattmesh community file' });
export type CommunityFile = z.infer<typeof CommunityFile>;

/** With the key that only the file on disk has. */
export const WrittenFile = CommunityFile.safeExtend({
  readings: z.string().min(1).optional().describe('Folder of meter downloads, such as "downloads".'),
});

export function communityJsonSchema() {
  const sheet = z.string().min(1).describe('A spreadsheet of the members, such as "members.xlsx".');
  const file = z.strictObject({ ...WrittenFile.shape, members: z.union([WrittenFile.shape.members, sheet]) });
  return z.toJSONSchema(file.meta(CommunityFile.meta()!), { io: 'input' });
}
