/** The history of invented folders. `testnet/kit/history.e2e.test.ts` has real nodes write them. */
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { appendAction, createActions, keepJournal } from '../../../node/daemon/testnet-support/actions.ts';
import { createManifest } from '../../../node/inputs/community/manifest.ts';
import { readHistory } from './history.ts';
import { formatNames } from './names.ts';
import { formatEvents } from './text.ts';

const NOON_MS = Date.UTC(2026, 0, 2, 12);
const ALL = ['n01', 'n02', 'n03', 'n04'];
const MAJORITY = ['n01', 'n02', 'n04'];
const [ORDER, READING] = ['7bbed704', 'a9e27000'].map((start) => start.padEnd(64, '1'));
const manifest = createManifest({
  preset: 'demo',
  seed: '7',
  timeMs: 0,
  portBase: 9000,
  miners: 4,
  members: 4,
});

/** Of the branch `a` or `b`. */
const hashOf = (branch, height) => `000${branch}${String(height).padStart(6, '0')}`.padEnd(64, 'f');

/** A node's position on a branch. `b` leaves `a` after block 58. */
function locate(branch, height, finalHeight) {
  const find = (at) => hashOf(at > 58 ? branch : 'a', at);
  const ancestors = Array.from({ length: height }, (_, i) => find(height - 1 - i));
  return { hash: hashOf(branch, height), height, ancestors, finalHeight, finalHash: find(finalHeight) };
}

/** A folder whose four miners started at noon. Real time passes with each entry, in the order of the calls. */
function createFolder() {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-history-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));

  let realMs = 2e12;
  const stamp = (seconds) => ({ atMs: NOON_MS + 1000 * seconds, realMs: ++realMs });
  const path = (node) => join(dir, 'nodes', node, 'journal.jsonl');
  const note = (nodes, seconds, entry) => {
    for (const node of nodes) {
      mkdirSync(join(dir, 'nodes', node), { recursive: true });
      appendFileSync(path(node), `${JSON.stringify({ ...entry, ...stamp(seconds) })}\n`);
    }
  };
  createActions(dir);
  const start = (nodes, seconds, position = locate('a', 0, 0)) =>
    note(nodes, seconds, { event: 'started', ...position });
  start(ALL, 0);

  return {
    start,
    dir,
    path,
    note,
    act(seconds, kind, text, nodes = [], minorities = []) {
      appendAction(dir, {
        ...stamp(seconds),
        ...(seconds === null && { atMs: null }),
        kind,
        text,
        nodes,
        minorities,
      });
    },
    tip(nodes, seconds, branch, height, finalHeight = 0) {
      const block = { ...locate(branch, height, finalHeight), miner: branch === 'a' ? 'p-0000' : 'p-0002' };
      note(nodes, seconds, {
        event: 'tip',
        ...block,
        transactionCount: 2,
        blocksMined: 0,
        blocksStale: 0,
      });
    },
    accept(node, seconds) {
      const write = { id: ORDER, step: 4, acceptedMs: NOON_MS + 1000 * seconds, held: { kind: 'order' } };
      note([node], seconds, { event: 'acknowledged', write });
    },
    fate: (node, seconds, fate, more) =>
      note([node], seconds, { event: 'fate', ids: [ORDER], isWrite: true, fate, ...more }),
    /** Drops blocks of the branch `b`, of which the first holds `transactions`. */
    reorg(nodes, seconds, forkHeight, depth, transactions = []) {
      const blocks = Array.from({ length: depth }, (_, i) => ({
        ...{ height: forkHeight + 1 + i, hash: hashOf('b', forkHeight + 1 + i), author: 'p-0002' },
        ...(i === 0
          ? { transactions, transactionCount: transactions.length }
          : { transactions: [], transactionCount: 0 }),
      }));
      const reorg = {
        ...{ atMs: NOON_MS + 1000 * seconds, depth, forkHeight, forkHash: hashOf('a', forkHeight), blocks },
        ...{
          oldHeight: forkHeight + depth,
          oldHash: blocks.at(-1).hash,
          newHeight: 99,
          newHash: hashOf('a', 99),
        },
      };
      note(nodes, seconds, { event: 'reorganised', reorg });
    },
    read: (options) => readHistory({ dir, manifest }, options),
    tell: (options) =>
      formatEvents(readHistory({ dir, manifest }, options).events)
        .slice(1)
        .map((line) => line.replace(/ +/g, ' ')),
  };
}

