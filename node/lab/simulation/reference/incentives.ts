/** Announced levies and rewards in the reference model: docs/protocol/incentives.md. */
import { NOBODY } from '../../../chain/protocol/accounts.ts';
import { payloadOf } from '../../../chain/protocol/codec.ts';
import type { AnnouncedStep as Entry, OpenLevy } from '../../../chain/protocol/incentives.ts';
import { type Tariff, TransactionBody } from '../../../chain/protocol/types.ts';
import { adminChecks, withNextAdminSequence } from './admin-rules.ts';
import { scaleOf } from './local-terms.ts';
import type { Metered } from './metering.ts';
import { inWh, type Netted, outWh } from './netting.ts';
import { greatest, least, quotientDown } from './numbers.ts';
import type { Audited } from './objectives.ts';
import {
  type IncentiveState,
  type Progress,
  type ReferenceState,
  versionOfState,
  withAction,
  withExtension,
} from './state.ts';
import type { Check } from './timing.ts';
import { firstUnopenedStep } from './upgrade-rules.ts';

type Levies = Pick<Entry, 'importLevyMicroEurPerKwh' | 'exportLevyMicroEurPerKwh'>;

const NO_LEVIES = { importLevyMicroEurPerKwh: 0, exportLevyMicroEurPerKwh: 0 };

const highestRate = (entry: Entry): number =>
  Math.max(entry.importLevyMicroEurPerKwh, entry.exportLevyMicroEurPerKwh, entry.sharedRewardMicroEurPerKwh);

export function announceChecks(progress: Progress, body: TransactionBody): Check[] {
  const { state, genesis } = progress;
  if (versionOfState(state) < 7) return [['TX_VERSION', true]];

  const { entries } = payloadOf(body, 'announce');
  const first = firstUnopenedStep(progress);
  const end = first + Math.min((2 * 86_400_000) / genesis.params.stepNominalMs, 2880);
  const isMisplaced = ({ step }: Entry, i: number) =>
    step >= end || step <= (entries[i - 1]?.step ?? first - 1);

  return [
    ...adminChecks(progress, body),
    ['INCENTIVE_STEP', entries.length === 0 || entries.some(isMisplaced)],
    [
      'INCENTIVE_RANGE',
      entries.some((entry) => highestRate(entry) > 1_000_000 * scaleOf(state.policy.tariff)),
    ],
  ];
}

export function applyAnnouncement(progress: Progress, body: TransactionBody): Progress {
  const { entries } = payloadOf(body, 'announce');
  const incentives = progress.state.extension!.incentives!;

  const kept = incentives.announced.filter((old) => entries.every(({ step }) => step !== old.step));
  const announced = [...kept, ...entries.filter((entry) => highestRate(entry) > 0)].sort(
    (a, b) => a.step - b.step,
  );
  const state = withExtension(progress.state, { incentives: { ...incentives, announced } });

  const action = {
    member: NOBODY,
    fromStep: entries[0]!.step,
    untilStep: entries.at(-1)!.step + 1,
    transaction: TransactionBody.hashTreeRoot(body),
  };
  return withNextAdminSequence(withAction({ ...progress, state }, 'announce', action));
}

/** The member's open levy, raised to the levies of `entries`. */
function openLevyOf(
  incentives: IncentiveState | undefined,
  member: number,
  entries: readonly Levies[],
): OpenLevy {
  const open = incentives?.openLevies.find((entry) => entry.member === member);
  const all = [open ?? NO_LEVIES, ...entries];
  return {
    member,
    importLevyMicroEurPerKwh: Math.max(...all.map((levies) => levies.importLevyMicroEurPerKwh)),
    exportLevyMicroEurPerKwh: Math.max(...all.map((levies) => levies.exportLevyMicroEurPerKwh)),
    paidNanoEur: open?.paidNanoEur ?? 0n,
  };
}

