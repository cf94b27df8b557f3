/** Block production: templates on the tip, at most one signed block per parent. */

import { buildBody, type Execution, type KnownSignatures } from '../consensus/apply-block.ts';
import { earliestAuthorMs } from '../consensus/author-spacing.ts';
import { type ChainRules, earliestTimestampMs, targetAfter } from '../consensus/header.ts';
import { type HeaderNode, marketClockMs } from '../consensus/header-chain.ts';
import { authorsOf, encodeChangeSignal } from '../consensus/miner-set.ts';
import { isMinerChange } from '../market/rules/authorities.ts';
import type { Violation } from '../market/violation.ts';
import { blockId } from '../protocol/codec.ts';
import { encodeSignal } from '../protocol/miner-signal.ts';
import { headerMessage, type Signer } from '../protocol/signing.ts';
import type { Block, HeaderBody, Transaction } from '../protocol/types.ts';
import { stateVersion } from '../protocol/versions.ts';
import { PRUNE_SCAN_INTERVAL } from './block-tree.ts';
import type { Chain } from './chain.ts';
import { type CoreLimits, DEFAULT_LIMITS, MAX_REORG_DEPTH } from './limits.ts';
import {
  chooseMinerIdentity,
  findMinerIdentity,
  type MinerIdentity,
  type MinerKeys,
} from './miner-identity.ts';
import { declareConflicts, type OwnBlock, traceBranch } from './own-conflicts.ts';

/** A template with this many transactions is rebuilt half as often as an empty one, because building takes longer. */
const REBUILD_TRANSACTIONS = 128;

export interface Job {
  readonly jobId: number;
  readonly parent: HeaderNode;
  readonly signer: Signer;
  readonly body: HeaderBody;
  readonly earliestMs: number;
  readonly transactions: Transaction[];
  readonly execution: Execution;
}

/** The record of blocks that this node has signed. */
export interface Signed {
  readonly ownBlocks: readonly OwnBlock[];
  /** The miner must not sign up to this height: its guards are deleted, and finality is never reverted. Default 0. */
  readonly signedUpTo?: number;
}

export interface Producer {
  author(): number | null;
  /** A new job if the tip or the pending transactions changed; null to continue the current one. */
  refresh(given: {
    candidates: () => readonly Transaction[];
    isKnown: KnownSignatures;
    version: number;
    nowMs: number;
    monoMs: number;
  }): { job: Job; refused: { transaction: Transaction; violation: Violation }[] } | null;
  /** Signs the block of a found nonce; null when the job is stale or this parent was signed before. */
  seal(found: { jobId: number; timestampMs: number; nonce: Uint8Array }): { job: Job; block: Block } | null;
  /** Restores the guard if a block from a peer is this node's own, lost with its disk. Returns whether it is. */
  restoreGuard(node: HeaderNode): boolean;
  /** Notes where the branches of own blocks leave the new main chain, after a reorganisation above this height. */
  traceBranches(forkHeight: number): void;
  job(): Job | null;
  /** Discards the current job, for example when mining stops. */
  cancel(): void;
  /**
   * Prunes own blocks far below either height from memory. Returns the parents of those below the final one, whose guards
   * can be deleted. The others stay on disk, for the restart after a deep fork.
   */
  pruneGuards(finalHeight: number, archivedHeight?: number): Uint8Array[];
}

