/** `/home.json`: the data of the page "My home". It covers only the node's own member and contains no names. */

/** An integer in decimal. Payments by the household are positive. */
type NanoEur = string;

export type HomeSaving =
  /** `provisional`: the same metered flows at the aggregator's prices. `final`: the month's final settlement. */
  | {
      readonly basis: 'provisional' | 'final';
      readonly standAloneNanoEur: NanoEur;
      readonly savingNanoEur: NanoEur;
    }
  /** `settled-elsewhere`: the month was settled or invoiced, and this node lacks the result. */
  | { readonly basis: 'settled-elsewhere' | 'no-tariff' | 'no-readings' };

export interface HomeMonth {
  /** YYYY-MM, local. */
  readonly month: string;
  /** The part of the month that the figures cover, UTC ms of the calendar. */
  readonly fromMs: number;
  readonly untilMs: number;
  readonly saving: HomeSaving;
  readonly hasEstimates: boolean;
  /** The invoiced amount for the month; null if none is recorded on the chain. */
  readonly invoicedNanoEur: NanoEur | null;
}

export interface HomeEnergy {
  readonly fromNeighboursWh: number;
  readonly fromGridWh: number;
  readonly toNeighboursWh: number;
  readonly toGridWh: number;
  /** Solar output that was not fed in. `unmeasured`: the node has no record of the output. */
  readonly sunWh: number | 'no-panels' | 'unmeasured' | 'private';
}

export interface HomeAccount {
  /** Invoices minus recorded payments; null: no invoice is recorded. */
  readonly openNanoEur: NanoEur | null;
  /** The rest of the ledger's balance. */
  readonly notInvoicedNanoEur: NanoEur;
}

export type HomeTask =
  | 'offline'
  | 'unconfirmed'
  | 'behind'
  | 'stranded'
  | 'meter'
  | 'meter-count'
  | 'meter-export'
  | 'meter-inputs'
  | 'meter-power'
  | 'meter-rare'
  | 'readings-refused'
  | 'readings-late'
  | 'devices'
  | 'battery-silent'
  | 'battery-ignores'
  | 'battery-unsteered'
  | 'disk'
  | 'disk-low'
  | 'disk-stalled'
  | 'clock'
  | 'update'
  | 'key'
  | 'credit-low'
  | 'credit-exhausted'
  | 'suspended'
  | 'expulsion'
  | 'ended'
  | 'members';

export interface HomePrice {
  /** Start of a quarter-hour. */
  readonly startMs: number;
  readonly perKwh: number;
}

/** A finished run's saving, against the same home without a community. */
export interface HomeRun {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly savingNanoEur: NanoEur;
}

export interface HomeFigures {
  /** Only under `testnet open`, if the run's summary has the member's saving. */
  readonly run?: HomeRun | undefined;
  /** Newest first; months in which the member was not settled are left out. */
  readonly months: readonly HomeMonth[];
  /** Energy of the first entry of `months`; null if there is none or it has no reading. */
  readonly energy: HomeEnergy | null;
  readonly account: HomeAccount;
}

export interface HomeSync {
  readonly percentDone: number;
  readonly minutesLeft: number;
  /** A start from a checkpoint is worth suggesting. */
  readonly isLong: boolean;
}

export interface HomeDocument {
  readonly timeZone: string;
  readonly currency: string;
  /** `applicant`: the node has no member, or with the task `key` has lost it. `starting`: it has no verified state yet, or `sync` is set. */
  readonly figures: HomeFigures | 'applicant' | 'starting';
  readonly isSimulated: boolean;
  /** The cost of using a kWh in the coming day; empty if unknown. `private`: they would reveal the member's own tariff. */
  readonly prices: readonly HomePrice[] | 'private';
  readonly tasks: readonly HomeTask[];
  /** Only while the node catches up at a known speed. */
  readonly sync?: HomeSync;
}

/** The solar output comes from the home's reports. With the chain's readings, it would give the load of each step. */
export function withholdSolarUse(document: HomeDocument): HomeDocument {
  const { figures } = document;
  if (typeof figures === 'string' || typeof figures.energy?.sunWh !== 'number') return document;

  return { ...document, figures: { ...figures, energy: { ...figures.energy, sunWh: 'private' } } };
}
