/** `wattmesh prosumer decisions`: what a node's household decided, and why. */
import type { Argv } from 'yargs';
import { kwhText, priceText, timeText } from '../../../reports/format.ts';
import { tableLines } from '../../../reports/terminal/table.ts';
import type { Result } from '../../../rpc/schema/methods.ts';
import { withNodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';

type Decisions = Result<'prosumer_getDecisions'>;

function stepLines(steps: Decisions['steps']): string[] {
  const titles = [
    '>step',
    '>load',
    '>PV',
    '>battery',
    '>balance',
    'side',
    '>kWh',
    '>contracts',
    '>limit',
    'why',
  ];
  const rows = steps.map((decision) => [
    String(decision.step),
    kwhText(decision.loadWh),
    kwhText(decision.pvWh),
    kwhText(decision.storedAfterWh - decision.storedBeforeWh),
    kwhText(-decision.imbalanceWh),
    decision.side === 'none' ? '-' : decision.side,
    kwhText(decision.energyWh),
    kwhText(decision.contractedWh),
    decision.side === 'none' ? '-' : priceText(decision.limitMicroEurPerKwh),
    decision.battery === 'greedy' ? decision.reason : `${decision.reason}; battery ${decision.battery}`,
  ]);
  return tableLines(titles, rows);
}

function negotiationLines(negotiations: Decisions['negotiations']): string[] {
  const rows = negotiations.flatMap((decision) => [
    [
      String(decision.step),
      timeText(decision.atMs).slice(11, 19),
      decision.kind,
      decision.partner ?? '-',
      decision.energyWh === null ? '-' : kwhText(decision.energyWh),
      priceText(decision.priceMicroEurPerKwh),
      decision.reason,
    ],
    ...decision.others.map(({ member, reason }) => ['', '', '  not', member, '', '', reason]),
  ]);
  return tableLines(['>step', 'time', 'what', 'with', '>kWh', '>EUR/kWh', 'why'], rows);
}

function linesOf({ steps, negotiations, complete }: Decisions): string[] {
  if (steps.length + negotiations.length === 0)
    return ['Nothing was decided yet; a node forgets when it ends.'];
  return [
    'Steps: forecast, battery, what was to be traded (kWh, EUR/kWh)',
    ...stepLines(steps),
    '',
    'Negotiations',
    ...(negotiations.length === 0 ? ['  none'] : negotiationLines(negotiations)),
    ...(complete ? [] : ['', 'There are more: see --step and --limit.']),
  ];
}

export function decisionsCommand(y: Argv): Argv {
  return y.command(
    'decisions',
    "what a node's household decided: how much, at which price, with whom, and why",
    (options) =>
      withNodeOptions(options)
        .option('step', { type: 'number', describe: 'one step (default: the latest ones)' })
        .option('limit', { type: 'number', default: 50, describe: 'of each kind at most' })
        .example('$0 prosumer decisions --node n03', 'of a node of the testnet')
        .example('$0 prosumer decisions --data-dir ./home --step 7 --json', 'one step, as JSON'),
    async (args) => {
      const { findNode } = await import('../../target.ts');
      const { client } = await findNode(args);
      const { step, limit } = args;
      const wanted = step === undefined ? { limit } : { fromStep: step, untilStep: step + 1, limit: 500 };
      const result = await client.call('prosumer_getDecisions', wanted);
      printResult(args.json, result, () => linesOf(result));
    },
  );
}
