/** `wattmesh regulator`; decree commands are in sibling files. */

import type { Argv } from 'yargs';
import { ACTION_KINDS } from '../../../chain/protocol/action-kinds.ts';
import { currencyOf, DEFAULT_LOCALE } from '../../../chain/protocol/locale.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { moneyText } from '../../../outputs/reports/format.ts';
import { fieldLines, listLines } from '../../../outputs/reports/terminal/table.ts';
import { calendarText } from '../../../platform/time/local-time.ts';
import { declareGroup } from '../../command-tree.ts';
import { connectToNode, nodeLocale } from '../../connect.ts';
import { LIMIT_OPTION, requiredString, withNodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';
import { authorityCommands } from './authorities.ts';
import { incentiveCommands } from './incentives.ts';
import { memberCommands } from './members.ts';
import { tariffCommands } from './tariff.ts';
import { decreeCommands } from './transactions.ts';

function untilText({ kind, untilStep }: Result<'regulator_listActions'>['items'][number]): string {
  if (kind === 'upgrade' || kind === 'upgrade-in-force') return `protocol ${untilStep}`;
  return untilStep === 0 ? '-' : String(untilStep);
}

function policyCommand(y: Argv): Argv {
  return y.command(
    'policy',
    'Show the current policy, pending changes and required signers',
    (options) =>
      withNodeOptions(options)
        .example('$0 regulator policy', 'Print as text')
        .example('$0 regulator policy --json', 'Show the field names used by "set-policy --file"'),
    async (args) => {
      const policy = await (await connectToNode(args)).client.call('regulator_getPolicy');
      const { policyTextFields } = await import('../../../daemon/rpc/policy-text.ts');
      const { latestPerStep } = await import('../../../daemon/roles/policy/schedule.ts');
      const heading = ({ fromStep, fromMs, policy: { tariff } }: (typeof policy.pending)[number]) =>
        fromMs === undefined
          ? `from step ${fromStep}:`
          : `from step ${fromStep}, ${calendarText(fromMs, (tariff.local ?? DEFAULT_LOCALE).timeZone)}:`;
      printResult(args.json, policy, () => [
        ...fieldLines([
          ...policyTextFields(policy),
          ...(policy.nodePolicy
            ? [['node policy', `${policy.nodePolicy}, while the objective is none`] as const]
            : []),
          ['fund', `${moneyText(policy.fundNanoEur)} ${currencyOf(policy.tariff.local)}`],
          ['signatures', `${policy.regulatorThreshold} of ${policy.regulators.length} regulators`],
          ['next step', policy.nextStep],
          ['time lock', `${policy.timeLockSteps} steps`],
        ]),
        ...latestPerStep(policy.pending).flatMap((next) => [
          heading(next),
          ...fieldLines(policyTextFields(next.policy)).map((line) => `  ${line}`),
        ]),
      ]);
    },
  );
}

function registrationsCommand(y: Argv): Argv {
  return y.command(
    'registrations',
    'List pending registrations',
    (options) =>
      withNodeOptions(options).example(
        '$0 regulator registrations',
        'Then: wattmesh regulator admit REGISTRATION',
      ),
    async (args) => {
      const { client } = await connectToNode(args);
      const list = await client.call('regulator_listRegistrations');
      const { currency } = await nodeLocale(client);
      printResult(args.json, list, () =>
        listLines(
          [
            'REGISTRATION',
            '>ZONE',
            '>CONNECTION W',
            '>PV Wp',
            '>BATTERY Wh',
            'HEATING',
            '>RESIDENTS',
            '>UNTIL STEP',
            `>CREDIT LIMIT ${currency}`,
          ],
          list.items.map((household) => [
            household.id,
            String(household.neighbourhood),
            String(household.connectionW),
            String(household.pvWp),
            String(household.batteryWh),
            household.heating,
            String(household.residents),
            String(household.untilStep),
            moneyText(household.creditLimitNanoEur),
          ]),
          'no registrations are waiting for admission',
        ),
      );
    },
  );
}

function actionsCommand(y: Argv): Argv {
  return y.command(
    'actions',
    'List past and pending regulator and policy actions, newest first',
    (options) =>
      withNodeOptions(options)
        .option('member', { type: 'string', describe: 'Filter by member, such as p-0003' })
        .option('kind', { choices: ACTION_KINDS, describe: 'Filter by kind' })
        .option('limit', LIMIT_OPTION)
        .option('cursor', { type: 'string', describe: 'Pagination cursor (nextCursor of the previous page)' })
        .example('$0 regulator actions --member p-0012', 'List the actions affecting one member')
        .example('$0 regulator actions --kind suspend --json', 'Print JSON'),
    async (args) => {
      const { client } = await connectToNode(args);
      const { limit, member, kind, cursor } = args;
      const page = await client.call('regulator_listActions', { limit, member, kind, cursor });
      printResult(args.json, page, () => [
        ...page.pending.map(
          ({ kind, member, fromStep, action }) =>
            `scheduled for step ${fromStep}: ${kind}${member === null ? '' : ` of ${member}`}${action === null ? '' : ` (${action})`}`,
        ),
        ...listLines(
          ['ACTION', 'KIND', 'MEMBER', '>FROM', '>UNTIL', '>BLOCK', '>AMOUNT', ''],
          page.items.map((row) => [
            row.action ?? '-',
            row.kind,
            row.member ?? '-',
            String(row.posting && row.untilStep === 0 ? row.posting.bookedStep : row.fromStep),
            untilText(row),
            String(row.blockHeight),
            row.posting === undefined ? '-' : moneyText(row.posting.amountNanoEur),
            row.final ? 'final' : '',
          ]),
          'no actions of the regulator were found',
        ),
        ...(page.nextCursor === null ? [] : [`more: --cursor ${page.nextCursor}`]),
      ]);
    },
  );
}

function simulatePolicyCommand(y: Argv): Argv {
  return y.command(
    'simulate-policy',
    'Replay on-chain orders, negotiated trades and readings under another policy and show the difference',
    (options) =>
      withNodeOptions(options)
        .option('policy', requiredString('Objective name, or a JSON file as for "set-policy --file"'))
        .option('from', { type: 'number', default: 0, describe: 'First step under the simulated policy' })
        .option('to', { type: 'number', describe: 'Last step to include (default: last settled)' })
        .example('$0 regulator simulate-policy --policy none', 'Measure the effect of the current policy')
        .example(
          '$0 regulator simulate-policy --policy tariff.json --from 96 --to 191 --json',
          'Simulate a tariff for one day',
        ),
    async (args) => (await import('./policy-simulation.ts')).simulatePolicy(args),
  );
}

export const regulatorCommand = declareGroup('regulator', 'Manage community membership and policy', [
  policyCommand,
  registrationsCommand,
  actionsCommand,
  simulatePolicyCommand,
  ...decreeCommands,
  ...memberCommands,
  ...authorityCommands,
  ...tariffCommands,
  ...incentiveCommands,
]);
