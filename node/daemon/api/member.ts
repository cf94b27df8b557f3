/** Handlers of `member_*`: status, registration, appeals and reports of this node's household. */

import { REGISTRATION_STEPS } from '../../chain/market/rules/joining.ts';
import { findDepartureStep } from '../../chain/market/rules/membership.ts';
import { openSteps } from '../../chain/market/windows.ts';
import { accountFromName, accountName } from '../../chain/protocol/accounts.ts';
import { bodyRoot, createBody } from '../../chain/protocol/codec.ts';
import { equalBytes, fromHex } from '../../platform/util/bytes.ts';
import { genesisOf, type NodeAccess, tipState } from '../access/node-access.ts';
import type { HandlersOf, Result } from '../rpc/schema/methods.ts';
import { householdOf, registrationBody, submittedRegistration } from '../setup/admission/registration.ts';
import { checkAccountKey } from '../warnings/account-key.ts';
import { membershipHandlers } from './membership.ts';
import { describeMeter } from './meter-changes.ts';
import { memberStatusOf } from './prosumer.ts';
import { asOf, type Queries } from './queries.ts';
import { listWaitingRegistrations } from './regulator/regulator.ts';
import { explainRefusal } from './writes/refusals.ts';
import { handleSigning, prepareWrite, requireMember, type Write } from './writes/signing.ts';
import { lastOpenStep } from './writes/windows.ts';

function prepareRegistration(access: NodeAccess): Write<Result<'member_register'>> {
  const duplicate = 'check its status: wattmesh member status';
  const { member: held } = access.config;
  if (held !== null) {
    const message = `this node is already member ${accountName(held)}`;
    throw explainRefusal({ code: 'TX_DUPLICATE', message }, duplicate);
  }

  const { signer, member } = householdOf(access);
  const body = registrationBody(member, lastOpenStep(access));
  if (submittedRegistration(access.core, member.key) !== null) {
    const message = 'a registration for this key is already pending';
    throw explainRefusal({ code: 'TX_DUPLICATE', message }, duplicate);
  }

  const [keyWarning] = checkAccountKey(access);
  const fields = { registration: bodyRoot(body).toHex(), ...(keyWarning && { keyWarning }) };
  return prepareWrite(access, { body, signer, duplicate }, fields);
}

function prepareAppeal(
  access: NodeAccess,
  { action, evidence }: { action: string; evidence: string },
): Write<Result<'member_appeal'>> {
  const { signer, account } = requireMember(access, 'appeal');
  const body = createBody({
    kind: 'appeal',
    step: lastOpenStep(access),
    account,
    sequence: 0,
    payload: { action: fromHex(action)!, evidence: fromHex(evidence)! },
  });

  const duplicate = 'one appeal per step: see "wattmesh regulator actions", and try again in the next step';
  return prepareWrite(access, { body, signer, duplicate }, { member: accountName(account) });
}

function prepareMinerReport(access: NodeAccess, name: string): Write<Result<'member_report'>> {
  const { signer, account } = requireMember(access, 'report a miner');

  const author = accountFromName(name.toLowerCase());
  const payload = author === null ? undefined : access.core.chain.doubleSigned().get(author);
  if (payload === undefined) {
    const message = `since its start, this node has not seen two blocks of ${name} on one parent`;
    throw explainRefusal({ code: 'EVIDENCE_NONE', message });
  }

  const body = createBody({ kind: 'evidence', step: lastOpenStep(access), account, sequence: 0, payload });
  const duplicate = 'unless "wattmesh regulator actions" lists the offence, try again in the next step';

  const { header } = payload.first;
  const offence = { miner: accountName(header.body.author), height: header.body.height };
  return prepareWrite(access, { body, signer, duplicate }, offence);
}

function getStatus(access: NodeAccess): Result<'member_status'> {
  const state = tipState(access);
  const key = access.signer?.publicKey ?? null;
  const [keyWarning] = checkAccountKey(access);
  const unknown = {
    status: 'unknown' as const,
    key: key === null ? null : key.toHex(),
    member: null,
    memberStatus: null,
    suspendedUntilStep: null,
    registration: null,
    registrationUntilStep: null,
    ...(keyWarning && { keyWarning }),
    nextStep: state.market().nextToClear,
    asOf: asOf(access),
  };

  const { member } = access.config;
  if (member !== null && member < state.memberCount()) {
    const { suspendedUntilStep, connectionW, pvWp, batteryWh, creditLimitNanoEur } = state.member(member);
    const { first } = openSteps(genesisOf(access), access.core.clockMs());
    return {
      ...unknown,
      status: 'admitted',
      member: accountName(member),
      memberStatus: memberStatusOf(state.member(member), first),
      leaveStep: findDepartureStep(state, member),
      terms: { connectionW, pvWp, batteryWh, creditLimitNanoEur: String(creditLimitNanoEur) },
      meter: describeMeter(access, member),
      suspendedUntilStep,
    };
  }

  if (key === null) return unknown;
  const waiting = listWaitingRegistrations(state).find((held) => equalBytes(held.member.key, key));
  if (waiting !== undefined) {
    const registrationUntilStep = waiting.step + REGISTRATION_STEPS;
    return { ...unknown, status: 'registered', registration: waiting.id.toHex(), registrationUntilStep };
  }

  const sent = submittedRegistration(access.core, key);
  return sent === null ? unknown : { ...unknown, status: 'submitted', registration: bodyRoot(sent).toHex() };
}

export function memberHandlers({ access }: Queries): HandlersOf<'member'> {
  return {
    ...membershipHandlers(access),
    member_status: () => getStatus(access),
    member_register: handleSigning(access, 'member_register', () => prepareRegistration(access)),
    member_appeal: handleSigning(access, 'member_appeal', (params) => prepareAppeal(access, params)),
    member_report: handleSigning(access, 'member_report', ({ miner }) => prepareMinerReport(access, miner)),
  };
}
