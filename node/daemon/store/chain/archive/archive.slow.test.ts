import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { finalityOf } from '../../../../chain/consensus/finality.ts';
import type { HeaderNode } from '../../../../chain/consensus/header-chain.ts';
import { headerMessage } from '../../../../chain/protocol/signing.ts';
import type { Store } from '../../../../platform/storage/interface.ts';
import {
  archiveKeys,
  blockKey,
  headerKey,
  heightOfIdKey,
  milestoneKey,
  parseKey,
  receiptsKey,
  segmentKey,
  snapshotKey,
  tipKey,
} from '../../../../platform/storage/layout.ts';
import { createRetryingStore } from '../../../../platform/storage/retrying-store.ts';
import { createMemoryStore } from '../../../../platform/storage/testing/memory-store.ts';
import { fromHex } from '../../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../../platform/util/errors.ts';
import { until } from '../../../../platform/util/testing/until.ts';
import { createTestPeer, SILENT, startTestNode } from '../../../host/testing/node.ts';
import { claimedWork } from '../../../setup/admission/roster.ts';
import { verifyHeaders } from '../../light/verify.ts';
import { proveAuthors } from '../author-proofs.ts';
import { checkpointOf } from '../checkpoint/bundle.ts';
import { joinFromCheckpoint } from '../checkpoint/join.ts';
import { proveFinality } from '../finality-proofs.ts';
import { TERMS } from '../index/terms.ts';
import type { PeerRequest } from '../peer-requests.ts';
import type { Damage } from '../stored-records.ts';
import {
  inTurn,
  makeLongChain,
  type Opened,
  openFull,
  openLight,
  rules,
  serving,
  stalling,
  syncTo,
} from '../testing/long-chain.ts';
import { verifyChain } from '../verify-chain.ts';
import { createScrub } from './scrub.ts';

const TIP = 2100;
/** (2100 - 1536) rounded down to a multiple of 64. */
const TOP = 512;
const { nodes, blocks, states, peerAt } = makeLongChain(TIP, inTurn);
const finality = finalityOf(rules.genesis);
const fullRecords = new Map<string, Uint8Array>();
const lightRecords = new Map<string, Uint8Array>();
let peer: Opened;

beforeAll(async () => {
  await syncTo(await openFull(createMemoryStore(fullRecords)), TIP, peerAt(TIP));
  peer = await openFull(createMemoryStore(new Map(fullRecords)));
  await syncTo(await openLight(createMemoryStore(lightRecords)), TIP, serving(peer));
});

const header = (height: number) => headerKey(height, nodes[height]!.id);
const block = (height: number) => blockKey(height, nodes[height]!.id);
const receipts = (height: number) => receiptsKey(nodes[height]!.id);

const milestone = (height: number, stateOf = height) =>
  ({ type: 'put', key: milestoneKey(height, nodes[height]!.id), value: states.get(stateOf)! }) as const;
/** Executing a stored block again checks the signature of its header. */
const heightsByMessage = new Map(
  nodes.map(({ signed, height }) => [headerMessage(rules.genesisRoot, signed.header).toHex(), height]),
);

function corrupt(original: Map<string, Uint8Array>, keys: Uint8Array[]) {
  const records = new Map(original);
  for (const key of keys.map((key) => key.toHex())) records.set(key, records.get(key)!.toReversed());
  const differing = () =>
    keys.map((key) => key.toHex()).filter((key) => records.get(key)!.toHex() !== original.get(key)!.toHex());
  return { store: createMemoryStore(records), differing };
}

function standingOf(node: HeaderNode): string {
  const { justified, settled, schedule } = finality.standing(node);
  const keys = [schedule.inForce, schedule.decreed].map(({ miners }) => miners.map(({ key }) => key.toHex()));
  return JSON.stringify([justified, settled, schedule.sinceHeight, keys]);
}

function expectChain({ core: { chain } }: Opened, from = 0): void {
  expect(chain.tip().idHex).toBe(nodes[TIP]!.idHex);
  for (const expected of nodes.filter(({ height }) => height >= from && (height < 40 || height % 21 === 0))) {
    const node = chain.mainChainAt(expected.height)!;
    expect([node.idHex, node.work]).toEqual([expected.idHex, expected.work]);
    expect(standingOf(node)).toBe(standingOf(expected));
    expect(chain.node(expected.idHex) === node).toBe(true);
  }
}

