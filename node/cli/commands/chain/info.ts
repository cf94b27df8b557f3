/** `wattmesh chain info`. */
import type { Argv } from 'yargs';
import { displayName } from '../../../chain/protocol/home-names.ts';
import type { RpcClient } from '../../../daemon/rpc/client.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { timeText } from '../../../outputs/reports/format.ts';
import { fieldLines } from '../../../outputs/reports/terminal/table.ts';
import { ignoreCodes, WattmeshError } from '../../../platform/util/errors.ts';
import { connectToNode, listHomeNames } from '../../connect.ts';
import { withNodeOptions } from '../../options.ts';
import { printJson, printLine } from '../../output.ts';
import { warningLines } from '../../warning-lines.ts';
import { describeFinality, describePhase } from './finality.ts';

function describeLosses({ reorgs, maxReorgDepth, staleBlocks, ended }: Result<'chain_getInfo'>): string {
  const stale = `stale blocks ${staleBlocks}`;
  if (ended?.areReorgsKnown === false) return ended.run ? `not recorded, ${stale}` : 'not recorded';
  return `${reorgs} (deepest ${maxReorgDepth}), ${stale}`;
}

/** A light node cannot answer until it has a state, and its sync status says why it has none. */
async function readInfo(client: RpcClient): Promise<Result<'chain_getInfo'>> {
  const info = await client.call('chain_getInfo').catch(ignoreCodes('LIGHT_DISABLED'));
  if (info !== null) return info;

  const { sync } = await client.call('node_health');
  throw new WattmeshError({
    code: 'LIGHT_DISABLED',
    message: `this light node has no state yet, and is ${sync.detail}`,
    remedy: sync.remedy ?? 'try again when it has synced: wattmesh status shows its progress',
  });
}

export function infoCommand(y: Argv): Argv {
  return y.command(
    'info',
    'Show the chain tip, finality, sync status and warnings',
    (options) => withNodeOptions(options).example('$0 chain info --json', 'Print JSON'),
    async (args) => {
      const { client } = await connectToNode(args);
      const info = await readInfo(client);
      if (args.json) return printJson(info);

      const [homes, { sync, warnings }] = await Promise.all([
        listHomeNames(client),
        client.call('node_health'),
      ]);
      const fields = fieldLines([
        ['height', info.height],
        ['hash', info.hash],
        ['author', displayName(homes, info.author)],
        ['time', timeText(info.timestampMs)],
        ['state root', info.stateRoot],
        ['final', `${info.finalHeight} ${info.finalHash}`],
        ['finality', describeFinality(info, warnings)],
        ['sync', sync?.detail ?? null],
        ['block interval', info.meanBlockMs === null ? null : `${info.meanBlockMs} ms on average`],
        ['leading zeros', info.leadingZeros],
        ['step', describePhase(info)],
        ['reorganisations', describeLosses(info)],
        ['safe mode', info.safeMode ?? 'no'],
      ]);

      for (const line of [...fields, ...warningLines({ warnings })]) printLine(line);
    },
  );
}
