/**
 * The block loop of every market study: one block per step on one state, under all market rules, without proof of work,
 * network, signatures or negotiation. The members' behaviour is supplied by the caller.
 *
 * The block of step s has the clock at which s begins to deliver. It settles step s - 2 and clears step s, then includes
 * the observations for step s + 2, the orders for step s + 1 and the readings of step s - 1.
 */

import { executeBlock } from '../../../chain/market/pipeline.ts';
import { connectionLimitWh, deliveryStartMs } from '../../../chain/market/windows.ts';
import { createBody } from '../../../chain/protocol/codec.ts';
import type { Receipts } from '../../../chain/protocol/receipts.ts';
import type { StateStore } from '../../../chain/protocol/state-interface.ts';
import type { Genesis, Payloads, TransactionBody } from '../../../chain/protocol/types.ts';
import type { Regulator } from '../../../daemon/roles/policy/regulator.ts';
import type { HomeEnergy } from '../../../home/agent/home-forecast.ts';
import { MIN_ORDER_WH } from '../../../home/agent/interface.ts';
import type { ReplayedBlock } from '../../../home/analytics/counterfactual/replay.ts';

/** Blocks before step 0 whose order windows are open, and after the last step until it is settled. */
export const BLOCKS_BEFORE = 2;
export const BLOCKS_AFTER = 2;
const NO_ROOT = new Uint8Array(32);

/** Energy flows of one home in one step. */
export interface HouseFlow extends HomeEnergy {
  readonly chargedWh: number;
  readonly dischargedWh: number;
  readonly importWh: number;
  readonly exportWh: number;
  /** At the end of the step. */
  readonly storedWh: number;
  /** The part of the load that cars and water heaters used, and PV that was not produced; default 0. */
  readonly flexibleWh?: number;
  readonly curtailedWh?: number;
  readonly shortfallWh?: number;
}

/** Derives the battery's flow from load, PV and the meter's import minus export. */
export function flowOf({ loadWh, pvWh }: HomeEnergy, netImportWh: number, storedWh: number): HouseFlow {
  const terminalWh = netImportWh - (loadWh - pvWh);
  return {
    loadWh,
    pvWh,
    chargedWh: Math.max(0, terminalWh),
    dischargedWh: Math.max(0, -terminalWh),
    importWh: Math.max(0, netImportWh),
    exportWh: Math.max(0, -netImportWh),
    storedWh,
  };
}

/** Members and oracles of a study, called for steps 0 to `steps` - 1. Arrays are indexed by account. */
export interface Participants {
  readonly steps: number;
  beforeBlock?(clockMs: number, parentHeight: number): void;
  observation(step: number): Payloads['observation'];
  /** Null: no order. The runner caps each order at the member's connection limit. */
  orders(step: number): (Payloads['order'] | null)[];
  deliver(step: number): HouseFlow[];
  /** Non-members send no reading for the step. Default: all accounts are members. */
  isMember?(account: number, step: number): boolean;
  readonly regulator?: Regulator | undefined;
  /** Set if nothing reads the members' predictions. */
  readonly skipsMemberPredictions?: boolean | undefined;
}

export interface StudyBlock extends ReplayedBlock {
  readonly step: number;
  /** Accepted transactions, in canonical order. */
  readonly bodies: readonly TransactionBody[];
  readonly refusals: readonly { body: TransactionBody; code: string }[];
  readonly receipts: Receipts;
  readonly bonusesDueNanoEur: bigint;
  /** The flows of step - 1; empty outside the study. */
  readonly flows: readonly HouseFlow[];
  /** The regulator's response to this block's settlement: one more block at the same clock, already executed. */
  readonly decrees?: StudyBlock;
}

/** Study blocks have no hash that a sanction could cite. */
const EVIDENCE = new Uint8Array(32).fill(1);

