/** The `billing` section of a community file, and the keys of a member that only billing reads. */
import * as z from 'zod';
import { dropLeadingZeros } from '../../tables/shown-numbers.ts';
import { percent, tariffSchema } from '../../tariffs/schema.ts';
import { amount, issueReporter, label, localDate, nameKey, signedAmount } from './fields.ts';

export const LANGUAGES = ['en', 'de', 'it'] as const;
export type Language = (typeof LANGUAGES)[number];

const hasDecimals = (digits: number) => (value: number) => Number(value.toFixed(digits)) === value;

const price = z
  .number()
  .min(0)
  .max(1000, 'the highest supported price is 1000 per kWh')
  .refine(hasDecimals(6), 'has more than six decimals; round it');
const money = amount.refine(hasDecimals(2), 'has more than two decimals; round it to cents');
const signedMoney = signedAmount.refine(hasDecimals(2), 'has more than two decimals; round it to cents');
const vatPercent = percent
  .refine((vat) => vat === 0 || vat >= 1, 'is a fraction; write 20 % as 20, not as 0.2')
  .refine(hasDecimals(2), 'has more than two decimals; round it');
const days = z.int().min(1).max(365);
const address = z.union([label, z.array(label).min(1).max(5)]);
const language = z.enum(LANGUAGES);
/** Check digits are verified when billing, so that one wrong number does not block other members' invoices. */
const iban = z.string().max(64);
const bic = z
  .string()
  .regex(
    /^[A-Z0-9]{4}[A-Z]{2}[A-Z0-9]{2}(?:[A-Z0-9]{3})?$/,
    'is not a BIC; write its 8 or 11 capitals and digits',
  );

const Issuer = z
  .strictObject({
    name: label.describe("Legal name and account holder; default: the community's name."),
    address: address.describe('Postal address: one line, or a list of lines.'),
    vatId: label.describe('VAT or tax number.'),
    email: label.describe('Printed on invoices, and the sender of "billing send".'),
    iban: iban.describe("The community's bank account."),
    bic: bic.describe('BIC of that account.'),
    creditorId: label.describe('SEPA creditor identifier; needed for direct debits.'),
  })
  .partial();

const Incentive = z.strictObject({
  communityPercent: percent.describe(
    'Percent that the community keeps. tariff.incentive.producersPercent divides the rest.',
  ),
  paid: z
    .record(z.string().regex(/^\d{4}-(?:0[1-9]|1[0-2])$/), money)
    .optional()
    .describe('What GSE paid, by month: {"2027-03": 84.12}. Other months use an estimate.'),
  waitForPayment: z.boolean().optional().describe('Pay no estimate out before GSE has paid; default false.'),
});

const Smtp = z.strictObject({
  host: label.describe('Name of the mail server.'),
  port: z
    .int()
    .min(1)
    .max(65_535)
    .optional()
    .describe('Port of the server; default 587. Port 465 uses TLS from the start.'),
  user: label.optional().describe('Login. The password comes from WATTMESH_SMTP_PASSWORD.'),
});

const firstDay = localDate.describe('First day on which it applies, such as "2027-01-01".');

const TermsChange = z.strictObject({
  from: firstDay,
  buyPerKwh: price.optional().describe('New price per received kWh, before VAT.'),
  sellPerKwh: price.optional().describe('New price per supplied kWh, before VAT.'),
  feePerMonth: money.optional().describe('New fee per member and month, before VAT.'),
  vatPercent: vatPercent.optional().describe('New VAT on received energy and on the fee, in percent.'),
  feeVatPercent: vatPercent.optional().describe('New VAT on the fee, in percent, if it differs.'),
  tariff: tariffSchema.optional().describe('The whole new tariff; an incentive stays unless it is given.'),
});

function checkDateOrder(changes: readonly { from: string }[], context: z.RefinementCtx): void {
  const index = changes.findIndex(({ from }, i) => i > 0 && from <= changes[i - 1]!.from);
  if (index >= 0)
    issueReporter(context)(
      [index, 'from'],
      'is not after the change before it',
      'list the oldest change first, with one entry per day',
    );
}

