/** Energy and amounts that neither the season nor a holiday explains. */

import { upperRankQuantile } from '../../../platform/util/statistics.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { addMonths } from '../../../platform/util/time.ts';
import { centsText } from '../cents.ts';
import { grossCents, type Invoice } from '../model/invoice.ts';
import { addDays } from '../period.ts';
import { type Change, type Comparison, labelDoubts } from './comparison.ts';

interface Quantity {
  readonly name: string;
  /** Its position in a day of an invoice; none for money. */
  readonly channel?: number;
  /** On a full day. Small values are raised to a floor, because their changes mean little. */
  readonly level: (invoice: Invoice) => number;
  readonly total: (invoice: Invoice) => string;
  /** The smallest change that is unusual. */
  readonly factor: number;
}

/** Positions in a day of an invoice. */
const IMPORT = 0;
const EXPORT = 2;
/** Fewer days say little about a member's level. */
const MIN_DAYS = 7;
/** Levels within this factor are alike. */
const ALIKE_FACTOR = 1.5;
/** The smallest change that is unusual if it is sudden, and the least by which it must exceed the others'. */
const JUMP_FACTOR = 1.8;
/** A newcomer's amount is unusual at this multiple of the largest other one. */
const NEWCOMER_FACTOR = 10;

/** By which factor two positive values differ, either way. */
const measureGap = (a: number, b: number): number => Math.max(a / b, b / a);

const listDays = ({ days }: Invoice, channel: number): number[] => days.map((day) => day[channel]!);

/** One of the month's highest days, which three weeks of absence or clouds leave as it is. */
const findFullDayWh = (invoice: Invoice, channel: number): number =>
  upperRankQuantile(listDays(invoice, channel), 0.85);

const listRegularLines = ({ lines }: Invoice) => lines.filter(({ kind }) => kind !== 'charge');

/** Purchases and sales are added, because their difference can be near zero. */
const sumTurnoverCents = (invoice: Invoice): number =>
  sumBy(listRegularLines(invoice), ({ netCents }) => Math.abs(netCents));

const QUANTITIES: readonly Quantity[] = [
  {
    name: 'consumption',
    channel: IMPORT,
    level: (invoice) => Math.max(1000, findFullDayWh(invoice, IMPORT)),
    total: ({ importWh }) => `${Math.round(importWh / 1000)} kWh`,
    factor: 2.5,
  },
  {
    name: 'feed-in',
    channel: EXPORT,
    level: (invoice) => Math.max(3000, findFullDayWh(invoice, EXPORT)),
    total: ({ exportWh }) => `${Math.round(exportWh / 1000)} kWh`,
    factor: 3,
  },
  {
    name: 'amount',
    level: (invoice) => Math.max(50, sumTurnoverCents(invoice) / invoice.days.length),
    total: (invoice) => centsText(grossCents(listRegularLines(invoice))),
    factor: 4,
  },
];

const isLong = (invoice: Invoice | undefined): invoice is Invoice => (invoice?.days.length ?? 0) >= MIN_DAYS;

/** The longest run of days without energy. */
function findEmptyRun(daysWh: readonly number[]): { first: number; count: number } {
  let longest = { first: 0, count: 0 };
  let count = 0;
  for (const [i, wh] of daysWh.entries()) {
    count = wh === 0 ? count + 1 : 0;
    if (count > longest.count) longest = { first: i + 1 - count, count };
  }
  return longest;
}

/** An empty home still runs its fridge, whereas a portal fills days that it lacks with zeros. */
function describeEmptyDays({ invoice, last }: Comparison, channel: number): string | undefined {
  const daysWh = listDays(invoice, channel);
  const { first, count } = findEmptyRun(daysWh);

  // Snow covers a roof for some days, and a battery bridges some.
  const minCount = channel === EXPORT || invoice.exportWh > 0 ? MIN_DAYS : 2;
  if (count < minCount || invoice.estimate !== null) return undefined;

  // In winter, a home can use all that a small roof gives.
  const usual = last ?? invoice;
  if (channel === EXPORT && usual.exportWh < usual.importWh) return undefined;

  const usualWh = isLong(last) ? listDays(last, channel) : daysWh.toSpliced(first, count);
  const isExpected = usualWh.length === 0 || findEmptyRun(usualWh).count * 2 >= count;
  if (isExpected) return undefined;

  const days = `${addDays(invoice.from, first)} to ${addDays(invoice.from, first + count - 1)}`;
  return `has no ${channel === IMPORT ? 'consumption' : 'feed-in'} at all from ${days}`;
}

