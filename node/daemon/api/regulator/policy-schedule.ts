/**
 * Edits the schedule of policies. A `policy` transaction holds a whole policy and cannot be withdrawn, so a change
 * lasts only if every later entry is replaced by one that includes it.
 */
import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { sharingTerms } from '../../../chain/market/sharing/terms.ts';
import { encode } from '../../../chain/protocol/codec.ts';
import { PendingPolicy } from '../../../chain/protocol/state.ts';
import type { Genesis, Policy } from '../../../chain/protocol/types.ts';
import { type PolicySchedule, scheduleOf } from '../../roles/policy/schedule.ts';
import { jsonOf } from '../../rpc/codec.ts';
import { policyAt } from '../policy-json.ts';

type Grant = Pick<Genesis, 'grantNanoEur'>;

/** The settings that can change independently, with defaults in place of absent terms. */
function extractSettings(genesis: Grant, { tariff, ...policy }: Policy) {
  const { sharing: _, local, ...prices } = tariff;
  const { networkMicroEurPerKwh, leviesMicroEurPerKwh, vatBps, ...terms } = sharingTerms(genesis, tariff);

  return {
    ...policy,
    ...prices,
    ...terms,
    sharingNetwork: networkMicroEurPerKwh,
    sharingLevies: leviesMicroEurPerKwh,
    sharingVat: vatBps,
    buyIndexBps: local?.buyIndexBps ?? 0,
    feedInIndexBps: local?.feedInIndexBps ?? 0,
    feedInFeeMicroEurPerKwh: local?.feedInFeeMicroEurPerKwh ?? 0,
    currencyScale: local?.pricing?.currencyScale ?? null,
    suspendsFeedIn: local?.pricing?.suspendsFeedIn ?? false,
    locale: local === undefined ? null : { currency: local.currency, calendar: local.calendar },
  };
}
type Settings = ReturnType<typeof extractSettings>;
type Name = keyof Settings;

function assemblePolicy(settings: Settings, hasSharing: boolean): Policy {
  const { bands, networkMicroEurPerKwh, leviesMicroEurPerKwh, vatBps, ...withoutBands } = settings;
  const { feedInMicroEurPerKwh, sharedMicroEurPerKwh, ...withoutPrices } = withoutBands;
  const { locale, buyIndexBps, feedInIndexBps, feedInFeeMicroEurPerKwh, ...withoutLocal } = withoutPrices;
  const { currencyScale, suspendsFeedIn, ...withoutPricing } = withoutLocal;
  const { sharingNetwork, sharingLevies, sharingVat, ...withoutCharges } = withoutPricing;
  const { key, sharesBps, lossProtection, fundReserveNanoEur, ...policy } = withoutCharges;

  const sharing = {
    key,
    sharesBps,
    networkMicroEurPerKwh: sharingNetwork,
    leviesMicroEurPerKwh: sharingLevies,
    vatBps: sharingVat,
    lossProtection,
    fundReserveNanoEur,
  };
  const hasPricing = currencyScale !== null || suspendsFeedIn;
  const pricing = { currencyScale: currencyScale ?? 1, suspendsFeedIn };
  const terms = { buyIndexBps, feedInIndexBps, feedInFeeMicroEurPerKwh, ...(hasPricing && { pricing }) };
  const tariff = {
    bands,
    networkMicroEurPerKwh,
    leviesMicroEurPerKwh,
    vatBps,
    feedInMicroEurPerKwh,
    sharedMicroEurPerKwh,
    ...(hasSharing && { sharing }),
    ...(locale && { local: { ...locale, ...terms } }),
  };

  return { ...policy, tariff };
}

/** The settings in a tariff file other than its bands and calendar. */
const TARIFF_PRICES: readonly Name[] = [
  'networkMicroEurPerKwh',
  'leviesMicroEurPerKwh',
  'vatBps',
  'feedInMicroEurPerKwh',
  'sharingNetwork',
  'sharingLevies',
  'sharingVat',
  'buyIndexBps',
  'feedInIndexBps',
  'feedInFeeMicroEurPerKwh',
  'suspendsFeedIn',
];

const isSame = (a: Settings, b: Settings, name: Name): boolean =>
  isDeepStrictEqual(jsonOf(a[name]), jsonOf(b[name]));

const listDifferences = (a: Settings, b: Settings): Name[] =>
  (Object.keys(a) as Name[]).filter((name) => !isSame(a, b, name));

/**
 * The settings that an entry sets instead of copying. New energy prices imply a whole tariff, which is never merged
 * with another.
 */
function listStatedSettings(before: Settings, entry: Settings): Name[] {
  const names = listDifferences(before, entry);
  if (!names.includes('bands')) return names;

  const local: Name[] = entry.locale === null ? [] : ['locale', 'currencyScale'];
  return [...names, ...TARIFF_PRICES, ...local];
}

/** Replacements for the later entries that would undo `change`. A setting lasts until an entry sets it again. */
export function carryForward(
  genesis: Grant,
  schedule: PolicySchedule,
  change: PendingPolicy,
): PendingPolicy[] {
  const changed = extractSettings(genesis, change.policy);
  let before = extractSettings(genesis, policyAt(schedule.current, schedule.entries, change.fromStep));
  let carried = listDifferences(before, changed);

  const replacements: PendingPolicy[] = [];
  for (const { fromStep, policy } of schedule.entries) {
    if (fromStep <= change.fromStep) continue;

    const entry = extractSettings(genesis, policy);
    const stated = listStatedSettings(before, entry);
    carried = carried.filter((name) => !stated.includes(name));
    if (carried.length === 0) break;

    const merged = { ...entry, ...Object.fromEntries(carried.map((name) => [name, changed[name]])) };
    const hasSharing = [policy, change.policy].some(({ tariff }) => tariff.sharing !== undefined);
    replacements.push({ fromStep, policy: assemblePolicy(merged, hasSharing) });
    before = entry;
  }

  return replacements;
}

/** Whether `change` gives a setting the value that a pending entry has replaced, as a stale copy would. */
export function revertsPending(genesis: Grant, schedule: PolicySchedule, change: PendingPolicy): boolean {
  const due = schedule.entries.filter(({ fromStep }) => fromStep <= change.fromStep);
  const earlier = [schedule.current, ...due.map(({ policy }) => policy)].map((policy) =>
    extractSettings(genesis, policy),
  );

  const changed = extractSettings(genesis, change.policy);
  return listDifferences(earlier.pop()!, changed).some((name) =>
    earlier.some((old) => isSame(old, changed, name)),
  );
}

export const withEntries = (schedule: PolicySchedule, added: readonly PendingPolicy[]): PolicySchedule =>
  scheduleOf(schedule.current, [...schedule.entries, ...added]);

/** A digest of everything a change at `fromStep` depends on. It is stable while earlier entries take effect. */
export function hashBasis({ current, entries }: PolicySchedule, fromStep: number): Uint8Array {
  const base = { fromStep, policy: policyAt(current, entries, fromStep) };
  const hash = createHash('sha256');
  for (const entry of [base, ...entries.filter((later) => later.fromStep > fromStep)]) {
    hash.update(encode(PendingPolicy, entry));
  }

  return new Uint8Array(hash.digest());
}
