/** The prosumer agent's inputs, events and effects. Pure: `step(event) -> effects`. */

import type { AggregatorPrices } from '../../chain/market/tariff.ts';
import type { Sharing } from '../../chain/protocol/receipts.ts';
import type { Policy, TransactionBody } from '../../chain/protocol/types.ts';
import type { HomeAttributes } from '../forecast/load-profile.ts';
import type { BatteryGuide } from '../household/battery.ts';
import type { PlanningTerms } from '../household/model.ts';
import type { ControllerTally } from './controller/interface.ts';
import type { SignedContract } from './negotiation/commitments.ts';
import type { NegotiationDecision } from './negotiation/decisions.ts';
import type { ContractTerms, Intent, NegotiationMessage } from './negotiation/messages.ts';

/** Parameters of a member's home. */
export interface Home {
  readonly attributes: HomeAttributes;
  readonly latitudeMicroDeg: number;
  readonly longitudeMicroDeg: number;
  readonly pvWp: number;
  readonly batteryWh: number;
  readonly batteryPowerW: number;
  /** Defaults: those of household/battery.ts, and an empty battery. */
  batteryEfficiencyBps?: number;
  batteryWearMicroEurPerKwh?: number;
  batteryInitialWh?: number;
  readonly connectionW: number;
}

/** The member's private data about its home and its supplier. */
export interface PrivateTerms extends PlanningTerms {
  /** The member's own tariff for energy that is not shared; absent: the community's. */
  readonly supplierPrices?: ((step: number, wholesaleMicroEurPerKwh: number) => AggregatorPrices) | undefined;
  /** The supplier charges for the highest import of each month. */
  readonly hasPeakCharge?: boolean | undefined;
  /** The member's share of a public scheme's payment per shared kWh, such as Italy's. It is paid off chain. */
  readonly schemeRates?: ((step: number, wholesaleMicroEurPerKwh: number) => EffectivePrices) | undefined;
}

/** The regulator's announcement for a step. */
export interface StepIncentives {
  /** Charged on metered import and export that was not shared. */
  readonly importLevyMicroEurPerKwh: number;
  readonly exportLevyMicroEurPerKwh: number;
  /** Paid to each member on its shared energy, imported or exported. */
  readonly sharedRewardMicroEurPerKwh: number;
}

/** The expected marginal cost or revenue per kWh in a step, with local prices, tiers and incentives. */
export interface EffectivePrices {
  readonly importMicroEurPerKwh: number;
  readonly exportMicroEurPerKwh: number;
}

/** Public chain state at a new tip. Contains no future information. */
export interface MarketView {
  clockMs: number;
  /** Tip height. */
  height: number;
  /** Last accepted reference price and temperature. */
  wholesaleMicroEurPerKwh: number;
  temperatureCentiC: number;
  /** Reference prices of upcoming steps that already have enough oracle reports. */
  references: ReadonlyMap<number, number>;
  policy: Policy;
  /** Policies that start later, by ascending `fromStep`. */
  scheduled?: readonly { readonly fromStep: number; readonly policy: Policy }[];
  /** Whether a step's deviations are netted between members. */
  isNetted(step: number): boolean;
  /** Announced for coming steps. */
  incentives?: ReadonlyMap<number, StepIncentives>;
  /** The member's own factors. */
  bonusBps: number;
  penaltyBps: number;
  /** No trade between members in steps below this number. */
  suspendedUntilStep: number;
  /** Why the chain would not credit the member's trades now; absent or null: it would. */
  pauseReason?: string | null;
  /** The member's balance plus its credit limit; absent: unlimited. */
  findCreditNanoEur?(): bigint;
}