/** Whether a month's first week is like the week before it. */
function isGradual(last: Invoice, invoice: Invoice, channel: number): boolean {
  const beforeWh = Math.max(1, ...listDays(last, channel).slice(-MIN_DAYS));
  const afterWh = Math.max(1, ...listDays(invoice, channel).slice(0, MIN_DAYS));
  return invoice.corrects === null && measureGap(beforeWh, afterWh) < JUMP_FACTOR;
}

/** Whether no day's consumption is like any of the month before. */
function hasJumped(last: Invoice, invoice: Invoice): boolean {
  const before = listDays(last, IMPORT);
  const after = listDays(invoice, IMPORT);
  return Math.min(...before) > Math.max(...after) || Math.min(...after) > Math.max(...before);
}

/** Returns the test of one quantity, which knows how all members changed. */
function compareLevels({ name, channel, level, total, factor }: Quantity, all: readonly Comparison[]) {
  const ratios = new Map(
    all.flatMap((own) =>
      isLong(own.invoice) && isLong(own.last) ? [[own, level(own.invoice) / level(own.last)] as const] : [],
    ),
  );

  return (own: Comparison): Change[] => {
    const { invoice, last, history } = own;
    const ratio = ratios.get(own) ?? 1;
    if (!isLong(last) || measureGap(ratio, 1) < JUMP_FACTOR) return [];

    // The season moves the others too, and gradually. A wrong unit in every download moves them further.
    const peers = [...ratios]
      .filter(([other, moved]) => other !== own && moved !== 1)
      .map(([, moved]) => moved);
    const trend = peers.length < 2 ? 1 : upperRankQuantile(peers, 0.5);
    const isOrdinary =
      measureGap(ratio, 1) < factor ||
      (measureGap(trend, 1) < factor && measureGap(ratio, trend) < JUMP_FACTOR) ||
      (channel !== undefined && measureGap(ratio, 1) < 2 * factor && isGradual(last, invoice, channel));
    if (isOrdinary && !(channel === IMPORT && hasJumped(last, invoice))) return [];

    // The member is back at its level before a long absence, or at that of a year ago.
    const isKnown = [-2, -12].some((months) => {
      const earlier = history.findLast(({ to }) => to.startsWith(addMonths(invoice.to.slice(0, 7), months)));
      return isLong(earlier) && measureGap(level(earlier), level(invoice)) < ALIKE_FACTOR;
    });
    if (isKnown) return [];

    const text = `its ${name} changes from ${total(last)} to ${total(invoice)}`;
    return labelDoubts(channel === undefined ? 'amount' : 'energy', [text]);
  };
}

/** A member without a last month can only be compared with the others. */
function reviewNewcomer(own: Comparison, all: readonly Comparison[]): Change[] {
  if (isLong(own.last)) return [];

  const amount = ({ invoice }: Comparison) => grossCents(listRegularLines(invoice));
  const others = all
    .filter((other) => other !== own)
    .map(amount)
    .filter((cents) => cents > 0);
  const isLarge = others.length >= 2 && amount(own) >= NEWCOMER_FACTOR * Math.max(1000, ...others);
  return labelDoubts('amount', [
    isLarge &&
      `is charged ${centsText(amount(own))}, and nobody else more than ${centsText(Math.max(...others))}`,
  ]);
}

/** Returns the review of one of `all`. It names only the first sign, because the others follow from it. */
export function createEnergyReview(all: readonly Comparison[]): (own: Comparison) => Change[] {
  const tests = QUANTITIES.map((quantity) => compareLevels(quantity, all));

  return (own) =>
    [
      ...labelDoubts('energy', [describeEmptyDays(own, IMPORT), describeEmptyDays(own, EXPORT)]),
      ...tests.flatMap((test) => test(own)),
      ...reviewNewcomer(own, all),
    ].slice(0, 1);
}
