import { type Broker, startBroker } from '../broker.ts';
import { brokerPassword } from '../credentials.ts';
import { createMeterPublisher, type PublisherOptions } from '../publisher.ts';
import type { ReadingStore } from '../reading-store.ts';
import { gatewayOf, openStore, signerOf, silentLog, sourceOf } from './helpers.ts';

const SECRET = new Uint8Array(32).fill(3);

export async function startNode(dir: string, port: number): Promise<{ broker: Broker; store: ReadingStore }> {
  const store = await openStore(dir);
  const gateway = gatewayOf(store, { meters: [sourceOf({ meterKey: signerOf(1).publicKey })] });
  const { meters, meterOf, receive } = gateway;
  const broker = await startBroker({
    host: '127.0.0.1',
    port,
    meters,
    meterOf,
    receive,
    secret: SECRET,
    log: silentLog,
  });
  return { broker, store };
}

export const publisherOf = (port: number, given: Partial<PublisherOptions> = {}) =>
  createMeterPublisher({
    url: `mqtt://127.0.0.1:${port}`,
    meterId: 'm1',
    password: brokerPassword(SECRET, 'm1'),
    confirm: 'puback',
    nowMs: Date.now,
    log: silentLog,
    retryMs: 20,
    ...given,
  });
