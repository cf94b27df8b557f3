/** The result of a study. Part of the library's API. Money is a decimal string in 1e-9 of `currency`. */

export interface SavingsRow {
  /** Without a community, each battery serving its own home. Negative costs are income. */
  standAloneCostNanoEur: string;
  costNanoEur: string;
  savingNanoEur: string;
  /** Paid from outside, and not part of the cost or the saving. Null: the tariff has none. */
  incentiveNanoEur: string | null;
  loadWh: number;
  pvWh: number;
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
  /** In the order of the community file. */
  members: MemberSavings[];
  total: SavingsRow;
  sharedWh: number;
  /** By local month (YYYY-MM) and hour. */
  sharedEnergy: { month: string; byHourWh: number[] }[];
  /** Null: not requested. `isLowerBound`: unlike batteries were merged, so capture is a lower bound too. */
  optimum: { costNanoEur: string; isLowerBound: boolean } | null;
  /** Saving, less what a grant paid of it, / (stand-alone cost - optimum). Null without an optimum or a possible saving. */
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
