import type { Libp2pEvents, MultiaddrConnection } from '@libp2p/interface';
import type { LinkShape } from '../interface.ts';
import { createDownloadLine } from './download-line.ts';
import { ANY_PEER } from './link-rules.ts';
import { createShapedLink, type ShapedLink, type ShapedLinkParts } from './shaped-link.ts';

/** Both directions of a connection. */
export interface Ends {
  /** Writes to the peer. Returns false if the writer must pause until `drain`. */
  send(bytes: Uint8Array): boolean;
  receive(bytes: Uint8Array): void;
}

/** Injects faults below encryption, so they affect gossip, requests and pings alike. */
export interface LinkFaults {
  /** Wraps both directions of a connection, so that their bytes pass through the faults. */
  shapeConnection(connection: MultiaddrConnection, ends: Ends): Ends;
  /** Records the peer id, which for an inbound connection is known only after the handshake. */
  onOpen(event: Libp2pEvents['connection:open']): void;
  /** Aborts the connections that lost outgoing bytes to a fault that has ended, so that their peers reconnect. */
  heal(): void;
}

interface Watched {
  connection: MultiaddrConnection;
  link: ShapedLink;
  peerId: string | null;
}

const REAL_TIME: Pick<ShapedLinkParts, 'nowMs' | 'after'> = {
  nowMs: () => performance.now(),
  after(delayMs, run) {
    const timer = setTimeout(run, delayMs);
    return { cancel: () => clearTimeout(timer) };
  },
};

/**
 * Creates a node's fault injector. `shape` is called on every read and write; `null` passes the bytes through
 * unchanged.
 */
export function createLinkFaults(shape: (peerId: string) => LinkShape | null): LinkFaults {
  const watched = new Set<Watched>();
  const openDownload = createDownloadLine(REAL_TIME);

  return {
    shapeConnection(connection, { send, receive }) {
      const findShape = (): LinkShape | null => (entry.peerId === null ? null : shape(entry.peerId));
      const link = createShapedLink({
        ...REAL_TIME,
        shape: findShape,
        // The socket buffers writes even while it signals backpressure; the link's own limit applies.
        deliver(bytes) {
          if (connection.status === 'open') send(bytes);
        },
        onRoom: () => void connection.dispatchEvent(new Event('drain')),
        random: Math.random,
      });
      const entry: Watched = { connection, link, peerId: readDialledPeerId(connection) };

      // A fault of the whole line also affects the handshake of a peer that is still unknown.
      const findLine = (): LinkShape | null => shape(entry.peerId ?? ANY_PEER);
      const download = openDownload({
        bytesPerMs: () => findLine()?.downloadBytesPerMs ?? null,
        deliver: receive,
      });

      // After a black hole, a connection that lost bytes stays silent, and the nodes must find that out by themselves.
      let hasLostBytes = false;
      const losesBytes = (): boolean => {
        hasLostBytes ||= findLine()?.blackHole === true;
        return hasLostBytes;
      };

      watched.add(entry);
      connection.addEventListener('close', () => {
        link.clear();
        download.clear();
        watched.delete(entry);
      });

      return {
        send: (bytes) =>
          losesBytes() || (link.isBusy() || findShape() !== null ? link.send(bytes) : send(bytes)),
        receive(bytes) {
          if (!losesBytes()) download.receive(bytes);
        },
      };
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

function readDialledPeerId(connection: MultiaddrConnection): string | null {
  if (connection.direction === 'inbound') return null;
  return /\/p2p\/([^/]+)$/.exec(connection.remoteAddr.toString())?.[1] ?? null;
}