describe('a start', () => {
  it.each([
    ['full', openFull, fullRecords],
    ['light', openLight, lightRecords],
  ])('of a %s node reads no old record, yet finds every header', async (_, open, records) => {
    const store = createMemoryStore(new Map(records));
    let lowest = TIP;
    const seen = (key: Uint8Array) => {
      const parsed = parseKey(key);
      if (parsed !== null && 'height' in parsed) lowest = Math.min(lowest, parsed.height);
      return key;
    };
    const node = await open({
      ...store,
      get: (key) => store.get(seen(key)),
      getSync: (key) => store.getSync(seen(key)),
      async *range(...bounds) {
        for await (const entry of store.range(...bounds)) yield { ...entry, key: seen(entry.key) };
      },
    });
    expect(lowest).toBeGreaterThan(TOP - 64);
    expect(node.core.chain.archivedHeight()).toBe(TOP);
    expectChain(node);
  });

  it('archives a folder that has no archive, although interrupted after every write', async () => {
    const records = new Map([...fullRecords].filter(([key]) => !/^1[89]/.test(key)));
    for (const key of archiveKeys()) records.delete(key.toHex());
    const store = createMemoryStore(records);
    const killed: Store = {
      ...store,
      write: (...batch) => store.write(...batch).then(() => Promise.reject(new Error('killed'))),
    };
    for (let i = 0; i < TOP / 64; i++) await expect(openFull(killed)).rejects.toThrow('killed');
    expectChain(await openFull(killed));
  });

  it.each([
    ['one copy of the extent', archiveKeys().slice(0, 1)],
    ['both copies of the extent', archiveKeys()],
    ['the top segment', [segmentKey(TOP)]],
    ['the top header', [header(TOP)]],
    ['the commit record', [tipKey()]],
    ['the snapshot', [snapshotKey(2048, nodes[2048]!.id)]],
  ])('needs no peer after losing %s', async (_, keys) => {
    const node = await openFull(corrupt(fullRecords, keys).store);
    expect(node.core.chain.archivedHeight()).toBe(TOP);
    expectChain(node);
  });

  it('replaces a lost snapshot from the highest intact milestone, without the blocks below it', async () => {
    const snapshots = [...fullRecords.keys()]
      .map((key) => fromHex(key)!)
      .filter((key) => parseKey(key)?.family === 'snapshot');
    const { store } = corrupt(fullRecords, [...snapshots, block(100)]);
    await store.write([milestone(384), milestone(448, 64)], { sync: true });
    expectChain(await openFull(store));
  });

  it.each([TOP, TOP + 1, 1900])('syncs again from a gap at block %i', async (height) => {
    for (const node of [
      await openFull(corrupt(fullRecords, [header(height), block(height)]).store),
      await openLight(corrupt(lightRecords, [header(height)]).store),
    ]) {
      expect(node.core.chain.tip().height).toBeLessThan(height);
      await syncTo(node, TIP, serving(peer));
      expectChain(node);
    }
  });
});

it('serves a peer from block 0, which prunes and restarts', async () => {
  const node = await openFull(createMemoryStore(), 1700);
  await syncTo(node, TIP, serving(peer));
  await node.archive.prune();
  const again = await openFull(node.store.raw, 1700);
  expectChain(again, 65);
  expect(() => again.core.chain.mainChainAt(64)).toThrow('headers begin at 65');
  expect([header(64), heightOfIdKey(nodes[64]!.id)].map(node.store.raw.getSync)).toEqual([null, null]);
});

it('waits for space if the disk fills up while a segment is archived', async () => {
  const disk = createMemoryStore();
  const failures = [new WattmeshError({ code: 'STORE_NO_SPACE', message: 'full', remedy: 'free space' })];
  const store: Store = {
    ...disk,
    close: async () => {},
    async write(ops, options) {
      if (failures.length > 0 && ops[0]!.key.toHex() === segmentKey(64).toHex()) throw failures.pop();
      await disk.write(ops, options);
    },
  };
  const parts = { reopen: async () => store, hasSpace: async () => true, retryMs: 1 };
  const node = await openFull(createRetryingStore(store, parts));
  await syncTo(node, TIP, peerAt(TIP));
  expect(failures).toEqual([]);
  expect(node.core.chain.archivedHeight()).toBe(TOP);
});

it('gives a restarted light node its state although no block follows', async () => {
  const node = await openLight(createMemoryStore(new Map(lightRecords)));
  expect(claimedWork(node.core.chain)).toBeLessThan(claimedWork(peer.core.chain));
  const answers = [serving(peer)];
  const followsOnce = async (protocol, bytes) =>
    (protocol === 'follow' ? answers.pop() : serving(peer))?.(protocol, bytes) ?? null;
  await syncTo(node, TIP + 1, followsOnce);
  const marketOf = ({ core: { chain } }: Opened) => chain.execution(chain.tip()).state.market();
  expect(marketOf(node)).toEqual(marketOf(peer));
  expect(claimedWork(node.core.chain)).toBe(nodes[TIP]!.work);
});

