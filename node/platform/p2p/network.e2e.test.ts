import { afterEach, describe, expect, it } from 'vitest';
import { until } from '../util/testing/until.ts';
import { identityFromBytes } from './identity.ts';
import type { LinkPolicy } from './interface.ts';
import { generateIdentity } from './testing/identity.ts';
import { bytesOf, createTestCluster, MAX_TEST_BYTES, type TestNode } from './testing/nodes.ts';

const cluster = createTestCluster();
afterEach(() => cluster.stopAll());

const inMesh = (node: TestNode, topic: string, count: number) => () =>
  node.network.meshPeers(topic).length >= count;

const refusals = (node: TestNode) =>
  node.logs.filter(({ message }) => message === 'link refused').map(({ fields }) => fields.peerId);

function denying(...peerIds: string[]): LinkPolicy {
  return { denies: (peerId) => peerIds.includes(peerId) };
}

/** Three nodes A-B-C without a link between A and C. */
async function line(
  options: Parameters<typeof cluster.node>[0] = {},
): Promise<[TestNode, TestNode, TestNode]> {
  const [keyA, keyC] = [await generateIdentity(), await generateIdentity()];
  const b = await cluster.node(options);
  const seeds = [b.address()];
  const a = await cluster.node({ privateKey: keyA.privateKey, seeds, linkPolicy: denying(keyC.peerId) });
  const c = await cluster.node({ privateKey: keyC.privateKey, seeds, linkPolicy: denying(keyA.peerId) });
  await until('B has both in its mesh', inMesh(b, 'tx', 2));
  await until('A and C have B in their mesh', () => inMesh(a, 'tx', 1)() && inMesh(c, 'tx', 1)());
  return [a, b, c];
}

