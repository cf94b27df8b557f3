/** The properties of every kind of transaction. The table is exhaustive, so a new kind has no default. */
import type { TransactionKind } from './types.ts';
import type { VersionRules } from './versions.ts';

type Flag = { [K in keyof VersionRules]: VersionRules[K] extends boolean ? K : never }[keyof VersionRules];

export interface KindTraits {
  /** `member` and `meter`: that key of the account. `parties`: seller and buyer. `applicant`: the key in the payload. */
  readonly signer: 'member' | 'meter' | 'parties' | 'applicant' | 'oracle' | 'regulator';
  /** The window of its step in which a block may include it. `decree` is the order window, opened earlier. */
  readonly window: 'order' | 'commit' | 'reveal' | 'reading' | 'decree';
  /** The number of sequences per account and step. `decrees`: one sequence counts all of the regulator's. */
  readonly quota: 'one' | 'orders' | 'contracts' | 'decrees';
  /** The rule that a version must have for the kind to be relayed; null: every version. */
  readonly needs: Flag | null;
}

const DECREE = { signer: 'regulator', window: 'decree', quota: 'decrees' } as const;

export const KINDS = {
  register: { signer: 'applicant', window: 'order', quota: 'one', needs: null },
  admit: { ...DECREE, needs: null },
  suspend: { ...DECREE, needs: null },
  expel: { ...DECREE, needs: null },
  policy: { ...DECREE, needs: null },
  rotateKey: { ...DECREE, needs: null },
  observation: { signer: 'oracle', window: 'order', quota: 'one', needs: null },
  order: { signer: 'member', window: 'order', quota: 'orders', needs: null },
  sealedOrder: { signer: 'member', window: 'commit', quota: 'orders', needs: null },
  reveal: { signer: 'member', window: 'reveal', quota: 'orders', needs: null },
  cancel: { signer: 'member', window: 'order', quota: 'orders', needs: null },
  contract: { signer: 'parties', window: 'order', quota: 'contracts', needs: null },
  reading: { signer: 'meter', window: 'reading', quota: 'one', needs: null },
  evidence: { signer: 'member', window: 'order', quota: 'one', needs: null },
  appeal: { signer: 'member', window: 'order', quota: 'one', needs: null },
  upgrade: { ...DECREE, needs: 'schedulesUpgrades' },
  authority: { ...DECREE, needs: 'changesAuthorities' },
  admitWithLimit: { ...DECREE, needs: 'hasMembership' },
  amend: { ...DECREE, needs: 'hasMembership' },
  post: { ...DECREE, needs: 'hasMembership' },
  declare: { signer: 'member', window: 'order', quota: 'one', needs: 'hasMembership' },
  meter: { signer: 'member', window: 'order', quota: 'one', needs: 'hasMembership' },
  announce: { ...DECREE, needs: 'announcesIncentives' },
} as const satisfies Record<TransactionKind, KindTraits>;

/** Whether the regulator signs transactions of this kind. */
export const isDecree = (kind: TransactionKind): boolean => KINDS[kind].signer === 'regulator';

const MEMBER_SIGNERS = ['member', 'meter', 'parties'] as const;

type MemberKind = {
  [K in TransactionKind]: (typeof KINDS)[K]['signer'] extends (typeof MEMBER_SIGNERS)[number] ? K : never;
}[TransactionKind];

/** The kinds that a member or its meter signs. */
export const MEMBER_KINDS: readonly MemberKind[] = (Object.keys(KINDS) as TransactionKind[]).filter(
  (kind): kind is MemberKind => MEMBER_SIGNERS.some((signer) => signer === KINDS[kind].signer),
);
