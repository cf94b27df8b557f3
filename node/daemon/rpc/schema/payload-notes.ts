/** What each kind of transaction does, and the payload fields whose names do not explain them. */

import { AUTHORITY_ROLES } from '../../../chain/protocol/authority-types.ts';
import { AMENDABLE, NEVER, POSTING_KINDS } from '../../../chain/protocol/membership.ts';
import { type Payloads, SHARING_KEYS, type TransactionKind } from '../../../chain/protocol/types.ts';
import { OBJECTIVE_NAMES } from './regulator.ts';

/** Descriptions in the shape of a value, so that the compiler notices a field that is gone. */
type Notes<T> = T extends Uint8Array
  ? string
  : T extends readonly (infer Item)[]
    ? Notes<Item>
    : T extends object
      ? { [Field in keyof T]?: Notes<NonNullable<T[Field]>> }
      : string;

const listValues = (names: readonly string[]): string => names.map((name, i) => `${i} ${name}`).join(', ');

const MEMBER = 'member number: 6 is p-0006';
const EVIDENCE = 'id of a transaction or block';
const REGISTRATION = "root of the registration's body";

const ORDER = {
  side: '0 buy, 1 sell',
  limitMicroEurPerKwh: "a buyer's highest price, or a seller's lowest",
};

const AMENDMENT = {
  member: MEMBER,
  fields: `the bits select the fields that apply: ${listValues(AMENDABLE)}`,
  leaveStep: `the first step that is not billed; ${NEVER} withdraws a pending departure`,
};

const HEADER = { header: { body: { author: MEMBER } } };

export const PAYLOAD_NOTES: {
  [Kind in TransactionKind]: { summary: string; fields: Notes<Payloads[Kind]> };
} = {
  register: {
    summary: 'A household asks to join',
    fields: {
      member: {
        heating: '0 electric, 1 heat pump, 2 natural gas, 3 biomass, otherwise another',
        status: 'always 0',
        suspendedUntilStep: 'always 0',
      },
    },
  },
  admit: {
    summary: 'The regulator admits a registered household',
    fields: { registration: REGISTRATION, miner: 'the new member also mines' },
  },
  suspend: {
    summary: 'The regulator suspends a member from trading, or lifts a sanction',
    fields: { member: MEMBER, untilStep: 'exclusive; 0 lifts the sanction', evidence: EVIDENCE },
  },
  expel: {
    summary: 'The regulator expels a member, after the time lock',
    fields: { member: MEMBER, evidence: EVIDENCE },
  },
  policy: {
    summary: 'The regulator schedules a policy and its tariff',
    fields: {
      policy: {
        objective: listValues(OBJECTIVE_NAMES),
        minerFeeShareBps: "the share of network fees that a block's author receives",
        zoneFeeMicroEurPerKwh: 'by neighbourhood',
        tariff: {
          bands: { weekdays: 'bit 0 is Monday, and bit 6 Sunday', untilMinute: 'exclusive' },
          sharing: { key: listValues(SHARING_KEYS), sharesBps: 'by member number' },
          local: {
            currency: 'ISO 4217 code in ASCII',
            calendar: { timeZone: 'IANA name in ASCII', holidays: 'local days since 1970-01-01' },
          },
        },
      },
    },
  },
  rotateKey: {
    summary: "The regulator replaces a member's key",
    fields: { member: MEMBER, key: 'the new public key' },
  },
  observation: { summary: 'An oracle reports the temperature and wholesale price of a step', fields: {} },
  order: { summary: "A member's order in the auction of a step", fields: ORDER },
  sealedOrder: {
    summary: 'A member commits to an order, and hides its terms',
    fields: { commitment: 'hash of the terms and a salt' },
  },
  reveal: {
    summary: 'A member reveals its sealed order of the same step and sequence',
    fields: { order: ORDER },
  },
  cancel: {
    summary: 'A member cancels an open order',
    fields: { orderSequence: 'sequence of the order, in the same step' },
  },
  contract: {
    summary: 'A negotiated trade, which both parties sign. Its `account` is the seller',
    fields: {
      buyer: `${MEMBER}; the second of the transaction's parties`,
      expiryHeight: 'the last block that may include it',
      buyerSequence: "numbers the buyer's negotiated purchases in the step",
    },
  },
  reading: {
    summary:
      "A meter's registers at the end of a step. The feeder's meter has the account `network-operator`",
    fields: {
      importRegisterWh: 'cumulative',
      exportRegisterWh: 'cumulative',
      telemetryRoot: "root of the meter's samples; consensus does not check it",
      attested: 'consensus does not check it',
    },
  },
  evidence: {
    summary: 'A member shows that a miner signed two blocks on one parent',
    fields: { first: HEADER, second: HEADER },
  },
  appeal: {
    summary: 'A member appeals against an action of the regulator',
    fields: { action: "the action's bodyRoot" },
  },
  upgrade: {
    summary: 'The regulator schedules a protocol version',
    fields: { version: 'the current version cancels a pending upgrade' },
  },
  authority: {
    summary: 'The regulator adds, removes or replaces the key of a miner, oracle or regulator',
    fields: {
      role: listValues(AUTHORITY_ROLES),
      oldKey: 'zero: none is removed',
      newKey: 'zero: none is added',
      member: `for a miner, its ${MEMBER}`,
      threshold: 'for a regulator, the signatures needed after the change',
    },
  },
  admitWithLimit: {
    summary: 'The regulator admits a registered household, and sets its credit limit',
    fields: { registration: REGISTRATION },
  },
  amend: { summary: "The regulator changes a member's details, or ends its membership", fields: AMENDMENT },
  post: {
    summary: 'The regulator books payments, corrections, rewards and penalties',
    fields: {
      entries: {
        kind: listValues(POSTING_KINDS),
        account: `${MEMBER}; 4294967280 aggregator, 4294967281 network-operator, 4294967282 fund`,
        amountNanoEur: "the block's receipts have the amount that moved, which may be less",
        reference: 'hash of the reference, in decimal; 0 for a reward or penalty',
        untilStep: 'exclusive',
        importWh: 'actual minus billed energy',
      },
    },
  },
  declare: { summary: 'A member changes its own PV or battery, or gives notice', fields: AMENDMENT },
  meter: {
    summary:
      "A member replaces its meter. The old one showed `closing` and the new one `opening`, where the chain's registers count `base`",
    fields: {},
  },
  announce: { summary: 'The regulator announces levies and rewards for coming steps', fields: {} },
};
