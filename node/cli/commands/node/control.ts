/** `wattmesh stop`, `wattmesh logs` and `wattmesh log-level`. */
import type { Argv } from 'yargs';
import { LOG_THRESHOLDS } from '../../../platform/util/log-thresholds.ts';
import { connectToNode } from '../../connect.ts';
import { dataDirOption, withNodeOptions, withTestnetOptions } from '../../options.ts';
import { printResult } from '../../output.ts';
import { withLogOptions } from './log-options.ts';

export function stopCommand(y: Argv): Argv {
  return y.command(
    'stop',
    'Stop a node, and wait until its data directory is free',
    (options) =>
      withNodeOptions(options).example('$0 stop --data-dir ./node1', 'After: wattmesh start --detach'),
    async (args) => (await import('./stop.ts')).stop(args),
  );
}

export function logsCommand(y: Argv): Argv {
  return y.command(
    'logs',
    'Show the log of a running or stopped node',
    (options) =>
      withLogOptions(withTestnetOptions(options))
        .option('data-dir', dataDirOption())
        .option('node', { type: 'string', conflicts: 'data-dir', describe: 'Testnet node, such as n03' })
        .example('$0 logs --data-dir ./node1 --follow', 'Print new lines until interrupted')
        .example('$0 logs --level warn', 'Show only warnings and errors'),
    async (args) => (await import('./logs.ts')).printNodeLog(args),
  );
}

export function logLevelCommand(y: Argv): Argv {
  return y.command(
    'log-level [level]',
    "Show a running node's log level, or set it until the next start",
    (options) =>
      withNodeOptions(options)
        .positional('level', { choices: LOG_THRESHOLDS, describe: 'Least severe level to log' })
        .example('$0 log-level debug --data-dir ./node1', 'Also log each block and transaction from a peer'),
    async (args) => {
      const { client } = await connectToNode(args);
      const { name } = await client.call('node_info');
      const result = await client.call('node_logLevel', { level: args.level });

      const { level, configured } = result;
      const until = level === configured ? '' : ` until its next start; log.level is ${configured}`;
      printResult(args.json, result, () => [`${name} logs at level ${level}${until}`]);
    },
  );
}
