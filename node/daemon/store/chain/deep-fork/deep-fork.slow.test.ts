/** Forks below the reorganisation depth, which is shortened here. Eleven miners; finality stalls after block 200. */
import { describe, expect, it, vi } from 'vitest';
import { executeBody } from '../../../../chain/consensus/apply-block.ts';
import { NO_CONFLICTS } from '../../../../chain/consensus/conflicts.ts';
import type { ExecuteBlock } from '../../../../chain/core/execution.ts';
import { accountSigner } from '../../../../chain/market/testing/helpers.ts';
import { violation } from '../../../../chain/market/violation.ts';
import { decode, encode } from '../../../../chain/protocol/codec.ts';
import { BlocksAnswer, Status } from '../../../../chain/protocol/wire.ts';
import { decodeCommit, encodeCommit } from '../../../../platform/storage/commit.ts';
import type { Store } from '../../../../platform/storage/interface.ts';
import { snapshotKey, tipKey } from '../../../../platform/storage/layout.ts';
import { createMemoryStore } from '../../../../platform/storage/testing/memory-store.ts';
import type { PeerRequest } from '../peer-requests.ts';
import { inTurn, makeLongChain, openFull, openLight, serving, syncTo } from '../testing/long-chain.ts';
import { readAbandoned } from './records.ts';

const limits = { reorgDepth: 32 };
const ALL = Number.POSITIVE_INFINITY;

/** After `fork`, only these authors mine. All blocks have equal work. */
const branchOf = (length: number, authors: number[], fork = 200) =>
  makeLongChain(length, (height) => (height <= fork ? inTurn(height) : authors[height % authors.length]!));

// Block 200 is by miner 2, block 199 by miner 1, and so on. The eighth newest author decides what is justified.
const justifies195 = branchOf(260, [3, 4, 5]);
const justifies192 = branchOf(330, [0, 1, 2]);
const without195 = branchOf(400, [6, 7], 193);
const finalising = branchOf(250, [10, 9, 8, 7, 6, 5, 4, 3]);

type Branch = typeof justifies195;
const open = (store: Store, keepBlocks: number | null = null) => openFull(store, keepBlocks, { limits });
const tipOf = ({ nodes }: Branch) => nodes.at(-1)!.idHex;

async function storeOn({ nodes, peerAt }: Branch, keepBlocks: number | null = null): Promise<Store> {
  const store = createMemoryStore();
  await syncTo(await open(store, keepBlocks), ALL, peerAt(nodes.length - 1));
  return store;
}

const peerOn = async (branch: Branch): Promise<PeerRequest> => serving(await open(await storeOn(branch)));

/** Connects to the peer across several restarts, and returns the chain after one more start. */
async function meet(store: Store, peer: PeerRequest, keepBlocks: number | null = null) {
  for (let start = 0; start < 3; start++) await syncTo(await open(store, keepBlocks), ALL, peer);
  const { core, damage } = await open(store, keepBlocks);
  expect(damage).toEqual([]);
  return core.chain;
}

/** Syncs until the peer is penalised for a broken rule, and returns the core's notices of invalid blocks. */
async function listRefused(node: Awaited<ReturnType<typeof open>>, peer: PeerRequest) {
  const step = vi.spyOn(node.core, 'step');
  await expect(syncTo(node, ALL, peer)).rejects.toThrow(/^(ADMIN|TX|BLOCK)_/);

  const effects = step.mock.results.flatMap(({ value }) => value);
  return effects.flatMap(({ notice }) => (notice?.type === 'invalid' ? notice : []));
}