/** The clock stands from the partition to the order, and from the heal to its effects. */
function createSplit() {
  const net = createFolder();
  const block = { height: 59, hash: hashOf('b', 59) };
  net.tip(ALL, 30, 'a', 58, 40);
  net.act(31, 'partition', 'partition n03 | n01,n02,n04', [], [{ nodes: ['n03'], miners: 1, quorum: 3 }]);
  net.accept('n03', 31);
  net.tip(['n03'], 41, 'b', 59, 40);
  net.fate('n03', 41, 'mined', { block });
  net.tip(MAJORITY, 42, 'a', 59, 41);
  net.tip(['n03'], 50, 'b', 60, 40);
  net.act(79, 'end', 'heal');
  net.reorg(['n03'], 79, 58, 2, [ORDER, READING]);
  net.note(['n03'], 79, { event: 'fate', ids: [ORDER, READING], fate: 'dropped', reason: 'too late' });
  net.fate('n03', 79, 'orphaned', { block });
  net.fate('n03', 79, 'pending');
  net.fate('n03', 79, 'dropped', { reason: 'too late' });
  net.tip(ALL, 81, 'a', 75, 60);
  return net;
}

describe('a minority split', () => {
  const LIFE = [
    '12:00:31 n03 accepted order 7bbed704 for step 4',
    '12:00:41 n03 7bbed704 is in block 59 (000b000059), mined by n03',
    '12:01:19 n03 dropped 2 blocks above 58 (tip 000b000060) for a better branch; mined by n03; 2 transactions',
    '12:01:19 n03 7bbed704 was orphaned with block 59 (000b000059)',
    '12:01:19 n03 7bbed704 was dropped: too late',
  ];

  it('is told in its real order, and the same on several nodes once', () => {
    const net = createSplit();
    expect(net.tell()).toEqual([
      '12:00:00 n01-n04 started',
      '12:00:31 partition n03 | n01,n02,n04',
      '12:00:31 n03 finality stalled at block 40: 1 miner within reach, 3 needed',
      ...LIFE.slice(0, 2),
      '12:01:19 heal',
      ...LIFE.slice(2),
      '12:01:21 n03 finality resumed after 50 s, up to block 60',
    ]);
    expect(net.read()).toMatchObject({ notes: [], omitted: { blocks: 5, races: 0 } });
  });

  it("has a life for a client's write, an agent's orphaned transaction, and the blocks of both branches", () => {
    const net = createSplit();
    const listTypes = (id) => net.read({ id }).events.map(({ type, nodes }) => `${type} ${nodes}`);

    expect(net.tell({ id: '7BBE' })).toEqual(LIFE);
    expect(listTypes(READING)).toEqual(['mined n03', 'reorg n03', 'orphaned n03', 'dropped n03']);
    expect(listTypes('000b000060')).toEqual(['mined n03', 'reorg n03']);
    expect(listTypes('000a000059')).toEqual([
      `mined ${MAJORITY}`,
      'final n01,n02',
      'mined n03',
      'final n03,n04',
    ]);
  });

  it.each([
    ['000b', 'ID_AMBIGUOUS'],
    ['dead', 'ID_NOT_FOUND'],
    ['n03', 'USAGE'],
  ])('refuses the id %s with %s', (id, code) => {
    expect(() => createSplit().read({ id })).toThrow(expect.objectContaining({ code }));
  });
});

