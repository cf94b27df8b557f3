/** `wattmesh member`. */

import type { Argv } from 'yargs';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { withCurrency } from '../../../outputs/reports/format.ts';
import { fieldLines } from '../../../outputs/reports/terminal/table.ts';
import { printPending } from '../../advance-hint.ts';
import { findApplicant, registerApplicant } from '../../applicant.ts';
import { declareGroup } from '../../command-tree.ts';
import { connectToNode, nodeLocale } from '../../connect.ts';
import {
  dataDirOption,
  JSON_OPTION,
  type NodeOptions,
  requiredString,
  switchOption,
  waitOption,
  withFolderOptions,
  withNodeOptions,
  withSigningOptions,
} from '../../options.ts';
import { printNote, printResult, printWarning } from '../../output.ts';
import { defaultDataDir } from '../../paths.ts';
import { warningLines } from '../../warning-lines.ts';
import { leaveCommand, updateCommand } from './changes.ts';
import { listCommand } from './list.ts';
import { openMeterCommand, registersText, replaceMeterCommand } from './meter.ts';

async function register(args: NodeOptions & { requestId: string | undefined; wait: boolean }) {
  const { requestId } = args;
  const applied = await registerApplicant(args, requestId, args.wait);
  if (applied !== null) return applied;

  const target = await connectToNode(args);
  const submit = () => target.client.call('member_register', { requestId });
  if (!args.wait) return submit();

  const { awaitRegistration, submitInSync } = await import('../../await-effect.ts');
  const sent = await submitInSync(submit);
  await awaitRegistration(target, sent.id);
  return sent;
}

function registerCommand(y: Argv): Argv {
  return y.command(
    'register',
    'Apply for community membership',
    (options) =>
      withSigningOptions(options)
        .option('wait', waitOption('the registration is in a block, so that it can be admitted'))
        .example(
          '$0 member register --data-dir ./home',
          'Register the household created by "wattmesh init --join"',
        ),
    async (args) => {
      const sent = await register(args);
      printResult(args.json, sent, () => [
        `registration ${sent.registration}: ${args.wait ? 'registered' : 'submitted'}`,
        `The regulator approves it with: wattmesh regulator admit ${sent.registration}`,
        'Check progress: wattmesh member status',
      ]);

      if ('keyWarning' in sent && sent.keyWarning !== undefined) {
        printWarning(
          'this home is already a member, and admitting this registration would make it a second one',
        );
        for (const line of warningLines({ warnings: [sent.keyWarning] })) printNote(line);
      }
    },
  );
}

/** Explanation of each status, with the next command if there is one. */
const MEANING = {
  unknown: 'this node is not registered; run: wattmesh member register',
  submitted: 'registration is awaiting inclusion in a block',
  registered: 'registration is awaiting regulator approval',
  admitted: 'this node was admitted',
} as const;

type Status = Omit<Result<'member_status'>, 'asOf'>;

function explainStatus({ status, memberStatus, keyWarning }: Status): string {
  if (memberStatus === 'left') return 'the membership has since ended';
  return status === 'unknown' && keyWarning !== undefined ? "this node's key was replaced" : MEANING[status];
}

function termFields({ terms, meter, leaveStep }: Status, currency: string): [string, string][] {
  if (terms === undefined) return [];
  const fields: [string, string][] = [
    ['home', `connection ${terms.connectionW} W, PV ${terms.pvWp} Wp, battery ${terms.batteryWh} Wh`],
    ['credit limit', withCurrency(terms.creditLimitNanoEur, currency)],
  ];
  if (meter?.closing) fields.push(['old meter closed', registersText(meter.closing)]);
  if (meter) {
    const note = meter.isApplied ? '' : ' (not applied: waiting for readings that fit these figures)';
    fields.push(['meter opened', registersText(meter.opening) + note]);
  }
  if (typeof leaveStep === 'number') fields.push(['leaves', `not billed from step ${leaveStep}`]);
  return fields;
}

/** An applicant has no node to ask, and no terms yet. */
async function readStatus(args: NodeOptions): Promise<{ status: Status; terms: [string, string][] }> {
  const applicant = await findApplicant(args);
  if (applicant !== null) return { status: await applicant.status(), terms: [] };

  const { client } = await connectToNode(args);
  const [status, { currency }] = await Promise.all([client.call('member_status'), nodeLocale(client)]);
  return { status, terms: termFields(status, currency) };
}

