import { afterEach, describe, expect, test } from 'vitest';
import { until } from '../util/testing/until.ts';
import type { KeyStatus, PeerChoices } from './interface.ts';
import { testMembership } from './testing/membership.ts';
import { bytesOf, createTestCluster, type TestNode } from './testing/nodes.ts';

const cluster = createTestCluster();
afterEach(() => cluster.stopAll());

const ROSTER: Record<string, KeyStatus> = { relay: 'current', a: 'current', b: 'current' };

function createStore() {
  const store = {
    saved: { added: [], bans: [] } as PeerChoices,
    load: () => store.saved,
    save(choices: PeerChoices) {
      store.saved = choices;
    },
  };
  return store;
}

const id = (node: TestNode) => node.network.peerId;
const endpoint = (node: TestNode) => node.address().split('/p2p/')[0]!;
const isLinked = (a: TestNode, b: TestNode) => a.upPeers().includes(id(b));
const countRefusals = (node: TestNode, direction: string) =>
  node.logs.filter(({ message, fields }) => message === 'link refused' && fields.direction === direction)
    .length;

describe('add', () => {
  test('returns once connected, and redials beyond the target, also after a restart', async () => {
    const [seed, far] = [await cluster.node(), await cluster.node()];
    const choices = createStore();
    // Nothing but the added address can lead to `far`: it dials nobody, and the node never explores.
    const options = { seeds: [seed.address()], targetPeers: 1, exploreMs: 1e9, choices };
    const a = await cluster.node(options);
    await until('at the target', () => isLinked(a, seed));

    const [address, listen] = [far.address(), endpoint(far)];
    expect(await a.network.controls.add(listen)).toEqual({ peerId: id(far), address });
    expect([isLinked(a, far), choices.saved.added]).toEqual([true, [address]]);

    await far.network.stop();
    await until('down', () => !isLinked(a, far));
    const back = await cluster.node({ listen, privateKey: far.privateKey });
    await until('redialled', () => isLinked(a, back));

    await a.network.stop();
    const again = await cluster.node({ ...options, listen: null, privateKey: a.privateKey });
    await until('both', () => isLinked(again, back) && isLinked(again, seed));
  });

  test('replaces the earlier address of a peer, and tries the new one although the peer is connected', async () => {
    const choices = createStore();
    const a = await cluster.node({ choices });
    const b = await cluster.node({ listen: ['/ip4/127.0.0.1/tcp/0', '/ip4/127.0.0.1/tcp/0'] });
    const gone = await cluster.node();
    const closed = endpoint(gone);
    await gone.network.stop();

    for (const address of [...b.network.addresses(), ...b.network.addresses()]) {
      await a.network.controls.add(address);
      expect(choices.saved.added).toEqual([address]);
    }
    await expect(a.network.controls.add(`${closed}/p2p/${id(b)}`)).rejects.toThrow('connection refused');
  });

  test('says why it failed, and stores nothing', async () => {
    const choices = createStore();
    const a = await cluster.node({ choices });
    const [foreign, banned, banning, other] = await Promise.all([
      cluster.node({ chain: 'other' }),
      cluster.node(),
      cluster.node(),
      cluster.node(),
    ]);
    a.network.controls.ban(id(banned), null);
    banning.network.controls.ban(id(a), null);
    const add = (address: string) => expect(a.network.controls.add(address)).rejects;

    await add(foreign.address()).toThrow('another chain');
    await add(banned.address()).toThrow('banned here');
    await add(endpoint(banned)).toThrow('banned here');
    await add(banning.address()).toMatchObject({ remedy: expect.stringContaining('banned this one') });
    await add(`${endpoint(other)}/p2p/${id(foreign)}`).toThrow('wrong peer id');
    for (const own of [a.address(), endpoint(a)]) await add(own).toThrow('this node itself');
    await add('localhost:4001').toMatchObject({ code: 'PEER_INVALID' });
    expect(choices.saved.added).toEqual([]);
  });

  test('waits for the proof of membership', async () => {
    const start = (name: string) => cluster.node({ membership: testMembership(name, ROSTER) });
    const [a, b, stranger, open] = await Promise.all([start('a'), start('b'), start('x'), cluster.node()]);

    await a.network.controls.add(b.address());
    expect(isLinked(a, b)).toBe(true);
    await expect(stranger.network.controls.add(b.address())).rejects.toThrow('does not admit');
    await expect(a.network.controls.add(open.address())).rejects.toThrow('was closed');
    await expect(open.network.controls.add(a.address())).rejects.toThrow('does not identify itself');
  });
});

