/** `wattmesh inspect`: shows how an input file is read, without a node. */
import type { Argv } from 'yargs';
import { PAYLOAD_MAPS } from '../../../metering/mqtt/devices.ts';
import { priceReadOptions, withPriceReadOptions } from '../../price-options.ts';

function pricesCommand(y: Argv): Argv {
  return y.command(
    'prices <file>',
    'shows the format, unit, time zone, periods and gaps of a price file',
    (options) =>
      withPriceReadOptions(options)
        .alias('price-time-zone', 'time-zone')
        .positional('file', { type: 'string', demandOption: true, describe: 'CSV, workbook or XML file' })
        .option('json', { type: 'boolean', default: false, describe: 'JSON on stdout' })
        .example('$0 inspect prices prices.csv --zone NORD', 'one zone of a file that has several'),
    async (args) => {
      const { inspectPrices } = await import('./prices.ts');
      await inspectPrices(args.file, priceReadOptions(args), args.json);
    },
  );
}

function telemetryCommand(y: Argv): Argv {
  return y.command(
    'telemetry <file>',
    'shows the energy that a node counts from captured MQTT messages',
    (options) =>
      options
        .positional('file', { type: 'string', demandOption: true, describe: 'one JSON message per line' })
        .option('payload', {
          type: 'string',
          choices: PAYLOAD_MAPS,
          default: 'wattmesh',
          describe: 'kind of device',
        })
        .option('device', {
          type: 'string',
          describe: 'device name in the topics; for wattmesh, the meter id',
        })
        .option('time-zone', { type: 'string', describe: 'IANA zone of timestamps without an offset' })
        .option('mapping', { type: 'string', describe: 'JSON file with a mapping, as in node.json' })
        .option('max-power-w', { type: 'number', describe: 'faster rises of a register are faults, W' })
        .option('json', { type: 'boolean', default: false, describe: 'JSON on stdout' })
        .example('$0 inspect telemetry plug.jsonl --payload tasmota --device plug', 'a Tasmota device'),
    async (args) => {
      const { inspectTelemetry } = await import('./telemetry.ts');
      await inspectTelemetry(args.file, args, args.json);
    },
  );
}

export function inspectCommand(y: Argv): Argv {
  return y.command('inspect', 'shows how an input file is read; needs no node', (group) =>
    telemetryCommand(pricesCommand(group)).demandCommand(1, 'name a command').strict(),
  );
}
