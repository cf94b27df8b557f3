import type { Connection, IdentifyResult } from '@libp2p/interface';
import { peerIdFromString } from '@libp2p/peer-id';
import type { AddressBook } from './address-book.ts';
import { parseAddress } from './addresses.ts';
import type { Admission } from './admission.ts';
import type { Gate } from './gate.ts';
import { GUEST_PROTOCOL_ID } from './genesis-protocol.ts';
import type { Ban, PeerInfo } from './interface.ts';
import type { Names } from './names.ts';
import type { Node } from './node.ts';
import type { Penalties } from './penalties.ts';
import type { Settings } from './settings.ts';
import { PEERS_PROTOCOL } from './settings.ts';

const IDENTIFY_WITHIN_MS = 60_000;
/** A closed stream never reopens automatically. */
const CLOSED_STREAM_MS = 2_000;
const GOSSIP_WITHIN_MS = 20_000;
const SETTLED_AFTER_MS = 10_000;
const MAX_AGENT_CHARS = 64;

interface Link {
  connectedAtMs: number;
  up: boolean;
  agent: string;
  gossipMissingSinceMs: number | null;
}

/** Tracks connected peers that are on our chain, and disconnects peers. */
export interface Links {
  /** False if the peer must be ignored; otherwise marks the peer as up. */
  admit(peerId: string): boolean;
  isUp(peerId: string): boolean;
  upPeers(): string[];
  connection(peerId: string): Connection | null;
  isLoopback(peerId: string): boolean;
  infos(): PeerInfo[];
  penalise(peerId: string, points: number, reason: string): void;
  /** Closes every connection that the gate denies now. */
  enforce(): void;
  cut(peerId: string, reason: string): void;
  /** Closes links that never identified or lost their gossip stream; resets the dial back-off of stable ones. */
  inspect(): void;
}

export interface LinkParts {
  settings: Settings;
  names: Names;
  node: Node;
  gate: Gate;
  admission: Admission;
  book: AddressBook;
  penalties: Penalties;
  /** The host's callbacks, which never throw. */
  onUp(peerId: string): void;
  onDown(peerId: string): void;
  onIntroduced(introduction: { peerId: string; protocols: readonly string[] }): void;
}

/** Subscribes to the node's events; `node` must not have been started yet. */
export function createLinks(parts: LinkParts): Links {
  const { settings, node, gate, admission, penalties } = parts;
  const { log, now } = settings;
  const links = new Map<string, Link>();

  const connections = (peerId: string): Connection[] => node.getConnections(peerIdFromString(peerId));
  const open = (peerId: string): Connection[] =>
    connections(peerId).filter((c) => c.status === 'open' && admission.standing(c) !== 'stranger');
  const cut = (peerId: string, reason: string): void => {
    for (const connection of connections(peerId)) connection.abort(new Error(reason));
  };
  const linkOf = (peerId: string): Link => {
    let link = links.get(peerId);
    if (link === undefined) {
      link = { connectedAtMs: now(), up: false, agent: '', gossipMissingSinceMs: null };
      links.set(peerId, link);
    }
    return link;
  };
  const admit = (peerId: string): boolean => {
    const connection = open(peerId)[0];
    if (connection === undefined || gate.denies(peerId, connection.direction)) return false;
    const link = linkOf(peerId);
    if (!link.up) {
      link.up = true;
      log('info', 'peer up', { peerId, address: connection.remoteAddr.toString() });
      parts.onUp(peerId);
    }
    return true;
  };
  const upPeers = (): string[] => [...links].filter(([, link]) => link.up).map(([peerId]) => peerId);

  followEvents(parts, { links, linkOf, admit, cut });
  return {
    admit,
    cut,
    upPeers,
    isUp: (peerId) => links.get(peerId)?.up === true,
    connection: (peerId) => open(peerId)[0] ?? null,
    isLoopback: (peerId) => open(peerId).some(overLoopback),
    infos: () => upPeers().flatMap((id) => describe(parts, id, linkOf(id), open(id)[0])),
    penalise(peerId, points, reason) {
      const ban = penalties.add(peerId, points, reason);
      log('debug', 'peer penalised', { peerId, points, reason, total: penalties.points(peerId) });
      if (ban !== null) announceBan(parts, ban, cut);
    },
    enforce() {
      for (const connection of node.getConnections()) {
        if (!gate.denies(connection.remotePeer.toString(), connection.direction)) continue;
        connection.abort(new Error('link denied'));
      }
    },
    inspect() {
      admission.review();
      for (const [peerId, link] of links) inspectLink(parts, peerId, link, cut);
    },
  };
}

