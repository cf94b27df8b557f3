/** Converts policies to and from their RPC form. */

import { sharingTerms } from '../../chain/market/sharing/terms.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { localeOf } from '../../chain/protocol/locale.ts';
import type { PendingPolicy } from '../../chain/protocol/state.ts';
import { type Policy, SHARING_KEYS, type SharingTerms, type Tariff } from '../../chain/protocol/types.ts';
import { rulesOfStep } from '../../chain/protocol/versions.ts';
import { bandOfRow } from '../../inputs/tariffs/bands.ts';
import { localRow, localTermsOf } from '../../inputs/tariffs/local-row.ts';
import { findZoneProblem } from '../../platform/time/zone-names.ts';
import { genesisOf, type NodeAccess, tipState } from '../access/node-access.ts';
import { invalidParams } from '../rpc/errors.ts';
import type { Params, Result } from '../rpc/schema/methods.ts';
import { OBJECTIVE_NAMES } from '../rpc/schema/regulator.ts';

type PolicyRow = Result<'regulator_getPolicy'>['pending'][number]['policy'];
type Band = Tariff['bands'][number];
type PolicyProposal = Extract<Params<'regulator_propose'>['action'], { kind: 'policy' }>;
type PolicyChange = PolicyProposal['change'];
type SharingChange = NonNullable<NonNullable<PolicyChange['tariff']>['sharing']>;

const WEEK = [0, 1, 2, 3, 4, 5, 6];

function describeBand({ weekdays, ...band }: Band): PolicyRow['tariff']['bands'][number] {
  return { weekdays: WEEK.filter((day) => (weekdays & (1 << day)) !== 0), ...band };
}

function describeTariff({ sharing, local, ...tariff }: Tariff): PolicyRow['tariff'] {
  const row = { ...tariff, bands: tariff.bands.map(describeBand), ...(local && { local: localRow(local) }) };
  if (sharing === undefined) return row;
  const fundReserveNanoEur = String(sharing.fundReserveNanoEur);
  return { ...row, sharing: { ...sharing, key: SHARING_KEYS[sharing.key]!, fundReserveNanoEur } };
}

/** Shares by member number. A share for a non-member is rejected: it would go to the next member to join. */
function parseShares(access: NodeAccess, given: NonNullable<SharingChange['sharesBps']>): number[] {
  const shares = new Map(
    Array.isArray(given) ? given.map((bps, member) => [accountName(member), bps]) : Object.entries(given),
  );

  const members = new Set(Array.from({ length: tipState(access).memberCount() }, (_, i) => accountName(i)));
  for (const name of shares.keys()) {
    if (!members.has(name))
      throw invalidParams(
        `tariff.sharing.sharesBps: ${name} is not a member (p-0000 to ${accountName(members.size - 1)})`,
      );
  }

  return Array.isArray(given) ? given : [...members].map((name) => shares.get(name) ?? 0);
}

function applySharingChange(access: NodeAccess, tariff: Tariff, change: SharingChange): SharingTerms {
  const { key, sharesBps, fundReserveNanoEur, ...rest } = change;
  return {
    ...sharingTerms(genesisOf(access), tariff),
    ...omitUndefined(rest),
    ...(key === undefined ? {} : { key: SHARING_KEYS.indexOf(key) }),
    ...(sharesBps === undefined ? {} : { sharesBps: parseShares(access, sharesBps) }),
    ...(fundReserveNanoEur === undefined ? {} : { fundReserveNanoEur: BigInt(fundReserveNanoEur) }),
  };
}

/** The policy as it applies to a step, with the default sharing terms spelled out. */
export function describeEffectivePolicy(access: NodeAccess, policy: Policy, step: number): PolicyRow {
  if (!rulesOfStep(tipState(access), step).hasExtensions) return describePolicy(policy);
  const sharing = sharingTerms(genesisOf(access), policy.tariff);
  return describePolicy({ ...policy, tariff: { ...policy.tariff, sharing } });
}

export function describePolicy(policy: Policy): PolicyRow {
  const { objective, bonusTiers, penaltyTiers, zoneFeeMicroEurPerKwh, tariff } = policy;
  const { aggregatorFeeBps, networkFeeBps, minerFeeShareBps } = policy;

  return {
    objective: OBJECTIVE_NAMES[objective] ?? 'none',
    aggregatorFeeBps,
    networkFeeBps,
    minerFeeShareBps,
    bonusTiers: bonusTiers.map((tier) => ({ ...tier })),
    penaltyTiers: penaltyTiers.map((tier) => ({ ...tier })),
    zoneFeeMicroEurPerKwh: [...zoneFeeMicroEurPerKwh],
    tariff: describeTariff(tariff),
  };
}

/** Applies a partial change to a policy; omitted fields keep their values. */
export function applyPolicyChange(access: NodeAccess, policy: Policy, change: PolicyChange): Policy {
  const { objective, tariff, ...rest } = change;
  const { bands, local, ...others } = tariff ?? {};
  // Local terms can only be encoded after sharing terms.
  const { sharing = local && {}, ...tariffRest } = others;

  // A chain keeps the name that it has.
  const isNewZone = local !== undefined && local.timeZone !== localeOf(policy).timeZone;
  const found = isNewZone ? findZoneProblem(local.timeZone) : null;
  if (found !== null) throw invalidParams(`tariff.local.timeZone: ${found.problem}: ${found.remedy}`);

  return {
    ...policy,
    ...omitUndefined(rest),
    ...(objective === undefined ? {} : { objective: OBJECTIVE_NAMES.indexOf(objective) }),
    tariff: {
      ...policy.tariff,
      ...omitUndefined(tariffRest),
      ...(bands === undefined ? {} : { bands: bands.map(bandOfRow) }),
      ...(sharing === undefined ? {} : { sharing: applySharingChange(access, policy.tariff, sharing) }),
      ...(local === undefined ? {} : { local: localTermsOf(local) }),
    },
  };
}

function omitUndefined<T extends object>(value: T): { [K in keyof T]: Exclude<T[K], undefined> } {
  const entries = Object.entries(value).filter(([, entry]) => entry !== undefined);
  return Object.fromEntries(entries) as { [K in keyof T]: Exclude<T[K], undefined> };
}

/** The policy in force when a step clears, assuming no further decrees: the last one due by then. */
export function policyAt(policy: Policy, pending: readonly PendingPolicy[], step: number): Policy {
  const due = pending.filter(({ fromStep }) => fromStep <= step);
  return due.sort((a, b) => a.fromStep - b.fromStep).at(-1)?.policy ?? policy;
}
