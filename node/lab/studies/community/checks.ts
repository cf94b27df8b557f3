/** Runs a simulated community to finality and checks that its nodes agree. */

import type { Preset } from '../../../chain/protocol/presets/interface.ts';
import { expectedMs } from '../../../inputs/community/configured.ts';
import { type Check, checkThat, requirePassed } from '../../../outputs/reports/chain/check.ts';
import { checkAgreement, type NodeVerdict } from '../../../outputs/reports/chain/verdict.ts';
import type { HouseholdRun } from '../../simulation/engine/household-run.ts';
import type { StudyProgress } from '../savings/types.ts';

/** Several times the simulated disk's write time for a block. */
const DISK_REST_MS = 50;

async function isFinalOnAll({ nodes }: HouseholdRun, height: number): Promise<boolean> {
  for (const { call } of nodes) {
    if ((await call('chain_getInfo')).finalHeight < height) return false;
  }
  return true;
}

/**
 * Advances time until every node has written its tip. A query for a block that is still being written would hang: it
 * waits for the disk, and virtual time does not advance during a query.
 */
async function restDisks({ simulation }: HouseholdRun): Promise<void> {
  const tips = () => simulation.machines.map(({ core }) => core?.chain.tip().idHex).join();
  for (let before = ''; before !== tips();) {
    before = tips();
    await simulation.run(DISK_REST_MS);
  }
}

export interface RunLimits {
  preset: Preset;
  steps: number;
  signal: AbortSignal;
  /** The run calls this regulator after every block spacing, and waits for its decisions. */
  policy?: { follow(): Promise<void>; isComplete(): boolean };
  onProgress?: ((progress: StudyProgress) => void) | undefined;
}

/** Advances time until the last step is settled in a block that is final on every node; a failure names the cause. */
export async function runUntilFinal(
  run: HouseholdRun,
  { preset, steps, signal, onProgress, policy }: RunLimits,
): Promise<Check> {
  const name = `step ${steps - 1} settled and final`;
  const limitMs = 2 * expectedMs(preset, steps) + 180_000;
  const [first] = run.nodes;
  const { firstStepDelayMs, stepMs, spacingMs } = preset.params;
  let settledAt: number | null = null;

  while (run.simulation.nowMs() < limitMs) {
    signal.throwIfAborted();
    await run.simulation.run(spacingMs);

    const delivered = Math.floor((run.simulation.nowMs() - firstStepDelayMs) / stepMs);
    onProgress?.({ completedSteps: Math.max(0, Math.min(steps, delivered)), steps });

    if (policy) {
      await restDisks(run);
      await policy.follow();
      if (!policy.isComplete()) continue;
    }

    // No need to poll before the last delivery ends.
    if (run.simulation.nowMs() < firstStepDelayMs + steps * stepMs) continue;
    await restDisks(run);

    if (settledAt === null) {
      const step = await first!.call('market_getStep', { step: steps - 1 });
      if (!step.settled) continue;
      settledAt = step.asOf.height;
    }
    if (await isFinalOnAll(run, settledAt)) return checkThat(name, true, `by block ${settledAt}`);
  }

  if (policy && !policy.isComplete())
    return checkThat(name, false, `the policy's decisions are not final after ${limitMs / 1000} s`);
  const reached = settledAt === null ? 'never settled' : `settled by block ${settledAt}, which is not final`;
  return checkThat(name, false, `${reached} after ${limitMs / 1000} s`);
}

/** Each node's verdict at the highest block that is final on all; the first node also re-executes its chain. */
export async function verdictsOf({ nodes }: HouseholdRun): Promise<NodeVerdict[]> {
  const infos = await Promise.all(nodes.map(({ call }) => call('chain_getInfo')));
  const height = Math.min(...infos.map((info) => info.finalHeight));
  return Promise.all(
    nodes.map(async ({ name, call }, i) => {
      const { peerId } = await call('node_info');
      const { items } = await call('chain_getHeaders', { from: height, limit: 1 });
      const { hash, stateRoot } = items[0]!;

      const verdict = {
        name,
        peerId,
        isLight: false,
        height,
        hash,
        stateRoot,
        verified: false,
        problem: null,
        failedHeight: null,
      };
      if (i > 0) return verdict;

      const { ok, checked, firstFailure } = await call('chain_verify', { to: height });
      const verified = ok && checked === height + 1;
      const problem = verified ? null : `${checked} blocks checked; ${firstFailure?.message ?? 'too few'}`;
      return { ...verdict, verified, problem, failedHeight: firstFailure?.height ?? null };
    }),
  );
}

export function checksOf(run: HouseholdRun, verdicts: readonly NodeVerdict[]): Check[] {
  const [first] = verdicts;
  const { height, verified, problem, name } = first!;
  const bans = run.simulation.machines.flatMap((machine) => machine.bans);
  return [
    checkThat('some block is final', height > 0, `final on every node: block ${height}`),
    checkThat(
      'every block executed again on one node',
      verified,
      verified ? `${height + 1} blocks on ${name}` : `${name}: ${problem}`,
    ),
    ...checkAgreement(verdicts),
    checkThat('no node bans another', bans.length === 0, `${bans.length} bans`),
  ];
}

/** Throws CHECK_FAILED. */
export function requireChecks(summary: { checks: readonly Check[]; seed: string }): void {
  requirePassed(
    summary.checks,
    `to reproduce the failure, run the same command again (seed ${summary.seed})`,
  );
}
