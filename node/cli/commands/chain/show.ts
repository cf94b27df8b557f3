/** `wattmesh chain show`. */
import type { Argv } from 'yargs';
import { GRID_NAME } from '../../../chain/protocol/accounts.ts';
import { formatTerm, formatTradeKind } from '../../../chain/protocol/display-terms.ts';
import type { RpcClient } from '../../../daemon/rpc/client.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import type { TimelineFormats } from '../../../daemon/rpc/timeline-text.ts';
import { fieldLines } from '../../../outputs/reports/terminal/table.ts';
import { connectToHolder, type Match, requireOne } from '../../lookup.ts';
import { type NodeOptions, requiredString, withNodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';
import { describeBlock, readBlockWithBalances } from './blocks.ts';
import { loadFormats, timelineLines } from './transactions.ts';

function tradeLines(trade: NonNullable<Match['trade']>, formats: TimelineFormats): string[] {
  const extras = Object.entries({
    fee: trade.feeNanoEur,
    'seller bonus': trade.sellerBonusNanoEur,
    'buyer bonus': trade.buyerBonusNanoEur,
    penalty: trade.penaltyNanoEur,
  }).filter(([, amount]) => amount !== '0');

  return fieldLines([
    ['trade', trade.id],
    ['kind', formatTradeKind(trade.kind)],
    ['step', trade.step],
    ['seller', formats.name(trade.seller)],
    ['buyer', formats.name(trade.buyer)],
    ['energy', formats.energy(trade.energyWh)],
    ['price', formats.price(trade.priceMicroEurPerKwh)],
    ...extras.map(([name, amount]) => [name, formats.money(amount)] as const),
    ['block', `${trade.blockHeight}, ${trade.final ? 'final' : 'not final yet'}`],
  ]);
}

function settlementLines({ id, blockHeight, settlement }: Match, formats: TimelineFormats): string[] {
  const { member, step, importWh, exportWh } = settlement!;
  const fields = fieldLines([
    ['settlement', id],
    ['member', formats.name(member)],
    ['step', step],
    ['meter', `import ${formats.energy(importWh)}, export ${formats.energy(exportWh)}`],
    ['block', blockHeight],
  ]);

  return [
    ...fields,
    '',
    `Its amounts: wattmesh prosumer statement --member ${member} --from-step ${step} --to-step ${step}`,
  ];
}

function actionLines({ id, blockHeight, action }: Match, formats: TimelineFormats): string[] {
  const { kind, member, fromStep, posting } = action!;

  return fieldLines([
    ['action', id],
    ['kind', kind],
    ['member', formats.name(member)],
    ['from step', fromStep],
    ['amount', posting === undefined ? null : formats.money(posting.amountNanoEur)],
    ['block', blockHeight],
  ]);
}

function memberLines(member: Result<'prosumer_get'>, formats: TimelineFormats): string[] {
  const fields = fieldLines([
    ['member', formats.name(member.id)],
    ['status', `${member.status}${member.miner ? ', miner' : ''}`],
    ['balance', formats.money(member.balanceNanoEur)],
    ['reserved', formats.money(member.reservedNanoEur)],
    ['credit limit', formats.money(member.creditLimitNanoEur)],
    ['solar', `${member.pvWp} Wp`],
    ['battery', formats.energy(member.batteryWh)],
    ['since joining', `import ${formats.energy(member.importWh)}, export ${formats.energy(member.exportWh)}`],
  ]);

  return [
    ...fields,
    '',
    `Its bill: wattmesh prosumer statement --member ${member.id}`,
    `Its transactions: wattmesh prosumer transactions --member ${member.id}`,
  ];
}

async function printMatch(client: RpcClient, match: Match, args: NodeOptions): Promise<void> {
  const { kind, id } = match;
  const formats = await loadFormats(client);
  const print = (value: unknown, lines: string[]): void =>
    printResult(args.json, { ...match, [kind]: value }, () => lines);

  switch (kind) {
    case 'block': {
      const block = await readBlockWithBalances(client, { hash: id, transactions: 'full' });
      return print(block, await describeBlock(client, block));
    }
    case 'transaction': {
      const timeline = await client.call('tx_getTimeline', { id });
      return print(timeline, timelineLines(timeline, formats));
    }
    case 'member': {
      const member = await client.call('prosumer_get', { id });
      return print(member, memberLines(member, formats));
    }
    case 'trade':
      return print(match.trade, tradeLines(match.trade!, formats));
    case 'settlement':
      return print(match.settlement, settlementLines(match, formats));
    case 'action':
      return print(match.action, actionLines(match, formats));
  }
}

/** The community's own accounts, which are parties to trades but no members. */
const SYSTEM_BALANCES = new Map<string, keyof Result<'community_getKpis'>['balances']>([
  ['aggregator', 'aggregatorNanoEur'],
  ['network-operator', 'networkOperatorNanoEur'],
  ['fund', 'fundNanoEur'],
  ['treasury', 'treasuryNanoEur'],
]);

async function printSystemAccount(client: RpcClient, id: string, { json }: NodeOptions): Promise<void> {
  const [{ balances }, formats] = await Promise.all([
    client.call('community_getKpis', {}),
    loadFormats(client),
  ]);
  const balanceNanoEur = balances[SYSTEM_BALANCES.get(id)!];

  printResult(json, { kind: 'account', id, blockHeight: null, account: { id, balanceNanoEur } }, () =>
    fieldLines([
      ['account', formatTerm(id)],
      ['balance', formats.money(balanceNanoEur)],
    ]),
  );
}

export function showCommand(y: Argv): Argv {
  return y.command(
    'show <query>',
    'Find and show a block, transaction, trade or member',
    (options) =>
      withNodeOptions(options)
        .positional('query', requiredString("A height, a member's name, or any ID or its first digits"))
        .example('$0 chain show 12', 'Show block 12')
        .example('$0 chain show n03', 'Show a member and its balance')
        .example('$0 chain show 7b02ce41', 'Find an item by the first digits of its ID'),
    async (args) => {
      const { query } = args;
      const { client } = await connectToHolder(args, query);
      if (SYSTEM_BALANCES.has(query)) return printSystemAccount(client, query, args);

      // A home may be named "grid" too.
      const found = await client.call('chain_search', { query });
      if (query === GRID_NAME && found.items.length === 0)
        return printSystemAccount(client, 'aggregator', args);

      await printMatch(client, requireOne(found, query), args);
    },
  );
}
