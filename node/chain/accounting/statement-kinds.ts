/** Groups of statement lines. Free of schema imports, for the dashboard. */

/** Lines that come from a settlement line. */
export const SHARING_KINDS = [
  'netting-purchase',
  'netting-sale',
  'sharing-charges',
  'delivery-bonus',
  'sharing-incentive',
  'relief-received',
  'relief-paid',
  'fund-refund',
  'import-levy',
  'export-levy',
  'shared-reward',
] as const;

/** Lines that the regulator books to a member. */
export const POSTED_KINDS = [
  'payment',
  'payout',
  'correction-credit',
  'correction-debit',
  'reward',
  'penalty',
] as const;

/** The kind of a statement line. */
export const LINE_KINDS = [
  'contract-purchase',
  'contract-sale',
  'auction-purchase',
  'auction-sale',
  'aggregator-purchase',
  'aggregator-sale',
  /** Substituted energy that a later reading refunds. */
  'correction',
  /** The author's part of the network fees of its block. */
  'network-fee-share',
  /** A sealed order that was not revealed. */
  'deposit',
  ...SHARING_KINDS,
  ...POSTED_KINDS,
] as const;

export const isPostedKind = (kind: string): kind is (typeof POSTED_KINDS)[number] =>
  POSTED_KINDS.some((known) => known === kind);

export const isSharingKind = (kind: string): boolean => SHARING_KINDS.some((known) => known === kind);

/** The other side of a line for display. The aggregator's account only clears netting, and relief has no single party. */
export function partyOf({ kind, counterparty }: { kind: string; counterparty: string }): string {
  return /^(netting|relief)-/.test(kind) ? 'members' : counterparty;
}
