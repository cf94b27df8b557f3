/** Every KPI of a run in one table with stable keys. */

import { KPI_FIGURES } from '../../../chain/accounting/kpi-figures.ts';
import { valueNanoEur } from '../../../chain/protocol/units.ts';
import { sumBigints } from '../../../platform/util/sums.ts';
import { type MemberBill, participationWillingness, savingsQuantileNanoEur } from './bills.ts';
import type { CommunityStep } from './community-step.ts';
import {
  deviationRate,
  localShare,
  p2pShare,
  renewableShare,
  selfConsumption,
  selfSufficiency,
} from './energy-kpis.ts';
import { equality, jainIndex, minMaxRatio, qualityOfExperience } from './fairness-kpis.ts';
import { peakReduction, peakToAverageRatio, peakWh, powerFlatness } from './power-kpis.ts';
import {
  type AuditOutcome,
  bonusCoverage,
  manipulationGain,
  type PricePair,
  priceErrors,
  tamperDetection,
} from './quality-kpis.ts';
import { createRunTotals, type RunTotals } from './run-totals.ts';
import {
  type NegotiationEffort,
  negotiationCost,
  priceOfRegulationNanoEur,
  valueTapping,
  welfareEfficiency,
} from './welfare-kpis.ts';

export type KpiKey = keyof typeof KPI_FIGURES;

/** The keys in the order of a report. */
export const KPI_KEYS = Object.keys(KPI_FIGURES) as KpiKey[];

/** Sums in Wh and nanoEUR are bigints. Null: undefined for the run, or in need of a reference that was not given. */
export type KpiTable = Record<KpiKey, number | bigint | null>;

/** External references for a run. Each is optional; without it, its KPIs are null. */
export interface KpiReferences {
  /** Welfare of the run's trades, and the maximum possible. */
  welfare?: { welfareNanoEur: bigint; optimumNanoEur: bigint };
  /** The community's cost at the optimum of the same steps. */
  optimumCostNanoEur?: bigint;
  /** Welfare of the same run with and without the regulator's policy. */
  regulation?: { withoutPolicyNanoEur: bigint; withPolicyNanoEur: bigint };
  negotiation?: NegotiationEffort;
  /** Bonuses over the run. */
  bonuses?: { paidNanoEur: bigint; promisedNanoEur: bigint };
  /** Results of the best-response search under the run's rule. */
  manipulation?: readonly { honestNanoEur: bigint; bestNanoEur: bigint }[];
  priceForecasts?: readonly PricePair[];
  audit?: AuditOutcome;
  /** Net exchange per step to compare peaks with; default: load minus PV of the same steps. */
  exchangeWh?: readonly number[];
  /** Energy left in the batteries at the end; they start empty. */
  storedWh?: number;
  /** Energy left in the batteries in the stand-alone baseline. */
  standAloneStoredWh?: number;
  /** Renewable share of the grid's supply; default 0. */
  gridRenewableBps?: number;
}

/**
 * All KPIs of a run.
 *
 * @throws {WattmeshError} code KPI_INPUT_INVALID if a step is invalid (`checkCommunitySteps`)
 */
export function kpisOf(steps: readonly CommunityStep[], references: KpiReferences = {}): KpiTable {
  const totals = createRunTotals();
  for (const step of steps) totals.add(step);
  return kpisOfTotals(totals, references);
}

export function kpisOfTotals(totals: RunTotals, references: KpiReferences): KpiTable {
  const bills = totals.bills();
  const table: KpiTable = {
    ...totals.sums,
    steps: totals.exchangeWh.length,
    members: bills.length,
    tradingSteps: Number(totals.sums.tradingSteps),
    ...energyRows(totals, references),
    ...exchangeRows(totals, references),
    ...moneyRows(totals, bills, references),
    ...storedRows(totals, references),
    ...fairnessRows(totals, bills),
    ...referenceRows(totals, bills, references),
    ...qualityRows(references),
    standAloneStoredWh:
      references.standAloneStoredWh === undefined ? null : BigInt(references.standAloneStoredWh),
  };
  // In the table's order, regardless of the order of the groups above.
  return Object.fromEntries(KPI_KEYS.map((key) => [key, table[key]])) as KpiTable;
}

function energyRows({ sums }: RunTotals, { gridRenewableBps }: KpiReferences) {
  return {
    selfConsumptionShare: selfConsumption(sums),
    selfSufficiencyShare: selfSufficiency(sums),
    renewableShare: renewableShare(sums, gridRenewableBps),
    p2pShare: p2pShare(sums),
    localShare: localShare(sums),
    deviationRatio: deviationRate(sums),
  };
}

function exchangeRows(totals: RunTotals, { exchangeWh }: KpiReferences) {
  const seriesWh = totals.exchangeWh;
  const referenceWh = exchangeWh ?? totals.netLoadWh;
  return {
    peakWh: BigInt(peakWh(seriesWh)),
    peakReductionShare: peakReduction(seriesWh, referenceWh),
    peakToAverageRatio: peakToAverageRatio(seriesWh),
    powerFlatnessRatio: powerFlatness(seriesWh, referenceWh),
  };
}

