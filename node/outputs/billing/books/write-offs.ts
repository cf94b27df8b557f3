/** A write-off is no payment: whatever would turn it into a credit reverses it instead. */

import { sumCents } from '../cents.ts';
import {
  type Account,
  balanceCents,
  listUnconfirmedOrders,
  uncoveredCents,
  type WriteOff,
} from './account.ts';
import { listOpenItems, openDemandCents } from './open-items.ts';
import type { Booking } from './records.ts';

/** The write-offs of debts (sign 1) or credits (-1), with what is left of each without its sign; newest first. */
function listStanding({ writeOffs }: Account, sign: number) {
  return writeOffs
    .filter(({ reverses }) => reverses === undefined)
    .map((writeOff) => {
      const reversals = writeOffs.filter(({ reverses }) => reverses === writeOff.id);
      return { writeOff, cents: sign * sumCents([writeOff, ...reversals]) };
    })
    .filter(({ cents }) => cents > 0)
    .reverse();
}

/** The documents that were issued before the newest write-off that stands. */
function listCovered(account: Account, sign: number) {
  const [newest] = listStanding(account, sign);
  return account.documents.slice(0, newest ? account.writtenOffItems.get(newest.writeOff.id)!.length - 1 : 0);
}

/** The balance once the payouts under way have left. A direct debit can still fail. */
const certainCents = (account: Account): number =>
  balanceCents(account) - sumCents(listUnconfirmedOrders(account).filter(({ cents }) => cents < 0));

export function addWriteOff(account: Account, writeOff: WriteOff): void {
  const before = listOpenItems(account).items;
  account.writeOffs.push(writeOff);

  const after = listOpenItems(account).items;
  const cleared = before.map(({ number, cents }, i) => ({ number, cents: cents - after[i]!.cents }));
  account.writtenOffItems.set(writeOff.id, cleared);
}

/** Reverses up to `cents` of the write-offs that have its sign. */
export function reverseWriteOffs(account: Account, cents: number, cause: Pick<Booking, 'id' | 'date'>): void {
  const sign = Math.sign(cents);
  let restCents = Math.abs(cents);

  for (const { writeOff, cents: standingCents } of listStanding(account, sign)) {
    const partCents = Math.min(restCents, standingCents);
    if (partCents === 0) return;

    restCents -= partCents;
    account.writeOffs.push({
      ...writeOff,
      id: `${writeOff.id} reversed by ${cause.id}`,
      // A statement can show a payment from before the write-off.
      date: cause.date > writeOff.date ? cause.date : writeOff.date,
      cents: -sign * partCents,
      reverses: writeOff.id,
    });
  }
}

/**
 * The part of a payment that nothing open explains. If it quotes a document from before a write-off, only those
 * documents count. `account` does not hold the payment yet.
 */
export function findExcess(account: Account, { cents, number, order }: Booking): number {
  const sign = Math.sign(cents);
  if (sign < 0 && order?.state === 'confirmed') return 0;

  const covered = listCovered(account, sign).map(({ invoice }) => invoice.number);
  const openCents =
    number !== null && covered.includes(number)
      ? openDemandCents(listOpenItems(account).items, covered.at(-1)!)
      : certainCents(account);

  return sign * Math.max(0, sign * cents - Math.max(0, sign * openCents));
}

type NewDocument = { month: string; totalCents: number; openingChangeCents: number };

/** How much a new document reverses. `account` holds its change of the opening balance, but not its total. */
export function findReversal(
  account: Account,
  { month, totalCents, openingChangeCents }: NewDocument,
): number {
  const limit = (sign: number, cents: number) =>
    Math.max(0, Math.min(cents, sumCents(listStanding(account, sign))));
  const findReduction = (sign: number) => {
    const isCovered = listCovered(account, sign).some(({ issue }) => issue.month === month);
    return -sign * (openingChangeCents + (isCovered ? totalCents : 0));
  };

  // A member gets no credit, whatever its cause, while a debt of its own is written off.
  const creditCents = -Math.min(uncoveredCents(account), certainCents(account) + totalCents);
  return limit(1, Math.max(findReduction(1), creditCents)) - limit(-1, findReduction(-1));
}
