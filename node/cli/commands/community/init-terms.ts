/** What `community init` asks for besides meter files: prices, charges, the location and yearly bills. */
import type * as z from 'zod';
import { Location } from '../../../inputs/community/file/fields.ts';
import { MemberSection } from '../../../inputs/community/file/member-schema.ts';
import { PLACEHOLDER_TARIFF } from '../../../inputs/community/file/placeholder.ts';
import { currencyProblemOf, tariffSchema } from '../../../inputs/tariffs/schema.ts';
import { usageError } from '../../../platform/util/usage-error.ts';

export interface TermsArguments {
  readonly currency: string;
  readonly buy?: number | undefined;
  readonly feedIn?: number | undefined;
  readonly sharedCharges?: number | undefined;
  readonly location?: string | undefined;
  readonly yearlyKwh?: string | string[] | undefined;
}

const PRICE_OPTIONS = '--buy, --feed-in or --shared-charges';
const PRICE_REMEDY = 'give prices per kWh, such as --buy 0.35 --feed-in 0.08 --shared-charges 0.12';

function checkOption<T>(schema: z.ZodType<T>, value: unknown, option: string, remedy: string): T {
  const result = schema.safeParse(value);
  if (!result.success) throw usageError(`invalid ${option}: ${result.error.issues[0]!.message}`, remedy);
  return result.data;
}

function parseTariff({ buy, feedIn, sharedCharges, currency }: TermsArguments) {
  if ((buy === undefined) !== (feedIn === undefined))
    throw usageError('--buy and --feed-in go together', PRICE_REMEDY);

  const given = {
    ...(buy === undefined ? PLACEHOLDER_TARIFF : { buyPerKwh: buy, feedInPerKwh: feedIn }),
    ...(sharedCharges !== undefined && { shared: { networkPerKwh: sharedCharges } }),
  };
  const tariff = checkOption(tariffSchema, given, PRICE_OPTIONS, PRICE_REMEDY);

  const problem = currencyProblemOf(tariff, currency);
  if (problem) throw usageError(`invalid ${PRICE_OPTIONS}: ${problem.message}`, PRICE_REMEDY);
  return tariff;
}

function parseLocation(text: string) {
  const remedy = 'write latitude and longitude, such as --location=53.55,9.99';
  const [, north, east] = /^\s*(-?[\d.]+)\s*,\s*(-?[\d.]+)\s*$/.exec(text) ?? [];
  if (north === undefined) throw usageError(`invalid --location "${text}"`, remedy);

  return checkOption(Location, { latitude: Number(north), longitude: Number(east) }, '--location', remedy);
}

function parseBill(text: string, index: number) {
  const remedy =
    'write whole kWh without separators, once per home: --yearly-kwh Smith=3500 --yearly-kwh 2400';
  const [, name = `Home ${index + 1}`, kwh] = /^(?:(.+)=)?\s*(\d+)$/.exec(text.trim()) ?? [];
  if (kwh === undefined) throw usageError(`invalid --yearly-kwh "${text}"`, remedy);

  const member = { name: name.trim(), home: { kwhPerYear: Number(kwh) } };
  checkOption(MemberSection, member, `--yearly-kwh "${text}"`, remedy);
  return member;
}

/** Throws USAGE. */
export function parseTerms(args: TermsArguments) {
  return {
    tariff: parseTariff(args),
    isPlaceholder: args.buy === undefined,
    location: args.location === undefined ? undefined : parseLocation(args.location),
    bills: [args.yearlyKwh ?? []].flat().map(parseBill),
  };
}
export type Terms = ReturnType<typeof parseTerms>;

/** Asks for what is still missing. */
export function listQuestions({ isPlaceholder, tariff, location }: Terms): string[] {
  const questions = [
    isPlaceholder &&
      '  What do members pay and earn per kWh? The tariff is a placeholder (--buy, --feed-in).',
    !tariff.shared && '  Which network charges and levies does a shared kWh pay? (--shared-charges)',
    !location && '  Where are the homes? The yield of a new roof depends on it (--location).',
  ].filter((question) => question !== false);

  return questions.length === 0
    ? []
    : ['Answer in the file, or repeat the command with --force:', ...questions];
}