function moneyRows({ sums }: RunTotals, bills: readonly MemberBill[], references: KpiReferences) {
  const total = (amount: (bill: MemberBill) => bigint) => sumBigints(bills, amount);
  const gridOnly = total((bill) => bill.gridOnlyNanoEur);
  return {
    membersCostNanoEur: total((bill) => bill.costNanoEur),
    gridOnlyCostNanoEur: gridOnly,
    withoutBatteryCostNanoEur: total((bill) => bill.withoutBatteryNanoEur),
    communitySavingsNanoEur: gridOnly - sums.communityCostNanoEur,
    fundInNanoEur: sums.fundDeltaNanoEur + sums.fundOutNanoEur,
    standAloneCostNanoEur: total((bill) => bill.standAloneNanoEur),
    membersSavingsNanoEur: total((bill) => bill.savingsNanoEur),
    ownDevicesGainNanoEur:
      references.standAloneStoredWh === undefined
        ? null
        : total((bill) => bill.uncontrolledNanoEur - bill.standAloneNanoEur),
    schemeIncentiveNanoEur: total((bill) => bill.incentiveNanoEur),
    membersWorseOff: bills.filter((bill) => bill.savingsNanoEur < 0n).length,
    participationShare: participationWillingness(bills),
    leastSavingNanoEur: savingsQuantileNanoEur(bills, 0),
    savingP05NanoEur: savingsQuantileNanoEur(bills, 500),
    savingP25NanoEur: savingsQuantileNanoEur(bills, 2_500),
    savingP50NanoEur: savingsQuantileNanoEur(bills, 5_000),
    savingP75NanoEur: savingsQuantileNanoEur(bills, 7_500),
    savingP95NanoEur: savingsQuantileNanoEur(bills, 9_500),
    greatestSavingNanoEur: savingsQuantileNanoEur(bills, 10_000),
  };
}

/** Values energy left in batteries at its minimum worth: the aggregator's mean feed-in price, rounded down. */
function storedRows({ sums, exchangeWh }: RunTotals, { storedWh }: KpiReferences) {
  if (storedWh === undefined || exchangeWh.length === 0) return { storedWh: null, storedValueNanoEur: null };
  const value = valueNanoEur(storedWh, Math.floor(Number(sums.sellMicroEurPerKwh) / exchangeWh.length));
  return { storedWh: BigInt(storedWh), storedValueNanoEur: value };
}

function fairnessRows(totals: RunTotals, bills: readonly MemberBill[]) {
  const savings = bills.map((bill) => bill.savingsNanoEur);
  const { purchaseMicroEurPerKwh: purchases, saleMicroEurPerKwh: sales } = totals.unitPrices();
  const { low, high } = totals.priceRange;
  return {
    savingsEqualityShare: equality(savings),
    savingsJainShare: jainIndex(savings),
    purchasePriceQoeShare: qualityOfExperience(purchases, low, high),
    salePriceQoeShare: qualityOfExperience(sales, low, high),
    purchasePriceMinMaxRatio: minMaxRatio(purchases),
    salePriceMinMaxRatio: minMaxRatio(sales),
  };
}

function referenceRows(
  { sums }: RunTotals,
  bills: readonly MemberBill[],
  { welfare, optimumCostNanoEur, regulation, negotiation }: KpiReferences,
) {
  const gridOnlyNanoEur = sumBigints(bills, (bill) => bill.gridOnlyNanoEur);
  const communityNanoEur = sums.communityCostNanoEur;
  const effort = negotiation === undefined ? null : negotiationCost(negotiation, sums.boughtContractWh);
  return {
    welfareEfficiencyShare:
      welfare === undefined ? null : welfareEfficiency(welfare.welfareNanoEur, welfare.optimumNanoEur),
    valueTappingShare:
      optimumCostNanoEur === undefined
        ? null
        : valueTapping({ gridOnlyNanoEur, communityNanoEur, optimumNanoEur: optimumCostNanoEur }),
    priceOfRegulationNanoEur: regulation === undefined ? null : priceOfRegulationNanoEur(regulation),
    negotiationMessagesPerKwh: effort?.messagesPerKwh ?? null,
    negotiationBytesPerKwh: effort?.bytesPerKwh ?? null,
    negotiationRoundsPerKwh: effort?.roundsPerKwh ?? null,
    negotiationSecondsPerKwh: effort?.secondsPerKwh ?? null,
  };
}

function qualityRows({ bonuses, manipulation, priceForecasts, audit }: KpiReferences) {
  const errors = priceErrors(priceForecasts ?? []);
  return {
    bonusCoverageShare: bonuses === undefined ? null : bonusCoverage(bonuses),
    manipulationGainRatio: manipulation === undefined ? null : manipulationGain(manipulation),
    priceMaeMicroEurPerKwh: errors.mae,
    priceRmseMicroEurPerKwh: errors.rmse,
    priceRmaeRatio: errors.rMae,
    pricePinballMicroEurPerKwh: errors.pinball,
    tamperDetectionShare: audit === undefined ? null : tamperDetection(audit),
    proofBytes: audit?.proofBytes ?? null,
    proofCheckMs: audit?.checkMs ?? null,
  };
}
