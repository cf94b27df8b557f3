/** What the owner of a running node does to its peers: add, drop, ban and unban. */

import type { Connection } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import { WattmeshError } from '../util/errors.ts';
import { type DialAddress, parseAddress, parsePeerId } from './addresses/addresses.ts';
import { classifyDialError, DIAL_RESULTS } from './addresses/dial-results.ts';
import { DIAL_TIMEOUT_MS, type Dialer, isSelfDial } from './dialling/dialer.ts';
import type { PeerControls } from './interface.ts';
import type { PeerParts } from './parts.ts';
import type { LinkParts } from './peers/links.ts';
import type { Penalties } from './penalties.ts';
import { withDeadline } from './transport/frames.ts';

interface ControlParts extends PeerParts, Pick<LinkParts, 'host'> {
  penalties: Penalties;
  dialer: Dialer;
  stopping: AbortSignal;
}

interface Failure {
  text: string;
  remedy: string | null;
}

/** A members-only node ignores a node of an open chain, which starts no membership handshake. */
const UNIDENTIFIED: Failure = {
  text: 'a node answers there, but does not identify itself',
  remedy: 'it may admit only the members of another chain; both nodes need the same genesis.json',
};

function invalidPeer(message: string, remedy: string): WattmeshError {
  return new WattmeshError({ code: 'PEER_INVALID', message, remedy });
}

const ownNodeError = (): WattmeshError => invalidPeer('that is this node itself', 'name another node');

function requirePeerId({ node }: ControlParts, text: string): string {
  const peerId = parsePeerId(text);
  if (peerId === null) throw invalidPeer(`"${text}" is not a peer id`, 'copy the id from: wattmesh peers');
  if (peerId === node.peerId.toString()) throw ownNodeError();
  return peerId;
}

function notAddedError({ endpoint }: DialAddress, { text, remedy }: Failure): WattmeshError {
  return new WattmeshError({
    code: 'PEER_NOT_ADDED',
    message: `${endpoint} was not added: ${text}`,
    remedy: remedy ?? 'try again',
  });
}

function explainDialError({ gate, choices, penalties }: ControlParts, error: unknown): Failure {
  const result = classifyDialError(error);

  // An address need not name its peer, so only the gate knows whom it has just refused.
  const peerId = gate.lastRefused();
  if (result === 'blocked' && (choices.isBanned(peerId) || penalties.isBanned(peerId)))
    return { text: 'the peer is banned here', remedy: `lift the ban: wattmesh peers unban ${peerId}` };

  return DIAL_RESULTS[result];
}

/** Opens a connection to this very address: one through another would not show that the address is right. */
async function connectTo(
  { node }: ControlParts,
  address: DialAddress,
  signal: AbortSignal,
): Promise<Connection> {
  const open = node.getConnections().find(({ remoteAddr, status }) => {
    const used = status === 'open' ? parseAddress(remoteAddr.toString()) : null;
    return used?.text === address.text || used?.endpoint === address.text;
  });
  return open ?? node.dial(multiaddr(address.text), { signal, force: true });
}

/** Waits until the node at an address is a peer, and returns its id. */
async function meetPeer(parts: ControlParts, address: DialAddress): Promise<string> {
  const { admission, links, stopping } = parts;
  let isOpen = false;

  const { peerId, outcome } = await withDeadline(DIAL_TIMEOUT_MS, stopping, async (signal) => {
    const connection = await connectTo(parts, address, signal);
    isOpen = true;
    return { peerId: connection.remotePeer.toString(), outcome: await links.whenIntroduced(connection) };
  }).catch((error: unknown) => {
    if (isSelfDial(error)) throw ownNodeError();
    throw notAddedError(address, isOpen ? UNIDENTIFIED : explainDialError(parts, error));
  });

  if (links.isUp(peerId)) return peerId;
  if (outcome === 'other-chain') throw notAddedError(address, DIAL_RESULTS[outcome]);
  throw notAddedError(address, DIAL_RESULTS[admission.isRefused() ? 'not-member' : 'closed']);
}

/** Removes the added addresses that `isOutdated` picks, and adds `fresh`. Returns how many it removed. */
function replaceAdded(
  { choices, book }: ControlParts,
  isOutdated: (address: DialAddress) => boolean,
  fresh: string[] = [],
): number {
  const outdated = choices.listAdded().filter((text) => isOutdated(parseAddress(text)!));
  if (outdated.length + fresh.length === 0) return 0;

  choices.change({ added: [...choices.listAdded().filter((text) => !outdated.includes(text)), ...fresh] });
  for (const text of outdated) book.removeSeed(text);
  for (const text of fresh) book.addSeed(text);
  return outdated.length;
}

async function addPeer(parts: ControlParts, text: string): ReturnType<PeerControls['add']> {
  const given = parseAddress(text);
  if (given === null) {
    throw invalidPeer(
      `"${text}" is not a peer address`,
      'write it as /dns4/HOST/tcp/PORT or /ip4/ADDRESS/tcp/PORT, as "status" prints it on the other node',
    );
  }

  // Only an address that worked is kept, since a mistyped one would be redialled for ever.
  const peerId = await meetPeer(parts, given);
  const address = `${given.endpoint}/p2p/${peerId}`;
  replaceAdded(parts, (old) => old.peerId === peerId || old.endpoint === given.endpoint, [address]);

  parts.settings.log('info', 'peer added by the owner', { peerId, address });
  return { peerId, address };
}

function dropPeer(parts: ControlParts, peerId: string): ReturnType<PeerControls['drop']> {
  const wasConnected = parts.links.isUp(peerId);
  const wasAdded = replaceAdded(parts, (old) => old.peerId === peerId) > 0;
  if (!wasConnected && !wasAdded) {
    throw new WattmeshError({
      code: 'PEER_NOT_FOUND',
      message: `${peerId} is neither connected nor added`,
      remedy: 'list the connected peers: wattmesh peers',
    });
  }

  parts.settings.log('info', 'peer dropped by the owner', { peerId });
  parts.links.cut(peerId, 'dropped by the owner');
  return { peerId, wasConnected, wasAdded };
}

export function createControls(parts: ControlParts): PeerControls {
  const { settings, links, book, choices, penalties, dialer, host } = parts;
  const listOtherBans = (peerId: string) => choices.listBans().filter((ban) => ban.peerId !== peerId);

  return {
    add: (address) => addPeer(parts, address),
    drop: (peer) => dropPeer(parts, requirePeerId(parts, peer)),
    ban(peer, durationMs) {
      const peerId = requirePeerId(parts, peer);
      const ban = { peerId, untilMs: durationMs === null ? null : Date.now() + durationMs };
      const wasConnected = links.isUp(peerId);

      choices.change({ bans: [...listOtherBans(peerId), ban] });
      settings.log('info', 'peer banned by the owner', ban);
      host.onBansChange();
      links.cut(peerId, 'banned by the owner');
      return { ...ban, wasConnected };
    },
    unban(peer) {
      const peerId = requirePeerId(parts, peer);
      const wasBanned = choices.isBanned(peerId) || penalties.isBanned(peerId);
      if (!wasBanned) return { peerId, wasBanned };

      if (choices.isBanned(peerId)) choices.change({ bans: listOtherBans(peerId) });
      penalties.lift(peerId);
      settings.log('info', 'ban lifted by the owner', { peerId });
      host.onBansChange();

      book.retryAll();
      dialer.wake();
      return { peerId, wasBanned };
    },
  };
}
