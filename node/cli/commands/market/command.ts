/** `wattmesh market`. */

import type { Argv } from 'yargs';
import { displayName } from '../../../chain/protocol/home-names.ts';
import { warnOfLimit } from '../../../daemon/rpc/limit-warning.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { TRADE_KIND_NAMES } from '../../../daemon/rpc/schema/shared.ts';
import { tierFields } from '../../../outputs/reports/figures.ts';
import { kwhText, priceText, timeText } from '../../../outputs/reports/format.ts';
import { outcomeFields } from '../../../outputs/reports/statement/outcome.ts';
import { fieldLines, tableLines } from '../../../outputs/reports/terminal/table.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { declareGroup } from '../../command-tree.ts';
import { connectToNode, ifSupported, listHomeNames, nodeLocale } from '../../connect.ts';
import { checkCount, LIMIT_OPTION, repeatNodeOptions, withNodeOptions } from '../../options.ts';
import { printNote, printResult } from '../../output.ts';
import { marketReplayCommand } from './replay.ts';

function feederText(check: NonNullable<Result<'market_getStep'>['feederCheck']>): string {
  const { feederImportWh, feederExportWh, membersImportWh, membersExportWh, outside } = check;
  const [feeder, members] = [feederImportWh - feederExportWh, membersImportWh - membersExportWh].map((wh) =>
    kwhText(wh),
  );
  return `${feeder} kWh at the feeder, ${members} kWh at member meters: ${outside ? 'outside tolerance' : 'within tolerance'}`;
}

function stepCommand(y: Argv): Argv {
  return y.command(
    'step [step]',
    "Show a step's windows, phase, prices and energy (default: current delivery step)",
    (options) =>
      withNodeOptions(options)
        .positional('step', { type: 'number', describe: 'Step number' })
        .example('$0 market step', 'Show the current delivery step')
        .example('$0 market step 3 --json', 'Show step 3 as JSON'),
    async (args) => {
      const { client } = await connectToNode(args);
      const step = await client.call('market_getStep', { step: args.step });
      const prices = step.zonePrices.map(
        (zone) => `zone ${zone.zone}: ${priceText(zone.priceMicroEurPerKwh)}`,
      );
      const { currency, timeZone } = await nodeLocale(client);
      printResult(args.json, step, () =>
        fieldLines([
          ['step', `${step.step} ${step.phase}`],
          ['calendar', timeText(step.calendarMs, timeZone)],
          ...outcomeFields(step.outcome, currency),
          ['orders', step.orders],
          ['trades', step.trades],
          ['wholesale', `${priceText(step.wholesaleMicroEurPerKwh)} EUR/kWh`],
          ['local prices', prices.length === 0 ? null : `${prices.join(', ')} ${currency}/kWh`],
          ...tierFields(step, currency),
          ['net import', step.feederCheck === null ? null : feederText(step.feederCheck)],
        ]),
      );
    },
  );
}

function bookCommand(y: Argv): Argv {
  return y.command(
    'book [step]',
    'Show the order book (default: next step to clear)',
    (options) =>
      withNodeOptions(options)
        .positional('step', { type: 'number', describe: 'Step number' })
        .option('depth', { type: 'number', default: 20, describe: 'Price levels per side' })
        .example('$0 market book', 'Show bids and asks for the next step'),
    async (args) => {
      const { client } = await connectToNode(args);
      const book = await client.call('market_getOrderBook', { step: args.step, depth: args.depth });
      const rows = (side: string, levels: typeof book.bids) =>
        levels.map((level) => [
          side,
          priceText(level.priceMicroEurPerKwh),
          kwhText(level.energyWh),
          String(level.orders),
        ]);
      const { currency } = await nodeLocale(client);
      printResult(args.json, book, () => [
        `step ${book.step}`,
        ...tableLines(
          ['SIDE', `>${currency}/kWh`, '>kWh', '>ORDERS'],
          [...rows('sell', [...book.asks].reverse()), ...rows('buy', book.bids)],
        ),
      ]);
    },
  );
}

function tradesCommand(y: Argv): Argv {
  return y.command(
    'trades',
    'List trades, newest first',
    (options) =>
      withNodeOptions(options)
        .option('step', { type: 'number', describe: 'Filter by step' })
        .option('kind', { choices: TRADE_KIND_NAMES, describe: 'Filter by tier' })
        .option('member', { type: 'string', describe: 'Filter by member, such as p-0003' })
        .option('limit', LIMIT_OPTION)
        .option('cursor', { type: 'string', describe: 'Pagination cursor (nextCursor of the previous page)' })
        .example('$0 market trades --limit 5', 'Show the last five')
        .example('$0 market trades --kind AUCTION --json', 'List auction trades as JSON'),
    async (args) => {
      const { client } = await connectToNode(args);
      const { limit, step, kind, member, cursor } = args;
      const page = await client.call('market_listTrades', { limit, step, kind, member, cursor });
      const { currency } = await nodeLocale(client);
      const homes = await listHomeNames(client);
      printResult(args.json, page, () => [
        ...tableLines(
          ['TRADE', '>STEP', 'KIND', 'SELLER', 'BUYER', '>kWh', `>${currency}/kWh`, '>BLOCK', ''],
          page.items.map((trade) => [
            trade.id,
            String(trade.step),
            trade.kind,
            displayName(homes, trade.seller),
            displayName(homes, trade.buyer),
            kwhText(trade.energyWh),
            priceText(trade.priceMicroEurPerKwh),
            String(trade.blockHeight),
            trade.final ? 'final' : '',
          ]),
        ),
        ...(page.nextCursor === null ? [] : [`more: --cursor ${page.nextCursor}`]),
      ]);
    },
  );
}

