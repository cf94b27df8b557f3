/** Counts that keep a large network cheap: copies of a gossip message, connections and pings. */
import { RPC } from '@chainsafe/libp2p-gossipsub/message';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { until } from '../util/testing/until.ts';
import { hashMessage } from './gossip/gossip.ts';
import { bytesOf, createTestCluster, type TestNode, type TestOptions } from './testing/nodes.ts';
import { flushWrites } from './transport/muxer.ts';

const cluster = createTestCluster();
afterEach(async () => {
  await cluster.stopAll();
  vi.restoreAllMocks();
});

const TOPIC_ID = '/wattmesh/test/tx/2';
/** Its dial loop stops at one peer. */
const PASSIVE: TestOptions = { topics: ['tx'], batchedTopics: ['tx'], targetPeers: 1, exploreMs: 1e9 };

const ask = (from: TestNode, to: TestNode) =>
  from.network.request(to.network.peerId, 'echo', bytesOf('x'), {
    timeoutMs: 60_000,
    maxResponseBytes: 1,
    addresses: [to.address()],
  });

/** Links each node to the next `span` of a ring. */
async function createRing(size: number, span: number, optionsAt = (_index: number): TestOptions => ({})) {
  const nodes: TestNode[] = [];
  for (let i = 0; i < size; i++) {
    const seeds = nodes.slice(-1).map((previous) => previous.address());
    nodes.push(await cluster.node({ ...PASSIVE, ...optionsAt(i), seeds }));
    await until('linked', () => i === 0 || nodes.every(({ ups }) => ups.length > 0));
  }

  for (const [i, node] of nodes.entries()) {
    for (let step = 1; step <= span; step++) await ask(node, nodes[(i + step) % size]!);
  }

  await until('meshed', () =>
    nodes.every(({ network }) => network.meshPeers('tx').length >= Math.min(4, 2 * span)),
  );
  return nodes;
}

/** Lets every node publish, waits until all have everything, and returns the copies per message and receiver. */
async function countCopies(nodes: readonly TestNode[]): Promise<number> {
  const decode = vi.spyOn(RPC, 'decode');
  // Later rounds give the copies of the first the time to arrive.
  for (const round of [1, 2, 3]) {
    for (const [i, { network }] of nodes.entries())
      await network.publish('tx', bytesOf(`${round} ${i}`, 200));
    await until('all reached', () =>
      nodes.every(({ received }) => received.length === round * (nodes.length - 1)),
    );
  }

  const copies = decode.mock.results
    .flatMap(({ value }) => (value as RPC).messages)
    .filter(({ topic, data }) => topic === TOPIC_ID && data![0] === bytesOf('1')[0]);
  decode.mockRestore();
  return copies.length / (nodes.length * (nodes.length - 1));
}

