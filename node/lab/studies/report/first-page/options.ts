/** A plan's options on the page for neighbours. Paybacks are those of the members who pay. */
import type { FirstPageVariant, Range } from '../../savings/first-page-types.ts';
import { centsOf, scaled, type TableView, type Writer } from './writer.ts';

/** More columns do not fit the page; the appendix has every member's gain. */
const MAX_GAIN_COLUMNS = 4;

const gainText = ({ range, cents }: Writer, gain: Range): string => range(scaled(gain, centsOf), cents);

function paybackText({ say, range, number, tenths }: Writer, variant: FirstPageVariant): string {
  if (variant.investment === 0) return say('atOnce');
  const known = variant.paybackYears.filter((years) => years !== null);
  if (known.length === 0) return say('never');
  const least = Math.min(...known);
  const most = Math.max(...known);
  const years = range([least, most], tenths);
  const text = say(known.length === 1 ? 'atBest' : 'years', { years });
  const { lifetimeYears } = variant;
  if (lifetimeYears === null || most <= lifetimeYears) return text;
  const caution = least > lifetimeYears ? 'afterLifetime' : 'maybeAfterLifetime';
  return `${text} (${say(caution, { years: number(lifetimeYears) })})`;
}

function variantLosersText({ say }: Writer, { losers, possibleLosers = [] }: FirstPageVariant): string {
  const possible = possibleLosers.length > 0 && say('possibly', { names: possibleLosers.join(', ') });
  return [losers.join(', '), possible].filter(Boolean).join('; ') || say('nobody');
}

function pessimisticText(writer: Writer, variant: FirstPageVariant): string {
  const years = variant.pessimisticPaybackYears;
  return paybackText(writer, { ...variant, paybackYears: [years, years] });
}

function paybackTable(writer: Writer, variants: readonly FirstPageVariant[]): TableView {
  const { say, cents, names } = writer;
  const keys = [
    'variant',
    'investment',
    'owners',
    'ownersGain',
    'payback',
    'pessimisticPayback',
    'yearlyGain',
    'variantLosers',
  ] as const;
  const numbers: readonly string[] = ['investment', 'ownersGain', 'yearlyGain'];

  const rows = variants.map((variant) => {
    const ifPaid = (text: string) => (variant.investment > 0 ? text : '–');
    const cells = [
      variant.name,
      cents(centsOf(variant.investment)),
      ifPaid(names(variant.owners)),
      ifPaid(gainText(writer, variant.ownersYearlyGain)),
      paybackText(writer, variant),
      ifPaid(pessimisticText(writer, variant)),
      gainText(writer, variant.yearlyGain),
      variantLosersText(writer, variant),
    ];
    return { cells };
  });

  return {
    title: say('variantsTitle'),
    columns: keys.map((key) => ({ title: say(key), isNumber: numbers.includes(key) })),
    rows,
    notes: [
      say('gainNote'),
      ...variants.filter(({ isBestSize }) => isBestSize).map(({ name }) => say('bestSizeNote', { name })),
      ...(variants.some(({ yearlyGain: [low, high] }) => low !== high) ? [say('rangeNote')] : []),
    ],
  };
}

function gainsTable(writer: Writer, variants: readonly FirstPageVariant[]): TableView {
  const members = new Set(variants.flatMap(({ gains }) => [...gains.keys()]));
  return {
    title: writer.say('gainsTitle'),
    columns: [writer.say('member'), ...variants.map(({ name }) => name)].map((title, i) => ({
      title,
      isNumber: i > 0,
    })),
    rows: [...members].map((name) => ({
      cells: [
        name,
        ...variants.map(({ gains }) => (gains.has(name) ? gainText(writer, gains.get(name)!) : '–')),
      ],
    })),
    notes: [],
  };
}

export function optionTables(writer: Writer, variants: readonly FirstPageVariant[]): TableView[] {
  if (variants.length === 0) return [];
  return [
    paybackTable(writer, variants),
    ...(variants.length > MAX_GAIN_COLUMNS ? [] : [gainsTable(writer, variants)]),
  ];
}

function paybackHeadline({ say, tenths, number }: Writer, variant: FirstPageVariant): string {
  const { name, lifetimeYears, paybackYears } = variant;
  const years = paybackYears[0] ?? paybackYears[1];
  if (years === null) return say('paysBackNever', { name });

  const terms = { name, years: tenths(years) };
  if (lifetimeYears !== null && years > lifetimeYears)
    return say('paysBackLate', { ...terms, life: number(lifetimeYears) });
  return say(paybackYears[0] === null ? 'paysBackAtBest' : 'paysBack', terms);
}

/** The headline and its sentences, on the investment that pays back soonest, or else on the largest gain. */
export function describeLeadingOption(writer: Writer, variants: readonly FirstPageVariant[]): string[] {
  const { say, money, moneyRange, names } = writer;
  const amount = (gain: Range) => moneyRange(scaled(gain, centsOf));
  const rate = (variant: FirstPageVariant, end: 0 | 1) =>
    Math.max(0, variant.ownersYearlyGain[end]) / variant.investment;
  const paid = variants.filter(({ investment }) => investment > 0);
  const [first] = paid.sort((a, b) => rate(b, 0) - rate(a, 0) || rate(b, 1) - rate(a, 1));

  if (first === undefined) {
    const { name, yearlyGain } = variants.reduce((a, b) => (b.yearlyGain[0] > a.yearlyGain[0] ? b : a));
    const [low, high] = scaled(yearlyGain, Number);
    return [
      high < 0
        ? say('optionLoses', { name, amount: amount([-low, -high]) })
        : say('optionGains', { name, amount: amount(yearlyGain) }),
    ];
  }

  const pessimistic = first.pessimisticPaybackYears === null ? 'pessimisticNever' : 'pessimisticYears';
  return [
    paybackHeadline(writer, first),
    say('ownersPay', {
      names: names(first.owners),
      investment: money(centsOf(first.investment)),
      gain: amount(first.ownersYearlyGain),
    }),
    first.paybackYears[1] !== null && say(pessimistic, { years: pessimisticText(writer, first) }),
    paid.length > 1 && first.paybackYears[0] !== null && say('soonest'),
  ].filter((sentence) => sentence !== false);
}
