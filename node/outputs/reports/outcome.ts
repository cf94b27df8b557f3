/** The headline of every run: savings, members who are worse off, and shared energy. */

import { DEFAULT_LOCALE, type Locale } from '../../chain/protocol/locale.ts';
import type { KpiTable } from '../../home/analytics/kpi/kpi-table.ts';
import type { SettledStep } from '../../home/analytics/kpi/settled-step.ts';
import { type HomeModels, isWorseOff, sumPostponedAtStart } from '../../home/analytics/kpi/stores.ts';
import { countText } from '../../platform/util/text.ts';
import { kwhText, moneyText } from './format.ts';

/** Money is decimal nanoEUR. */
export interface RunOutcome {
  /** The stand-alone cost runs each home's planner against its supplier's tariff, or prices the metered flows. */
  basis: 'own-home' | 'metered';
  /** Saving from sharing: stand-alone cost minus cost plus incentive. */
  savingsNanoEur: string;
  costNanoEur: string;
  standAloneCostNanoEur: string;
  /** Paid by a public scheme outside the chain. */
  incentiveNanoEur: string;
  /** Uncontrolled cost minus stand-alone cost; null on the metered basis, and for a baseline without a planner. */
  ownDevicesGainNanoEur: string | null;
  members: number;
  membersWorseOff: number;
  leastSavingNanoEur: string;
  sharedWh: number;
  /** Negative: a grant paid part of the savings. */
  fundChangeNanoEur: string;
  /** Final battery charge minus that of the stand-alone baseline. */
  storedDifferenceWh: number;
  /** Members whose own tariff the report could not read, and replaced with the community's. */
  unknownTariffs?: number;
  /** Only where a run can end in the middle of a car's stay; see `postponedCharging`. */
  postponedWh?: { community: number; standAlone: number };
  /** The same figures with the energy left in devices counted; see `withUnusedEnergy`. */
  withUnusedEnergy?: {
    savingsNanoEur: string;
    /** Counts only losses beyond the uncertainty of that energy's value. */
    membersWorseOff: number;
    leastSavingNanoEur: string;
    /** The members with a loss within that uncertainty, and the largest uncertainty among them; absent without any. */
    uncertainLosses?: { members: number; uncertaintyNanoEur: string };
    /** By member id; null: unknown. */
    memberSavingsNanoEur: Record<string, string> | null;
  };
  locale: Locale;
}

/** A run's period, and the energy behind its meters. */
export interface RunOverview {
  /** UTC, in the simulated calendar. */
  fromMs: number;
  untilMs: number;
  /** Null unless it is known for every home, like the next field. */
  loadWh: number | null;
  pvWh: number | null;
  /** What batteries took less what they gave, so with their losses. Null: unknown, as in the next field. */
  netChargedWh: number | null;
  /** The community's net export, over the steps in which it exports. */
  gridExportWh: number | null;
  /** The batteries' level at the end less that at the start. Absent where a level is unknown. */
  batteryLevelChangeWh?: number;
}

/** A member's saving, and the value of the energy that its stores gained beyond stand-alone. */
export interface MemberEnd {
  readonly id: string;
  readonly savingNanoEur: string;
  readonly storedDifferenceNanoEur: string;
  readonly storedUncertaintyNanoEur: string;
}

/** Null if nothing was settled. */
export function outcomeOf(kpis: KpiTable, locale = DEFAULT_LOCALE): RunOutcome | null {
  if (kpis.members === 0) return null;
  const isSimulated = kpis.standAloneStoredWh !== null;
  return {
    basis: isSimulated ? 'own-home' : 'metered',
    savingsNanoEur: String(kpis.membersSavingsNanoEur),
    costNanoEur: String(kpis.membersCostNanoEur),
    standAloneCostNanoEur: String(kpis.standAloneCostNanoEur),
    incentiveNanoEur: String(kpis.schemeIncentiveNanoEur),
    ownDevicesGainNanoEur: kpis.ownDevicesGainNanoEur === null ? null : String(kpis.ownDevicesGainNanoEur),
    members: Number(kpis.members),
    membersWorseOff: Number(kpis.membersWorseOff),
    leastSavingNanoEur: String(kpis.leastSavingNanoEur),
    sharedWh: Number(kpis.sharedWh),
    fundChangeNanoEur: String(BigInt(kpis.fundInNanoEur!) - BigInt(kpis.fundOutNanoEur!)),
    storedDifferenceWh: isSimulated ? Number(kpis.storedWh) - Number(kpis.standAloneStoredWh) : 0,
    locale,
  };
}

