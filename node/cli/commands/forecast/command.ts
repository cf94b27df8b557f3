/** Options and output of `wattmesh forecast evaluate`; implemented in studies/forecast. */
import type { Argv } from 'yargs';
import type { Metrics, PointMetrics } from '../../../home/forecast/prices/metrics.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { declareGroup } from '../../command-tree.ts';
import { PRICE_FORMAT_FLAGS, withDetailGroups } from '../../option-groups.ts';
import { JSON_OPTION, requiredString } from '../../options.ts';
import { printNote, printResult } from '../../output.ts';
import { type PriceReadArguments, priceReadOptions, withPriceReadOptions } from '../../price-options.ts';

type Figures = PointMetrics & Partial<Metrics>;

/** The exact fields of the `--json` output, in order. */
interface Report {
  readonly n: number;
  readonly model: Figures;
  readonly node: Figures | null;
  readonly nodeFirstWeek: Figures | null;
  readonly naive: Readonly<Record<string, Figures>>;
  readonly secondsPerRefit: number;
}

const MARKETS = ['pun', 'epf', 'pv'] as const;

interface EvaluateArguments extends PriceReadArguments {
  readonly market: (typeof MARKETS)[number];
  readonly prices: string | undefined;
  readonly pv: string | undefined;
  readonly timeFormat: string | undefined;
  readonly weather: string | undefined;
  readonly latitude: number | undefined;
  readonly longitude: number | undefined;
  readonly from: string;
  readonly to: string;
  readonly horizon: 1 | 24;
}

function fileOf(path: string | undefined, option: 'prices' | 'pv', market: string): string {
  if (path !== undefined) return path;
  throw usageError(`--market ${market} needs --${option}`, 'See: wattmesh forecast evaluate --help');
}

async function evaluateMarket(args: EvaluateArguments): Promise<Report> {
  const { market, from, to, horizon } = args;
  if (market === 'pv') {
    const { weather, latitude, longitude } = args;
    const { evaluatePv } = await import('../../../lab/studies/forecast/pv.ts');
    return evaluatePv({
      pv: fileOf(args.pv, 'pv', market),
      timeFormat: args.timeFormat,
      from,
      to,
      horizon,
      weather,
      latitude,
      longitude,
    });
  }
  const prices = fileOf(args.prices, 'prices', market);
  const { evaluatePrices } = await import('../../../lab/studies/forecast/prices.ts');
  return evaluatePrices({ market, prices, from, to, horizon, ...priceReadOptions(args) });
}

const cell = (value: number | null | undefined, digits: number): string =>
  value === null || value === undefined ? '-' : value.toFixed(digits);

function figureRow(name: string, figures: Figures, digits: number): string[] {
  return [
    name,
    cell(figures.MAE, digits),
    cell(figures.RMSE, digits),
    cell(figures.R2, 3),
    cell(figures.sMAPE, 2),
    cell(figures.rMAE, 3),
    cell(figures.coverage80, 3),
    cell(figures.width80, digits),
    cell(figures.pinball, digits),
  ];
}

function reportLines(report: Report, market: string): string[] {
  const digits = market === 'pv' ? 4 : 3;
  const unit = market === 'pv' ? 'kW per kW peak' : 'EUR/MWh';
  const titles = [
    'FORECAST',
    '>MAE',
    '>RMSE',
    '>R2',
    '>sMAPE %',
    '>rMAE',
    '>COVER 80',
    '>WIDTH 80',
    '>PINBALL',
  ];
  const { model, node, nodeFirstWeek, naive } = report;
  const forecasts = { model, 'default node': node, 'default node, first week': nodeFirstWeek, ...naive };
  const rows = Object.entries(forecasts).flatMap(([name, figures]) =>
    figures ? [figureRow(name, figures, digits)] : [],
  );

  return [
    ...tableLines(titles, rows),
    `${report.n} periods, errors in ${unit}; ${report.secondsPerRefit.toFixed(3)} s per daily refit and forecast`,
  ];
}

const FIGURES = `Each forecast uses only earlier data: --horizon 24 uses values up to the end of the day
before, --horizon 1 up to the hour before. rMAE: MAE / MAE of the same time last week. COVER 80 is the share of values
between the 10 % and the 90 % quantile, WIDTH 80 their mean distance, PINBALL the mean loss over the deciles.
The default node has run since the file's start; "first week" scores nodes in their first seven days.
pun: any file that "wattmesh inspect prices" reads; days are Italian market days.
epf: epftoolbox format: date and hour, price, forecasts known the day before. All files may be gzipped.`;

const WEATHER_BOUND =
  'weather is treated as known a day ahead: observed weather gives a lower bound on the forecast error';

function evaluateCommand(y: Argv): Argv {
  return y.command(
    'evaluate',
    "Backtest the model and a default node's forecaster against naive baselines",
    (options) =>
      withPriceReadOptions(withDetailGroups(options, { 'Price file format': PRICE_FORMAT_FLAGS }))
        .option('market', { choices: MARKETS, demandOption: true, describe: 'Series to forecast' })
        .option('prices', {
          type: 'string',
          describe: 'Price file covering the training history and the test period',
        })
        .option('pv', { type: 'string', describe: 'PV output file, for --market pv' })
        .option('time-format', {
          type: 'string',
          implies: 'pv',
          describe: 'Format of the times in the PV file, such as "DD.MM.YYYY HH:mm"',
        })
        .option('weather', {
          type: 'string',
          describe: 'Open-Meteo JSON response covering the period and earlier days (day-ahead pv only)',
        })
        .option('latitude', {
          type: 'number',
          describe: 'Latitude in degrees north, for pv (default: Turin)',
        })
        .option('longitude', { type: 'number', describe: 'Longitude in degrees east, for pv' })
        .option('from', requiredString('First day, YYYY-MM-DD (local; pv: UTC)'))
        .option('to', requiredString('Last day, inclusive'))
        .option('horizon', {
          choices: [1, 24] as const,
          default: 24 as const,
          describe: 'Forecast horizon in hours',
        })
        .option('json', JSON_OPTION)
        .epilogue(FIGURES)
        .example(
          '$0 forecast evaluate --market pun --prices pun.csv.gz --from 2024-11-01 --to 2025-04-30',
          'Evaluate six months of day-ahead forecasts',
        ),
    async (args) => {
      if (!args.json) printNote('forecasting day by day ...');
      if (args.weather !== undefined) printNote(WEATHER_BOUND);
      const report = await evaluateMarket({ ...args, horizon: args.horizon as 1 | 24 });
      const { n, model, node, nodeFirstWeek, naive, secondsPerRefit } = report;
      printResult(args.json, { n, model, node, nodeFirstWeek, naive, secondsPerRefit }, () =>
        reportLines(report, args.market),
      );
    },
  );
}

export const forecastCommand = declareGroup('forecast', 'Evaluate price and PV forecasts', [evaluateCommand]);
