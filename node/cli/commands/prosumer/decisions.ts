/** `wattmesh prosumer decisions`: the decisions of a node's household agent, with reasons. */
import type { Argv } from 'yargs';
import { formatTerm } from '../../../chain/protocol/display-terms.ts';
import { displayName, type HomeNames } from '../../../chain/protocol/home-names.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { kwhText, priceText, timeText } from '../../../outputs/reports/format.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { connectToNode, listHomeNames, nodeLocale } from '../../connect.ts';
import { noteFutureStep } from '../../covered-steps.ts';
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
    '>negotiated',
    '>limit',
    'reason',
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

function negotiationLines(
  negotiations: Decisions['negotiations'],
  currency: string,
  homes: HomeNames[],
): string[] {
  const rows = negotiations.flatMap((decision) => [
    [
      String(decision.step),
      timeText(decision.atMs).slice('YYYY-MM-DD '.length),
      formatTerm(decision.kind),
      displayName(homes, decision.partner ?? '-'),
      decision.energyWh === null ? '-' : kwhText(decision.energyWh),
      priceText(decision.priceMicroEurPerKwh),
      decision.reason,
    ],
    ...decision.others.map(({ member, reason }) => [
      '',
      '',
      '  not',
      displayName(homes, member),
      '',
      '',
      reason,
    ]),
  ]);
  return tableLines(
    ['>step', 'decided', 'action', 'counterparty', '>kWh', `>${currency}/kWh`, 'reason'],
    rows,
  );
}

function linesOf(
  { steps, negotiations, complete }: Decisions,
  currency: string,
  homes: HomeNames[],
): string[] {
  if (steps.length + negotiations.length === 0)
    return ['No decisions yet; the history is cleared when the node restarts.'];
  return [
    `Steps: forecast, battery and planned trades (kWh, ${currency}/kWh)`,
    ...stepLines(steps),
    '',
    `Negotiations (prices in reasons: micro${currency}/kWh)`,
    ...(negotiations.length === 0 ? ['  none'] : negotiationLines(negotiations, currency, homes)),
    ...(complete ? [] : ['', 'More results are available: use --step or --limit.']),
  ];
}

export function decisionsCommand(y: Argv): Argv {
  return y.command(
    'decisions',
    'Show trading decisions: quantity, price, counterparty and reason',
    (options) =>
      withNodeOptions(options)
        .option('step', { type: 'number', describe: 'Filter by step (default: latest steps)' })
        .option('limit', { type: 'number', default: 50, describe: 'Maximum entries of each kind' })
        .example('$0 prosumer decisions --node n03', 'Query a testnet node')
        .example('$0 prosumer decisions --data-dir ./home --step 7 --json', 'Show one step as JSON'),
    async (args) => {
      const { client } = await connectToNode(args);
      const { step, limit } = args;
      const wanted = step === undefined ? { limit } : { fromStep: step, untilStep: step + 1, limit: 500 };
      const result = await client.call('prosumer_getDecisions', wanted);
      const [{ currency }, homes] = await Promise.all([nodeLocale(client), listHomeNames(client)]);
      printResult(args.json, result, () => linesOf(result, currency, homes));
      if (result.steps.length + result.negotiations.length === 0) await noteFutureStep(client, step);
    },
  );
}
