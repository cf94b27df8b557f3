/** Collects an agent's decisions step by step, before its bounded logs evict them. */

import { openSteps, sendWindow } from '../../../chain/market/windows.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { Agent, Decision } from '../../../home/agent/interface.ts';
import type { NegotiationDecision } from '../../../home/agent/negotiation/decisions.ts';
import { findDecisionMs } from '../../../home/agent/prosumer.ts';
import type { Result } from '../../rpc/schema/methods.ts';

type Decisions = Result<'prosumer_getDecisions'>;
export type RecordedPlan = Decisions['steps'][number];
export type RecordedTalk = Decisions['negotiations'][number];

/** What one home decided for one step. */
export interface StepRecord {
  step: number;
  /** False: the node stopped or restarted during the step, so decisions may be missing. */
  isWhole: boolean;
  /** Null: the agent made none, for example because it started too late. */
  plan: RecordedPlan | null;
  negotiations: RecordedTalk[];
  /** The limits in the reasons then follow from the home's own tariff. */
  hasOwnTariff: boolean;
  controller?: Decisions['controller'];
}

/** Where a home's records go. Only a step that is not whole is continued, and steps descend only after a handover. */
export interface DecisionSink {
  /** The first step that may still be written; null: nothing has been written. */
  nextStep(): number | null;
  append(record: StepRecord): void;
}

export interface DecisionCollector {
  /** Records the steps that the agent has finished with. Call it after the agent has seen a tip. */
  collect(clockMs: number): void;
  /** Records what is left, because the agent ends. */
  close(): void;
}

interface CollectorOptions {
  genesis: Genesis;
  agent: Pick<Agent, 'decisions' | 'negotiations' | 'controllerTally'>;
  sink: DecisionSink;
  hasOwnTariff: boolean;
  /** The market clock and the node's own, when the agent starts. */
  clockMs: number;
  nowMs: number;
  /** Whether an earlier agent of this home is known to have run. */
  isRestart: boolean;
  /** The agent continues these steps of its predecessor, and has missed nothing since `restartedMs`. */
  resumed?: { restartedMs: number | null; steps: readonly number[] } | undefined;
}

export function describePlan(decision: Decision): RecordedPlan {
  const { step, atMs, loadWh, pvWh, storedBeforeWh, storedAfterWh, imbalanceWh, side } = decision;
  const { energyWh, contractedWh, limitMicroEurPerKwh, battery, reason } = decision;
  return {
    step,
    ...(atMs !== undefined && { atMs: Math.floor(atMs) }),
    loadWh,
    pvWh,
    storedBeforeWh,
    storedAfterWh,
    imbalanceWh,
    side,
    energyWh,
    contractedWh,
    limitMicroEurPerKwh,
    battery,
    reason,
  };
}

export function describeNegotiation(decision: NegotiationDecision): RecordedTalk {
  const { atMs, step, kind, account, dialogue, energyWh, priceMicroEurPerKwh, reason, others } = decision;
  return {
    atMs: Math.floor(atMs),
    step,
    kind,
    energyWh,
    priceMicroEurPerKwh,
    reason,
    partner: account === null ? null : accountName(account),
    ...(dialogue !== undefined && { dialogue }),
    others: others.map((other) => ({ member: accountName(other.account), reason: other.reason })),
  };
}

function readStep({ agent, hasOwnTariff }: CollectorOptions, step: number, isWhole: boolean): StepRecord {
  const plan = agent.decisions().findLast((decision) => decision.step === step);
  const negotiations = agent.negotiations().filter((decision) => decision.step === step);

  return {
    step,
    isWhole,
    plan: plan === undefined ? null : describePlan(plan),
    negotiations: negotiations.map(describeNegotiation),
    hasOwnTariff,
    ...(agent.controllerTally && { controller: { ...agent.controllerTally } }),
  };
}

export function collectDecisions(options: CollectorOptions): DecisionCollector {
  const { genesis, sink, resumed } = options;
  const recordedUntil = sink.nextStep();
  const isRestart = options.isRestart || recordedUntil !== null;
  const restartedMs = resumed ? resumed.restartedMs : isRestart ? options.nowMs : null;

  let open = openSteps(genesis, options.clockMs);
  let nextStep = Math.min(recordedUntil ?? (isRestart ? 0 : open.first), ...(resumed?.steps ?? []));

  // An empty first line shows where the record begins, even if the node is killed before it finishes a step.
  if (recordedUntil === null) sink.append(readStep(options, nextStep, false));

  const recordUntil = (endStep: number): void => {
    for (; nextStep < endStep; nextStep++) {
      // While it catches up, an agent plans steps that closed when it was down. It never acts on those plans.
      const window = sendWindow(genesis, nextStep);
      if (restartedMs !== null && restartedMs >= window.untilMs) continue;

      // An earlier agent may have decided on a step that was due before the restart.
      const wasSeenFromStart = restartedMs === null || restartedMs < findDecisionMs(window);
      const record = readStep(options, nextStep, wasSeenFromStart && nextStep < open.first);
      if (record.isWhole || record.plan !== null || record.negotiations.length > 0) sink.append(record);
    }
  };

  return {
    collect(clockMs) {
      open = openSteps(genesis, clockMs);
      // The agent logs a step's void contracts one step after its orders have closed.
      recordUntil(open.first - 1);
    },
    close: () => recordUntil(open.end),
  };
}
