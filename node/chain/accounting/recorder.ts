/** Executes blocks again and records the inputs of each step's provisional settlement. */

import { assert } from '../../platform/util/errors.ts';
import type { BlockContext, BlockInput, SettlementObserver } from '../market/context.ts';
import { findFallbackValues } from '../market/observations.ts';
import { executeBlock } from '../market/pipeline.ts';
import type { StepMember } from '../market/sharing/netting.ts';
import { stepPrices } from '../market/tariff.ts';
import { stepsPerDay } from '../market/windows.ts';
import { FUND } from '../protocol/accounts.ts';
import { ACTION_KINDS } from '../protocol/action-kinds.ts';
import type { IncentiveRates } from '../protocol/incentives.ts';
import { STATUS } from '../protocol/membership.ts';
import type { ClearingReceipt, Receipts } from '../protocol/receipts.ts';
import type { ClearedStep } from '../protocol/state.ts';
import type { StateStore } from '../protocol/state-store.ts';
import type { Genesis, Policy, TransactionBody } from '../protocol/types.ts';
import { BPS_ONE } from '../protocol/units.ts';
import { rulesOfStep } from '../protocol/versions.ts';
import type { Gap, StepReading } from './period-types.ts';

export interface RecordedReading extends Pick<StepReading, 'member' | 'importWh' | 'exportWh' | 'gap'> {
  readonly bonusBps: number;
  readonly penaltyBps: number;
}

export interface RecordedStep extends Pick<ClearedStep, 'step' | 'policy' | 'agreements' | 'offers'> {
  readonly wholesaleMicroEurPerKwh: number;
  /** Too few oracles reported. */
  readonly isPriceStale: boolean;
  /** The chain settled no member; each has an estimate of 0. */
  readonly isOutage: boolean;
  readonly endsDay: boolean;
  readonly announced?: IncentiveRates | undefined;
  /** Absent under protocol 6, whose records must stay as they were released. */
  readonly guardsRelief?: boolean | undefined;
  readonly fundBeforeNanoEur: bigint;
  readonly fundAfterNanoEur: bigint;
  readonly readings: RecordedReading[];
}

/** With the members' total savings before it, by member number. */
export type OpenedStep = RecordedStep & { readonly savingsNanoEur: readonly bigint[] };

function recordReading({ metered, bonusBps, penaltyBps, openLevy }: StepMember): RecordedReading {
  const { member, importWh, exportWh, metering, correctedWh, prices } = metered;
  if (metering === 'exact' && correctedWh === 0) return { member, importWh, exportWh, bonusBps, penaltyBps };

  return {
    member,
    importWh,
    exportWh,
    bonusBps,
    penaltyBps,
    gap: { metering, correctedWh, prices, ...(openLevy && { openLevy }) },
  };
}

function announcedField(state: StateStore, wanted: number): Pick<RecordedStep, 'announced'> {
  for (const { step, ...announced } of state.announced()) if (step === wanted) return { announced };
  return {};
}

/** Policies, members and prices by step. The state keeps none of them for the steps of an outage. */
function createTimeline(state: StateStore) {
  const policies: { fromStep: number; policy: Policy }[] = [{ fromStep: 0, policy: state.policy() }];
  let pending = state.pendingPolicies();
  const memberships = Array.from({ length: state.memberCount() }, (_, member) => ({
    fromStep: 0,
    untilStep: state.member(member).status === STATUS.active ? Number.POSITIVE_INFINITY : 0,
  }));
  const clearings = new Map<number, ClearingReceipt>();
  let taken = { receipts: null as Receipts | null, actions: 0 };

  return {
    clearings,
    /** Records a block's results so far; may be called again with the same receipts. */
    follow(receipts: Receipts): void {
      for (const clearing of receipts.clearings) clearings.set(clearing.step, clearing);

      for (const { kind, member, fromStep } of receipts.actions.slice(
        taken.receipts === receipts ? taken.actions : 0,
      )) {
        const name = ACTION_KINDS[kind];
        if (name === 'policy') pending = state.pendingPolicies();
        if (name === 'policy-in-force')
          policies.push(pending.findLast((entry) => entry.fromStep === fromStep)!);
        if (name === 'admit') memberships[member] = { fromStep, untilStep: Number.POSITIVE_INFINITY };
        if (name === 'left' || name === 'expelled')
          memberships[member]!.untilStep = Math.min(memberships[member]!.untilStep, fromStep);
      }

      taken = { receipts, actions: receipts.actions.length };
    },
    policyAt: (step: number): Policy => policies.findLast(({ fromStep }) => fromStep <= step)!.policy,
    membersAt: (step: number): number[] =>
      memberships.flatMap(({ fromStep, untilStep }, member) =>
        fromStep <= step && step < untilStep && state.member(member).connectionW > 0 ? [member] : [],
      ),
  };
}