describe('gossip', () => {
  it('meshes three nodes and carries 300 B and 200 KB to all', async () => {
    const a = await cluster.node();
    const b = await cluster.node({ seeds: [a.address()] });
    const c = await cluster.node({ seeds: [a.address()] });
    const all = [a, b, c];
    await until('all meshed', () =>
      all.every((node) => inMesh(node, 'tx', 2)() && inMesh(node, 'block', 2)()),
    );
    const sent = await a.network.publish('tx', bytesOf('small', 300));
    expect(sent).toEqual({ recipients: 2, duplicate: false });
    await b.network.publish('block', bytesOf('large', 200_000));
    await until('small arrived', () => [b, c].every((node) => node.sizes.includes(300)));
    await until('large arrived', () => [a, c].every((node) => node.sizes.includes(200_000)));
    expect(a.sizes).toEqual([200_000]);
    const info = b.network.peers().find((peer) => peer.peerId === a.network.peerId)!;
    expect(info).toMatchObject({ agent: 'wattmesh', meshTopics: ['tx', 'block'], score: 0 });
    expect(info.address).toContain('/ip4/127.0.0.1/tcp/');
  });

  it.each(['ignore', 'reject'] as const)('does not forward after the verdict %s', async (verdict) => {
    const [a, b, c] = await line({ verdict: (text) => (text.startsWith('bad') ? verdict : 'accept') });
    await a.network.publish('tx', bytesOf('bad'));
    await a.network.publish('tx', bytesOf('good'));
    await until('C has the good one', () => c.received.includes('good'));
    expect(b.received).toEqual(['bad', 'good']);
    expect(c.received).toEqual(['good']);
    const score = b.network.peers().find(({ peerId }) => peerId === a.network.peerId)!.score;
    if (verdict === 'reject') expect(score).toBeLessThan(-10);
    else expect(score).toBe(0);
  });

  it('counts verdicts, penalties and failed requests, and marks the bug of a handler', async () => {
    const planted = new TypeError('planted');
    const b = await cluster.node({ verdict: (text) => text, onRequest: () => Promise.reject(planted) });
    const a = await cluster.node({ seeds: [b.address()] });
    await until('meshed', () => inMesh(a, 'tx', 1)() && inMesh(b, 'tx', 1)());

    const limits = { timeoutMs: 20_000, maxResponseBytes: 100 };
    await expect(a.network.request(b.network.peerId, 'echo', bytesOf('x'), limits)).rejects.toThrow(
      'refused',
    );
    expect(a.network.counts.failedRequests).toEqual({ 'echo,P2P_REQUEST_REFUSED': 1 });
    expect(b.logs.filter(({ fields }) => fields.bug)).toMatchObject([{ fields: { err: planted } }]);

    for (const verdict of ['accept', 'ignore', 'reject']) await a.network.publish('tx', bytesOf(verdict));
    await until('all arrived', () => b.received.length === 3);
    expect(b.network.counts).toEqual({
      verdicts: { 'tx,accept,new': 1, 'tx,ignore,unusable': 1, 'tx,reject,invalid': 1 },
      penalties: { 'rejected-message': 1 },
      failedRequests: {},
    });
  });

  it('bans the sender of rejected messages in both directions, and reports why', async () => {
    const b = await cluster.node({ verdict: () => 'reject' });
    const a = await cluster.node({ seeds: [b.address()] });
    await until('meshed', () => inMesh(a, 'tx', 1)() && inMesh(b, 'tx', 1)());
    for (let i = 0; i < 6; i++) await a.network.publish('tx', bytesOf(`bad ${i}`));
    await until('banned', () => b.network.bans().length === 1);
    expect(b.network.bans()[0]).toMatchObject({ peerId: a.network.peerId, reason: 'rejected message' });
    expect(b.logs.find(({ message }) => message === 'peer banned')?.level).toBe('warn');
    await until('cut off', () => a.upPeers().length === 0 && b.upPeers().length === 0);
    await until('A tried again and was refused', () => refusals(b).includes(a.network.peerId));
    expect(b.ups).toEqual([a.network.peerId]);
  });

  it('reports a message without recipients, and lets it be published again', async () => {
    const a = await cluster.node();
    expect(await a.network.publish('tx', bytesOf('early'))).toEqual({ recipients: 0, duplicate: false });
    const b = await cluster.node({ seeds: [a.address()] });
    await until('meshed', inMesh(a, 'tx', 1));
    expect(await a.network.publish('tx', bytesOf('early'))).toEqual({ recipients: 1, duplicate: false });
    expect(await a.network.publish('tx', bytesOf('early'))).toEqual({ recipients: 0, duplicate: true });
    await until('arrived', () => b.received.includes('early'));
  });

  it('carries the same bytes on two topics', async () => {
    const b = await cluster.node();
    const a = await cluster.node({ seeds: [b.address()] });
    await until('meshed', () => inMesh(a, 'tx', 1)() && inMesh(a, 'block', 1)());
    await a.network.publish('tx', bytesOf('twice'));
    await a.network.publish('block', bytesOf('twice'));
    await until('arrived twice', () => b.received.filter((text) => text === 'twice').length === 2);
  });

  it('refuses unknown topics and messages over the limit', async () => {
    const a = await cluster.node();
    await expect(a.network.publish('other', bytesOf('x'))).rejects.toMatchObject({
      code: 'P2P_UNKNOWN_TOPIC',
    });
    const limit = bytesOf('x', MAX_TEST_BYTES);
    expect((await a.network.publish('tx', limit)).recipients).toBe(0);
    const over = bytesOf('x', MAX_TEST_BYTES + 1);
    await expect(a.network.publish('tx', over)).rejects.toMatchObject({ code: 'P2P_MESSAGE_TOO_LARGE' });
  });

  it('rejects messages over its own limit that a peer with a higher limit sends', async () => {
    const b = await cluster.node({ maxMessageBytes: 1_000 });
    const a = await cluster.node({ seeds: [b.address()] });
    await until('meshed', () => inMesh(a, 'tx', 1)() && inMesh(b, 'tx', 1)());
    await a.network.publish('tx', bytesOf('over', 1_001));
    await until('scored', () => b.network.peers()[0]!.score < 0);
    await a.network.publish('tx', bytesOf('limit', 1_000));
    await until('the smaller one arrives', () => b.sizes.length > 0);
    expect(b.sizes).toEqual([1_000]);
  });

  it('relays a delayed message only to peers that lack it', async () => {
    const batched = { batchedTopics: ['tx'], topics: ['tx'], exploreMs: 3_600_000 };
    const a = await cluster.node({ ...batched, targetPeers: 1 });
    const b = await cluster.node({ ...batched, targetPeers: 1, seeds: [a.address()] });
    // If c connected first, b would have its one peer and never dial a.
    await until('a and b meshed', inMesh(b, 'tx', 1));
    const c = await cluster.node({ ...batched, targetPeers: 2, seeds: [a.address(), b.address()] });
    // With d as its second peer, c would stop looking for b.
    await until('a triangle', () => [a, b, c].every((node) => inMesh(node, 'tx', 2)()));
    const d = await cluster.node({ ...batched, targetPeers: 1, seeds: [c.address()] });
    await until('meshed', inMesh(c, 'tx', 3));
    // Only c can deliver it to d; b has it from a, and announces that while c waits.
    const copies = async (name: string) => {
      const before = c.network.traffic().sentBytes;
      await a.network.publish('tx', bytesOf(name, 100_000));
      await a.network.publish('tx', bytesOf(`after ${name}`));
      await until(name, () => d.received.some((text) => text.startsWith(`after ${name}`)));
      return Math.round((c.network.traffic().sentBytes - before) / 100_000);
    };
    let round = 0;
    await expect.poll(() => copies(`round ${round++}`), { timeout: 60_000 }).toBe(1);
  });

  it('publishes to a topic that it is not subscribed to', async () => {
    const b = await cluster.node();
    const a = await cluster.node({ seeds: [b.address()], topics: ['block'], optionalTopics: ['tx'] });
    await until('meshed', inMesh(b, 'block', 1));
    await expect.poll(async () => (await a.network.publish('tx', bytesOf('light'))).recipients).toBe(1);
    await until('arrived', () => b.received.includes('light'));
  });

  it('forwards an optional topic only while it is subscribed to it', async () => {
    const hub = await cluster.node({ topics: ['block'], optionalTopics: ['tx'] });
    const admits = (peerId) => peerId === hub.network.peerId;
    const a = await cluster.node({ seeds: [hub.address()], admits });
    const b = await cluster.node({ seeds: [hub.address()], admits });
    await until('meshed', inMesh(hub, 'block', 2));

    let sent = 0;
    const countRecipients = async () => (await a.network.publish('tx', bytesOf(`m${sent++}`))).recipients;
    expect(await countRecipients()).toBe(0);

    hub.network.subscribe({ read: [], forwarded: ['tx'] });
    await expect.poll(countRecipients).toBe(1);
    await until('forwarded', () => b.received.includes(`m${sent - 1}`));
    expect(hub.network.peers().map(({ meshTopics }) => meshTopics)).toEqual([['block'], ['block']]);

    hub.network.subscribe({ read: [], forwarded: [] });
    await expect.poll(countRecipients).toBe(0);
  });
});

