/** `wattmesh price now|cheapest|history|accuracy`. */
import type { Argv } from 'yargs';
import { kwhText, priceText, timeText } from '../../../reports/format.ts';
import { fieldLines, tableLines } from '../../../reports/terminal/table.ts';
import { type NodeOptions, withNodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';

interface PriceOptions extends NodeOptions {
  member: string | undefined;
}

function withPriceOptions<T>(y: Argv<T>): Argv<T & PriceOptions> {
  return withNodeOptions(y).option('member', {
    type: 'string',
    describe: 'a household, such as p-0003 (default: the community)',
  }) as unknown as Argv<T & PriceOptions>;
}

const ofMember = ({ member }: PriceOptions) => (member === undefined ? {} : { member });
const percent = (bps: number | null): string => (bps === null ? '-' : `${(bps / 100).toFixed(1)} %`);
const whoseText = (member: string | null): string => member ?? 'the community';

async function clientFor(args: NodeOptions) {
  const { findNode } = await import('../../target.ts');
  return (await findNode(args)).client;
}

function nowCommand(y: Argv): Argv {
  return y.command(
    'now',
    'what electricity costs now, as the chain predicted it',
    (options) =>
      withPriceOptions(options)
        .option('explain', { type: 'boolean', default: false, describe: 'why, factor by factor' })
        .example('$0 price now', 'of the community')
        .example('$0 price now --member p-0003 --explain', 'of one household, factor by factor'),
    async (args) => {
      const client = await clientFor(args);
      const current = await client.call('price_getCurrent', ofMember(args));
      const { now, settled, member, issuedStep } = current;
      const explained = args.explain
        ? await client.call('price_explain', { ...ofMember(args), step: now.step, issuedStep })
        : null;
      printResult(args.json, explained === null ? current : { ...current, explained }, () => [
        ...fieldLines([
          ['price', `${priceText(now.priceMicroEurPerKwh)} EUR/kWh for ${whoseText(member)}`],
          ['step', `${now.step}, from ${timeText(now.calendarMs)}`],
          ['confidence', `${percent(now.confidenceBps)}, measured on past predictions`],
          ['predicted', `after step ${issuedStep} was settled`],
          ['last settled', `step ${settled.step}: ${priceText(settled.priceMicroEurPerKwh)} EUR/kWh`],
        ]),
        ...(explained === null
          ? []
          : [
              '',
              ...tableLines(
                ['FACTOR', '>TIMES', '>EUR/kWh', 'WHY'],
                [
                  ['', '', priceText(explained.baseMicroEurPerKwh), 'the newest reference price'],
                  ...explained.factors.map(({ factor, factorBps, priceMicroEurPerKwh, reason }) => [
                    factor,
                    (factorBps / 10_000).toFixed(4),
                    priceText(priceMicroEurPerKwh),
                    reason,
                  ]),
                ],
              ),
              `receipt of block ${explained.blockHeight}, inputs ${explained.inputsRoot}`,
            ]),
      ]);
    },
  );
}

function cheapestCommand(y: Argv): Argv {
  return y.command(
    'cheapest',
    'the cheapest of the next 24 steps, which is as far as the chain predicts: a day of hours, six hours of quarters',
    (options) =>
      withPriceOptions(options)
        .option('count', { type: 'number', default: 5, describe: 'so many steps, at most 24' })
        .example('$0 price cheapest', 'when to run the washing machine')
        .example('$0 price cheapest --member p-0003 --count 3 --json', 'of one household, as JSON'),
    async (args) => {
      const client = await clientFor(args);
      const forecast = await client.call('price_getForecast', { ...ofMember(args), cheapest: args.count });
      const { points } = forecast;
      const dearest = Math.max(...points.map((point) => point.priceMicroEurPerKwh));
      const [fromMs, nextMs, lastMs] = [points[0]!, points[1]!, points.at(-1)!].map(
        (point) => point.calendarMs,
      );
      const untilMs = lastMs! + nextMs! - fromMs!;
      const hours = (untilMs - fromMs!) / 3_600_000;
      printResult(args.json, forecast, () => [
        `cheapest steps for ${whoseText(forecast.member)} in the ${hours} h from ${timeText(fromMs!)} to ${timeText(untilMs)}; the dearest costs ${priceText(dearest)} EUR/kWh`,
        ...tableLines(
          ['>STEP', 'FROM', '>EUR/kWh', '>CONFIDENCE'],
          forecast.cheapest.map((point) => [
            String(point.step),
            timeText(point.calendarMs),
            priceText(point.priceMicroEurPerKwh),
            percent(point.confidenceBps),
          ]),
        ),
      ]);
    },
  );
}

function historyCommand(y: Argv): Argv {
  return y.command(
    'history',
    'what settled steps cost beside what was predicted for them, newest first',
    (options) =>
      withPriceOptions(options)
        .option('limit', { type: 'number', default: 24, describe: 'rows, at most 500' })
        .option('to', { type: 'number', describe: 'newest step to show' })
        .example('$0 price history', 'the last 24 steps'),
    async (args) => {
      const client = await clientFor(args);
      const to = args.to === undefined ? {} : { toStep: args.to };
      const page = await client.call('price_getHistory', { ...ofMember(args), ...to, limit: args.limit });
      printResult(args.json, page, () => [
        ...tableLines(
          ['>STEP', 'FROM', '>EUR/kWh', '>PREDICTED', '>WHOLESALE', '>°C', '>kWh'],
          page.items.map((item) => [
            String(item.step),
            timeText(item.calendarMs),
            priceText(item.priceMicroEurPerKwh),
            priceText(item.predictedMicroEurPerKwh),
            priceText(item.wholesaleMicroEurPerKwh),
            (item.temperatureCentiC / 100).toFixed(1),
            kwhText(item.demandWh),
          ]),
        ),
        ...(page.nextToStep === null ? [] : [`more: --to ${page.nextToStep}`]),
      ]);
    },
  );
}

function accuracyCommand(y: Argv): Argv {
  return y.command(
    'accuracy',
    'how far predictions were from what was then paid, beside naive ones',
    (options) =>
      withPriceOptions(options)
        .option('steps', { type: 'number', default: 336, describe: 'newest settled steps, at most 2000' })
        .example('$0 price accuracy', 'by horizon, over the last 336 steps')
        .example('$0 price accuracy --member p-0003 --json', 'of one household, as JSON'),
    async (args) => {
      const client = await clientFor(args);
      const accuracy = await client.call('price_getAccuracy', { ...ofMember(args), steps: args.steps });
      printResult(args.json, accuracy, () => [
        `${whoseText(accuracy.member)}, steps ${accuracy.fromStep ?? '-'} to ${accuracy.toStep ?? '-'}; mean absolute error in EUR/kWh and as a share of the price`,
        ...tableLines(
          ['>AHEAD', '>N', '>MODEL', '>%', '>AS LAST', '>%', '>N', '>DAY BEFORE', '>%', '>MODEL'],
          accuracy.horizons
            .filter((row) => row.predictions > 0)
            .map((row) => [
              String(row.horizon),
              String(row.predictions),
              priceText(row.model.maeMicroEurPerKwh),
              percent(row.model.errorBps),
              priceText(row.last.maeMicroEurPerKwh),
              percent(row.last.errorBps),
              String(row.sameTimePredictions),
              priceText(row.sameTime.maeMicroEurPerKwh),
              percent(row.sameTime.errorBps),
              priceText(row.modelSameTime.maeMicroEurPerKwh),
            ]),
        ),
      ]);
    },
  );
}

export function priceCommand(y: Argv): Argv {
  return y.command('price', 'predicted prices, why, and how good they were', (group) => {
    for (const register of [nowCommand, cheapestCommand, historyCommand, accuracyCommand]) register(group);
    return group.demandCommand(1, 'name one of: now, cheapest, history, accuracy');
  });
}
