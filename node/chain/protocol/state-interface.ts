/** The interface through which rules read and write the ledger state. */

import type { Node } from '@chainsafe/persistent-merkle-tree';
import type { Authorities } from './authority-types.ts';
import type { AnnouncedStep, OpenLevy } from './incentives.ts';
import type { MeterRecord, PostingState } from './membership.ts';
import type {
  Account,
  Balance,
  ClearedStep,
  ContractEntry,
  MarketScalars,
  ObservationEntry,
  Offence,
  OrderEntry,
  PendingChange,
  PendingPolicy,
  Position,
  PriceRow,
  ReadingEntry,
  Registration,
  SealedEntry,
  VersionSchedule,
} from './state.ts';
import type { Member, Miner, Policy } from './types.ts';

/** `State.extension`. It reads as empty in a version 5 state, and may be written only after `extend`. */
export interface ExtensionMethods {
  extend(): void;
  /** As stored; `authoritiesOf` gives the keys in force. */
  authorities(): Readonly<Authorities>;
  setAuthorities(authorities: Authorities): void;
  schedule(): Readonly<VersionSchedule>;
  setSchedule(schedule: VersionSchedule): void;
  /** Null unless the step has cleared under version 6 and is not settled. */
  clearedStep(step: number): ClearedStep | null;
  pushClearedStep(cleared: ClearedStep): void;
  /** Removes the records of steps below `end`. */
  dropClearedSteps(end: number): void;
  /** Total saving of every member; a copy. */
  savingsNanoEur(): bigint[];
  setSavingsNanoEur(savings: readonly bigint[]): void;
  meterRecords(): readonly Readonly<MeterRecord>[];
  setMeterRecords(records: MeterRecord[]): void;
  nextOwnSteps(): readonly number[];
  setNextOwnStep(index: number, step: number): void;
  /** Adds `extension.incentives`. Before that, its lists read as empty and may not be written. */
  addIncentives(): void;
  /** The announced rates of steps that are not settled, ascending. */
  announced(): readonly Readonly<AnnouncedStep>[];
  setAnnounced(announced: readonly AnnouncedStep[]): void;
  openLevies(): readonly Readonly<OpenLevy>[];
  setOpenLevies(levies: readonly OpenLevy[]): void;
}

/** `State.extension.postings`, under the same conditions. */
export interface PostingMethods {
  /** A copy, with every reference. */
  postings(): PostingState;
  setPostings(postings: PostingState): void;
  policyNextStep(): number;
  setPolicyNextStep(step: number): void;
  /** Whether the reference is among the latest `MAX_REFERENCES`. */
  hasReference(reference: bigint): boolean;
  pushReference(reference: bigint): void;
}

/** A mutable state. `fork()` is cheap: the tree is shared until it is written. */
export interface StateStore extends ExtensionMethods, PostingMethods {
  readonly genesisRoot: Uint8Array;
  /** An independent copy. */
  fork(): StateStore;
  /** State root, including all writes so far. */
  root(): Uint8Array;
  /** The bytes are shared; do not modify them. */
  serialize(): Uint8Array;
  /** An immutable Merkle tree of the current state, for proofs. */
  tree(): Node;

  market(): Readonly<MarketScalars>;
  setMarket(change: Partial<MarketScalars>): void;

  memberCount(): number;
  member(index: number): Readonly<Member>;
  setMember(index: number, member: Member): void;
  /** Appends a member with its account. */
  addMember(member: Member, account: Account): void;
  account(index: number): Readonly<Account>;
  setAccount(index: number, account: Account): void;
  accounts(): readonly Readonly<Account>[];
  /** Worst-case cost of a member's open orders. */
  reservedNanoEur(index: number): bigint;
  setReservedNanoEur(index: number, amountNanoEur: bigint): void;
  systemBalance(account: number): Readonly<Balance>;
  setSystemBalance(account: number, balance: Balance): void;

  miners(): readonly Readonly<Miner>[];
  minersRoot(): Uint8Array;
  policy(): Readonly<Policy>;
  setPolicy(policy: Policy): void;
  registrations(): readonly Readonly<Registration>[];
  setRegistrations(registrations: Registration[]): void;
  pendingPolicies(): readonly Readonly<PendingPolicy>[];
  setPendingPolicies(pending: PendingPolicy[]): void;
  pendingChanges(): readonly Readonly<PendingChange>[];
  setPendingChanges(pending: PendingChange[]): void;
  /** Offences proven by evidence, in order of inclusion. */
  offences(): readonly Readonly<Offence>[];
  pushOffence(offence: Offence): void;
  dropOffences(author: number): void;
  setMiners(miners: readonly Miner[]): void;

  /** Scalars of a step's book; a slot that still holds another step reads as an empty book of `step`. */
  stepScalars(step: number): StepScalars;
  setStepScalars(step: number, change: Partial<StepScalars>): void;
  orders(step: number): readonly Readonly<OrderEntry>[];
  pushOrder(step: number, order: OrderEntry): void;
  setOrder(step: number, index: number, order: OrderEntry): void;
  observations(step: number): readonly Readonly<ObservationEntry>[];
  pushObservation(step: number, observation: ObservationEntry): void;
  readings(step: number): readonly Readonly<ReadingEntry>[];
  pushReading(step: number, reading: ReadingEntry): void;
  positions(step: number): readonly Readonly<Position>[];
  setPositions(step: number, positions: Position[]): void;
  contracts(step: number): readonly Readonly<ContractEntry>[];
  pushContract(step: number, contract: ContractEntry): void;
  sealed(step: number): readonly Readonly<SealedEntry>[];
  pushSealed(step: number, entry: SealedEntry): void;
  setSealed(step: number, index: number, entry: SealedEntry): void;
  revealAuthors(step: number): number[];
  addRevealAuthor(step: number, author: number): void;
  /** Empties the slot of a settled step. */
  clearStep(step: number): void;

  usageWh(index: number): number;
  setUsageWh(index: number, energyWh: number): void;

  /** The ring of past steps. */
  priceRows(): readonly Readonly<PriceRow>[];
  /** The list grows by empty rows up to the index. */
  setPriceRow(index: number, row: PriceRow): void;
  /** The price of target `index` of the forecast with this first target; null if that forecast is not stored. */
  forecastPrice(firstTarget: number, index: number): number | null;
  setForecast(firstTarget: number, pricesMicroEurPerKwh: readonly number[]): void;
  /** Mean errors by horizon; a copy. */
  forecastErrors(): number[];
  setForecastErrors(errorsBps: readonly number[]): void;
  /** The newest forecast of reference prices; null before the first. */
  referenceForecast(): { first: number; pricesMicroEurPerKwh: number[] } | null;
  setReferenceForecast(first: number, pricesMicroEurPerKwh: readonly number[]): void;
}

export interface StepScalars {
  trades: number;
  /** The reference price in force. */
  wholesaleMicroEurPerKwh: number;
  /** -2^31 before the step is cleared. */
  observedMicroEurPerKwh: number;
  temperatureCentiC: number;
}