describe('a full node', () => {
  it('switches to a branch with more work, and records the one it left', async () => {
    const store = await storeOn(justifies195);
    const final = (await open(store)).core.chain.final();
    const chain = await meet(store, await peerOn(justifies192));
    expect(chain.tip().idHex).toBe(tipOf(justifies192));
    expect(chain.final().idHex).toBe(final.idHex);
    const [record, ...others] = await readAbandoned(store);
    expect([record!.branch, others]).toMatchObject([{ forkHeight: 200, tipHeight: 260 }, []]);
  });

  it('switches to a branch with less work that justifies more, and does not return', async () => {
    const store = await storeOn(justifies192);
    expect((await meet(store, await peerOn(finalising))).final().height).toBeGreaterThan(220);
    expect((await meet(store, await peerOn(justifies192))).tip().idHex).toBe(tipOf(finalising));
  });

  it('selects a restart snapshot on the new branch even if it is close to the tip', async () => {
    const stalled = await storeOn(branchOf(1100, [0, 1, 2]));
    const peer = branchOf(1200, [0, 1]).peerAt(1200);
    for (let start = 0; start < 2; start++) await syncTo(await openFull(stalled), ALL, peer);
    const { tipHeight, snapshotHeight } = decodeCommit(await stalled.get(tipKey()));
    expect([tipHeight, snapshotHeight]).toEqual([1200, 1088]);
  });

  it('prunes no block above the final one, and so can switch', async () => {
    const long = branchOf(1100, [0, 1, 2]);
    const store = await storeOn(long, 64);
    expect((await open(store, 64)).core.chain.baseHeight()).toBe(128);
    expect((await meet(store, await peerOn(finalising), 64)).tip().idHex).toBe(tipOf(finalising));
  });

  it('enters safe mode if an older release has pruned past the fork', async () => {
    const store = await storeOn(justifies192);
    const [base, tip] = [justifies192.nodes[256]!, justifies192.nodes[330]!];
    const commit = { sequence: 99n, tipId: tip.id, tipHeight: 330, finalHeight: 180 };
    await store.write(
      [
        {
          type: 'put',
          key: tipKey(),
          value: encodeCommit({ ...commit, snapshotHeight: 256, baseHeight: 256 }),
        },
        { type: 'put', key: snapshotKey(256, base.id), value: justifies192.states.get(256)! },
      ],
      { sync: true },
    );
    const node = await open(store);
    await syncTo(node, ALL, await peerOn(finalising));
    expect(node.core.chain.safeMode()).toBe('a better branch forks at 200, below the oldest stored block');
  });

  it('requests no block of a branch whose peer claims more work than it has', async () => {
    const [store, honest] = [await storeOn(justifies192), await peerOn(branchOf(260, [0, 1]))];
    const asked: string[] = [];
    const chain = await meet(store, async (protocol, bytes) => {
      asked.push(protocol);
      const answer = await honest(protocol, bytes);
      return protocol === 'status'
        ? encode(Status, { ...decode(Status, answer!)!, work: 2n ** 200n })
        : answer;
    });
    expect(chain.tip().idHex).toBe(tipOf(justifies192));
    expect(new Set(asked)).toEqual(new Set(['status', 'headers']));
  });

  it('stays on its branch and bans the peer if a block of the better one is invalid', async () => {
    const [store, honest] = [await storeOn(justifies195), await peerOn(justifies192)];
    const transactions = justifies192.blocks.get(justifies192.nodes[1]!.idHex)!.transactions;
    const lying: PeerRequest = async (protocol, bytes) => {
      const answer = await honest(protocol, bytes);
      if (protocol !== 'blocks') return answer;
      const blocks = decode(BlocksAnswer, answer!)!.map((block) =>
        block.signedHeader.header.body.height === 258 ? { ...block, transactions } : block,
      );
      return encode(BlocksAnswer, blocks);
    };
    // The header's miner is not to blame for another body.
    expect(await listRefused(await open(store), lying)).toEqual([]);
    const { core, damage } = await open(store);
    expect([core.chain.tip().idHex, damage]).toEqual([tipOf(justifies195), []]);
  });

  it('announces the block of a deep fork that breaks a rule of its build', async () => {
    const disputed = justifies192.nodes[258]!;
    const broken = violation('BLOCK_STATE_ROOT', 'differs');
    const execute: ExecuteBlock = (rules, input, block) =>
      block.id.toHex() === disputed.idHex ? broken : executeBody(rules, input, block);
    const node = await openFull(await storeOn(justifies195), null, { limits, execute });

    expect(await listRefused(node, await peerOn(justifies192))).toMatchObject([
      { node: { idHex: disputed.idHex }, block: justifies192.blocks.get(disputed.idHex), violation: broken },
    ]);
  });
});

