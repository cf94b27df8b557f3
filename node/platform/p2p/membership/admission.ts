/** The membership handshake that opens every connection of a members-only network (docs/protocol/admission.md). */
import { timingSafeEqual } from 'node:crypto';
import type { Connection } from '@libp2p/interface';
import { decode, encode } from '../../../chain/protocol/codec.ts';
import type { Membership } from '../interface.ts';
import type { Node } from '../node.ts';
import { createResponder, sendRequest } from '../requests/streams.ts';
import type { Settings } from '../settings.ts';
import { asError } from '../transport/frames.ts';
import { genesisToken, Hello, listProvenKeys, proveKeys } from './credentials.ts';

export const ADMISSION_PROTOCOL_ID = '/wattmesh/admission/1';
const LIMITS = { name: 'admission', maxRequestBytes: Hello.maxSize, maxResponseBytes: Hello.maxSize };
const HANDSHAKE_TIMEOUT_MS = 30_000;
/** Further connections of non-members displace the oldest, so idle ones cannot use up the connection limit. */
const MAX_NON_MEMBERS = 64;

/**
 * What a peer has proven. A `source` holds the genesis and claims a longer chain, under keys unknown here. It may have
 * joined while this node was offline, so this node downloads from it and serves it nothing.
 */
export type PeerStanding = 'member' | 'source' | 'stranger';

const MAX_AGE_MS: Readonly<Record<PeerStanding, number>> = {
  member: Number.POSITIVE_INFINITY,
  source: 300_000,
  stranger: 60_000,
};

export interface Admission {
  standing(connection: Connection): PeerStanding;
  /** Resolves when the handshake that this node started on the connection has ended. Never rejects. */
  whenHandshakeEnds(connection: Connection): Promise<void>;
  /** Closes connections whose standing has changed or expired. */
  review(): void;
  /** Whether the last peer that answered a handshake refused this node. */
  isRefused(): boolean;
}

export const OPEN_ADMISSION: Admission = {
  standing: () => 'member',
  whenHandshakeEnds: async () => {},
  review: () => {},
  isRefused: () => false,
};

interface Session {
  standing: PeerStanding;
  keys: Uint8Array[];
  readonly openedMs: number;
  handshake?: Promise<void>;
}

interface AdmissionParts {
  settings: Settings;
  membership: Membership;
  node: Node;
  stopping: AbortSignal;
  penalise(peerId: string, points: number, reason: string): void;
}

interface AdmissionState extends AdmissionParts {
  readonly sessions: Map<Connection, Session>;
  isRefused: boolean;
}

function encodeOwnHello({ membership, node }: AdmissionState, connection: Connection): Uint8Array {
  const pair = { from: node.peerId.toString(), to: connection.remotePeer.toString() };
  return encode(Hello, {
    refused: false,
    genesisToken: genesisToken(membership.genesisBytes, pair),
    work: membership.work(),
    proofs: proveKeys(membership.signers, membership.genesisRoot, pair),
  });
}

/** Records the peer's standing; false if it is not admitted. */
function accept(state: AdmissionState, connection: Connection, hello: Hello | null): boolean {
  const { membership, node, settings } = state;
  const session = state.sessions.get(connection);
  if (hello === null || session?.standing !== 'stranger') return false;
  const pair = { from: connection.remotePeer.toString(), to: node.peerId.toString() };
  if (!timingSafeEqual(hello.genesisToken, genesisToken(membership.genesisBytes, pair))) return false;
  session.keys = listProvenKeys(membership, hello.proofs, pair);
  const status = membership.statusOf(session.keys);
  if (status === 'current') session.standing = 'member';
  else if (status === 'unknown' && hello.work > membership.work()) session.standing = 'source';
  else return false;
  // Identification starts gossip and marks the link as up.
  node.services.identify.identify(connection).catch((error: unknown) => {
    settings.log('debug', 'peer did not identify', { peerId: pair.from, err: error });
    connection.abort(asError(error));
  });
  return true;
}

