/** `wattmesh member list`. */
import type { Argv } from 'yargs';
import { displayName } from '../../../chain/protocol/home-names.ts';
import type { RpcClient } from '../../../daemon/rpc/client.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { kwhText, moneyText, timeText } from '../../../outputs/reports/format.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { connectToNode, listHomeNames, nodeLocale } from '../../connect.ts';
import { withNodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';

const PAGE_ROWS = 500;

export async function listMembers(client: RpcClient): Promise<Omit<Result<'prosumer_list'>, 'nextCursor'>> {
  let page = await client.call('prosumer_list', { limit: PAGE_ROWS });
  const items = [...page.items];

  while (page.nextCursor !== null) {
    page = await client.call('prosumer_list', { limit: PAGE_ROWS, cursor: page.nextCursor });
    items.push(...page.items);
  }

  return { items, asOf: page.asOf };
}

function describeLastReading(member: Result<'prosumer_list'>['items'][number], timeZone: string): string {
  const { sendsReadings, lastReadingMs, connectionW } = member;
  if (!sendsReadings) return connectionW === 0 ? 'no home' : 'no node';
  return lastReadingMs === null ? 'none yet' : timeText(lastReadingMs, timeZone);
}

export function listCommand(y: Argv): Argv {
  return y.command(
    'list',
    'List all members with their balances and last readings',
    (options) => withNodeOptions(options).example('$0 member list --json', 'Print JSON'),
    async (args) => {
      const { client } = await connectToNode(args);
      const members = await listMembers(client);
      const [homes, { currency, timeZone }] = await Promise.all([listHomeNames(client), nodeLocale(client)]);

      const titles = [
        'MEMBER',
        'STATUS',
        'MINER',
        '>SOLAR Wp',
        '>BATTERY kWh',
        `>BALANCE ${currency}`,
        'LAST READING',
      ];
      const rows = members.items.map((member) => [
        displayName(homes, member.id),
        member.status,
        member.miner ? 'yes' : 'no',
        String(member.pvWp),
        kwhText(member.batteryWh, { decimals: 1 }),
        moneyText(member.balanceNanoEur),
        describeLastReading(member, timeZone),
      ]);
      printResult(args.json, members, () => tableLines(titles, rows));
    },
  );
}
