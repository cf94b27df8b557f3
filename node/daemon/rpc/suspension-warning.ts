/** Detects a suspension that shortens an earlier one: on the chain, a member's latest suspension sets the end. */
import { accountName } from '../../chain/protocol/accounts.ts';
import type { Result } from './schema/methods.ts';

/** The parameters of `tx_getPending` for the decrees that wait for a block. */
export const WAITING_DECREES = { account: 'regulator', limit: 500 } as const;

/** The first step in which a member may trade again, once the waiting decrees are mined. A lift sets it to 0. */
export function findSuspensionEnd(
  member: Pick<Result<'prosumer_get'>, 'id' | 'suspendedUntilStep'>,
  waiting: Result<'tx_getPending'>['items'],
): number {
  const last = waiting.findLast(
    ({ kind, invalid, payload }) =>
      kind === 'suspend' && invalid === undefined && accountName(Number(payload.member)) === member.id,
  );
  return last === undefined ? member.suspendedUntilStep : Number(last.payload.untilStep);
}

/** The warning for a new end that comes before the present one, else null. */
export function warnOfShortening(member: string, presentEnd: number, untilStep: number): string | null {
  if (untilStep >= presentEnd) return null;
  return `this shortens the suspension of ${member}, which would end after step ${untilStep - 1} instead of step ${presentEnd - 1}`;
}