async function sendHello(state: AdmissionState, connection: Connection): Promise<void> {
  const { settings, stopping } = state;
  const peerId = connection.remotePeer.toString();
  try {
    const bytes = await sendRequest(
      connection,
      encodeOwnHello(state, connection),
      { ...LIMITS, timeoutMs: HANDSHAKE_TIMEOUT_MS },
      {
        protocolId: ADMISSION_PROTOCOL_ID,
        stopping,
        penalise: (points, reason) => state.penalise(peerId, points, reason),
      },
    );
    const reply = decode(Hello, bytes);
    const isRefused = reply?.refused === true;
    if (isRefused && !state.isRefused)
      settings.log('warn', 'refused by a peer: no key of this node is a member of its chain', { peerId });
    state.isRefused = isRefused;
    if (isRefused || !accept(state, connection, reply)) connection.abort(new Error('not a member'));
  } catch (error) {
    settings.log('debug', 'membership handshake failed', { peerId, err: error });
    connection.abort(asError(error));
  }
}

function onOpen(state: AdmissionState, connection: Connection): void {
  const outsiders = [...state.sessions].filter(([, { standing }]) => standing !== 'member');
  if (outsiders.length >= MAX_NON_MEMBERS) outsiders[0]![0].abort(new Error('too many non-members'));
  const session: Session = { standing: 'stranger', keys: [], openedMs: state.settings.now() };
  state.sessions.set(connection, session);
  if (connection.direction === 'outbound') session.handshake = sendHello(state, connection);
}

/**
 * Says why a connection must be closed; null if it may stay. A source that turns out to be a member reconnects, because
 * gossip starts only with a connection.
 */
function findReasonToClose({ membership, settings }: AdmissionState, session: Session): string | null {
  const { standing, keys, openedMs } = session;
  if (settings.now() - openedMs > MAX_AGE_MS[standing]) return 'membership not proven';
  if (standing === 'stranger') return null;
  const status = membership.statusOf(keys);
  if (status === (standing === 'member' ? 'current' : 'unknown')) return null;
  return status === 'current' ? 'reconnecting as a member' : 'membership ended';
}

/** Runs the membership handshake on every new connection. `node` must not have been started yet. */
export async function createAdmission(parts: AdmissionParts): Promise<Admission> {
  const { node, settings, stopping, penalise } = parts;
  const state: AdmissionState = { ...parts, sessions: new Map(), isRefused: false };
  const { sessions } = state;
  node.addEventListener('connection:open', ({ detail }) => onOpen(state, detail));
  node.addEventListener('connection:close', ({ detail }) => void sessions.delete(detail));
  const answerer = createResponder({
    limits: LIMITS,
    handlerTimeoutMs: HANDSHAKE_TIMEOUT_MS,
    stopping,
    log: settings.log,
    admit: () => true,
    penalise,
    async answer(peerId, bytes, connection) {
      if (accept(state, connection, decode(Hello, bytes))) return encodeOwnHello(state, connection);
      settings.log('debug', 'non-member refused', { peerId });
      return encode(Hello, { ...Hello.defaultValue(), refused: true });
    },
  });
  await node.handle(ADMISSION_PROTOCOL_ID, answerer, { maxInboundStreams: 1 });
  return {
    standing(connection) {
      const session = sessions.get(connection);
      return session === undefined || findReasonToClose(state, session) !== null
        ? 'stranger'
        : session.standing;
    },
    whenHandshakeEnds: async (connection) => sessions.get(connection)?.handshake,
    review() {
      for (const [connection, session] of sessions) {
        const reason = findReasonToClose(state, session);
        if (reason === null) continue;
        const level = session.standing === 'stranger' ? 'debug' : 'info';
        settings.log(level, 'closing connection', { peerId: connection.remotePeer.toString(), reason });
        sessions.delete(connection);
        connection.abort(new Error(reason));
      }
    },
    isRefused: () => state.isRefused,
  };
}
