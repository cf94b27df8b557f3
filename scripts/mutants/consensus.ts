/** Bugs in headers, targets, clocks, finality, fork choice and block production. */
import type { Mutant } from './interface.ts';

type Entry = Omit<Mutant, 'class'>;

const RULES: readonly Entry[] = [
  {
    name: 'target-remembers-one-more',
    file: 'node/chain/consensus/target.ts',
    find: 'parent.target * ((n - 1n) * spacing',
    replace: 'parent.target * (n * spacing',
    why: 'the average adds the new spacing without taking an old one away',
  },
  {
    name: 'target-window-off-by-one',
    file: 'node/chain/consensus/target.ts',
    find: 'RETARGET_WINDOW = 30',
    replace: 'RETARGET_WINDOW = 31',
    why: 'the average is taken over one block too many',
  },
  {
    name: 'target-above-floor',
    file: 'node/chain/consensus/target.ts',
    find: 'if (next > FLOOR_TARGET) return FLOOR_TARGET;',
    replace: '',
    why: 'the target rises above the floor',
  },
  {
    name: 'min-spacing-0',
    file: 'node/chain/consensus/target.ts',
    find: 'return Math.ceil(spacingMs / 10);',
    replace: 'return spacingMs - spacingMs;',
    why: 'blocks may follow each other at once',
  },
  {
    name: 'accept-too-new',
    file: 'node/chain/core/headers.ts',
    find: 'if (timestampMs <= latestTimestampMs(nowMs, spacingMs))',
    replace: 'if (timestampMs <= latestTimestampMs(2 * nowMs, spacingMs))',
    why: 'a block from the future is taken at once',
  },
  {
    name: 'clock-of-three',
    file: 'node/chain/consensus/header-chain.ts',
    find: 'CLOCK_WINDOW = 5',
    replace: 'CLOCK_WINDOW = 3',
    why: 'the market clock is the median of three predecessors',
  },
  {
    name: 'clock-is-own-time',
    file: 'node/chain/core/producer.ts',
    find: 'clockMs: marketClockMs(parent),',
    replace: 'clockMs: nowMs,',
    why: 'a miner executes its own block with its own clock',
  },
  {
    name: 'state-not-forked',
    file: 'node/chain/consensus/apply-block.ts',
    find: 'state: input.parentState.fork(),',
    replace: 'state: input.parentState,',
    why: 'the state of the parent is changed by its children',
  },
  {
    name: 'body-executed-on-tip',
    file: 'node/chain/core/execution.ts',
    find: 'ensureExecuted(data, node.parent!).state,',
    replace: 'ensureExecuted(data, tipOf(tree)).state,',
    why: "a side branch's block is executed on the state of the tip",
  },
];

const TIES = `if (best !== null && leaf.work <= best.work) continue;
    const node = partOf(leaf);
    if (node === tip || (best !== null && node.work <= best.work)) continue;`;

const CHOICE: readonly Entry[] = [
  {
    name: 'switch-on-ties',
    file: 'node/chain/core/fork-choice.ts',
    find: TIES,
    replace: TIES.replaceAll('<=', '<'),
    why: 'a branch of equal work replaces the first one seen',
  },
  {
    name: 'justified-block-left',
    file: 'node/chain/core/fork-choice.ts',
    find: 'if (branchContains(node, anchor) && branchContains(node, tree.final)',
    replace: 'if (branchContains(node, tree.final)',
    why: 'the branch with most work is followed, whatever others have justified',
  },
  {
    name: 'finality-by-a-third',
    file: 'node/chain/consensus/finality.ts',
    find: 'const quorum = quorumOf(minerCount);',
    replace: 'const quorum = Math.floor(minerCount / 3) + 1;',
    why: 'both halves of a partition make blocks final',
  },
  {
    name: 'quorum-counts-blocks',
    file: 'node/chain/consensus/finality.ts',
    find: 'if (!newest.has(node.author)) newest.set(node.author, node);',
    replace: 'newest.set(node.height, node);',
    why: 'a quorum is so many blocks, whoever signed them',
  },
  {
    name: 'states-forgotten-early',
    file: 'node/chain/core/block-tree.ts',
    find: 'const kept = lastKeptHeight(tree, Math.max(oldest, Math.min(final.height, tipHeight - RECENT_STATES)));',
    replace: 'const kept = lastKeptHeight(tree, tipHeight - 4);',
    why: 'a reorganisation of a few blocks needs a download and a restart',
  },
  {
    name: 'any-body-accepted',
    file: 'node/chain/core/chain.ts',
    find: 'if (!equalBytes(transactionsRoot(block.transactions), node.signed.header.body.transactionsRoot)) {',
    replace: 'if (tree.invalid.has(node.idHex)) {',
    why: 'a body is not compared with its header before it is kept',
  },
  {
    name: 'roots-not-checked',
    file: 'node/chain/core/execution.ts',
    find: '(checkExecution(block, result) ?? result)',
    replace: '((data.tree.invalid.has(node.idHex) && checkExecution(block, result)) || result)',
    why: 'a block is connected although its execution gives another state',
  },
  {
    name: 'finality-by-one-quorum',
    file: 'node/chain/consensus/finality.ts',
    find: 'const settling = newest.map((block) => ({ block, upTo: standings.get(block.parent!)!.justified }));',
    replace: 'const settling = newest.map((block) => ({ block, upTo: block.height - 1 }));',
    why: 'a block is final before a quorum has seen that it is justified',
  },
  {
    name: 'finality-by-half',
    file: 'node/chain/consensus/finality.ts',
    find: 'return Math.floor((2 * minerCount) / 3) + 1;',
    replace: 'return Math.floor(minerCount / 2) + 1;',
    why: 'two quorums may share a single miner',
  },
  {
    name: 'conflicts-not-heeded',
    file: 'node/chain/consensus/conflicts.ts',
    find: 'return (block.signed.header.body.conflicts[i >> 3]! & (1 << (i & 7))) === 0;',
    replace: 'return block.signed.header.body.conflicts[i >> 3]! >= 0;',
    why: 'an author speaks for what it signed against',
  },
  {
    name: 'no-conflict-told',
    file: 'node/chain/core/producer.ts',
    find: ' ?? given.conflicts,\n',
    replace: ' ?? given.conflicts.map(() => 0),\n',
    why: 'an author keeps silent about its other branches',
  },
  {
    name: 'live-branch-taken-for-dead',
    file: 'node/chain/core/own-conflicts.ts',
    find: ': after < settled.height;',
    replace: ': true;',
    why: 'an author omits a block whose branch can still be justified',
  },
  {
    name: 'conflicts-from-the-block-alone',
    file: 'node/chain/core/own-conflicts.ts',
    find: 'null : findCommonAncestor(tip, left).height',
    replace: 'null : height - 1',
    why: 'an author tells of one block of a longer branch only',
  },
];

export const CONSENSUS: readonly Mutant[] = [...RULES, ...CHOICE].map((entry) => ({
  ...entry,
  class: 'consensus',
}));
