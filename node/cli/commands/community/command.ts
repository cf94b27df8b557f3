/** `wattmesh community init`, `plan` and `kpis`. */

import type { Argv } from 'yargs';
import { declareGroup } from '../../command-tree.ts';
import { connectToNode } from '../../connect.ts';
import { noteCoveredSteps } from '../../covered-steps.ts';
import { LANGUAGE_OPTION } from '../../language-option.ts';
import { METER_FORMAT_FLAGS, withDetailGroups } from '../../option-groups.ts';
import { JSON_OPTION, requiredString, switchOption, withNodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';
import { DIRECTION_OPTION, withProfileReadOptions } from '../../profile-options.ts';
import { INVOICE_OPTIONS, INVOICE_QUESTIONS } from './init-questions.ts';

function withInvoiceOptions<T>(y: Argv<T>) {
  for (const [option, [, describe]] of Object.entries(INVOICE_QUESTIONS))
    y.option(option, { type: 'string', requiresArg: true, describe });

  return y.option('members', {
    type: 'string',
    requiresArg: true,
    describe: 'Keep the members in this spreadsheet (.xlsx or .csv), which is drafted unless it exists',
  });
}

function initCommand(y: Argv): Argv {
  return y.command(
    'init',
    'Write a community file from meter exports or yearly bills (offline)',
    (options) =>
      withProfileReadOptions(
        withInvoiceOptions(
          withDetailGroups(options, { 'File format': METER_FORMAT_FLAGS, Invoices: INVOICE_OPTIONS }),
        )
          .option('from', { type: 'string', describe: 'Folder of meter exports' })
          .option('yearly-kwh', {
            type: 'string',
            requiresArg: true,
            describe: 'A home without a meter export, by its yearly bill: NAME=KWH or KWH; repeatable',
          })
          .option('location', {
            type: 'string',
            requiresArg: true,
            describe: 'LATITUDE,LONGITUDE in degrees',
          })
          .option('buy', {
            type: 'number',
            requiresArg: true,
            describe: "Supplier's price per kWh, with all charges and VAT",
          })
          .option('feed-in', { type: 'number', requiresArg: true, describe: 'Feed-in price per kWh' })
          .option('shared-charges', {
            type: 'number',
            requiresArg: true,
            describe: 'Network charges and levies per shared kWh, with VAT; 0 if none',
          })
          .option('time-zone', requiredString('IANA zone, such as Europe/Rome'))
          .option('direction', DIRECTION_OPTION)
          .option('export-meters', {
            type: 'string',
            array: true,
            describe: 'Of the meters whose files state no direction, those that feed in, or none',
          })
          .option('choose', {
            type: 'string',
            describe:
              "An option for some files, saved in the community file: 'mill-*.csv:stamp=end'; repeatable",
          })
          .option('currency', { type: 'string', default: 'EUR', describe: 'ISO 4217 code' })
          .option('out', { type: 'string', default: 'community.json5', describe: 'File to write' })
          .option('force', switchOption('Replace an existing file'))
          .option('json', JSON_OPTION),
      )
        .example('$0 community init --from docs/examples/meters --time-zone Europe/Rome', 'Use the example')
        .example(
          '$0 community init --yearly-kwh A=2400 --yearly-kwh B=4100 --time-zone Europe/Berlin --location 53.55,9.99',
          'Start from yearly bills',
        ),
    async (args) => (await import('./init.ts')).initWithQuestions(args),
  );
}

function planCommand(y: Argv): Argv {
  return y.command(
    'plan <file>',
    'Compute what sharing saves, and what the variants of a community file bring (offline)',
    (options) =>
      options
        .positional('file', requiredString('Community file (see docs/guides/planning.md)'))
        .option('out', {
          type: 'string',
          demandOption: true,
          requiresArg: true,
          describe: 'Output directory for report.html, plan.json and the CSV files',
        })
        .option('sweep', {
          type: 'string',
          requiresArg: true,
          describe:
            'Sizes to add and chart: pv=FROM:TO:STEP (kWp), battery=FROM:TO:STEP (kWh), and optionally member, pvCost, batteryCost, pvYears, batteryYears, pvUpkeep, batteryUpkeep, kwhPerKwp',
        })
        .option('language', LANGUAGE_OPTION)
        .option('json', JSON_OPTION)
        .example(
          '$0 community plan docs/examples/street.json5 --out plan',
          'Compare the variants of the example',
        )
        .example(
          '$0 community plan c.json5 --out plan --sweep pv=0:40:10,battery=0:60:20,pvCost=1200,batteryCost=500',
          'Find the best size of a shared plant and battery',
        ),
    async (args) => (await import('./plan.ts')).printPlan(args),
  );
}

function kpisCommand(y: Argv): Argv {
  return y.command(
    'kpis',
    'Show savings and energy, financial and block metrics',
    (options) =>
      withNodeOptions(options)
        .option('from-step', { type: 'number', describe: 'First step (default: 0)' })
        .option('to-step', { type: 'number', describe: 'Last step (default: last settled)' })
        .example('$0 community kpis', 'Cover all steps so far')
        .example('$0 community kpis --from-step 0 --to-step 5 --json', 'Cover six steps, as JSON'),
    async (args) => {
      const { client } = await connectToNode(args);
      const kpis = await client.call('community_getKpis', { fromStep: args.fromStep, toStep: args.toStep });
      const { describeKpis } = await import('./kpis.ts');
      const lines = args.json ? [] : await describeKpis(client, kpis);
      printResult(args.json, kpis, () => lines);
      noteCoveredSteps(args, { fromStep: kpis.fromStep, toStep: kpis.fromStep + kpis.settledSteps - 1 });
    },
  );
}

export const communityCommand = declareGroup(
  'community',
  'Create a community file, plan with it, or show community metrics',
  [initCommand, planCommand, kpisCommand],
);
