/** The steps that a report can cover without waiting. */

import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { presetOf } from '../../node/inputs/community/configured.ts';
import type { Manifest } from '../../node/inputs/community/manifest.ts';
import { countClosedSteps, type NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { shellWord } from '../../node/platform/util/shell-word.ts';
import { MAX_RUN_STEPS } from '../../node/platform/util/time.ts';
import { ignoreSilence } from '../checks/patient-call.ts';
import { currentTestnet, resolveLinks } from '../launcher/locate.ts';
import { askTips, type Tip } from '../network/observer.ts';

/**
 * Counts the steps on which the policy's decision is final. Only then are their results complete, and only the
 * regulator's node knows it.
 */
async function countDecidedSteps(manifest: Manifest, addresses: readonly NodeAddress[]): Promise<number> {
  const regulator = addresses[manifest.nodes.findIndex(({ roles }) => roles.includes('regulator'))];
  if (manifest.policyFile === undefined || regulator === undefined) return Infinity;

  // The policy's own check reports a silent regulator.
  const answer = await callOf(regulator)('lab_getPolicyResults', { steps: MAX_RUN_STEPS }).catch(
    ignoreSilence,
  );
  return answer === null ? Infinity : Number(answer.results.at(-1)?.step ?? -1) + 1;
}

/** Finality takes its depth in blocks, and more while it waits for a quorum of different miners. */
const FINALITY_DEPTHS = 5;

interface Wanted {
  /** The least number of steps; default: one. */
  steps?: number | undefined;
  /** The folder of a testnet that `testnet advance` can move. */
  pacedDir?: string | undefined;
  /** What keeps blocks from becoming final, with its remedy. */
  obstacle?: string | undefined;
}

/** Names the advance after which the steps are final. */
function adviseAdvance(
  manifest: Manifest,
  tips: readonly Tip[],
  { steps = 1, pacedDir, obstacle }: Wanted,
): string {
  const { finalityDepth, spacingMs, stepMs } = presetOf(manifest).params;
  const margin = Math.ceil((FINALITY_DEPTHS * finalityDepth * spacingMs) / stepMs);
  const last = Math.max(steps - 1, ...tips.map(({ info }) => info.step - 1)) + margin;

  const isDefault = resolveLinks(pacedDir!) === resolveLinks(currentTestnet() ?? '');
  const command = `wattmesh testnet advance --to-step ${last}${isDefault ? '' : ` --dir ${shellWord(pacedDir!)}`}`;
  return [
    ...(obstacle ? [obstacle] : []),
    `before you repeat the report, advance the clock: ${command}`,
  ].join('\n');
}

/** Finds the steps that are settled in a block that is final on every running node. Throws TESTNET_NOT_READY for too few. */
export async function findFinalSteps(
  manifest: Manifest,
  addresses: readonly NodeAddress[],
  stopped: readonly string[],
  wanted: Wanted = {},
): Promise<{ steps: number; height: number }> {
  const decided = await countDecidedSteps(manifest, addresses);
  const tips = await askTips(addresses.filter(({ name }) => !stopped.includes(name)));
  const height = Math.min(...tips.map(({ info }) => info.finalHeight));
  const full = tips.find(({ isLight }) => !isLight);

  let closed = 0;
  for (let at = height; full !== undefined && at > 0 && closed === 0; at--) {
    const { receipts } = await callOf(full)('chain_getBlock', { height: at });
    closed = receipts === null ? 0 : countClosedSteps(receipts);
  }

  const steps = Math.min(closed, decided);
  if (steps >= (wanted.steps ?? 1)) return { steps: wanted.steps ?? steps, height };

  const remedy =
    wanted.pacedDir === undefined
      ? 'try again later, or wait for the first step with --steps 1 instead of --all'
      : adviseAdvance(manifest, tips, wanted);
  throw new WattmeshError({
    code: 'TESTNET_NOT_READY',
    message:
      steps === 0
        ? 'no step is final on every running node yet'
        : `only ${steps} of ${wanted.steps} steps are final on every running node`,
    remedy: steps === 0 ? remedy : `${remedy}\nor report only those: add --all`,
  });
}
