/** Random postings, amendments and meter records, some of them invalid. */
import type { Core } from '../../../chain/core/node.ts';
import { openSteps } from '../../../chain/market/windows.ts';
import { AGGREGATOR, FUND } from '../../../chain/protocol/accounts.ts';
import { createBody, kindOf } from '../../../chain/protocol/codec.ts';
import { currencyScale } from '../../../chain/protocol/currency-scale.ts';
import { isDecree } from '../../../chain/protocol/kinds.ts';
import { type Amendment, NEVER, POSTING_KINDS, type Posting } from '../../../chain/protocol/membership.ts';
import type { Signer } from '../../../chain/protocol/signing.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import type { Transaction, TransactionBody } from '../../../chain/protocol/types.ts';
import { rulesOfState } from '../../../chain/protocol/versions.ts';
import { pick, type Rng } from '../../../platform/util/rng.ts';

export interface MembershipView {
  /** A step that is open for orders. */
  readonly step: number;
  readonly adminSequence: number;
  readonly nextToSettle: number;
  readonly members: readonly { readonly meterKey: Uint8Array }[];
  readonly registrations: readonly { readonly id: Uint8Array }[];
}

function randomPosting(rng: Rng, { members, nextToSettle }: MembershipView): Posting {
  const kind = rng.below(POSTING_KINDS.length);
  const flaws = [
    { kind: POSTING_KINDS.length },
    { account: pick(rng, [AGGREGATOR, FUND, members.length]) },
    { amountNanoEur: pick(rng, [0n, 10n ** 10n + 1n, 10n ** 15n + 1n]) },
    { reference: BigInt(rng.below(2)) },
    { untilStep: nextToSettle + 1 },
    { fromStep: nextToSettle },
  ];
  return {
    kind,
    account: POSTING_KINDS[kind] === 'deposit' ? FUND : rng.below(members.length),
    amountNanoEur: 10n ** BigInt(6 + rng.below(5)),
    reference: kind >= POSTING_KINDS.indexOf('reward') ? 0n : BigInt(1 + rng.below(40)),
    fromStep: Math.max(0, nextToSettle - 1 - rng.below(3)),
    untilStep: nextToSettle,
    importWh: rng.below(200) - 100,
    exportWh: rng.below(200) - 100,
    ...(rng.below(6) === 0 && pick(rng, flaws)),
  };
}

function randomAmendment(rng: Rng, { members, step }: MembershipView): Amendment {
  const fields = pick(rng, [0, 1, 3, 4, 4, 8, 16, 32, 63, 64]);
  return {
    // Only the newest member leaves, so that the market keeps trading.
    member: fields & 4 ? members.length - 1 : rng.below(members.length + 1),
    fields,
    pvWp: rng.below(9000),
    batteryWh: rng.below(9000),
    leaveStep: pick(rng, [0, step + 6, step + 6, NEVER]),
    connectionW: pick(rng, [0, 9000, 12_000]),
    creditLimitNanoEur: pick(rng, [10n ** 12n, 10n ** 14n, 10n ** 18n + 1n]),
    meterKey: rng.below(4) === 0 ? new Uint8Array(32) : pick(rng, members).meterKey,
  };
}

/** In a short run, admissions are favoured so that one occurs. */
export function randomMembershipBody(rng: Rng, view: MembershipView, isShortRun = true): TransactionBody {
  const { step, members, registrations } = view;

  const decree = {
    step: step + pick(rng, [0, 0, 0, 100, 672, 673]),
    account: 0,
    sequence: view.adminSequence,
  };
  const own = { step, account: rng.below(members.length), sequence: 0 };
  const registers = () => ({ importWh: rng.below(1e7), exportWh: rng.below(1e7) });
  const isAdmitting = isShortRun && registrations.length > 0 && members.length < 14 && rng.below(2) === 0;

  switch (isAdmitting ? 0 : rng.below(8)) {
    case 0: {
      const registration = registrations[0]?.id ?? new Uint8Array(32);
      const creditLimitNanoEur = pick(rng, [10n ** 13n, 10n ** 18n + 1n]);
      return createBody({ kind: 'admitWithLimit', ...decree, payload: { registration, creditLimitNanoEur } });
    }
    case 1:
    case 2:
      return createBody({ kind: 'amend', ...decree, payload: randomAmendment(rng, view) });
    case 3: {
      const payload = randomAmendment(rng, view);
      const account = rng.below(4) === 0 ? own.account : payload.member;
      return createBody({ kind: 'declare', ...own, account, payload });
    }
    case 4: {
      const payload = { closing: registers(), opening: registers(), base: registers() };
      return createBody({ kind: 'meter', ...own, payload });
    }
    default: {
      const entries = Array.from({ length: pick(rng, [0, 1, 1, 2, 2, 3]) }, () => randomPosting(rng, view));
      return createBody({ kind: 'post', ...decree, payload: { entries } });
    }
  }
}

/** A payment and a payout of the largest amount: totals grow, balances stay. */
function largePostingsBody(rng: Rng, state: StateStore, view: MembershipView): TransactionBody {
  const account = rng.below(view.members.length);
  const entries = (['payment', 'payout'] as const).map((kind) => ({
    kind: POSTING_KINDS.indexOf(kind),
    account,
    amountNanoEur: 10n ** 15n * BigInt(currencyScale(state.policy().tariff)),
    reference: BigInt(1 + rng.below(2 ** 30)),
    fromStep: 0,
    untilStep: 0,
    importWh: 0,
    exportWh: 0,
  }));
  const slot = { step: view.step, account: 0, sequence: view.adminSequence };
  return createBody({ kind: 'post', ...slot, payload: { entries } });
}

/** Membership traffic for a simulated network, whose members keep their meter keys. */
export function createMembershipTraffic(
  rng: Rng,
  keys: { regulator: Signer; members: readonly { account: Signer }[] },
  sign: (body: TransactionBody, signer: Signer) => Transaction,
  { largePostings = false }: { largePostings?: boolean },
) {
  return (core: Core): Transaction[] => {
    const { state } = core.chain.execution(core.chain.tip());
    if (!rulesOfState(state).hasMembership || rng.below(3) > 0) return [];

    const step = openSteps(core.chain.rules.genesis, core.clockMs()).first;
    const members = keys.members.map(() => ({ meterKey: new Uint8Array(32) }));
    const view = { ...state.market(), step, members, registrations: state.registrations() };

    const large = largePostings && rng.below(2) === 0 ? largePostingsBody(rng, state, view) : null;
    const body = large ?? { ...randomMembershipBody(rng, view), step };
    const signer = isDecree(kindOf(body)) ? keys.regulator : keys.members[body.account]?.account;
    return signer === undefined ? [] : [sign(body, signer)];
  };
}
