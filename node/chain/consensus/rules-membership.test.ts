import { decree } from '../market/testing/helpers.ts';
import { buildAmendment, NEVER, type Posting } from '../protocol/membership.ts';
import { type Case, describeRules, marketRow } from './testing/helpers.ts';

const V6 = { community: { version: 6 } };
const FIRST = { step: 0, sequence: 0 };
const PAYMENT = {
  kind: 0,
  account: 1,
  amountNanoEur: 1n,
  reference: 1n,
  fromStep: 0,
  untilStep: 0,
  importWh: 0,
  exportWh: 0,
};

const amend = (change: Parameters<typeof buildAmendment>[1]): Case => [
  decree('amend', FIRST, buildAmendment(1, change)),
  V6,
];
const post = (...changes: Partial<Posting>[]): Case => [
  decree('post', FIRST, { entries: changes.map((change) => ({ ...PAYMENT, ...change })) }),
  V6,
];

describeRules('members and postings', [
  marketRow(
    'AMEND_RANGE',
    [amend({ creditLimitNanoEur: 10n ** 18n })],
    [{}, { creditLimitNanoEur: 10n ** 18n + 1n }, { connectionW: 0 }, { leaveStep: NEVER }].map(amend),
  ),
  marketRow(
    'POSTING_RANGE',
    [post({ amountNanoEur: 10n ** 15n })],
    [post(), post({ kind: 7 }), post({ amountNanoEur: 10n ** 15n + 1n }), post({ reference: 0n })],
  ),
  marketRow('POSTING_PERIOD', [post({})], [post({ untilStep: 1 }), post({ fromStep: 1 }), post({ kind: 3 })]),
  marketRow('POSTING_DUPLICATE', [post({}, { reference: 2n })], [post({}, { account: 2 })]),
]);
