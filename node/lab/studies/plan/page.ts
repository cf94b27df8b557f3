/** A plan's report: the page for neighbours, and an appendix from which every figure can be recomputed. */

import { CLIMATE_CREDIT } from '../../../inputs/community/climate/normals.ts';
import type { Language } from '../../../inputs/community/file/billing-schema.ts';
import type { ReportChart } from '../../../outputs/reports/html/charts.ts';
import { escapeMarkup } from '../../../platform/util/text.ts';
import { chartHtml, tableHtml } from '../report/elements.ts';
import { list, paragraphs, reportDocument } from '../report/first-page/html.ts';
import type { FirstPage, FirstPageVariant, SupplierPrices } from '../savings/first-page-types.ts';
import { equipmentOf } from '../savings/members.ts';
import { priceRange } from './basis.ts';
import { listShortMembers } from './evaluate.ts';
import type { Plan, PlanOption } from './plan.ts';
import type { PricedSupplier } from './prices.ts';
import {
  type ComparedVariant,
  calculationTable,
  comparedVariants,
  costNotes,
  costsTable,
  energyTable,
  loserSentences,
  membersTable,
  RANGE_NOTE,
  savingSentence,
  stakesTable,
  sweepSentences,
  sweepTable,
  variantsTable,
} from './tables.ts';
import type { PlanReport } from './types.ts';

function supplierPrices({ prices, terms }: PricedSupplier): SupplierPrices {
  return {
    buyPerKwh: priceRange(prices, 'buyMicroEurPerKwh'),
    feedInPerKwh: priceRange(prices, 'sellMicroEurPerKwh'),
    hasFixedCharges: terms.standingNanoEur + terms.peakNanoEurPerKw > 0n,
  };
}

function variantRow({ comparison, ...option }: PlanOption): FirstPageVariant {
  const { investment, lifetimeYears, runningCostPerYear, netted, optimum, losers, possibleLosers } =
    comparison;
  const [low, high] =
    netted.ownersYearlyGain <= optimum.ownersYearlyGain ? [netted, optimum] : [optimum, netted];
  const people = comparison.members.filter(({ role }) => role !== 'new');

  return {
    ...option,
    investment,
    lifetimeYears,
    runningCostPerYear,
    owners: people.filter((member) => member.investment > 0).map(({ name }) => name),
    yearlyGain: [netted.yearlyGain, optimum.yearlyGain],
    ownersYearlyGain: [low.ownersYearlyGain, high.ownersYearlyGain],
    paybackYears: [low.ownersPaybackYears, high.ownersPaybackYears],
    pessimisticPaybackYears: comparison.pessimistic.ownersPaybackYears,
    gains: new Map(people.map(({ name, yearlyGain }) => [name, [yearlyGain.netted, yearlyGain.optimum]])),
    losers,
    possibleLosers,
  };
}

export function buildFirstPage({ report, today: { members, community }, options, basis }: Plan): FirstPage {
  const { name, currency, from, to, days } = report;
  const { saving, incentive, optimumIncentive, members: rows } = report.variants[0]!;
  const homes = { genesis: { members: community.plan.homes }, community, models: community.models };
  const hasModelledLoad = basis.today.loads.some(({ source }) => source !== 'measuredLoad');
  const prices = new Map(
    [...new Set(members.map(({ supplier }) => supplier))].map((own) => [own, supplierPrices(own)]),
  );

  return {
    name,
    currency,
    from,
    to,
    days,
    members: rows.map((row, m) => ({
      name: row.name,
      equipment: equipmentOf(homes, m),
      prices: prices.get(members[m]!.supplier)!,
      loadKwh: hasModelledLoad && !members[m]!.model.isNetMetered ? row.loadKwh : undefined,
      standAloneCost: row.uncontrolledCost,
      saving: [row.saving, row.saving],
      ownDevicesGain: row.uncontrolledCost - row.controlledAloneCost,
    })),
    bestSaving: saving.optimum,
    shortfalls: listShortMembers(members),
    incentive: incentive === undefined ? undefined : [incentive, optimumIncentive!],
    variants: options.map(variantRow),
    basis,
  };
}

const heading = (level: 3 | 4, text: string): string => `<h${level}>${escapeMarkup(text)}</h${level}>`;
const commandHtml = (command: string): string =>
  `<p>With real agents: <code>${escapeMarkup(command)}</code></p>`;

function variantHtml(report: PlanReport, variant: ComparedVariant): string[] {
  const { comparison } = variant;
  const stakes = stakesTable(comparison);
  return [
    heading(4, variant.name),
    list(comparison.notes),
    tableHtml(calculationTable(report, comparison)),
    paragraphs(['By member:']),
    `<div class="totals">${tableHtml(stakes)}</div>`,
    paragraphs(loserSentences(variant)),
    commandHtml(variant.command),
  ];
}

function appendixOf(report: PlanReport, charts: readonly ReportChart[]): string[] {
  const { sweep, warnings, currency } = report;
  const today = report.variants[0]!;
  const compared = comparedVariants(report);
  const variants = [
    heading(3, 'Variants against today'),
    tableHtml(variantsTable(report)),
    paragraphs([
      'Costs are less any incentive. A gain from coordinating devices is counted for the owners, although how members divide it depends on the prices that they agree on. To test a variant with real agents, compare what the members paid in its run and in that of today.',
    ]),
    ...compared.flatMap((variant) => variantHtml(report, variant)),
  ];
  return [
    paragraphs([`Amounts are in ${currency}. ${RANGE_NOTE}`]),
    ...(warnings.length === 0 ? [] : [heading(3, 'Warnings'), list(warnings)]),
    ...(sweep === null
      ? []
      : [
          heading(3, 'Sizes'),
          paragraphs(sweepSentences(sweep, currency)),
          ...charts.map(chartHtml),
          tableHtml(sweepTable(sweep, today)),
        ]),
    heading(3, `Costs and energy from ${report.from} to ${report.to}`),
    paragraphs([savingSentence(report, today)]),
    tableHtml(costsTable(report)),
    paragraphs(costNotes(report)),
    tableHtml(energyTable(report)),
    heading(4, 'Members today'),
    tableHtml(membersTable(today)),
    commandHtml(today.command),
    ...(compared.length === 0 ? [] : variants),
    heading(3, 'Assumptions'),
    list(report.assumptions),
  ];
}

export function planPage(plan: Plan, charts: readonly ReportChart[], language: Language): string {
  const { report, basis, options } = plan;
  const usesTable = [basis.today, ...options.map((option) => option.basis)].some(
    ({ climates }) => climates.length > 0,
  );
  const credit = paragraphs(usesTable || report.sweep ? [`Built-in climate. ${CLIMATE_CREDIT}`] : []);

  return reportDocument({
    firstPage: buildFirstPage(plan),
    language,
    title: `Plan for ${report.name}`,
    appendixHtml: [...appendixOf(report, charts), credit].join('\n'),
  });
}
