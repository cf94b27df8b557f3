/** Connects a home's agent to the record of its decisions. */
import type { Agent } from '../../../home/agent/interface.ts';
import { collectDecisions, type DecisionCollector } from './decision-record.ts';
import type { MemberServicesOptions } from './options.ts';
import type { Inheritance } from './succession.ts';

/** Null unless the home is simulated or a testnet's own. */
export function openRecord(
  { decisions: sink, genesis, model, core, ports }: MemberServicesOptions,
  agent: Agent,
  { restartedMs, handover }: Inheritance,
): DecisionCollector | null {
  if (sink === undefined) return null;

  const clockMs = core().clockMs();
  return collectDecisions({
    genesis,
    agent,
    sink,
    hasOwnTariff: model?.supplier !== undefined,
    clockMs,
    nowMs: Math.max(ports.nowMs(), clockMs),
    isRestart: restartedMs !== null,
    resumed: handover && { restartedMs, steps: handover.steps.map(({ decision }) => decision.step) },
  });
}