describe('a loser whose database was damaged', () => {
  const ORPHAN = hashOf('b', 60);
  const listTypes = (net, id) => net.read({ id }).events.map(({ type, nodes }) => `${type} ${nodes}`);

  /** n03 starts again with 29 blocks. */
  function createLoss() {
    const net = createFolder();
    net.tip(ALL, 30, 'a', 58, 40);
    net.accept('n03', 31);
    net.tip(['n03'], 41, 'b', 59, 40);
    net.fate('n03', 41, 'mined', { block: { height: 59, hash: hashOf('b', 59) } });
    net.tip(['n03'], 42, 'b', 60, 40);
    net.tip(MAJORITY, 43, 'a', 59, 40);
    net.act(50, 'kill', 'killed', ['n03']);
    net.start(['n03'], 51, locate('a', 29, 16));
    return net;
  }

  /** Leaves what release 0.11.0 recorded. */
  function removeHashes(net) {
    for (const node of ALL) {
      const entries = readFileSync(net.path(node), 'utf8')
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line));
      const old = entries.map(({ ancestors, finalHash, ...entry }) =>
        entry.event === 'started' ? { event: 'started', atMs: entry.atMs, realMs: entry.realMs } : entry,
      );
      writeFileSync(net.path(node), old.map((entry) => `${JSON.stringify(entry)}\n`).join(''));
    }
  }

  it('has lost its blocks, and dropped only those whose rivals it took', () => {
    const net = createLoss();
    net.note(['n03'], 52, { event: 'alive', ...locate('a', 50, 38) });
    net.note(['n03'], 53, { event: 'alive', ...locate('a', 59, 40) });
    net.tip(ALL, 80, 'a', 75, 62);

    expect(net.tell().slice(4)).toEqual([
      '12:00:51 n03 started',
      '12:00:51 n03 lost blocks 30 to 60 (tip 000b000060) while it was stopped',
      '12:00:53 n03 took another branch in place of the lost 2 blocks above 58 (tip 000b000060); mined by n03',
      '12:00:53 n03 7bbed704 was orphaned with block 59 (000b000059)',
    ]);
    expect(listTypes(net, ORPHAN)).toEqual(['mined n03', 'loss n03', 'reorg n03']);
    expect(listTypes(net, hashOf('a', 40)).slice(2)).toEqual(['loss n03', 'mined n03', 'final n03']);
  });

  it('drops nothing if it fetches the same blocks again', () => {
    const net = createLoss();
    net.note(['n03'], 52, { event: 'alive', ...locate('b', 60, 40) });
    expect(net.read().events.at(-1)).toMatchObject({ loss: { fromHeight: 30, toHeight: 60, hash: ORPHAN } });
  });

  describe('that mines a block before it catches up', () => {
    const block = { height: 35, hash: hashOf('a', 35) };
    const listFates = (net) => listTypes(net, ORDER).filter((line) => !line.startsWith('reorg'));

    function createDetour(finalHeight) {
      const net = createFolder();
      net.accept('n01', 1);
      net.tip(ALL, 2, 'a', 35, 20);
      net.fate('n01', 2, 'mined', { block });
      net.tip(ALL, 30, 'a', 40, finalHeight);
      if (finalHeight >= 35) net.fate('n01', 30, 'final', { block });

      net.start(['n03'], 51, locate('a', 29, 16));
      const rival = { ...locate('a', 30, 16), hash: hashOf('c', 30) };
      net.note(['n03'], 52, { event: 'alive', ...rival });
      net.note(['n03'], 90, { event: 'alive', ...locate('a', 40, finalHeight) });
      return net;
    }

    it('has orphaned no final write', () => {
      expect(listFates(createDetour(36))).toEqual(['accepted n01', `mined ${ALL}`, 'final n01']);
    });

    it('has a write again when it returns to its block', () => {
      expect(listFates(createDetour(25)).slice(2)).toEqual(['orphaned n03', 'mined n03']);
    });
  });

  it('has a note on its orphan if it never returns to the chain', () => {
    const net = createLoss();
    expect(net.read({ id: ORPHAN }).notes).toEqual([]);

    net.tip(MAJORITY, 80, 'a', 75, 60);
    expect(net.read({ id: ORPHAN }).notes).toEqual([
      'block 60 (000b000060) is orphaned: the final chain has 000a000060 at its height',
    ]);
  });

  it('is claimed no more than the journals of 0.11.0 show', () => {
    const net = createLoss();
    net.tip(MAJORITY, 44, 'a', 60, 59);
    net.tip(ALL, 80, 'a', 75, 62);
    removeHashes(net);

    expect(listTypes(net, hashOf('a', 59))).toEqual([`mined ${MAJORITY}`, `final ${MAJORITY}`]);
    expect(listTypes(net, ORPHAN)).toEqual(['mined n03']);
    expect(net.read({ id: ORPHAN }).notes).toEqual([
      'the journals cannot tell whether n03 lost blocks at a restart',
      'the journals cannot tell whether block 60 (000b000060) became final',
    ]);
  });

  it('of 0.11.0 has no final orphan because its next tip is one block higher', () => {
    const net = createLoss();
    net.tip(['n03'], 60, 'a', 61, 60);
    removeHashes(net);

    expect(listTypes(net, ORPHAN)).toEqual(['mined n03']);
  });

  it('is not a node that restarts for a deep fork', () => {
    const net = createFolder();
    net.tip(['n03'], 42, 'b', 60, 40);
    net.start(['n03'], 50, locate('a', 75, 60));
    net.note(['n03'], 50, { event: 'abandoned', forkHeight: 58, oldHeight: 60, oldHash: ORPHAN });
    expect(listTypes(net, hashOf('b', 59))).toEqual(['mined n03', 'reorg n03']);
  });
});

