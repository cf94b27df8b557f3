/** The HTML report: one offline file with a summary, charts and figures. Charts also display without script. */

import { findFigure } from '../../../chain/accounting/figures.ts';
import { whyEmpty } from '../../../home/analytics/kpi/empty-kpis.ts';
import { labelFigure } from '../../../home/analytics/kpi/seed-labels.ts';
import type { Language } from '../../../inputs/community/file/billing-schema.ts';
import { numberText } from '../../../outputs/charts/text.ts';
import { countChecks } from '../../../outputs/reports/chain/check.ts';
import { describeMemberChanges, describeOmissions } from '../../../outputs/reports/chain/coverage.ts';
import { minedText } from '../../../outputs/reports/chain/summary.ts';
import { describeController, tabulateController } from '../../../outputs/reports/controller.ts';
import { feederSentences } from '../../../outputs/reports/feeder.ts';
import { withCurrency, withKwh } from '../../../outputs/reports/format.ts';
import { drawNotebookCharts, type ReportChart } from '../../../outputs/reports/html/charts.ts';
import { type ChartData, currencyOf } from '../../../outputs/reports/html/data.ts';
import {
  drawBatteries,
  drawMap,
  drawMiners,
  drawPrices,
  drawTiers,
} from '../../../outputs/reports/html/run-charts.ts';
import { outcomeSentences } from '../../../outputs/reports/outcome.ts';
import { formatPairedRow } from '../../../outputs/reports/paired.ts';
import { describeShortfalls, listShortfalls, tabulatePeaks } from '../../../outputs/reports/peaks.ts';
import { describeEnergy, explainSeedLosses, periodText } from '../../../outputs/reports/run-sentences.ts';
import { describeStrategyEffect, describeStrategyFailures } from '../../../outputs/reports/strategy.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { escapeMarkup } from '../../../platform/util/text.ts';
import { drawComparison } from '../compare/charts.ts';
import { describeDifference } from '../compare/policies.ts';
import {
  type CompareDocument,
  emptyNotes,
  GRID_ONLY_NOTE,
  labelScheme,
  REASONS,
  REUSED_FLOWS_NOTE,
  readable,
  type SchemeTable,
  summaryText,
} from '../compare/table.ts';
import { drawFeeder } from '../feeder/charts.ts';
import { energyTables } from '../savings/balance.ts';
import { drawSharedEnergy } from '../savings/charts.ts';
import { firstPageOf } from '../savings/first-page.ts';
import type { ShownSavings } from '../savings/shown.ts';
import { savingsSentences, savingsTable, savingsTitle } from '../savings/text.ts';
import { chartHtml, foldHtml, notesHtml, type Show, tableHtml } from './elements.ts';
import { list, paragraphs, reportDocument } from './first-page/html.ts';
import { homeSavingsHtml } from './home-savings.ts';
import type { ReportInput } from './input.ts';
import { keyFiguresHtml } from './key-figures.ts';
import { createNamer, withNames } from './names.ts';
import { negotiationHtml } from './negotiation.ts';
import { regulatorHtml, sanctionsHtml } from './regulator.ts';
import { verdictHtml } from './verdict.ts';

const money = (nanoEur: number, data: ChartData): string =>
  withCurrency(String(Math.round(nanoEur)), currencyOf(data));
const unitText = (unit: string, data: ChartData): string => readable(unit, currencyOf(data)).unit;
const percent = (part: number, whole: number): string =>
  whole === 0 ? 'none' : `${((100 * part) / whole).toFixed(1)} %`;

const HOMES_UNKNOWN =
  'Load, PV and battery figures are unavailable: behind-the-meter data is not on the chain. Use wattmesh simulate run to include them.';

