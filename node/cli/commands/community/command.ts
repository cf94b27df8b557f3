/** `wattmesh community kpis`. */

import type { Argv } from 'yargs';
import { kwhText, moneyText, priceText } from '../../../reports/format.ts';
import { outcomeFields } from '../../../reports/statement/outcome.ts';
import { fieldLines } from '../../../reports/terminal/table.ts';
import { nodeLocale } from '../../connect.ts';
import { withNodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';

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
      const { findNode } = await import('../../target.ts');
      const { client } = await findNode(args);
      const kpis = await client.call('community_getKpis', {
        ...(args.fromStep === undefined ? {} : { fromStep: args.fromStep }),
        ...(args.toStep === undefined ? {} : { toStep: args.toStep }),
      });
      const { energy, balances } = kpis;
      const { currency } = await nodeLocale(client);
      printResult(args.json, kpis, () =>
        fieldLines([
          ...outcomeFields(kpis.outcome, currency),
          ['steps', `${kpis.fromStep} to ${kpis.toStep}, ${kpis.settledSteps} of them settled`],
          ['trades', kpis.trades],
          ['local market', `${kwhText(energy.auctionWh)} kWh`],
          ['contracts', `${kwhText(energy.p2pWh)} kWh`],
          ['netted', `${kwhText(kpis.outcome?.nettedWh ?? 0)} kWh`],
          ['bought from aggregator', `${kwhText(energy.gridBuyWh)} kWh`],
          ['sold to aggregator', `${kwhText(energy.gridSellWh)} kWh`],
          ['local share', kpis.localShareBps === null ? null : `${(kpis.localShareBps / 100).toFixed(1)} %`],
          ['community price', `${priceText(kpis.communityPriceMicroEurPerKwh)} ${currency}/kWh`],
          ['network fees', `${moneyText(kpis.feesNanoEur)} ${currency}`],
          ['bonuses', `${moneyText(kpis.bonusesNanoEur)} ${currency}`],
          ['penalties', `${moneyText(kpis.penaltiesNanoEur)} ${currency}`],
          ['fund', `${moneyText(balances.fundNanoEur)} ${currency}`],
          ['residuals', `${kpis.residualWh} Wh, ${balances.residualNanoEur} nano${currency}`],
          [
            'blocks',
            kpis.blocksPerMiner.map(({ member, blocks }) => `${member} ${blocks}`).join('  ') || null,
          ],
        ]),
      );
    },
  );
}

export function communityCommand(y: Argv): Argv {
  return y.command('community', 'Show community metrics', (group) =>
    kpisCommand(group).demandCommand(1, 'expected a subcommand: kpis'),
  );
}
