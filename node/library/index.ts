/** The public API of the `wattmesh` package: docs/guides/library.md. Every export is a compatibility promise. */

export type {
  PolicyDecision,
  PolicyIncentive,
  PolicyMember,
  PolicyOutlook,
  PolicyStep,
  RegulatorPolicy,
  UpcomingStep,
} from '../daemon/roles/policy/interface.ts';
export type {
  Controller,
  ControllerCharge,
  ControllerOrder,
  ControllerStep,
  ControllerView,
} from '../home/agent/controller/interface.ts';
export type {
  NetworkEstimate,
  NetworkReport,
  NetworkRow,
  NetworkRun,
  NetworkSetting,
  NetworkSweep,
  NetworkTopology,
} from '../lab/studies/network/types.ts';
export type {
  PlanCases,
  PlanComparison,
  PlanCosts,
  PlanMember,
  PlanOutcome,
  PlanProgress,
  PlanReport,
  PlanStake,
  PlanSweep,
  PlanVariant,
  SweepPoint,
} from '../lab/studies/plan/types.ts';
export type {
  MemberSavings,
  SavingsReport,
  SavingsRow,
  StudyProgress,
} from '../lab/studies/savings/types.ts';
export { WattmeshError } from '../platform/util/errors.ts';
export { type Client, type ClientOptions, createClient, type Subscription } from './client.ts';
export { plan } from './plan.ts';
export type { PlanOptions } from './plan-options.ts';
export type { ClearingRule, NegotiationStrategy } from './plugins.ts';
export { type ProvenFact, type VerifiedProof, type VerifyOptions, verifyProof } from './proof.ts';
export type { RpcEvents, RpcMethods, TransactionPayloads } from './rpc-types.ts';
export { simulate } from './simulate.ts';
export { simulateNetwork } from './simulate-network.ts';
export type { SimulateNetworkOptions } from './simulate-network-options.ts';
export type { SimulateOptions } from './simulate-options.ts';
export { isTransactionKind } from './transactions.ts';