/** Summary derived from the chart data. */
function energySentences(data: ChartData, withTotals = true): string[] {
  const { steps, members, blocks, areBlocksRaced, minerFeesNanoEur } = data;
  const sum = (of: (step: ChartData['steps'][number]) => number) => sumBy(steps, of);
  const localWh = sum(({ localWh: wh }) => wh);
  const nettedWh = sum((step) => step.nettedWh ?? 0);
  const insideWh = localWh + nettedWh;
  const gridWh = sum(({ gridBoughtWh }) => gridBoughtWh);
  const soldWh = sum(({ gridSoldWh }) => gridSoldWh);
  const value = sum(({ localValueNanoEur }) => localValueNanoEur);
  const balances = members.map(({ balanceNanoEur }) => balanceNanoEur).sort((a, b) => a - b);
  const total = balances.reduce((all, balance) => all + balance, 0);
  const never = members.filter(
    ({ localBoughtWh, nettedBoughtWh = 0 }) => localBoughtWh + nettedBoughtWh === 0,
  ).length;
  const price =
    localWh === 0 ? '' : ` at ${(value / localWh / 1e6).toFixed(4)} ${currencyOf(data)}/kWh on average`;
  const miners = new Set(blocks.map(({ winner }) => winner)).size;
  const mined =
    blocks.length === 0 || areBlocksRaced
      ? []
      : [`The settlement blocks of the ${blocks.length} steps were mined by ${miners} miners.`];
  const isHomeKnown = steps.some(({ loadMeanWh }) => loadMeanWh !== null);
  const traded = `${members.length} members traded ${withKwh(localWh)} with each other${price}`;
  const totals = [
    `${traded}, netted ${withKwh(nettedWh)} after metering, bought ${withKwh(gridWh)} from the grid and sold ${withKwh(soldWh)} to it.`,
    `${percent(insideWh, insideWh + gridWh)} of purchased energy came from members; ${percent(insideWh, insideWh + soldWh)} of sold energy went to members.`,
  ];
  return [
    ...(withTotals ? totals : [`${traded}.`]),
    `${minerFeesNanoEur === undefined ? "Members' net incomes" : 'Member balances'} total ${money(total, data)} and range from ${money(balances[0] ?? 0, data)} to ${money(balances.at(-1) ?? 0, data)}; ${never} members made no local purchases.`,
    ...(minerFeesNanoEur
      ? [
          `Bills and balances include ${money(minerFeesNanoEur, data)} of network fees that miners earned; costs and savings do not.`,
        ]
      : []),
    ...mined,
    ...(isHomeKnown ? [] : [HOMES_UNKNOWN]),
  ];
}

function runSentences(input: ReportInput): string[] {
  if (input.kind === 'run') {
    const { preset, seed, steps, checks, blocks, meanBlockMs } = input.summary;
    const spacing = meanBlockMs === null ? '' : `, one every ${(meanBlockMs / 1000).toFixed(2)} s`;
    return [
      `Preset ${preset}, seed ${seed}, ${steps} steps. Checks: ${countChecks(checks)}.`,
      `The chain has ${blocks} blocks${spacing}; ${minedText(input.summary)}.`,
    ];
  }
  if (input.kind === 'compare') return compareSentences(input.document, input.figures);
  const { summary } = input;
  const { trades } = summary;
  const again =
    summary.replayedBlocks === 0 ? '' : `; replaying ${summary.replayedBlocks} blocks gave the same result`;
  return [
    `Community ${summary.preset}, seed ${summary.seed}, ${summary.steps} steps: rule ${summary.rule}, policy ${summary.policy}, pricing ${summary.pricing}, forecast ${summary.forecast}, orders ${summary.sizing}; single node, without mining or networking.`,
    `${trades.goodForBoth} of ${trades.trades} trades between members were at least as good as the tariff for both sides.`,
    `The state root after ${summary.blocks} blocks is ${summary.stateRoot}${again}.`,
  ];
}

function measureOf({ measures }: SchemeTable, key: string) {
  return measures.find((measure) => measure.key === key)!;
}

