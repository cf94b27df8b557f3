/** `wattmesh chain reorgs`. */
import type { Argv } from 'yargs';
import { displayName } from '../../../chain/protocol/home-names.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { timeText } from '../../../outputs/reports/format.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { listNames } from '../../../platform/util/list-names.ts';
import { sum } from '../../../platform/util/sums.ts';
import { countText } from '../../../platform/util/text.ts';
import { connectToNode, listHomeNames } from '../../connect.ts';
import { checkCount, LIMIT_OPTION, switchOption, withNodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';

type Reorg = Result<'chain_getReorgs'>[number];
type Name = (member: string) => string;

const MAX_MINERS = 3;

function formatTable(reorgs: readonly Reorg[], name: Name): string[] {
  const rows = reorgs.map(({ atMs, depth, forkHeight, oldHash, newHash, blocks }) => [
    timeText(atMs),
    String(depth),
    String(forkHeight),
    oldHash,
    newHash,
    blocks ? String(sum(blocks.map(({ transactionCount }) => transactionCount))) : '-',
    blocks ? listNames([...new Set(blocks.map(({ author }) => name(author)))], MAX_MINERS) : '-',
  ]);
  return tableLines(['TIME', '>DEPTH', '>FORK', '~DROPPED TIP', '~NEW TIP', '>TXS', 'MINED BY'], rows);
}

function formatFull({ atMs, depth, forkHeight, blocks = [] }: Reorg, name: Name): string[] {
  const lines = blocks.flatMap(({ height, hash, author, transactionCount, transactions }) => [
    `  block ${height} ${hash}, mined by ${name(author)}`,
    ...transactions.map((id) => `    ${id}`),
    ...(transactionCount > transactions.length
      ? [`    ${countText(transactionCount - transactions.length, 'transaction')} not recorded`]
      : []),
  ]);
  return [`${timeText(atMs)}: dropped ${countText(depth, 'block')} above ${forkHeight}`, ...lines];
}

export function reorgsCommand(y: Argv): Argv {
  return y.command(
    'reorgs',
    "List a node's last reorganisations, newest first",
    (options) =>
      withNodeOptions(options)
        .option('limit', LIMIT_OPTION)
        .option('min-depth', { type: 'number', default: 1, describe: 'Fewest dropped blocks' })
        .option('full', switchOption('Show each orphaned block with the IDs of its transactions'))
        .example('$0 chain reorgs --node n03', 'See which blocks n03 has dropped')
        .example('$0 chain reorgs --min-depth 2 --full', 'Leave out the races of one block'),
    async (args) => {
      const minDepth = checkCount(args['min-depth'], '--min-depth');
      const { client } = await connectToNode(args);
      const reorgs = await client.call('chain_getReorgs', { limit: args.limit, minDepth, blocks: true });
      const homes = await listHomeNames(client);
      const name: Name = (member) => displayName(homes, member);

      printResult(args.json, reorgs, () => {
        if (reorgs.length === 0) return ['no reorganisations'];
        return args.full ? reorgs.flatMap((reorg) => formatFull(reorg, name)) : formatTable(reorgs, name);
      });
    },
  );
}
