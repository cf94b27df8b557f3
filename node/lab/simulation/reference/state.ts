/** The reference model's state as plain values; energy, prices and money are bigints. */

import type { Authorities } from '../../../chain/protocol/authority-types.ts';
import type { AnnouncedStep, OpenLevy } from '../../../chain/protocol/incentives.ts';
import type { MeterRecord, PostingState } from '../../../chain/protocol/membership.ts';
import type { Receipts, RegulatorAction } from '../../../chain/protocol/receipts.ts';
import type {
  ClearedStep,
  Offence,
  PendingChange,
  PendingPolicy,
  Registration,
} from '../../../chain/protocol/state.ts';
import type { Genesis, Member, Miner, Policy, Upgrade } from '../../../chain/protocol/types.ts';
import { SIDE } from './codes.ts';

export interface Purse {
  readonly creditNanoEur: bigint;
  readonly debitNanoEur: bigint;
}

export interface ReferenceAccount extends Purse {
  readonly p2pSteps: number;
  readonly gridSteps: number;
  readonly bonusBps: bigint;
  readonly penaltyBps: bigint;
  readonly brokenSteps: number;
  readonly importRegisterWh: bigint;
  readonly exportRegisterWh: bigint;
  readonly substitutedWh: bigint;
  readonly nextMeteredStep: number;
  /** Settlement prices for the energy of unmetered steps, once it is known. */
  readonly worstBuyMicroEurPerKwh: bigint;
  readonly worstSellMicroEurPerKwh: bigint;
  readonly worstRefundMicroEurPerKwh: bigint;
  /** The household's own factor on its predicted price, and the error of that prediction. */
  readonly ownFactorBps: bigint;
  readonly ownErrorBps: bigint;
}

export interface ReferenceOrder {
  readonly account: number;
  readonly sequence: number;
  /** 0 bid, 1 ask. */
  readonly side: number;
  readonly energyWh: bigint;
  readonly limitMicroEurPerKwh: bigint;
}

export interface ReferenceContract {
  readonly seller: number;
  readonly sequence: number;
  readonly buyer: number;
  readonly buyerSequence: number;
  readonly energyWh: bigint;
  readonly priceMicroEurPerKwh: bigint;
  /** Fee that the buyer pays on top. */
  readonly feeMicroEurPerKwh: bigint;
}

export interface ReferenceSealed {
  readonly account: number;
  readonly sequence: number;
  /** All zero once it is revealed. */
  readonly commitment: Uint8Array;
}

export interface ReferenceReport {
  readonly oracle: number;
  readonly temperatureCentiC: bigint;
  readonly wholesaleMicroEurPerKwh: bigint;
}

export interface ReferenceReading {
  readonly account: number;
  readonly importRegisterWh: bigint;
  readonly exportRegisterWh: bigint;
}

export interface ReferencePosition {
  readonly account: number;
  readonly boughtWh: bigint;
  readonly soldWh: bigint;
  /** Cost of its purchases; negative if they earned money. */
  readonly paidNanoEur: bigint;
}

export interface ReferenceBook {
  readonly step: number;
  readonly trades: number;
  readonly wholesaleMicroEurPerKwh: bigint;
  readonly observedMicroEurPerKwh: bigint;
  readonly temperatureCentiC: bigint;
  readonly orders: readonly ReferenceOrder[];
  readonly observations: readonly ReferenceReport[];
  readonly readings: readonly ReferenceReading[];
  readonly positions: readonly ReferencePosition[];
  readonly contracts: readonly ReferenceContract[];
  readonly sealed: readonly ReferenceSealed[];
  readonly revealAuthors: readonly number[];
}

/** A settled step in the window of the price prediction. */
export interface ReferenceRow {
  readonly step: number;
  readonly observedMicroEurPerKwh: bigint;
  readonly temperatureCentiC: bigint;
  readonly priceMicroEurPerKwh: bigint;
  readonly shareBps: bigint;
  readonly demandWh: bigint;
}

/** Prices of 24 steps from `first`. */
export interface ReferenceForecast {
  readonly first: number;
  readonly prices: readonly bigint[];
}

export interface IncentiveState {
  readonly announced: AnnouncedStep[];
  readonly openLevies: OpenLevy[];
}

