/** Bans that split a testnet, beside the partition that does the same. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { keySeedsOf } from '../../node/inputs/community/genesis.ts';
import { createNames } from '../../node/platform/p2p/names.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { requestFrame } from '../byzantine/frames.ts';
import { createHostilePeer } from '../byzantine/peer.ts';
import { findTestnet } from '../launcher/state.ts';
import { build, wattmesh } from '../testing/daemon.ts';
import { startTestnet } from './index.ts';

const FOUR_MINERS = { miners: 4, prosumers: 0 };
const PAIRS = [
  ['n01', 'n03'],
  ['n01', 'n04'],
  ['n02', 'n03'],
  ['n02', 'n04'],
];
const CAUSE = 'n03, n04 banned by the owners of n01, n02';

beforeAll(build);

async function start(options) {
  const net = await startTestnet({ warmUpDays: 0, singleProcess: true, ...options });
  onTestFinished(async () => {
    await net.close();
    rmSync(net.dir, { recursive: true, force: true });
  });
  return net;
}

async function setBans(net, method, pairs) {
  for (const [name, peer] of pairs) {
    const { peerId } = await net.node(peer).call('node_info');
    await net.node(name).call(method, { peerId });
  }
}

/** Has a node ban one of the testnet's own, by sending it oversized requests under that one's key. */
async function provokeBan(net, name, culprit) {
  const { manifest } = findTestnet(net.dir);
  const { call } = net.node(name);
  const { listen, peerId } = await call('node_info');
  const peer = await createHostilePeer({
    seed: keySeedsOf(
      manifest,
      manifest.nodes.find((node) => node.name === culprit),
    ).peer,
    names: createNames((await call('chain_getBlock', { height: 0 })).hash.slice(0, 16)),
    target: `${listen[0].split('/p2p/')[0]}/p2p/${peerId}`,
    answer: () => 'silence',
  });
  onTestFinished(() => peer.stop());

  await peer.connect();
  const streams = await Promise.all(Array.from({ length: 6 }, () => peer.open('status')));
  for (const stream of streams) stream.send(requestFrame(new Uint8Array(0), 2 ** 30));
  await until('the ban', async () => (await call('net_bans')).length > 0);
}

const type = (net, ...words) => wattmesh('testnet', ...words, '--dir', net.dir);
const listFailures = ({ checks }) => checks.filter(({ ok }) => !ok);
const listCauses = async (node) =>
  (await node.call('lab_getActivity', { steps: 0 })).disturbances.flatMap(({ cause, isClosed }) =>
    isClosed ? cause : [],
  );

/** What the kit, the command line, the dashboard's source and the history say of a split. */
async function collectStatements(net) {
  await net.advance({ blocks: 20 });
  const status = JSON.parse((await type(net, 'status', '--json')).out);
  const survey = await net.node('n01').call('lab_getNodes');
  const verdict = await net.check({ awaitWrites: true });
  const { events } = await net.history();
  expect(survey.finalityStall).toEqual(status.finalityStall);

  const { message, remedy, outlastsFaults, ...stall } = status.finalityStall;
  const stalls = events.filter((event) => event.type === 'finalityStalled');
  return {
    shared: {
      groups: [status.groups, survey.groups],
      stall,
      stalled: stalls.flatMap(({ nodes, text }) => nodes.map((node) => node + text.split(':')[1])).sort(),
      failed: listFailures(verdict).map(({ name }) => name),
      excuses: await Promise.all(net.nodes.map(({ name }) => listCauses(net.node(name)))),
      save: await net.save(join(net.dir, 'saved')).catch(({ message: refusal }) => refusal),
    },
    own: {
      message,
      remedy,
      faults: [status.faults.slice(1), survey.faults.slice(1)],
      notAwaited: verdict.notAwaited,
    },
  };
}

it('says of bans what it says of the same partition, except for cause and remedy', async () => {
  const parted = await start({ ...FOUR_MINERS, seed: 1753 });
  await parted.advance({ steps: 2 });
  await parted.partition([['n01', 'n02']]);
  const ofPartition = await collectStatements(parted);
  await parted.close();

  const net = await start({ ...FOUR_MINERS, seed: 1753 });
  await net.advance({ steps: 2 });
  await setBans(net, 'net_banPeer', PAIRS);
  const { shared, own } = await collectStatements(net);

  expect(shared).toEqual(ofPartition.shared);
  expect(shared).toMatchObject({
    stall: { miners: 2, quorum: 3, isCertain: true },
    excuses: Array(4).fill(['links']),
  });
  expect(own).toEqual({
    message: `${ofPartition.own.message} (bans keep the others apart)`,
    remedy: 'to restore it: wattmesh peers unban n03 --node n01',
    faults: [[CAUSE], [CAUSE]],
    notAwaited: `bans split the network (${CAUSE})`,
  });

  const waited = await type(net, 'heal', '--wait');
  expect([waited.code, waited.out]).toEqual([7, expect.stringContaining(`still in force: ${CAUSE}`)]);
  expect((await net.heal()).remainingBans).toEqual(
    PAIRS.map(([node, peer]) => ({ node, peer, by: 'owner' })),
  );

  await setBans(net, 'net_unbanPeer', PAIRS);
  expect(listFailures(await net.check({ awaitWrites: true }))).toEqual([]);
  const { out } = await type(net, 'history');
  expect(out).toMatch(/n01 +n03 banned by the owner.*n02 +owner's ban of n04 ended.*finality resumed/s);
});

it("excuses the losses of a home that an owner's bans cut off, and of no other node", async () => {
  const net = await start({ miners: 2, prosumers: 1, seed: 1754 });
  const pairs = [
    ['n01', 'n03'],
    ['n02', 'n03'],
  ];
  await net.advance({ steps: 2 });

  await setBans(net, 'net_banPeer', pairs.slice(0, 1));
  await net.advance({ steps: 1 });
  expect(await listCauses(net.node('n03'))).toEqual([]);

  await setBans(net, 'net_banPeer', pairs.slice(1));
  await net.advance({ steps: 4 });
  await setBans(net, 'net_unbanPeer', pairs);

  expect(listFailures(await net.check({ awaitWrites: true }))).toEqual([]);
  expect(await Promise.all(net.nodes.map(({ name }) => listCauses(net.node(name))))).toEqual([
    [],
    [],
    ['links'],
  ]);
});

it('names an automatic ban, lifts it with heal, and holds it against the network', async () => {
  const net = await start({ miners: 2, prosumers: 0, seed: 1755 });
  await net.advance({ steps: 1 });
  await provokeBan(net, 'n01', 'n02');

  await net.advance({ blocks: 5 });
  expect((await type(net, 'status')).out).toContain(
    'and 2 are needed (bans keep the others apart); to restore it: wattmesh testnet heal',
  );
  expect(await listCauses(net.node('n02'))).toEqual([]);

  expect(await net.heal()).toEqual({ remainingBans: [] });
  expect(await net.node('n01').call('net_bans')).toEqual([]);

  const { checks } = await net.check();
  expect(checks.find(({ name }) => name === 'all nodes share one tip').status).toBe('passed');
  expect(listFailures({ checks })).toContainEqual(
    expect.objectContaining({
      name: 'no node banned another by itself',
      detail: expect.stringMatching(/^n01 banned n02 \(/),
    }),
  );
  expect((await type(net, 'history')).out).toMatch(
    /n02 banned automatically: .*heal.*automatic ban of n02 ended/s,
  );
});
