/** What the steps that assemble a daemon are given. No field changes once it is set. */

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
import type { Lifecycle } from './lifecycle.ts';
import type { PeerSide } from './peer-handlers.ts';
import type { Runtime } from './runtime.ts';
import type { StartOptions } from './start-options.ts';
import type { Teardown } from './teardown.ts';
import type { TestnetObserver } from './testnet.ts';

/** What a node has before any part starts. It outlives a restart. */
export interface Assembly {
  readonly options: StartOptions;
  readonly folder: DataFolder;
  readonly config: NodeConfig;
  readonly keys: NodeKeys;
  readonly log: Logger;
  readonly bugs: BugRecord;
  /** Problems of the start that did not prevent it. */
  readonly warnings: Warning[];
  readonly teardown: Teardown;
  readonly lifecycle: Lifecycle;
}

export const isLight = ({ roles }: NodeConfig): boolean => roles.includes('light');

/** The parts of one start. */
export interface LiveNode {
  readonly assembly: Assembly;
  readonly chain: OpenChain;
  readonly outbox: OutboxStore;
  readonly member: LiveMember;
  readonly history: ReturnType<typeof createHistory>;
  /** Records what a testnet's checks need to know of this node; null outside a testnet. */
  readonly testnet: TestnetObserver | null;
  readonly repair: Repair;
  /** Returns the runtime. Use it only in callbacks: the runtime is created after the network and miner that call it. */
  readonly runtime: () => Runtime;
  readonly side: PeerSide;
  readonly clock: { skewMs: number };
  readonly peerClock: PeerClock;
  /** Parts that start later subscribe here, under the name that the log gives if they fail. They are told in order. */
  readonly tipListeners: Map<string, (notice: Extract<Notice, { type: 'tip' }>) => unknown>;
  /** Told of each event that the core has handled. */
  readonly coreListeners: Set<() => void>;
}

export const wallMs = ({ clock }: Pick<LiveNode, 'clock'>): number => chainClock.wallMs() + clock.skewMs;
