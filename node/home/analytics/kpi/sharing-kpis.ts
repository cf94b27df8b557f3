/** KPIs of metered energy: the energy that members physically shared, and how much of it was agreed in advance. */

import { sumBigints } from '../../../platform/util/sums.ts';
import { type CommunityStep, type MemberStep, sumWh } from './community-step.ts';

const netImportWh = (line: MemberStep) => (line.inexact ? 0 : Math.max(0, line.importWh - line.exportWh));
const netExportWh = (line: MemberStep) => (line.inexact ? 0 : Math.max(0, line.exportWh - line.importWh));
const soldAheadWh = (line: MemberStep) => line.soldContractWh + line.soldAuctionWh;
const saleCoveredWh = (line: MemberStep) => Math.min(soldAheadWh(line), netExportWh(line));
const purchaseCoveredWh = (line: MemberStep) =>
  Math.min(line.boughtContractWh + line.boughtAuctionWh, netImportWh(line));

type Energy = (line: MemberStep) => number;

function smallerSumWh(step: CommunityStep, first: Energy, second: Energy): number {
  return Math.min(Number(sumWh([step], first)), Number(sumWh([step], second)));
}

/** Energy that the aggregator both bought and sold; counted only if every member has an exact reading. */
function resoldWh(step: CommunityStep): number {
  if (step.members.some(({ inexact }) => inexact)) return 0;
  return smallerSumWh(
    step,
    (line) => line.boughtGridWh,
    (line) => line.soldGridWh,
  );
}

export function sharingKpis(steps: readonly CommunityStep[]) {
  const total = (wh: (step: CommunityStep) => number) => sumBigints(steps, (step) => BigInt(wh(step)));
  return {
    sharedWh: total((step) => smallerSumWh(step, netImportWh, netExportWh)),
    // Version 5 does not record deliveries; the smaller side is an upper bound.
    sharedAgreedWh: total((step) => step.deliveredWh ?? smallerSumWh(step, saleCoveredWh, purchaseCoveredWh)),
    soldAheadExportedWh: sumWh(steps, saleCoveredWh),
    resoldWh: total(resoldWh),
    tradingSteps: steps.filter(({ members }) => members.some((line) => soldAheadWh(line) > 0)).length,
  };
}