export function createProducer(
  chain: Chain,
  keys: MinerKeys,
  { ownBlocks, signedUpTo = 0 }: Signed,
  limits: CoreLimits = DEFAULT_LIMITS,
): Producer {
  const { rules } = chain;
  const authored = new Map(ownBlocks.map((own) => [own.parent.toHex(), own]));
  let job: Job | null = null;
  let version = -1;
  let builtMonoMs = Number.NEGATIVE_INFINITY;
  let nextJobId = 1;
  let forgetFrom = 0;

  return {
    author: () => chooseMinerIdentity(chain, chain.tip(), keys)?.member ?? null,
    job: () => job,
    cancel() {
      job = null;
    },
    refresh(given) {
      const parent = chain.tip();
      if (job !== null && job.parent === parent) {
        const waitMs = limits.rebuildMs * (1 + Math.floor(job.transactions.length / REBUILD_TRANSACTIONS));
        if (version === given.version || given.monoMs < builtMonoMs + waitMs) return null;
      }

      // If the guard was lost with the disk, a peer may still deliver a block that this miner already signed.
      const isOld = parent.height < signedUpTo;
      const seat = chooseMinerIdentity(chain, parent, keys);
      if (seat === null || isOld || authored.has(parent.idHex) || chain.hasChildBy(parent, seat.member)) {
        job = null;
        return null;
      }

      const built = buildJob(rules, chain, {
        parent,
        seat,
        candidates: given.candidates(),
        isKnown: given.isKnown,
        nowMs: given.nowMs,
        conflicts: declareConflicts(chain, authored.values()),
      });
      job = { ...built.job, jobId: nextJobId++ };
      version = given.version;
      builtMonoMs = given.monoMs;
      return { job, refused: built.refused };
    },
    seal(found) {
      if (job === null || job.jobId !== found.jobId || job.parent !== chain.tip()) return null;
      const header = { body: { ...job.body, timestampMs: found.timestampMs }, nonce: found.nonce };
      if (authored.has(job.parent.idHex)) return null;

      const own = {
        parent: job.parent.id,
        id: blockId(header),
        height: header.body.height,
        timestampMs: found.timestampMs,
      };
      authored.set(job.parent.idHex, own);

      const signature = job.signer.sign(headerMessage(rules.genesisRoot, header));
      const sealed = { job, block: { signedHeader: { header, signature }, transactions: job.transactions } };
      job = null;
      return sealed;
    },
    restoreGuard({ author, parent, id, height, timestampMs, signed }) {
      if (parent === null) return false;
      if (
        author !== findMinerIdentity(authorsOf(chain.minerSchedule(parent), signed.header.body), keys)?.member
      )
        return false;

      authored.set(parent.idHex, traceBranch(chain, { parent: parent.id, id, height, timestampMs }));
      return true;
    },
    traceBranches(forkHeight) {
      for (const [idHex, own] of authored) {
        if (own.height > forkHeight) authored.set(idHex, traceBranch(chain, own));
      }
    },
    pruneGuards(finalHeight, archivedHeight = 0) {
      const height = Math.max(finalHeight, archivedHeight);
      if (height < forgetFrom) return [];
      forgetFrom = height + PRUNE_SCAN_INTERVAL;

      const parents: Uint8Array[] = [];
      for (const [idHex, own] of authored) {
        if (own.height + MAX_REORG_DEPTH > height) continue;
        authored.delete(idHex);
        if (own.height + MAX_REORG_DEPTH <= finalHeight) parents.push(own.parent);
      }
      return parents;
    },
  };
}

/** Builds the body and the unsigned header of a block on `parent`. */
function buildJob(
  rules: ChainRules,
  chain: Chain,
  given: {
    parent: HeaderNode;
    seat: MinerIdentity;
    candidates: readonly Transaction[];
    isKnown: KnownSignatures;
    nowMs: number;
    conflicts: Uint8Array;
  },
): { job: Omit<Job, 'jobId'>; refused: { transaction: Transaction; violation: Violation }[] } {
  const { parent, isKnown, nowMs } = given;
  const { member, signer, minerCount, checkpoint } = given.seat;
  const { spacingMs, authorSpacing } = rules.genesis.params;

  // A header has room for one signal.
  const recovery = checkpoint && encodeSignal({ kind: 'recovery', checkpoint });
  const candidates = recovery ? given.candidates.filter((held) => !isMinerChange(held)) : given.candidates;

  const input = {
    parentState: chain.execution(parent).state,
    clockMs: marketClockMs(parent),
    height: parent.height + 1,
    author: member,
  };
  const { transactions, execution, refused } = buildBody(rules, input, candidates, isKnown);

  // Author spacing delays an author until its turn or the waiver, which is needed if it is the only miner left.
  const authorMs = authorSpacing === 1 ? earliestAuthorMs(parent, member, { minerCount, spacingMs }) : 0;
  const earliestMs = Math.max(earliestTimestampMs(parent, spacingMs), authorMs);

  const body: HeaderBody = {
    version: stateVersion(execution.state),
    height: parent.height + 1,
    parent: parent.id,
    timestampMs: Math.max(nowMs, earliestMs),
    target: targetAfter(parent, spacingMs),
    author: member,
    transactionsRoot: execution.transactionsRoot,
    receiptsRoot: execution.receiptsRoot,
    stateRoot: execution.stateRoot,
    minersRoot: execution.minersRoot,
    conflicts: recovery ?? encodeChangeSignal(transactions) ?? given.conflicts,
  };
  return { job: { parent, signer, body, earliestMs, transactions, execution }, refused };
}
