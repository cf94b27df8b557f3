/** `billing_getSteps`: executes final blocks again, because receipts lack tiers, offers and balances. */

import { createRecorder, type OpenedStep, type Recorder } from '../../../chain/accounting/recorder.ts';
import { createGenesisState } from '../../../chain/consensus/genesis.ts';
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { encode } from '../../../chain/protocol/codec.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import { Policy } from '../../../chain/protocol/types.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { genesisOf, type NodeAccess } from '../../access/node-access.ts';
import { amountsToJson, moneyToJson } from '../../rpc/codec.ts';
import type { Params, Result } from '../../rpc/schema/methods.ts';
import { readBlock } from '../blocks.ts';
import type { Base } from '../history/base.ts';
import { clockOf } from '../history/branch.ts';
import { asOf } from '../queries.ts';
import { findReplayStart } from '../regulator/simulate-policy.ts';
import { notKept, requireKept } from '../retention.ts';

type Page = Result<'billing_getSteps'>;

/** A page executes at most `blocks`, and about `readings` transactions and readings. */
interface Limits {
  blocks: number;
  readings: number;
}

interface Replay {
  /** The first step that has not been returned. */
  nextStep: number;
  node: HeaderNode;
  readonly state: StateStore;
  readonly recorder: Recorder;
  /** Recorded but not returned yet. */
  readonly steps: OpenedStep[];
}

const MAX_PAUSED = 4;
/** Blocks executed before yielding to the event loop. */
const BLOCKS_PER_TURN = 8;
/** Paused replays awaiting the request for their next page, oldest first. */
const paused = new WeakMap<NodeAccess, Replay[]>();

async function startReplay(access: NodeAccess, base: Base, fromStep: number): Promise<Replay> {
  if (access.store.isLight) {
    throw notKept('final settlement needs the blocks of the period, which a light node does not store');
  }

  const genesis = genesisOf(access);
  const start = await findReplayStart(access, base, fromStep);
  const state = start.state?.fork() ?? createGenesisState(genesis);
  return {
    nextStep: fromStep,
    node: start.node,
    state,
    recorder: createRecorder(genesis, state, fromStep),
    steps: [],
  };
}

/**
 * Executes blocks until the steps before `untilStep` are settled or the page is full. Throws BILLING_MISMATCH if that
 * does not give the stored state root.
 */
async function advanceReplay(
  access: NodeAccess,
  replay: Replay,
  untilStep: number,
  limits: Limits,
): Promise<void> {
  const { chain } = access.core;
  let work = replay.steps.reduce((sum, { readings }) => sum + readings.length, 0);
  for (let blocks = 0; blocks < limits.blocks && work < limits.readings; blocks++) {
    if (replay.state.market().nextToSettle >= untilStep) break;
    if (blocks % BLOCKS_PER_TURN === 0) await new Promise(setImmediate);

    requireKept(chain, replay.node.height + 1);
    const node = chain.mainChainAt(replay.node.height + 1)!;
    const bodies = (await readBlock(access, node)).transactions.map(({ body }) => body);
    const steps = replay.recorder.take(
      { height: node.height, clockMs: clockOf(node), author: node.author },
      bodies,
    );

    for (const step of steps) replay.steps.push(step);
    replay.node = node;
    work += steps.reduce((sum, { readings }) => sum + readings.length, bodies.length);
  }

  if (equalBytes(replay.state.root(), replay.node.signed.header.body.stateRoot)) return;
  throw new WattmeshError({
    code: 'BILLING_MISMATCH',
    message: `executing the stored blocks up to ${replay.node.height} does not give that block's state`,
    remedy: 'run: wattmesh chain verify',
  });
}

function describeSteps(steps: readonly OpenedStep[]): Pick<Page, 'items' | 'policies'> {
  const policies: Policy[] = [];
  const items = steps.map(({ policy, savingsNanoEur: _, ...step }) => {
    if (policies.length === 0 || !Policy.equals(policies.at(-1)!, policy)) policies.push(policy);
    return {
      ...step,
      policy: policies.length - 1,
      readings: step.readings.map(({ gap, ...reading }) =>
        gap ? { ...reading, gap: amountsToJson(gap) } : reading,
      ),
      fundBeforeNanoEur: moneyToJson(step.fundBeforeNanoEur),
      fundAfterNanoEur: moneyToJson(step.fundAfterNanoEur),
    };
  });

  return { items, policies: policies.map((policy) => encode(Policy, policy).toHex()) };
}

/**
 * Replays one page of steps, resuming a paused replay if it can. The range must be stored and settled in final blocks.
 */
export async function replayStepsPage(
  access: NodeAccess,
  base: Base,
  { fromStep, untilStep }: Params<'billing_getSteps'>,
  limits: Limits,
): Promise<Page> {
  const waiting = paused.get(access) ?? [];
  paused.set(access, waiting);
  const at = waiting.findIndex(({ nextStep }) => nextStep === fromStep);
  const replay = at < 0 ? await startReplay(access, base, fromStep) : waiting.splice(at, 1)[0]!;
  await advanceReplay(access, replay, untilStep, limits);

  const most = Math.ceil(limits.readings / replay.state.memberCount());
  const steps = replay.steps.splice(
    0,
    Math.min(most, replay.steps.filter(({ step }) => step < untilStep).length),
  );

  const reached = replay.steps[0]?.step ?? replay.state.market().nextToSettle;
  replay.nextStep = Math.min(untilStep, Math.max(fromStep, reached));
  if (replay.nextStep < untilStep && waiting.push(replay) > MAX_PAUSED) waiting.shift();

  return {
    ...describeSteps(steps),
    grantNanoEur: moneyToJson(genesisOf(access).grantNanoEur),
    savingsNanoEur: (steps[0]?.savingsNanoEur ?? []).map(moneyToJson),
    nextStep: replay.nextStep,
    asOf: asOf(access),
  };
}
