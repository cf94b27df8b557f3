/** The parts of each home's saving in a run. */

import { accountFromName } from '../../chain/protocol/accounts.ts';
import type { MemberPayments } from '../../home/analytics/kpi/regulation.ts';
import { isWorseOff } from '../../home/analytics/kpi/stores.ts';
import type { Table } from '../charts/spec.ts';
import { moneyText } from './format.ts';
import type { MemberEnd, RunOutcome } from './outcome.ts';

/** Decimal nanoEUR: saving = sharing - levies + rewards + refunds. */
export interface HomeSaving {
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

/** Splits every home's saving, the lowest first. `worseOff` has the homes that the outcome counts as such. */
export function splitSavings(
  { withUnusedEnergy }: RunOutcome,
  members: readonly MemberEnd[],
  payments: ReadonlyMap<number, MemberPayments>,
): { homeSavings: HomeSaving[]; worseOff: HomeSaving[] } {
  const homeSavings = members.map(({ id, savingNanoEur: onBills }) => {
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
  homeSavings.sort((a, b) => Number(BigInt(a.savingNanoEur) - BigInt(b.savingNanoEur)));

  const losers = members.filter((home) => isWorseOff(home.savingNanoEur, withUnusedEnergy && home));
  const loserIds = new Set(losers.map(({ id }) => id));
  return { homeSavings, worseOff: homeSavings.filter(({ member }) => loserIds.has(member)) };
}

/** Levies are negative here, so that each row adds up to its last cell. */
export function tabulateSavings(
  homes: readonly HomeSaving[],
  currency: string,
  nameOf: (id: string) => string,
): Table {
  const titles = ['gain from sharing', 'levies and penalties', 'rewards and bonuses', 'refunds', 'saving'];
  return {
    columns: ['home', ...titles.map((title) => `${title} (${currency})`)],
    rows: homes.map((home) => [
      nameOf(home.member),
      ...[
        home.sharingNanoEur,
        String(-BigInt(home.leviesNanoEur)),
        home.rewardsNanoEur,
        home.refundsNanoEur,
        home.savingNanoEur,
      ].map((amount) => moneyText(amount)),
    ]),
  };
}
