import type { Traffic } from './interface.ts';
import type { RawConnection } from './watched-tcp.ts';

/** Counts the bytes sent and received over connections. */
export interface TrafficCounter {
  /** Call before the connection has carried any data. */
  watch(connection: RawConnection): void;
  total(): Traffic;
}

export function createTrafficCounter(): TrafficCounter {
  let receivedBytes = 0;
  let sentBytes = 0;
  return {
    watch(connection) {
      const sendData = connection.sendData.bind(connection);
      const onData = connection.onData.bind(connection);
      connection.sendData = (data) => {
        const result = sendData(data);
        sentBytes += result.sentBytes;
        return result;
      };
      connection.onData = (data) => {
        receivedBytes += data.byteLength;
        onData(data);
      };
    },
    total: () => ({ receivedBytes, sentBytes }),
  };
}