describe('links', () => {
  it('does not connect nodes of different chains', async () => {
    const a = await cluster.node({ chain: 'one' });
    const b = await cluster.node({ chain: 'two', seeds: [a.address()] });
    const noticed = (node: TestNode) => node.logs.some(({ message }) => message === 'peer of another chain');
    await until('noticed', () => noticed(a) || noticed(b));
    await until('parted', () => a.network.peers().length === 0 && b.network.peers().length === 0);
    expect((await b.network.publish('tx', bytesOf('x'))).recipients).toBe(0);
    const asked = b.network.request(a.network.peerId, 'echo', bytesOf('x'), {
      timeoutMs: 9,
      maxResponseBytes: 9,
    });
    await expect(asked).rejects.toMatchObject({ code: 'P2P_NOT_CONNECTED' });
    expect([...a.ups, ...b.ups]).toEqual([]);
  });

  it('redials a restarted node that knows no peers', async () => {
    const a = await cluster.node();
    const b = await cluster.node({ seeds: [a.address()] });
    const c = await cluster.node({ seeds: [a.address()] });
    const others = [a, b];
    await until('all linked', () => [a, b, c].every((node) => node.upPeers().length === 2));
    const [listen, { privateKey }] = [c.address().split('/p2p/')[0]!, c];
    await c.network.stop();
    await until('missed', () => others.every((node) => node.downs.includes(c.network.peerId)));
    const again = await cluster.node({ privateKey, listen });
    expect(again.network.peerId).toBe(c.network.peerId);
    await until('redialled', () => again.upPeers().length === 2);
    await until('meshed', inMesh(again, 'tx', 2));
    expect((await again.network.publish('tx', bytesOf('back'))).recipients).toBe(2);
  });

  it('finds peers from its address book when every seed is dead, and keeps the book', async () => {
    const a = await cluster.node();
    const first = await cluster.node({ seeds: [a.address()] });
    await until('saved', () => first.saved.includes(a.address()));
    const { saved } = first;
    await first.network.stop();
    const dead = `/ip4/127.0.0.1/tcp/1/p2p/${(await generateIdentity()).peerId}`;
    const second = await cluster.node({
      seeds: [dead, 'no address'],
      addressBook: { load: () => ['broken', ...saved], save: () => {} },
    });
    await until('found', () => second.upPeers().includes(a.network.peerId));
    expect(second.logs.filter(({ message }) => message.endsWith('address not usable'))).toHaveLength(2);
  });

  it('accepts a seed without a peer id, even its own', async () => {
    const a = await cluster.node();
    const [listen] = a.address().split('/p2p/');
    const { privateKey } = a;
    await a.network.stop();
    const again = await cluster.node({ privateKey, listen: listen!, seeds: [listen!] });
    const b = await cluster.node({ seeds: [listen!] });
    await until('linked', () => b.upPeers().includes(again.network.peerId));
  });

  it('brings 12 nodes with one seed to at least 4 peers each', async () => {
    const seed = await cluster.node();
    const others = await Promise.all(
      Array.from({ length: 11 }, () => cluster.node({ seeds: [seed.address()] })),
    );
    const all = [seed, ...others];
    await until('all have 4 peers', () => all.every((node) => node.upPeers().length >= 4));
    await until('all meshed', () => all.every((node) => node.network.meshPeers('tx').length >= 4));
    await others[3]!.network.publish('tx', bytesOf('to all', 300));
    await until('all received', () =>
      all.every((node) => node === others[3] || node.received.includes('to all')),
    );
  });

  it('closes links that a new policy denies, and reconnects when it allows them', async () => {
    const a = await cluster.node();
    const b = await cluster.node({ seeds: [a.address()] });
    await until('linked', () => a.upPeers().length === 1 && b.upPeers().length === 1);
    a.network.setLinkPolicy(denying(b.network.peerId));
    await until('parted', () => a.upPeers().length === 0 && b.upPeers().length === 0);
    await until('B tried and was refused', () => refusals(a).includes(b.network.peerId));
    expect(a.ups).toHaveLength(1);
    a.network.setLinkPolicy(denying());
    await until('healed', () => a.upPeers().length === 1 && b.upPeers().length === 1);
    await until('meshed', inMesh(a, 'tx', 1));
  });

  it('exempts loopback from the limits on inbound connections per second', async () => {
    const a = await cluster.node();
    const dials = await Promise.allSettled(Array.from({ length: 40 }, () => cluster.raw(a)));
    expect(dials.filter(({ status }) => status === 'rejected')).toEqual([]);
    // These peers do not gossip, so on a busy machine the first are cut off before the last are up.
    await until('all up', () => new Set(a.ups).size === 40);
  });

  it('refuses inbound connections over the limit', async () => {
    const a = await cluster.node({ maxConnections: 1, targetPeers: 1 });
    const b = await cluster.node({ seeds: [a.address()] });
    await until('linked', () => a.upPeers().includes(b.network.peerId));
    const c = await cluster.node({ seeds: [a.address()] });
    await until('refused', () => c.logs.some(({ message }) => message === 'dial failed'));
    expect(a.upPeers()).toEqual([b.network.peerId]);
    expect(c.upPeers()).toEqual([]);
  });
});

