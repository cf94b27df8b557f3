/** `wattmesh member register|status|appeal`. */
import type { Argv } from 'yargs';
import { fieldLines } from '../../../reports/terminal/table.ts';
import { withNodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';

function registerCommand(y: Argv): Argv {
  return y.command(
    'register',
    "asks the community to take in the node's household",
    (options) =>
      withNodeOptions(options).example(
        '$0 member register --data-dir ./home',
        'the household that "wattmesh init --join" wrote there',
      ),
    async (args) => {
      const { findNode } = await import('../../target.ts');
      const sent = await (await findNode(args)).client.call('member_register');
      printResult(args.json, sent, () => [
        `registration ${sent.registration}: on its way into a block`,
        `The regulator admits it: wattmesh regulator admit ${sent.registration}`,
        'See where it stands: wattmesh member status',
      ]);
    },
  );
}

/** What a status means for who asks, and the next command. */
const MEANING = {
  unknown: 'the community does not know this node; register it: wattmesh member register',
  submitted: 'its registration waits for a block',
  registered: 'its registration waits for the regulator',
  admitted: 'it is a member',
} as const;

function statusCommand(y: Argv): Argv {
  return y.command(
    'status',
    'whether a node is a member, or on its way to be one',
    (options) =>
      withNodeOptions(options)
        .example('$0 member status', 'unknown, submitted, registered or admitted')
        .example('$0 member status --json', 'as JSON'),
    async (args) => {
      const { findNode } = await import('../../target.ts');
      const status = await (await findNode(args)).client.call('member_status');
      const until = status.memberStatus === 'suspended' ? ` until step ${status.suspendedUntilStep}` : '';
      printResult(args.json, status, () =>
        fieldLines([
          ['status', `${status.status}: ${MEANING[status.status]}`],
          ['member', status.member === null ? null : `${status.member} (${status.memberStatus}${until})`],
          ['key', status.key],
          ['registration', status.registration],
          ['next step', status.nextStep],
        ]),
      );
    },
  );
}

function appealCommand(y: Argv): Argv {
  return y.command(
    'appeal <action>',
    'objects to an act of the regulator, on the chain; puts off an expulsion that still waits, once',
    (options) =>
      withNodeOptions(options)
        .positional('action', {
          type: 'string',
          demandOption: true,
          describe: 'as "wattmesh regulator actions" names it',
        })
        .option('evidence', {
          type: 'string',
          demandOption: true,
          describe: 'hash of the transaction or block that speaks for the member',
        })
        .example('$0 member appeal 5e7d... --evidence 00a1...', 'both are 64 hex digits'),
    async (args) => {
      const { findNode } = await import('../../target.ts');
      const { client } = await findNode(args);
      const sent = await client.call('member_appeal', { action: args.action, evidence: args.evidence });
      printResult(args.json, sent, () => [
        `${sent.member} appeals: on its way into a block`,
        'See what waits: wattmesh regulator actions',
      ]);
    },
  );
}

export function memberCommand(y: Argv): Argv {
  return y.command('member', 'joining a community, and objecting', (group) =>
    appealCommand(statusCommand(registerCommand(group))).demandCommand(
      1,
      'name one of: register, status, appeal',
    ),
  );
}
