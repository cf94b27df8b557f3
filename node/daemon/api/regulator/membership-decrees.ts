/** Builds the regulator's postings, admissions and changes to members. */

import { hashReference } from '../../../chain/market/postings.ts';
import { findDepartureStep } from '../../../chain/market/rules/membership.ts';
import { createBody } from '../../../chain/protocol/codec.ts';
import { localeOf } from '../../../chain/protocol/locale.ts';
import { buildAmendment, NEVER, POSTING_KINDS } from '../../../chain/protocol/membership.ts';
import type { TransactionBody } from '../../../chain/protocol/types.ts';
import { rulesOfState } from '../../../chain/protocol/versions.ts';
import { firstStepOfDate } from '../../../inputs/tariffs/periods.ts';
import { equalBytes, fromHex } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { genesisOf, type NodeAccess, tipState } from '../../access/node-access.ts';
import { invalidParams, rejected } from '../../rpc/errors.ts';
import type { Params } from '../../rpc/schema/methods.ts';
import { requireAccount } from '../queries.ts';
import { lastOpenStep } from '../writes/windows.ts';
import { formatExactAmount } from './decree-details.ts';

type Proposal<K> = Extract<Params<'regulator_propose'>['action'], { kind: K }>;
type Place = Omit<TransactionBody, 'payload'>;

/** The first unbilled step, or `NEVER` to cancel. `scheduled` is the step of a pending departure. */
export function chooseLeaveStep(
  access: NodeAccess,
  { fromDate, fromStep, cancel }: Params<'member_leave'>,
  scheduled: number | null,
): number {
  if ([fromDate, fromStep, cancel || undefined].filter((given) => given !== undefined).length > 1) {
    throw invalidParams('give only one of fromDate, fromStep and cancel');
  }
  if (cancel) return NEVER;

  // Another step may open before the transaction reaches a block.
  const earliest = lastOpenStep(access) + 2;
  const { timeZone } = localeOf(tipState(access).policy());
  const step = fromDate === undefined ? fromStep : firstStepOfDate(genesisOf(access), fromDate, timeZone);

  if (step === undefined && scheduled !== null && scheduled <= earliest) {
    const message = `the membership already ends at step ${scheduled}`;
    throw rejected({ code: 'TX_DUPLICATE', message }, 'name a later date to postpone it, or use --cancel');
  }
  if (step === undefined || step >= earliest) return step ?? earliest;

  throw rejected(
    {
      code: 'AMEND_RANGE',
      message: `${fromDate ?? `step ${step}`} is too early: the earliest step is ${earliest}`,
    },
    'name a later date, or none to leave as soon as possible',
  );
}

/** Refuses a household that asks for more credit than the median founder has; the regulator must name such a limit. */
function checkRequestedLimit(access: NodeAccess, registration: Uint8Array): void {
  const state = tipState(access);
  const requested = state.registrations().find(({ id }) => equalBytes(id, registration))?.member;
  if (requested === undefined || !rulesOfState(state).hasMembership) return;

  const limits = genesisOf(access)
    .members.flatMap(({ connectionW, creditLimitNanoEur }) => (connectionW > 0 ? [creditLimitNanoEur] : []))
    .sort((a, b) => Number(a - b));
  const usual = limits[limits.length >> 1] ?? 0n;
  if (requested.creditLimitNanoEur <= usual) return;

  throw new WattmeshError({
    code: 'ADMIT_CREDIT_LIMIT',
    message: `the household asks for a credit limit of ${formatExactAmount(state, requested.creditLimitNanoEur)}, above the usual ${formatExactAmount(state, usual)}`,
    remedy: 'name the limit to grant: --credit-limit AMOUNT',
  });
}

function buildAdmissionBody(access: NodeAccess, proposal: Proposal<'admit'>, place: Place): TransactionBody {
  const registration = fromHex(proposal.registration)!;
  if (proposal.creditLimitNanoEur === undefined) {
    checkRequestedLimit(access, registration);
    return createBody({ kind: 'admit', ...place, payload: { registration, miner: false } });
  }

  const creditLimitNanoEur = BigInt(proposal.creditLimitNanoEur);
  return createBody({ kind: 'admitWithLimit', ...place, payload: { registration, creditLimitNanoEur } });
}

export function buildMembershipBody(
  access: NodeAccess,
  proposal: Proposal<'admit' | 'post' | 'updateMember' | 'endMembership'>,
  place: Place,
): TransactionBody {
  const state = tipState(access);
  if (proposal.kind === 'admit') return buildAdmissionBody(access, proposal, place);

  if (proposal.kind === 'post') {
    const entries = proposal.entries.map((entry) => ({
      ...entry,
      kind: POSTING_KINDS.indexOf(entry.kind),
      account: requireAccount(access, entry.account),
      amountNanoEur: BigInt(entry.amountNanoEur),
      reference: entry.reference === undefined ? 0n : hashReference(state.genesisRoot, entry.reference),
    }));
    return createBody({ kind: 'post', ...place, payload: { entries } });
  }

  const member = requireAccount(access, proposal.member);
  if (proposal.kind === 'endMembership') {
    const leaveStep = chooseLeaveStep(access, proposal, findDepartureStep(state, member));
    return createBody({ kind: 'amend', ...place, payload: buildAmendment(member, { leaveStep }) });
  }

  const { creditLimitNanoEur, meterKey } = proposal;
  const payload = buildAmendment(member, {
    ...proposal,
    creditLimitNanoEur: creditLimitNanoEur === undefined ? undefined : BigInt(creditLimitNanoEur),
    meterKey: meterKey === undefined ? undefined : fromHex(meterKey)!,
  });
  return createBody({ kind: 'amend', ...place, payload });
}
