/** The homes that a run left worse off, and the parts of each one's saving. */

import { accountFromName } from '../../chain/protocol/accounts.ts';
import type { MemberPayments } from '../../home/analytics/kpi/regulation.ts';
import { isWorseOff } from '../../home/analytics/kpi/stores.ts';
import type { Table } from '../charts/spec.ts';
import { moneyText } from './format.ts';
import type { MemberEnd, RunOutcome } from './outcome.ts';

/** Decimal nanoEUR: saving = sharing - levies + rewards + refunds. */
export interface HomeLoss {
  member: string;
  savingNanoEur: string;
  /** The saving without the fund's payments. */
  sharingNanoEur: string;
  /** With penalties. */
  leviesNanoEur: string;
  /** With bonuses. */
  rewardsNanoEur: string;
  refundsNanoEur: string;
}

/** The homes that the outcome counts as worse off, with the largest loss first. */
export function listLosses(
  { withUnusedEnergy }: RunOutcome,
  members: readonly MemberEnd[],
  payments: ReadonlyMap<number, MemberPayments>,
): HomeLoss[] {
  const losers = members.filter((home) => isWorseOff(home.savingNanoEur, withUnusedEnergy && home));

  const losses = losers.map(({ id, savingNanoEur: onBills }) => {
    const savingNanoEur = withUnusedEnergy?.memberSavingsNanoEur?.[id] ?? onBills;
    const { levies = 0n, rewards = 0n, refunds = 0n } = payments.get(accountFromName(id)!) ?? {};
    return {
      member: id,
      savingNanoEur,
      sharingNanoEur: String(BigInt(savingNanoEur) + levies - rewards - refunds),
      leviesNanoEur: String(levies),
      rewardsNanoEur: String(rewards),
      refundsNanoEur: String(refunds),
    };
  });
  return losses.sort((a, b) => Number(BigInt(a.savingNanoEur) - BigInt(b.savingNanoEur)));
}

/** Levies are negative here, so that each row adds up to its last cell. */
export function tabulateLosses(
  losses: readonly HomeLoss[],
  currency: string,
  nameOf: (id: string) => string,
): Table {
  const titles = ['gain from sharing', 'levies and penalties', 'rewards and bonuses', 'refunds', 'saving'];
  return {
    columns: ['home', ...titles.map((title) => `${title} (${currency})`)],
    rows: losses.map((loss) => [
      nameOf(loss.member),
      ...[
        loss.sharingNanoEur,
        String(-BigInt(loss.leviesNanoEur)),
        loss.rewardsNanoEur,
        loss.refundsNanoEur,
        loss.savingNanoEur,
      ].map((amount) => moneyText(amount)),
    ]),
  };
}
