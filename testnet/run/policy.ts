/** Asks the regulator's node for the results of its policy file. */

import { localeOf } from '../../node/chain/protocol/locale.ts';
import { callOf, type RpcCall } from '../../node/daemon/rpc/client-pool.ts';
import type { PolicyResult } from '../../node/home/analytics/kpi/policy.ts';
import { presetOf } from '../../node/inputs/community/configured.ts';
import type { Manifest } from '../../node/inputs/community/manifest.ts';
import { hashPolicyFile } from '../../node/inputs/community/testnet-file.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import { type PolicyReport, policyReportOf } from '../../node/outputs/reports/policy.ts';
import { ignoreFailure } from '../checks/patient-call.ts';

interface Regulated {
  testnet: { manifest: Manifest };
  addresses: readonly NodeAddress[];
  steps: number;
}

/** Asks the regulator for the policy's results; null while it does not answer. */
function askResults({ testnet, addresses, steps }: Regulated, callAt: (url: string) => RpcCall) {
  const regulator = testnet.manifest.nodes.find(({ roles }) => roles.includes('regulator'))!;
  const { url } = addresses.find(({ name }) => name === regulator.name)!;
  return callAt(url)('lab_getPolicyResults', { steps }).catch(ignoreFailure);
}

export async function askPolicyComplete(run: Regulated): Promise<boolean> {
  return (await askResults(run, (url) => callOf({ url })))?.isComplete === true;
}

/** Whether exactly this version of the file decided all of the steps. */
export async function wasDecidedByFile(
  run: Regulated,
  path: string,
  callAt: (url: string) => RpcCall,
): Promise<boolean> {
  const hashes = (await askResults(run, callAt))?.fileHashes ?? [];
  return hashes.length === 1 && hashes[0] === hashPolicyFile(path);
}

/**
 * Reports what the policy file decided; undefined without one. If the regulator is silent, the report has no steps,
 * which fails the policy's check.
 */
export async function askPolicyReport(
  run: Regulated,
  callAt: (url: string) => RpcCall,
): Promise<PolicyReport | undefined> {
  const { manifest } = run.testnet;
  if (manifest.policyFile === undefined) return undefined;

  const answer = await askResults(run, callAt);
  const { currency } = localeOf(presetOf(manifest).policy);
  const results = (answer?.results ?? []) as unknown as PolicyResult[];
  return policyReportOf(answer?.policy ?? manifest.policyFile, currency, results, answer?.measure);
}
