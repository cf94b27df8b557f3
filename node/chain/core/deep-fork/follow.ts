/** The second pass, on a full node: executes a peer's branch onto the disk, and switches to it once it is better. */

import { equalBytes } from '../../../platform/util/bytes.ts';
import { isViolation } from '../../consensus/apply-block.ts';
import type { HeaderNode } from '../../consensus/header-chain.ts';
import { violation } from '../../market/violation.ts';
import { blockId, encode, transactionsRoot } from '../../protocol/codec.ts';
import { deserializeState } from '../../protocol/state-store.ts';
import type { Block } from '../../protocol/types.ts';
import {
  BlocksAnswer,
  BlocksRequest,
  LIMIT_ALONG_WITNESS,
  MAX_BLOCKS,
  MAX_HEADERS,
} from '../../protocol/wire.ts';
import { reportBlock } from '../arrivals.ts';
import { attempt } from '../attempt.ts';
import { withVerifiedSignature } from '../block-tree.ts';
import type { PersistBatch } from '../events.ts';
import type { InvalidBlock } from '../execution.ts';
import { ifReadable } from '../header-archive.ts';
import { emit, type Machine } from '../machine.ts';
import { PENALTY } from '../penalties.ts';
import { persist } from '../persist.ts';
import { SNAPSHOT_INTERVAL } from '../snapshots.ts';
import { ACCEPT, reject } from '../verdicts.ts';
import {
  type CompetingBranch,
  compareWithMain,
  isCurrent,
  mayWin,
  ownJustified,
  startCompetingBranch,
} from './competing-branch.ts';
import type { DownloadOutcome, Source, Task } from './downloads.ts';
import { type Branch, requestFromPeer, requestStatus, searchBranch, walkBranch } from './search.ts';
import { type Executed, switchBranch } from './switch.ts';

interface Download {
  readonly machine: Machine;
  readonly source: Source;
  readonly rival: CompetingBranch;
  last: Executed;
  /** The last two states at snapshot heights. A restart begins at the older, so that it can reorganise near the tip. */
  snapshots: [Executed, Executed];
}

/** Downloads and executes a peer's branch for as long as it may beat the main chain. */
export function* followDeepFork(machine: Machine, source: Source): Task<DownloadOutcome> {
  const { chain } = source;
  if (chain.safeMode() !== null) return 'done';

  const claim = yield* requestStatus(source);
  if (claim === null) return 'failed';

  // Justification outranks work in the fork choice, so the witness's branch comes first.
  if (claim.justifiedHeight > ownJustified(chain)) {
    yield* followBranch(machine, source, { claim, limit: LIMIT_ALONG_WITNESS });
  }
  if (machine.switchBatch === null && claim.work > chain.tip().work) {
    yield* followBranch(machine, source, { claim, limit: MAX_HEADERS });
  }

  return mayWin(chain, claim) ? 'failed' : 'done';
}

function* followBranch(machine: Machine, source: Source, branch: Branch): Task<void> {
  const { chain, peer } = source;
  const finding = yield* searchBranch(source, branch, ['better', 'witness']);
  if (finding === null) return;

  const forkHeight = finding.fork.height;
  const isBetter = finding.verdict === 'better';
  if (forkHeight < chain.baseHeight()) {
    const reason = `a better branch forks at ${forkHeight}, below the oldest stored block`;
    return isBetter ? chain.enterSafeMode(reason) : undefined;
  }

  if (isBetter) emit(machine, { type: 'notify', notice: { type: 'deepFork', peer, forkHeight } });
  const origin = yield* loadOrigin(source, forkHeight);
  if (origin === null) return;

  const rival = startCompetingBranch(origin.node);
  const download: Download = { machine, source, rival, last: origin, snapshots: [origin, origin] };
  yield* walkBranch(source, branch, rival, (nodes) => executeAll(download, nodes));
}

