/** The layer between a socket and its encryption: it counts bytes, injects faults and writes each packet at once. */
import type { ConnectionProtector, MultiaddrConnection } from '@libp2p/interface';
import type { Ends, LinkFaults } from '../faults/faulty-transport.ts';
import type { Traffic } from '../interface.ts';
import { listPieces, StreamLayer } from './stream-layer.ts';

/** The layer as a connection protector, which is libp2p's hook below encryption. It adds nothing to the bytes. */
export interface Wire extends ConnectionProtector {
  traffic(): Traffic;
}

export function createWire(faults: LinkFaults | null): Wire {
  let receivedBytes = 0;
  let sentBytes = 0;
  let connections = 0;

  return {
    traffic: () => ({ receivedBytes, sentBytes, connections }),
    async protect(socket: MultiaddrConnection) {
      connections++;
      // A circuit's bytes pass through the connection to its relay.
      if (socket.remoteAddr.toString().includes('/p2p-circuit')) return socket;

      const plain: Ends = {
        send(bytes) {
          sentBytes += bytes.length;
          return socket.send(bytes);
        },
        receive(bytes) {
          receivedBytes += bytes.length;
          layer.onData(bytes);
        },
      };
      const { send, receive } = faults?.shapeConnection(socket, plain) ?? plain;

      // With a listener, the socket no longer keeps bytes between the steps of the handshake; the layer does.
      const layer = new StreamLayer(
        socket,
        // A packet's length, ciphertext and tag would otherwise take a system call each.
        (data) => send(Buffer.concat(listPieces(data))),
        (data) => receive(data.subarray()),
      );
      return layer;
    },
  };
}
