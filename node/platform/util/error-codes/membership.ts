/** The member life cycle and postings. */
import type { ErrorTable } from './categories.ts';

export const MEMBERSHIP_ERRORS = {
  ADMIT_CREDIT_LIMIT: [
    'adminRejected',
    'The household asks for unusually much credit; name the limit to grant.',
  ],
  AMEND_RANGE: ['adminRejected', 'The change to the member is empty, out of range or not allowed.'],
  MEMBERS_UNMETERED: ['failure', 'The readings of some members have stopped, so their energy is not shared.'],
  MEMBER_KEY_REPLACED: ['failure', 'The node lacks the account key that its member has, or is about to get.'],
  MEMBER_LEFT: ['rejected', 'The member has left and is no longer settled.'],
  METER_RECORD: ['rejected', 'The opening or closing registers cannot be recorded.'],
  POSTING_DUPLICATE: ['adminRejected', 'The reference or period is already booked; nothing was changed.'],
  POSTING_PERIOD: ['adminRejected', 'The period of a posting is empty or not settled yet.'],
  POSTING_RANGE: [
    'adminRejected',
    'The kind, amount or reference of a posting is invalid, or an account is at its turnover limit.',
  ],
} as const satisfies ErrorTable;
