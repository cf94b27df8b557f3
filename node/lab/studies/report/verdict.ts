/** The first lines of a report of a run with nodes: whether they agree, the checks, and the faults behind its figures. */
import { countChecks, listUnchecked } from '../../../outputs/reports/chain/check.ts';
import { describeFaults } from '../../../outputs/reports/chain/faults.ts';
import { describeAgreement } from '../../../outputs/reports/closing.ts';
import { countText, escapeMarkup } from '../../../platform/util/text.ts';
import type { RunSummary } from './input.ts';

export function verdictHtml({ nodes, blocks, blocksPerMiner, checks, faults }: RunSummary): string {
  const agreement =
    nodes && blocksPerMiner
      ? describeAgreement({ nodes, blocks, blocksPerMiner })
      : `The chain has ${countText(blocks, 'final block')}.`;

  const disturbed = faults ? describeFaults(faults) : [];
  const notes = [...disturbed, ...listUnchecked(checks)].map((text) => `<p>${escapeMarkup(text)}</p>`);

  const style = checks.every(({ ok }) => ok) && disturbed.length === 0 ? 'result' : 'caution';
  return `<div class="${style}"><p>${escapeMarkup(agreement)} <b>Checks: ${countChecks(checks)}.</b></p>${notes.join('')}</div>`;
}
