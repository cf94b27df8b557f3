/** Charts of a run, numbered as in the Prosumers project's notebook. Every trade is counted once. */

import { DEFAULT_LOCALE } from '../../../chain/protocol/locale.ts';
import { sum, sumBy } from '../../../platform/util/sums.ts';
import { COLOURS } from '../../charts/palette.ts';
import type { ChartSpec, Series, XyChart } from '../../charts/spec.ts';
import { renderSvg } from '../../charts/svg.ts';
import type { ChartData, ChartMember, ChartStep } from './data.ts';
import { currencyOf, meanOf, slotAxis, slotsOf, sumOf } from './data.ts';

export interface ReportChart {
  /** File name without extension. */
  name: string;
  title: string;
  caption: string;
  chart: ChartSpec;
  svg: string;
}

const KWH = 1000;
const EUR = 1e9;
const MICRO = 1e6;
/** For miners, neighbourhoods and other series without a meaning. It extends the colour-blind-safe palette of Okabe and Ito (2008). */
const PALETTE = Object.entries({
  blue: '#0072b2',
  orange: '#e69f00',
  green: '#009e73',
  vermilion: '#d55e00',
  pink: '#cc79a7',
  'light blue': '#56b4e9',
  olive: '#b8a800',
  grey: '#808080',
  brown: '#8b5a2b',
  violet: '#7b61a8',
});

export const colourAt = (i: number): string => PALETTE[i % PALETTE.length]![1];

/** The series whose colour has a meaning, by name. */
const SERIES_COLOURS: Readonly<Record<string, string>> = {
  load: COLOURS.load,
  PV: COLOURS.solar,
  'PV (kW)': COLOURS.solar,
  battery: COLOURS.battery,
  'batteries (kWh)': COLOURS.battery,
  shared: COLOURS.shared,
  local: COLOURS.shared,
  'between members': COLOURS.shared,
  'bought from members': COLOURS.shared,
  pool: COLOURS.netting,
  'netted after metering': COLOURS.netting,
  'bought by netting': COLOURS.netting,
  grid: COLOURS.gridImport,
  'grid import': COLOURS.gridImport,
  'bought from the grid': COLOURS.gridImport,
  'grid export': COLOURS.gridExport,
  'sold to the grid': COLOURS.gridExport,
  reference: COLOURS.forecast,
};

export function drawChart(name: string, title: string, caption: string, chart: ChartSpec): ReportChart {
  return { name, title, caption, chart, svg: renderSvg(name, title, chart) };
}

/** One series per entry of `values`, with one value per category. Empty series are omitted. */
function categoryChart(
  shape: NonNullable<Series['shape']>,
  x: XyChart['x'],
  unit: string,
  values: Record<string, (number | null)[]>,
): XyChart {
  const series = Object.entries(values)
    .filter(([, ys]) => ys.some((y) => y !== null))
    .map(([name, ys], i) => ({
      name,
      shape,
      colour: SERIES_COLOURS[name] ?? colourAt(i),
      points: ys.map((y, x) => ({ x, y })),
    }));
  return { kind: 'xy', x, y: { name: unit }, series, zero: true };
}

/** The time axis of a run, with sums and means per time slot. */
export function timeline(data: ChartData) {
  const { timeZone } = data.locale ?? DEFAULT_LOCALE;
  const slots = slotsOf(data, timeZone);
  type Field = (step: ChartStep) => number | null;
  return {
    x: { name: slotAxis(data, timeZone), categories: slots.map(({ label }) => label) },
    sums: (field: Field, divisor: number) => slots.map((slot) => sumOf(slot, field) / divisor),
    means: (field: Field, divisor: number) =>
      slots.map((slot) => meanOf(slot, field)).map((mean) => (mean === null ? null : mean / divisor)),
  };
}

