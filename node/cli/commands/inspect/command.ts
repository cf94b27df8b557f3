/** `wattmesh inspect`: shows how an input file is read, without a node. */
import type { Argv } from 'yargs';
import { PAYLOAD_MAPS } from '../../../platform/util/payload-maps.ts';
import { declareGroup } from '../../command-tree.ts';
import { METER_FORMAT_FLAGS, PRICE_FORMAT_FLAGS, withDetailGroups } from '../../option-groups.ts';
import { JSON_OPTION, requiredString } from '../../options.ts';
import { priceReadOptions, withPriceReadOptions } from '../../price-options.ts';
import { DIRECTION_OPTION, profileReadOptions, withProfileReadOptions } from '../../profile-options.ts';

function feederCommand(y: Argv): Argv {
  return y.command(
    'feeder <file>',
    "Show how a feeder is read, and solve a pandapower file's own loads",
    (options) =>
      options
        .positional('file', requiredString('Community file or pandapower JSON file'))
        .option('json', JSON_OPTION)
        .example('$0 inspect feeder net.json', 'Check a network before a study'),
    async (args) => {
      const { inspectFeeder } = await import('./feeder.ts');
      inspectFeeder(args.file, args.json);
    },
  );
}

function pricesCommand(y: Argv): Argv {
  return y.command(
    'prices <file>',
    'Show the format, unit, time zone, periods and gaps of a price file',
    (options) =>
      withPriceReadOptions(withDetailGroups(options, { 'File format': PRICE_FORMAT_FLAGS }))
        .alias('price-time-zone', 'time-zone')
        .alias('price-time-format', 'time-format')
        .positional('file', requiredString('CSV, workbook or XML file'))
        .option('json', JSON_OPTION)
        .example('$0 inspect prices prices.csv --zone NORD', 'Select one zone of a multi-zone file'),
    async (args) => {
      const { inspectPrices } = await import('./prices.ts');
      await inspectPrices(args.file, priceReadOptions(args), args.json);
    },
  );
}

function profileCommand(y: Argv): Argv {
  return y.command(
    'profile <file>',
    'Show how a meter export is read: its columns, meters, energy and gaps',
    (options) =>
      withProfileReadOptions(withDetailGroups(options, { 'File format': METER_FORMAT_FLAGS }))
        .positional('file', requiredString('CSV, workbook or XML file'))
        .option('time-zone', { type: 'string', describe: 'IANA zone of timestamps without an offset' })
        .option('meter', { type: 'string', describe: 'Meter to read (default: all)' })
        .option('direction', DIRECTION_OPTION)
        .option('community', { type: 'string', describe: 'Community file whose time zone and choices apply' })
        .option('json', JSON_OPTION)
        .example('$0 inspect profile meter.csv --time-zone Europe/Rome', 'Check a download before a study'),
    async (args) => {
      const { inspectProfile } = await import('./profile.ts');
      await inspectProfile({ file: args.file, meter: args.meter, ...profileReadOptions(args) }, args);
    },
  );
}

function telemetryCommand(y: Argv): Argv {
  return y.command(
    'telemetry <file>',
    'Show the energy computed from captured MQTT messages',
    (options) =>
      options
        .positional('file', requiredString('Capture file with one JSON message per line'))
        .option('payload', {
          type: 'string',
          choices: PAYLOAD_MAPS,
          default: 'wattmesh',
          describe: 'Device payload format',
        })
        .option('device', {
          type: 'string',
          describe: 'Device name in the topics; for wattmesh, the meter id',
        })
        .option('time-zone', { type: 'string', describe: 'IANA zone of timestamps without an offset' })
        .option('mapping', { type: 'string', describe: 'JSON file with a mapping, as in node.json' })
        .option('max-power-w', {
          type: 'number',
          describe: 'Maximum plausible power in W; faster register increases are faults',
        })
        .option('inputs', { type: 'string', describe: 'Inputs that measure the connection, such as 0,1,2' })
        .option('net-phases', {
          type: 'boolean',
          describe:
            'Let import on one phase cancel export on another (default: if the device counts per phase)',
        })
        .option('json', JSON_OPTION)
        .example(
          '$0 inspect telemetry plug.jsonl --payload tasmota --device plug',
          'Inspect a Tasmota capture',
        ),
    async (args) => {
      const { inspectTelemetry } = await import('./telemetry.ts');
      await inspectTelemetry(args.file, args, args.json);
    },
  );
}

export const inspectCommand = declareGroup('inspect', 'Show how an input file is parsed (offline)', [
  feederCommand,
  pricesCommand,
  profileCommand,
  telemetryCommand,
]);
