/** The charts that open a run's report. Each caption is one sentence on how to read it; a chart without data is left out. */

import { sum, sumBy } from '../../../platform/util/sums.ts';
import { DAY_MS } from '../../../platform/util/time.ts';
import { COLOURS } from '../../charts/palette.ts';
import type { Series } from '../../charts/spec.ts';
import { splitDemand } from '../../charts/tiers.ts';
import { colourAt, drawChart, type ReportChart, timeline } from './charts.ts';
import { type ChartData, type ChartForecast, type ChartStep, currencyOf } from './data.ts';

const KWH = 1000;
const MICRO = 1e6;
const KM_PER_DEGREE = 111.2;

function plot(
  name: string,
  values: readonly (number | null)[],
  style: Omit<Series, 'name' | 'points'>,
): Series[] {
  return values.some(Boolean) ? [{ name, ...style, points: values.map((y, x) => ({ x, y })) }] : [];
}

const splitStep = ({ balance, tiers }: ChartStep) =>
  splitDemand({ ownWh: 0, p2pWh: 0, sharedWh: 0, gridWh: 0, ...balance, ...tiers });

export function drawTiers(data: ChartData): ReportChart[] {
  if (data.steps.every(({ tiers }) => tiers === undefined)) return [];

  const { x, means } = timeline(data);
  const bars = (name: string, part: keyof ReturnType<typeof splitDemand>, colour: string) =>
    plot(
      name,
      means((step) => splitStep(step)[part], KWH),
      { shape: 'stack', colour },
    );
  const trades = data.hasSeedLabels ? 'trades between homes' : 'negotiated trades';
  const p2p = bars(trades, 'p2p', COLOURS.p2p);
  const series = [
    ...bars('own sun and battery', 'own', COLOURS.solar),
    ...p2p,
    ...bars('local market', 'market', COLOURS.auction),
    ...bars('grid import', 'imported', COLOURS.gridImport),
    ...bars('grid export', 'exported', COLOURS.gridExport),
  ];

  const second = data.areBlocksRaced && p2p.length === 0 ? `${trades} (none in a market-only study)` : trades;
  const caption = `Read each bar upwards: homes use their own sun and battery (self-balancing), then ${second}, then the local market, and the grid supplies the rest; bars below zero are the surplus sold to the grid.`;
  return [
    drawChart('energy-by-tier', 'Energy by hour and tier', caption, {
      kind: 'xy',
      x,
      y: { name: 'kWh per step' },
      series,
      zero: true,
    }),
  ];
}

export function drawMap({ members, neighbourhoods, links = [], steps, stepMs }: ChartData): ReportChart[] {
  const homes = members.flatMap(({ place, ...member }) => (place ? { ...member, ...place } : []));
  const middle = (degrees: number[]) => (Math.min(...degrees) + Math.max(...degrees)) / 2;
  const north = middle(homes.map(({ latitude }) => latitude));
  const east = middle(homes.map(({ longitude }) => longitude));
  const largestWp = Math.max(1, ...homes.map(({ pvWp }) => pvWp));

  const places = homes.map(({ id, neighbourhood, latitude, longitude, pvWp }) => ({
    name: id,
    group: neighbourhoods.indexOf(neighbourhood),
    x: (longitude - east) * KM_PER_DEGREE * Math.cos((north * Math.PI) / 180),
    y: (latitude - north) * KM_PER_DEGREE,
    size: pvWp / largestWp,
  }));
  if (places.every(({ x, y }) => x === 0 && y === 0)) return [];

  const lines = links
    .map((link) => ({
      ends: link.members.map((id) => homes.findIndex((home) => home.id === id)),
      value: link.energyWh / KWH,
    }))
    .filter(({ ends }) => !ends.includes(-1));
  const groups = neighbourhoods.map((name, i) => ({ name: name.replaceAll('_', ' '), colour: colourAt(i) }));

  const when = steps.length * stepMs > DAY_MS ? ' on the first day' : '';
  const trades =
    lines.length === 0
      ? `nobody traded${when}`
      : `lines join the ${lines.length} pairs that traded most${when}, the thickest ${lines[0]!.value.toFixed(1)} kWh`;
  const caption = `Each dot is a home, larger with more solar panels; ${trades}.`;
  return [
    drawChart('map', 'Homes and their trades', caption, {
      kind: 'map',
      groups,
      places,
      links: lines,
      unit: 'kWh',
    }),
  ];
}