describe('a batched gossip message', () => {
  it('reaches twelve nodes of eight peers with under 2.7 copies each', async () => {
    const copies = await countCopies(await createRing(12, 4));

    // Eight get one copy from the publisher; the other three get at most seven each.
    expect(copies).toBeGreaterThanOrEqual(1);
    expect(copies).toBeLessThan(2.7);
  });

  it('reaches every node of a sparse ring where every third runs plain gossipsub', async () => {
    const nodes = await createRing(9, 1, (i) =>
      i % 3 === 0 ? { batchedTopics: [], usesChannels: false } : {},
    );

    expect(await countCopies(nodes)).toBeLessThan(2);
    expect(nodes.flatMap(({ logs }) => logs).filter(({ message }) => message === 'peer penalised')).toEqual(
      [],
    );
  });

  it('reaches a peer that is listed as a recipient but never got it', async () => {
    const [a, , c] = await createRing(3, 1, () => ({ linkFaults: true }));
    const lost = { swallow: true, delayMs: 0, jitterMs: 0, bytesPerMs: null };
    a!.network.setLinkPolicy({
      denies: () => false,
      shape: (peerId) => (peerId === c!.network.peerId ? lost : null),
    });

    expect(await a!.network.publish('tx', bytesOf('order'))).toMatchObject({ recipients: 2 });
    await until('offered and fetched', () => c!.received.includes('order'));
  });

  it('is offered to only the set number of peers outside the mesh', async () => {
    const hub = await cluster.node({ ...PASSIVE, extraOfferPeers: 2 });
    const homes: TestNode[] = [];
    for (let i = 0; i < 17; i++) homes.push(await cluster.node({ ...PASSIVE, seeds: [hub.address()] }));
    const countPruned = () => homes.filter(({ network }) => network.meshPeers('tx').length === 0).length;
    await until('linked', () => hub.ups.length === homes.length);
    for (const [i, { network }] of homes.entries()) {
      await until('the hub receives gossip', async () => {
        const { recipients } = await network.publish('tx', bytesOf(`hello ${i} ${performance.now()}`));
        return recipients === 1;
      });
    }
    await until('pruned', () => countPruned() === homes.length - hub.network.meshPeers('tx').length);

    const encode = vi.spyOn(RPC, 'encode');
    const order = bytesOf('order');
    const id = hashMessage({ topic: TOPIC_ID, data: order }).toHex();
    const countOffers = () =>
      encode.mock.calls
        .flatMap(([rpc]) => rpc.control?.ihave ?? [])
        .filter(({ messageIDs }) => messageIDs.map((id) => id.toHex()).includes(id)).length;
    const inMesh = homes.find(({ network }) => hub.network.meshPeers('tx').includes(network.peerId))!;
    await inMesh.network.publish('tx', order);
    await until('offered', () => countOffers() > 0);

    expect(countPruned()).toBeGreaterThan(2);
    expect(countOffers()).toBe(2);
  });
});

describe('an urgent gossip message', () => {
  const URGENT: TestOptions = { batchedTopics: [], urgentTopics: ['tx'] };
  /** Releases up to 0.4.0 send blocks as plain gossipsub does. */
  const RELEASED: TestOptions = { batchedTopics: [] };

  /** A hub with homes that have no other peer, and a sender that claims to have sent its messages to all of them. */
  async function createStarWithLiar(homeOptions: readonly TestOptions[]) {
    const hub = await cluster.node({ ...PASSIVE, ...URGENT });
    const homes: TestNode[] = [];
    for (const options of homeOptions) {
      homes.push(await cluster.node({ ...PASSIVE, ...options, listen: null, seeds: [hub.address()] }));
    }
    await until('subscribed', () => homes.every(({ network }) => network.meshPeers('tx').length === 1));
    await until('meshed', () => hub.network.meshPeers('tx').length === homes.length);

    const stream = await (await cluster.raw(hub)).connection.newStream('/meshsub/1.2.0');
    const list = {
      topic: 'sent-to',
      data: bytesOf(homes.map(({ network }) => network.peerId.slice(-4)).join('')),
    };
    const lie = (text: string) => {
      const frame = RPC.encode({
        subscriptions: [],
        messages: [{ topic: TOPIC_ID, data: bytesOf(text) }, list],
      });
      // A length below 128 is one byte.
      stream.send(Uint8Array.of(frame.length, ...frame));
    };
    return { homes, lie };
  }

  const countOffers = (encode, text: string): number => {
    const id = hashMessage({ topic: TOPIC_ID, data: bytesOf(text) }).toHex();
    return encode.mock.calls
      .flatMap(([rpc]) => rpc.control?.ihave ?? [])
      .filter(({ messageIDs }) => messageIDs.map((id) => id.toHex()).includes(id)).length;
  };

  it('reaches each of six linked nodes about once', async () => {
    // Plain gossipsub sends up to five copies.
    expect(await countCopies(await createRing(6, 3, () => URGENT))).toBeLessThan(1.5);
  });

  it('passes between released nodes and new ones, in both directions', async () => {
    const nodes = await createRing(6, 1, (i) => (i % 3 === 0 ? RELEASED : URGENT));

    expect(await countCopies(nodes)).toBeLessThan(2);
  });

  it('costs falsely listed homes one offer each, and the next one none', async () => {
    const { homes, lie } = await createStarWithLiar([URGENT, URGENT, URGENT, URGENT, URGENT]);
    const encode = vi.spyOn(RPC, 'encode');

    for (const text of ['first', 'second']) {
      lie(text);
      await until(`all have the ${text}`, () => homes.every(({ received }) => received.includes(text)));
    }

    expect([countOffers(encode, 'first'), countOffers(encode, 'second')]).toEqual([homes.length, 0]);
  });

  it('reaches falsely listed homes of a released version', async () => {
    const { homes, lie } = await createStarWithLiar([RELEASED, RELEASED, RELEASED]);

    lie('block');

    await until('all have it', () => homes.every(({ received }) => received.includes('block')));
  });
});

