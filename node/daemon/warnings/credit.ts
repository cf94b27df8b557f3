/** Warnings about debt near the credit limit. Open orders are left out: their reservations change with every step. */
import { accountName, computeBalanceNanoEur } from '../../chain/protocol/accounts.ts';
import { amountText, localeOf } from '../../chain/protocol/locale.ts';
import { STATUS } from '../../chain/protocol/membership.ts';
import type { StateStore } from '../../chain/protocol/state-store.ts';
import type { Warning } from '../rpc/schema/warnings.ts';
import { namesText } from './finality.ts';

const LOW_PERCENT = 80n;

type CreditState = Pick<StateStore, 'member' | 'memberCount' | 'account' | 'policy'>;

function checkCredit(state: CreditState, account: number) {
  const { status, creditLimitNanoEur: limitNanoEur } = state.member(account);
  const debtNanoEur = -computeBalanceNanoEur(state.account(account));
  if (status !== STATUS.active || debtNanoEur <= 0n) return null;
  if (100n * debtNanoEur < LOW_PERCENT * limitNanoEur) return null;

  const code = debtNanoEur >= limitNanoEur ? 'CREDIT_EXHAUSTED' : 'CREDIT_LOW';
  return { code, debtNanoEur, limitNanoEur } as const;
}

const raiseCommand = (member: string) => `wattmesh regulator update-member ${member} --credit-limit AMOUNT`;

export function ownCreditWarnings(state: CreditState, account: number): Warning[] {
  const credit = checkCredit(state, account);
  if (credit === null) return [];

  const { code, debtNanoEur, limitNanoEur } = credit;
  const money = (nanoEur: bigint) => amountText(nanoEur, localeOf(state.policy()).currency);
  const owes = `this home owes ${money(debtNanoEur)}`;
  const limit = `its credit limit of ${money(limitNanoEur)}`;

  return [
    {
      code,
      message:
        code === 'CREDIT_LOW'
          ? `${owes} and is close to ${limit}; at the limit it can no longer order energy ahead`
          : `${owes} and has used up ${limit}, so it cannot order energy ahead; what it uses is still shared and billed`,
      remedy: `pay the community what is due, or ask its regulator for a higher limit: ${raiseCommand(accountName(account))}`,
    },
  ];
}

/** For a regulator's full node: those of `accounts` that are near or at their limit. */
export function memberCreditWarnings(state: CreditState, accounts: readonly number[]): Warning[] {
  const debtors = accounts.flatMap((account) => {
    const credit = checkCredit(state, account);
    return credit === null ? [] : [{ account, ...credit }];
  });

  const money = (nanoEur: bigint) => amountText(nanoEur, localeOf(state.policy()).currency);
  const conditions = [
    ['CREDIT_EXHAUSTED', 'members that have used up their credit limit and cannot order energy ahead'],
    ['CREDIT_LOW', `members that owe at least ${LOW_PERCENT} % of their credit limit`],
  ] as const;
  const remedy = `record their payments with wattmesh billing pay, or raise a limit: ${raiseCommand('MEMBER')}`;

  return conditions.flatMap(([code, text]) => {
    const found = debtors.filter((debtor) => debtor.code === code);
    if (found.length === 0) return [];

    const nearness = code === 'CREDIT_LOW' ? 'is close to' : 'has used up';
    const members = found.map(({ account, debtNanoEur, limitNanoEur }) => ({
      id: accountName(account),
      problem: `owes ${money(debtNanoEur)}, and ${nearness} its credit limit of ${money(limitNanoEur)}`,
    }));
    return [{ code, message: `${text}: ${namesText(found.map(({ account }) => account))}`, remedy, members }];
  });
}