it('tells a repeated write once, and its finality although the accepting node has stopped', () => {
  const net = createFolder();
  net.accept('n03', 1);
  net.tip(ALL, 2, 'a', 1);
  net.fate('n03', 2, 'mined', { block: { height: 1, hash: hashOf('a', 1) } });
  net.accept('n03', 3);
  net.act(4, 'kill', 'killed', ['n03']);
  net.tip(MAJORITY, 30, 'a', 13, 1);

  expect(net.tell({ id: ORDER })).toEqual([
    '12:00:01 n03 accepted order 7bbed704 for step 4',
    '12:00:02 n01-n04 7bbed704 is in block 1 (000a000001)',
    '12:00:30 n01,n02,n04 7bbed704 is final in block 1 (000a000001)',
  ]);
});

it("shows a race of one block only on request, or if it undid a client's write", () => {
  const net = createFolder();
  net.accept('n01', 1);
  net.reorg(['n02', 'n03'], 5, 3, 1, [READING]);
  net.reorg(['n04'], 9, 6, 1, [ORDER]);
  const listReorgs = ({ events }) =>
    events.flatMap(({ reorg, nodes }) => (reorg ? `${reorg.forkHeight} ${nodes}` : []));

  expect([listReorgs(net.read()), net.read().omitted.races]).toEqual([['6 n04'], 1]);
  expect([listReorgs(net.read({ all: true })), net.read({ all: true }).omitted.races]).toEqual([
    ['3 n02,n03', '6 n04'],
    0,
  ]);
});

it('shows a single block that a heal undid, but no later race', () => {
  const net = createFolder();
  net.tip(['n03'], 5, 'b', 4);
  net.act(30, 'end', 'heal');
  net.reorg(['n03'], 30, 3, 1);
  net.tip(['n03'], 40, 'b', 20);
  net.reorg(['n03'], 41, 19, 1);

  expect(net.tell().slice(1)).toEqual([
    '12:00:30 heal',
    '12:00:30 n03 dropped block 4 (000b000004) for a better branch; mined by n03',
  ]);
  expect(net.read().omitted.races).toBe(1);
});

