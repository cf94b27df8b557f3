/** One-sentence explanations of why a KPI is empty and where to obtain it. */
import type { FigureKey } from '../../../chain/accounting/figures.ts';
import { KPI_KEYS, type KpiTable } from './kpi-table.ts';

const BEHIND_THE_METER = 'behind-the-meter data is missing for some households, so use wattmesh simulate run';
const METERED = 'the stand-alone cost uses metered flows: wattmesh simulate run simulates the homes alone';
const NEGOTIATION = 'no negotiations were recorded: wattmesh simulate run records them';
const PREDICTION = 'no predicted step was settled in this run';
const PROOF = 'requires mined blocks: wattmesh testnet run measures it';
const PRICES = 'no purchases or no sales';

const REASONS: Partial<Record<FigureKey, string>> = {
  savingsWithStoresNanoEur: METERED,
  membersWorseOffWithStores: METERED,
  loadWh: BEHIND_THE_METER,
  pvWh: BEHIND_THE_METER,
  ownUseWh: BEHIND_THE_METER,
  dischargedWh: BEHIND_THE_METER,
  selfConsumptionShare: `no PV generation, or ${BEHIND_THE_METER}`,
  selfSufficiencyShare: BEHIND_THE_METER,
  renewableShare: BEHIND_THE_METER,
  peakReductionShare: BEHIND_THE_METER,
  powerFlatnessRatio: BEHIND_THE_METER,
  withoutBatteryCostNanoEur: BEHIND_THE_METER,
  storedWh: BEHIND_THE_METER,
  standAloneStoredWh: METERED,
  ownDevicesGainNanoEur: METERED,
  storedValueNanoEur: BEHIND_THE_METER,
  purchasePriceQoeShare: PRICES,
  salePriceQoeShare: PRICES,
  purchasePriceMinMaxRatio: PRICES,
  salePriceMinMaxRatio: PRICES,
  welfareEfficiencyShare: 'no gains from trade were possible',
  valueTappingShare: 'the optimal savings are zero',
  priceOfRegulationNanoEur: 'requires runs with and without a policy: use wattmesh simulate compare',
  negotiationMessagesPerKwh: NEGOTIATION,
  negotiationBytesPerKwh: NEGOTIATION,
  negotiationRoundsPerKwh: NEGOTIATION,
  negotiationSecondsPerKwh: NEGOTIATION,
  bonusCoverageShare: 'no bonus was promised, or the chain is too long to replay',
  manipulationGainRatio: 'wattmesh simulate manipulation measures it',
  priceMaeMicroEurPerKwh: PREDICTION,
  priceRmseMicroEurPerKwh: PREDICTION,
  priceRmaeRatio: 'requires prices from the previous day',
  pricePinballMicroEurPerKwh: 'not applicable: the chain predicts one price, no quantiles',
  tamperDetectionShare: PROOF,
  proofBytes: PROOF,
  proofCheckMs: 'requires wall-clock time: wattmesh testnet run measures it',
};

/** Explains why a KPI is null. Other keys, and KPIs without a specific reason, get a generic "not defined". */
export function whyEmpty(key: string): string {
  return REASONS[key as FigureKey] ?? 'not defined: the denominator is zero';
}

/** The reason for each null KPI, by key. */
export function emptyKpis(kpis: KpiTable): Record<string, string> {
  return Object.fromEntries(KPI_KEYS.flatMap((key) => (kpis[key] === null ? [[key, whyEmpty(key)]] : [])));
}
