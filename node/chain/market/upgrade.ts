/** Activation of a protocol version (docs/protocol.md, section 16.2). */
import { NOBODY } from '../protocol/accounts.ts';
import { createBody } from '../protocol/codec.ts';
import type { StateStore } from '../protocol/state-store.ts';
import type { Genesis, TransactionBody, Upgrade } from '../protocol/types.ts';
import { isKnownVersion, rulesOfVersion } from '../protocol/versions.ts';
import { addAction, NO_TRANSACTION } from './actions.ts';
import type { BlockContext } from './context.ts';
import { type Violation, violation } from './violation.ts';
import { orderWindow } from './windows.ts';

/** Market clock from which an upgrade activates: one step before `fromStep` opens for orders. */
export function activationMs(genesis: Genesis, { fromStep }: Pick<Upgrade, 'fromStep'>): number {
  return orderWindow(genesis, fromStep - 1).fromMs;
}

/** The state upgrade, also applied to a genesis state. No field of an earlier version changes. */
export function upgradeState(state: StateStore, upgrade: Upgrade): StateStore {
  const rules = rulesOfVersion(upgrade.version);
  if (!rules.hasExtensions) return state;

  state.extend();
  if (rules.announcesIncentives) state.addIncentives();
  state.setSchedule({ activated: [...state.schedule().activated, upgrade], pending: [] });
  return state;
}

/** Activates the scheduled upgrade in the first block at or after its activation time, before the market phases. */
export function activateScheduled(context: BlockContext): void {
  const { genesis, state, clockMs } = context;
  const [upgrade] = state.schedule().pending;
  if (upgrade === undefined || clockMs < activationMs(genesis, upgrade) || !isKnownVersion(upgrade.version))
    return;

  upgradeState(state, upgrade);
  const action = { member: NOBODY, fromStep: upgrade.fromStep, untilStep: upgrade.version };
  addAction(context, { kind: 'upgrade-in-force', ...action, transaction: NO_TRANSACTION });
}

/** The message that the regulators sign for an upgrade file. */
export function upgradeFileBody(upgrade: Upgrade): TransactionBody {
  return createBody({ kind: 'upgrade', step: upgrade.fromStep, account: 0, sequence: 0, payload: upgrade });
}

/** The scheduled upgrade if this software does not implement it: hosts warn until `activationMs`, then stop. */
export function findUnsupportedUpgrade(
  genesis: Genesis,
  state: Pick<StateStore, 'schedule'>,
): (Upgrade & { activationMs: number }) | null {
  const [pending] = state.schedule().pending;
  if (pending === undefined || isKnownVersion(pending.version)) return null;

  return { ...pending, activationMs: activationMs(genesis, pending) };
}

/** Null if this software can execute a block on `state` at the market clock. */
export function checkSupported(
  genesis: Genesis,
  state: Pick<StateStore, 'schedule'>,
  clockMs: number,
): Violation | null {
  const upgrade = findUnsupportedUpgrade(genesis, state);
  if (upgrade === null || clockMs < upgrade.activationMs) return null;

  return violation(
    'PROTOCOL_UNSUPPORTED',
    `the chain uses protocol ${upgrade.version} from step ${upgrade.fromStep}; install a release that supports it`,
  );
}