function drawDay(data: ChartData): ReportChart[] {
  if (data.steps.every(({ balance }) => balance === undefined)) return [];
  const { x, means } = timeline(data);
  const kwh = (key: keyof NonNullable<ChartStep['balance']>) =>
    means((step) => step.balance?.[key] ?? null, KWH);
  const chart = categoryChart('line', x, 'kWh per step', {
    load: kwh('loadWh'),
    PV: kwh('pvWh'),
    battery: kwh('batteryWh'),
    shared: kwh('sharedWh'),
    grid: kwh('gridWh'),
  });
  const caption =
    'Community totals; load, PV and battery cover members with household data. Battery is positive when discharging, grid when importing. Shared energy is exported by one member and imported by another in the same step.';
  return [drawChart('00-day', 'Energy over the day', caption, chart)];
}

function drawSavings(data: ChartData): ReportChart[] {
  const savings = data.members
    .flatMap(({ id, savingNanoEur }) => (savingNanoEur === undefined ? [] : { id, eur: savingNanoEur / EUR }))
    .sort((a, b) => a.eur - b.eur);
  if (savings.length === 0) return [];
  const x = { name: 'member', categories: savings.map(({ id }) => id) };
  const points = savings.map(({ eur }, i) => ({
    x: i,
    y: eur,
    colour: eur < 0 ? COLOURS.loss : COLOURS.shared,
  }));
  const series: Series[] = [{ name: 'saving', shape: 'bar', colour: COLOURS.shared, points }];
  const chart: XyChart = { kind: 'xy', x, y: { name: currencyOf(data) }, series, zero: true };
  const caption = data.countsStores
    ? 'Stand-alone cost minus actual cost, counting the energy in stores at both ends. A bar below zero is a loss.'
    : 'Stand-alone cost minus actual cost. Members below zero paid more in this run; energy in their stores is not counted.';
  return [drawChart('00-savings', 'Saving per member', caption, chart)];
}

function drawEnergy(data: ChartData): ReportChart[] {
  const { x, sums, means } = timeline(data);
  const localKwh = sums((step) => step.localWh, KWH);
  const localEur = sums((step) => step.localValueNanoEur, EUR);
  const energy = categoryChart('bar', x, 'kWh', {
    'between members': localKwh,
    'bought from the grid': sums((step) => step.gridBoughtWh, KWH),
    'sold to the grid': sums((step) => step.gridSoldWh, KWH),
    'netted after metering': sums((step) => step.nettedWh ?? 0, KWH),
  });
  const prices = categoryChart('line', x, `${currencyOf(data)}/kWh`, {
    local: localKwh.map((kwh, i) => (kwh === 0 ? null : localEur[i]! / kwh)),
    // Wholesale prices are in EUR whatever the community's currency.
    reference: currencyOf(data) === 'EUR' ? means((step) => step.wholesaleMicroEurPerKwh, MICRO) : [],
    'grid import': means((step) => step.gridBuyMicroEurPerKwh, MICRO),
    'grid export': means((step) => step.gridSellMicroEurPerKwh, MICRO),
    pool: means((step) => step.poolMicroEurPerKwh ?? null, MICRO),
  });
  return [
    drawChart('01-energy-per-hour', 'Energy traded', 'Each trade is counted once.', energy),
    drawChart(
      '02-prices',
      'Local price and grid tariffs',
      'The local price is the energy-weighted price received by sellers. Gaps are periods without negotiated trades or auction fills. Netted energy has the pool price.',
      { ...prices, zero: false },
    ),
  ];
}