function announceBan(parts: LinkParts, ban: Ban, cut: Links['cut']): void {
  parts.settings.log('warn', 'peer banned', { ...ban });
  cut(ban.peerId, `banned: ${ban.reason}`);
}

function overLoopback(connection: Connection): boolean {
  return parseAddress(connection.remoteAddr.toString())?.loopback === true;
}

function describe(parts: LinkParts, peerId: string, link: Link, connection?: Connection): PeerInfo[] {
  if (connection === undefined) return [];
  const { node, names, settings } = parts;
  const { gossip } = node.services;
  return [
    {
      peerId,
      address: connection.remoteAddr.toString(),
      direction: connection.direction,
      connectedAtMs: link.connectedAtMs,
      agent: link.agent,
      meshTopics: settings.topics
        .filter((topic) => !settings.forwardedTopics.includes(topic))
        .filter((topic) => gossip.getMeshPeers(names.id(topic)).includes(peerId)),
      // Gossipsub has no score for a peer that never opened a gossip stream.
      score: Math.min(gossip.getScore(peerId), 0 - parts.penalties.points(peerId)),
      rttMs: connection.rtt ?? null,
    },
  ];
}

/** Forces a reconnect if the gossip stream failed to open: libp2p keeps the connection and gossipsub never retries. */
function inspectLink(parts: LinkParts, peerId: string, link: Link, cut: Links['cut']): void {
  const { node, book, settings } = parts;
  const { now, log } = settings;
  if (!link.up) {
    if (now() - link.connectedAtMs > IDENTIFY_WITHIN_MS) cut(peerId, 'not identified');
    return;
  }
  // After a quick reconnect, the closed stream of the previous connection may still be listed.
  const stream = node.services.gossip.streamsOutbound.get(peerId);
  if (stream?.rawStream.status === 'open') {
    link.gossipMissingSinceMs = null;
    if (now() - link.connectedAtMs > SETTLED_AFTER_MS) book.settle(peerId);
    return;
  }
  // Sources get no gossip stream.
  if (node.getConnections(peerIdFromString(peerId)).some((c) => parts.admission.standing(c) === 'source'))
    return;
  link.gossipMissingSinceMs ??= now();
  const limitMs = stream === undefined ? GOSSIP_WITHIN_MS : CLOSED_STREAM_MS;
  if (now() - link.gossipMissingSinceMs > limitMs) {
    log('warn', 'no gossip stream to a connected peer: reconnecting', { peerId });
    cut(peerId, 'gossip stream missing');
  }
}

interface LinkState {
  links: Map<string, Link>;
  linkOf(peerId: string): Link;
  admit(peerId: string): boolean;
  cut(peerId: string, reason: string): void;
}

function followEvents(parts: LinkParts, state: LinkState): void {
  const { node, names, settings, book } = parts;
  const peersProtocol = names.id(PEERS_PROTOCOL.name);
  const onIdentify = (result: IdentifyResult): void => {
    const peerId = result.peerId.toString();
    if (result.protocols.includes(GUEST_PROTOCOL_ID)) {
      // A guest disconnects by itself; one that stays is closed by the identify timeout.
      settings.log('debug', 'guest', { peerId, agent: printable(result.agentVersion) });
      return;
    }
    if (!result.protocols.includes(peersProtocol)) {
      settings.log('warn', 'peer of another chain', { peerId, agent: printable(result.agentVersion) });
      book.foreign(peerId);
      state.cut(peerId, 'another chain');
      return;
    }
    state.linkOf(peerId).agent = printable(result.agentVersion);
    book.own(peerId, result.listenAddrs.map(String), overLoopback(result.connection));
    if (!state.admit(peerId)) return;
    const protocols = result.protocols.flatMap((id) => names.name(id) ?? []);
    parts.onIntroduced({ peerId, protocols });
  };
  node.addEventListener('peer:connect', ({ detail }) => void state.linkOf(detail.toString()));
  node.addEventListener('peer:identify', ({ detail }) => onIdentify(detail));
  node.addEventListener('peer:disconnect', ({ detail }) => {
    const peerId = detail.toString();
    const up = state.links.get(peerId)?.up === true;
    state.links.delete(peerId);
    if (!up) return;
    settings.log('info', 'peer down', { peerId });
    parts.onDown(peerId);
  });
}

function printable(text: string | undefined): string {
  return (text ?? '').slice(0, MAX_AGENT_CHARS).replace(/[^\x20-\x7e]/g, '?');
}