const hasLevy = (levies: Levies): boolean =>
  levies.importLevyMicroEurPerKwh + levies.exportLevyMicroEurPerKwh > 0;

export function rewardCap(tariff: Tariff, charges: bigint): bigint {
  return greatest(
    0n,
    quotientDown(charges + BigInt(4000 * scaleOf(tariff) - tariff.sharedMicroEurPerKwh), 2n),
  );
}

/** A member's rates and levy in a step, with the reward still unpaid; undefined if all three rates are 0. */
export function incentivesOf(
  state: ReferenceState,
  step: number,
  line: Audited & Metered & Netted,
  cap: bigint,
) {
  const { incentives } = state.extension!;
  const entries = incentives?.announced.filter((entry) => entry.step === step) ?? [];
  const open = openLevyOf(incentives, line.member, entries);
  const levies = line.metering === 'catch-up' ? open : (entries[0] ?? NO_LEVIES);

  const isExact = line.metering === 'exact';
  const importLevy = BigInt(levies.importLevyMicroEurPerKwh);
  const mostExportLevy = line.metering === 'substituted' ? 0n : greatest(0n, line.prices.sell);
  const exportLevy = least(BigInt(levies.exportLevyMicroEurPerKwh), mostExportLevy);
  const reward = isExact ? least(BigInt(entries[0]?.sharedRewardMicroEurPerKwh ?? 0), cap) : 0n;
  if (importLevy + exportLevy + reward === 0n) return undefined;

  const unshared = (netWh: bigint) => greatest(0n, netWh - line.sharedWh);
  const importWh = importLevy === 0n ? 0n : isExact ? unshared(inWh(line)) : line.importWh;
  const exportWh = exportLevy === 0n ? 0n : isExact ? unshared(outWh(line)) : line.exportWh;
  const paid = line.metering === 'catch-up' ? open.paidNanoEur : 0n;

  return {
    importLevyMicroEurPerKwh: Number(importLevy),
    exportLevyMicroEurPerKwh: Number(exportLevy),
    sharedRewardMicroEurPerKwh: Number(reward),
    leviedImportWh: Number(importWh),
    leviedExportWh: Number(exportWh),
    levyNanoEur: greatest(0n, importWh * importLevy + exportWh * exportLevy - paid),
    rewardNanoEur: 0n,
  };
}

export type LineIncentives = NonNullable<ReturnType<typeof incentivesOf>>;

/** Removes a settled step's entry, and keeps the open levies of its substituted members. */
export function afterStep(
  state: ReferenceState,
  step: number,
  lines: readonly (Audited & { incentives?: LineIncentives | undefined })[],
): ReferenceState {
  const { incentives } = state.extension!;
  if (incentives === undefined) return state;
  const entries = incentives.announced.filter((entry) => entry.step === step);
  const openLevies = lines.flatMap((line) => {
    const open = openLevyOf(incentives, line.member, entries);
    const paidNanoEur = open.paidNanoEur + (line.incentives?.levyNanoEur ?? 0n);
    return line.metering === 'substituted' && hasLevy(open) ? [{ ...open, paidNanoEur }] : [];
  });
  const announced = incentives.announced.filter((entry) => entry.step !== step);
  return withExtension(state, { incentives: { announced, openLevies } });
}

/** Moves the levies of the steps below `end`, which close without settlement, to the members' open levies. */
export function afterOutage(state: ReferenceState, end: number): ReferenceState {
  const incentives = state.extension?.incentives;
  if (incentives === undefined) return state;
  const openLevies = state.accounts.map(({ nextMeteredStep }, member) => {
    const missed = incentives.announced.filter(({ step }) => nextMeteredStep <= step && step < end);
    return openLevyOf(incentives, member, missed);
  });
  const announced = incentives.announced.filter(({ step }) => step >= end);
  return withExtension(state, { incentives: { announced, openLevies: openLevies.filter(hasLevy) } });
}
