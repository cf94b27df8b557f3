/** Bugs in persistence, write acknowledgement and recovery after a restart. */
import type { Mutant } from './interface.ts';

type Entry = Omit<Mutant, 'class'>;

const WRITING: readonly Entry[] = [
  {
    name: 'published-before-persisted',
    file: 'node/chain/core/mining.ts',
    find: 'machine.unsynced = { batch, block, execution, signedMs: now.wallMs };',
    replace: 'releaseOwnBlock(machine, { batch, block, execution, signedMs: now.wallMs });',
    why: 'a crash may lose a block that others have seen',
  },
  {
    name: 'write-without-sync',
    file: 'node/daemon/store/chain/index/block-index.ts',
    find: 'entries.concat(records), { sync: true }',
    replace: 'entries.concat(records), { sync: false }',
    why: 'what was called durable is in the memory of the system only',
  },
  {
    name: 'held-write-forgotten',
    file: 'node/platform/storage/retrying-store.ts',
    find: '    await state.store!.write(held.ops, { sync: true });\n',
    replace: '',
    why: 'what waited for space on the disk is called written, and never is',
  },
  {
    name: 'last-block-only',
    file: 'node/daemon/store/chain/chain-store.ts',
    find: 'for (const { node, block, receipts } of batch.blocks) {',
    replace: 'for (const { node, block, receipts } of batch.blocks.slice(-1)) {',
    why: 'of a reorganisation only the new tip is written',
  },
  {
    name: 'body-not-stored',
    file: 'node/daemon/store/chain/chain-store.ts',
    find: 'put(blockKey(height, id), encodeOnce(Block, block)),',
    replace: '',
    why: 'headers are stored without their bodies',
  },
  {
    name: 'snapshot-of-the-tip',
    file: 'node/chain/core/persist.ts',
    find: 'state: chain.execution(node).state.serialize(),',
    replace: 'state: chain.execution(tip).state.serialize(),',
    why: 'a snapshot holds the state of another block',
  },
  {
    name: 'snapshot-not-settled',
    file: 'node/chain/core/snapshots.ts',
    find: 'if (node.height > floor || chain.mainChainAt(node.height) !== node) continue;',
    replace: 'if (chain.mainChainAt(node.height) !== node) continue;',
    why: 'a restart begins at a state that a reorganisation may undo',
  },
  {
    name: 'guard-not-persisted',
    file: 'node/daemon/store/chain/chain-store.ts',
    find: '  if (batch.authored !== null) {',
    replace: '  if (batch.authored !== null && sequence < 0n) {',
    why: 'after a crash the node may sign a second block on the same parent',
  },
  {
    name: 'commit-written-once',
    file: 'node/daemon/store/chain/chain-store.ts',
    find: 'ops.push(put(tipKey(),',
    replace: 'if (sequence < 3n) ops.push(put(tipKey(),',
    why: 'a restart stands where the first blocks were',
  },
];

const READING: readonly Entry[] = [
  {
    name: 'checksum-ignored',
    file: 'node/platform/storage/record.ts',
    find: 'if (bytes[CHECKSUM_AT + i] !== digest.charCodeAt(i)) return null;',
    replace: 'if (bytes[CHECKSUM_AT + i] === undefined && digest.charCodeAt(i) === undefined) return null;',
    why: 'a flipped bit is read as it is',
  },
  {
    name: 'replay-skips-first',
    file: 'node/daemon/store/chain/load-chain.ts',
    find: 'const blocks = replayable(between(start), records);',
    replace: 'const blocks = replayable(path.slice(start + 1), records);',
    why: 'the first block after the snapshot is left out',
  },
  {
    name: 'replay-past-a-gap',
    file: 'node/daemon/store/chain/load-chain.ts',
    find: '!== node.idHex) break;',
    replace: '!== node.idHex) continue;',
    why: 'blocks above a damaged one are replayed without it',
  },
  {
    name: 'restart-on-weakest',
    file: 'node/daemon/store/chain/choose-tip.ts',
    find: 'return a.reached.work > b.reached.work;',
    replace: 'return a.reached.work < b.reached.work;',
    why: 'a restart stands on the branch with least work',
  },
  {
    name: 'restart-forgets-tip',
    file: 'node/daemon/store/chain/restore.ts',
    find: 'replay: stored?.blocks ?? [],',
    replace: 'replay: stored?.blocks.slice(0, -1) ?? [],',
    why: 'a restart forgets its newest block',
  },
];

export const STORAGE: readonly Mutant[] = [...WRITING, ...READING].map((entry) => ({
  ...entry,
  class: 'storage',
}));
