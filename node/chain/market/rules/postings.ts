/** Payments, corrections, rewards and penalties that the regulator books (docs/protocol/membership.md). */
import {
  AGGREGATOR,
  accountName,
  FUND,
  isSystemAccount,
  NETWORK_OPERATOR,
  TREASURY,
} from '../../protocol/accounts.ts';
import { bodyRoot, payloadOf } from '../../protocol/codec.ts';
import { currencyScale } from '../../protocol/currency-scale.ts';
import { POSTING_KINDS, type Posting, STATUS } from '../../protocol/membership.ts';
import { rulesOfState } from '../../protocol/versions.ts';
import { addAction } from '../actions.ts';
import type { BlockContext } from '../context.ts';
import { MAX_POLICY_NANO_EUR, POSTING_FLOWS } from '../postings.ts';
import { type Violation, violation } from '../violation.ts';
import { decreeRule } from './decree.ts';
import type { Rule } from './shared.ts';

/** One million, times the currency scale. */
const MAX_POSTING_NANO_EUR = 10n ** 15n;
/** Keeps the 64-bit credit and debit totals far from overflow. */
const MAX_TURNOVER_NANO_EUR = 2n ** 62n;
/** Postings leave half of the 64-bit range to the market. */
const MAX_POSTED_TURNOVER_NANO_EUR = 2n ** 63n;
/** Leaves room for the actions of the block's other transactions. */
const MAX_ACTIONS_WITH_POSTINGS = 4096;

const flowOf = ({ kind }: Posting) => POSTING_FLOWS[POSTING_KINDS[kind]!];
const isByPolicy = (posting: Posting): boolean => flowOf(posting).counterparty === FUND;

function isAccountAllowed({ state }: BlockContext, posting: Posting): boolean {
  const { kind, account } = posting;
  if (POSTING_KINDS[kind] === 'deposit') return account === FUND;
  if (!isSystemAccount(account)) return account < state.memberCount();
  return (
    flowOf(posting).counterparty === TREASURY && (account === AGGREGATOR || account === NETWORK_OPERATOR)
  );
}

function checkPosting(context: BlockContext, posting: Posting): Violation | null {
  const { amountNanoEur, reference, fromStep, untilStep } = posting;
  const kind = POSTING_KINDS[posting.kind];
  if (kind === undefined) return violation('POSTING_RANGE', `unknown kind ${posting.kind}`);
  if (!isAccountAllowed(context, posting)) {
    return violation('TX_UNKNOWN_ACCOUNT', `a ${kind} cannot be booked to this account`);
  }

  const scale = BigInt(currencyScale(context.state.policy().tariff));
  const limit = scale * (isByPolicy(posting) ? MAX_POLICY_NANO_EUR : MAX_POSTING_NANO_EUR);
  if (amountNanoEur === 0n || amountNanoEur > limit) {
    return violation('POSTING_RANGE', `a ${kind} must be above 0 and at most ${limit / 10n ** 9n}.00`);
  }

  // A reference makes a posting unique; rewards and penalties are unique by their period instead.
  if (isByPolicy(posting) !== (reference === 0n)) {
    return violation('POSTING_RANGE', `a ${kind} ${reference === 0n ? 'needs a' : 'takes no'} reference`);
  }

  const { counterparty } = flowOf(posting);
  if (context.ledger.turnoverNanoEur(counterparty) > MAX_TURNOVER_NANO_EUR) {
    return violation('POSTING_RANGE', `the ${accountName(counterparty)} has reached its turnover limit`);
  }

  // Only money to or from the treasury may name an empty period.
  const { nextToSettle } = context.state.market();
  const leastSteps = counterparty === TREASURY ? 0 : 1;
  return untilStep - fromStep < leastSteps || untilStep > nextToSettle
    ? violation(
        'POSTING_PERIOD',
        `the period must consist of settled steps, which end before step ${nextToSettle}`,
      )
    : null;
}

/** Returns a check that also sums the amounts it has seen, whatever their accounts. */
function createTurnoverCheck({ state, ledger }: BlockContext): (posting: Posting) => Violation | null {
  if (!rulesOfState(state).boundsPostedTotals) return () => null;

  let batchNanoEur = 0n;
  return (posting) => {
    batchNanoEur += posting.amountNanoEur;
    const full = [posting.account, flowOf(posting).counterparty].find(
      (side) => ledger.turnoverNanoEur(side) + batchNanoEur > MAX_POSTED_TURNOVER_NANO_EUR,
    );

    if (full === undefined) return null;
    return violation('POSTING_RANGE', `the batch would exceed the turnover limit of ${accountName(full)}`);
  };
}

/** Returns a check that also remembers the entries it has seen. */
function createDuplicateCheck({ state }: BlockContext): (posting: Posting) => Violation | null {
  const used = new Set<bigint | string>();
  return (posting) => {
    const byPolicy = isByPolicy(posting);
    const key = byPolicy ? `${posting.kind}/${posting.account}` : posting.reference;
    const isBooked = byPolicy
      ? posting.fromStep < state.policyNextStep()
      : state.hasReference(posting.reference);
    if (isBooked || used.has(key)) {
      return violation('POSTING_DUPLICATE', `this ${byPolicy ? 'period' : 'reference'} is already booked`);
    }

    used.add(key);
    return null;
  };
}

/** Rewards and penalties are reduced, not rejected: balances change while the transaction awaits inclusion. */
function limitPolicyAmount({ state, ledger }: BlockContext, posting: Posting): bigint {
  const { account, amountNanoEur } = posting;
  if (state.member(account).status !== STATUS.active) return 0n;

  const fund = ledger.balanceNanoEur(FUND);
  return flowOf(posting).sign > 0n && fund < amountNanoEur ? fund : amountNanoEur;
}

export const postRule: Rule = decreeRule({
  check(context, body) {
    const { entries } = payloadOf(body, 'post');
    if (entries.length === 0) return violation('POSTING_RANGE', 'the batch is empty');
    if (context.receipts.actions.length + entries.length > MAX_ACTIONS_WITH_POSTINGS) {
      return violation('ADMIN_FULL', 'the block has no room for these postings');
    }

    const checkTurnover = createTurnoverCheck(context);
    const checkDuplicate = createDuplicateCheck(context);
    for (const [index, posting] of entries.entries()) {
      const refused = checkPosting(context, posting) ?? checkTurnover(posting) ?? checkDuplicate(posting);
      if (refused === null) continue;
      return violation(
        refused.code,
        `entry ${index + 1} (${accountName(posting.account)}): ${refused.message}`,
      );
    }

    return null;
  },
  apply(context, body) {
    const { state, ledger } = context;
    const { entries } = payloadOf(body, 'post');
    const bookedStep = state.market().nextToSettle;

    for (const entry of entries) {
      const { account, reference, fromStep, untilStep, importWh, exportWh } = entry;
      const { counterparty, sign } = flowOf(entry);
      let { amountNanoEur } = entry;
      if (isByPolicy(entry)) {
        amountNanoEur = limitPolicyAmount(context, entry);
        state.setPolicyNextStep(Math.max(state.policyNextStep(), untilStep));
      } else {
        state.pushReference(reference);
      }

      ledger.pay(counterparty, account, sign * amountNanoEur);
      addAction(context, {
        kind: POSTING_KINDS[entry.kind]!,
        member: account,
        fromStep,
        untilStep,
        transaction: bodyRoot(body),
        posting: { amountNanoEur, reference, bookedStep, importWh, exportWh },
      });
    }
  },
});
