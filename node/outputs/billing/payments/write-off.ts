/** Gives up a debt, or a credit that nobody claims. */
import { usageError } from '../../../platform/util/usage-error.ts';
import { listUnconfirmedOrders, uncoveredCents } from '../books/account.ts';
import { deriveHandle, ensureAccount } from '../books/ledger.ts';
import type { Booking } from '../books/records.ts';
import { centsText } from '../cents.ts';
import { findAccount } from './decisions.ts';
import { addRecord, type Draft, findUnusedId } from './draft.ts';

interface WriteOff {
  readonly member: string;
  /** Without a sign. Default: all that is open. */
  readonly cents?: number | undefined;
  readonly reason: string;
}

/** A repeated write-off of the same day changes nothing. Throws USAGE. */
export function writeOff(draft: Draft, { member, cents: partCents, reason }: WriteOff): Booking {
  const key = findAccount(draft, member);
  const account = ensureAccount(draft.ledger, key);

  const repeated = account.writeOffs.find(
    ({ date, reference, cents, reverses }) =>
      !reverses &&
      date === draft.today &&
      reference === reason &&
      Math.abs(cents) === (partCents ?? Math.abs(cents)),
  );
  if (repeated) return repeated;

  // The first document states the opening balance, which must not include a write-off.
  if (account.documents.length === 0)
    throw usageError(`"${member}" has no invoice yet`, 'write its balance off after its first invoice');

  // Until the bank confirms an order, the open amount is not known.
  const [order] = listUnconfirmedOrders(account);
  if (order)
    throw usageError(
      `no bank statement confirms the order of ${order.number} for "${member}"`,
      `book the statement first, or run "billing pay" with --not-executed ${order.number}`,
    );

  const openCents = uncoveredCents(account);
  const cents = partCents === undefined ? openCents : partCents * Math.sign(openCents);
  if (cents === 0 || Math.abs(cents) > Math.abs(openCents)) {
    const last = account.writeOffs.at(-1);
    throw usageError(
      `"${member}" has an open balance of ${centsText(openCents)}`,
      `write off no more than that${last ? `; the last write-off has the id ${deriveHandle(last)}` : ''}`,
    );
  }

  addRecord(draft, {
    type: 'booking',
    id: findUnusedId(draft, `write-off:${key}`),
    date: draft.today,
    cents,
    account: key,
    number: null,
    source: 'write-off',
    entry: null,
    order: null,
    reference: reason,
  });
  return account.writeOffs.at(-1)!;
}