/** State added in version 6. */
export interface ReferenceExtension {
  /** Absent until an oracle or regulator changes. */
  readonly authorities?: Authorities;
  readonly activated: readonly Upgrade[];
  readonly pending: readonly Upgrade[];
  readonly clearedSteps: readonly ClearedStep[];
  readonly savingsNanoEur: readonly bigint[];
  readonly postings: PostingState;
  readonly meters: readonly MeterRecord[];
  readonly nextOwnSteps: readonly number[];
  /** From version 7. */
  readonly incentives?: IncentiveState;
}

/** The protocol state as immutable data: a block creates a new state and leaves its parent's unchanged. */
export interface ReferenceState {
  readonly genesisRoot: Uint8Array;
  readonly nextToClear: number;
  readonly nextToSettle: number;
  readonly wholesaleMicroEurPerKwh: bigint;
  readonly wholesaleStepPlus1: number;
  readonly temperatureCentiC: bigint;
  readonly temperatureStepPlus1: number;
  readonly adminSequence: number;
  readonly feederImportRegisterWh: bigint;
  readonly feederExportRegisterWh: bigint;
  readonly feederNextStep: number;
  readonly members: readonly Member[];
  readonly miners: readonly Miner[];
  readonly policy: Policy;
  readonly accounts: readonly ReferenceAccount[];
  readonly reservedNanoEur: readonly bigint[];
  /** Aggregator, network operator, fund, treasury. */
  readonly systemBalances: readonly Purse[];
  /** One book per slot; the slot of a step is its number modulo the length. */
  readonly books: readonly ReferenceBook[];
  readonly usageWh: readonly bigint[];
  readonly registrations: readonly Registration[];
  readonly pendingPolicies: readonly PendingPolicy[];
  readonly pendingChanges: readonly PendingChange[];
  readonly offences: readonly Offence[];
  /** By slot; null if never written. */
  readonly priceRows: readonly (ReferenceRow | null)[];
  readonly forecasts: readonly (ReferenceForecast | null)[];
  readonly priceErrorsBps: readonly bigint[];
  readonly referenceForecast: ReferenceForecast | null;
  /** Null in version 5. */
  readonly extension: ReferenceExtension | null;
}

/** Intermediate state of a block's execution. */
export interface Progress {
  readonly genesis: Genesis;
  readonly clockMs: number;
  readonly height: number;
  readonly author: number;
  readonly state: ReferenceState;
  readonly receipts: Receipts;
}

export interface ReferenceResult {
  readonly state: ReferenceState;
  readonly stateRoot: Uint8Array;
  readonly receiptsRoot: Uint8Array;
  readonly receipts: Receipts;
  /** The block's parent state and author; the receipts contain neither. */
  readonly parent: ReferenceState;
  readonly author: number;
}

/** The price of a default book: an `Int32` of four zero bytes. */
const LEAST_INT32 = -(2n ** 31n);

export function emptyBook(step: number): ReferenceBook {
  return {
    step,
    trades: 0,
    wholesaleMicroEurPerKwh: LEAST_INT32,
    observedMicroEurPerKwh: LEAST_INT32,
    temperatureCentiC: LEAST_INT32,
    orders: [],
    observations: [],
    readings: [],
    positions: [],
    contracts: [],
    sealed: [],
    revealAuthors: [],
  };
}

/** The book of a step; empty when its slot belongs to another step. */
export function bookOf(state: ReferenceState, step: number): ReferenceBook {
  const found = state.books[step % state.books.length]!;
  return found.step === step ? found : emptyBook(step);
}

export function withBook(state: ReferenceState, book: ReferenceBook): ReferenceState {
  const slot = book.step % state.books.length;
  return { ...state, books: state.books.map((old, i) => (i === slot ? book : old)) };
}

export function versionOfStep({ extension }: ReferenceState, step: number): number {
  return extension?.activated.filter(({ fromStep }) => fromStep <= step).at(-1)?.version ?? 5;
}

export const versionOfState = ({ extension }: ReferenceState): number =>
  extension?.activated.at(-1)?.version ?? 5;

