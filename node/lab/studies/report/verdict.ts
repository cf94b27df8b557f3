/** The first line of a report of a run with nodes: whether they agree, and whether the checks passed. */
import { countChecks } from '../../../outputs/reports/chain/check.ts';
import { describeAgreement } from '../../../outputs/reports/closing.ts';
import { countText, escapeMarkup } from '../../../platform/util/text.ts';
import type { RunSummary } from './read.ts';

export function verdictHtml({ nodes, blocks, blocksPerMiner, checks }: RunSummary): string {
  // Summaries of earlier releases may lack the nodes or the miners.
  const agreement =
    nodes && blocksPerMiner
      ? describeAgreement({ nodes, blocks, blocksPerMiner })
      : `The chain has ${countText(blocks, 'final block')}.`;

  const style = checks.every(({ ok }) => ok) ? 'result' : 'caution';
  return `<div class="${style}"><p>${escapeMarkup(agreement)} <b>Checks: ${countChecks(checks)}.</b></p></div>`;
}
