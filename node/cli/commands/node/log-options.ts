/** The options of `wattmesh logs` and `wattmesh testnet logs`. */
import type { Argv } from 'yargs';
import { LOG_LEVELS, type LogLevel } from '../../../../testnet/launcher/log-lines.ts';
import { switchOption } from '../../options.ts';

export function withLogOptions<T>(y: Argv<T>, level: LogLevel = 'trace') {
  return y
    .option('level', { choices: LOG_LEVELS, default: level, describe: 'Minimum log level' })
    .option('grep', { type: 'string', describe: 'Filter lines by regular expression' })
    .option('tail', { type: 'number', default: 100, describe: 'Number of existing lines (-1: all)' })
    .option('follow', { alias: 'f', type: 'boolean', default: false, describe: 'Follow new log output' })
    .option('json', switchOption('Print one JSON object per line'));
}
