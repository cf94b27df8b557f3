/** `regulator simulate-policy` on a stopped node's data folder; loaded on demand. */
import { simulatePolicy } from '../../../daemon/api/regulator/simulate-policy.ts';
import { METHODS, type ParamsInput, type Result } from '../../../daemon/rpc/schema/methods.ts';
import { withChainCopy } from '../../../daemon/store/chain/chain-copy.ts';
import { usageError } from '../../../platform/util/usage-error.ts';

/** Works on a copy, so the folder is not modified. Throws USAGE, GENESIS_MISSING and store errors. */
export async function simulatePolicyInFolder(
  dataDir: string,
  asked: ParamsInput<'regulator_simulatePolicy'>,
): Promise<Result<'regulator_simulatePolicy'>> {
  const checked = METHODS.regulator_simulatePolicy.params().safeParse(asked);
  if (!checked.success) {
    const [issue] = checked.error.issues;
    throw usageError(
      `${issue?.path.join('.') ?? ''} ${issue?.message ?? 'invalid policy'}`.trim(),
      'list the policy fields: wattmesh regulator policy --json',
    );
  }
  return withChainCopy(dataDir, (chain) => simulatePolicy(chain, checked.data));
}
