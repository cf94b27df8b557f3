/** The interface to a running node for the daemon's RPC and metrics. */

import type { Core } from '../../chain/core/node.ts';
import type { ClientRequest, ClientWrite } from '../../chain/core/outbox/entry.ts';
import type { Violation } from '../../chain/market/violation.ts';
import type { Signer } from '../../chain/protocol/signing.ts';
import type { StateStore } from '../../chain/protocol/state-store.ts';
import type { Genesis, Transaction } from '../../chain/protocol/types.ts';
import type { Agent } from '../../home/agent/interface.ts';
import type { NodeConfig } from '../../inputs/config/node-config.ts';
import type { DiskSpace } from '../../platform/files/no-space.ts';
import type { BugRecord } from '../../platform/log/bug-record.ts';
import type { Miner } from '../../platform/miner/miner.ts';
import type { LinkRule } from '../../platform/p2p/faults/link-rules.ts';
import type { Network } from '../../platform/p2p/interface.ts';
import type { LogThreshold } from '../../platform/util/log-thresholds.ts';
import type { ClockOffset } from '../roles/clock/offset.ts';
import type { SealedOrders } from '../roles/member/sealed-orders.ts';
import type { Metering } from '../roles/metering/metering.ts';
import type { SubmittedReading } from '../roles/metering/reading-warnings.ts';
import type { MeterCondition } from '../roles/metering/trading-pause.ts';
import type { Ending } from '../rpc/schema/ending.ts';
import type { GossipRecord } from '../rpc/schema/lab-status.ts';
import type { Result } from '../rpc/schema/methods.ts';
import type { SyncProgress } from '../rpc/schema/node.ts';
import type { Warning } from '../rpc/schema/warnings.ts';
import type { ChainStore } from '../store/chain/chain-store.ts';
import type { ArrivalRecord, TransactionStatus } from '../store/chain/history.ts';
import type { RefusedBlock } from '../store/chain/refused-blocks.ts';
import type { ReorgRecord } from '../store/chain/reorg-record.ts';
import type { DamageRecord } from '../store/chain/stored-records.ts';
import type { ChainVerification } from '../store/chain/verify-chain.ts';
import type { InstalledUpgrade } from '../store/upgrade/installed.ts';

/** Fault injection on a development node. */
export interface DevControls {
  links(): readonly LinkRule[];
  /** Replaces all rules and closes connections that are now denied. */
  setLinks(rules: readonly LinkRule[]): void;
  clockSkewMs(): number;
  /** Sets how far the core's wall clock and mined blocks' timestamps are ahead of the system clock. */
  setClockSkew(ms: number): void;
}

export type StoreName = 'chain' | 'outbox' | 'readings';

export interface PendingWrites {
  readonly store: StoreName;
  readonly count: number;
  /** How long the store has finished nothing while this process ran. */
  readonly waitedSeconds: number;
}

export interface NodeAccess {
  /** The file's configuration, except that `member` follows the tip's state: the node may have joined since. */
  readonly config: NodeConfig;
  readonly dataDir: string;
  readonly version: string;
  /** Absent: the node does not run from its bundle. */
  readonly build?: string | undefined;
  readonly startedMs: number;
  readonly nowMs: () => number;
  /** Absent: chain time is the system's. */
  readonly pacedClock?: (() => Result<'node_info'>['pacedClock']) | undefined;
  /** The system clock against the peers'; null or absent: not measured. */
  readonly clockOffset?: () => ClockOffset | null;
  readonly core: Core;
  readonly store: ChainStore;
  readonly network: Network;
  /** Null: this node has no miner role. */
  readonly miner: Miner | null;
  /** Null: this node has no household, or is not admitted yet. */
  readonly agent: Agent | null;
  /** Null: this node has no account key. */
  readonly signer: Signer | null;
  /** Absent: the community takes open orders. */
  readonly sealed?: SealedOrders | undefined;
  /** Number of agent failures since the start. */
  agentFailures(): number;
  /** Absent in a simulation, which catches no bugs. */
  readonly bugs?: BugRecord;
  /** The member's newest reading transaction since the start. */
  readonly lastReading?: () => SubmittedReading | null;
  /** Why the chain would not credit the member's trades now; null: it would. */
  readonly findMeterFault?: () => string | null;
  /** Absent: this node watches no meter. */
  readonly readMeterCondition?: (() => MeterCondition) | undefined;
  /** Current problems of the oracle's price file. */
  readonly priceProblems?: () => readonly Warning[];
  /** Absent: this node runs no controller plug-in. */
  readonly controllerWarnings?: (() => readonly Warning[]) | undefined;
  /** Absent: this node has no meter. */
  readonly meterKey?: Uint8Array;
  /** Absent: this node reads no meters by MQTT. */
  readonly metering?: Metering;
  /** Absent: this node has no regulator's key. */
  readonly regulator?: Signer;
  /** Public key for observations, if the node has one. */
  readonly oracleKey?: Uint8Array | undefined;
  /** Absent: this node is not a miner. */
  readonly upgrade?: InstalledUpgrade | undefined;
  /** Submits a transaction to the core; the violation is null if it is now pending. */
  submit(
    transaction: Transaction,
    client?: ClientWrite,
  ): Promise<{ idHex: string; violation: Violation | null }>;
  /** Saves a client's request that made no new transaction. */
  saveRequest(request: ClientRequest): Promise<{ violation: Violation | null }>;
  transactionStatus(idHex: string): TransactionStatus;
  setMining(on: boolean): void;
  /** Newest first, bounded. */
  reorgs(): readonly ReorgRecord[];
  /** Newest first, bounded. */
  refusedBlocks(): readonly RefusedBlock[];
  /** Newest first, bounded. */
  arrivals(): readonly ArrivalRecord[];
  /** Absent outside a testnet. */
  readonly readGossip?: (() => GossipRecord) | undefined;
  damage(): readonly DamageRecord[];
  verify(options: { to: number }): Promise<ChainVerification>;
  /** Descriptions of the unmet readiness conditions; empty if ready. */
  unready(): string[];
  /** Whether the data folder's disk has no free block; absent on a simulated node. */
  isDiskFull?(): boolean;
  /** The space on that disk; null if the system does not say, and absent on a simulated node. */
  measureDiskSpace?(): DiskSpace | null;
  /** The stores that wait for the disk; absent on a simulated node. */
  listPendingWrites?(): PendingWrites[];
  /** What becomes of the checkpoint of a node behind its peers' pruning; null: none is set. */
  rejoinNote?(): string | null;
  /** Null unless the node is catching up. */
  syncProgress?(): SyncProgress | null;
  shutdown(): void;
  /** Sets the level, if one is given, and returns the level in force; absent on a simulated node. */
  changeLogLevel?(level: LogThreshold | undefined): LogThreshold;
  /** Absent: this node was not configured for development. */
  readonly dev?: DevControls;
  /** Only on the node that `testnet open` serves. */
  readonly ending?: Ending;
}

export function genesisOf(access: NodeAccess): Genesis {
  return access.core.chain.rules.genesis;
}

/** State after the current tip. */
export function tipState(access: NodeAccess): StateStore {
  const { chain } = access.core;
  return chain.execution(chain.tip()).state;
}
