/** Acknowledges an external broker's messages once they are on disk, and gets them again after a failed write. */
import type { IPublishPacket, MqttClient } from 'mqtt';
import { isBug, markBug } from '../../platform/util/bugs.ts';
import type { MeteringLog } from './open-readings.ts';

const RETRY_MS = 500;

export interface AcknowledgementOptions {
  store(packet: IPublishPacket): Promise<unknown>;
  /** False from a failed write until the store is reopened. */
  canStore(): boolean;
  /** A broker resends unacknowledged messages only on a new connection. */
  reconnect(): void;
  log: MeteringLog;
}

/** Returns false if the message must be stored again. One that meets a bug would only meet it again. */
async function tryToStore({ store, log }: AcknowledgementOptions, packet: IPublishPacket): Promise<boolean> {
  try {
    await store(packet);
  } catch (error) {
    if (!isBug(error)) return false;
    log.warn({ topic: packet.topic, ...markBug(error) }, 'a message from the broker could not be read');
  }
  return true;
}

function acknowledge(client: MqttClient, { messageId }: IPublishPacket): void {
  // Message ids are only valid within their connection.
  if (!client.connected) return;

  const { _sendPacket } = client as unknown as { _sendPacket(packet: object, done: () => void): void };
  _sendPacket.call(client, { cmd: 'puback', messageId, reasonCode: 0 }, () => {});
}

/**
 * Defers the PUBACK until the message is stored. The library handles one message at a time and would otherwise wait for
 * the disk after each. Its own PUBACK is suppressed by an error that it discards (mqtt 5.16, handlers/publish).
 *
 * After a failed write, the client stays connected and retries that one message, while later ones stay with the broker.
 * It asks for those only once that message is stored, so a store that keeps failing causes no reconnection.
 */
export function acknowledgeLater(client: MqttClient, options: AcknowledgementOptions): void {
  let isWaiting = false;
  let hasLeftMessages = false;

  function retryLater(packet: IPublishPacket): void {
    const retry = async (): Promise<void> => {
      if (!client.connected) return;

      const isStored = options.canStore() && (await tryToStore(options, { ...packet, dup: true }));
      if (!isStored) return retryLater(packet);

      acknowledge(client, packet);
      if (!hasLeftMessages) isWaiting = false;
      else if (client.connected) options.reconnect();
    };
    setTimeout(() => void retry(), RETRY_MS).unref();
  }

  async function receive(packet: IPublishPacket): Promise<void> {
    if (!isWaiting && (await tryToStore(options, packet))) return acknowledge(client, packet);

    if (isWaiting) hasLeftMessages = true;
    else retryLater(packet);
    isWaiting = true;
  }

  client.handleMessage = (packet, done) => {
    if (packet.qos === 0) {
      void tryToStore(options, packet as IPublishPacket);
      return done();
    }

    void receive(packet as IPublishPacket);
    done(new Error('acknowledged once it is on disk'));
  };
}