function statusCommand(y: Argv): Argv {
  return y.command(
    'status',
    'Show membership status',
    (options) =>
      withNodeOptions(options)
        .example('$0 member status', 'Prints unknown, submitted, registered or admitted')
        .example('$0 member status --json', 'Print JSON'),
    async (args) => {
      const { status, terms } = await readStatus(args);
      const until = status.memberStatus === 'suspended' ? ` until step ${status.suspendedUntilStep}` : '';
      printResult(args.json, status, () => [
        ...fieldLines([
          ['status', `${status.status}: ${explainStatus(status)}`],
          [
            'member',
            status.member === null
              ? null
              : `${status.member} (${status.memberStatus ?? 'not started'}${until})`,
          ],
          ...terms,
          ['key', status.key],
          ['registration', status.registration],
          ['next step', status.nextStep],
        ]),
        ...warningLines({ warnings: status.keyWarning && [status.keyWarning] }),
      ]);
    },
  );
}

function termsCommand(y: Argv): Argv {
  return y.command(
    'terms',
    'Show the prices and fees that a members-only community stated to this applicant',
    (options) =>
      withFolderOptions(options).example(
        '$0 member terms --data-dir ./home',
        'Members see the current ones with "regulator policy"',
      ),
    async (args) => (await import('./terms.ts')).printTerms(args.dataDir ?? defaultDataDir(), args.json),
  );
}

function phoneCommand(y: Argv): Argv {
  return y.command(
    'phone',
    'Open the page "My home" to phones in the home network, and print a new password for it',
    (options) =>
      options
        .option('data-dir', dataDirOption())
        .option('port', { type: 'number', describe: 'TCP port (default: the present one, or 8646)' })
        .option('off', switchOption('Turn it off and delete the password'))
        .option('json', JSON_OPTION)
        .example('$0 member phone --data-dir ./home', 'Then restart the node'),
    async (args) => (await import('./phone.ts')).setUpPhone(args.dataDir ?? defaultDataDir(), args),
  );
}

function appealCommand(y: Argv): Argv {
  return y.command(
    'appeal <action>',
    'Appeal a regulator action on-chain; postpones a pending expulsion once',
    (options) =>
      withSigningOptions(options)
        .positional('action', requiredString('Action ID from "wattmesh regulator actions"'))
        .option('evidence', requiredString('Hash of the transaction or block supporting the appeal'))
        .example('$0 member appeal 5e7d... --evidence 00a1...', 'Both values are 64 hex digits'),
    async (args) => {
      const { client } = await connectToNode(args);
      const sent = await client.call('member_appeal', {
        action: args.action,
        evidence: args.evidence,
        requestId: args.requestId,
      });
      await printPending(
        { client, json: args.json },
        sent,
        [`appeal by ${sent.member}: submitted`],
        ['List pending actions: wattmesh regulator actions'],
      );
    },
  );
}

function reportCommand(y: Argv): Argv {
  return y.command(
    'report <miner>',
    'Submit the evidence that a miner signed two blocks on one parent',
    (options) =>
      withSigningOptions(options)
        .positional('miner', requiredString('The miner that the warning MINER_SIGNED_TWICE names'))
        .example('$0 member report p-0002', 'Put the two signed headers on the chain'),
    async (args) => {
      const { client } = await connectToNode(args);
      const sent = await client.call('member_report', { miner: args.miner, requestId: args.requestId });
      await printPending(
        { client, json: args.json },
        sent,
        [`evidence against ${sent.miner} at height ${sent.height}: submitted as ${sent.id}`],
        ['List recorded offences: wattmesh regulator actions'],
      );
    },
  );
}

export const memberCommand = declareGroup('member', 'List members, and manage membership and appeals', [
  registerCommand,
  statusCommand,
  termsCommand,
  phoneCommand,
  openMeterCommand,
  replaceMeterCommand,
  updateCommand,
  leaveCommand,
  appealCommand,
  reportCommand,
  listCommand,
]);