function drawBalance(data: ChartData): ReportChart {
  const { members, neighbourhoods } = data;
  const zoneOf = (member: ChartMember) => neighbourhoods.indexOf(member.neighbourhood);
  const ordered = [...members].sort((a, b) => zoneOf(a) - zoneOf(b) || (a.id < b.id ? -1 : 1));
  const points = ordered.map((member, x) => ({
    x,
    y: member.balanceNanoEur / EUR,
    colour: colourAt(zoneOf(member)),
  }));
  const legend = neighbourhoods.map((name, i) => `${name} (${PALETTE[i % PALETTE.length]![0]})`).join(', ');
  const isOfLedger = data.minerFeesNanoEur !== undefined;
  return drawChart(
    '03-balances',
    isOfLedger ? 'Final balance per member' : 'Net income per member',
    `Income minus payments, ${isOfLedger ? 'with' : 'without'} the fees that miners earned. Neighbourhoods: ${legend}.`,
    {
      kind: 'xy',
      x: { name: 'member', categories: ordered.map(({ id }) => id) },
      y: { name: currencyOf(data) },
      series: [{ name: isOfLedger ? 'balance' : 'net income', shape: 'bar', colour: colourAt(0), points }],
      zero: true,
    },
  );
}

/** Behind-the-meter data is not on the chain, so only runs that simulate households have these charts. */
function drawHouseholds(data: ChartData): ReportChart[] {
  if (data.steps.every(({ loadMeanWh }) => loadMeanWh === null)) return [];
  const { x, means } = timeline(data);
  const line = (name: string, mean: (number | null)[]) => categoryChart('line', x, 'kWh', { [name]: mean });
  const stored = means((step) => step.storedWh?.mean ?? null, KWH);
  const deviation = means((step) => step.storedWh?.deviation ?? null, KWH);
  const points = stored.flatMap((mean, i) =>
    mean === null ? [] : { x: i, low: Math.max(0, mean - deviation[i]!), high: mean + deviation[i]! },
  );
  const pv = means((step) => step.pvMeanWh, KWH);
  const load = means((step) => step.loadMeanWh, KWH);
  const caption = 'Mean per step over members with household data.';
  return [
    drawChart(
      '04-battery-charge',
      'Battery charge',
      `${caption} Measured at the end of the step; includes members without a battery. The band is ±1 standard deviation across members, cut off at zero.`,
      {
        ...line('battery', stored),
        bands: [{ name: '±1 standard deviation', colour: COLOURS.battery, points }],
      },
    ),
    drawChart('05-pv', 'PV generation', caption, line('PV', pv)),
    drawChart('06-load', 'Load', caption, line('load', load)),
  ];
}

function drawRegulator(data: ChartData): ReportChart[] {
  if (data.steps.every(({ bonusNanoEur }) => bonusNanoEur === null)) return [];
  const { x, sums } = timeline(data);
  const chart = categoryChart('bar', x, currencyOf(data), {
    'rewards and bonuses': sums((step) => step.bonusNanoEur, EUR),
    'levies and penalties': sums((step) => step.penaltyNanoEur, EUR),
    refunds: sums((step) => step.refundNanoEur ?? 0, EUR),
  });
  return [
    drawChart(
      '07-regulator',
      'Payments by and to the fund',
      'The community fund collects levies and penalties, and pays the rest.',
      chart,
    ),
  ];
}

function drawNeighbourhoods({ neighbourhoods: names, members, betweenWh }: ChartData): ReportChart[] {
  const x = { name: 'neighbourhood', categories: names };
  const kilo = (field: (member: ChartMember) => number) =>
    names.map((name) => sumBy(members, (each) => (each.neighbourhood === name ? field(each) : 0)) / KWH);
  const values = betweenWh.map((row) => row.map((wh) => wh / KWH));
  return [
    drawChart(
      '08-between-neighbourhoods',
      'Energy traded between neighbourhoods (kWh)',
      'Rows are sellers and columns are buyers. The diagonal is trade within a neighbourhood.',
      { kind: 'heat-map', x: 'buyers', y: 'sellers', names, values },
    ),
    drawChart(
      '09-capacity',
      'Installed capacity by neighbourhood',
      'As registered by the members.',
      categoryChart('bar', x, 'kW, kWh', {
        'PV (kW)': kilo((member) => member.pvWp),
        'batteries (kWh)': kilo((member) => member.batteryWh),
      }),
    ),
    drawChart(
      '10-exchange-by-neighbourhood',
      'Energy exchanged by neighbourhood',
      "Trades between members are attributed to the buyer's neighbourhood.",
      categoryChart('bar', x, 'kWh', {
        'bought from members': kilo((member) => member.localBoughtWh),
        'bought from the grid': kilo((member) => member.gridBoughtWh),
        'sold to the grid': kilo((member) => member.gridSoldWh),
        'bought by netting': kilo((member) => member.nettedBoughtWh ?? 0),
      }),
    ),
  ];
}