function execute(
  genesis: Genesis,
  state: StateStore,
  at: Pick<StudyBlock, 'step' | 'height' | 'clockMs' | 'flows'>,
  candidates: readonly TransactionBody[],
  skipsMemberPredictions = false,
): StudyBlock {
  const { height, clockMs } = at;
  const author = genesis.miners[(height - 1) % genesis.miners.length]!.member;
  const input = {
    genesis,
    genesisRoot: state.genesisRoot,
    state,
    clockMs,
    height,
    author,
    skipsMemberPredictions,
  };
  const { receipts, bonusesDue, outcome } = executeBlock(input, (apply) => candidates.map(apply));

  const bodies = candidates.filter((_, i) => outcome[i] === null);
  const refusals = outcome.flatMap((broken, i) =>
    broken ? { body: candidates[i]!, code: broken.code } : [],
  );
  const bonusesDueNanoEur = bonusesDue.reduce((sum, { nanoEur }) => sum + nanoEur, 0n);
  return { ...at, author, bodies, refusals, receipts, bonusesDueNanoEur };
}

/** Executes a study on the genesis `state`, mutating it, and yields each block. Throws on a broken invariant. */
export function* runBlocks(
  genesis: Genesis,
  state: StateStore,
  participants: Participants,
): Generator<StudyBlock> {
  const { steps, regulator, isMember = () => true } = participants;
  const during = <T>(step: number, of: (step: number) => T[]) => (step >= 0 && step < steps ? of(step) : []);
  const registers = genesis.members.map(() => ({ importWh: 0, exportWh: 0 }));

  const observations = (step: number) =>
    genesis.oracles.map((_, account) =>
      createBody({
        kind: 'observation',
        step,
        account,
        sequence: 0,
        payload: participants.observation(step),
      }),
    );

  const orders = (step: number) =>
    participants.orders(step).flatMap((order, account) => {
      if (order === null) return [];
      const limitWh = connectionLimitWh(genesis, state.member(account).connectionW);
      const payload = { ...order, energyWh: Math.min(order.energyWh, limitWh) };
      if (payload.energyWh < MIN_ORDER_WH) return [];
      return createBody({ kind: 'order', step, account, sequence: 0, payload });
    });

  const reading = (step: number, account: number, flow: HouseFlow) => {
    registers[account] ??= { importWh: 0, exportWh: 0 };
    const importRegisterWh = registers[account]!.importWh + flow.importWh;
    const exportRegisterWh = registers[account]!.exportWh + flow.exportWh;
    registers[account] = { importWh: importRegisterWh, exportWh: exportRegisterWh };
    const payload = { importRegisterWh, exportRegisterWh, telemetryRoot: NO_ROOT, attested: true };
    return createBody({ kind: 'reading', step, account, sequence: 0, payload });
  };

  for (let step = -BLOCKS_BEFORE, height = 1; step < steps + BLOCKS_AFTER; step++, height++) {
    const clockMs = deliveryStartMs(genesis, step);
    participants.beforeBlock?.(clockMs, height - 1);

    // A member reads its own meter before it orders, although readings come last in the block.
    const flows = during(step - 1, participants.deliver);
    const readings = flows
      .map((flow, account) => reading(step - 1, account, flow))
      .filter(({ account }) => isMember(account, step - 1));
    const candidates = [...during(step + 2, observations), ...during(step + 1, orders), ...readings];

    const block = execute(
      genesis,
      state,
      { step, height, clockMs, flows },
      candidates,
      participants.skipsMemberPredictions,
    );

    regulator?.observe(block.receipts, state, EVIDENCE, clockMs);
    const ordered = regulator?.decrees(state, clockMs, [], { isMarketOnly: true }) ?? [];
    if (ordered.length === 0) yield block;
    else {
      const decrees = execute(genesis, state, { step, height: ++height, clockMs, flows: [] }, ordered);
      regulator!.observe(decrees.receipts, state, EVIDENCE, clockMs);
      yield { ...block, decrees };
    }
  }
}