/** Market updates from blocks that just joined or left the main chain. */
export interface ChainNews {
  /** Zone prices of steps that cleared. */
  cleared: readonly {
    step: number;
    /** This member's purchases minus sales, by contract and auction. */
    agreedWh: number;
    zonePrices: readonly { zone: number; priceMicroEurPerKwh: number }[];
  }[];
  /** Members' traded and metered energy in settled steps, Wh. */
  settled: readonly {
    step: number;
    member: number;
    boughtWh: number;
    soldWh: number;
    importWh: number;
    exportWh: number;
    /** Bit 0: no reading, substituted. */
    flags: number;
    sharing?:
      | (Pick<Sharing, 'sharedWh' | 'deliveredWh' | 'avoidableWh' | 'poolMicroEurPerKwh' | 'bonusNanoEur'> &
          Partial<Pick<Sharing, 'metering'>>)
      | undefined;
  }[];
  included: readonly ContractTerms[];
  excluded: readonly ContractTerms[];
}

/** The member's meter and battery readings for a delivered step. */
export interface DeliveredStep {
  step: number;
  /** Includes cars and water heaters. */
  loadWh: number;
  /** Before curtailment. */
  pvWh: number;
  /** At the end of the step. */
  storedWh: number;
  /** In the order of `PrivateTerms.flexible`; `owedWh` is at the end of the step. */
  flexible?: readonly { readonly chargedWh: number; readonly owedWh: number }[];
}

/** A delivered step as reported to the agent. */
export interface MeteredStep extends Omit<DeliveredStep, 'storedWh'> {
  /** Null if the charge is not reported; battery flows then count as load. */
  storedWh: number | null;
  /** What a real battery was told, which can be less than the guide asked; absent: the guide itself. */
  sent?: BatteryGuide | undefined;
}

/** Why a battery that is set to trade is not steered as planned. */
export type BatteryObstacle =
  | { readonly cause: 'unreported' | 'unplanned' }
  /** `bid` is charging, `ask` is exporting. Small set-points try it again from `retryStep`. */
  | { readonly cause: 'ignored'; readonly side: 'bid' | 'ask'; readonly retryStep: number };

/** `nowMs` is the node's own clock. */
export type AgentEvent =
  /** Auction results, ahead of the `tip` event that repeats them. */
  | { type: 'cleared'; cleared: ChainNews['cleared'] }
  /** What the member's orders would buy, less what they would sell, if a step's auction cleared now. */
  | { type: 'expected'; step: number; filledWh: number }
  | { type: 'tip'; nowMs: number; view: MarketView; news: ChainNews }
  /** Reopens the steps of a handover, without waiting for a new tip. It has no effects. */
  | { type: 'resume'; nowMs: number; view: MarketView }
  | { type: 'delivered'; delivered: MeteredStep }
  | { type: 'tick'; nowMs: number }
  | { type: 'intent'; nowMs: number; intent: Intent }
  /** `from` is authenticated. */
  | { type: 'message'; nowMs: number; from: number; message: NegotiationMessage }
  | { type: 'failed'; nowMs: number; step: number; account: number }
  /** A message to this account waits up to `waitMs` for a connection; 0: it has just opened. */
  | { type: 'dialling'; nowMs: number; step: number; account: number; waitMs: number };

export type { BatteryGuide };

/** One decision with its reasons, for people to inspect. */
export interface Decision {
  step: number;
  /** When a node's agent made it, on the node's clock; absent in a market-only study. */
  atMs?: number;
  /** Forecast of load, PV and battery for the step. */
  loadWh: number;
  pvWh: number;
  storedBeforeWh: number;
  storedAfterWh: number;
  /** Load minus PV after the battery, i.e. the energy left to trade; negative: surplus. */
  imbalanceWh: number;
  side: 'bid' | 'ask' | 'none';
  /** Energy to trade, and the part contracted by negotiation before the order. */
  energyWh: number;
  contractedWh: number;
  limitMicroEurPerKwh: number;
  battery: 'greedy' | 'keeps' | 'leaves-room';
  reason: string;
}

/** What a home has decided and signed for a step that still takes orders. */
export interface HandedStep {
  readonly decision: Decision;
  /** When the order for the remainder is due; null: nothing more may be signed for this step. */
  readonly orderAtMs: number | null;
  readonly contracts: readonly Readonly<SignedContract>[];
}

/** What an agent that stops tells the next one, so that it can go on trading without signing anything twice. */
export interface Handover {
  /** Earlier steps are decided, and are never traded on a new decision. */
  readonly decidedUntil: number;
  readonly steps: readonly HandedStep[];
}

