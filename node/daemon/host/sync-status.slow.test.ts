/** The sync status and the sizes of requests, on slow links and among pruning, lying and silent peers. */
import { describe, expect, it } from 'vitest';
import { encode } from '../../chain/protocol/codec.ts';
import { Status } from '../../chain/protocol/wire.ts';
import { createMemoryStore } from '../../platform/storage/testing/memory-store.ts';
import { inTurn, makeLongChain, openFull, openLight, syncTo } from '../store/chain/testing/long-chain.ts';
import { createLine, servingLine } from './testing/line.ts';

const HEIGHT = 600;
const MINUTE_MS = 60_000;
const made = makeLongChain(HEIGHT, inTurn);

async function openPeer(height, keepBlocks = null) {
  const full = await openFull(createMemoryStore(), keepBlocks);
  await syncTo(full, height, made.peerAt(height));
  return full;
}

const [archiveNode, prunedNode] = [await openPeer(HEIGHT), await openPeer(HEIGHT, 64)];
const [archive, pruned, lagging] = [archiveNode, prunedNode, await openPeer(15)].map(servingLine);
const silent = async () => null;

/** Serves what `honest` does, with a false status. */
const lying = (honest, claim) => async (protocol, bytes) => {
  const answer = await honest(protocol, bytes);
  if (protocol !== 'status') return answer;

  const status = {
    ...Status.deserialize(answer.bytes),
    tipId: new Uint8Array(32),
    work: 2n ** 200n,
    ...claim,
  };
  return { ...answer, bytes: encode(Status, status) };
};

const sumBytes = ({ requests }) => requests.reduce((sum, { answerBytes }) => sum + answerBytes, 0);

async function start(open, peers, options = {}) {
  const node = await open(createMemoryStore());
  const line = createLine(node, { startMs: made.nodes[HEIGHT].timestampMs, ...options });
  for (const [i, peer] of peers.entries()) line.connect(`p${i}`, peer);

  const status = () => node.core.sync.status();
  const height = () => node.core.chain.tip().height;
  return {
    node,
    line,
    status,
    height,
    reach: (goal, ms = 10 * MINUTE_MS) => line.run(ms, () => height() === goal),
  };
}

