/** Collects the assumptions that a plan's first page states. */

import { computePoolPrices } from '../../../chain/market/sharing/terms.ts';
import { isFullyMeasured } from '../../../home/household/model.ts';
import { statedLocation } from '../../../inputs/community/file/homes.ts';
import type { MemberSection } from '../../../inputs/community/file/member-schema.ts';
import { hasPlaceholderTariff } from '../../../inputs/community/file/placeholder.ts';
import type { CommunitySource } from '../../../inputs/community/file/read.ts';
import { supplierOf } from '../../../inputs/community/file/suppliers.ts';
import { findMemberClimate } from '../../../inputs/community/file/typical-home.ts';
import type { CaseBasis, LoadSource, PlanBasis, Range, YieldSource } from '../savings/first-page-types.ts';
import { findInvoiceTerms } from './billing.ts';
import type { AloneMember, Evaluation } from './evaluate.ts';
import { YEAR_DAYS } from './finance.ts';
import type { PlanPeriod } from './prices.ts';

/** In currency units per kWh. */
export const priceRange = <Key extends string>(steps: readonly Record<Key, number>[], key: Key): Range => [
  steps.reduce((least, step) => Math.min(least, step[key]), Infinity) / 1e6,
  steps.reduce((most, step) => Math.max(most, step[key]), -Infinity) / 1e6,
];

export const hasModelledPv = ({ model }: AloneMember): boolean =>
  model.series?.pvWh === undefined || (model.added?.pvWp ?? 0) > 0;

const outputWh = (member: AloneMember | undefined) =>
  member ? member.flows.pvWh + member.flows.curtailedWh : 0;

/** Yearly kWh per kWp of the panels that are added or removed; of the whole plant if its size stays. */
export function measureYield(before: AloneMember | undefined, after: AloneMember, days: number): number {
  const base = before?.home.pvWp === after.home.pvWp ? undefined : before;
  const addedWp = after.home.pvWp - (base?.home.pvWp ?? 0);
  return Math.round(((outputWh(after) - outputWh(base)) / addedWp) * (YEAR_DAYS / days));
}

function findYieldSource(member: AloneMember, { pv }: MemberSection): YieldSource {
  if (!hasModelledPv(member)) return 'measuredYield';
  return pv?.kwhPerKwp === undefined ? 'modelledYield' : 'statedYield';
}

function findLoadSource({ model }: AloneMember, { home }: MemberSection): LoadSource {
  if (model.series?.loadWh !== undefined) return 'measuredLoad';
  return home?.kwhPerYear === undefined ? 'estimatedLoad' : 'billedLoad';
}

/** Describes today's community, or the members of a variant that differ from `today`. */
export function describeCase(
  period: PlanPeriod,
  days: number,
  { community, members }: Evaluation,
  today?: Evaluation,
): CaseBasis {
  const { file } = community.plan;
  const homes = members.map((member, m) => ({
    member,
    entry: file.members[m]!,
    before: today?.members.find(({ name }) => name === member.name),
  }));

  // Exports alone, or a plant of unknown size, give no yield.
  const plants = homes.filter(
    ({ member, entry, before }) =>
      outputWh(member) !== outputWh(before) &&
      (before !== undefined ||
        (!member.model.isNetMetered && (entry.pv?.kwp ?? entry.pv?.addKwp) !== undefined)),
  );
  const modelled = file.weather ? [] : homes.filter(({ member }) => !isFullyMeasured(member.model));

  const { prices, terms } = period.pricesOf(supplierOf(file));
  const pool = [...new Set(prices)].map((step) => computePoolPrices(terms.tariffAt(0), step));
  const sharedPricePerKwh = priceRange(pool, 'poolMicroEurPerKwh');
  const invoiced = findInvoiceTerms(file);
  const span = (priceAt: (pool: number) => number): Range => [
    priceAt(sharedPricePerKwh[0]),
    priceAt(sharedPricePerKwh[1]),
  ];

  return {
    plants: plants.map(({ member, entry, before }) => ({
      source: findYieldSource(member, entry),
      kwhPerKwp: measureYield(before, member, days),
      ...member.model.roof!,
    })),
    loads: homes
      .filter(({ member, before }) => before === undefined && !member.model.hasNoLoad)
      .map(({ member, entry }) => ({ name: member.name, source: findLoadSource(member, entry) })),
    climates: modelled.map(({ entry }) => findMemberClimate(file, entry)),
    sharedPricePerKwh,
    ...(invoiced && {
      invoiced: { ...invoiced, buyPerKwh: span(invoiced.buyPerKwh), sellPerKwh: span(invoiced.sellPerKwh) },
    }),
    sharedChargesPerKwh: priceRange(pool, 'chargesMicroEurPerKwh'),
  };
}

/** The inputs that nobody has entered. Within one building or private grid, shared energy pays no charges. */
export function listMissingInputs(
  source: CommunitySource,
  cases: readonly CaseBasis[],
): PlanBasis['missing'] {
  const { file } = source;
  const canShare = file.members.length > 1 || cases.length > 1;
  const lacksLocation = source.assumedCity !== undefined || statedLocation(file) === undefined;
  const missing = [
    hasPlaceholderTariff(source) && 'noTariff',
    canShare && file.tariff.shared === undefined && file.billing?.model !== 'community' && 'noCharges',
    lacksLocation && cases.some(({ climates }) => climates.length > 0) && 'noLocation',
  ] as const;
  return missing.filter((input) => input !== false);
}
