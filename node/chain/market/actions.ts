/** Action receipts: measures affecting a member, caused by the regulator, its policy or the member. */
import { ACTION_KINDS, type ActionKind } from '../protocol/action-kinds.ts';
import type { RegulatorAction } from '../protocol/receipts.ts';
import type { BlockContext } from './context.ts';

/** Transaction id of an action caused by the policy, not by a transaction. */
export const NO_TRANSACTION: Uint8Array = new Uint8Array(32);

export function addAction(
  context: BlockContext,
  action: Omit<RegulatorAction, 'kind'> & { kind: ActionKind },
): void {
  context.receipts.actions.push({ ...action, kind: ACTION_KINDS.indexOf(action.kind) });
}