function drawBlocks({ blocks, areBlocksRaced, title }: ChartData): ReportChart {
  const note = areBlocksRaced
    ? ' Market studies do not mine; the mining figures come from a separate proof-of-work race.'
    : '';
  const columns = ['step', 'miner', 'hash power', 'transactions', 'leading zeros'];
  const rows = blocks.map(({ step, winner, powers, pending, leadingZerosHex }) =>
    [step, winner, powers[winner] || '-', pending, leadingZerosHex].map(String),
  );
  const heading = areBlocksRaced ? 'Mining race for the first day' : 'Settlement blocks';
  return drawChart('11-blocks', heading, `${title}: one block per step.${note}`, {
    kind: 'table',
    columns,
    rows,
  });
}

function drawMining(data: ChartData): ReportChart[] {
  const { blocks } = data;
  if (blocks.length === 0) return [];
  const x = { name: 'step', categories: blocks.map(({ step }) => String(step)) };
  const miners = [...new Set(blocks.flatMap(({ powers }) => Object.keys(powers)))].sort();
  const totals = blocks.map(({ powers }) => sum(Object.values(powers)));
  const wins = miners.map((miner) => blocks.filter(({ winner }) => winner === miner).length);
  const shares = (miner: string) => blocks.map(({ powers }, i) => (powers[miner] ?? 0) / (totals[i] || 1));

  // A power of 0 is unknown, as that of a guest. The others are compared among themselves.
  const isKnown = (miner: string) => sum(totals) === 0 || sum(shares(miner)) > 0;
  const known = miners.filter(isKnown);
  const knownWins = blocks.filter(({ winner }) => known.includes(winner)).length || 1;
  const dots = known.map((name, i): Series => {
    const point = { x: sum(shares(name)) / blocks.length, y: wins[miners.indexOf(name)]! / knownWins };
    return { name, shape: 'dots', colour: colourAt(i), points: [point] };
  });
  const diagonal = [0, ...dots.map(({ points }) => points[0]!.x)]
    .sort((a, b) => a - b)
    .map((x) => ({ x, y: x }));
  return [
    drawBlocks(data),
    drawChart(
      '12-hash-power',
      'Hash power shares',
      "Each miner's share of the total declared hash power.",
      categoryChart('area', x, 'share', Object.fromEntries(known.map((name) => [name, shares(name)]))),
    ),
    drawChart(
      '13-blocks-by-miner',
      'Settlement blocks by miner',
      'Counts the blocks listed above, including miners with none.',
      categoryChart('bar', { name: 'miner', categories: miners }, 'blocks', { blocks: wins }),
    ),
    drawChart(
      '14-mining-fairness',
      'Block share versus hash power share',
      'The line is the expected share. Small samples scatter around it.',
      {
        kind: 'xy',
        x: { name: 'hash power share' },
        y: { name: 'block share' },
        series: [...dots, { name: 'expected', colour: COLOURS.reference, dashed: true, points: diagonal }],
      },
    ),
    drawChart(
      '15-pending',
      'Transactions per step',
      'Transactions included in the blocks of each step.',
      categoryChart('line', x, 'transactions', { transactions: blocks.map(({ pending }) => pending) }),
    ),
  ];
}

/** All charts for which the run has data. */
export function drawNotebookCharts(data: ChartData): ReportChart[] {
  return [
    ...drawDay(data),
    ...drawSavings(data),
    ...drawEnergy(data),
    drawBalance(data),
    ...drawHouseholds(data),
    ...drawRegulator(data),
    ...drawNeighbourhoods(data),
    ...drawMining(data),
  ];
}
