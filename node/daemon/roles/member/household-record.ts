/** Connects a home's agent to the record of its decisions. */
import type { Agent } from '../../../home/agent/interface.ts';
import { collectDecisions, type DecisionCollector } from './decision-record.ts';
import type { MemberServicesOptions } from './options.ts';

/** Null unless the home is simulated or a testnet's own. `restartedMs` is null for a home's first agent. */
export function openRecord(
  { decisions: sink, genesis, model, core, ports }: MemberServicesOptions,
  agent: Agent,
  restartedMs: number | null,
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
  });
}
