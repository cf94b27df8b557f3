/** Warns of tariff bands that the chain's steps cannot follow. */
import type { StateStore } from '../../chain/protocol/state-store.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { unalignedBands } from '../../inputs/tariffs/alignment.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

/** Checks scheduled tariffs too, while they can still be corrected. Needs a proven state. */
export function bandWarnings(genesis: Genesis, state: StateStore): Warning[] {
  const policies = [state.policy(), ...state.pendingPolicies().map(({ policy }) => policy)];
  const problems = policies.flatMap(
    ({ tariff }) => unalignedBands(tariff.bands, genesis.params.stepNominalMs) ?? [],
  );
  return problems.slice(0, 1).map((problem) => ({ code: 'TARIFF_BAND_UNALIGNED', ...problem }));
}
