/** `wattmesh inspect`: shows how an input file is read, without a node. */
import type { Argv } from 'yargs';
import { priceReadOptions, withPriceReadOptions } from '../price-options.ts';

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
      const { inspectPrices } = await import('../inspect-prices.ts');
      await inspectPrices(args.file, priceReadOptions(args), args.json);
    },
  );
}

export function inspectCommand(y: Argv): Argv {
  return y.command('inspect', 'shows how an input file is read; needs no node', (group) =>
    pricesCommand(group).demandCommand(1, 'name a command').strict(),
  );
}