/** Energy left in a device is paid for but not yet used, which distorts the savings of a short run either way. */
export function withUnusedEnergy(
  outcome: RunOutcome | null,
  members: readonly MemberEnd[],
): RunOutcome | null {
  if (outcome?.basis !== 'own-home') return outcome;
  const values = members.map((member) => BigInt(member.storedDifferenceNanoEur));
  if (values.every((value) => value === 0n)) return outcome;
  const savings = members.map((member, i) => BigInt(member.savingNanoEur) + values[i]!);

  const losers = members.filter((member) => isWorseOff(member.savingNanoEur, member));
  const uncertainties = members
    .filter((member, i) => savings[i]! < 0n && !losers.includes(member))
    .map((member) => BigInt(member.storedUncertaintyNanoEur));
  const uncertaintyNanoEur = String(uncertainties.reduce((most, each) => (each > most ? each : most), 0n));

  return {
    ...outcome,
    withUnusedEnergy: {
      savingsNanoEur: String(values.reduce((sum, value) => sum + value, BigInt(outcome.savingsNanoEur))),
      membersWorseOff: losers.length,
      ...(uncertainties.length > 0 && {
        uncertainLosses: { members: uncertainties.length, uncertaintyNanoEur },
      }),
      leastSavingNanoEur: String(savings.reduce((least, saving) => (saving < least ? saving : least))),
      memberSavingsNanoEur: Object.fromEntries(members.map(({ id }, i) => [id, String(savings[i])])),
    },
  };
}

/** Charging that planners deferred beyond the last step, so that it is never billed. */
export function postponedCharging(
  steps: readonly Pick<SettledStep, 'flows'>[],
  models: HomeModels = [],
): NonNullable<RunOutcome['postponedWh']> {
  const postponed = sumPostponedAtStart(models);
  for (const home of steps.flatMap(({ flows }) => flows)) {
    if (!home?.standAlone) continue;
    const { postponedWh = 0, loadWh } = home.standAlone;
    postponed.standAlone += postponedWh;
    postponed.community += postponedWh + loadWh - home.loadWh;
  }
  return postponed;
}

/** Smaller amounts are rounding noise from the homes' counters. */
const MIN_POSTPONED_WH = 100;

function basisSentence({ basis, ownDevicesGainNanoEur }: RunOutcome): string {
  if (basis === 'metered') return "Stand-alone means the same metered flows at the grid's prices.";
  return ownDevicesGainNanoEur === null
    ? 'Stand-alone means no community, with each battery serving its own home only.'
    : "Stand-alone means no community, with the same planner running each home's devices against its supplier's tariff.";
}

const isNegative = (nanoEur: string): boolean => nanoEur.startsWith('-');

function explainUncertainLosses({ withUnusedEnergy, locale }: RunOutcome): string[] {
  if (withUnusedEnergy?.uncertainLosses === undefined) return [];

  const { members, uncertaintyNanoEur } = withUnusedEnergy.uncertainLosses;
  return [
    `Not counted as worse off: ${countText(members, 'member')} whose loss is within the uncertain value of that energy (up to ${moneyText(uncertaintyNanoEur)} ${locale.currency}).`,
  ];
}