it('proves the key of an added miner for an archived block', () => {
  const proof = proveAuthors(rules.genesis, [peer.core.chain.mainChainAt(120)!]);
  expect(proof.minerChanges).toHaveLength(1);
  expect(proof).toEqual(proveAuthors(rules.genesis, [nodes[120]!]));
});

it('proves the finality of an archived block across the miner change', () => {
  const { chain } = peer.core;
  const proof = proveFinality(rules.genesis, chain.mainChainAt(120)!, chain.tip());
  expect(proof).toHaveProperty('headers');
  expect(proof).toEqual(proveFinality(rules.genesis, nodes[120]!, nodes[TIP]!));
});

describe('a fork during a stall', () => {
  const near = makeLongChain(1950, (height) => (height > 1200 ? 0 : stalling(height)));
  const records = new Map<string, Uint8Array>();
  let stalled: Opened;

  it('is followed in memory within the window', async () => {
    stalled = await openFull(createMemoryStore(records));
    await syncTo(stalled, 1900, makeLongChain(1900, stalling).peerAt(1900));
    await syncTo(stalled, 1950, near.peerAt(1950));
    expect(stalled.core.chain.tip().idHex).toBe(near.nodes[1950]!.idHex);
    expect(stalled.core.chain.archivedHeight()).toBeGreaterThan(200);
  });

  it.each([
    ['full', openFull],
    ['light', openLight],
  ] as const)('is followed below the archive by a %s node, after one restart', async (kind, open) => {
    const store = createMemoryStore(new Map(kind === 'full' ? records : []));
    if (kind === 'light') await syncTo(await open(store), 1950, serving(stalled));
    const before = await open(store);
    expect(before.core.chain.archivedHeight()).toBeGreaterThan(200);
    expect(await syncTo(before, TIP, serving(peer))).toBe(0);
    const after = await open(store);
    expect(after.damage).toEqual([]);
    await syncTo(after, TIP, serving(peer));
    const { chain } = (await open(store)).core;
    expect(nodes.filter(({ height, idHex }) => chain.mainChainAt(height)?.idHex !== idHex)).toEqual([]);
    expect(chain.final().height).toBe(peer.core.chain.final().height);
  });

  it('leaves the old branch intact if the node stops between truncating the archive and the commit', async () => {
    const store = createMemoryStore(new Map(records));
    await (await openFull(store)).archive.truncate(199);
    const { core, damage } = await openFull(store);
    expect(damage).toEqual([]);
    expect(core.chain.tip().idHex).toBe(near.nodes[1950]!.idHex);
    expect(core.chain.mainChainAt(250)!.idHex).toBe(near.nodes[250]!.idHex);
  });
});

