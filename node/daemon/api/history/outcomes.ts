/** Savings and shared energy over the settled steps of the main chain. */

import { computeMemberOutcomes, type StepOutcome } from '../../../chain/accounting/step-outcome.ts';
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { sharedEnergyWh } from '../../../chain/market/sharing/savings.ts';
import { stepPrices } from '../../../chain/market/tariff.ts';
import { deliveryStartMs, readingWindow, stepAt } from '../../../chain/market/windows.ts';
import { NO_RATES } from '../../../chain/protocol/incentives.ts';
import { TRADE_KINDS } from '../../../chain/protocol/receipts.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { genesisOf } from '../../access/node-access.ts';
import type { SharingOutcome } from '../../rpc/schema/outcome.ts';
import { TERMS } from '../../store/chain/index/terms.ts';
import type { Queries } from '../queries.ts';
import { blocksFrom, findFirstHeightAt, lookUpBlocks } from './branch.ts';
import type { PolicyHistory } from './statement-policies.ts';
import { addOutcome, describeOutcome, zeroSums } from './sums.ts';

/** The block that cleared a step; the settling block itself if no stored block did. */
async function findClearingBlock(
  { access, walk }: Queries,
  step: number,
  settled: HeaderNode,
): Promise<HeaderNode> {
  const { chain } = access.core;
  const among = async (nodes: Iterable<HeaderNode>) => {
    for (const node of nodes) if ((await walk.digest(node)).steps.get(step)?.clearing) return node;
    return null;
  };

  const indexed = await among(await lookUpBlocks(access, TERMS.step(step), settled));
  if (indexed !== null) return indexed;

  // Outcomes feed the stored totals, so scan the blocks instead of trusting a missing index entry.
  const first = findFirstHeightAt(chain, deliveryStartMs(genesisOf(access), step), settled);
  return (await among(blocksFrom(chain, first, settled))) ?? settled;
}

/**
 * Reads the outcomes of the steps that a block settled, ascending. Only some steps of protocol 5 call `policies`. A
 * caller that has passed the blocks that cleared them saves a search with `clearedIn`.
 */
export async function readOutcomes(
  queries: Queries,
  node: HeaderNode,
  policies: (node: HeaderNode) => PolicyHistory | Promise<PolicyHistory>,
  clearedIn?: ReadonlyMap<number, HeaderNode>,
): Promise<StepOutcome[]> {
  const { walk, outcomes } = queries;
  const genesis = genesisOf(queries.access);

  const read = async (step: number): Promise<StepOutcome> => {
    const cleared = clearedIn?.get(step) ?? (await findClearingBlock(queries, step, node));
    const blocks = await Promise.all(
      (cleared.height === node.height ? [node] : [cleared, node]).map(walk.receipts),
    );

    const isOfStep = (receipt: { step: number }) => receipt.step === step;
    const lines = blocks.flatMap(({ receipts }) => receipts.settlements.filter(isOfStep));
    const trades = blocks.flatMap(({ receipts }) => receipts.trades.filter(isOfStep));
    const clearing = blocks[0]!.receipts.clearings.find(isOfStep);

    let members = computeMemberOutcomes(lines, trades);
    if (clearing && members.some(({ standAloneNanoEur }) => standAloneNanoEur === null)) {
      const history = await policies(node);
      // Version 5 settles under the policy of the latest cleared step.
      const latest = stepAt(genesis, readingWindow(genesis, step).untilMs - 1);
      if (history.isKnown(latest)) {
        members = computeMemberOutcomes(
          lines,
          trades,
          stepPrices(genesis, history.atClearing(latest), clearing),
        );
      }
    }

    const exact = lines.filter((_, i) => !members[i]!.isEstimated);
    const sharedWh = sharedEnergyWh(exact);
    const nettedWh = lines.reduce((sum, { sharing }) => sum + (sharing?.nettedBoughtWh ?? 0), 0);
    const p2pWh = sumBy(trades, ({ kind, energyWh }) => (TRADE_KINDS[kind] === 'P2P' ? energyWh : 0));
    const rates = exact.find(({ incentives }) => incentives)?.incentives ?? NO_RATES;
    return { step, blockHash: node.idHex, sharedWh, nettedWh, community: { p2pWh, rates }, members };
  };

  const steps: StepOutcome[] = [];
  for (const [step, { settled }] of (await walk.digest(node)).steps) {
    if (!settled) continue;
    const key = `${node.idHex}/${step}`;
    const outcome = outcomes.get(key) ?? (await read(step));
    outcomes.set(key, outcome);
    steps.push(outcome);
  }

  return steps.sort((a, b) => a.step - b.step);
}

/** The steps in which a member was settled, reduced to its part. */
export function narrowToMember(steps: readonly StepOutcome[], member: number): StepOutcome[] {
  return steps.flatMap(({ community: _, ...step }) => {
    const own = step.members.find((entry) => entry.member === member);
    return own ? [{ ...step, sharedWh: own.sharedWh, nettedWh: own.nettedWh, members: [own] }] : [];
  });
}

export function sumOutcomes(steps: readonly StepOutcome[]): SharingOutcome {
  const sums = zeroSums();
  for (const step of steps) addOutcome(sums, step);
  return describeOutcome(sums);
}
