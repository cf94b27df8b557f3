/** Policies as the interface shows and takes them. */
import type { PendingPolicy } from '../protocol/state.ts';
import { type Policy, SHARING_KEYS, type SharingTerms, type Tariff } from '../protocol/types.ts';
import type { Params, Result } from '../rpc/schema/methods.ts';
import { OBJECTIVE_NAMES } from '../rpc/schema/regulator.ts';

type PolicyRow = Result<'regulator_getPolicy'>['pending'][number]['policy'];
type Band = Tariff['bands'][number];
type PolicyAct = Extract<Params<'regulator_propose'>['action'], { kind: 'policy' }>;
type PolicyChange = PolicyAct['change'];

const WEEK = [0, 1, 2, 3, 4, 5, 6];

function bandRow({ weekdays, ...band }: Band): PolicyRow['tariff']['bands'][number] {
  return { weekdays: WEEK.filter((day) => (weekdays & (1 << day)) !== 0), ...band };
}

function bandOf({ weekdays, ...band }: PolicyRow['tariff']['bands'][number]): Band {
  return { weekdays: weekdays.reduce((bits, day) => bits | (1 << day), 0), ...band };
}

function tariffRow({ sharing, ...tariff }: Tariff): PolicyRow['tariff'] {
  const row = { ...tariff, bands: tariff.bands.map(bandRow) };
  if (sharing === undefined) return row;
  const fundReserveNanoEur = String(sharing.fundReserveNanoEur);
  return { ...row, sharing: { ...sharing, key: SHARING_KEYS[sharing.key]!, fundReserveNanoEur } };
}

function sharingTermsOf(row: NonNullable<PolicyRow['tariff']['sharing']>): SharingTerms {
  return { ...row, key: SHARING_KEYS.indexOf(row.key), fundReserveNanoEur: BigInt(row.fundReserveNanoEur) };
}

export function policyRow(policy: Policy): PolicyRow {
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
    tariff: tariffRow(tariff),
  };
}

/** The policy with what the change names; everything else stays. */
export function changedPolicy(policy: Policy, change: PolicyChange): Policy {
  const { objective, tariff, ...rest } = change;
  const { bands, sharing, ...tariffRest } = tariff ?? {};
  return {
    ...policy,
    ...defined(rest),
    ...(objective === undefined ? {} : { objective: OBJECTIVE_NAMES.indexOf(objective) }),
    tariff: {
      ...policy.tariff,
      ...defined(tariffRest),
      ...(bands === undefined ? {} : { bands: bands.map(bandOf) }),
      ...(sharing === undefined ? {} : { sharing: sharingTermsOf(sharing) }),
    },
  };
}

function defined<T extends object>(value: T): { [K in keyof T]: Exclude<T[K], undefined> } {
  const entries = Object.entries(value).filter(([, entry]) => entry !== undefined);
  return Object.fromEntries(entries) as { [K in keyof T]: Exclude<T[K], undefined> };
}

/** The policy that will be in force when a step clears, if nothing more is ordered: the last that is due by then. */
export function policyAt(policy: Policy, pending: readonly PendingPolicy[], step: number): Policy {
  const due = pending.filter(({ fromStep }) => fromStep <= step);
  return due.sort((a, b) => a.fromStep - b.fromStep).at(-1)?.policy ?? policy;
}
