/** `wattmesh market`. */

import type { Argv } from 'yargs';
import { formatParty, formatTradeKind } from '../../../chain/protocol/display-terms.ts';
import type { RpcClient } from '../../../daemon/rpc/client.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { TRADE_KIND_NAMES } from '../../../daemon/rpc/schema/shared.ts';
import { tierFields } from '../../../outputs/reports/figures.ts';
import { kwhText, priceText, timeText } from '../../../outputs/reports/format.ts';
import { outcomeFields } from '../../../outputs/reports/statement/outcome.ts';
import { fieldLines, listLines } from '../../../outputs/reports/terminal/table.ts';
import { declareGroup } from '../../command-tree.ts';
import { connectToNode, listHomeNames, nodeLocale } from '../../connect.ts';
import { noteFutureStep } from '../../covered-steps.ts';
import { LIMIT_OPTION, withNodeOptions } from '../../options.ts';
import { printResult, printWarning } from '../../output.ts';
import { cancelCommand, orderCommand, ordersCommand } from './orders.ts';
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
    "Show a step's deadlines, phase, prices and energy (default: current delivery step)",
    (options) =>
      withNodeOptions(options)
        .positional('step', { type: 'number', describe: 'Step number' })
        .example('$0 market step', 'Show the current delivery step')
        .example('$0 market step 3 --json', 'Show step 3 as JSON'),
    async (args) => {
      const { client } = await connectToNode(args);
      const step = await client.call('market_getStep', { step: args.step });
      const wholesale = step.wholesaleMicroEurPerKwh;
      const prices = step.zonePrices.map(
        (zone) => `zone ${zone.zone}: ${priceText(zone.priceMicroEurPerKwh)}`,
      );
      const { currency, timeZone } = await nodeLocale(client);
      printResult(args.json, step, () =>
        fieldLines([
          ['step', `${step.step} ${step.phase}`],
          ['calendar', `${timeText(step.calendarMs, timeZone)} (${timeZone})`],
          ...outcomeFields(step.outcome, currency),
          ['orders', step.orders],
          ['trades', step.trades],
          ['wholesale', wholesale === null ? null : `${priceText(wholesale)} EUR/kWh`],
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
      if (book.unavailable !== undefined) printWarning(book.unavailable);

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
        ...listLines(
          ['SIDE', `>${currency}/kWh`, '>kWh', '>ORDERS'],
          [...rows('sell', [...book.asks].reverse()), ...rows('buy', book.bids)],
          book.unavailable === undefined
            ? 'no orders for this step are in a block'
            : 'its orders are unknown',
        ),
      ]);
      if (book.asks.length + book.bids.length === 0) await noteFutureStep(client, args.step);
    },
  );
}

interface TradeFilter {
  step: number | undefined;
  kind: string | undefined;
  member: string | undefined;
  cursor: string | undefined;
}

async function explainNoTrades(
  client: RpcClient,
  filter: TradeFilter,
  nextCursor: string | null,
): Promise<string> {
  if (nextCursor !== null) return 'no trades on this page';
  if (filter.cursor !== undefined) return 'no further trades';

  const { step } = await client.call('chain_getInfo');
  if (step < 0) return 'no trades yet: step 0 has not begun';
  return (filter.step ?? filter.kind ?? filter.member) === undefined
    ? 'no trades yet'
    : 'no trades match these options';
}

function tradesCommand(y: Argv): Argv {
  return y.command(
    'trades',
    'List trades, newest first',
    (options) =>
      withNodeOptions(options)
        .option('step', { type: 'number', describe: 'Filter by step' })
        .option('kind', { choices: TRADE_KIND_NAMES, describe: 'Filter by kind (P2P: negotiated)' })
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
      const whyEmpty = page.items.length === 0 ? await explainNoTrades(client, args, page.nextCursor) : '';
      printResult(args.json, page, () => [
        ...listLines(
          ['~TRADE', '>STEP', 'KIND', 'SELLER', 'BUYER', '>kWh', `>${currency}/kWh`, '>BLOCK', ''],
          page.items.map((trade) => [
            trade.id,
            String(trade.step),
            formatTradeKind(trade.kind),
            formatParty(homes, trade.seller),
            formatParty(homes, trade.buyer),
            kwhText(trade.energyWh),
            priceText(trade.priceMicroEurPerKwh),
            String(trade.blockHeight),
            trade.final ? 'final' : '',
          ]),
          whyEmpty,
        ),
        ...(page.nextCursor === null ? [] : [`more: --cursor ${page.nextCursor}`]),
      ]);
      if (page.items.length === 0) await noteFutureStep(client, step);
    },
  );
}

export const marketCommand = declareGroup('market', 'View the market and submit orders', [
  stepCommand,
  bookCommand,
  orderCommand,
  ordersCommand,
  cancelCommand,
  tradesCommand,
  marketReplayCommand,
]);