/** Exists for steps of version 6 between clearing and settlement. */
export function clearedStepOf({ extension }: ReferenceState, step: number): ClearedStep | undefined {
  return extension?.clearedSteps.find((cleared) => cleared.step === step);
}

/** For states of version 6 only. */
export function withExtension(state: ReferenceState, change: Partial<ReferenceExtension>): ReferenceState {
  return { ...state, extension: { ...state.extension!, ...change } };
}

/** The account of a member that joins when this step is the next to clear. */
export function newAccount(nextMeteredStep: number): ReferenceAccount {
  return {
    creditNanoEur: 0n,
    debitNanoEur: 0n,
    p2pSteps: 0,
    gridSteps: 0,
    bonusBps: 10_000n,
    penaltyBps: 10_000n,
    brokenSteps: 0,
    importRegisterWh: 0n,
    exportRegisterWh: 0n,
    substitutedWh: 0n,
    nextMeteredStep,
    worstBuyMicroEurPerKwh: 0n,
    worstSellMicroEurPerKwh: 0n,
    worstRefundMicroEurPerKwh: 0n,
    ownFactorBps: 10_000n,
    ownErrorBps: 0n,
  };
}

export function withMember(state: ReferenceState, member: number, change: Partial<Member>): ReferenceState {
  return {
    ...state,
    members: state.members.map((old, i) => (i === member ? { ...old, ...change } : old)),
  };
}

export function withAccount(
  state: ReferenceState,
  member: number,
  change: Partial<ReferenceAccount>,
): ReferenceState {
  return {
    ...state,
    accounts: state.accounts.map((old, i) => (i === member ? { ...old, ...change } : old)),
  };
}

/** Adds to a member's reserve for open orders, contracts and deposits; a negative amount releases. */
export function withReserve(state: ReferenceState, member: number, amountNanoEur: bigint): ReferenceState {
  return {
    ...state,
    reservedNanoEur: state.reservedNanoEur.map((old, i) => (i === member ? old + amountNanoEur : old)),
  };
}

/** `max(0, value)` for a bid, `max(0, -value)` for an ask, at the limit. */
export function worstCaseNanoEur(order: ReferenceOrder): bigint {
  const value = order.energyWh * order.limitMicroEurPerKwh;
  const cost = order.side === SIDE.bid ? value : -value;
  return cost > 0n ? cost : 0n;
}

/** Worst-case cost of a contract: price plus fee for the buyer, a negative price for the seller. */
export function contractReserves(contract: ReferenceContract): { seller: bigint; buyer: bigint } {
  const { energyWh, priceMicroEurPerKwh: price, feeMicroEurPerKwh: fee } = contract;
  const cost = energyWh * (price + fee);
  return { seller: price < 0n ? -energyWh * price : 0n, buyer: cost > 0n ? cost : 0n };
}

export function isHidden(sealed: ReferenceSealed): boolean {
  return sealed.commitment.some((byte) => byte !== 0);
}

/** Numbers of the kinds of actions in receipts. */
export const ACTIONS = [
  'admit',
  'suspend',
  'lift',
  'expel',
  'expelled',
  'policy',
  'policy-in-force',
  'rotate-key',
  'key-rotated',
  'appeal',
  'equivocation',
  'suspended-by-policy',
  'upgrade',
  'upgrade-in-force',
  'miner-change',
  'oracle-change',
  'regulator-change',
  'payment',
  'payout',
  'deposit',
  'correction-credit',
  'correction-debit',
  'reward',
  'penalty',
  'member-updated',
  'rotate-meter-key',
  'meter-key-rotated',
  'leave',
  'leave-cancelled',
  'left',
  'meter-recorded',
  'announce',
] as const;

/** Adds the receipt of an action that changes rights; its id is zero if no transaction caused it. */
export function withAction(
  progress: Progress,
  kind: (typeof ACTIONS)[number],
  action: { member: number; fromStep: number; untilStep: number; transaction?: Uint8Array },
): Progress {
  const { receipts } = progress;
  const added: RegulatorAction = {
    transaction: new Uint8Array(32),
    ...action,
    kind: ACTIONS.indexOf(kind),
  };
  return { ...progress, receipts: { ...receipts, actions: [...receipts.actions, added] } };
}
