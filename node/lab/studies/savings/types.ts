/** The result of a study. Part of the library's API. Money is a decimal string in 1e-9 of `currency`. */
import type { Equipment, SupplierPrices } from './first-page-types.ts';

export interface SavingsRow {
  /** Without a community: the same planner against the supplier's tariff. Negative costs are income. */
  standAloneCostNanoEur: string;
  /** In the community, with rewards, levies, penalties and refunds, but before `incentiveNanoEur`. */
  costNanoEur: string;
  /** Saving from sharing: stand-alone cost - cost + incentive. */
  savingNanoEur: string;
  /** Paid by a public scheme. Null: the tariff has none. */
  incentiveNanoEur: string | null;
  /** Cost without a community or planner: the battery serves only its own home, and devices charge at once. */
  uncontrolledCostNanoEur: string;
  /** Uncontrolled cost - stand-alone cost. It needs no community, and is not part of the saving. */
  ownDevicesGainNanoEur: string;
  /**
   * What battery, cars and water heaters gained over the run beyond stand-alone, and its value at the mean pool price.
   * Not part of the saving.
   */
  storedDifferenceWh: number;
  storedDifferenceNanoEur: string;
  /** How much higher that value is at the more favourable of the tariff's two prices. */
  storedUncertaintyNanoEur: string;
  loadWh: number;
  /** After curtailment. */
  pvWh: number;
  /** PV that was not produced, because of an export limit or a negative price. */
  curtailedWh: number;
  /** Shared energy, from and to other members. */
  receivedWh: number;
  suppliedWh: number;
  /** 1 - energy from outside the community / load, at least 0; null without load. */
  selfSufficiency: number | null;
  standAloneSelfSufficiency: number | null;
  /** False if a producer has only import and export data: load, PV and self-sufficiency are then lower bounds. */
  isLoadKnown: boolean;
}

export interface MemberSavings extends SavingsRow {
  id: string;
  name: string;
  /** Its home has no record of some step, so its load and PV are unknown. */
  hasUnknownFlows?: true;
  /** The member's part of the report's netted cost, at the pool price. */
  nettedCostNanoEur: string;
  equipment: Equipment;
  supplierPrices: SupplierPrices;
  /** Received plus supplied, in the order of `sharedEnergy` and by local hour. */
  sharedByMonthWh: number[];
  sharedByHourWh: number[];
}

export interface SavingsReport {
  name: string;
  currency: string;
  timeZone: string;
  /** Local dates of the first and last step. */
  from: string;
  to: string;
  /** Length of the run. */
  days: number;
  /** Default language of the report's first page. */
  language: 'en' | 'de' | 'it';
  /** The load or PV of at least one member is modelled. */
  isSynthetic: boolean;
  /** In the order of the community file. */
  members: MemberSavings[];
  total: SavingsRow;
  sharedWh: number;
  /** The members' net imports and exports, their contracts and auction fills, and their purchases from the pool. */
  energy: { importWh: number; exportWh: number; tradedWh: number; nettedWh: number };
  /** Negative: a grant paid part of the saving. */
  fundChangeNanoEur: string;
  /** By local month (YYYY-MM) and hour. */
  sharedEnergy: { month: string; byHourWh: number[] }[];
  /**
   * The community's cost, net of the incentive, if batteries serve only their own home, devices charge at once and the
   * flows are netted.
   */
  nettedCostNanoEur: string;
  /** The members' costs minus the fund's gain and the incentive. */
  actualCostNanoEur: string;
  /**
   * Net of the incentive. Null: not requested. `isLowerBound`: dissimilar batteries were merged, so the true optimum
   * may cost more.
   */
  optimum: { costNanoEur: string; isLowerBound: boolean } | null;
  /** Flexibility capture: (netted - actual) / (netted - optimum). Null without an optimum, or with nothing to capture. */
  capture: number | null;
  /** Assumptions behind the incentive. */
  incentiveNotes: string[];
  /** Assumptions and problems of the input data. */
  warnings: string[];
}

export interface StudyProgress {
  readonly completedSteps: number;
  readonly steps: number;
}