describe('the scrub', () => {
  async function scrub(node: Opened, peers: PeerRequest[]) {
    const bodies: Damage[] = [];
    const onBodyDamage = (found: Damage[]) => void bodies.push(...found);
    const run = createScrub({
      ...node,
      chain: node.core.chain,
      log: SILENT,
      peers: () => peers,
      onBodyDamage,
    });
    await run.pass(async () => {});
    return { repaired: run.damage().map(({ repaired }) => repaired), bodies };
  }

  it('finds no damage in an intact store', async () => {
    expect(await scrub(peer, [])).toEqual({ repaired: [], bodies: [] });
  });

  it('restores segments, headers, index entries and receipts of a running node without peers', async () => {
    const keys = [
      segmentKey(64),
      segmentKey(128),
      header(200),
      heightOfIdKey(nodes[300]!.id),
      receipts(10),
      receipts(1000),
    ];
    const { store, differing } = corrupt(fullRecords, keys);
    const { repair, stop } = startTestNode(await openFull(store));
    await until('the repair', () => repair.hasReadAll() && repair.damage().every(({ repaired }) => repaired));
    await stop();
    expect(repair.damage()).toHaveLength(keys.length);
    expect(differing()).toEqual([]);
  });

  it.each([
    ['a block without executing any', [block(300)], []],
    ['receipts by executing no later block', [block(2), receipts(3), receipts(4)], [1, 2, 3, 4]],
    ['receipts from the nearest milestones', [receipts(2), receipts(450)], [1, 2, 449, 450]],
  ])('repairs %s', async (_, keys, expected) => {
    const { store, differing } = corrupt(fullRecords, keys);
    await store.write([milestone(448)], { sync: true });
    const node = await openFull(store);
    const executed = new Set<number>();
    const checkSignature = vi.spyOn(rules.verifier, 'verify');
    onTestFinished(() => checkSignature.mockRestore());
    checkSignature.mockImplementation((_key, message) => {
      const height = heightsByMessage.get(message.toHex());
      if (height !== undefined) executed.add(height);
      return true;
    });
    const answer = createTestPeer({ tip: () => nodes[TIP]!, block: (idHex) => blocks.get(idHex) });
    const { repair, stop } = startTestNode(node, { peer: answer });
    await until('the repair', () => repair.hasReadAll() && repair.damage().every(({ repaired }) => repaired));
    await stop();
    expect(differing()).toEqual([]);
    expect([...executed].sort((a, b) => a - b)).toEqual(expected);
  });

  it("keeps a corrupt block's repair pending until a peer supplies it", async () => {
    const { core, store } = await openFull(corrupt(fullRecords, [block(300)]).store);
    const damage = [{ what: 'block', height: 300, hash: nodes[300]!.idHex, reason: 'corrupt' }] as const;
    const { repair, stop } = startTestNode({ core, store, damage, unreadTo: 0 });
    await until('a request or a verdict', () => core.repairsLeft() > 0 || repair.damage()[0]!.repaired);
    await stop();
    expect(repair.damage()).toMatchObject([{ height: 300, repaired: false }]);
  });

  it('fetches a header that is lost with its block and segment', async () => {
    const { store, differing } = corrupt(fullRecords, [segmentKey(128), header(100), block(100)]);
    const node = await openFull(store);
    const { firstFailure } = await verifyChain(node.core.chain, node.store, { to: TIP, shouldRepair: false });
    expect(firstFailure).toMatchObject({ height: 65, rule: 'HEADER_RECORD' });
    expect((await scrub(node, [])).repaired).toEqual([false]);
    const found = await scrub(node, [async () => Uint8Array.of(1), serving(peer)]);
    expect(found).toMatchObject({ repaired: [true], bodies: [{ what: 'block', height: 100 }] });
    expect(differing()).toEqual([block(100).toHex()]);
  });

  it('indexes the receipts that a light node fetches again', async () => {
    const node = await openLight(corrupt(lightRecords, [receipts(1), receipts(TIP)]).store);
    node.store.index.enable();
    await syncTo(node, TIP, serving(peer));
    await scrub(node, [serving(peer)]);
    expect(await node.store.index.heights(TERMS.actions, 1, 1)).toEqual([1]);
  });

  it("fetches a light node's headers and receipts", async () => {
    const { store, differing } = corrupt(lightRecords, [header(100), receipts(300), receipts(TIP)]);
    const node = await openLight(store);
    await syncTo(node, TIP, serving(peer));
    expect((await scrub(node, [serving(peer)])).repaired).toEqual([true, true]);
    expect(differing()).toEqual([]);
  });
});

describe('a checkpoint start', () => {
  async function join(store: Store, checkpoint: string, { isLight = false, ask = serving(peer) } = {}) {
    const { chain } = (await (isLight ? openLight : openFull)(store)).core;
    expect(chain.tip().height).toBe(0);
    return joinFromCheckpoint({ store, chain, isLight }, checkpoint, ask);
  }

  it.each([
    [64, false],
    [1024, false],
    [2048, false],
    [64, true],
    [1984, true],
  ])(
    'at block %i (light: %s) reaches the tip, work, finality and miners of a full sync',
    async (height, isLight) => {
      const store = createMemoryStore();
      const open = isLight ? openLight : openFull;
      expect(await join(store, checkpointOf(peer.core.chain, height).checkpoint, { isLight })).toBeNull();
      await syncTo(await open(store), TIP, serving(peer));
      const node = await open(store);
      const { chain } = node.core;
      expectChain(node, height - 831);
      expect(node.damage).toEqual([]);
      expect(store.getSync(header(1)) === null).toBe(height > 832);
      expect(checkpointOf(chain)).toEqual(checkpointOf(peer.core.chain));
      const verified = isLight
        ? verifyHeaders(node, { to: TIP, account: 1 })
        : verifyChain(chain, node.store, { to: TIP, shouldRepair: false });
      expect(await verified).toMatchObject({ ok: true, checked: TIP });
    },
  );

  it.each([
    ['checkpoint', 'does not match'],
    ['headers', 'invalid header'],
    ['snapshot', 'did not send the state'],
  ])('refuses an altered %s answer, and succeeds after a restart', async (altered, reason) => {
    const store = createMemoryStore();
    const { checkpoint } = checkpointOf(peer.core.chain, 1920);
    const ask: PeerRequest = async (protocol, request) => {
      const bytes = (await serving(peer)(protocol, request))!;
      return protocol === altered ? bytes.with(20, bytes[20]! ^ 1) : bytes;
    };
    expect(await join(store, checkpoint, { ask })).toMatch(reason);
    expect(await join(store, checkpoint)).toBeNull();
  });

  it('is not offered before block 64', () => {
    expect(() => checkpointOf(peer.core.chain, 63)).toThrow('the first checkpoint is block 64');
  });
});
