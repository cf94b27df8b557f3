/** What a block does to each balance. System accounts have no statement, so they mirror the members' lines. */

import { assert } from '../../platform/util/errors.ts';
import { POSTING_FLOWS, postedNanoEur } from '../market/postings.ts';
import { FUND, isSystemAccount, NETWORK_OPERATOR, TREASURY } from '../protocol/accounts.ts';
import { ACTION_KINDS } from '../protocol/action-kinds.ts';
import type { PostingKind } from '../protocol/membership.ts';
import type { RegulatorAction } from '../protocol/receipts.ts';
import type { Genesis } from '../protocol/types.ts';
import type { Line } from './statement-lines.ts';

export interface BalanceChange {
  account: number;
  amountNanoEur: bigint;
  /** Empty for a system account. */
  lines: readonly Line[];
}

const sumAmounts = (parts: readonly { amountNanoEur: bigint }[]): bigint =>
  parts.reduce((sum, { amountNanoEur }) => sum + amountNanoEur, 0n);

function listSystemChanges(lines: readonly Line[], actions: readonly RegulatorAction[]): BalanceChange[] {
  const amounts = new Map<number, bigint>();
  const add = (account: number, nanoEur: bigint) =>
    amounts.set(account, (amounts.get(account) ?? 0n) + nanoEur);

  // The parts of one line go to different accounts. A value between members is in the lines of both.
  for (const { counterparty, valueNanoEur, feeNanoEur, bonusNanoEur, penaltyNanoEur } of lines) {
    if (isSystemAccount(counterparty)) add(counterparty, -valueNanoEur);
    add(NETWORK_OPERATOR, -feeNanoEur);
    add(FUND, -bonusNanoEur - penaltyNanoEur);
  }

  // A posting to a system account is in no member's line.
  for (const action of actions) {
    if (action.posting === undefined || !isSystemAccount(action.member)) continue;

    const { counterparty } = POSTING_FLOWS[ACTION_KINDS[action.kind] as PostingKind];
    add(action.member, postedNanoEur(action));
    add(counterparty, -postedNanoEur(action));
  }

  return [...amounts]
    .filter(([, amountNanoEur]) => amountNanoEur !== 0n)
    .map(([account, amountNanoEur]) => ({ account, amountNanoEur, lines: [] }));
}

/** Lists the members that have a line and the system accounts that changed, by account number. */
export function listBalanceChanges(
  linesByMember: ReadonlyMap<number, readonly Line[]>,
  actions: readonly RegulatorAction[],
): BalanceChange[] {
  const members = [...linesByMember]
    .filter(([, lines]) => lines.length > 0)
    .map(([account, lines]) => ({ account, amountNanoEur: sumAmounts(lines), lines }));
  const allLines = members.flatMap(({ lines }) => lines);

  const changes = [...members, ...listSystemChanges(allLines, actions)];
  assert(sumAmounts(changes) === 0n, 'the balance changes of a block do not add up to zero');
  return changes.sort((a, b) => a.account - b.account);
}

/** The changes of block 0: the treasury's grant to the fund. */
export function listGenesisChanges({ grantNanoEur }: Genesis): BalanceChange[] {
  if (grantNanoEur === 0n) return [];

  return [
    { account: FUND, amountNanoEur: grantNanoEur, lines: [] },
    { account: TREASURY, amountNanoEur: -grantNanoEur, lines: [] },
  ];
}