/** Imbalances below this are not worth a transaction. */
export const MIN_ORDER_WH = 10;

/** The sequence of an agent's order. Its owner's orders take the others first. */
export const AGENT_SEQUENCE = 0;

/** What the member has written by hand, to which its agent gives way. */
export interface OwnerWrites {
  /** The owner's mined and waiting orders for a step: purchases minus sales. */
  sumOrderedWh(step: number): number;
  /** Why the agent must not sign an order or contract, beside the contracts that it has signed; null: it may. */
  findConflict(body: TransactionBody, signed: readonly ContractTerms[]): string | null;
}

export type AgentEffect =
  /** With sealed orders, the node publishes a commitment first and reveals the order later. */
  | { type: 'order'; body: TransactionBody; decision: Decision }
  | { type: 'intent'; intent: Intent }
  | { type: 'send'; to: number; message: NegotiationMessage }
  | { type: 'contract'; body: TransactionBody; signatures: [seller: Uint8Array, buyer: Uint8Array] };

/** What is known of a home during a step; the agent's forecast stands in for the rest. */
export interface LiveHome {
  /** Load less PV over the whole step. */
  readonly netLoadWh?: number | undefined;
  /** At the start of the step. */
  readonly storedWh?: number;
}

/** The set-points that pay a battery's owner in a step, as import minus export. */
export interface Leeway {
  readonly plannedWh: number;
  readonly leastWh: number;
  readonly mostWh: number;
  /** The load less PV that these assume. */
  readonly netLoadWh: number;
  /** The battery's part of the community's storage, 0..1. */
  readonly share: number;
  guideAt(gridWh: number): BatteryGuide | null;
  /** The home's flow under a set-point, which the battery may be unable to hold. */
  predictFlowWh(gridWh: number): number;
}

/** Lets a battery follow the community's main meter. */
export interface Following {
  /** Null: the battery must keep to its plan. */
  findLeeway(step: number, live: LiveHome): Leeway | null;
  /** Replaces the step's planned flow; null restores it. */
  follow(step: number, gridWh: number | null): void;
}

export interface Agent {
  readonly following?: Following | undefined;
  /** Absent without a controller plug-in. */
  readonly controllerTally?: ControllerTally | undefined;
  step(event: AgentEvent): AgentEffect[];
  /** How the battery should behave in a step that is about to be delivered. */
  guide(step: number): BatteryGuide | null;
  /** What hinders the battery in the step being delivered; absent for an agent without one. */
  batteryObstacles?(step: number): readonly BatteryObstacle[];
  /** The planned charge of each flexible device in that step; null: charge at once. */
  flexibleWh(step: number): readonly number[] | null;
  /** Prices for the coming day; null while the agent cannot see the market. */
  prices(step: number): EffectivePrices | null;
  /** Plans use published wholesale prices until this instant; null: only a forecast; undefined: they need neither. */
  publishedUntilMs?(): number | null | undefined;
  /** Forecast PV minus load, without the battery and flexible devices; 0 if the load is larger. */
  surplusWh(step: number): number;
  /** Time of the next tick, on the clock of the agent's events; null if none is needed before the next event. */
  nextTickMs(): number | null;
  /** The latest decisions, oldest first, bounded. */
  decisions(): readonly Decision[];
  /** Log of the latest negotiations, oldest first, bounded. */
  negotiations(): readonly NegotiationDecision[];
  /** The latest steps whose auction prices the negotiation has learnt; absent for an agent that does not negotiate. */
  readonly listLearntAuctions?: (() => number[]) | undefined;
  /** Whether the step's negotiation can still read one more intent, or answer one more proposal. */
  hasRoomFor(step: number, what: 'intent' | 'proposal'): boolean;
  /** Contracts signed for a step, included or not, Wh. */
  contractedWh(step: number): number;
  /** The signed contracts that no block includes yet. */
  listUnminedContracts?(): ContractTerms[];
  /** Valid only if the agent gets no further event. */
  handOver(): Handover;
}
