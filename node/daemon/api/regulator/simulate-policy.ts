/** `regulator_simulatePolicy`: replays the chain's inputs under another policy, alongside the actual one. */

import { createGenesisState } from '../../../chain/consensus/genesis.ts';
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { checkPolicy } from '../../../chain/market/regulator.ts';
import { deliveryStartMs, orderWindow, readingWindow } from '../../../chain/market/windows.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import type { Policy } from '../../../chain/protocol/types.ts';
import { rulesOfState } from '../../../chain/protocol/versions.ts';
import { differenceOf, type PolicyDifference } from '../../../home/analytics/counterfactual/difference.ts';
import { type ChainReplay, createChainReplay } from '../../../home/analytics/counterfactual/replay.ts';
import type { PolicySuspension } from '../../../home/analytics/counterfactual/tally.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { genesisOf, type NodeAccess, tipState } from '../../access/node-access.ts';
import { amountsToJson, moneyToJson } from '../../rpc/codec.ts';
import { invalidParams, limitExceeded } from '../../rpc/errors.ts';
import type { Params, Result } from '../../rpc/schema/methods.ts';
import { findMilestone } from '../../store/chain/milestones.ts';
import { readBlock } from '../blocks.ts';
import { type Base, loadBase, requireStep } from '../history/base.ts';
import { blocksFrom, clockOf, findFirstHeightAt } from '../history/branch.ts';
import { applyPolicyChange, describePolicy } from '../policy-json.ts';

type Asked = Params<'regulator_simulatePolicy'>;
type Answer = Result<'regulator_simulatePolicy'>;
type Start = Pick<Base, 'node' | 'state'>;

/** Maximum blocks per replay: a few minutes of execution. */
const MAX_BLOCKS = 50_000;
/** Blocks executed before yielding to the event loop. */
const BLOCKS_PER_TURN = 4;

/** Nodes with a replay in progress. Each runs one at a time, because a replay occupies a CPU core. */
const busy = new WeakSet<NodeAccess>();

function buildAskedPolicy(access: NodeAccess, { change }: Asked): Policy {
  if (change.tariff?.sharing !== undefined && !rulesOfState(tipState(access)).hasExtensions) {
    throw invalidParams('change: tariff.sharing needs a chain on protocol 6', { reason: 'TX_VERSION' });
  }

  const policy = applyPolicyChange(access, tipState(access).policy(), change);
  const broken = checkPolicy(policy);
  if (broken !== null) throw invalidParams(`change: ${broken.message}`, { reason: broken.code });
  return policy;
}

/** The newest stored state from before the first compared step opened for orders and the one before it cleared. */
export async function findReplayStart(
  { core: { chain }, store }: NodeAccess,
  base: Base,
  fromStep: number,
): Promise<Start> {
  if (fromStep <= base.firstStep) return base;

  const { genesis } = chain.rules;
  const beforeMs = Math.min(orderWindow(genesis, fromStep).fromMs, deliveryStartMs(genesis, fromStep - 1));
  const upTo = findFirstHeightAt(chain, beforeMs) - 1;
  const nodeAt = (height: number): HeaderNode => chain.mainChainAt(height)!;
  return (await findMilestone(store.raw, nodeAt, { above: base.node.height, upTo })) ?? base;
}

function createReplays(
  access: NodeAccess,
  start: Start,
  asked: Asked,
): { actual: ChainReplay; simulated: ChainReplay } {
  const genesis = genesisOf(access);
  const { fromStep, toStep = Number.POSITIVE_INFINITY } = asked;
  const replayUnder = (policy: Policy | null) =>
    createChainReplay({
      genesis,
      genesisRoot: access.core.chain.rules.genesisRoot,
      state: start.state?.fork() ?? createGenesisState(genesis),
      policy,
      dropsIncentives: policy !== null && policy.objective !== tipState(access).policy().objective,
      fromStep,
      toStep,
    });

  return { actual: replayUnder(null), simulated: replayUnder(buildAskedPolicy(access, asked)) };
}

/** Checks that a replay needs at most `maxBlocks` blocks. Throws POLICY_REPLAY_TOO_LARGE. */
function checkLength(access: NodeAccess, start: Start, { toStep }: Asked, maxBlocks: number): void {
  const { chain } = access.core;
  const settledMs = toStep === undefined ? Infinity : readingWindow(genesisOf(access), toStep).untilMs;
  const length = Math.min(chain.tip().height, findFirstHeightAt(chain, settledMs)) - start.node.height;
  if (length <= maxBlocks) return;

  throw limitExceeded(
    'POLICY_REPLAY_TOO_LARGE',
    `the replay needs ${length} blocks; the limit is ${maxBlocks}`,
    'choose fewer steps (--from, --to), or simulate offline: wattmesh simulate compare',
  );
}

