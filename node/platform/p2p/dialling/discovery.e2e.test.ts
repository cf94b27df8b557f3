import { afterEach, describe, expect, it, vi } from 'vitest';
import { until } from '../../util/testing/until.ts';
import { createAddressBook } from '../addresses/address-book.ts';
import { encodeAddresses } from '../addresses/address-frame.ts';
import { parseAdvertisedAddress } from '../addresses/addresses.ts';
import { identityFromSeed } from '../identity.ts';
import { testMembership } from '../testing/membership.ts';
import { createTestCluster } from '../testing/nodes.ts';
import { createDialer } from './dialer.ts';

const cluster = createTestCluster();
afterEach(async () => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  await cluster.stopAll();
});

const idOf = (n) => identityFromSeed(new Uint8Array(32).fill(n)).peerId;
const named = (n, host = `home${n}.test`) => `/dns4/${host}/tcp/4001/p2p/${idOf(n)}`;
const createBook = (options = {}) =>
  createAddressBook({
    selfId: idOf(0),
    seeds: [],
    port: { load: () => [], save: () => {} },
    log: () => {},
    now: () => performance.now(),
    random: () => 0.5,
    isMember: (id) => id === 'member',
    ...options,
  });

describe('requests for addresses', () => {
  it('back off to one a minute while they bring nothing new, and speed up when one does', async () => {
    vi.useFakeTimers();
    vi.spyOn(Math, 'random').mockReturnValue(0.5);
    const askedAtMs = [];
    let answer = [];
    const dialer = createDialer({
      choices: { listAddedPeers: () => [] },
      settings: { targetPeers: 8, redialMs: 100, exploreMs: 30_000, now: () => performance.now(), log() {} },
      node: { getConnections: () => [], getDialQueue: () => [] },
      gate: { denies: () => true },
      links: { inspect() {}, upPeers: () => ['member'], isLoopback: () => false, isSilent: () => false },
      book: createBook(),
      stopping: new AbortController().signal,
      async ask() {
        askedAtMs.push(performance.now());
        return encodeAddresses(answer);
      },
    });
    const pauses = () => askedAtMs.slice(1).map((ms, i) => (ms - askedAtMs[i]) / 1000);

    dialer.start();
    await vi.advanceTimersByTimeAsync(220_000);
    expect(pauses()).toEqual([1.5, 3, 6, 12, 24, 48, 60, 60]);

    answer = [named(1)];
    await vi.advanceTimersByTimeAsync(65_000);
    expect(pauses().slice(8)).toEqual([60, 1.5, 1.5, 3]);
    await dialer.stop();
  });
});

describe('announced names', () => {
  it('are taken only from members, and at most 16', () => {
    const book = createBook();
    const many = Array.from({ length: 30 }, (_, n) => named(n + 1));
    expect(book.learn(many, false, 'stranger')).toBe(0);

    book.learn(many, false, 'member');
    expect(book.listDue()).toHaveLength(16);
  });

  it('are passed on only to members, and only while they work', () => {
    const book = createBook({ isMember: (id) => id !== 'stranger' });
    book.recordAdvertised(idOf(1), ['/dns4/home1.test/tcp/4001'], false);
    expect([book.share(32, 'member', false), book.share(32, 'stranger', false)]).toEqual([[named(1)], []]);

    const [entry] = book.listDue();
    for (let i = 0; i < 6; i++) book.recordAttempt(entry);
    expect(book.share(32, 'member', false)).toEqual([]);
  });

  it.each(['127.0.0.1', '::1', '0x7f.1', 'localhost'])('do not include %s from another machine', (host) => {
    expect(parseAdvertisedAddress(named(1, host), false, true)).toBeNull();
  });

  it('lead a home to a new reachable node, also after its seed is gone and it has restarted', async () => {
    const roster = { hub: 'current', added: 'current', home: 'current' };
    const member = (name, options) => cluster.node({ membership: testMembership(name, roster), ...options });
    const hub = await member('hub');
    const seeds = [hub.address()];
    const reserved = await cluster.node();
    const port = reserved.address().split('/')[4];
    await reserved.network.stop();
    const added = await member('added', {
      listen: `/ip4/127.0.0.1/tcp/${port}`,
      announce: [`/dns4/localhost/tcp/${port}`],
      seeds,
    });
    const home = await member('home', { listen: null, seeds });
    await until('the home saves the name', () => home.saved.includes(added.address()));

    await Promise.all([hub.network.stop(), home.network.stop()]);
    const addressBook = { load: () => home.saved, save() {} };
    const restarted = await member('home', { listen: null, seeds, addressBook });
    await until('it finds the new node', () => restarted.upPeers().includes(added.network.peerId));
  });

  it('are not dialled where they resolve to loopback, unless they are seeds', async () => {
    const target = await cluster.node();
    // Resolves like `localhost`, but is not recognised as loopback before the lookup.
    const address = target.address().replace('/ip4/127.0.0.1', '/dns4/LOCALHOST');
    const home = await cluster.node({ addressBook: { load: () => [address], save() {} } });
    const failure = () => home.logs.find(({ message }) => message === 'dial failed');
    await until('the dial ends', () => failure() !== undefined || home.ups.length > 0);
    expect(String(failure()?.fields.err)).toContain('has no address that may be dialled');

    const seeded = await cluster.node({ seeds: [address] });
    await until('a seed is dialled', () => seeded.ups.length > 0);
  });
});

it("accepts another member at a seed's address, although the seed names its predecessor", async () => {
  const roster = { successor: 'current', home: 'current' };
  const successor = await cluster.node({ membership: testMembership('successor', roster) });
  const seeds = [successor.address().replace(/[^/]+$/, idOf(1))];
  const home = await cluster.node({ membership: testMembership('home', roster), listen: null, seeds });
  await until('the home connects', () => home.upPeers().includes(successor.network.peerId));
});

it('waits two minutes once an address has twice had the wrong peer', () => {
  let nowMs = 0;
  const book = createBook({ seeds: [named(1)], now: () => nowMs });
  const [entry] = book.listDue();
  const countDue = (atMs) => {
    nowMs = atMs;
    return book.listDue().length;
  };

  book.recordFailure(entry, 'wrong-peer-id');
  expect(countDue(0)).toBe(1);
  book.recordFailure(entry, 'wrong-peer-id');
  expect([countDue(119_999), countDue(120_000)]).toEqual([0, 1]);
});

it('dials again at once after a clock that was ahead is corrected', async () => {
  const clock = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 7_200_000);
  const gone = await cluster.node();
  const address = gone.address();
  await gone.network.stop();
  const home = await cluster.node({ seeds: [address] });
  const dials = () => home.logs.filter(({ message }) => message === 'dial failed').length;
  await until('the first dial', () => dials() > 0);

  clock.mockRestore();
  const before = dials();
  await until('the next dial', () => dials() > before);
});