test('drop disconnects a peer and forgets its address', async () => {
  const choices = createStore();
  const [a, b] = [await cluster.node({ choices }), await cluster.node()];
  await a.network.controls.add(b.address());
  expect(a.network.diagnose!().seeds).toEqual([
    { address: b.address(), result: 'connected', addedPeerId: id(b) },
  ]);

  expect(a.network.controls.drop(id(b))).toEqual({ peerId: id(b), wasConnected: true, wasAdded: true });
  await until('down', () => a.downs.includes(id(b)));
  expect([choices.saved.added, a.network.diagnose!().seeds]).toEqual([[], []]);
  expect(() => b.network.controls.drop(id(b))).toThrow('this node itself');
});

describe('a ban', () => {
  test('outranks a seed, holds in both directions and across a restart, and lets gossip pass around it', async () => {
    const choices = createStore();
    const middle = await cluster.node();
    const b = await cluster.node({ seeds: [middle.address()] });
    const options = { seeds: [b.address(), middle.address()], choices };
    const first = await cluster.node(options);
    await until('connected', () => isLinked(first, b));

    expect(first.network.controls.ban(id(b), null)).toEqual({
      peerId: id(b),
      untilMs: null,
      wasConnected: true,
    });
    await until('down', () => !isLinked(first, b));
    const listen = endpoint(first);
    await first.network.stop();

    const a = await cluster.node({ ...options, listen, privateKey: first.privateKey });
    await until('refused', () => countRefusals(a, 'inbound') > 0);
    await until('meshed', () => middle.network.meshPeers('block').length === 2);
    await b.network.publish('block', bytesOf('mined'));
    await until('passed on', () => a.received.includes('mined'));
    expect(a.ups).toEqual([id(middle)]);

    expect(a.network.controls.unban(id(b)).wasBanned).toBe(true);
    await until('connected again', () => isLinked(a, b));
    expect(choices.saved.bans).toEqual([]);
  });

  test('holds through a relay', async () => {
    const relay = await cluster.node({ servesRelay: true, membership: testMembership('relay', ROSTER) });
    const options = { listen: null, usesRelays: true, seeds: [relay.address()] };
    const start = (name: string) => cluster.node({ ...options, membership: testMembership(name, ROSTER) });
    const [a, b] = await Promise.all([start('a'), start('b')]);
    await until('reserved', () => [a, b].every(({ network }) => network.addresses().length === 1));
    const ask = (from: TestNode, to: TestNode) =>
      from.network.request(id(to), 'echo', bytesOf('hi'), {
        timeoutMs: 30_000,
        maxResponseBytes: 10,
        addresses: to.network.addresses(),
      });
    await ask(b, a);

    a.network.controls.ban(id(b), null);
    await until('circuit closed', () => !isLinked(a, b) && !isLinked(b, a));
    await expect(ask(a, b)).rejects.toMatchObject({ code: 'P2P_NOT_CONNECTED' });
    await expect(ask(b, a)).rejects.toMatchObject({ code: 'P2P_NOT_CONNECTED' });
    expect(countRefusals(a, 'inbound')).toBeGreaterThan(0);

    a.network.controls.unban(id(b));
    expect(await ask(b, a)).toEqual(bytesOf('hi'));
  });

  test('is listed beside an automatic one, and unban lifts both', async () => {
    const b = await cluster.node();
    const a = await cluster.node({ seeds: [b.address()] });
    await until('connected', () => isLinked(a, b));

    a.network.penalise(id(b), 100, 'spam');
    a.network.controls.ban(id(b), 60_000);
    expect(a.network.bans().map(({ by, reason }) => [by, reason])).toEqual([
      ['owner', 'banned by the owner'],
      ['node', 'spam'],
    ]);
    await until('down', () => !isLinked(a, b));

    a.network.controls.unban(id(b));
    expect(a.network.bans()).toEqual([]);
    await until('connected again', () => isLinked(a, b));
  });
});
