/** The regulator for the duration of one simulation. */

import { localeOf } from '../../chain/protocol/locale.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { loadPolicyFile } from '../../daemon/roles/policy/file.ts';
import type { PolicyStep } from '../../daemon/roles/policy/interface.ts';
import { createObjectiveRegulator } from '../../daemon/roles/policy/objective-regulator.ts';
import { createRegulator, type Regulator } from '../../daemon/roles/policy/regulator.ts';
import type { PolicyResult } from '../../home/analytics/kpi/policy.ts';
import type { HomeModel } from '../../home/household/model.ts';
import type { NodePolicy } from '../../inputs/config/node-policy.ts';
import { type PolicyReport, policyReportOf } from '../../outputs/reports/policy.ts';

export interface PolicyRun {
  readonly regulator: Regulator;
  /** True once the decisions on all steps of the run are final. */
  isComplete(): boolean;
}

/** Drops a decision's payments and sanctions. The regulator validates the rest. */
const keepIncentives = (decision: unknown): unknown =>
  typeof decision === 'object' && decision !== null && 'incentives' in decision
    ? { incentives: decision.incentives }
    : {};

interface PolicyPeriod {
  readonly genesis: Genesis;
  readonly seed: string;
  readonly steps: number;
  readonly nodePolicy: NodePolicy | undefined;
  readonly protectMembers?: boolean | undefined;
  /** The members' models, for the history of their warm-up. */
  readonly models?: readonly (HomeModel | undefined)[];
  /** Labels the policy's log lines. A warm-up applies only the policy's incentives. Default: the run. */
  readonly phase?: 'warm-up' | 'run' | 'estimate' | undefined;
}

/** Calls `run` with the loaded policy or, without a file, with the built-in policy. Throws POLICY_FILE. */
export async function withPolicyFile<T>(
  path: string | undefined,
  { genesis, seed, steps, nodePolicy, protectMembers, models = [], phase = 'run' }: PolicyPeriod,
  run: (policy: PolicyRun) => Promise<T>,
): Promise<{ result: T; customPolicy?: PolicyReport }> {
  if (path === undefined) {
    const history = models.find((model) => model?.start)?.start?.history;
    const regulator = createObjectiveRegulator(genesis, { nodePolicy, protectMembers, history });
    return { result: await run({ regulator, isComplete: () => true }) };
  }

  const file = loadPolicyFile(path, seed, { label: phase });
  const results: PolicyResult[] = [];
  const decide = (view: PolicyStep) => {
    // Nodes keep trading while the last step becomes final.
    if (view.step >= steps) return {};
    return phase === 'warm-up' ? keepIncentives(file.decide(view)) : file.decide(view);
  };

  const regulator = createRegulator(genesis, { decide, onStart: file.onStart }, (result) =>
    results.push(result),
  );

  const isComplete = () => results.some(({ step }) => step >= steps - 1);
  const result = await run({ regulator, isComplete }).finally(file.close);

  const counted = results.filter(({ step }) => step < steps);
  return {
    result,
    customPolicy: policyReportOf(file.name, localeOf(genesis.policy).currency, counted, file.measure),
  };
}