export function outcomeSentences(outcome: RunOutcome | null): string[] {
  if (outcome === null) return ['No settled step is available.'];
  const { savingsNanoEur: savings, fundChangeNanoEur: fund, withUnusedEnergy: counted } = outcome;
  const amount = (nanoEur: string): string =>
    `${moneyText(nanoEur.replace('-', ''))} ${outcome.locale.currency}`;
  const cost = (nanoEur: string): string => `${isNegative(nanoEur) ? 'earned' : 'paid'} ${amount(nanoEur)}`;
  const saved = (nanoEur: string): string => `${isNegative(nanoEur) ? 'lost' : 'saved'} ${amount(nanoEur)}`;
  const loss = (nanoEur: string): string =>
    amount(nanoEur) === amount('0') ? `under 0.0001 ${outcome.locale.currency}` : amount(nanoEur);
  const describeExtreme = (losers: number, least: string): string => {
    if (losers > 0) return ` (largest loss ${loss(least)})`;
    return isNegative(least) ? '' : ` (smallest saving ${amount(least)})`;
  };
  const worseOff = ({
    membersWorseOff,
    leastSavingNanoEur: least,
  }: Pick<RunOutcome, 'membersWorseOff' | 'leastSavingNanoEur'>): string =>
    `${membersWorseOff} of ${outcome.members} members${describeExtreme(membersWorseOff, least)}`;
  const stored = outcome.storedDifferenceWh;
  const { incentiveNanoEur: incentive, ownDevicesGainNanoEur: own } = outcome;
  const received = incentive === '0' ? '' : ` and received an incentive of ${amount(incentive)}`;
  const costs = `they ${cost(outcome.costNanoEur)}${received}, and stand-alone would have ${cost(outcome.standAloneCostNanoEur)}`;
  const sentences = [
    ...(counted
      ? [
          `Members ${saved(counted.savingsNanoEur)}, counting the energy in batteries, cars and water heaters at both ends, at the mean pool price.`,
          `Worse off than stand-alone: ${worseOff(counted)}.`,
          ...explainUncertainLosses(outcome),
          `The costs alone leave that energy out: ${costs}.`,
        ]
      : [`Members ${saved(savings)}: ${costs}.`, `Worse off than stand-alone: ${worseOff(outcome)}.`]),
    `Shared energy: ${kwhText(outcome.sharedWh)} kWh, as metered.`,
    basisSentence(outcome),
    ...explainUnknownTariffs(outcome),
  ];
  if (own && amount(own) !== amount('0')) {
    sentences.push(
      `Not counted: planning their own devices ${isNegative(own) ? 'loses' : 'gains'} members ${amount(own)}, with or without a community. That compares costs, and leaves out stored energy.`,
    );
  }
  if (isNegative(fund)) sentences.push(`This includes ${amount(fund)} from the fund's grant.`);
  // Refunds leave a remainder of less than 1 nanoEUR per member.
  else if (amount(fund) !== amount('0')) sentences.push(`Not counted: the fund gained ${amount(fund)}.`);
  if (stored !== 0) {
    sentences.push(
      `${counted ? 'In total,' : 'Not counted:'} batteries end with ${kwhText(Math.abs(stored))} kWh ${stored < 0 ? 'less' : 'more'} than stand-alone.`,
    );
  }
  const { community = 0, standAlone = 0 } = outcome.postponedWh ?? {};
  if (Math.max(community, standAlone) >= MIN_POSTPONED_WH) {
    sentences.push(
      `Not paid for yet: cars and water heaters postponed ${kwhText(community)} kWh beyond the last step, and stand-alone ${kwhText(standAlone)} kWh.`,
    );
  }
  return sentences;
}

export function outcomeLines(outcome: RunOutcome | null): string[] {
  return ['Outcome', ...outcomeSentences(outcome).map((sentence) => `  ${sentence}`)];
}

export function explainUnknownTariffs({ unknownTariffs = 0 }: Pick<RunOutcome, 'unknownTariffs'>): string[] {
  if (unknownTariffs === 0) return [];

  return [
    `Costs and savings use the community's tariff for everyone, although ${unknownTariffs === 1 ? 'one member has its' : `${unknownTariffs} members have their`} own. For the true figures, run "testnet report" with --community FILE.`,
  ];
}
