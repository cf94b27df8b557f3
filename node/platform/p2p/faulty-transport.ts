import type { Libp2pEvents, MultiaddrConnection } from '@libp2p/interface';
import type { LinkShape } from './interface.ts';
import { createShapedLink, type ShapedLink } from './shaped-link.ts';

/** Returns false if the writer must pause until `drain`. */
type Write = (bytes: Uint8Array) => boolean;

/** Injects faults into outgoing bytes below encryption, so they affect gossip, requests and pings alike. */
export interface LinkFaults {
  /** Puts a shaped link before `send`. */
  shapeWrites(connection: MultiaddrConnection, send: Write): Write;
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
    shapeWrites(connection, send) {
      const findShape = (): LinkShape | null => (entry.peerId === null ? null : shape(entry.peerId));
      const link = createShapedLink({
        shape: findShape,
        // The socket buffers writes even while it signals backpressure; the link's own limit applies.
        deliver(bytes) {
          if (connection.status === 'open') send(bytes);
        },
        onRoom: () => void connection.dispatchEvent(new Event('drain')),
        nowMs: () => performance.now(),
        random: Math.random,
        after(delayMs, run) {
          const timer = setTimeout(run, delayMs);
          return { cancel: () => clearTimeout(timer) };
        },
      });

      const entry: Watched = { connection, link, peerId: peerOf(connection) };
      watched.add(entry);
      connection.addEventListener('close', () => {
        link.clear();
        watched.delete(entry);
      });
      return (bytes) => (link.isBusy() || findShape() !== null ? link.send(bytes) : send(bytes));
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
