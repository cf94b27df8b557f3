/** `wattmesh peers`: lists a node's peers, and adds, drops, bans and unbans them. */

import type { Argv } from 'yargs';
import { displayName, findHome, type HomeNames } from '../../../chain/protocol/home-names.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { timeText } from '../../../outputs/reports/format.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { durationMs } from '../../../platform/util/duration-option.ts';
import { spanText } from '../../../platform/util/time.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { connectToNode, listHomeNames } from '../../connect.ts';
import { type NodeOptions, requiredString, withNodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';

/** Each row starts with a peer id. On a testnet, the peer's name comes before it. */
function peerLines(
  homes: readonly HomeNames[],
  head: string[],
  rows: string[][],
  whyEmpty: string,
): string[] {
  if (rows.length === 0) return [whyEmpty];
  if (homes.length === 0) return tableLines(head, rows);

  const findName = (id: string) => (homes.some(({ peerId }) => peerId === id) ? displayName(homes, id) : '-');
  return tableLines(
    ['NAME', ...head],
    rows.map((row) => [findName(row[0]!), ...row]),
  );
}

type Peer = Result<'net_peers'>[number];

const SILENT_NOTE = 'silent: the peer does not answer a ping, and is dropped after about a minute of silence';

/** A silent peer's last round trip would make it look healthy. */
function formatRoundTrip({ isSilent, rttMs }: Peer): string {
  if (isSilent) return 'silent';
  return rttMs === null ? '-' : String(rttMs);
}

function formatPeerRow(peer: Peer): string[] {
  return [
    peer.peerId,
    peer.address.replace(/\/p2p\/[^/]*/g, ''),
    peer.direction,
    String(peer.score),
    formatRoundTrip(peer),
    peer.rttAgeMs === null ? '-' : spanText(peer.rttAgeMs),
    peer.meshTopics.join(' '),
  ];
}

const describeEnd = (untilMs: number | null): string => (untilMs === null ? 'unbanned' : timeText(untilMs));

async function listPeers(args: NodeOptions & { banned: boolean }): Promise<void> {
  const { client } = await connectToNode(args);
  const homes = args.json ? [] : await listHomeNames(client);

  if (args.banned) {
    const bans = await client.call('net_bans');
    const rows = bans.map(({ peerId, reason, untilMs }) => [peerId, describeEnd(untilMs), reason]);
    return printResult(args.json, bans, () =>
      peerLines(homes, ['PEER', 'UNTIL', 'REASON'], rows, 'no peers are banned'),
    );
  }

  const peers = await client.call('net_peers');
  const head = ['PEER', 'ADDRESS', 'DIRECTION', '>SCORE', '>RTT ms', '>RTT AGE', 'MESH'];
  printResult(args.json, peers, () => [
    ...peerLines(
      homes,
      head,
      peers.map(formatPeerRow),
      'no peers are connected; for the cause, see: wattmesh status',
    ),
    ...(peers.some(({ isSilent }) => isSilent) ? [SILENT_NOTE] : []),
  ]);
}

const connectToOwnNode = (args: NodeOptions) => connectToNode(args, { ownByDefault: true });

function withPeer(y: Argv) {
  return withNodeOptions(y).positional('peer', requiredString("Peer id, or a testnet node's name"));
}

/** Connects to the node, and finds the id and the display name of the peer that the user named. */
async function findPeer(args: NodeOptions & { peer: string }) {
  const { client } = await connectToOwnNode(args);
  const homes = await listHomeNames(client);
  const peerId = findHome(homes, args.peer)?.peerId ?? args.peer;

  return { client, peerId, name: displayName(homes, args.peer) };
}

function addCommand(y: Argv): Argv {
  return y.command(
    'add <address>',
    'Connect to a node, and keep reconnecting to it',
    (options) =>
      withNodeOptions(options)
        .positional('address', requiredString('Its p2p address'))
        .example('$0 peers add /dns4/hub.example.org/tcp/4001', 'Wait for the connection'),
    async (args) => {
      const { client } = await connectToOwnNode(args);
      const added = await client.call('net_addPeer', { address: args.address });
      printResult(args.json, added, () => [`Connected to ${added.peerId}. The node remembers its address.`]);
    },
  );
}

function dropCommand(y: Argv): Argv {
  return y.command(
    'drop <peer>',
    'Disconnect a peer, and forget its added address',
    (options) => withPeer(options).example('$0 peers drop n04 --node n03', 'Disconnect two testnet nodes'),
    async (args) => {
      const { client, peerId, name } = await findPeer(args);
      const dropped = await client.call('net_dropPeer', { peerId });

      printResult(args.json, dropped, () => [
        ...(dropped.wasConnected ? [`Disconnected ${name}.`] : []),
        ...(dropped.wasAdded ? [`Forgot the address that was added for ${name}.`] : []),
        `It may connect again. To keep it out: wattmesh peers ban ${dropped.peerId}`,
      ]);
    },
  );
}

/** A bare number is refused, because "--for 2" could mean seconds or hours. */
function parseBanMs(text: string): number {
  if (/^[\d.]+$/.test(text)) throw usageError(`--for ${text} has no unit`, 'use, for example, 30m, 2h or 7d');
  return durationMs('for', text);
}

function banCommand(y: Argv): Argv {
  return y.command(
    'ban <peer>',
    'Disconnect a peer and keep it out, also after a restart',
    (options) =>
      withPeer(options)
        .option('for', {
          type: 'string',
          requiresArg: true,
          describe: 'Length in real time, such as 30m, 2h or 7d (default: until unbanned)',
        })
        .example('$0 peers ban n04 --for 2h --node n03', 'Keep n04 away from n03 for two hours'),
    async (args) => {
      const length = args.for === undefined ? {} : { durationMs: parseBanMs(args.for) };
      const { client, peerId, name } = await findPeer(args);
      const ban = await client.call('net_banPeer', { peerId, ...length });

      printResult(args.json, ban, () => [
        `Banned ${name} until ${describeEnd(ban.untilMs)}. It ${ban.wasConnected ? 'is disconnected' : 'was not connected'}.`,
      ]);
    },
  );
}

function unbanCommand(y: Argv): Argv {
  return y.command(
    'unban <peer>',
    'Lift your ban of a peer, or an automatic one',
    (options) => withPeer(options).example('$0 peers unban n04 --node n03', 'Let n04 connect to n03 again'),
    async (args) => {
      const { client, peerId, name } = await findPeer(args);
      const lifted = await client.call('net_unbanPeer', { peerId });
      printResult(args.json, lifted, () => [
        lifted.wasBanned ? `Unbanned ${name}.` : `${name} is not banned.`,
      ]);
    },
  );
}

export function peersCommand(y: Argv): Argv {
  return y.command(
    'peers',
    'List connected peers, or add, drop or ban one',
    (options) => {
      for (const declare of [addCommand, dropCommand, banCommand, unbanCommand]) declare(options);

      return withNodeOptions(options)
        .option('banned', {
          type: 'boolean',
          default: false,
          global: false,
          describe: 'List banned peers instead',
        })
        .example('$0 peers --node n03', 'Query a testnet node')
        .example('$0 peers --banned', 'Show ban reasons and expiry times');
    },
    (args) => listPeers(args),
  );
}
