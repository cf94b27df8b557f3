/** Describes a decree's effects as text for its signers. */

import { referenceHex } from '../../../chain/market/postings.ts';
import { readAdmission } from '../../../chain/market/rules/joining.ts';
import { calendarMs } from '../../../chain/market/windows.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { AUTHORITY_ROLES, type AuthorityChange } from '../../../chain/protocol/authority-types.ts';
import { kindOf, payloadOf } from '../../../chain/protocol/codec.ts';
import { localeOf } from '../../../chain/protocol/locale.ts';
import {
  type Amendment,
  NEVER,
  POSTING_KINDS,
  type Posting,
  selectedFields,
} from '../../../chain/protocol/membership.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import type { Genesis, TransactionBody } from '../../../chain/protocol/types.ts';
import { formatLocalTime } from '../../../platform/time/local-time.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { jsonOf } from '../../rpc/codec.ts';
import { warnOfShortening } from '../../rpc/suspension-warning.ts';
import { formatAnnouncement } from '../incentives.ts';

/** Formats a non-negative amount without rounding, in the community's currency. */
export function formatExactAmount(state: StateStore, nanoEur: bigint): string {
  const digits = String(nanoEur).padStart(10, '0');
  return `${digits.slice(0, -9)}.${digits.slice(-9).replace(/0{1,7}$/, '')} ${localeOf(state.policy()).currency}`;
}

function formatPosting(state: StateStore, posting: Posting): string {
  const { kind, account, amountNanoEur, reference, fromStep, untilStep, importWh, exportWh } = posting;
  return [
    `${accountName(account)}: ${POSTING_KINDS[kind]} of ${formatExactAmount(state, amountNanoEur)}`,
    untilStep > fromStep && `steps ${fromStep} to ${untilStep - 1}`,
    (importWh !== 0 || exportWh !== 0) && `import ${importWh} Wh, export ${exportWh} Wh`,
    reference !== 0n && `reference hash ${referenceHex(reference)}`,
  ]
    .filter(Boolean)
    .join(', ');
}

function formatAmendment(genesis: Genesis, state: StateStore, amendment: Amendment): string[] {
  const { pvWp, batteryWh, connectionW, creditLimitNanoEur, meterKey, leaveStep } = selectedFields(amendment);
  const leaves = leaveStep !== undefined && leaveStep !== NEVER;
  const { timeZone } = localeOf(state.policy());
  const timeOf = (step: number) => formatLocalTime(calendarMs(genesis, step), timeZone, 'second');
  const isMiner = state.miners().some(({ member }) => member === amendment.member);

  return [
    pvWp !== undefined && `PV ${pvWp} Wp`,
    batteryWh !== undefined && `battery ${batteryWh} Wh`,
    connectionW !== undefined && `connection ${connectionW} W`,
    creditLimitNanoEur !== undefined && `credit limit ${formatExactAmount(state, creditLimitNanoEur)}`,
    meterKey !== undefined && `meter key ${meterKey.toHex()}, after the time lock`,
    leaveStep === NEVER && 'departure cancelled',
    leaves && `not billed from step ${leaveStep} (${timeOf(leaveStep)} ${timeZone}), or later if signed late`,
    leaves && isMiner && 'keeps its miner seat until: wattmesh regulator miner replace',
  ].flatMap((line) => (line ? [`${accountName(amendment.member)}: ${line}`] : []));
}

function formatAdmission(state: StateStore, body: TransactionBody): string[] {
  const { registration, terms } = readAdmission(body);
  const found = state.registrations().find(({ id }) => equalBytes(id, registration));
  if (found === undefined) return [`registration ${registration.toHex()}`];

  const { key, connectionW, creditLimitNanoEur } = { ...found.member, ...terms };
  return [
    `registration ${registration.toHex()}`,
    `key ${key.toHex()}`,
    `connection ${connectionW} W, credit limit ${formatExactAmount(state, creditLimitNanoEur)}`,
  ];
}

function formatAuthorityChange(state: StateStore, change: AuthorityChange): string[] {
  const { oldKey, newKey, member, threshold } = change;
  const role = AUTHORITY_ROLES[change.role];
  const holder = state.miners().find(({ key }) => equalBytes(key, oldKey))?.member;
  const of = (account?: number) =>
    role === 'miner' && account !== undefined ? ` of ${accountName(account)}` : '';

  return [
    oldKey.some(Boolean) && `remove ${role} key ${oldKey.toHex()}${of(holder)}`,
    newKey.some(Boolean) && `add ${role} key ${newKey.toHex()}${of(member)}`,
    role === 'regulator' && `signatures needed afterwards: ${threshold}`,
  ].filter((line) => line !== false);
}

function formatFields(value: unknown, path = ''): string[] {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return [`${path}: ${path === 'member' ? accountName(Number(value)) : JSON.stringify(value)}`];
  }
  return Object.entries(value).flatMap(([name, field]) =>
    formatFields(field, path ? `${path}.${name}` : name),
  );
}

function formatSuspension(state: StateStore, body: TransactionBody): string[] {
  const fields = formatFields(jsonOf(body.payload.value));
  const { member, untilStep } = payloadOf(body, 'suspend');
  const warning = warnOfShortening(accountName(member), state.member(member).suspendedUntilStep, untilStep);
  return warning === null ? fields : [...fields, warning];
}

/** Formats a decree's effects as lines of text. For a policy, see `formatPolicyDetails`. */
export function formatDecreeDetails(genesis: Genesis, state: StateStore, body: TransactionBody): string[] {
  const kind = kindOf(body);
  if (kind === 'post') return payloadOf(body, kind).entries.map((entry) => formatPosting(state, entry));
  if (kind === 'amend') return formatAmendment(genesis, state, payloadOf(body, kind));
  if (kind === 'admit' || kind === 'admitWithLimit') return formatAdmission(state, body);
  if (kind === 'announce') return formatAnnouncement(genesis, state, payloadOf(body, kind).entries);
  if (kind === 'authority') return formatAuthorityChange(state, payloadOf(body, kind));
  if (kind === 'suspend') return formatSuspension(state, body);
  return formatFields(jsonOf(body.payload.value));
}