describe('a block that only an abandoned branch justifies', () => {
  it('is abandoned by a node that never saw that branch', async () => {
    const chain = await meet(await storeOn(justifies192), await peerOn(without195));
    expect(chain.tip().idHex).toBe(tipOf(without195));
  });

  it.each([
    ['has left that branch', justifies195, justifies192],
    ['has only heard of that branch', justifies192, justifies195],
  ])('is kept across restarts by a node that %s, and adopted by its peers', async (_, first, second) => {
    const store = await storeOn(first);
    await meet(store, await peerOn(second));
    const chain = await meet(store, await peerOn(without195));
    expect(chain.tip().idHex).toBe(tipOf(justifies192));
    expect([chain.tip(), chain.witness()].map(chain.justifiedHeight)).toEqual([192, 195]);
    const other = await meet(await storeOn(without195), serving(await open(store)));
    expect(other.tip().idHex).toBe(tipOf(justifies192));
    expect(other.justifiedHeight(other.witness())).toBe(195);
  });
});

it('ignores a stored witness below the final block without reading headers that may be pruned', async () => {
  const { chain } = (await open(await storeOn(finalising))).core;
  const { header, signature } = justifies195.nodes[201]!.signed;
  const unreadable = Object.defineProperty({ ...header.body }, 'parent', { get: () => expect.unreachable() });
  chain.pinWitness([{ header: { ...header, body: unreadable }, signature }]);
  expect(chain.witness()).toBe(chain.tip());
});

it('makes a miner vote against the heights of its dead branch, up to the settled block', async () => {
  const signer = accountSigner(0);
  const mining = { limits, miner: { member: 0, signer }, mining: true };
  const store = await storeOn(justifies192);
  const now = { wallMs: justifies192.nodes[330]!.timestampMs + 60_000, monoMs: 0 };
  const jobOf = (core: Awaited<ReturnType<typeof open>>['core']) =>
    core.step({ type: 'wake' }, now).find((effect) => effect.type === 'mine')!;
  const before = await openFull(store, null, mining);
  const { jobId, body } = jobOf(before.core);
  expect(body.conflicts).toEqual(NO_CONFLICTS);
  const mined = before.core.step(
    { type: 'mined', jobId, timestampMs: now.wallMs, nonce: new Uint8Array(32) },
    now,
  );
  await before.store.persist(mined.find((effect) => effect.type === 'persist')!.batch);
  await meet(store, await peerOn(finalising));
  const { conflicts, height } = jobOf((await openFull(store, null, mining)).core).body;
  expect(height).toBe(251);
  // Eight miners take turns, so block 250 justifies 242 and settles 234. Bits 0 to 49 stand for heights 250 down to 201.
  expect([...conflicts.subarray(0, 6), conflicts[6]! & 3]).toEqual([0, 0, 255, 255, 255, 255, 3]);
});

it('rewinds a light node to the fork only for a better branch', async () => {
  const store = createMemoryStore();
  await syncTo(await openLight(store, limits), 260, await peerOn(justifies195));
  const peer = await peerOn(without195);
  let follows = 0;
  await syncTo(await openLight(store, limits), ALL, async (protocol, bytes) =>
    protocol === 'follow' && follows++ > 0 ? null : peer(protocol, bytes),
  );
  expect((await openLight(store, limits)).core.chain.tip().idHex).toBe(tipOf(justifies195));
  const better = await peerOn(justifies192);
  await syncTo(await openLight(store, limits), 330, better);
  const rewound = await openLight(store, limits);
  expect(rewound.core.chain.tip().height).toBe(200);
  const [stuck, once] = [await peerOn(justifies195), [true]];
  await syncTo(rewound, 330, async (...request) => (once.pop() ? stuck(...request) : null));
  expect(rewound.core.chain.tip().height).toBe(200);
  await syncTo(rewound, 330, better);
  expect(rewound.core.chain.tip().idHex).toBe(tipOf(justifies192));
});
