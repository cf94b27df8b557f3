/** Dependencies of a member's services. */

import type { Core } from '../../../chain/core/node.ts';
import type { Violation } from '../../../chain/market/violation.ts';
import type { Signer, Verifier } from '../../../chain/protocol/signing.ts';
import type {
  Genesis,
  Transaction,
  TransactionBody,
  TransactionKind,
} from '../../../chain/protocol/types.ts';
import type { ControllerLink } from '../../../home/agent/controller/interface.ts';
import type { NegotiationDecision } from '../../../home/agent/negotiation/decisions.ts';
import type { NegotiationStrategy } from '../../../home/agent/negotiation/interface.ts';
import type { OutlookOptions } from '../../../home/agent/outlook.ts';
import type { HomeModel } from '../../../home/household/model.ts';
import type { Mismatch } from '../../../home/metering/power-check.ts';
import type { NodeConfig } from '../../../inputs/config/node-config.ts';
import type { WattmeshError } from '../../../platform/util/errors.ts';
import type { HouseholdFile } from '../metering/household-file.ts';
import type { SimulatedMainMeter } from '../metering/household-meter.ts';
import type { Metering } from '../metering/metering.ts';
import type { ObservationSource } from '../oracle/oracle.ts';
import type { DecisionSink } from './decision-record.ts';
import type { MemberHandover } from './handover-file.ts';
import type { NegotiationPorts, TransportRecorder } from './negotiation-transport.ts';
import type { SealedOrders } from './sealed-orders.ts';

export interface MemberKeys {
  account: Signer | null;
  meter: Signer | null;
  oracle: Signer | null;
  /** The keys of the oracles whose numbers follow the node's own. */
  extraOracles?: readonly Signer[] | undefined;
  /** Absent: this node does not act for the network operator. */
  feeder?: Signer | null;
}

/** Keeps the evidence that a home's negotiation gets its inputs. */
export interface IntentRecorder extends TransportRecorder {
  /** At each tip of a home that negotiates: the steps that take orders, and the latest auctions that it has learnt. */
  onNegotiating(open: { first: number; end: number }, learntSteps: readonly number[]): void;
}

/** Keeps the evidence for a testnet's checks. */
export interface AgentRecorder extends IntentRecorder {
  /** An order or contract, before it is sealed, signed or sent. */
  onDecided(account: number, body: TransactionBody): void;
  /** At each tip: the agent's log, and the first step whose orders are still open. */
  onTalks(decisions: readonly NegotiationDecision[], openStep: number): void;
  /** At each tip at which the agent is paused, with the evidence if the meter's register misses energy. */
  onPaused(shortfall: Mismatch | null): void;
  onRefused(refusal: { kind: TransactionKind | 'withheld'; step: number; code: string }): void;
}

export interface MemberServicesOptions {
  /** The agent and the meters stop after this many steps; absent: never. */
  readonly steps?: number | undefined;
  config: NodeConfig;
  genesis: Genesis;
  keys: MemberKeys;
  verifier: Verifier;
  file: HouseholdFile;
  /** Data, battery and weather of the simulated home; absent: synthetic. */
  model?: HomeModel | undefined;
  /** Absent: the community takes open orders. */
  sealed?: SealedOrders | undefined;
  core: () => Core;
  ports: NegotiationPorts;
  /** Negotiates instead of the strategy that the configuration names; absent: none. */
  strategy?: NegotiationStrategy | undefined;
  controller?: ControllerLink | undefined;
  /** How its agent forecasts wholesale prices; absent: with the shipped weights. */
  forecastPrices?: OutlookOptions['forecastPrices'];
  /** Whether the node has run before. Without a handover, it does not remember what it signed then. */
  isRestart?: boolean;
  handover?: MemberHandover | undefined;
  /** Receives transactions not triggered by a tip change: responses to peers and incoming readings. */
  submit: (transactions: Transaction[]) => void;
  /** The oracle's data source, and the home's published prices; default: the seeded feeds. */
  observations?: ObservationSource | undefined;
  /** Readings come by MQTT; absent: from the simulated household of the configuration. */
  metering?: Metering | undefined;
  /** Why the chain would not credit a member's trades now; absent or null: it would. */
  findMeterFault?: ((account: number) => string | null) | undefined;
  /** For a simulated household that is read directly; absent: there is no main meter. */
  mainMeter?: SimulatedMainMeter | undefined;
  /**
   * Whether a simulated household sends a reading before its window opens. The simulator's do not: any other order of
   * events would change the results of every seed.
   */
  readsAhead?: boolean;
  /** Receives asynchronous errors. */
  onError?: ((error: unknown) => void) | undefined;
  recorder?: AgentRecorder | undefined;
  /** Absent: the agent's decisions stay in its memory, as in every real home. */
  decisions?: DecisionSink | undefined;
  /** Called when an order or contract of the agent is withheld because it would break a rule. */
  onRefused?: (violation: Violation, step: number) => void;
  /** Called when the agent throws or its order cannot be sealed, ending its turn. If absent, errors propagate. */
  onAgentFailure?: (error: WattmeshError) => void;
}