export const BillingSection = z
  .strictObject({
    model: z
      .enum(['own-suppliers', 'community'])
      .describe('Who bills the energy that is not shared. Default: community, with a warning.'),
    buyPerKwh: price.describe('Price per kWh received from members, before VAT; default: the pool price.'),
    sellPerKwh: price.describe('Paid per kWh supplied to members, before VAT; default: the pool price.'),
    feePerMonth: money.describe(
      'Fee per member and month, before VAT; pro rata by days in a part month. Default 0.',
    ),
    vatPercent: vatPercent.describe('VAT on received energy and on the fee, in percent; default 0.'),
    feeVatPercent: vatPercent.describe('VAT on the fee, in percent; default: vatPercent.'),
    changes: z
      .array(TermsChange)
      .superRefine(checkDateOrder)
      .describe('Later prices, fees and VAT: [{from: "2027-01-01", buyPerKwh: 0.14}].'),
    incentive: Incentive.describe("Credits Italy's incentive on the invoices: {communityPercent: 10}."),
    language: language.describe('Language of invoices and mails; default en.'),
    dueDays: days.describe('Days from the issue date to the due date; default 14.'),
    noticeDays: days.describe('Days of notice before a direct debit, as the mandates agree; default 14.'),
    minimumOrder: money.describe('A smaller direct debit or payout is carried forward; default 0.'),
    firstNumber: z
      .string()
      .regex(/^2\d{3}-(?!0{5})\d{5}$/, 'is not an invoice number; write year and count, as in "2027-00101"')
      .describe(
        'Number of the first invoice in new books, such as "2027-00101"; default: 00001 of the year of issue.',
      ),
    note: z.string().max(1000).describe('Text at the end of every invoice, such as a VAT exemption.'),
    issuer: Issuer.describe('Who issues the invoices.'),
    smtp: Smtp.describe('Mail server for "billing send".'),
  })
  .partial()
  .superRefine((billing, context) => {
    // Once both prices are fixed, a change may name only one.
    const terms = [billing, ...(billing.changes ?? [])];
    const index = terms.findIndex((own) => (own.buyPerKwh ?? own.sellPerKwh) !== undefined);
    const { buyPerKwh, sellPerKwh } = terms[index] ?? {};
    if ((buyPerKwh === undefined) === (sellPerKwh === undefined)) return;

    const [given, other] =
      buyPerKwh === undefined ? ['sellPerKwh', 'buyPerKwh'] : ['buyPerKwh', 'sellPerKwh'];
    const path = index === 0 ? [given] : ['changes', index - 1, given];
    issueReporter(context)(path, `needs ${other}`, 'set both prices, or neither for the pool price');
  });
export type BillingSection = z.infer<typeof BillingSection>;

