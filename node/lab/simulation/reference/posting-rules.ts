/** Postings in the reference model: docs/protocol/membership.md. */
import { AGGREGATOR, FUND, NETWORK_OPERATOR, TREASURY } from '../../../chain/protocol/accounts.ts';
import { payloadOf } from '../../../chain/protocol/codec.ts';
import { POSTING_KINDS, type Posting } from '../../../chain/protocol/membership.ts';
import { TransactionBody } from '../../../chain/protocol/types.ts';
import { STATUS } from './codes.ts';
import { scaleOf } from './local-terms.ts';
import { balanceNanoEur, pay, purseOf } from './money.ts';
import { least } from './numbers.ts';
import { type Progress, type ReferenceState, versionOfState, withAction, withExtension } from './state.ts';
import type { Check } from './timing.ts';

const PAYOUT = 1;
const DEPOSIT = 2;
const CORRECTION_DEBIT = 4;
const REWARD = 5;
const PENALTY = 6;
const OTHER_SIDE = [TREASURY, TREASURY, TREASURY, AGGREGATOR, AGGREGATOR, FUND, FUND];
const DEBITS = [PAYOUT, CORRECTION_DEBIT, PENALTY];

/** Payer and payee. */
export function partiesOf(kind: number, account: number): [number, number] {
  return DEBITS.includes(kind) ? [account, OTHER_SIDE[kind]!] : [OTHER_SIDE[kind]!, account];
}

function entryChecks(state: ReferenceState, entry: Posting, earlier: readonly Posting[]): Check[] {
  const { kind, account, amountNanoEur, reference, fromStep, untilStep } = entry;
  if (kind > PENALTY) return [['POSTING_RANGE', true]];

  const { references, policyNextStep } = state.extension!.postings;
  const byPolicy = kind >= REWARD;
  const accounts = [...state.members.keys(), ...(kind < DEPOSIT ? [AGGREGATOR, NETWORK_OPERATOR] : [])];
  const most = BigInt(scaleOf(state.policy.tariff)) * 10n ** (byPolicy ? 10n : 15n);

  const other = purseOf(state, OTHER_SIDE[kind]!);
  const batch = earlier.reduce((sum, one) => sum + one.amountNanoEur, amountNanoEur);
  const isAllowed = kind === DEPOSIT ? account === FUND : accounts.includes(account);
  const sides = isAllowed && versionOfState(state) >= 7 ? [other, purseOf(state, account)] : [];

  const isRepeated = byPolicy
    ? fromStep < policyNextStep || earlier.some((one) => one.kind === kind && one.account === account)
    : references.includes(reference) || earlier.some((one) => one.reference === reference);

  return [
    ['TX_UNKNOWN_ACCOUNT', !isAllowed],
    ['POSTING_RANGE', amountNanoEur < 1n || amountNanoEur > most],
    ['POSTING_RANGE', byPolicy ? reference > 0n : reference === 0n],
    ['POSTING_RANGE', other.creditNanoEur + other.debitNanoEur > 2n ** 62n],
    ['POSTING_RANGE', sides.some((side) => side.creditNanoEur + side.debitNanoEur + batch > 2n ** 63n)],
    ['POSTING_PERIOD', fromStep > untilStep || untilStep > state.nextToSettle],
    ['POSTING_PERIOD', kind > DEPOSIT && fromStep === untilStep],
    ['POSTING_DUPLICATE', isRepeated],
  ];
}

export function postChecks({ state, receipts }: Progress, body: TransactionBody): Check[] {
  const { entries } = payloadOf(body, 'post');
  return [
    ['POSTING_RANGE', entries.length === 0],
    ['ADMIN_FULL', receipts.actions.length + entries.length > 4096],
    ...entries.flatMap((entry, i) => entryChecks(state, entry, entries.slice(0, i))),
  ];
}

function amountOf(state: ReferenceState, { kind, account, amountNanoEur }: Posting): bigint {
  if (kind < REWARD) return amountNanoEur;
  if (state.members[account]!.status !== STATUS.active) return 0n;
  if (kind === REWARD) return least(amountNanoEur, balanceNanoEur(state, FUND));
  return amountNanoEur;
}

export function applyPost(begun: Progress, body: TransactionBody): Progress {
  const transaction = TransactionBody.hashTreeRoot(body);
  let progress = begun;
  for (const entry of payloadOf(body, 'post').entries) {
    const { state } = progress;
    const { kind, account, reference, fromStep, untilStep, importWh, exportWh } = entry;
    const { postings: old } = state.extension!;
    const amountNanoEur = amountOf(state, entry);

    const postings =
      kind >= REWARD
        ? { ...old, policyNextStep: Math.max(old.policyNextStep, untilStep) }
        : { ...old, references: [...old.references, reference].slice(-16_384) };
    const paid = withExtension(pay(state, ...partiesOf(kind, account), amountNanoEur), {
      postings,
    });

    const posting = { amountNanoEur, reference, bookedStep: state.nextToSettle, importWh, exportWh };
    const action = { member: account, fromStep, untilStep, transaction, posting };
    progress = withAction({ ...progress, state: paid }, POSTING_KINDS[kind]!, action);
  }
  return progress;
}