function schemeSentence(scheme: SchemeTable, { seeds, members }: CompareDocument, data: ChartData): string {
  const text = (key: string) => {
    const { summary, unit } = measureOf(scheme, key);
    return `${summaryText(summary, unit)} ${unitText(unit, data)}`;
  };
  // A stored comparison may have only the saving against the metered flows.
  const saved = scheme.measures.some(({ key }) => key === 'membersSavingsNanoEur')
    ? `members saved ${text('membersSavingsNanoEur')} against stand-alone, with ${text('sharedWh')} of shared energy`
    : `the community saved ${text('communitySavingsNanoEur')}`;
  const worse = scheme.worseOff.length;
  const reasons = REASONS.map((reason) => ({
    reason,
    count: scheme.worseOff.filter((row) => row.reason === reason).length,
  }))
    .filter(({ count }) => count > 0)
    .map(({ reason, count }) => `${count} due to ${reason}`);
  const losers =
    scheme.kind !== 'rule'
      ? ''
      : ` ${worse} of ${seeds.length * members} members paid more than their stand-alone cost${reasons.length === 0 ? '' : ` (${reasons.join(', ')})`}.`;
  return `${scheme.name}: ${saved}; costs including the fund exceeded the baseline in ${scheme.seedsDearerThanGrid} of ${seeds.length} communities.${losers}`;
}

function compareSentences(document: CompareDocument, data: ChartData): string[] {
  const { preset, seeds, members, schemes, forecast, sizing, pricing } = document;
  return [
    `Preset ${preset}: ${schemes.length} schemes on ${seeds.length} communities of ${members} members over ${periodText(document)}; forecasts ${forecast}, orders ${sizing}, pricing ${pricing}, no grant to the fund. Intervals are 95 % confidence intervals of the mean.`,
    ...document.warnings.map((warning) => `Warning: ${warning}.`),
    ...document.policyDifferences.map(describeDifference).map(({ title, rows }) => {
      const [name, before, change, interval] = formatPairedRow(rows[0]!, currencyOf(data));
      return `${title}. Paired by seed, ${name} changes from ${before} by ${change} (interval: ${interval}).`;
    }),
    ...schemes.map((scheme) => schemeSentence({ ...scheme, name: labelScheme(scheme) }, document, data)),
    REUSED_FLOWS_NOTE,
  ];
}

/** A figure's name and unit. An earlier release may have written one that the table no longer has. */
const labelKpi = (kpi: string, unit: string, data: ChartData): string =>
  `${labelFigure(kpi, data.hasSeedLabels)} (${unitText(unit, data)})`;

function compareTable(document: CompareDocument, data: ChartData): string {
  const { schemes } = document;
  const columns = ['metric', ...schemes.map(labelScheme)];
  const rows = schemes[0]!.measures.map(({ key, unit }) => [
    labelKpi(key, unit, data),
    ...schemes.map((scheme) => summaryText(measureOf(scheme, key).summary, unit)),
  ]);
  return `<h2>All metrics</h2>${tableHtml({ columns, rows })}<p>${REUSED_FLOWS_NOTE}</p><p>${GRID_ONLY_NOTE}</p><p>Not available for some schemes:</p>${list(emptyNotes(document))}`;
}

function checksTable(input: ReportInput): string {
  if (input.kind !== 'run') return '';
  const rows = input.summary.checks.map((check) => [check.name, check.status, check.detail]);
  return `<div class="prose">${tableHtml({ columns: ['check', 'result', 'evidence'], rows })}</div>`;
}

function headline({ summary, kpiSaving, figures }: RunInput): string[] {
  if (kpiSaving === null) return outcomeSentences(summary.outcome);

  return [
    `Members saved ${money(kpiSaving.savingNanoEur, figures)} against the same metered flows at the grid's prices.`,
    `Worse off than stand-alone: ${kpiSaving.membersWorseOff} of ${kpiSaving.members} members.`,
  ];
}

