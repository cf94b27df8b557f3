/** Statement lines that come from a settlement line. Free of schema imports, for the dashboard. */

export const SHARING_KINDS = [
  'netting-purchase',
  'netting-sale',
  'sharing-charges',
  'delivery-bonus',
  'sharing-incentive',
  'relief-received',
  'relief-paid',
  'fund-refund',
] as const;

export const isSharingKind = (kind: string): boolean => SHARING_KINDS.some((known) => known === kind);

/** The other side of a line for display. The aggregator's account only clears netting, and relief has no single party. */
export function partyOf({ kind, counterparty }: { kind: string; counterparty: string }): string {
  return /^(netting|relief)-/.test(kind) ? 'members' : counterparty;
}
