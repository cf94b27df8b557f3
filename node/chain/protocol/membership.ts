/** Types of the member life cycle and of postings, from version 6 (docs/protocol/membership.md). */
import {
  ByteVectorType,
  ContainerType,
  ListBasicType,
  ListCompositeType,
  type ValueOf,
} from '@chainsafe/ssz';
import { Int32, Uint8, Uint32, Uint53, Uint64 } from './ssz-basic.ts';

const Bytes32 = new ByteVectorType(32);

/** Values of `Member.status`. */
export const STATUS = { active: 0, expelled: 1, left: 2 } as const;
/** Values of `PendingChange.kind`. */
export const CHANGE = { expulsion: 0, key: 1, appealed: 2, departure: 3, meterKey: 4 } as const;

export const POSTING_KINDS = [
  'payment',
  'payout',
  'deposit',
  'correction-credit',
  'correction-debit',
  'reward',
  'penalty',
] as const;
export type PostingKind = (typeof POSTING_KINDS)[number];
export const MAX_POSTINGS = 1024;
export const MAX_REFERENCES = 16_384;

const Posting = new ContainerType(
  {
    /** Position in `POSTING_KINDS`. */
    kind: Uint8,
    account: Uint32,
    amountNanoEur: Uint64,
    /** 0 for rewards and penalties. */
    reference: Uint64,
    /** The settled steps that it concerns, as [fromStep, untilStep). */
    fromStep: Uint32,
    untilStep: Uint32,
    /** Actual minus billed energy behind a correction; informative. */
    importWh: Int32,
    exportWh: Int32,
  },
  { typeName: 'Posting' },
);

export const PostingReceipt = new ContainerType(
  {
    /** The amount moved, which for a reward or penalty may be less than decreed. */
    amountNanoEur: Uint64,
    reference: Uint64,
    /** The first unsettled step at inclusion; decides the billing period. */
    bookedStep: Uint32,
    importWh: Int32,
    exportWh: Int32,
  },
  { typeName: 'PostingReceipt' },
);

export const PostingState = new ContainerType(
  {
    /** Earlier steps can no longer be rewarded or penalised. */
    policyNextStep: Uint32,
    /** The latest references, oldest first. */
    references: new ListBasicType(Uint64, MAX_REFERENCES),
  },
  { typeName: 'PostingState' },
);

/** Bit i of `Amendment.fields` selects field i. */
export const AMENDABLE = [
  'pvWp',
  'batteryWh',
  'leaveStep',
  'connectionW',
  'creditLimitNanoEur',
  'meterKey',
] as const;
/** A `leaveStep` that withdraws a pending departure. */
export const NEVER = 0xffff_ffff;

const Amendment = new ContainerType(
  {
    member: Uint32,
    fields: Uint8,
    pvWp: Uint32,
    batteryWh: Uint32,
    /** The first step that is not billed; too early a step means as soon as possible. */
    leaveStep: Uint32,
    connectionW: Uint32,
    creditLimitNanoEur: Uint64,
    meterKey: Bytes32,
  },
  { typeName: 'Amendment' },
);
type Amendable = (typeof AMENDABLE)[number];

export function buildAmendment(
  member: number,
  change: { [K in Amendable]?: Amendment[K] | undefined },
): Amendment {
  const amendment = { ...Amendment.defaultValue(), member };
  for (const [bit, name] of AMENDABLE.entries()) {
    if (change[name] === undefined) continue;
    Object.assign(amendment, { [name]: change[name], fields: amendment.fields | (1 << bit) });
  }
  return amendment;
}

export function selectedFields(amendment: Amendment): Partial<Pick<Amendment, Amendable>> {
  const names = AMENDABLE.filter((_, bit) => (amendment.fields >> bit) & 1);
  return Object.fromEntries(names.map((name) => [name, amendment[name]]));
}

const Registers = new ContainerType({ importWh: Uint53, exportWh: Uint53 }, { typeName: 'Registers' });

/** The physical meter showed `opening`, and its predecessor `closing`, where the chain's registers count `base`. */
const MeterChange = new ContainerType(
  { closing: Registers, opening: Registers, base: Registers },
  { typeName: 'MeterChange' },
);

/** A member's latest meter change. Readings from the start of `fromStep` are of that meter. */
export const MeterRecord = new ContainerType(
  { member: Uint32, fromStep: Uint32, ...MeterChange.fields },
  { typeName: 'MeterRecord' },
);

export const membershipPayloads = {
  admitWithLimit: new ContainerType(
    { registration: Bytes32, creditLimitNanoEur: Uint64 },
    { typeName: 'AdmitWithLimitPayload' },
  ),
  amend: Amendment,
  post: new ContainerType(
    { entries: new ListCompositeType(Posting, MAX_POSTINGS) },
    { typeName: 'PostPayload' },
  ),
  declare: Amendment,
  meter: MeterChange,
};

export type Posting = ValueOf<typeof Posting>;
export type PostingState = ValueOf<typeof PostingState>;
export type Amendment = ValueOf<typeof Amendment>;
export type MeterChange = ValueOf<typeof MeterChange>;
export type MeterRecord = ValueOf<typeof MeterRecord>;