describe('start and stop', () => {
  it('reports a busy port', async () => {
    const a = await cluster.node();
    const [listen] = a.address().split('/p2p/');
    await expect(cluster.node({ listen: listen! })).rejects.toMatchObject({ code: 'P2P_PORT_BUSY' });
  });

  it('refuses invalid options', async () => {
    await expect(cluster.node({ chain: 'a/b' })).rejects.toMatchObject({ code: 'P2P_BAD_OPTIONS' });
    const named = { protocols: [{ name: 'peers', maxRequestBytes: 1, maxResponseBytes: 1 }] };
    await expect(cluster.node(named)).rejects.toMatchObject({ code: 'P2P_BAD_OPTIONS' });
    await expect(cluster.node({ maxConnections: 7 })).rejects.toMatchObject({ code: 'P2P_BAD_OPTIONS' });
    await expect(cluster.node({ privateKey: new Uint8Array(9) })).rejects.toMatchObject({
      code: 'P2P_BAD_KEY',
    });
    expect(() => identityFromBytes(new Uint8Array(0))).toThrow('cannot be used');
  });

  it('leaves no socket behind', async () => {
    const count = () => {
      const kinds = process.getActiveResourcesInfo();
      return kinds.filter((kind) => kind.startsWith('TCP')).length;
    };
    await until('no sockets of earlier tests', () => count() === 0);
    const a = await cluster.node();
    const b = await cluster.node({ seeds: [a.address()] });
    await until('meshed', () => inMesh(a, 'tx', 1)() && inMesh(b, 'tx', 1)());
    expect(count()).toBeGreaterThan(0);
    await Promise.all([a.network.stop(), b.network.stop()]);
    await until('sockets gone', () => count() === 0);
    await expect(a.network.publish('tx', bytesOf('x'))).rejects.toMatchObject({ code: 'P2P_NOT_RUNNING' });
    expect(a.network.peers()).toEqual([]);
  });
});
