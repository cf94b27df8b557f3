/** State shared by the steps that assemble a daemon. */

import type { Notice } from '../../chain/core/events.ts';
import type { DataFolder } from '../../inputs/config/data-folder.ts';
import type { NodeConfig, NodeKeys } from '../../inputs/config/node-config.ts';
import type { BugRecord } from '../../platform/log/bug-record.ts';
import type { Logger } from '../../platform/log/logger.ts';
import { chainClock } from '../../platform/time/clock.ts';
import type { PeerClock } from '../roles/clock/peer-clock.ts';
import type { LiveMember } from '../roles/member/live-member.ts';
import type { Warning } from '../rpc/schema/warnings.ts';
import type { createHistory } from '../store/chain/history.ts';
import type { OpenChain } from '../store/chain/open-chain.ts';
import type { Repair } from '../store/chain/repair.ts';
import type { OutboxStore } from '../store/outbox/outbox-store.ts';
import type { PeerSide } from './peer-handlers.ts';
import type { Runtime } from './runtime.ts';
import type { TestnetObserver } from './testnet.ts';

export interface NodeControl {
  /** Logs the error that ends the process, with its stack, to the node's log. */
  logFatal(error: unknown): void;
  logWarning(message: string): void;
  /** Waits for a start that is under way. */
  stop(): Promise<void>;
}

export interface StartOptions {
  dataDir: string;
  workerUrl: URL;
  /** Folder of the built dashboard; absent: none is served. */
  pagesDir?: string;
  /** From the command line: overrides the configured negotiation strategy. */
  strategyFile?: string | undefined;
  /** From the command line, each `NAME=VALUE`; they override the environment and the file. */
  settings?: readonly string[];
  /** Set by `wattmesh dev`, whose simulated home has no readings to protect. */
  hasSimulatedMeter?: boolean | undefined;
  /** Progress of a node that waits for its admission, its checkpoint or a long sync. */
  onWaiting?: (message: string) => void;
  /** Receives the node's addresses, and news of its admission, mining and warnings, as text for people. */
  narrate?: ((message: string) => void) | undefined;
  /** Called before the node first opens its ports. From then on, ending the process without `stop` leaves traces. */
  onOpening?: (node: NodeControl) => void;
  /** Makes `stop` imitate a kill once it is aborted: the node handles nothing more, and its connections are reset. */
  killed?: AbortSignal;
  /** Called when an operator requests a shutdown. */
  onShutdown: () => void;
  /** Called on a fatal error, after the node has stopped. */
  onFatal: (error: unknown, tipHeight?: number) => void;
}

export interface Assembly {
  options: StartOptions;
  folder: DataFolder;
  config: NodeConfig;
  keys: NodeKeys;
  log: Logger;
  bugs: BugRecord;
  /** Problems of the start that did not prevent it. */
  warnings: Warning[];
  stack: { name: string; stop: () => unknown }[];
  unwind: () => Promise<void>;
  onOpening: () => void;
  /** A stop is clean if it was requested, and the node has not failed. */
  readonly ending: { isRequested: boolean; hasFailed: boolean };
  /** Stops all parts and assembles them again from the data folder, in the same process. */
  restart: (reason?: 'checkpoint') => void;
}

export const isLight = ({ roles }: NodeConfig): boolean => roles.includes('light');

export interface LiveNode {
  assembly: Assembly;
  chain: OpenChain;
  outbox: OutboxStore;
  member: LiveMember;
  history: ReturnType<typeof createHistory>;
  /** Records what a testnet's checks need to know of this node; null outside a testnet. */
  testnet: TestnetObserver | null;
  repair: Repair;
  /** Returns the runtime. Use it only in callbacks: the runtime is created after the network and miner that call it. */
  readonly runtime: () => Runtime;
  side: PeerSide;
  clock: { skewMs: number };
  peerClock: PeerClock;
  onTip: (notice: Extract<Notice, { type: 'tip' }>) => void;
  onCoreEvent?: () => void;
}

export const wallMs = ({ clock }: Pick<LiveNode, 'clock'>): number => chainClock.wallMs() + clock.skewMs;
