/** Command-line options shared by the commands that read meter exports. */
import type { Argv } from 'yargs';
import { spellFlag } from '../inputs/community/run-option-lists.ts';
import { CHANNELS } from '../inputs/meter-exports/series.ts';
import { type ProfileSource, profileSourceSchema } from '../inputs/meter-exports/source.ts';
import { PROFILE_UNITS } from '../inputs/meter-exports/units.ts';
import { usageError } from '../platform/util/usage-error.ts';

const COLUMN_KEYS = ['importColumn', 'exportColumn', 'loadColumn', 'pvColumn'] as const;
const READ_KEYS = [
  'column',
  'direction',
  ...COLUMN_KEYS,
  'receivedColumn',
  'suppliedColumn',
  'residualColumn',
  'surplusColumn',
  'checkTotals',
  'registerFactor',
  'registerDirection',
  'unit',
  'cumulative',
  'stamp',
  'importSign',
  'timeFormat',
  'dateOrder',
  'decimalMark',
  'sheet',
] as const;
export type ProfileReadOptions = Pick<ProfileSource, (typeof READ_KEYS)[number]>;

export const profileFlag = (key: string): string => `--${spellFlag(key)}`;

const REPEATABLE = [
  'export-meters',
  'exportMeters',
  'update',
  '_',
  '--',
  'files',
  'choose',
  'yearly-kwh',
  'yearlyKwh',
  ...COLUMN_KEYS.flatMap((key) => [key, profileFlag(key).slice(2)]),
];

const columnOption = (flow: string) =>
  ({ type: 'string', describe: `Column that holds ${flow}; repeat it to add several` }) as const;

export const DIRECTION_OPTION = {
  type: 'string',
  choices: CHANNELS,
  describe: 'Direction of the columns whose file states none',
} as const;

/** Adds the options that override what is detected in a meter export. */
export function withProfileReadOptions<T>(y: Argv<T>) {
  return y
    .option('column', { type: 'string', describe: 'Heading of the column to read' })
    .option('import-column', columnOption('energy from the grid'))
    .option('export-column', columnOption('energy to the grid'))
    .option('load-column', columnOption('consumption'))
    .option('pv-column', columnOption('generation'))
    .option('received-column', {
      type: 'string',
      describe: 'Column with the import that came from the community',
    })
    .option('supplied-column', { type: 'string', describe: 'Column with the export that the community took' })
    .option('residual-column', {
      type: 'string',
      describe: 'Column with the import that is left after sharing',
    })
    .option('surplus-column', {
      type: 'string',
      describe: 'Column with the export that is left after sharing',
    })
    .option('check-totals', {
      type: 'boolean',
      describe: '--no-check-totals accepts totals that do not add up',
    })
    .option('register-factor', { type: 'number', describe: 'Factor of a current transformer' })
    .option('register-direction', {
      type: 'string',
      choices: ['import', 'export'] as const,
      describe: 'What a register without a direction counts',
    })
    .option('unit', { type: 'string', choices: PROFILE_UNITS, describe: 'Unit of the values' })
    .option('cumulative', {
      type: 'boolean',
      describe: 'The values are register readings (default: detected)',
    })
    .option('stamp', {
      type: 'string',
      choices: ['start', 'end'] as const,
      describe: 'Which end of its interval a timestamp marks',
    })
    .option('import-sign', {
      type: 'string',
      choices: ['positive', 'negative'] as const,
      describe: 'Sign of energy from the grid in a column with negative values',
    })
    .option('time-format', { type: 'string', describe: 'Format of the times, such as "DD.MM.YYYY HH:mm"' })
    .option('date-order', {
      type: 'string',
      choices: ['dmy', 'mdy', 'ymd'] as const,
      describe: 'Field order of dates such as 01/02/2025',
    })
    .option('decimal-mark', {
      type: 'string',
      choices: ['point', 'comma'] as const,
      describe: 'Decimal mark of numbers such as 1,234',
    })
    .option('sheet', {
      type: 'string',
      describe: 'Name of the workbook sheet, or of a file in a zip archive',
    })
    .check(refuseRepeats)
    .check(({ 'register-factor': factor }) => {
      if (profileSourceSchema.shape.registerFactor.safeParse(factor).success) return true;
      throw usageError('--register-factor is not a factor', 'give a number above 0, such as 40');
    });
}

/** A yargs check: only files, columns to be added, choices and yearly bills may have several values. */
export function refuseRepeats(args: Record<string, unknown>): true {
  const repeated = Object.keys(args).find((key) => !REPEATABLE.includes(key) && Array.isArray(args[key]));
  if (repeated === undefined) return true;
  throw usageError(`${profileFlag(repeated)} is given more than once`, 'give it once');
}

/** The read options given on the command line; the others are absent. */
export const profileReadOptions = (args: ProfileReadOptions): ProfileReadOptions =>
  Object.fromEntries(READ_KEYS.filter((key) => args[key] !== undefined).map((key) => [key, args[key]]));