/** The state at the snapshot height below the fork. Null if the host could not read it, and has logged why. */
function* loadOrigin({ chain }: Source, forkHeight: number): Task<Executed | null> {
  const height = Math.max(chain.baseHeight(), forkHeight - (forkHeight % SNAPSHOT_INTERVAL));
  const bytes = yield { type: 'loadState', height };

  const state = bytes && deserializeState(bytes);
  const node = ifReadable(() => chain.mainChainAt(height));
  return node && state && equalBytes(state.root(), node.signed.header.body.stateRoot)
    ? { node, state }
    : null;
}

/**
 * Downloads and executes the blocks of these headers. Returns true if the download has ended, with a switch or a
 * failure.
 */
function* executeAll(download: Download, nodes: readonly HeaderNode[]): Task<boolean> {
  const { source, rival } = download;
  for (let done = 0; done < nodes.length;) {
    const wanted = nodes.slice(done, done + MAX_BLOCKS);
    const request = encode(
      BlocksRequest,
      wanted.map(({ id }) => id),
    );
    const blocks = yield* requestFromPeer(source, 'blocks', request, BlocksAnswer);
    if (blocks === null || blocks.length === 0 || !isCurrent(source.chain, rival)) return true;

    if (
      !blocks.every(
        ({ signedHeader }, i) => wanted[i] && equalBytes(blockId(signedHeader.header), wanted[i].id),
      )
    ) {
      source.penalise(PENALTY.major, violation('PEER_BLOCKS', 'peer sent unrequested blocks'));
      return true;
    }

    if (!executeAndStage(download, wanted, blocks) || applyVerdict(download)) return true;
    done += blocks.length;
  }
  return false;
}

/** Executes blocks and queues them for writing, without changing the main chain. Returns false if a block is invalid. */
function executeAndStage(
  download: Download,
  nodes: readonly HeaderNode[],
  blocks: readonly Block[],
): boolean {
  const { machine, source, rival } = download;
  const staged: Pick<PersistBatch, 'blocks' | 'snapshots'> = { blocks: [], snapshots: [] };

  for (const [i, given] of blocks.entries()) {
    const node = nodes[i]!;
    const block = withVerifiedSignature(node, given);
    const child = { node, block, isKnown: machine.mempool.isKnown };
    const execution = attempt(machine, 'execute a block of a deep fork', () =>
      source.chain.executeOn(download.last.state, child),
    );
    if (execution === undefined) return false;

    const judgement = isViolation(execution) ? reject(execution.code) : ACCEPT;
    reportBlock(machine, node.signed, { peer: source.peer, via: 'sync' }, judgement);
    if (isViolation(execution)) {
      // A peer serves only blocks that it has executed.
      source.penalise(PENALTY.fatal, execution);
      reportInvalid(machine, { node, block, violation: execution });
      return false;
    }

    const { state } = execution;
    download.last = { node, state };

    // Blocks up to the fork only rebuild the state: they are on disk already.
    if (rival.fork === null || node.height <= rival.fork.node.height) continue;
    staged.blocks.push({ node, block, receipts: execution.receipts });
    if (node.height % SNAPSHOT_INTERVAL !== 0) continue;
    download.snapshots = [download.snapshots[1], download.last];
    staged.snapshots.push({ height: node.height, id: node.id, state: state.serialize() });
  }

  if (staged.blocks.length > 0) persist(machine, { staged });
  return true;
}

/** Announces a block that broke a rule. Any peer can pair a header with other transactions, which blames no miner. */
function reportInvalid(machine: Machine, refused: InvalidBlock): void {
  const { node, block } = refused;
  if (!equalBytes(transactionsRoot(block.transactions), node.signed.header.body.transactionsRoot)) return;

  emit(machine, { type: 'notify', notice: { type: 'invalid', ...refused } });
}

/** Switches to the rival if it is better, or pins it if it is a witness. Returns whether the node has switched. */
function applyVerdict({ machine, rival, last: { node }, snapshots }: Download): boolean {
  const verdict = compareWithMain(machine.chain, rival, node);
  if (verdict === 'better')
    switchBranch(machine, { fork: rival.fork!.node, tip: node, restart: snapshots[0] });
  if (verdict === 'witness') {
    const side = rival.recent.filter(({ height }) => height <= node.height);
    machine.chain.pinWitness(side.map(({ signed }) => signed));
  }
  return verdict === 'better';
}
