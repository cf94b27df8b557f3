/** The prices, VAT and bank account that differ from the last close. */
import { isDeepStrictEqual } from 'node:util';
import type { CommunityFile } from '../../../inputs/community/file/schema.ts';
import { localDayStartUtcMs } from '../../../platform/time/local-time.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import type { Issue } from '../model/invoice.ts';
import {
  lastDayOf,
  listRatePeriods,
  type Rates,
  ratesOn,
  readRatesOn,
  readSupplyVatOn,
  supplyVatOn,
} from '../model/terms.ts';
import { type Change, type Comparison, labelChanges } from './comparison.ts';

type Values = Record<string, unknown>;

/** By the keys of the community file. */
const nameRates = ({ prices, feeCents, vatBps, feeVatBps, tariff }: Rates): Values => ({
  'billing.buyPerKwh': prices && prices.buyMicroEurPerKwh / 1e6,
  'billing.sellPerKwh': prices && prices.sellMicroEurPerKwh / 1e6,
  'billing.feePerMonth': feeCents / 100,
  'billing.vatPercent': vatBps / 100,
  'billing.feeVatPercent': feeVatBps === vatBps ? null : feeVatBps / 100,
  ...Object.fromEntries(Object.entries(tariff).map(([key, value]) => [`tariff.${key}`, value])),
});

const nameSettings = ({ terms, issuer }: Issue): Values => ({
  stepMinutes: terms.stepMinutes,
  timeZone: terms.timeZone,
  'billing.model': terms.model,
  'billing.incentive.communityPercent': terms.incentiveKeptBps && terms.incentiveKeptBps / 100,
  'billing.issuer.iban': issuer.iban,
  'billing.issuer.creditorId': issuer.creditorId,
});

/** A slipped decimal point changes a value tenfold; real changes stay well below this factor. */
const SLIP_FACTOR = 5;
/** A mistake in these sends money elsewhere, or shifts every reading. */
const DELICATE_KEYS = ['billing.issuer.iban', 'timeZone'];

function isSuspicious(key: string, old: unknown, value: unknown): boolean {
  if (DELICATE_KEYS.includes(key)) return old !== 'none';

  const a = Number(old);
  const b = Number(value);
  return /PerKwh|PerMonth/.test(key) && a > 0 && b > 0 && Math.max(a / b, b / a) >= SLIP_FACTOR;
}

function describeDifferences(before: Values, after: Values, when = ''): Change[] {
  return Object.keys({ ...before, ...after }).flatMap((key) => {
    const old = before[key] ?? 'none';
    const value = after[key] ?? 'none';
    if (isDeepStrictEqual(old, value)) return [];

    const isPlain = typeof old !== 'object' && typeof value !== 'object';
    const text = `${key} changes${isPlain ? ` from ${old} to ${value}` : ''}${when}`;
    return labelChanges('terms', [text], isSuspicious(key, old, value));
  });
}

const describeUndated = ({ month }: Issue, key: string): string =>
  `a change without a date applies to all of ${month} (to start it later, restore the old value and use ${key})`;

/** Two months in different zones do not meet. Local times move with the zone, so only they still follow each other. */
function describeSeam({ month, terms }: Issue, last: Issue): string | false {
  const findStart = (timeZone: string) => localDayStartUtcMs(`${month}-01`, timeZone);
  const hours = (findStart(terms.timeZone) - findStart(last.terms.timeZone)) / HOUR_MS;
  if (last.month === month || hours === 0) return false;

  const months = hours > 0 ? `neither ${last.month} nor ${month}` : `both ${last.month} and ${month}`;
  return `unless the meter files have local times without an offset, ${Math.abs(hours)} h are billed in ${months} ("billing close --month ${last.month} --revise --reprice" gives that month the new zone, and the file's prices)`;
}

/** `newest` is the last issue of the books, which has the issuer's latest details. */
export function reviewTerms(file: CommunityFile, issue: Issue, last: Issue, newest: Issue): Change[] {
  const isRevision = issue.revision > 1;
  const lastDay = lastDayOf(last.month);
  const closed = ratesOn(last.terms, lastDay);

  const rates = listRatePeriods(issue.terms, issue.month).flatMap((period, i, periods) => {
    const before = isRevision ? ratesOn(last.terms, period.from) : (periods[i - 1] ?? closed);
    return describeDifferences(nameRates(before), nameRates(period), i === 0 ? '' : ` on ${period.from}`);
  });
  const isUndated = !isRevision && rates.length > 0 && !isDeepStrictEqual(closed, readRatesOn(file, lastDay));

  return [
    ...describeDifferences(nameSettings({ ...last, issuer: newest.issuer }), nameSettings(issue)),
    ...labelChanges('terms', [describeSeam(issue, last)]),
    ...rates,
    ...labelChanges('terms', [isUndated && describeUndated(issue, 'billing.changes')]),
  ];
}

export function reviewSupplyVat(
  { member, invoice, last }: Comparison,
  issue: Issue,
  lastIssue: Issue,
): Change[] {
  if (last === undefined || invoice.exportWh === 0) return [];

  const oldBps = supplyVatOn(lastIssue.terms, last, last.to);
  const bps = supplyVatOn(issue.terms, invoice, invoice.to);
  if (oldBps === bps) return [];

  return labelChanges('terms', [
    `its VAT changes from ${oldBps / 100} to ${bps / 100} %`,
    issue.revision === 1 &&
      readSupplyVatOn(member, last.to) !== oldBps &&
      describeUndated(issue, 'its "changes"'),
  ]);
}
