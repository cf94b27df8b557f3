/** `wattmesh meters`. */

import type { Argv } from 'yargs';
import { explainReplacedKey } from '../../../daemon/rpc/client-errors.ts';
import type { CloseReason } from '../../../daemon/rpc/client-socket.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { timeText } from '../../../outputs/reports/format.ts';
import { fieldLines, tableLines } from '../../../outputs/reports/terminal/table.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { declareGroup } from '../../command-tree.ts';
import { connectToNode, nodeLocale } from '../../connect.ts';
import {
  JSON_OPTION,
  requiredString,
  switchOption,
  TESTNET_DIR_OPTION,
  withNodeOptions,
} from '../../options.ts';
import { printNote, printResult, printVerbatim } from '../../output.ts';
import { warningLines } from '../../warning-lines.ts';
import { withSimulateMetersOptions } from './simulate-options.ts';

type Listed = Result<'meters_list'>;

function describeUnusedTopic({ meterId, filters, unusedTopic }: Listed['meters'][number]): string[] {
  if (unusedTopic === undefined) return [];

  const expected = filters.map((filter) => JSON.stringify(filter)).join(' or ');
  return [
    '',
    `${meterId} publishes on ${JSON.stringify(unusedTopic)}, but the node expects ${expected}.`,
    "If no readings follow, correct the device's topic, or device and payload in metering.meters.",
  ];
}

function listLines(list: Listed, timeZone: string): string[] {
  if (list.broker === null) return ['No MQTT meters are configured (see metering in node.json).'];
  const rows = list.meters.map(({ meterId, payload, latest, lastStep }) => [
    meterId,
    payload,
    latest === null ? '-' : timeText(latest.atMs, timeZone),
    latest === null ? '-' : String(latest.importWh),
    latest === null ? '-' : String(latest.exportWh),
    String(latest?.powerW ?? '-'),
    lastStep === null ? '-' : String(lastStep.step),
    lastStep === null ? '-' : lastStep.attested ? 'yes' : 'no',
  ]);
  const counted = Object.entries(list.outcomes).filter(([, count]) => count > 0);
  return [
    ...fieldLines([
      ['broker', `${list.broker}${list.isConnected ? '' : ' (not connected)'}`],
      ['messages', counted.map(([outcome, count]) => `${count} ${outcome}`).join(', ') || 'none yet'],
      ['sync', list.syncP99Ms === null ? null : `${list.syncP99Ms} ms (p99)`],
    ]),
    '',
    ...tableLines(
      [
        'meter',
        'payload',
        `latest (${timeZone})`,
        '>import Wh',
        '>export Wh',
        '>power W',
        '>last step',
        'attested',
      ],
      rows,
    ),
    ...list.meters.flatMap(describeUnusedTopic),
  ];
}

function listCommand(y: Argv): Argv {
  return y.command(
    'list',
    'List meters, latest readings and message counts',
    (options) => withNodeOptions(options).example('$0 meters list --node n03', 'Query a testnet node'),
    async (args) => {
      const { client } = await connectToNode(args);
      const [list, { timeZone }] = await Promise.all([client.call('meters_list'), nodeLocale(client)]);
      printResult(args.json, list, () => [...listLines(list, timeZone), ...warningLines(list)]);
    },
  );
}

function nodeGone(url: string, reason: CloseReason | undefined): WattmeshError {
  if (reason === 'key-replaced') return explainReplacedKey();
  if (reason !== 'node-stopped') {
    const cause = reason === 'no-answer' ? 'it has not answered for a minute' : 'it broke off';
    return new WattmeshError({
      code: 'NODE_UNREACHABLE',
      message: `lost the connection to ${url}: ${cause}, so later readings are not shown`,
      remedy: 'check the network and that the node runs, then retry',
    });
  }

  return new WattmeshError({
    code: 'NODE_UNREACHABLE',
    message: `${url} closed the connection`,
    remedy: 'restart the node, then retry',
  });
}

function watchCommand(y: Argv): Argv {
  return y.command(
    'watch',
    'Stream readings as the node stores them',
    (options) =>
      withNodeOptions(options)
        .option('meter', { type: 'string', describe: 'Filter by meter ID' })
        .example('$0 meters watch --json', 'Print JSON lines'),
    async (args) => {
      const { withInterrupt } = await import('../../interrupt.ts');
      const { client, url } = await connectToNode(args);
      const { timeZone } = await nodeLocale(client);
      printNote(`watching readings from ${url}, with times in ${timeZone}; press Ctrl-C to stop`);
      await withInterrupt(async (signal) => {
        const subscription = await client.subscribe('meter', ({ data }) => {
          if (args.meter !== undefined && data.meterId !== args.meter) return;
          const { meterId, atMs, importWh, exportWh, powerW } = data;
          printVerbatim(
            args.json
              ? JSON.stringify(data)
              : `${timeText(atMs, timeZone)}  ${meterId}  ${powerW ?? '-'} W  ${importWh} Wh in  ${exportWh} Wh out`,
          );
        });
        const interrupted = new Promise((resolve) => signal.addEventListener('abort', resolve));
        await Promise.race([subscription.closed, interrupted]);
        client.close();
        if (!signal.aborted) throw nodeGone(url, subscription.closeReason);
      });
    },
  );
}

function passwordCommand(y: Argv): Argv {
  return y.command(
    'password <meter>',
    "Show the built-in broker's password for a meter or the reader user",
    (options) =>
      options
        .positional('meter', requiredString('Meter ID, or "reader"'))
        .option('data-dir', { type: 'string', describe: 'Node data directory' })
        .option('node', { type: 'string', describe: 'Testnet node: its name (n03), member id or peer id' })
        .option('dir', TESTNET_DIR_OPTION)
        .option('password-file', { type: 'string', describe: 'Password file for keys.json' })
        .option('short', switchOption('Print 16 characters instead of 64'))
        .option('json', JSON_OPTION)
        .example('$0 meters password p-0003', 'Get the password to configure on the meter')
        .example('$0 meters password reader', 'Get the read-only password for Home Assistant'),
    async (args) => {
      const { meterPassword, selectDataDir } = await import('./password.ts');
      const password = await meterPassword(args.meter, { ...args, dataDir: selectDataDir(args) });
      printResult(args.json, { user: args.meter, password }, () => [password]);
    },
  );
}

function simulateCommand(y: Argv): Argv {
  return y.command(
    'simulate',
    'Publish readings from simulated homes',
    (options) =>
      withSimulateMetersOptions(options).example(
        '$0 meters simulate --stdout --speed 0 --for 24h',
        'Print one day of readings',
      ),
    async (args) => {
      const { simulateMeters } = await import('./simulate.ts');
      await simulateMeters(args);
    },
  );
}

export const metersCommand = declareGroup('meters', 'Manage MQTT smart meters', [
  listCommand,
  watchCommand,
  passwordCommand,
  simulateCommand,
]);
