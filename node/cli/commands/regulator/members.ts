/** `wattmesh regulator register-home|update-member|end-membership|final-reading`. */
import type { Argv } from 'yargs';
import { usageError } from '../../../platform/util/usage-error.ts';
import { printPending } from '../../advance-hint.ts';
import { connectToNode } from '../../connect.ts';
import { requiredString, withSigningOptions } from '../../options.ts';
import { printResult, printWarning } from '../../output.ts';
import { moneyOption } from '../../quantity-options.ts';
import { withAssetOptions, withDepartureOptions } from '../member/changes.ts';
import { withRegisterOptions } from '../member/meter.ts';
import { findRepeat } from './repeats.ts';
import { MEMBER, printDecree, propose, withDecreeOptions } from './transactions.ts';

function registerHomeCommand(y: Argv): Argv {
  return y.command(
    'register-home <name>',
    "Register a home that runs no node and is billed from the grid operator's files",
    (options) =>
      withSigningOptions(options)
        .positional('name', requiredString('Its name in the community file'))
        .option('community', requiredString('Community file'))
        .example(
          '$0 regulator register-home Bakery --community community.json',
          'Then admit the registration',
        ),
    async (args) => {
      const { readCommunityFile } = await import('../../../inputs/community/file/read.ts');
      const { founderHome, requireMember } = await import('../../../daemon/setup/founding/request.ts');
      const { listModelWarnings } = await import('../../../inputs/community/file/member-rows.ts');
      const { file, rowNotes } = readCommunityFile(args.community);
      const index = requireMember(file, args.community, args.name);
      for (const warning of listModelWarnings(rowNotes?.slice(index, index + 1))) printWarning(warning);

      const { client } = await connectToNode(args);
      const home = founderHome(file, index, (await client.call('node_info')).protocolVersion);
      const sent = await client.call('regulator_registerHome', { home, requestId: args.requestId });
      await printPending(
        { client, json: args.json },
        sent,
        [`registration ${sent.registration}: submitted`],
        [
          `Once it is in a block, approve it with: wattmesh regulator admit ${sent.registration}`,
          'Then add its member id and name to register.csv.',
        ],
      );
    },
  );
}

function updateMemberCommand(y: Argv): Argv {
  return y.command(
    'update-member <member>',
    "Change a member's credit limit, connection, assets or meter key",
    (options) =>
      withAssetOptions(withDecreeOptions(options))
        .positional('member', MEMBER)
        .option('credit-limit', moneyOption('credit-limit', 'Debt up to which the member may place orders'))
        .option('connection-w', { type: 'number', describe: 'Grid connection capacity in W' })
        .option('meter-key', {
          type: 'string',
          describe: "Public key with which the member's node signs readings",
        })
        .example('$0 regulator update-member p-0003 --credit-limit 350', 'Omitted values are unchanged'),
    ({ member, creditLimit, connectionW, pvWp, batteryWh, meterKey, ...args }) => {
      const change = { creditLimitNanoEur: creditLimit, connectionW, pvWp, batteryWh, meterKey };
      if (Object.values(change).every((value) => value === undefined)) {
        throw usageError('no change specified', 'see: wattmesh regulator update-member --help');
      }
      return propose(args, { kind: 'updateMember', member, ...change });
    },
  );
}

function endMembershipCommand(y: Argv): Argv {
  return y.command(
    'end-membership <member>',
    'Schedule the departure of a member that cannot do so itself',
    (options) =>
      withDepartureOptions(withDecreeOptions(options))
        .positional('member', MEMBER)
        .example(
          '$0 regulator end-membership p-0003 --from-date 2027-04-01',
          '31 March is the last billed day',
        ),
    ({ member, fromDate, fromStep, cancel, ...args }) =>
      propose(args, { kind: 'endMembership', member, fromDate, fromStep, cancel }),
  );
}

function finalReadingCommand(y: Argv): Argv {
  return y.command(
    'final-reading <member>',
    'Book the final reading of a departed member whose node did not send it',
    (options) =>
      withRegisterOptions(withDecreeOptions(options))
        .positional('member', MEMBER)
        .example(
          '$0 regulator final-reading p-0003 --import-kwh 5120.4 --export-kwh 0',
          'Replaces the substituted steps by a correction',
        ),
    async ({ importKwh: importWh, exportKwh: exportWh, ...args }) => {
      const { client } = await connectToNode(args);
      const { answer, inputHash } = await findRepeat(client, args.requestId, {
        values: ['final-reading', args.member, importWh, exportWh],
        paths: [args.after],
      });
      if (answer !== null) return printDecree(client, args, answer);

      const priced = await client.call('regulator_priceFinalReading', {
        member: args.member,
        closing: { importWh, exportWh },
      });
      const { member, amountNanoEur, asOf: _, ...period } = priced;
      if (amountNanoEur === '0')
        return printResult(args.json, priced, () => [`the bill of ${member} needs no correction`]);
      const entry = {
        kind: amountNanoEur.startsWith('-') ? 'correction-debit' : 'correction-credit',
        account: member,
        amountNanoEur: amountNanoEur.replace('-', ''),
        reference: `final reading ${member}`,
        ...period,
      } as const;
      return propose({ ...args, inputHash }, { kind: 'post', entries: [entry] });
    },
  );
}

export const memberCommands = [
  registerHomeCommand,
  updateMemberCommand,
  endMembershipCommand,
  finalReadingCommand,
];
