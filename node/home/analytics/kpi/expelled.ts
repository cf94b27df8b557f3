/** Expelled homes live on as stand-alone homes, so that both sides of a comparison count the same homes. */

import { netCostNanoEur } from '../../../chain/accounting/member-step.ts';
import type { SettledStep } from './settled-step.ts';

export interface ExpelledTotals {
  importWh: number;
  pvWh: number;
  /** Load that the homes cover themselves. */
  ownUseWh: number;
  /** What their batteries gained. */
  storedWh: number;
  costNanoEur: bigint;
  /** Import less export. */
  netWh: number;
}

/** Sums the stand-alone flows of the homes that a step no longer settles. `before` is the previous step. */
export function sumExpelled({ lines, flows, prices }: SettledStep, before?: SettledStep): ExpelledTotals {
  const members = new Set(lines.map(({ member }) => member));
  const sum = { importWh: 0, pvWh: 0, ownUseWh: 0, storedWh: 0, costNanoEur: 0n, netWh: 0 };

  for (const [member, home] of flows.entries()) {
    if (members.has(member) || home?.standAlone === undefined) continue;

    const { netWh, loadWh, pvWh, storedWh } = home.standAlone;
    sum.importWh += Math.max(0, netWh);
    sum.pvWh += pvWh;
    sum.ownUseWh += loadWh - Math.max(0, netWh);
    sum.storedWh += storedWh - (before?.flows[member]?.standAlone?.storedWh ?? storedWh);
    sum.costNanoEur += netCostNanoEur(netWh, prices) + (home.offChain?.standAloneNanoEur ?? 0n);
    sum.netWh += netWh;
  }
  return sum;
}

/** A chain knows nothing of a home after its expulsion, so its flows come from a run that kept it. */
export function restoreExpelled(steps: readonly SettledStep[], kept: readonly SettledStep[]): SettledStep[] {
  const keptFlows = new Map(kept.map(({ step, flows }) => [step, flows]));

  return steps.map((settled) => {
    const flows = [...(keptFlows.get(settled.step) ?? [])];
    for (const { member } of settled.lines) flows[member] = settled.flows[member];
    return { ...settled, flows };
  });
}