describe.each([
  ['full', openFull],
  ['light', openLight],
])('a %s node', (_kind, open) => {
  it.each([1, 3, 8])(
    'uses a line of 56 kbit/s well with %i peers, and is catching up until the end',
    async (count) => {
      const fast = await start(open, [archive]);
      await fast.reach(HEIGHT);

      const { line, status, height } = await start(open, Array(count).fill(archive), { kbitPerSecond: 56 });
      const states = new Set();
      await line.run(10 * MINUTE_MS, () => height() >= HEIGHT - 2 || !states.add(status().state));

      expect([...states]).toEqual(['catching-up']);
      expect(status()).toMatchObject({ state: 'in-sync', targetHeight: HEIGHT });
      expect((8 * sumBytes(fast.line)) / line.nowMs()).toBeGreaterThan(0.75 * 56);
    },
  );

  it.each([
    ['alone', [pruned]],
    ['beside a peer that is stuck too', [pruned, lagging]],
  ])('is stuck behind a pruning peer %s, until one with all blocks connects', async (_name, peers) => {
    const { node, line, status, reach } = await start(open, peers);
    await line.run(5000);
    expect(['p0', 'p1'].map(node.core.sync.hasPruned)).toEqual([true, false]);

    const gap = {
      neededHeight: peers.length === 1 ? 1 : 16,
      offeredHeight: prunedNode.core.chain.baseHeight() + 1,
    };
    expect(status()).toEqual({ state: 'stuck', cause: 'pruned', isBehind: true, targetHeight: HEIGHT, gap });
    expect(await line.run(3 * MINUTE_MS, () => status().cause !== 'pruned')).toBe(false);

    line.connect('archive', archive);
    expect(await line.run(1, () => status().state === 'catching-up')).toBe(true);
    expect(await reach(HEIGHT)).toBe(true);
    expect(status().state).toBe('in-sync');
    expect(node.core.sync.hasPruned('p0')).toBe(false);
  });

  it('is told of pruning by a peer that has deleted the headers too, if the time allows for its chain', async () => {
    const headless = lying(
      async (protocol, bytes) =>
        protocol === 'status' ? archive(protocol, bytes) : { bytes: null, waitMs: 0 },
      {
        tipHeight: 100_000,
        baseHeight: 90_000,
      },
    );
    const spanMs = 100_000 * (made.nodes[2].timestampMs - made.nodes[1].timestampMs);

    for (const [ageMs, cause] of [
      [spanMs, 'pruned'],
      [spanMs / 10, null],
    ]) {
      const { line, status } = await start(open, [headless], { startMs: made.nodes[0].timestampMs + ageMs });
      await line.run(MINUTE_MS);
      expect(status().cause).toBe(cause);
    }
  });

  it('is told of pruning beside a peer that claims the missing blocks on a weaker chain', async () => {
    const weaker = lying(lagging, { tipHeight: HEIGHT, work: 1n });
    const { line, status, reach } = await start(open, [lagging]);
    await reach(15);

    line.connect('weaker', weaker);
    line.connect('pruned', pruned);
    expect(await line.run(2 * MINUTE_MS, () => status().cause === 'pruned')).toBe(true);
  });

  const LIES = [
    ['a longer chain', lying(archive, { tipHeight: 1_000_000 })],
    ['a longer, pruned chain', lying(archive, { tipHeight: 1_000_000, baseHeight: 900_000 })],
    [
      'a longer chain, and then says nothing',
      lying(async (protocol, bytes) => (protocol === 'status' ? archive(protocol, bytes) : null), {
        tipHeight: 700,
      }),
    ],
  ];

  it.each(LIES)('never leaves sync for one peer that claims %s', async (_name, liar) => {
    const { line, status, reach } = await start(open, [archive]);
    await reach(HEIGHT);

    line.connect('liar', liar);
    expect(await line.run(5 * MINUTE_MS, () => status().state !== 'in-sync')).toBe(false);
    expect(status().targetHeight).toBe(HEIGHT);
  });

  it('believes its only peer until it fails to prove its claim, and not again', async () => {
    const { line, status, reach } = await start(open, [LIES[0][1]]);
    await reach(HEIGHT);
    await line.run(30_000);

    expect(await line.run(5 * MINUTE_MS, () => status().state !== 'in-sync')).toBe(false);
  });

  it.each([1, 3])(
    'blames its slow clock for as long as the blocks of %i peers wait for it',
    async (count) => {
      const startMs = made.nodes[15].timestampMs;
      const { line, status, reach } = await start(open, Array(count).fill(archive), { startMs });
      await line.run(10_000);

      expect(status()).toMatchObject({
        state: 'stuck',
        cause: 'clock',
        isBehind: true,
        targetHeight: HEIGHT,
      });
      expect(await line.run(35_000, () => status().cause !== 'clock')).toBe(false);

      line.clock.skewMs = made.nodes[HEIGHT].timestampMs - startMs;
      expect(await reach(HEIGHT)).toBe(true);
      expect(status().state).toBe('in-sync');
    },
  );

  it('blames its slow clock beside a pruning peer too', async () => {
    const startMs = made.nodes[0].timestampMs - 10 * MINUTE_MS;
    const { line, status } = await start(open, [pruned], { startMs });
    await line.run(5000);

    expect(await line.run(MINUTE_MS, () => status().cause !== 'clock')).toBe(false);
  });

  it('stays in sync beside one peer whose valid blocks are dated ahead', async () => {
    const { line, status, reach } = await start(open, [lagging]);
    await reach(15);

    line.clock.skewMs = made.nodes[15].timestampMs - made.nodes[HEIGHT].timestampMs - 10 * MINUTE_MS;
    line.connect('ahead', archive);
    expect(await line.run(MINUTE_MS, () => status().state !== 'in-sync')).toBe(false);
  });

  it('is in sync on an idle chain while one peer answers, and not while none does', async () => {
    const peers = [lagging, lagging];
    const ask = (i) => (protocol, bytes) => peers[i](protocol, bytes);
    const { line, status, reach } = await start(open, [ask(0), ask(1)]);
    await reach(15);

    peers[0] = silent;
    expect(await line.run(5 * MINUTE_MS, () => status().state !== 'in-sync')).toBe(false);

    peers[1] = silent;
    await line.run(MINUTE_MS);
    expect(await line.run(5 * MINUTE_MS, () => status().cause !== 'silent-peers')).toBe(false);

    peers[0] = lagging;
    expect(await line.run(15_000, () => status().state === 'in-sync')).toBe(true);
  });

  it('stays in sync when one request of each kind times out, as after a pause of its process', async () => {
    const failing = new Set();
    const peer = async (protocol, bytes) => (failing.delete(protocol) ? null : lagging(protocol, bytes));
    const { line, status, reach } = await start(open, [peer]);
    await reach(15);

    failing.add('status').add('follow');
    expect(await line.run(2 * MINUTE_MS, () => status().state !== 'in-sync')).toBe(false);
    expect(failing.has('status')).toBe(false);
  });

  it('is never in sync with a peer that has not answered once', async () => {
    const { line, status } = await start(open, [silent]);

    expect(await line.run(MINUTE_MS, () => status().state === 'in-sync')).toBe(false);
    expect(status().cause).toBe('silent-peers');
  });

  it('follows the silence of its links, also while its clock stands', async () => {
    const { line, status, reach } = await start(open, [lagging, lagging]);
    await reach(15);
    await line.run(1000);

    for (const [peer, isSilent, expected] of [
      ['p0', true, { state: 'in-sync' }],
      ['p1', true, { state: 'stuck', cause: 'silent-peers', isBehind: false }],
      ['p0', false, { state: 'in-sync' }],
    ]) {
      await line.step({ type: 'peerSilence', peer, isSilent });
      expect(status()).toMatchObject(expected);
    }
  });

  it('is stuck while blocks do not arrive, and recovers', async () => {
    let answers = 0;
    let isBroken = true;
    const failing = async (protocol, bytes) =>
      isBroken && ['blocks', 'follow'].includes(protocol) && ++answers > 1 ? null : archive(protocol, bytes);
    const { line, status, reach } = await start(open, [failing]);

    await line.run(20_000);
    expect(status().state).toBe('catching-up');
    await line.run(MINUTE_MS);
    expect(await line.run(5 * MINUTE_MS, () => status().cause !== 'no-progress')).toBe(false);

    isBroken = false;
    expect(await reach(HEIGHT)).toBe(true);
  });

  it('is not held by a peer that sends just above the floor', async () => {
    const trickling = async (protocol, bytes) => ({
      ...(await archive(protocol, bytes)),
      waitMs: protocol === 'status' ? 0 : 15 * MINUTE_MS,
    });
    const { reach } = await start(open, [trickling, archive]);

    expect(await reach(HEIGHT, 90_000)).toBe(true);
  });
});