it('shows a single block that was undone because a stop of the testnet ended a partition', () => {
  const net = createFolder();
  net.tip(['n03'], 5, 'b', 4);
  net.act(30, 'down', 'stopped with the testnet, which ends all faults', ['n03']);
  net.reorg(['n03'], 35, 3, 1);

  expect(net.tell().at(-1)).toContain('n03 dropped block 4');
});

it('tells a deep fork once, although the node notes it at each start', () => {
  const net = createFolder();
  const entry = { event: 'abandoned', forkHeight: 5, oldHeight: 805, oldHash: hashOf('b', 805) };
  for (const seconds of [10, 50]) net.note(['n02'], seconds, entry);

  expect(net.tell().slice(1)).toEqual([
    '12:00:10 n02 dropped 800 blocks above 5 (tip 000b000805) for a better branch; a deep fork, listed in abandoned/',
  ]);
});

describe('finality', () => {
  const listStalls = (net) => net.tell().filter((line) => line.includes('finality'));

  // The demo's finality depth is 12.
  it.each([
    [71, []],
    [72, ['12:00:01 n01 finality stalled at block 5: none of the next 72 blocks made another final']],
  ])('after %i blocks without a final one, and no fault, gives %j', (blocks, lines) => {
    const net = createFolder();
    for (let i = 0; i <= blocks; i++) net.tip(['n01'], 1 + i, 'a', 20 + i, 5);
    expect(listStalls(net)).toEqual(lines);
  });

  // Its block spacing is 2 s.
  it.each([
    [5, 0],
    [6, 1],
  ])('after %i s without a quorum has stalled %i times', (seconds, stalls) => {
    const net = createFolder();
    net.tip(ALL, 1, 'a', 20, 5);
    net.act(10, 'kill', 'killed', ['n04'], [{ nodes: ['n01', 'n02'], miners: 2, quorum: 3 }]);
    net.act(10 + seconds, 'start', 'started', ['n04']);
    expect(listStalls(net)).toHaveLength(stalls);
  });

  it('stalls until a start that left no action, and not at the end of the run', () => {
    const net = createFolder();
    net.tip(ALL, 1, 'a', 20, 5);
    net.act(10, 'kill', 'killed', ['n03', 'n04'], [{ nodes: ['n01', 'n02'], miners: 2, quorum: 3 }]);
    net.note(['n03', 'n04'], 50, { event: 'started' });
    net.tip(ALL, 60, 'a', 40, 25);
    net.tip(ALL, 80, 'a', 50, 35);
    net.act(90, 'down', 'stopped with the testnet', ALL);

    expect(listStalls(net)).toEqual([
      '12:00:10 n01,n02 finality stalled at block 5: 2 miners within reach, 3 needed',
      '12:01:00 n01,n02 finality resumed after 50 s, up to block 25',
    ]);
  });

  it('tells the miners of each time, but not those between the kills of one command', () => {
    const net = createFolder();
    const short = (nodes) => [{ nodes, miners: nodes.length, quorum: 4 }];
    net.tip(ALL, 1, 'a', 20, 5);
    net.act(10, 'kill', 'killed', ['n04'], short(['n01', 'n02', 'n03']));
    net.act(47, 'kill', 'killed', ['n03'], short(['n01', 'n02']));
    net.act(47, 'kill', 'killed', ['n02'], short(['n01']));

    expect(net.tell().slice(1)).toEqual([
      '12:00:10 n04 killed',
      '12:00:10 n01-n03 finality stalled at block 5: 3 miners within reach, 4 needed',
      '12:00:47 n02,n03 killed',
      '12:00:47 n01 finality still stalled at block 5: 1 miner within reach, 4 needed',
    ]);
  });

  it('resumes before its next stall, which another node met first', () => {
    const net = createFolder();
    const short = (nodes) => [{ nodes, miners: 2, quorum: 3 }];
    net.tip(ALL, 1, 'a', 20, 5);
    net.act(10, 'kill', 'killed', ['n03'], short(['n02']));
    net.act(40, 'start', 'started', ['n03']);
    net.act(41, 'partition', 'partition', [], short(['n01', 'n02']));
    net.tip(['n01', 'n02'], 42, 'a', 21, 15);
    net.act(70, 'end', 'heal');

    expect(listStalls(net).filter((line) => line.includes('n02'))).toEqual([
      expect.stringContaining('stalled at block 5'),
      expect.stringContaining('resumed'),
      expect.stringContaining('stalled at block 15'),
    ]);
  });

  it('ends a long pause above the shortage that follows it', () => {
    const net = createFolder();
    for (let i = 0; i <= 72; i++) net.tip(['n01'], 1 + 2 * i, 'a', 20 + i, 5);
    net.act(146, 'partition', 'partition', [], [{ nodes: ['n01'], miners: 2, quorum: 3 }]);
    net.tip(['n01'], 147, 'a', 93, 80);
    net.act(170, 'end', 'heal');

    expect(listStalls(net)).toEqual([
      expect.stringContaining('stalled at block 5'),
      expect.stringContaining('resumed'),
      expect.stringContaining('stalled at block 80'),
    ]);
  });

  it('resumes below its own stall on a node that catches up later', () => {
    const net = createFolder();
    for (let i = 0; i <= 72; i++) net.tip(['n01'], 1 + 2 * i, 'a', 20 + i, 5);
    net.tip(['n01'], 147, 'a', 93, 80);
    for (let i = 0; i <= 72; i++) net.tip(['n02'], 150, 'a', 20 + i, 5);
    net.tip(['n02'], 151, 'a', 93, 80);

    expect(listStalls(net).filter((line) => line.includes('n02'))).toEqual([
      expect.stringContaining('stalled at block 5'),
      expect.stringContaining('resumed'),
    ]);
  });

  it('stays stalled across a recorded start that restores no quorum', () => {
    const net = createFolder();
    const minorities = [{ nodes: ['n01', 'n02'], miners: 2, quorum: 3 }];
    net.tip(ALL, 1, 'a', 20, 5);
    net.act(10, 'partition', 'partition n01,n02 | n03,n04', [], minorities);
    net.note(['n04'], 12, { event: 'started' });
    net.act(13, 'start', 'started', ['n04'], minorities);
    net.act(17, 'end', 'heal');

    expect(listStalls(net)).toEqual([
      '12:00:10 n01,n02 finality stalled at block 5: 2 miners within reach, 3 needed',
    ]);
  });
});

