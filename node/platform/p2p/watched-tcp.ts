import type { MultiaddrConnection, Upgrader } from '@libp2p/interface';
import { tcp } from '@libp2p/tcp';

/** Internals of libp2p's TCP connection: bytes leave through `sendData` and arrive in `onData`. */
export interface RawConnection extends MultiaddrConnection {
  sendData(data: Iterable<Uint8Array> & { byteLength: number }): {
    sentBytes: number;
    canSendMore: boolean;
  };
  onData(data: { byteLength: number }): void;
  sendClose(options?: unknown): Promise<void>;
  safeDispatchEvent(type: 'drain'): boolean;
}

/** libp2p's TCP transport, passing every connection to `watch` before it is encrypted. */
export function watchedTcp(watch: (connection: RawConnection) => void): ReturnType<typeof tcp> {
  const wrap = (upgrader: Upgrader): Upgrader => {
    const wrapped = Object.create(upgrader) as Upgrader;
    wrapped.upgradeInbound = (connection, options) => {
      watch(connection as RawConnection);
      return upgrader.upgradeInbound(connection, options);
    };
    wrapped.upgradeOutbound = ((connection: MultiaddrConnection, options: never) => {
      watch(connection as RawConnection);
      return upgrader.upgradeOutbound(connection, options);
    }) as Upgrader['upgradeOutbound'];
    return wrapped;
  };
  return (components) => {
    const transport = tcp()(components);
    const dial = transport.dial.bind(transport);
    const createListener = transport.createListener.bind(transport);
    transport.dial = (address, options) => dial(address, { ...options, upgrader: wrap(options.upgrader) });
    transport.createListener = (options) => createListener({ ...options, upgrader: wrap(options.upgrader) });
    return transport;
  };
}
