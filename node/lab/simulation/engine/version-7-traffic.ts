/** Traffic around version 7: its upgrade, announcements, and oracles that fail. */
import type { Core } from '../../../chain/core/node.ts';
import { openSteps } from '../../../chain/market/windows.ts';
import { createBody } from '../../../chain/protocol/codec.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import type { Payloads, TransactionBody } from '../../../chain/protocol/types.ts';
import { stateVersion } from '../../../chain/protocol/versions.ts';
import type { Rng } from '../../../platform/util/rng.ts';

const RATES = [0, 0, 1500, 30_001, 200_000];

/** `scheduleAtStep`: a version 6 chain schedules the upgrade once that step has cleared; null means never. */
export function version7Decrees(
  rng: Rng,
  core: Core,
  state: StateStore,
  scheduleAtStep: number | null,
): TransactionBody[] {
  const { genesis } = core.chain.rules;
  const { first, end } = openSteps(genesis, core.clockMs());
  const { adminSequence, nextToClear } = state.market();
  const slot = { step: first, account: 0, sequence: adminSequence };
  const version = stateVersion(state);

  if (version === 7 && rng.below(8) === 0) {
    const rate = () => RATES[rng.below(RATES.length)]!;
    const entries = [1, 2, 3].map((ahead) => ({
      step: end + ahead,
      importLevyMicroEurPerKwh: rate(),
      exportLevyMicroEurPerKwh: rate(),
      sharedRewardMicroEurPerKwh: rate(),
    }));
    return [createBody({ kind: 'announce', ...slot, payload: { entries } })];
  }

  // One step later than the time lock requires, so that the decree may wait for a block.
  const fromStep = end + 2 + genesis.params.timeLockSteps;
  const isScheduled = state.schedule().pending.some((pending) => pending.fromStep <= fromStep);
  if (version !== 6 || isScheduled || nextToClear < (scheduleAtStep ?? Infinity)) return [];
  return [createBody({ kind: 'upgrade', ...slot, payload: { version: 7, fromStep } })];
}

/** By step, in turn: two reports that agree, two that may not, and negative prices. Null: the oracle is silent. */
export function version7Report(step: number, oracle: number, drawn: Payloads['observation']) {
  const turn = step % 7;
  if (turn === 1 || turn === 4) return { ...drawn, wholesaleMicroEurPerKwh: -drawn.wholesaleMicroEurPerKwh };
  if (turn > 3 || turn === 0) return drawn;
  if (oracle === 2) return null;
  return turn === 2 ? { ...drawn, wholesaleMicroEurPerKwh: 450_000 + 1000 * oracle } : drawn;
}
