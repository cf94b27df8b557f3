/** `wattmesh regulator announce|incentives`. */

import type { Argv } from 'yargs';
import { explainLevies } from '../../../daemon/rpc/levy-text.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { formatLocalTime } from '../../../platform/time/local-time.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { connectToNode } from '../../connect.ts';
import { withNodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';
import { findRepeat } from './repeats.ts';
import { printDecree, propose, withDecreeOptions } from './transactions.ts';

type Listed = Result<'regulator_listIncentives'>;

/** YYYY-MM-DD HH:MM. */
const localText = (utcMs: number, timeZone: string): string => formatLocalTime(utcMs, timeZone);

function rateOption(name: string, describe: string) {
  const coerce = (given: unknown): number => {
    if (/^\d{1,3}(\.\d{1,6})?$/.test(String(given))) return Math.round(Number(given) * 1e6);
    throw usageError(`--${name} ${given} is not an amount per kWh`, `write it once, such as --${name} 0.20`);
  };
  return { type: 'string', requiresArg: true, describe, coerce } as const;
}

/** Tests a local hour; the range may cross midnight. */
function hourFilter(hours: string): (hour: number) => boolean {
  const [from, until] = /^(\d\d?)-(\d\d?)$/.exec(hours)?.slice(1).map(Number) ?? [];
  if (from === undefined || until === undefined || from > 23 || until > 24 || from === until) {
    throw usageError(`--hours ${hours} is not a range of whole hours`, 'write it as 18-22, 22-6 or 0-24');
  }
  return (hour) => (from < until ? hour >= from && hour < until : hour >= from || hour < until);
}

interface Selection {
  hours?: string | undefined;
  date?: string | undefined;
  fromStep?: number | undefined;
  untilStep?: number | undefined;
}

/** Explicit steps are left for the node to check; hours select among those that can be announced. */
export function selectSteps(
  given: Selection,
  { announceable, timeZone }: Pick<Listed, 'announceable' | 'timeZone'>,
): number[] {
  if (announceable === null) {
    throw usageError('announced incentives need protocol 7', 'upgrade the chain: wattmesh upgrade schedule');
  }
  const range = (first: number, end: number) => Array.from({ length: end - first }, (_, i) => first + i);
  const { fromStep, untilStep, fromMs, stepMs } = announceable;
  const timeOf = (step: number) => localText(fromMs + (step - fromStep) * stepMs, timeZone);
  const remedy = `choose from steps ${fromStep} to ${untilStep - 1}, ${timeOf(fromStep)} to ${timeOf(untilStep)} ${timeZone}`;
  if (given.fromStep !== undefined) {
    const end = given.untilStep ?? given.fromStep + 1;
    const isRange = Number.isInteger(given.fromStep) && Number.isInteger(end) && end > given.fromStep;
    if (isRange && end - given.fromStep <= untilStep - fromStep) return range(given.fromStep, end);
    throw usageError('--from-step and --until-step must span one step to two days', remedy);
  }
  if (given.hours === undefined) throw usageError('no steps are named', 'add --hours 18-22, or --from-step');
  const isWanted = hourFilter(given.hours);
  const steps = range(fromStep, untilStep).filter((step) => {
    const [date, time] = timeOf(step).split(' ');
    return (given.date ?? date) === date && isWanted(Number(time!.slice(0, 2)));
  });
  if (steps.length > 0) return steps;
  throw usageError('no step of that time can be announced', remedy);
}

function announceCommand(y: Argv): Argv {
  return y.command(
    'announce',
    'Announce levies and a reward per kWh for steps up to two days ahead; replaces their earlier rates',
    (options) =>
      withDecreeOptions(options)
        .option('hours', {
          type: 'string',
          describe: 'Local hours, such as 18-22, in the two days that can be announced',
        })
        .option('date', { type: 'string', implies: 'hours', describe: 'Only this local date, YYYY-MM-DD' })
        .option('from-step', { type: 'number', conflicts: 'hours', describe: 'First step' })
        .option('until-step', {
          type: 'number',
          implies: 'from-step',
          describe: 'End, exclusive (default: one step)',
        })
        .option('import-levy', rateOption('import-levy', 'Per kWh imported and not shared'))
        .option(
          'export-levy',
          rateOption('export-levy', 'Per kWh exported and not shared; capped at the feed-in price'),
        )
        .option('shared-reward', rateOption('shared-reward', 'Per kWh shared, to both sides; capped'))
        .example(
          '$0 regulator announce --hours 18-22 --import-levy 0.20',
          'Make the next two evenings dearer',
        )
        .example('$0 regulator announce --from-step 42 --import-levy 0', 'Withdraw the rates of one step'),
    async (args) => {
      const { importLevy, exportLevy, sharedReward } = args;
      if ((importLevy ?? exportLevy ?? sharedReward) === undefined) {
        throw usageError(
          'no rate is given',
          'add --import-levy, --export-levy or --shared-reward; 0 withdraws',
        );
      }
      const { client } = await connectToNode(args);
      const { hours, date, fromStep, untilStep } = args;
      const { answer, inputHash } = await findRepeat(client, args.requestId, {
        values: ['announce', hours, date, fromStep, untilStep, importLevy, exportLevy, sharedReward],
        paths: [args.after],
      });
      if (answer !== null) return printDecree(client, args, answer);

      const entries = selectSteps(args, await client.call('regulator_listIncentives')).map((step) => ({
        step,
        importLevyMicroEurPerKwh: importLevy ?? 0,
        exportLevyMicroEurPerKwh: exportLevy ?? 0,
        sharedRewardMicroEurPerKwh: sharedReward ?? 0,
      }));
      await propose({ ...args, inputHash }, { kind: 'announce', entries });
    },
  );
}

const RATE_COLUMNS = [
  'importLevyMicroEurPerKwh',
  'exportLevyMicroEurPerKwh',
  'sharedRewardMicroEurPerKwh',
] as const;

function incentiveLines({ items, announceable, timeZone, currency }: Listed): string[] {
  if (announceable === null) return ['Announced incentives need protocol 7.'];
  const next = `Steps ${announceable.fromStep} to ${announceable.untilStep - 1} can be announced: wattmesh regulator announce`;
  if (items.length === 0) return ['No levies or rewards are announced.', next];
  const rows = items.map(({ step, startMs, isFixed, announced, expected }) => [
    String(step),
    localText(startMs, timeZone),
    ...RATE_COLUMNS.map((field) => {
      const rate = (expected[field] / 1e6).toFixed(4);
      return expected[field] < announced[field] ? `${rate} (capped)` : rate;
    }),
    isFixed ? 'fixed' : '',
  ]);
  const header = ['>STEP', 'START', '>IMPORT LEVY', '>EXPORT LEVY', '>SHARED REWARD', ''];
  const rules = explainLevies(items.map(({ expected }) => expected));
  return [...tableLines(header, rows), `Rates in ${currency}/kWh, times in ${timeZone}.`, ...rules, next];
}

function incentivesCommand(y: Argv): Argv {
  return y.command(
    'incentives',
    'List the announced levies and rewards of coming steps',
    (options) => withNodeOptions(options).example('$0 regulator incentives', 'Print as a table'),
    async (args) => {
      const listed = await (await connectToNode(args)).client.call('regulator_listIncentives');
      printResult(args.json, listed, () => incentiveLines(listed));
    },
  );
}

export const incentiveCommands = [incentivesCommand, announceCommand];