/**
 * Replays the stored main chain of a running node, or from a stopped node's data folder. Throws RPC_INVALID_PARAMS,
 * POLICY_REPLAY_TOO_LARGE, BLOCK_NOT_FOUND, HISTORY_NOT_KEPT.
 */
export async function simulatePolicy(
  chainAndStore: Pick<NodeAccess, 'core' | 'store'>,
  given: Asked,
  maxBlocks = MAX_BLOCKS,
): Promise<Answer> {
  // Only the node's chain and store are used.
  const access = chainAndStore as NodeAccess;
  const base = await loadBase(access);
  if (given.toStep !== undefined) requireStep(base, given.toStep);
  const asked = { ...given, fromStep: Math.max(given.fromStep, base.firstStep) };

  const start = await findReplayStart(access, base, asked.fromStep);
  const both = createReplays(access, start, asked);
  checkLength(access, start, asked, maxBlocks);

  let last: HeaderNode = start.node;
  let blocks = 0;
  for (const node of blocksFrom(access.core.chain, start.node.height + 1)) {
    if (blocks % BLOCKS_PER_TURN === 0) await new Promise(setImmediate);
    const { transactions } = await readBlock(access, node);
    const block = {
      height: node.height,
      clockMs: clockOf(node),
      author: node.author,
      bodies: transactions.map(({ body }) => body),
    };

    both.actual.take(block);
    both.simulated.take(block);
    blocks++;
    last = node;

    const { toStep = Number.POSITIVE_INFINITY } = asked;
    if (both.actual.nextToSettle() > toStep && both.simulated.nextToSettle() > toStep) break;
  }

  const exact = equalBytes(both.actual.stateRoot(), last.signed.header.body.stateRoot);
  const rows = describeDifference(differenceOf(both));
  const { lastStep, settledSteps } = both.actual.tally();
  return {
    fromStep: asked.fromStep,
    toStep: lastStep,
    settledSteps,
    blocks,
    exact,
    policy: {
      actual: describePolicy(both.actual.policy()),
      simulated: describePolicy(both.simulated.policy()),
    },
    ...rows,
    asOf: { height: last.height, hash: last.idHex },
  };
}

/** Formats a KPI as a string. Shares and ratios get six decimals, because clients might round floats differently. */
function formatKpi(value: number | bigint | null): string | null {
  if (value === null) return null;
  return typeof value === 'bigint' || Number.isInteger(value) ? value.toString() : value.toFixed(6);
}

function describeSuspensions(list: readonly PolicySuspension[]) {
  return list.map(({ member, ...rest }) => ({ member: accountName(member), ...rest }));
}

function describeDifference(difference: PolicyDifference) {
  const { fundNanoEur, bonusesNanoEur, penaltiesNanoEur, rewarded, penalised, suspensions } = difference;
  return {
    fundNanoEur: amountsToJson(fundNanoEur),
    bonusesNanoEur: amountsToJson(bonusesNanoEur),
    bonusesDueNanoEur: amountsToJson(difference.bonusesDueNanoEur),
    penaltiesNanoEur: amountsToJson(penaltiesNanoEur),
    rewarded,
    penalised,
    kpis: difference.kpis.map(({ key, unit, actual, simulated }) => ({
      key,
      unit,
      actual: formatKpi(actual),
      simulated: formatKpi(simulated),
    })),
    members: difference.members.map(({ member, actual, simulated }) => ({
      member: accountName(member),
      changeNanoEur: moneyToJson(simulated.billNanoEur - actual.billNanoEur),
      actual: amountsToJson(actual),
      simulated: amountsToJson(simulated),
    })),
    suspensions: {
      actual: describeSuspensions(suspensions.actual),
      simulated: describeSuspensions(suspensions.simulated),
    },
    refused: difference.refused.map((row) => ({ ...row })),
  };
}

/** Runs one replay at a time, and otherwise throws POLICY_REPLAY_BUSY. */
export async function simulateExclusively(access: NodeAccess, asked: Asked): Promise<Answer> {
  if (busy.has(access)) {
    throw limitExceeded('POLICY_REPLAY_BUSY', 'another policy replay is running', 'retry later');
  }

  busy.add(access);
  try {
    return await simulatePolicy(access, asked);
  } finally {
    busy.delete(access);
  }
}
