/** Detects a suspension that shortens an earlier one: on the chain, a member's latest suspension sets the end. */
import { accountName } from '../../chain/protocol/accounts.ts';
import type { Result } from './schema/methods.ts';

/** The parameters of `tx_getPending` for the decrees that wait for a block. */
export const WAITING_DECREES = { account: 'regulator', limit: 500 } as const;

/** The `untilStep` of a lift. */
const LIFTED = 0;

/** Sequence numbers have 16 bits, and wrap around. */
const isLater = (sequence: number, other: number): boolean => ((sequence - other) & 0xffff) < 0x8000;

/** The first step in which a member may trade again, once the waiting decrees are mined. A lift sets it to 0. */
export function findSuspensionEnd(
  member: Pick<Result<'prosumer_get'>, 'id' | 'suspendedUntilStep'>,
  waiting: Result<'tx_getPending'>['items'],
): number {
  // A new decree fills a gap in the sequence, so it comes before those behind the gap.
  const earlier = waiting
    .filter(({ kind, invalid, behindGap }) => kind === 'suspend' && invalid === undefined && !behindGap)
    .filter(({ payload }) => accountName(Number(payload.member)) === member.id);
  if (earlier.length === 0) return member.suspendedUntilStep;

  // The list is in the order of expiry, but blocks take decrees in the order of their sequence.
  const last = earlier.reduce((a, b) => (isLater(b.sequence, a.sequence) ? b : a));
  return Number(last.payload.untilStep);
}

/** The warning for a new end that comes before the present one, else null. */
export function warnOfShortening(member: string, presentEnd: number, untilStep: number): string | null {
  if (untilStep === LIFTED || untilStep >= presentEnd) return null;
  return `this shortens the suspension of ${member}, which would end after step ${untilStep - 1} instead of step ${presentEnd - 1}`;
}
