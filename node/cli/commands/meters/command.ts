/** `wattmesh meters list|watch|password|simulate`. */

import type { Argv } from 'yargs';
import { timeText } from '../../../reports/format.ts';
import { fieldLines, tableLines } from '../../../reports/terminal/table.ts';
import type { Result } from '../../../rpc/schema/methods.ts';
import { WattmeshError } from '../../../util/errors.ts';
import { withNodeOptions } from '../../options.ts';
import { printLine, printNote, printResult } from '../../output.ts';
import { warningLines } from '../../warning-lines.ts';
import { withSimulateMetersOptions } from './simulate-options.ts';

type Listed = Result<'meters_list'>;

function listLines(list: Listed): string[] {
  if (list.broker === null) return ['This node reads no meters by MQTT (metering in node.json).'];
  const rows = list.meters.map(({ meterId, payload, latest, lastStep }) => [
    meterId,
    payload,
    latest === null ? '-' : timeText(latest.atMs),
    latest === null ? '-' : String(latest.importWh),
    latest === null ? '-' : String(latest.exportWh),
    latest === null ? '-' : String(latest.powerW),
    lastStep === null ? '-' : String(lastStep.step),
    lastStep === null ? '-' : lastStep.attested ? 'yes' : 'no',
  ]);
  const counted = Object.entries(list.outcomes).filter(([, count]) => count > 0);
  return [
    ...fieldLines([
      ['broker', `${list.broker}${list.isConnected ? '' : ' (not connected)'}`],
      ['messages', counted.map(([outcome, count]) => `${count} ${outcome}`).join(', ') || 'none yet'],
      ['sync', list.syncP99Ms === null ? null : `${list.syncP99Ms} ms for 99 of 100`],
    ]),
    '',
    ...tableLines(
      ['meter', 'payload', 'latest', '>import Wh', '>export Wh', '>power W', '>last step', 'attested'],
      rows,
    ),
  ];
}

function listCommand(y: Argv): Argv {
  return y.command(
    'list',
    'the meters of a node, their newest readings, and what became of all messages',
    (options) => withNodeOptions(options).example('$0 meters list --node n03', 'of a node of the testnet'),
    async (args) => {
      const { findNode } = await import('../../target.ts');
      const list = await (await findNode(args)).client.call('meters_list');
      printResult(args.json, list, () => [...listLines(list), ...warningLines(list)]);
    },
  );
}

function nodeGone(url: string): WattmeshError {
  return new WattmeshError({
    code: 'NODE_UNREACHABLE',
    message: `${url} has ended the connection`,
    remedy: 'start the node again, then this command',
  });
}

function watchCommand(y: Argv): Argv {
  return y.command(
    'watch',
    'each reading as it reaches the disk of the node',
    (options) =>
      withNodeOptions(options)
        .option('meter', { type: 'string', describe: 'only this one' })
        .example('$0 meters watch --json', 'JSON lines'),
    async (args) => {
      const [{ findNode }, { withInterrupt }] = await Promise.all([
        import('../../target.ts'),
        import('../../interrupt.ts'),
      ]);
      const { client, url } = await findNode(args);
      printNote(`readings of ${url}; end with Ctrl-C`);
      await withInterrupt(async (signal) => {
        const { closed } = await client.subscribe('meter', ({ data }) => {
          if (args.meter !== undefined && data.meterId !== args.meter) return;
          const { meterId, atMs, importWh, exportWh, powerW } = data;
          printLine(
            args.json
              ? JSON.stringify(data)
              : `${timeText(atMs)}  ${meterId}  ${powerW} W  ${importWh} Wh in  ${exportWh} Wh out`,
          );
        });
        const interrupted = new Promise((resolve) => signal.addEventListener('abort', resolve));
        await Promise.race([closed, interrupted]);
        client.close();
        if (!signal.aborted) throw nodeGone(url);
      });
    },
  );
}

function passwordCommand(y: Argv): Argv {
  return y.command(
    'password <meter>',
    "the password of a meter, or of reader, at a node's own broker",
    (options) =>
      options
        .positional('meter', { type: 'string', demandOption: true, describe: 'id of the meter, or reader' })
        .option('data-dir', { type: 'string', describe: 'data folder of the node' })
        .option('password-file', { type: 'string', describe: 'file of the password of keys.json' })
        .option('json', { type: 'boolean', default: false, describe: 'JSON on stdout' })
        .example('$0 meters password p-0003', 'for the settings of the meter')
        .example('$0 meters password reader', 'for Home Assistant: may read everything, write nothing'),
    async (args) => {
      const { meterPassword } = await import('./password.ts');
      const password = await meterPassword(args.meter, args);
      printResult(args.json, { user: args.meter, password }, () => [password]);
    },
  );
}

function simulateCommand(y: Argv): Argv {
  return y.command(
    'simulate',
    'simulated homes that send readings like real ones',
    (options) =>
      withSimulateMetersOptions(options).example(
        '$0 meters simulate --stdout --speed 0 --for 24h',
        "a day's readings, printed",
      ),
    async (args) => {
      const { simulateMeters } = await import('./simulate.ts');
      await simulateMeters(args);
    },
  );
}

export function metersCommand(y: Argv): Argv {
  return y.command('meters', 'smart meters by MQTT', (group) =>
    simulateCommand(passwordCommand(watchCommand(listCommand(group)))).demandCommand(
      1,
      'name one of: list, watch, password, simulate',
    ),
  );
}