const Mandate = z.strictObject({
  id: z
    .string()
    .regex(
      /^[A-Za-z0-9+?/:().,'-]{1,35}$/,
      "is not a mandate reference; use up to 35 letters, digits and +?/:().,'-",
    )
    .describe('Mandate reference.'),
  signed: localDate.describe('Day of the signature, such as "2027-01-15".'),
});

const MeterDates = z
  .strictObject({
    meter: label.describe('One of the ids under "meter".'),
    from: localDate.optional().describe('First billed day of this meter.'),
    to: localDate.optional().describe('Last billed day, inclusive.'),
  })
  .refine(({ from, to }) => from === undefined || to === undefined || from <= to, {
    path: ['to'],
    message: 'is before from',
    params: { remedy: 'swap the dates' },
  });
export type MeterDates = z.infer<typeof MeterDates>;

const VatChange = z.strictObject({
  from: firstDay,
  vatPercent: vatPercent.describe('New VAT on supplied energy, in percent.'),
});

const Charge = z.strictObject({
  month: z
    .string()
    .regex(/^\d{4}-(?:0[1-9]|1[0-2])$/, 'is not a month; write it as "2027-03"')
    .describe('The billed month whose invoice shows it, such as "2027-03".'),
  text: label.describe('Printed on the invoice.'),
  amount: signedMoney.describe('Before VAT; negative for a credit.'),
  vatPercent: vatPercent.optional().describe("VAT on it, in percent; default: the fee's."),
});

const AccountAddress = z.strictObject({
  street: label.describe('Street and number.'),
  postCode: label.describe('Postal code, in quotes.'),
  town: label.describe('Town or city.'),
  country: z
    .string()
    .regex(/^[A-Z]{2}$/, 'is not a country code; write two capitals, such as CH')
    .describe('ISO code, such as CH.'),
});

export const MemberBilling = z
  .strictObject({
    number: z.union([label, z.int().min(0)]).describe("The member's own number, printed on its invoices."),
    account: label.describe(
      'Key in the books; default: the number, or else the name. Set it to the old name after renaming.',
    ),
    meter: z.union([label, z.array(label).min(1)]).describe("Id in the grid operator's files, or several."),
    meterDates: z
      .array(MeterDates)
      .describe('When meters start or end: [{meter: "AT001", from: "2027-03-20"}].'),
    joined: localDate.describe('First billed day, such as "2027-03-15".'),
    left: localDate.describe('Last billed day, inclusive.'),
    company: label.describe('Printed on invoices above the name, which is then its contact.'),
    address: address.describe('Postal address: one line, or a list of lines.'),
    email: label.describe('Where "billing send" mails the invoice.'),
    language: language.describe('Overrides billing.language.'),
    iban: iban.describe('Account for payouts and, with a mandate, for direct debits.'),
    bic: bic.describe('BIC of that account, where a bank asks for it.'),
    accountHolder: label.describe("The name that the bank has for that account; default: the member's."),
    accountAddress: AccountAddress.describe(
      "The holder's address; needed for direct debits outside the EEA.",
    ),
    mandate: Mandate.describe('SEPA direct-debit mandate: {id: "M-17", signed: "2027-01-15"}.'),
    vatId: label.describe('VAT or tax number, printed on the invoice.'),
    vatPercent: vatPercent.describe('VAT on the energy that this member supplies, in percent; default 0.'),
    changes: z
      .array(VatChange)
      .superRefine(checkDateOrder)
      .describe('Later VAT on its supply: [{from: "2027-01-01", vatPercent: 20}].'),
    charges: z
      .array(Charge)
      .describe('One-off charges and credits: [{month: "2027-03", text: "Joining fee", amount: 25}].'),
    openingBalance: signedMoney.describe(
      'Owed before the first invoice; negative if owed to the member. Default 0.',
    ),
  })
  .partial();

/** Meter ids are compared without spaces and case. */
export const meterKey = (id: string): string => id.replace(/\s/g, '').toUpperCase();

/** For comparing the file with the books: releases up to 0.4.0 billed a cell that shows 0017 as meter 17. */
export const bareMeterKey = (id: string): string => dropLeadingZeros(meterKey(id));

type MemberMeters = Pick<z.infer<typeof MemberBilling>, 'meter' | 'meterDates'>;

export const findMeterDates = ({ meterDates = [] }: MemberMeters, id: string): MeterDates | undefined =>
  meterDates.find(({ meter }) => meterKey(meter) === meterKey(id));

/** The ids of the meters that a member holds on some day of a month (YYYY-MM). */
export function metersIn(member: MemberMeters, month: string): string[] {
  return [member.meter ?? []].flat().filter((id) => {
    const { from = month, to = month } = findMeterDates(member, id) ?? {};
    return from.slice(0, 7) <= month && month <= to;
  });
}

export const readMemberNumber = ({ number }: { number?: string | number | undefined }): string | undefined =>
  number?.toString().normalize().trim();

/** Unique names for messages and results: members that share one get their numbers added. */
export function labelMembers(members: readonly { name: string; number?: string | number | undefined }[]) {
  const names = members.map(({ name }) => nameKey(name));

  return members.map(({ name, number }, i) => {
    const isShared = names.indexOf(names[i]!) !== names.lastIndexOf(names[i]!);
    return isShared && number !== undefined ? `${name} (no. ${number})` : name;
  });
}

/** What opening the books adds to a member's entry. */
export interface BookedMember {
  readonly name: string;
  readonly account?: string | undefined;
  readonly booksKey?: string;
  /** The name without the number that `labelMembers` adds. */
  readonly ownName?: string;
}

/** The key under which the books hold a member's balance. */
export const accountKey = ({ booksKey, account, name }: BookedMember): string =>
  booksKey ?? nameKey(account ?? name);