type Timeline = ReturnType<typeof createTimeline>;

function recordOutageStep(
  { genesis, state, ledger }: BlockContext,
  timeline: Timeline,
  step: number,
): OpenedStep {
  const clearing = timeline.clearings.get(step);
  const policy = timeline.policyAt(step);
  const { wholesaleMicroEurPerKwh } = clearing ?? findFallbackValues({ genesis, state }, step);
  const prices = {
    ...stepPrices(genesis, policy, { step, wholesaleMicroEurPerKwh }),
    refundMicroEurPerKwh: 0,
  };
  const gap: Gap = { metering: 'substituted', correctedWh: 0, prices };

  return {
    step,
    policy,
    wholesaleMicroEurPerKwh,
    isPriceStale: ((clearing?.staleFlags ?? 1) & 1) !== 0,
    isOutage: true,
    ...announcedField(state, step),
    endsDay: (step + 1) % stepsPerDay(genesis) === 0,
    fundBeforeNanoEur: ledger.balanceNanoEur(FUND),
    fundAfterNanoEur: ledger.balanceNanoEur(FUND),
    agreements: [],
    offers: [],
    readings: timeline
      .membersAt(step)
      .map((member) => ({ member, importWh: 0, exportWh: 0, bonusBps: BPS_ONE, penaltyBps: BPS_ONE, gap })),
    savingsNanoEur: state.savingsNanoEur(),
  };
}

export interface Recorder {
  /** Executes the next block and returns the steps that it settled. Steps of protocol 5 are left out. */
  take(
    block: Pick<BlockInput, 'height' | 'clockMs' | 'author'>,
    bodies: readonly TransactionBody[],
  ): OpenedStep[];
}

/** Changes `state`, which must be from before `fromStep` cleared. Earlier steps are not recorded. */
export function createRecorder(genesis: Genesis, state: StateStore, fromStep: number): Recorder {
  const timeline = createTimeline(state);
  const steps: OpenedStep[] = [];

  const observer: SettlementObserver = {
    onStep({ receipts }, { step, policy, agreements, offers }, input, fundAfterNanoEur) {
      if (step < fromStep) return;

      timeline.follow(receipts);
      steps.push({
        step,
        policy,
        wholesaleMicroEurPerKwh: state.stepScalars(step).wholesaleMicroEurPerKwh,
        isPriceStale: ((timeline.clearings.get(step)?.staleFlags ?? 1) & 1) !== 0,
        isOutage: false,
        ...announcedField(state, step),
        endsDay: input.endsDay,
        ...(input.guardsRelief && { guardsRelief: true }),
        fundBeforeNanoEur: input.fundNanoEur,
        fundAfterNanoEur,
        agreements,
        offers,
        readings: input.members.map(recordReading),
        savingsNanoEur: state.savingsNanoEur(),
      });
    },
    onOutage(context, first, end) {
      timeline.follow(context.receipts);
      for (let step = Math.max(first, fromStep); step < end; step++) {
        if (rulesOfStep(state, step).settlesOnDelivery) steps.push(recordOutageStep(context, timeline, step));
      }
    },
  };

  return {
    take({ height, clockMs, author }, bodies) {
      const input = { genesis, genesisRoot: state.genesisRoot, state, height, clockMs, author, observer };
      const { receipts, outcome } = executeBlock(input, (apply) =>
        bodies.flatMap((body) => apply(body) ?? []),
      );
      assert(outcome.length === 0, `block ${height} holds an invalid transaction: ${outcome[0]?.code}`);

      timeline.follow(receipts);
      const { nextToSettle } = state.market();
      for (const step of timeline.clearings.keys()) if (step < nextToSettle) timeline.clearings.delete(step);

      return steps.splice(0);
    },
  };
}
