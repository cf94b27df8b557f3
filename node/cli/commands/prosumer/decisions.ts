/** `wattmesh prosumer decisions`: the decisions of a node's household agent, with reasons. */
import type { Argv } from 'yargs';
import { formatTerm } from '../../../chain/protocol/display-terms.ts';
import { displayName, type HomeNames } from '../../../chain/protocol/home-names.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { kwhText, priceText, reasonText, timeText } from '../../../outputs/reports/format.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { hasCode } from '../../../platform/util/errors.ts';
import { connectToNode, listHomeNames, nodeLocale } from '../../connect.ts';
import { noteFutureStep } from '../../covered-steps.ts';
import { type NodeOptions, withNodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';

type Decisions = Result<'prosumer_getDecisions'>;

function stepLines(steps: Decisions['steps'], currency: string): string[] {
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
    reasonText(decision.reason, currency) +
      (decision.battery === 'greedy' ? '' : `; battery ${decision.battery}`),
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
      reasonText(decision.reason, currency),
    ],
    ...decision.others.map(({ member, reason }) => [
      '',
      '',
      '  not',
      displayName(homes, member),
      '',
      '',
      reasonText(reason, currency),
    ]),
  ]);
  return tableLines(
    ['>step', 'decided', 'action', 'counterparty', '>kWh', `>${currency}/kWh`, 'reason'],
    rows,
  );
}

function missingLines({ missingSteps = [] }: Decisions): string[] {
  if (missingSteps.length === 0) return [];

  const ranges = missingSteps.map(({ fromStep, untilStep }) =>
    untilStep === fromStep + 1 ? `step ${fromStep}` : `steps ${fromStep} to ${untilStep - 1}`,
  );
  return [
    `The record lacks decisions of ${ranges.join(', ')}: the node was down, restarted or kept no record.`,
  ];
}

function emptyLines(decisions: Decisions): string[] {
  if (decisions.missingSteps === undefined)
    return ['No decisions yet; the history is cleared when the node restarts.'];
  return decisions.missingSteps.length > 0
    ? missingLines(decisions)
    : ['The home made no decisions in these steps.'];
}

function linesOf(decisions: Decisions, currency: string, homes: HomeNames[]): string[] {
  const { steps, negotiations, complete } = decisions;
  if (steps.length + negotiations.length === 0) return emptyLines(decisions);

  const notes = [
    ...missingLines(decisions),
    ...(complete ? [] : ['More results are available: use --step or --limit.']),
  ];
  return [
    `Steps: forecast, battery and planned trades (kWh, ${currency}/kWh)`,
    ...stepLines(steps, currency),
    '',
    'Negotiations',
    ...(negotiations.length === 0 ? ['  none'] : negotiationLines(negotiations, currency, homes)),
    ...(notes.length === 0 ? [] : ['', ...notes]),
  ];
}

/** `testnet open` starts one node, which answers for every home of the testnet. */
async function connectToHome(options: NodeOptions) {
  try {
    return { client: (await connectToNode(options)).client };
  } catch (error) {
    const home = options['data-dir'] === undefined ? options.node : undefined;
    if (home === undefined || !hasCode(error, 'NODE_NONE')) throw error;

    const opened = await (await import('../../target.ts')).findOpenedNode(options);
    if (opened === null) throw error;
    return { client: opened.client, home };
  }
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
      const { client, home } = await connectToHome(args);
      const { step, limit } = args;
      const wanted = step === undefined ? { limit } : { fromStep: step, untilStep: step + 1, limit: 500 };
      const result = await client.call('prosumer_getDecisions', { ...wanted, ...(home && { home }) });
      const [{ currency }, homes] = await Promise.all([nodeLocale(client), listHomeNames(client)]);
      printResult(args.json, result, () => linesOf(result, currency, homes));
      if (result.steps.length + result.negotiations.length === 0) await noteFutureStep(client, step);
    },
  );
}