it('asks for no more than a slow link carries in a few seconds', async () => {
  const { line, reach } = await start(openFull, [archive, archive], { kbitPerSecond: 56 });
  await reach(HEIGHT);

  expect(Math.max(...line.requests.map(({ answerBytes }) => answerBytes))).toBeLessThan(5 * 7000);
});

it('keeps waiting for a snapshot while the headers take more than a minute', async () => {
  const open = (store) => openFull(store, null, { fromSnapshot: true });
  const { node, reach } = await start(open, [archive], { kbitPerSecond: 16 });

  expect(await reach(HEIGHT)).toBe(true);
  expect(node.core.chain.baseHeight()).toBe(576);
});

it('is not stuck after one failed request while the headers before a snapshot arrive', async () => {
  let requests = 0;
  const failsOnce = async (protocol, bytes) =>
    protocol === 'headers' && ++requests === 2 ? null : archive(protocol, bytes);
  const open = (store) => openFull(store, null, { fromSnapshot: true });
  const { line, status, height } = await start(open, [failsOnce], { kbitPerSecond: 16 });

  await line.run(10 * MINUTE_MS, () => status().state === 'stuck' || height() === HEIGHT);
  expect([status().state, height()]).toEqual(['in-sync', HEIGHT]);
});

describe("a light node's peers", () => {
  const listFollowed = ({ requests }, fromMs) =>
    requests.filter(({ atMs, protocol }) => atMs >= fromMs && protocol === 'follow').map(({ peer }) => peer);

  it('avoids a silent one after its first timeout, and returns to it once it answers', async () => {
    let second = archive;
    const { line, reach } = await start(openLight, [archive, (...request) => second(...request), archive]);
    await reach(HEIGHT);

    // The status requests of the catching up end first, since they would find the silent peer sooner.
    await line.run(MINUTE_MS);
    const silentMs = line.nowMs() + 1;
    second = silent;
    await line.run(10 * MINUTE_MS);
    expect(listFollowed(line, silentMs).filter((peer) => peer === 'p1')).toHaveLength(1);

    const healedMs = line.nowMs();
    second = archive;
    await line.run(MINUTE_MS);
    expect(listFollowed(line, healedMs)).toContain('p1');
  });

  it.each([31, 38, 45, 52, 300])(
    'are asked again within 10 s of the end of a black hole of %i s',
    async (seconds) => {
      let peer = lagging;
      const { line, reach } = await start(
        openLight,
        Array(3).fill((...request) => peer(...request)),
      );
      await reach(15);

      peer = silent;
      await line.run(seconds * 1000);
      peer = archive;
      expect(await reach(HEIGHT, 10_000)).toBe(true);
    },
  );
});
