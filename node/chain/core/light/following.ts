/** Follows the chain by querying one full node at a time. Two peers report each block's own transactions. */

import type { ChainRules } from '../../consensus/header.ts';
import type { HeaderNode } from '../../consensus/header-chain.ts';
import { violation } from '../../market/violation.ts';
import { blockId, decode, encode, transactionIdHex } from '../../protocol/codec.ts';
import {
  type BlockFacts,
  FollowAnswer,
  FollowRequest,
  MAX_RECHECKED,
  type ProvenTransaction,
  type StateFacts,
} from '../../protocol/follow-wire.ts';
import { type ProvenParts, readState } from '../../protocol/state-parts.ts';
import type { StateStore } from '../../protocol/state-store.ts';
import type { SignedHeader } from '../../protocol/types.ts';
import { reportBlock } from '../arrivals.ts';
import { attempt } from '../attempt.ts';
import { endsBelowDeepFork } from '../deep-fork/search.ts';
import { buildLocator, chooseRequestStart } from '../locator.ts';
import { PENALTY } from '../penalties.ts';
import { REQUEST_TIMEOUT_MS } from '../sync-requests.ts';
import { claimsFarAbove } from '../sync-status.ts';
import { ACCEPT, ignore, type Judgement, reject } from '../verdicts.ts';
import { buildProvenExecution, checkFacts, checkOwnTransactions } from './check.ts';
import { avoidPeer, hasPruned, listBestPeers, readSyncStatus } from './full-peers.ts';
import {
  type FullPeer,
  findAccount,
  type LightBlock,
  type LightMachine,
  type PendingRequest,
  penalise,
  sendRequest,
} from './machine.ts';
import { listOwnContracts, ownOrders } from './own-orders.ts';
import { createProvenState, notStoredError } from './proven-state.ts';
import { isAvoided } from './rewind.ts';
import { NO_ACCOUNT, scopeAfter } from './scope.ts';

/** Long-poll timeout: how long a full node waits for a new block before responding that there is none. */
export function followWaitMs({ genesis }: Pick<ChainRules, 'genesis'>): number {
  return Math.min(3 * genesis.params.spacingMs, 20_000);
}

const FAILURE_BACKOFF_MS = 2000;
const IDLE_POLL_MS = 500;
/**
 * The wait for an answer before a second peer is asked too. Without it, a peer that sends just fast enough to avoid the
 * timeout could delay the node for many minutes.
 */
export const FIRST_PATIENCE_MS = 60_000;
const MAX_PATIENCE_MS = 240_000;

type PendingFollow = Extract<PendingRequest, { kind: 'follow' }>;

/** Queries the next of the best peers in turn, unless an answer is awaited. Returns when to call it again. */
export function followNext(machine: LightMachine, peers: readonly FullPeer[]): number {
  const { monoMs } = machine.now;
  const open = [...machine.asked.values()].filter((asked) => asked.kind === 'follow');
  const idle = listBestPeers(machine, peers).filter(({ peer }) => !open.some((asked) => asked.peer === peer));

  // A request to a silent peer does not keep the node from one that answers.
  const hasLivePeer = idle.some(({ isSilent }) => !isSilent);
  const awaited = open.filter(
    ({ peer, overdueMs }) => overdueMs > monoMs && !(hasLivePeer && machine.peers.get(peer)?.isSilent),
  );
  if (awaited.length > 0) return Math.min(...awaited.map(({ overdueMs }) => overdueMs));

  const able = idle.filter(({ restUntilMs }) => restUntilMs <= monoMs);
  const next = able.find(({ peer }) => peer > machine.lastPeer) ?? able[0];
  if (next === undefined) return Math.min(...idle.map(({ restUntilMs }) => restUntilMs));

  requestBlocks(machine, next);
  return monoMs + machine.patienceMs;
}

function requestBlocks(machine: LightMachine, { peer, reached, told }: FullPeer): void {
  const { chain, members, now } = machine;
  machine.lastPeer = peer;

  const account = machine.account ?? NO_ACCOUNT;
  const again = listUnconfirmed(machine, peer, account);
  const bytes = encode(FollowRequest, {
    account,
    locator: buildLocator(chain, chooseRequestStart(chain, reached)),
    told,
    wantsState: hasState(machine, chain.bestHeader()) ? 0 : 1,
    membersRoot: members.root,
    again: again.map(({ id }) => id),
  });

  const timeoutMs = followWaitMs(chain.rules) + REQUEST_TIMEOUT_MS;
  const overdueMs = now.monoMs + machine.patienceMs;
  sendRequest(machine, { kind: 'follow', peer, account, again, members, overdueMs }, { bytes, timeoutMs });
}

export function hasState({ blocks }: LightMachine, node: HeaderNode): boolean {
  return blocks.get(node.idHex)?.hasState === true;
}

