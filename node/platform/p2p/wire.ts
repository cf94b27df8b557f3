/** The layer between a socket and its encryption: it counts bytes, injects faults and writes each packet at once. */
import type { ConnectionProtector, MultiaddrConnection } from '@libp2p/interface';
import type { LinkFaults } from './faulty-transport.ts';
import type { Traffic } from './interface.ts';
import { listPieces, StreamLayer } from './stream-layer.ts';

/** A protector is libp2p's hook at this layer. This one leaves the bytes as they are. */
export interface Wire extends ConnectionProtector {
  traffic(): Traffic;
}

export function createWire(faults: LinkFaults | null): Wire {
  let receivedBytes = 0;
  let sentBytes = 0;

  return {
    traffic: () => ({ receivedBytes, sentBytes }),
    async protect(socket: MultiaddrConnection) {
      // A circuit's bytes pass through the connection to its relay.
      if (socket.remoteAddr.toString().includes('/p2p-circuit')) return socket;

      // With a listener, the socket no longer keeps bytes between the steps of the handshake; the layer does.
      socket.addEventListener('message', ({ data }) => {
        receivedBytes += data.byteLength;
      });
      const send = (bytes: Uint8Array): boolean => {
        sentBytes += bytes.length;
        return socket.send(bytes);
      };

      const write = faults?.shapeWrites(socket, send) ?? send;
      // A packet's length, ciphertext and tag would otherwise take a system call each.
      return new StreamLayer(socket, (data) => write(Buffer.concat(listPieces(data))));
    },
  };
}
