/** SSZ types for changes of miners, oracles and regulator keys; from version 6. */
import { ByteVectorType, ContainerType, ListCompositeType, type ValueOf } from '@chainsafe/ssz';
import { Uint8, Uint32 } from './ssz-basic.ts';

export const MAX_ORACLES = 16;
export const MAX_REGULATORS = 16;

const Key = new ByteVectorType(32);

export const AUTHORITY_ROLES = ['miner', 'oracle', 'regulator'] as const;
export type AuthorityRole = (typeof AUTHORITY_ROLES)[number];

/** Adds, removes or replaces one key; an absent key is zero. */
export const AuthorityChange = new ContainerType(
  {
    /** Position in `AUTHORITY_ROLES`. */
    role: Uint8,
    oldKey: Key,
    newKey: Key,
    /** Miners only: the member that mines with `newKey`. */
    member: Uint32,
    /** Regulators only: signatures needed after the change. */
    threshold: Uint8,
  },
  { typeName: 'AuthorityChange' },
);
export type AuthorityChange = ValueOf<typeof AuthorityChange>;

/** Empty, with threshold 0, while those of the genesis apply. */
export const Authorities = new ContainerType(
  {
    regulatorThreshold: Uint8,
    regulators: new ListCompositeType(Key, MAX_REGULATORS),
    oracles: new ListCompositeType(Key, MAX_ORACLES),
  },
  { typeName: 'Authorities' },
);
export type Authorities = ValueOf<typeof Authorities>;

export const GENESIS_AUTHORITIES: Readonly<Authorities> = Authorities.defaultValue();
