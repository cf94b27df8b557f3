/** `wattmesh regulator set-tariff|extend-calendar`. */
import type { Argv } from 'yargs';
import { requiredString } from '../../options.ts';
import { printNote } from '../../output.ts';
import { propose, withDecreeOptions } from './transactions.ts';

function withStartOptions(y: Argv) {
  return withDecreeOptions(y)
    .option('from-date', { type: 'string', describe: 'Apply from local midnight of this date, YYYY-MM-DD' })
    .option('from-step', {
      type: 'number',
      describe: 'Effective step (default: earliest allowed by the time lock)',
    })
    .conflicts('from-date', 'from-step');
}

function setTariffCommand(y: Argv): Argv {
  return y.command(
    'set-tariff <file>',
    'Schedule a new tariff; it replaces all prices and holidays',
    (options) =>
      withStartOptions(options)
        .positional('file', requiredString('Community file, or its "tariff" object alone'))
        .example('$0 regulator set-tariff tariff.json --from-date 2027-04-01', 'Change prices on 1 April'),
    async ({ file, fromDate, fromStep, ...args }) => {
      const terms = (await import('./tariff-file.ts')).readTariffFile(file);
      await propose(args, {
        kind: 'tariff',
        ...terms,
        tariff: JSON.stringify(terms.tariff),
        fromDate,
        fromStep,
      });
      if (terms.tariff.incentive !== undefined) printNote('note: the incentive is not stored on the chain');
    },
  );
}

function extendCalendarCommand(y: Argv): Argv {
  return y.command(
    'extend-calendar',
    "Renew the chain's clock changes and holidays for ten years; prices are unchanged",
    (options) =>
      withStartOptions(options)
        .option('holidays', {
          type: 'string',
          describe: 'All holiday rules, separated by commas; required if the tariff has holidays',
        })
        .example('$0 regulator extend-calendar --holidays IT,10-04', 'Italian holidays and 4 October'),
    ({ holidays, fromDate, fromStep, ...args }) =>
      propose(args, { kind: 'calendar', holidays: holidays?.split(','), fromDate, fromStep }),
  );
}

export const tariffCommands = [setTariffCommand, extendCalendarCommand];