function kpisTable({ kpis, figures }: RunInput): string {
  if (kpis.length === 0) return '';

  const rows = kpis.map(({ kpi, value, unit }) => {
    const { divisor } = readable(unit);
    const text = value === '' ? whyEmpty(kpi) : numberText(Number(value) / divisor);
    const definition = findFigure(kpi)?.definition.replaceAll('`', '') ?? '';
    return [labelKpi(kpi, unit, figures), text, `${definition} Key: ${kpi}.`];
  });
  return `<div class="prose">${tableHtml({ columns: ['metric', 'value', 'definition'], rows })}</div>`;
}

function energyHtml(savings: ShownSavings): string {
  const { energy } = savings;
  if (energy === null) return '';

  const tables = energyTables(savings, energy).map(
    (table) => `<div class="totals">${tableHtml(table)}</div>`,
  );
  const unseen = savings.total.isLoadKnown
    ? ''
    : ' Solar output and consumption omit what homes with only import and export data use of their own.';
  return `<h2>Energy</h2>
<div class="sums">${tables.join('\n')}</div>
<p>Members trade on forecasts. Only what the meters show flowing out of one home and into another in the same step counts as shared.${unseen}</p>`;
}

type RunInput = Exclude<ReportInput, { kind: 'compare' }>;

function savingsHtml(savings: ShownSavings): string {
  return `<div class="totals">${tableHtml(savingsTable(savings))}</div>
<p>Negative costs are income. Self-sufficiency is the share of the load covered from within the community.</p>
${paragraphs(savingsSentences(savings))}`;
}

function peaksHtml({ summary }: RunInput): string {
  const peaks = tabulatePeaks(summary);
  if (peaks === null) return '';

  const note =
    'A peak is the highest mean power of one step, for all homes together. Without planning, each battery follows its own home, and cars charge on arrival.';
  return `<section class="whole"><h2>Peaks</h2>
${tableHtml(peaks.table)}
${paragraphs(peaks.rises)}
${notesHtml('What is compared', [note])}</section>`;
}

/** What follows the key figures: whatever went wrong, the energy and the plug-ins, and then the folded caveats. */
function leadHtml(input: RunInput): string {
  const { summary } = input;
  const failed = input.kind === 'run' ? input.summary.checks.filter(({ ok }) => !ok) : [];
  const strategy = input.kind === 'run' ? input.summary.strategy : undefined;
  const problems = [
    ...describeStrategyFailures(strategy),
    ...failed.map(
      ({ name, status, detail }) =>
        `${status === 'inconclusive' ? 'Inconclusive' : 'Failed'} check: ${name}: ${detail}`,
    ),
    ...describeShortfalls(listShortfalls(summary)),
    ...explainSeedLosses(summary),
    ...describeOmissions(summary).map((text) => `Left out: ${text}`),
  ];

  const results = [
    ...describeMemberChanges(summary),
    describeEnergy(summary)
      .join(' ')
      .replace(/^They/, 'The homes')
      .replace(/^Their/, "The homes'"),
    ...describeController(summary.controller),
    ...describeStrategyEffect(strategy),
  ];
  const notes = [`All figures are for the run's ${periodText(summary)}.`, ...headline(input)];

  return `${problems.length === 0 ? '' : `<div class="caution">${paragraphs(problems)}</div>`}
${paragraphs(results.filter(Boolean))}
${notesHtml('How the saving is counted', notes)}`;
}

/** Gives the charts the savings of the first row of figures. */
function countStoresInCharts({ summary, figures }: RunInput): ChartData {
  const savings = summary.outcome?.withUnusedEnergy?.memberSavingsNanoEur;
  if (!savings) return figures;

  const members = figures.members.map((member) => ({
    ...member,
    savingNanoEur: Number(savings[member.id] ?? 0),
  }));
  return { ...figures, members, countsStores: true };
}

function controllerHtml({ summary: { controller } }: RunInput): string {
  if (!controller?.effect) return '';
  return `<h2>Controller: ${escapeMarkup(controller.name)}</h2>\n${tableHtml(tabulateController(controller.effect))}`;
}