/** Blocks reported so far only by a different peer. */
function listUnconfirmed({ blocks }: LightMachine, peer: string, account: number): HeaderNode[] {
  return [...blocks.values()]
    .filter(
      ({ reportedBy }) => reportedBy !== null && reportedBy.peer !== peer && reportedBy.account === account,
    )
    .slice(0, MAX_RECHECKED)
    .map(({ node }) => node);
}

/** Applies a response, and judges its peer by it. */
export function onFollowAnswer(machine: LightMachine, asked: PendingFollow, bytes: Uint8Array | null): void {
  const { now } = machine;
  const peer = machine.peers.get(asked.peer)!;
  const before = machine.blocks.size;
  if (bytes !== null) peer.missedStatuses = 0;
  // A peer that has pruned the next block proves its chain by headers instead.
  peer.isDeferred &&= hasPruned(peer, machine.chain.bestHeader());

  const answer = bytes && decode(FollowAnswer, bytes);
  if (answer !== null && answer.facts.length === answer.headers.length) {
    peer.reportedTip = answer.tip;
    applyAnswer(machine, asked, answer);
    judgeAnswer(machine, asked, { answer, isNew: machine.blocks.size > before });
  } else {
    peer.restUntilMs = now.monoMs + FAILURE_BACKOFF_MS;
    avoidPeer(machine, peer);
    if (bytes !== null)
      penalise(machine, peer.peer, PENALTY.major, violation('PEER_MALFORMED', 'malformed follow response'));
  }

  const isStalled = machine.blocks.size === before && readSyncStatus(machine).isBehind;
  machine.stalledSinceMs = isStalled ? (machine.stalledSinceMs ?? now.monoMs) : null;
}

function judgeAnswer(
  machine: LightMachine,
  asked: PendingFollow,
  { answer, isNew }: { answer: FollowAnswer; isNew: boolean },
): void {
  const { chain, now } = machine;
  const peer = machine.peers.get(asked.peer)!;

  // If the overdue answer still came first, the line is slow and not the peer.
  const isOverdue = now.monoMs >= asked.overdueMs && answer.headers.length > 0;
  if (isOverdue && !isNew) return avoidPeer(machine, peer);
  if (isOverdue) machine.patienceMs = Math.min(2 * machine.patienceMs, MAX_PATIENCE_MS);
  Object.assign(peer, { failures: 0, avoidUntilMs: 0, isSilent: false, isNew: false, shown: peer.reached });

  // Only its status tells how far ahead a peer is whose answer ends below its tip.
  const hasMore = isNew && chain.node(answer.tip.toHex()) === undefined;
  if ((hasMore || peer.isDeferred) && !claimsFarAbove(peer, chain.bestHeader())) peer.probeAtMs = now.monoMs;
  peer.isDoubted = !hasMore && claimsFarAbove(peer, chain.bestHeader());
}

/** Applies the proven contents of a response. A peer that sends an invalid proof is banned. */
function applyAnswer(machine: LightMachine, asked: PendingFollow, answer: FollowAnswer): void {
  const peer = machine.peers.get(asked.peer)!;
  const { monoMs } = machine.now;
  const before = machine.blocks.size;

  // Back off unless the whole response is processed, so that unusable data is not requested again at once.
  peer.restUntilMs = monoMs + IDLE_POLL_MS;
  for (const [i, signed] of answer.headers.entries()) {
    const judgement = importBlock(machine, asked, { signed, facts: answer.facts[i]! });
    reportBlock(machine, signed, { peer: asked.peer, via: 'follow' }, judgement);
    if (judgement.reason !== 'new' && judgement.reason !== 'known') return;
  }

  // The state leaves out the members that the request named, which another answer may have replaced since.
  const states = asked.members === machine.members ? answer.state : [];
  for (const state of states) if (!importState(machine, asked, state)) return;

  for (const [i, node] of asked.again.entries()) {
    const recheck = answer.again[i];
    if (recheck?.isKnown === 1 && !crossCheck(machine, asked, { node, own: recheck.own })) return;
  }

  peer.told = answer.tip;
  const last = answer.headers.at(-1);
  if (last !== undefined) peer.reached = machine.chain.node(blockId(last.header).toHex()) ?? null;
  if (endsBelowDeepFork(machine.chain, answer.headers, peer.reached)) machine.deepForks.examine(peer.peer);

  // The peer may be behind or on another branch, so query the other peers first.
  const isStuck = machine.blocks.size === before && !hasState(machine, machine.chain.bestHeader());
  if (!isStuck) peer.restUntilMs = monoMs;
}

