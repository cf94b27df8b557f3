import mqtt, { type MqttClient } from 'mqtt';
import { type Broker, startBroker } from '../broker.ts';
import { brokerPassword, brokerSecret } from '../credentials.ts';
import type { Gateway, Message } from '../gateway.ts';
import type { ReadingStore } from '../reading-store.ts';
import { gatewayOf, openStore, silentLog, sourceOf, withFolder } from './helpers.ts';

export const SECRET = brokerSecret(new Uint8Array(32).fill(7));

interface World {
  broker: Broker;
  store: ReadingStore;
  gateway: Gateway;
  /** Connects a user, with its own password unless another is given. */
  join(user: string, password?: string, clientId?: string): Promise<MqttClient>;
  /** The fields of the broker's warnings. */
  warnings: object[];
}

export async function withBroker(
  body: (world: World) => Promise<void>,
  receive?: (message: Message, gateway: Gateway) => Promise<unknown>,
  meters = [sourceOf(), sourceOf({ meterId: 'm2' })],
): Promise<void> {
  await withFolder(async (dir) => {
    const store = await openStore(dir);
    const gateway = gatewayOf(store, { meters });
    const warnings: object[] = [];
    const broker = await startBroker({
      host: '127.0.0.1',
      port: 0,
      meters: gateway.meters,
      meterOf: gateway.meterOf,
      secret: SECRET,
      receive: (message) => receive?.(message, gateway) ?? gateway.receive(message),
      log: { ...silentLog, warn: (fields) => void warnings.push(fields) },
      maxClients: 4,
    });
    const clients: MqttClient[] = [];
    const join = (
      user: string,
      password = brokerPassword(SECRET, user),
      clientId = `client-${clients.length}`,
    ) => {
      const client = mqtt.connect(broker.url, { username: user, password, clientId, reconnectPeriod: 0 });
      clients.push(client);
      return new Promise<MqttClient>((resolve, reject) => {
        client.once('connect', () => resolve(client));
        client.once('error', reject);
        client.once('close', () => reject(new Error('closed')));
      });
    };
    try {
      await body({ broker, store, gateway, join, warnings });
    } finally {
      for (const client of clients) client.end(true);
      await broker.close();
      await store.close();
    }
  });
}
