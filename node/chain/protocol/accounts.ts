/** System accounts, changed only by ledger rules, occupy the top of the number range; members are numbered below. */
export const SYSTEM_ACCOUNT_BASE = 0xffff_fff0;
export const AGGREGATOR = SYSTEM_ACCOUNT_BASE + 0;
export const NETWORK_OPERATOR = SYSTEM_ACCOUNT_BASE + 1;
export const FUND = SYSTEM_ACCOUNT_BASE + 2;
export const TREASURY = SYSTEM_ACCOUNT_BASE + 3;
/** In receipts: the community as a whole; in headers: no author (genesis). */
export const NOBODY = 0xffff_ffff;

/** What users read, and may type, for the account `aggregator`. */
export const GRID_NAME = 'grid';

const SYSTEM_NAMES: Readonly<Record<number, string>> = {
  [AGGREGATOR]: 'aggregator',
  [NETWORK_OPERATOR]: 'network-operator',
  [FUND]: 'fund',
  [TREASURY]: 'treasury',
};

const SYSTEM_ACCOUNTS = new Map(
  Object.entries(SYSTEM_NAMES).map(([account, name]) => [name, Number(account)]),
);

export function isSystemAccount(account: number): boolean {
  return account >= SYSTEM_ACCOUNT_BASE && account <= TREASURY;
}

/** An account's balance, which is negative while it owes. */
export function computeBalanceNanoEur(totals: { creditNanoEur: bigint; debitNanoEur: bigint }): bigint {
  return totals.creditNanoEur - totals.debitNanoEur;
}

/** `p-0007` for members, a word for system accounts. */
export function accountName(account: number): string {
  return SYSTEM_NAMES[account] ?? `p-${String(account).padStart(4, '0')}`;
}

/** Parses an account name or a bare member number; `null` if it is neither. */
export function accountFromName(name: string): number | null {
  const match = /^(?:p-)?(\d{1,5})$/.exec(name);
  return match ? Number(match[1]) : (SYSTEM_ACCOUNTS.get(name) ?? null);
}
