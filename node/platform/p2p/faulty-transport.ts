import type { Libp2pEvents, MultiaddrConnection } from '@libp2p/interface';
import type { LinkShape } from './interface.ts';
import { createShapedLink, type ShapedLink } from './shaped-link.ts';
import type { RawConnection } from './watched-tcp.ts';

/** Injects faults into outgoing bytes below encryption, so they affect gossip, requests and pings alike. */
export interface LinkFaults {
  /** Applies fault injection to a connection, before it is encrypted. */
  watch(connection: RawConnection): void;
  /** Records the peer id, which for an inbound connection is known only after the handshake. */
  onOpen(event: Libp2pEvents['connection:open']): void;
  /** Aborts connections that lost bytes and are no longer set to discard them. */
  heal(): void;
}

interface Watched {
  connection: MultiaddrConnection;
  link: ShapedLink;
  peerId: string | null;
}

/** `shape` is called on every write; `null` passes the bytes through unchanged. */
export function createLinkFaults(shape: (peerId: string) => LinkShape | null): LinkFaults {
  const watched = new Set<Watched>();
  return {
    watch(connection) {
      const peerId = peerOf(connection);
      const entry: Watched = { connection, peerId, link: null as unknown as ShapedLink };
      entry.link = intercept(connection, () => (entry.peerId === null ? null : shape(entry.peerId)));
      watched.add(entry);
      connection.addEventListener('close', () => {
        entry.link.clear();
        watched.delete(entry);
      });
    },
    onOpen({ detail }) {
      // The upgraded connection carries the peer id in its address, the bare one does not.
      const address = detail.remoteAddr.toString().replace(/\/p2p\/[^/]+$/, '');
      for (const entry of watched) {
        if (entry.peerId !== null || entry.connection.remoteAddr.toString() !== address) continue;
        entry.peerId = detail.remotePeer.toString();
      }
    },
    heal() {
      for (const { connection, link, peerId } of watched) {
        if (!link.hasHole() || (peerId !== null && shape(peerId)?.swallow === true)) continue;
        connection.abort(new Error('bytes of this link were lost'));
      }
    },
  };
}

function peerOf(connection: MultiaddrConnection): string | null {
  if (connection.direction === 'inbound') return null;
  return /\/p2p\/([^/]+)$/.exec(connection.remoteAddr.toString())?.[1] ?? null;
}

/** Inserts a shaped link between the connection and its socket. */
function intercept(connection: RawConnection, shape: () => LinkShape | null): ShapedLink {
  const sendData = connection.sendData.bind(connection);
  const sendClose = connection.sendClose.bind(connection);
  const link = createShapedLink({
    shape,
    // The socket buffers writes even while it signals backpressure; the link's own limit applies.
    deliver(bytes) {
      if (connection.status === 'open') sendData(singleList(bytes));
    },
    onRoom: () => void connection.safeDispatchEvent('drain'),
    nowMs: () => performance.now(),
    random: Math.random,
    after(delayMs, run) {
      const timer = setTimeout(run, delayMs);
      return { cancel: () => clearTimeout(timer) };
    },
  });
  connection.sendData = (data) => {
    if (!link.isBusy() && shape() === null) return sendData(data);
    let canSendMore = true;
    // Copy the bytes: the caller may reuse its buffers once they count as sent.
    for (const bytes of data) canSendMore = link.send(bytes.slice());
    return { sentBytes: data.byteLength, canSendMore };
  };
  connection.sendClose = (options) => {
    link.flush();
    return sendClose(options);
  };
  return link;
}

function singleList(bytes: Uint8Array): Iterable<Uint8Array> & { byteLength: number } {
  return Object.assign([bytes], { byteLength: bytes.length });
}
