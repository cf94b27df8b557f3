/** Bans, from a node's watch to the sides and the history of its testnet. n01 to n03 mine, and n04 is a light node. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { readActions } from '../../node/daemon/testnet-support/actions.ts';
import { watchBans } from '../../node/daemon/testnet-support/ban-watch.ts';
import { readAutomaticBans } from '../../node/daemon/testnet-support/bans.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { writePeersFile } from '../../node/inputs/config/peers-file.ts';
import { listHomes } from '../launcher/locate.ts';
import { scriptTestnet } from '../testing/scripted-testnet.ts';
import { describeBanSplit, listConnected, listSides } from './sides.ts';

function openTestnet() {
  const { testnet, exit } = scriptTestnet();
  const ids = Object.fromEntries(listHomes(testnet).map(({ node, peerId }) => [node, peerId]));
  const held = {};
  const watches = {};

  for (const [name, peerId] of Object.entries(ids)) {
    const dataDir = nodeFolder(testnet.dir, name);
    const running = { pid: process.pid, url: 'http://127.0.0.1:1', peerId, p2p: [], startedMs: 0 };
    writeFileSync(join(dataDir, 'running.json'), JSON.stringify(running));

    watches[name] = watchBans({ name, dataDir, labDir: testnet.dir, log: { warn: expect.unreachable } });
    watches[name].follow(() => held[name] ?? []);
  }

  /** Replaces the bans that a node holds. */
  const ban = (name, by, ...peers) => {
    held[name] = peers.map((peer) => ({
      peerId: ids[peer] ?? peer,
      by,
      reason: 'bad data',
      untilMs: Date.now() + 60_000,
    }));
    writePeersFile(join(nodeFolder(testnet.dir, name), 'peers.json'), {
      added: [],
      bans: by === 'owner' ? held[name] : [],
    });
    watches[name].review();
  };
  const listCutOff = () => Object.keys(ids).filter((name) => watches[name].isCutOff());
  return { testnet, exit, ban, watches, listCutOff };
}

it('takes a ban that leaves a path for no split, until the relay dies', () => {
  const { testnet, exit, ban, listCutOff } = openTestnet();

  ban('n01', 'owner', 'n03', 'n04');
  expect([listSides(testnet), describeBanSplit(testnet), listCutOff()]).toEqual([
    [['n01', 'n02', 'n03', 'n04']],
    null,
    [],
  ]);

  exit('n02');
  expect(listSides(testnet)).toEqual([['n01'], ['n03', 'n04']]);
});

it.each([
  ['owner', ['n04'], ['n01', 'n02', 'n03'], 'wattmesh peers unban n01 --node n04'],
  ['node', [], ['n01', 'n02', 'n03', 'n04'], 'wattmesh testnet heal'],
])('with a home that has banned every miner (by: %s), excuses %j', (by, excused, connected, command) => {
  const { testnet, ban, listCutOff } = openTestnet();
  ban('n04', by, 'n01', 'n02', 'n03');

  expect(listSides(testnet)).toEqual([['n01', 'n02', 'n03'], ['n04']]);
  expect([listCutOff(), listConnected(testnet), describeBanSplit(testnet).command]).toEqual([
    excused,
    connected,
    command,
  ]);
});

it.for(['owner', 'node'])('ends the split when the bans expire (by: %s)', (by, { onTestFinished }) => {
  const { testnet, ban } = openTestnet();
  ban('n01', by, 'n02', 'n03', 'n04');
  expect(listSides(testnet)).toHaveLength(2);

  const now = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 60_000);
  onTestFinished(() => now.mockRestore());
  expect(listSides(testnet)).toHaveLength(1);
});

it("records the bans of its own nodes with their effect, and keeps an automatic one after the node's restart", () => {
  const { testnet, ban, watches } = openTestnet();
  ban('n01', 'node', 'n02', 'guest');
  ban('n01', 'node', 'n03', 'n02', 'n04');
  ban('n01', 'node', 'n03', 'n04');

  const told = readActions(testnet.dir).actions.map(({ kind, text, minorities }) => [
    kind,
    text,
    minorities.length,
  ]);
  expect(told).toEqual([
    ['automatic-ban', 'n02 banned automatically: bad data', 0],
    ['automatic-ban', 'n03 banned automatically: bad data', 2],
    ['automatic-ban', 'n04 banned automatically: bad data', 2],
    ['end', 'automatic ban of n02 ended', 0],
  ]);

  watches.n01.follow(() => []);
  const records = readAutomaticBans(nodeFolder(testnet.dir, 'n01'));
  expect(records.map(({ endedMs }) => endedMs !== null)).toEqual([true, true, true, true]);
});
