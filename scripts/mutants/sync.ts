/** Bugs in sync, relay, the mempool and a node's memory bounds. */
import type { Mutant } from './interface.ts';

type Entry = Omit<Mutant, 'class'>;

const ASKING: readonly Entry[] = [
  {
    name: 'requests-kept',
    file: 'node/chain/core/sync.ts',
    find: '  sync.pending.delete(requestId);\n  const peer',
    replace: '  const peer',
    why: 'answered requests are remembered for ever',
  },
  {
    name: 'status-asked-once',
    file: 'node/chain/core/sync-requests.ts',
    find: 'peer.statusAskedMs = monoMs;',
    replace: 'peer.statusAskedMs = Number.POSITIVE_INFINITY;',
    why: 'a peer is asked for its status once only',
  },
  {
    name: 'wrong-bodies-asked',
    file: 'node/chain/core/sync-requests.ts',
    find: 'const ids = batch.map((node) => node.id);',
    replace: 'const ids = batch.map((node) => node.parent!.id);',
    why: 'the bodies that come are not those that are expected',
  },
  {
    name: 'body-not-noticed',
    file: 'node/chain/core/block-tree.ts',
    find: 'tree.bodilessHeight = -1;\n  tree.version++;',
    replace: 'tree.bodilessHeight = -1;',
    why: 'a branch is not weighed again when its last body comes',
  },
  {
    name: 'foreign-signature-kept',
    file: 'node/chain/core/block-tree.ts',
    find: 'return isSame ? block :',
    replace: 'return isSame || !isSame ? block :',
    why: 'the signature that comes with a body is kept without a check, and the next start refuses it',
  },
  {
    name: 'one-missing-body-left',
    file: 'node/chain/core/fork-choice.ts',
    find: 'missing.reverse().slice(0, limit);',
    replace: 'missing.reverse().slice(0, Math.min(limit, missing.length - 1));',
    why: 'the uppermost body is never asked for',
  },
];

const SERVING: readonly Entry[] = [
  {
    name: 'headers-from-side-branch',
    file: 'node/chain/core/server.ts',
    find: 'if (node !== undefined && ancestorAt(top, node.height) === node) return',
    replace: 'if (node !== undefined && top) return',
    why: 'the headers that are sent do not follow what the locator names',
  },
  {
    name: 'headers-one-too-high',
    file: 'node/chain/core/server.ts',
    find: 'for (let height = from + 1; headers.length',
    replace: 'for (let height = from + 2; headers.length',
    why: 'the header after the common one is left out',
  },
  {
    name: 'orphans-punished',
    file: 'node/chain/core/blocks.ts',
    find: '      sync.askHeaders(from);\n',
    replace:
      "      sync.askHeaders(from);\n      penalise(machine, from, 20, violation('BLOCK_ORPHAN', 'its parent is unknown'));\n",
    why: 'an honest peer is punished for a block whose parent is still on its way',
  },
  {
    name: 'orphan-headers-punished',
    file: 'node/chain/core/blocks.ts',
    find: "if (result.outcome === 'orphan' && !asked.includes(signed.header.body.parent.toHex())) {",
    replace: "if (result.outcome === 'orphan' || result.outcome === 'known') {",
    why: 'an honest peer is punished for headers that are known already',
  },
];

const BOUNDS: readonly Entry[] = [
  {
    name: 'mempool-unbounded',
    file: 'node/chain/core/mempool.ts',
    find: 'entries.size >= limits.mempoolCount || bytes + transactionBytes(transaction) > limits.mempoolBytes;',
    replace: 'bytes > 1024 * limits.mempoolBytes;',
    why: 'the mempool grows without bound',
  },
  {
    name: 'unpublished-kept',
    file: 'node/chain/core/mining.ts',
    find: 'machine.unsynced = null;',
    replace: '',
    why: 'a miner waits for ever for the write of its first block',
  },
];

export const SYNC: readonly Mutant[] = [...ASKING, ...SERVING, ...BOUNDS].map((entry) => ({
  ...entry,
  class: 'sync',
}));