describe('stops and starts', () => {
  it('share a line, unless a write or time lies between them', () => {
    const net = createFolder();
    for (const node of ['n01', 'n02']) net.act(20, 'kill', 'killed', [node]);
    net.accept('n03', 20);
    net.act(20, 'kill', 'killed', ['n03']);
    net.act(30, 'kill', 'killed', ['n04']);
    net.start(['n01', 'n02'], 31);

    expect(net.tell().slice(1)).toEqual([
      '12:00:20 n01,n02 killed',
      '12:00:20 n03 accepted order 7bbed704 for step 4',
      '12:00:20 n03 killed',
      '12:00:30 n04 killed',
      '12:00:31 n01,n02 started',
    ]);
    expect(net.read().notes).toEqual([
      'no outcome was recorded for 7bbed704 before the accepting node stopped',
    ]);
  });

  it('keep their order on a standing clock that the node had passed, and name a new build', () => {
    const net = createFolder();
    const start = (build) => net.note(['n04'], 20, { event: 'started', version: '1.0.0', build });
    net.tip(['n04'], 20.03, 'a', 1);

    for (const build of ['aa', 'bb']) {
      net.act(20, 'kill', 'killed', ['n04']);
      start(build);
    }

    expect(net.tell().slice(1)).toEqual([
      '12:00:20 n04 killed',
      '12:00:20 n04 started',
      '12:00:20 n04 killed',
      '12:00:20 n04 started on build 1.0.0+bb',
    ]);
  });

  it('are one line for a save, and show a crash', () => {
    const net = createFolder();
    net.act(20, 'save', 'restarted for a save', ALL);
    net.note(ALL, 20, { event: 'started', isAfterSave: true });
    net.note(['n02'], 30, { event: 'started' });
    net.act(40, 'down', 'stopped with the testnet', MAJORITY);

    expect(net.tell().slice(1)).toEqual([
      '12:00:20 n01-n04 restarted for a save',
      '12:00:30 n02 started again; no testnet command had stopped it',
      '12:00:40 n03 had exited',
      '12:00:40 n01,n02,n04 stopped with the testnet',
    ]);
  });

  it('show no crash of a node that had stopped with the testnet', () => {
    const net = createFolder();
    net.act(20, 'down', 'stopped with the testnet', ALL);
    net.act(30, 'exit', 'had exited', ['n01']);
    net.note(['n01'], 30, { event: 'started' });

    expect(net.tell().slice(1)).toEqual([
      '12:00:20 n01-n04 stopped with the testnet',
      '12:00:30 n01 started',
    ]);
  });

  it('of removed nodes stay, also if their name is used again', () => {
    const net = createFolder();
    for (const seconds of [20, 40]) {
      net.note(['x01'], seconds, { event: 'started' });
      net.act(seconds + 5, 'remove', 'removed', ['x01']);
      keepJournal(net.dir, 'x01');
    }
    expect(net.tell().slice(1)).toEqual([
      '12:00:20 x01 started',
      '12:00:25 x01 removed',
      '12:00:40 x01 started',
      '12:00:45 x01 removed',
    ]);
  });
});