/** Converts a decimal value to an integer in the smallest unit. With `positive`, the result must exceed 0. */
function scaled(value: number, factor: number, what: string, positive: boolean): number {
  const result = Math.round(value * factor);
  if (Number.isFinite(result) && (!positive || result > 0)) return result;
  throw usageError(`invalid ${what}: "${value}"`, 'See: wattmesh market order --help');
}

async function waitForOrder(
  url: string,
  id: string,
  until: 'mined' | 'final',
  seconds: number | undefined,
): Promise<Pick<Result<'tx_get'>, 'status' | 'blockHash' | 'blockHeight'>> {
  const { clientOf } = await import('../../../daemon/rpc/client-pool.ts');
  const { waitForTransaction } = await import('../../../daemon/rpc/client-wait.ts');
  printNote(`submitted ${id}; waiting until it is ${until}`);

  const options = { until, timeoutMs: seconds && 1000 * seconds };
  const { status, blockHash, blockHeight } = await waitForTransaction(clientOf({ url }), id, options);
  return { status, blockHash, blockHeight };
}

function orderCommand(y: Argv): Argv {
  return y.command(
    'order <side>',
    "Sign and submit an order with the node's member key",
    (options) =>
      withNodeOptions(options)
        .positional('side', {
          choices: ['buy', 'sell'] as const,
          demandOption: true,
          describe: 'Order side',
        })
        .option('kwh', { type: 'number', demandOption: true, describe: 'Energy in kWh' })
        .option('price', {
          alias: ['max', 'min'],
          type: 'number',
          demandOption: true,
          describe: 'Limit price in EUR/kWh (or the local currency): maximum to buy, minimum to sell',
        })
        .option('step', { type: 'number', describe: 'Delivery step (default: latest step open for orders)' })
        .option('wait', {
          type: 'string',
          choices: ['mined', 'final'] as const,
          coerce: (stage: '' | 'mined' | 'final') => (stage === '' ? 'mined' : stage),
          describe: 'Wait until the order is mined (without a value) or final',
        })
        .option('wait-seconds', {
          type: 'number',
          implies: 'wait',
          describe: 'Stop waiting after this long (default: an hour)',
        })
        .example('$0 market order buy --kwh 1 --max 0.25', 'Buy in the next open step')
        .example('$0 market order sell --kwh 0.5 --min 0.1 --node n03', 'Sell as the member of n03'),
    async (args) => {
      const energyWh = scaled(args.kwh, 1000, 'energy in kWh', true);
      const limitMicroEurPerKwh = scaled(args.price, 1_000_000, 'price per kWh', false);
      const waitSeconds = checkCount(args.waitSeconds, '--wait-seconds');
      const { client, url } = await connectToNode(args);
      const [{ currency }, homes] = await Promise.all([nodeLocale(client), listHomeNames(client)]);

      // Warn first: a limit in the wrong unit may get the order refused for lack of credit.
      const tariff = await ifSupported(client.call('market_getTariff'));
      const warning =
        tariff &&
        warnOfLimit(limitMicroEurPerKwh, tariff, {
          unit: `${currency}/kWh`,
          isCents: false,
          format: (price) => String(Number(priceText(price))),
        });
      if (warning !== null) printNote(`warning: ${warning}`);

      const order = { side: args.side, energyWh, limitMicroEurPerKwh, step: args.step };
      const submitted = await client.call('market_submitOrder', order);
      const mined = args.wait ? await waitForOrder(url, submitted.id, args.wait, waitSeconds) : null;
      const result = { ...submitted, ...mined };
      printResult(args.json, result, () => [
        `${displayName(homes, result.account)} ${args.side}s ${kwhText(energyWh)} kWh at ${priceText(limitMicroEurPerKwh)} ${currency}/kWh in step ${result.step}: ${result.status}${mined ? ` in block ${mined.blockHeight}` : ''}`,
        `transaction ${result.id}`,
        `Follow it: wattmesh chain tx ${result.id}${repeatNodeOptions(args)}`,
      ]);
    },
  );
}

export const marketCommand = declareGroup('market', 'View the market and submit orders', [
  stepCommand,
  bookCommand,
  orderCommand,
  tradesCommand,
  marketReplayCommand,
]);
