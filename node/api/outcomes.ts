/** Savings and shared energy over the settled steps of the main chain. */
import type { HeaderNode } from '../consensus/header-chain.ts';
import { sharedEnergyWh } from '../market/sharing/savings.ts';
import { type AggregatorPrices, stepPrices } from '../market/tariff.ts';
import { readingWindow, stepAt } from '../market/windows.ts';
import { moneyToJson } from '../rpc/codec.ts';
import type { Outcome } from '../rpc/schema/outcome.ts';
import { genesisOf } from '../services/node-access.ts';
import { closes } from './digest.ts';
import type { Queries } from './queries.ts';
import { firstKept } from './retention.ts';
import { createPolicyHistory, type PolicyHistory } from './statement-policies.ts';
import { memberOutcomes, type StepOutcome } from './step-outcome.ts';

/** Looks up the prices at which version 5 steps settled, in ascending order. Undefined: this node lacks the policy. */
function tariffReader(queries: Queries, given: PolicyHistory | undefined) {
  const genesis = genesisOf(queries.access);
  const history = given ?? createPolicyHistory(queries);
  let followed = given ? Number.POSITIVE_INFINITY : 0;
  return async (
    node: HeaderNode,
    clearing: { step: number; wholesaleMicroEurPerKwh: number },
  ): Promise<AggregatorPrices | undefined> => {
    if (firstKept(queries.access.core.chain) > 0) return undefined;
    const branch: HeaderNode[] = [];
    for (let at = node; at.height > followed; at = at.parent!) branch.push(at);
    for (const at of branch.reverse()) await history.follow(at);
    followed = Math.max(followed, node.height);
    // Version 5 settles under the policy of the latest cleared step.
    const latest = stepAt(genesis, readingWindow(genesis, clearing.step).untilMs - 1);
    return history.isKnown(latest) ? stepPrices(genesis, history.atClearing(latest), clearing) : undefined;
  };
}

/** The settled steps of a range, ascending. `nodes` is a branch that starts no later than the clearing of `fromStep`. */
export async function stepOutcomes(
  queries: Queries,
  nodes: readonly HeaderNode[],
  { fromStep, toStep }: { fromStep: number; toStep: number },
  /** If the caller has followed the policies through `nodes`. */
  history?: PolicyHistory,
): Promise<StepOutcome[]> {
  const { walk, outcomes } = queries;
  const tariffAt = tariffReader(queries, history);
  const clearedIn = new Map<number, HeaderNode>();
  const read = async (step: number, node: HeaderNode): Promise<StepOutcome> => {
    const blocks = await Promise.all([...new Set([clearedIn.get(step) ?? node, node])].map(walk.receipts));
    const isOfStep = (receipt: { step: number }) => receipt.step === step;
    const lines = blocks.flatMap(({ receipts }) => receipts.settlements.filter(isOfStep));
    const trades = blocks.flatMap(({ receipts }) => receipts.trades.filter(isOfStep));
    const clearing = blocks[0]!.receipts.clearings.find(isOfStep);
    let members = memberOutcomes(lines, trades);
    if (clearing && members.some(({ standAloneNanoEur }) => standAloneNanoEur === null)) {
      members = memberOutcomes(lines, trades, await tariffAt(node, clearing));
    }
    const sharedWh = sharedEnergyWh(lines.filter((_, i) => !members[i]!.isEstimated));
    const nettedWh = lines.reduce((sum, { sharing }) => sum + (sharing?.nettedBoughtWh ?? 0), 0);
    return { step, blockHash: node.idHex, sharedWh, nettedWh, members };
  };
  const steps: StepOutcome[] = [];
  for (const node of nodes) {
    const digest = await walk.digest(node);
    for (const [step, { clearing, settled }] of digest.steps) {
      if (step < fromStep || step > toStep) continue;
      if (clearing !== null) clearedIn.set(step, node);
      if (!settled) continue;
      const key = `${node.idHex}/${step}`;
      const outcome = outcomes.get(key) ?? (await read(step, node));
      outcomes.set(key, outcome);
      steps.push(outcome);
    }
    if (closes(digest, toStep)) break;
  }
  return steps.sort((a, b) => a.step - b.step);
}

/** The steps in which a member was settled, reduced to its part. */
export function ofMember(steps: readonly StepOutcome[], member: number): StepOutcome[] {
  return steps.flatMap((step) => {
    const own = step.members.find((entry) => entry.member === member);
    return own ? [{ ...step, sharedWh: own.sharedWh, nettedWh: own.nettedWh, members: [own] }] : [];
  });
}

export function totalOutcome(steps: readonly StepOutcome[]): Outcome {
  const savings = new Map<number, bigint>();
  let cost = 0n;
  let isPriced = true;
  let estimatedReadings = 0;
  for (const { members } of steps) {
    for (const { member, costNanoEur, standAloneNanoEur, isEstimated } of members) {
      cost += costNanoEur;
      isPriced &&= standAloneNanoEur !== null;
      if (isEstimated) estimatedReadings++;
      savings.set(member, (savings.get(member) ?? 0n) + (standAloneNanoEur ?? 0n) - costNanoEur);
    }
  }
  const amounts = [...savings.values()];
  const saving = amounts.reduce((sum, amount) => sum + amount, 0n);
  return {
    savingNanoEur: isPriced ? moneyToJson(saving) : null,
    standAloneNanoEur: isPriced ? moneyToJson(cost + saving) : null,
    costNanoEur: moneyToJson(cost),
    sharedWh: steps.reduce((sum, step) => sum + step.sharedWh, 0),
    nettedWh: steps.reduce((sum, step) => sum + step.nettedWh, 0),
    members: savings.size,
    membersWorseOff: isPriced ? amounts.filter((amount) => amount < 0n).length : null,
    estimatedReadings,
  };
}