it.each([null, 9, 12])('puts a fault whose own clock said %s between the entries around it', (seconds) => {
  const net = createFolder();
  net.accept('n01', 10);
  net.act(seconds, 'end', 'heal');
  net.reorg(['n02'], 10, 3, 2);
  expect(net.tell().map((line) => line.slice(0, 13))).toEqual([
    '12:00:00 n01-',
    '12:00:10 n01 ',
    '12:00:10 heal',
    '12:00:10 n02 ',
  ]);
});

it("keeps a journal's order where its clock was set back", () => {
  const net = createFolder();
  net.accept('n03', 20);
  net.reorg(['n03'], 15, 3, 2);
  net.note(['n03'], 16, { event: 'started' });
  expect(net.read().events.map(({ type }) => type)).toEqual(['start', 'accepted', 'reorg', 'start']);
});

it.each([
  ['nodes/n03/journal.jsonl', 'atMs', 0, 3_600_000],
  ['nodes/n03/journal.jsonl', 'atMs', 1, 8e12],
  ['nodes/n03/journal.jsonl', 'atMs', 1, 30_000],
  ['nodes/n03/journal.jsonl', 'atMs', 5, -1e10],
  ['nodes/n03/journal.jsonl', 'realMs', 5, 1e12],
  ['nodes/n01/journal.jsonl', 'atMs', -1, 8e12],
  ['actions.jsonl', 'atMs', 0, 8e12],
])(
  'notes a damaged stamp in %s (%s of line %i, off by %i), and moves no other event',
  (file, field, index, errorMs) => {
    const net = createSplit();
    const listOthers = () => net.tell().filter((line) => !/started|partition|stalled|resumed/.test(line));
    const before = listOthers();

    const lines = readFileSync(join(net.dir, file), 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    lines.at(index)[field] += errorMs;
    writeFileSync(join(net.dir, file), lines.map((line) => `${JSON.stringify(line)}\n`).join(''));

    expect(net.read().notes).toEqual([expect.stringContaining('has a damaged time stamp')]);
    expect(listOthers()).toEqual(before);
    expect(net.read().events.filter(({ atMs }) => atMs < NOON_MS || atMs > NOON_MS + 81_000)).toEqual([]);
  },
);

it('has one note for the folder of an earlier release, which has no actions', () => {
  const net = createFolder();
  rmSync(join(net.dir, 'actions.jsonl'));
  for (const node of ALL) writeFileSync(net.path(node), `{"event":"started","atMs":${NOON_MS}}\n`);
  expect(net.read().notes).toEqual([expect.stringContaining('n01-n04 is from an earlier release')]);
});

it.each([
  ['the journal of n02 is missing', (path) => rmSync(path)],
  ['the journal of n02 lacks its beginning', (path) => writeFileSync(path, '')],
  ['the journal of n02 is cut off', (path) => appendFileSync(path, '{"event":"ti')],
  [
    'the journal of n02 has damaged lines',
    (path) => appendFileSync(path, '\0\0\n{"event":"started","atMs":1e99}\n'),
  ],
  [
    'the journal of n02 is from an earlier release',
    (path) => writeFileSync(path, `{"event":"started","atMs":${NOON_MS}}\n`),
  ],
  ['actions.jsonl is missing', (path) => rmSync(join(path, '../../../actions.jsonl'))],
  ['actions.jsonl has damaged lines', (path) => appendFileSync(join(path, '../../../actions.jsonl'), '[]\n')],
])('notes that %s, and tells the rest', (note, damage) => {
  const net = createSplit();
  damage(net.path('n02'));

  expect(net.read().notes).toEqual([expect.stringContaining(note)]);
  expect(net.tell()).toContain('12:01:19 n03 7bbed704 was dropped: too late');
});

it('tells a refused block once for each node, and an ignored branch as no loss', () => {
  const net = createFolder();
  const block = { height: 59, hash: hashOf('b', 59), miner: 'p-0002' };
  const invalid = { event: 'invalid', block, rule: 'BLOCK_STATE_ROOT' };
  net.tip(ALL, 1, 'a', 58);
  net.tip(['n03'], 2, 'b', 60);
  for (const seconds of [3, 4]) net.note(MAJORITY, seconds, { ...invalid, source: 'peer' });
  net.start(['n03'], 5, locate('a', 58, 0));
  net.note(['n03'], 5, { ...invalid, source: 'store' });
  net.tip(ALL, 6, 'a', 60);

  const what = 'block 59 (000b000059), mined by n03: it breaks the rule BLOCK_STATE_ROOT';
  const refusals = [
    `12:00:03 n01,n02,n04 refused ${what}`,
    `12:00:05 n03 ignored the stored branch from ${what}`,
  ];
  expect(net.tell().filter((line) => !line.includes(' started'))).toEqual(refusals);
  expect(net.tell({ id: '000b000059' })).toEqual([expect.stringContaining('n03 took block 59'), ...refusals]);
  expect(net.read().events).toContainEqual(expect.objectContaining({ type: 'refusal', rule: invalid.rule }));
});

it('names runs of nodes by their ends', () => {
  expect(formatNames(['n100', 'x01', 'n98', 'n02', 'n99', 'n01'])).toBe('n01,n02,n98-n100,x01');
});

it('tells when nodes became stranded, and when that ended', () => {
  const net = createFolder();
  net.note(['n02', 'n04'], 3, { event: 'stranded', forkHeight: 19, finalHeight: 41 });
  net.note(['n04'], 9, { event: 'stranded', forkHeight: null, finalHeight: 42 });

  expect(net.tell().filter((line) => !line.includes(' started'))).toEqual([
    '12:00:03 n02,n04 stranded: most peers extend a branch that forks after block 19, below final block 41',
    '12:00:09 n04 no longer stranded',
  ]);
});
