/** `wattmesh member update|leave`. */
import type { Argv } from 'yargs';
import { usageError } from '../../../platform/util/usage-error.ts';
import { printPending } from '../../advance-hint.ts';
import { connectToNode } from '../../connect.ts';
import { withSigningOptions } from '../../options.ts';

export function withAssetOptions<T>(y: Argv<T>) {
  return y
    .option('pv-wp', { type: 'number', describe: 'Peak PV power in Wp; 0: none' })
    .option('battery-wh', { type: 'number', describe: 'Battery capacity in Wh; 0: none' });
}

export function withDepartureOptions<T>(y: Argv<T>) {
  return y
    .option('from-date', {
      type: 'string',
      alias: 'from',
      describe: 'First local day that is not billed, YYYY-MM-DD',
    })
    .option('from-step', {
      type: 'number',
      describe: 'First step that is not billed (default: the earliest)',
    })
    .option('cancel', { type: 'boolean', describe: 'Withdraw the scheduled departure' });
}

export function updateCommand(y: Argv): Argv {
  return y.command(
    'update',
    'Change the registered PV or battery size',
    (options) =>
      withAssetOptions(withSigningOptions(options)).example(
        '$0 member update --battery-wh 10000',
        'The agent follows without a restart',
      ),
    async ({ pvWp, batteryWh, ...args }) => {
      if (pvWp === undefined && batteryWh === undefined)
        throw usageError('no change specified', 'give --pv-wp or --battery-wh');
      const { client } = await connectToNode(args);
      const sent = await client.call('member_update', {
        pvWp,
        batteryWh,
        requestId: args.requestId,
      });
      await printPending(
        { client, json: args.json },
        sent,
        [`update of ${sent.member}: submitted`],
        ['Check the result: wattmesh member status'],
      );
    },
  );
}

export function leaveCommand(y: Argv): Argv {
  return y.command(
    'leave',
    'End the membership; later steps are never billed',
    (options) =>
      withDepartureOptions(withSigningOptions(options)).example(
        '$0 member leave --from-date 2027-04-01',
        '31 March is the last billed day',
      ),
    async ({ fromDate, fromStep, cancel, ...args }) => {
      const { client } = await connectToNode(args);
      const sent = await client.call('member_leave', {
        fromDate,
        fromStep,
        cancel,
        requestId: args.requestId,
      });
      const pending = { client, json: args.json };
      if (sent.fromStep === null)
        return printPending(pending, sent, [`cancellation of the departure of ${sent.member}: submitted`]);

      const handover = `This member mines. The regulator hands its seat on with: wattmesh regulator miner replace ${sent.member} NEW`;
      await printPending(
        pending,
        sent,
        [`departure of ${sent.member} from step ${sent.fromStep}: submitted`],
        [
          `Keep the node and the meter running until step ${sent.fromStep - 1} is settled: its reading is the final one.`,
          ...(sent.isMiner ? [handover] : []),
        ],
      );
    },
  );
}
