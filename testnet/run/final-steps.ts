/** The steps that a report can cover without waiting. */

import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import type { Manifest } from '../../node/inputs/community/manifest.ts';
import { countClosedSteps, type NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { MAX_RUN_STEPS } from '../../node/platform/util/time.ts';
import { ignoreSilence } from '../checks/patient-call.ts';
import { askTips } from '../network/observer.ts';

/** A step's results are complete once the policy's decision on it is final, which only the regulator's node knows. */
async function countDecidedSteps(manifest: Manifest, addresses: readonly NodeAddress[]): Promise<number> {
  const regulator = addresses[manifest.nodes.findIndex(({ roles }) => roles.includes('regulator'))];
  if (manifest.policyFile === undefined || regulator === undefined) return Infinity;

  // The policy's own check reports a silent regulator.
  const answer = await callOf(regulator)('lab_getPolicyResults', { steps: MAX_RUN_STEPS }).catch(
    ignoreSilence,
  );
  return answer === null ? Infinity : Number(answer.results.at(-1)?.step ?? -1) + 1;
}

/** Finds the steps that are settled in a block that is final on every running node. Throws TESTNET_NOT_READY. */
export async function findFinalSteps(
  manifest: Manifest,
  addresses: readonly NodeAddress[],
  stopped: readonly string[],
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
  if (steps > 0) return { steps, height };

  throw new WattmeshError({
    code: 'TESTNET_NOT_READY',
    message: 'no step is final on every running node yet',
    remedy: 'try again later, or wait for the first step with --steps 1 instead of --all',
  });
}
