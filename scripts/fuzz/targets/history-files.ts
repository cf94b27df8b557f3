/** The records of what happened. Damage may cost events, but never a start or a command. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { blockId, encode } from '../../../node/chain/protocol/codec.ts';
import { Block, SignedHeader } from '../../../node/chain/protocol/types.ts';
import { openRefusedBlocks } from '../../../node/daemon/store/chain/refused-blocks.ts';
import { openReorgLog } from '../../../node/daemon/store/chain/reorg-record.ts';
import { createManifest } from '../../../node/inputs/community/manifest.ts';
import { readHistory } from '../../../testnet/launcher/history/history.ts';
import { formatEvents } from '../../../testnet/launcher/history/text.ts';
import { bytesOfTexts, invariant, type OpenTarget, type Target, textOf } from '../interface.ts';
import { fileIn } from '../scratch.ts';

const HASH = 'ab'.repeat(32);
const WORDS = bytesOfTexts(['null', '[]', '{}', '""', '-1', '1e99', '\n']);
const BLOCK = { height: 2, hash: HASH, transactionCount: 1, transactions: [HASH] };

const formatLines = (lines: readonly object[]): string =>
  lines.map((line) => `${JSON.stringify(line)}\n`).join('');

function openHistory(): OpenTarget {
  const { path: actionsPath, folder: dir, remove } = fileIn('actions.jsonl');
  const manifest = createManifest({
    preset: 'demo',
    seed: '7',
    timeMs: 0,
    portBase: 9000,
    miners: 1,
    members: 1,
  });
  mkdirSync(join(dir, 'nodes', 'n01'), { recursive: true });

  const stamp = { atMs: 5, realMs: 5 };
  const ends = { forkHeight: 1, forkHash: HASH, oldHeight: 2, oldHash: HASH, newHeight: 3, newHash: HASH };
  const journal = formatLines([
    { event: 'started', ...stamp },
    { event: 'acknowledged', write: { id: HASH, step: 1, acceptedMs: 5, held: { kind: 'order' } } },
    { event: 'tip', ...stamp, hash: HASH, height: 2, finalHeight: 1, blocksMined: 0, blocksStale: 0 },
    { event: 'reorganised', reorg: { atMs: 6, depth: 1, ...ends, blocks: [{ ...BLOCK, author: 'p-0000' }] } },
    { event: 'fate', ...stamp, ids: [HASH], isWrite: true, fate: 'dropped', reason: 'late' },
  ]);
  const minorities = [{ nodes: ['n01'], miners: 0, quorum: 1 }];
  const actions = formatLines([{ ...stamp, kind: 'kill', nodes: ['n02'], text: 'killed', minorities }]);

  return {
    // A bar separates the two files.
    seeds: bytesOfTexts([`${journal}|${actions}`]),
    words: WORDS,
    run(input) {
      const [first, second = ''] = textOf(input).split('|');
      writeFileSync(join(dir, 'nodes', 'n01', 'journal.jsonl'), first!);
      writeFileSync(actionsPath, second);

      const { events, notes } = readHistory({ dir, manifest }, { all: true });
      invariant(formatEvents(events).length >= events.length, 'an event has no line');
      invariant(
        events.every(({ atMs }, i) => atMs >= (events[i - 1]?.atMs ?? 0)),
        'the events are out of order',
      );
      return notes.length > 0 ? 'noted' : 'whole';
    },
    close: remove,
  };
}

function openReorgs(): OpenTarget {
  const { path, remove } = fileIn('reorgs.jsonl');
  const position = { height: 2, hash: HASH };
  const reorg = {
    atMs: 5,
    depth: 1,
    oldTip: position,
    newTip: position,
    fork: position,
    blocks: [{ ...BLOCK, author: 0 }],
  };

  return {
    seeds: bytesOfTexts([formatLines([reorg, reorg])]),
    words: WORDS,
    run(input) {
      writeFileSync(path, input);
      let warnings = 0;
      const file = { path, log: { warn: () => void warnings++ } };

      const log = openReorgLog(file);
      log.add(reorg);
      const before = warnings;
      invariant(openReorgLog(file).list().length === log.list().length, 'a restart changes the record');
      invariant(warnings === before, 'the file is still damaged');
      return before > 0 ? 'damaged' : 'read';
    },
    close: remove,
  };
}

function openRefused(): OpenTarget {
  const signedHeader = SignedHeader.defaultValue();
  const { path, folder: dir, remove } = fileIn(`${blockId(signedHeader.header).toHex()}.json`);
  const record = {
    block: encode(Block, { signedHeader, transactions: [] }).toHex(),
    work: '7',
    marketClockMs: 5,
    violation: { code: 'BLOCK_STATE_ROOT', message: 'differs' },
    refusedAtMs: 5,
    source: 'peer',
    isResolved: false,
  };

  return {
    seeds: bytesOfTexts([formatLines([record])]),
    words: WORDS,
    run(input) {
      writeFileSync(path, input);
      const warnings: object[] = [];
      const log = { warn: (fields: object) => void warnings.push(fields) };

      const { length } = openRefusedBlocks({ path: dir, log }).list();
      invariant(length + warnings.length === 1, 'the file is neither read nor reported');
      invariant(!warnings.some((fields) => 'err' in fields), 'reading the file threw');
      return length === 1 ? 'read' : 'damaged';
    },
    close: remove,
  };
}

const SIZES = { maxBytes: 8192, briefRuns: 200 };

export const historyFileTargets: readonly Target[] = [
  {
    name: 'file-history',
    about: "a testnet's journal and actions: told, with a note on any damage",
    ...SIZES,
    mustReach: ['whole', 'noted'],
    open: openHistory,
  },
  {
    name: 'file-reorgs',
    about: 'reorgs.jsonl: read without its damaged lines, and whole after the next write',
    ...SIZES,
    mustReach: ['read', 'damaged'],
    open: openReorgs,
  },
  {
    name: 'file-refused',
    about: 'a file in refused/: read whole, or skipped with a warning',
    ...SIZES,
    mustReach: ['read', 'damaged'],
    open: openRefused,
  },
];