/** Adds a header with its facts. */
function importBlock(
  machine: LightMachine,
  { peer, account }: PendingFollow,
  { signed, facts }: { signed: SignedHeader; facts: BlockFacts },
): Judgement {
  const { chain, now } = machine;
  const wrong = attempt(machine, 'check a proof', () => checkFacts(signed, facts, account));
  if (wrong === undefined) return ignore('check-failed');
  if (wrong !== null) {
    penalise(machine, peer, PENALTY.fatal, wrong);
    return reject(wrong.code);
  }

  if (isAvoided(machine, signed)) return ignore('stale');
  const result = chain.addHeader(signed, now.wallMs, machine);
  if (result.outcome === 'later') machine.peers.get(peer)!.isDeferred = true;
  if (result.outcome === 'deep') machine.deepForks.examine(peer);
  if (result.outcome === 'invalid') {
    penalise(machine, peer, PENALTY.fatal, result.violation);
    return reject(result.violation.code);
  }
  if (result.outcome === 'orphan') {
    penalise(
      machine,
      peer,
      PENALTY.minor,
      violation('PEER_HEADERS', 'the headers do not follow the locator'),
    );
  }
  if (result.outcome !== 'added') return ignore(result.outcome === 'later' ? 'future' : result.outcome);

  const { node } = result;
  const unknown = new Proxy({} as LightBlock['execution']['state'], {
    get() {
      throw notStoredError(`the state after block ${node.height}`);
    },
  });
  const execution = buildProvenExecution(signed, facts, unknown);
  chain.addExecution(node, execution);

  const block = { signedHeader: signed, transactions: facts.own.map(({ transaction }) => transaction) };
  machine.blocks.set(node.idHex, {
    node,
    facts,
    block,
    execution,
    hasState: false,
    reportedBy: { peer, account },
  });
  return ACCEPT;
}

/**
 * Builds a block's state from its proven parts. It is separate from `importState`, because closures share their
 * function's variables, and would keep every proof in memory.
 */
function buildState(machine: LightMachine, node: HeaderNode, parts: ProvenParts): StateStore {
  return createProvenState(parts, {
    miners: machine.chain.minerSchedule(node).decreed.miners,
    genesisRoot: machine.chain.rules.genesisRoot,
    ownOrders: (step) => ownOrders(machine, step),
    ownContracts: (step) => listOwnContracts(machine, step),
  });
}

function importState(machine: LightMachine, { peer, account }: PendingFollow, facts: StateFacts): boolean {
  const { chain, blocks } = machine;
  const { genesis } = chain.rules;
  const known = blocks.get(facts.block.toHex());
  // The block may have a future timestamp or have been pruned.
  if (known === undefined || known.hasState) return true;

  const { version, stateRoot } = known.node.signed.header.body;
  const scope = scopeAfter(genesis, known.node, account);
  const given = { version, stateRoot, members: machine.members };
  const parts = attempt(machine, 'check a proof', () => readState(facts, scope, given));
  if (parts === undefined) return false;
  if (parts === null) {
    penalise(machine, peer, PENALTY.fatal, violation('PEER_PROOF', 'the state does not match the header'));
    return false;
  }

  Object.assign(known.execution, { state: buildState(machine, known.node, parts) });
  known.hasState = true;
  machine.held = { account, facts };

  if (parts.members !== machine.members) {
    machine.members = parts.members;
    machine.account = findAccount(parts.members, machine.accountKeys);
  }
  return true;
}

/** Cross-checks two peers' reports of a block, and penalises a peer that omitted a transaction the other proves. */
function crossCheck(
  machine: LightMachine,
  { peer, account }: PendingFollow,
  { node, own }: { node: HeaderNode; own: readonly ProvenTransaction[] },
): boolean {
  const wrong = attempt(machine, 'check a proof', () =>
    checkOwnTransactions(node.signed.header.body, own, account),
  );
  if (wrong === undefined) return false;
  if (wrong !== null) {
    penalise(machine, peer, PENALTY.fatal, wrong);
    return false;
  }

  const known = machine.blocks.get(node.idHex);
  if (known === undefined || known.reportedBy === null) return true;

  // A proof shows that a transaction is in the block, but not that none was left out.
  const first = known.reportedBy.peer;
  const { transactions } = known.block;
  const held = new Set(transactions.map(transactionIdHex));
  const missed = own.filter(({ transaction }) => !held.has(transactionIdHex(transaction)));
  const withheld = violation('PEER_WITHHELD', `peer omitted a transaction of block ${node.height}`);
  if (transactions.length + missed.length > own.length) {
    penalise(machine, peer, PENALTY.fatal, withheld);
    return false;
  }

  known.reportedBy = null;
  if (missed.length === 0) return true;

  penalise(machine, first, PENALTY.fatal, withheld);
  known.facts?.own.push(...missed);
  transactions.push(...missed.map(({ transaction }) => transaction));
  machine.corrected.push(known);
  return true;
}