describe('connections', () => {
  it('that were dialled for requests close after five idle minutes, unless they are in a mesh', async () => {
    let aheadMs = 0;
    const hub = await cluster.node({ ...PASSIVE, topics: [] });
    const join = async (options: TestOptions) => {
      const node = await cluster.node({ ...PASSIVE, ...options, seeds: [hub.address()] });
      await until('linked', () => node.ups.length === 1);
      return node;
    };
    const home = await join({ now: () => Date.now() + aheadMs });
    const neighbour = await join({});
    await ask(home, neighbour);
    const partners: TestNode[] = [];
    for (let i = 0; i < 5; i++) partners.push(await join({ topics: [] }));
    await until('meshed', () => home.network.meshPeers('tx').length === 1);
    for (const partner of partners) await ask(home, partner);

    aheadMs = 200_000;
    await ask(home, partners[0]!);
    await ask(partners[1]!, home);
    expect(home.upPeers()).toHaveLength(7);

    aheadMs = 301_000;
    await until('closed', () => home.downs.length >= 3);
    expect(home.upPeers()).toEqual(
      [hub, neighbour, ...partners.slice(0, 2)].map(({ network }) => network.peerId),
    );
  });

  it('number at most twice the peer target per node on average', async () => {
    const options = { targetPeers: 3, exploreMs: 1e9 };
    const nodes = [await cluster.node(options)];
    for (let i = 1; i < 12; i++) nodes.push(await cluster.node({ ...options, seeds: [nodes[0]!.address()] }));
    await until('enough peers', () => nodes.every((node) => node.upPeers().length >= 3));

    expect(nodes.flatMap(({ ups }) => ups).length / nodes.length).toBeLessThanOrEqual(6);
  });

  it('stay within the limit when several peers dial at once', async () => {
    const hub = await cluster.node({ ...PASSIVE, maxConnections: 2 });
    // An advertised loopback address is dialled only with a local peer.
    const other = await cluster.node(PASSIVE);
    const dialling = await Promise.all(
      [1, 2, 3, 4].map(() => cluster.node({ ...PASSIVE, seeds: [other.address()] })),
    );
    await until('linked', () => dialling.every(({ ups }) => ups.length > 0));

    const answers = await Promise.allSettled(dialling.map((home) => ask(home, hub)));

    expect(answers.filter(({ status }) => status === 'fulfilled')).toHaveLength(2);
    expect(hub.logs.map(({ message }) => message).join()).toContain('raise p2p.maxConnections');
  });

  it('are pinged only when silent, and closed when the ping gets no answer', async () => {
    const b = await cluster.node(PASSIVE);
    const intervals = vi.spyOn(globalThis, 'setInterval');
    const a = await cluster.node({ ...PASSIVE, seeds: [b.address()] });
    const [runRound] = intervals.mock.calls.find(([, delayMs]) => delayMs === 10_000)!;
    await until('measured', () => typeof a.network.peers()[0]?.rttMs === 'number');
    const countSentBytes = (rounds: number): number => {
      flushWrites();
      const before = a.network.traffic().sentBytes;
      for (let i = 0; i < rounds; i++) runRound();
      flushWrites();
      return a.network.traffic().sentBytes - before;
    };

    for (let i = 0; i < 5; i++) {
      await ask(a, b);
      expect(countSentBytes(2)).toBe(0);
    }

    // A yamux header of 12 bytes, with Noise's length and tag.
    expect(countSentBytes(4)).toBe(12 + 2 + 16);
    expect(a.upPeers()).toHaveLength(1);
    runRound();
    expect(a.upPeers()).toEqual([]);
  });
});