function feederHtml({ summary, feeder }: RunInput, show: Show): string {
  if (summary.feeder === undefined || feeder === undefined) return '';
  return `<h2>Feeder</h2>\n${paragraphs(feederSentences(summary.feeder))}\n${show(drawFeeder(feeder))}`;
}

function composeRun(input: RunInput, show: Show, language: Language | undefined) {
  const { savings, regulator } = input.summary;
  const nameOf = createNamer(input);
  const counted = countStoresInCharts(input);

  // The savings leave out members without a household, and so do the charts.
  const homes = counted.members.filter(
    ({ id }) => savings?.members.some((member) => member.id === id) ?? true,
  );
  const data = withNames({ ...counted, members: homes }, nameOf);
  const payers = regulator?.netPayers && {
    netPayers: { ...regulator.netPayers, mostMember: nameOf(regulator.netPayers.mostMember) },
  };

  // Only a community file names its members, and only its study is scaled to a year.
  const isStudy = savings?.members.some(({ id, name }) => id !== name);
  const firstPage = savings && isStudy ? firstPageOf(savings, input.summary) : undefined;

  const sections = [
    input.kind === 'run' ? verdictHtml(input.summary) : '',
    keyFiguresHtml(input.summary, data, firstPage ? 'en' : (language ?? 'en')),
    leadHtml(input),
    homeSavingsHtml(input.summary, currencyOf(data), nameOf),
    controllerHtml(input),
    show(drawTiers(data)),
    regulatorHtml(regulator && { ...regulator, ...payers }, data, show),
    sanctionsHtml(regulator, nameOf),
    peaksHtml(input),
    feederHtml(input, show),
    input.kind === 'run' ? negotiationHtml(input.negotiation, data, nameOf) : '',
    '<h2>Market and chain</h2>',
    show([...drawMap(data), ...drawPrices(data), ...drawBatteries(data), ...drawMiners(data)]),
    savings && isStudy ? show(drawSharedEnergy(savings)) : '',
    savings?.warnings.length ? `<h2>Notes on the input</h2>${paragraphs(savings.warnings)}` : '',
    foldHtml('The outcome in detail', outcomeHtml(input, data)),
    foldHtml('More charts', show(drawNotebookCharts(data))),
    foldHtml('Checks', checksTable(input)),
    savings ? foldHtml(savingsTitle(savings), savingsHtml(savings)) : '',
    foldHtml('All metrics', kpisTable(input)),
  ];
  return {
    firstPage,
    notes: describeController(input.summary.controller),
    language: language ?? savings?.language,
    title: `Run: ${data.title}`,
    appendixHtml: sections.join('\n'),
  };
}

function outcomeHtml(input: RunInput, data: ChartData): string {
  const { savings } = input.summary;
  const energy = savings ? energyHtml(savings) : '';
  return `${paragraphs([...runSentences(input), ...energySentences(data, energy === '')])}
${energy}`;
}

function composeComparison(input: Extract<ReportInput, { kind: 'compare' }>, show: Show) {
  const { document, figures } = input;
  const sections = [
    paragraphs(runSentences(input)),
    show(drawComparison(document)),
    `<h2>Sample run: ${escapeMarkup(figures.title)}</h2>`,
    paragraphs(energySentences(figures)),
    show(drawNotebookCharts(figures)),
    compareTable(document, figures),
  ];
  return { title: `Comparison: ${document.preset}`, appendixHtml: sections.join('\n') };
}

/**
 * The page and its charts. `viewer` is the bundled script that adds tooltips and zoom; `language` is that of a study's
 * first page, or of a run's key figures.
 */
export function renderReport(
  input: ReportInput,
  viewer: string,
  language?: Language,
): { html: string; charts: ReportChart[] } {
  const charts: ReportChart[] = [];
  const show: Show = (shown) => {
    charts.push(...shown);
    return shown.map(chartHtml).join('\n');
  };

  const content =
    input.kind === 'compare' ? composeComparison(input, show) : composeRun(input, show, language);
  return { html: reportDocument({ ...content, viewer }), charts };
}