export function drawPrices(data: ChartData): ReportChart[] {
  const { x, means } = timeline(data);
  const forecasts = new Map(data.forecasts?.map((entry) => [entry.step, entry]));
  const predicted = (key: keyof ChartForecast) =>
    means(({ step }) => forecasts.get(step)?.[key] ?? null, MICRO);
  const series = [
    ...plot('forecast', predicted('forecastMicroEurPerKwh'), { colour: COLOURS.forecast, dashed: true }),
    ...plot('paid by members', predicted('paidMicroEurPerKwh'), { colour: COLOURS.shared }),
    ...plot(
      'grid import',
      means((step) => step.gridBuyMicroEurPerKwh, MICRO),
      { colour: COLOURS.gridImport },
    ),
    ...plot(
      'grid export',
      means((step) => step.gridSellMicroEurPerKwh, MICRO),
      { colour: COLOURS.gridExport },
    ),
  ];

  const forecast =
    forecasts.size === 0
      ? 'this run recorded no forecast'
      : "the dashed line is the chain's forecast of the mean price that members paid, and starts once the first step has settled";
  const caption = `Members gain by trading between the grid's two prices; ${forecast}.`;
  return [
    drawChart('price-forecast', 'Prices and their forecast', caption, {
      kind: 'xy',
      x,
      y: { name: `${currencyOf(data)}/kWh` },
      series,
    }),
  ];
}

export function drawBatteries(data: ChartData): ReportChart[] {
  const { members, steps } = data;
  const capacityWh = sumBy(members, ({ batteryWh }) => batteryWh);
  if (capacityWh === 0 || steps.every(({ storedWh }) => storedWh?.total === undefined)) return [];

  const { x, means } = timeline(data);
  const stored = means(({ storedWh }) => storedWh?.total ?? null, KWH);
  const series = [
    ...plot('stored', stored, { shape: 'stack', colour: COLOURS.battery }),
    ...plot(
      'capacity',
      means((step) => step.capacityWh ?? capacityWh, KWH),
      { colour: COLOURS.reference, dashed: true },
    ),
  ];

  const caption =
    'Each bar is the energy in all batteries at the end of its step; the gap to the dashed line is room for more surplus.';
  return [
    drawChart('batteries', 'Batteries', caption, { kind: 'xy', x, y: { name: 'kWh' }, series, zero: true }),
  ];
}

export function drawMiners({ blocks, blocksPerMiner, areBlocksRaced }: ChartData): ReportChart[] {
  if (blocks.length === 0) return [];

  // A miner may have had its seat for only some of the steps.
  const shares: Record<string, number> = {};
  for (const { powers } of blocks) {
    const whole = sum(Object.values(powers)) || 1;
    for (const [miner, power] of Object.entries(powers)) shares[miner] = (shares[miner] ?? 0) + power / whole;
  }

  const miners = Object.keys({ ...shares, ...blocksPerMiner }).sort();
  const found = miners.map((miner) =>
    blocksPerMiner ? (blocksPerMiner[miner] ?? 0) : blocks.filter(({ winner }) => winner === miner).length,
  );
  const total = sum(found);
  const ofKnownPower = sum(found.filter((_, i) => shares[miners[i]!]));
  const expected = miners.map((miner) =>
    shares[miner] ? (ofKnownPower * shares[miner]) / blocks.length : null,
  );
  const series = [
    ...plot('found', found, { shape: 'bar', colour: colourAt(0) }),
    ...plot('expected from hash power', expected, { shape: 'dots', colour: COLOURS.reference }),
  ];

  const which = areBlocksRaced
    ? 'blocks of a separate race, as a market-only study does not mine'
    : 'final blocks';
  const caption = `The bars count the ${total} ${which}; a bar above its dot is a lucky miner.`;
  return [
    drawChart('blocks-by-miner', 'Blocks by miner', caption, {
      kind: 'xy',
      x: { name: 'miner', categories: miners },
      y: { name: 'blocks', integer: true },
      series,
      zero: true,
    }),
  ];
}
