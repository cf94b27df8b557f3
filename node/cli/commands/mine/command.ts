/** `wattmesh mine`. */
import type { Argv } from 'yargs';
import { displayName, findHome } from '../../../chain/protocol/home-names.ts';
import { fieldLines, tableLines } from '../../../outputs/reports/terminal/table.ts';
import { describeAdvance } from '../../advance-hint.ts';
import { declareGroup } from '../../command-tree.ts';
import { connectToNode, listHomeNames } from '../../connect.ts';
import { withNodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';

function switchCommand(y: Argv, verb: 'start' | 'stop'): Argv {
  return y.command(
    verb,
    verb === 'start' ? 'Start mining' : 'Stop mining; the node keeps following the chain',
    (options) => withNodeOptions(options).example(`$0 mine ${verb} --node n03`, 'Target a testnet node'),
    async (args) => {
      const { client, url, dataDir } = await connectToNode(args);
      const result = await client.call(verb === 'start' ? 'mining_start' : 'mining_stop');

      const { findOwningTestnet } = await import('../../../inputs/community/folder.ts');
      const { printWithEffect } = await import('../../finality-stall.ts');
      const advance = verb === 'start' ? await describeAdvance({ client, json: args.json }) : [];
      const lines = () => [`${url} mining: ${result.enabled ? 'yes' : 'no'}`, ...advance];
      const dir = dataDir === null ? null : findOwningTestnet(dataDir);
      if (dir === null) printResult(args.json, result, lines);
      else await printWithEffect({ dir }, args.json, result, lines);
    },
  );
}

function infoCommand(y: Argv): Argv {
  return y.command(
    'info',
    'Show declared and measured hash rate, and mined and stale blocks',
    (options) => withNodeOptions(options).example('$0 mine info --node n03 --json', 'Print JSON'),
    async (args) => {
      const { client } = await connectToNode(args);
      const info = await client.call('mining_getInfo');
      const homes = args.json ? [] : await listHomeNames(client);

      printResult(args.json, info, () =>
        fieldLines([
          ['mining', info.enabled ? 'yes' : 'no'],
          ['member', info.member && displayName(homes, info.member)],
          [
            'hash rate',
            `${info.hashesPerSecond} H/s of ${info.declaredHashesPerSecond ?? 'unlimited'} declared`,
          ],
          ['hashes', info.hashesTotal],
          ['hasher', info.hasher],
          ['blocks', `${info.blocksMined} mined, ${info.blocksStale} stale`],
          ['searching', `block ${info.currentHeight}`],
        ]),
      );
    },
  );
}

function omissionsCommand(y: Argv): Argv {
  return y.command(
    'omissions',
    'Show known, valid transactions that miners omitted from blocks with room for them',
    (options) =>
      withNodeOptions(options)
        .example('$0 mine omissions', 'Query the first reachable node')
        .example('$0 mine omissions --node n03 --json', 'Query n03 and print JSON'),
    async (args) => {
      const { client } = await connectToNode(args);
      const result = await client.call('mining_getOmissions');
      const homes = await listHomeNames(client);
      const authors = result.authors.map((one) => ({
        ...one,
        authorName: findHome(homes, one.author)?.node,
      }));

      printResult(args.json, { ...result, authors }, () => [
        `Transactions received at least ${result.toleranceMs / 1000} s before a block that omitted them:`,
        ...tableLines(
          ['author', '>blocks', '>with omissions', '>omitted'],
          result.authors.map(({ author, ...count }) => [
            displayName(homes, author),
            String(count.blocks),
            String(count.blocksWithOmissions),
            String(count.omittedTransactions),
          ]),
        ),
      ]);
    },
  );
}

export const mineCommand = declareGroup('mine', 'Control and monitor mining', [
  (y) => switchCommand(y, 'start'),
  (y) => switchCommand(y, 'stop'),
  infoCommand,
  omissionsCommand,
]);
