import mqtt from 'mqtt';
import { describe, expect, it } from 'vitest';
import { until } from '../../platform/util/testing/until.ts';
import { connectGateway, type External } from './external.ts';
import type { Gateway } from './gateway.ts';
import { writePayload } from './payload.ts';
import { createMeterPublisher, type MeterPublisher, type PublisherOptions } from './publisher.ts';
import type { ReadingStore } from './reading-store.ts';
import {
  figuresOf,
  gatewayOf,
  openStore,
  readingOf,
  sequencesOf,
  silentLog,
  sourceOf,
  withFolder,
} from './testing/helpers.ts';
import { createMosquitto, MOSQUITTO, type Mosquitto } from './testing/mosquitto.ts';

interface World {
  dir: string;
  mosquitto: Mosquitto;
  store(): ReadingStore;
  startGateway(given?: { protocolVersion?: 4 | 5 }): Promise<{ gateway: Gateway; external: External }>;
  stopGateway(): Promise<void>;
  publisher(given?: Partial<PublisherOptions>): Promise<MeterPublisher>;
}

async function withMosquitto(body: (world: World) => Promise<void>, { guarded = false } = {}): Promise<void> {
  await withFolder(async (dir) => {
    const mosquitto = await createMosquitto(dir, { guarded, meterId: 'm1' });
    let store: ReadingStore | null = null;
    let external: External | null = null;
    const publishers: MeterPublisher[] = [];
    const world: World = {
      dir,
      mosquitto,
      store: () => store!,
      async startGateway({ protocolVersion = 5 } = {}) {
        store = await openStore(dir);
        const gateway = gatewayOf(store, {
          meters: [sourceOf(), sourceOf({ meterId: 'm2', map: 'tasmota', device: 'plug' })],
        });
        external = await connectGateway({
          url: mosquitto.url,
          clientId: 'wattmesh-test',
          username: 'gateway',
          protocolVersion,
          gateway,
          availabilityTopic: 'wattmesh/m1/availability',
          log: silentLog,
          retryMs: 20,
        });
        return { gateway, external };
      },
      async stopGateway() {
        await external?.close();
        await store?.close();
        external = null;
        store = null;
      },
      async publisher(given = {}) {
        const publisher = await createMeterPublisher({
          url: mosquitto.url,
          meterId: 'm1',
          confirm: 'stored',
          nowMs: Date.now,
          log: silentLog,
          retryMs: 20,
          resendMs: 200,
          ...given,
        });
        publishers.push(publisher);
        return publisher;
      },
    };
    try {
      await body(world);
    } finally {
      for (const publisher of publishers) await publisher.close();
      await world.stopGateway();
      await mosquitto.kill();
    }
  });
}

describe.skipIf(MOSQUITTO === null)('with mosquitto (skipped where it is not installed)', () => {
  for (const protocolVersion of [4, 5] as const) {
    it(`brings every reading to the disk once, MQTT version ${protocolVersion}`, () =>
      withMosquitto(async ({ mosquitto, startGateway, publisher, store }) => {
        await mosquitto.start();
        const { external } = await startGateway({ protocolVersion });
        const meter = await publisher({ protocolVersion });
        for (let n = 1; n <= 500; n++) meter.publish({ ...figuresOf(n), sequence: n });
        expect(await meter.settled(60_000)).toBe(true);
        expect(external.isUp()).toBe(true);
        expect(await sequencesOf(store())).toEqual(Array.from({ length: 500 }, (_, n) => n + 1));
        expect(meter.stats()).toMatchObject({ confirmed: 500, dropped: 0, waiting: 0 });
      }));
  }

  it('waits for a broker that is down at the start', () =>
    withMosquitto(async ({ mosquitto, startGateway, publisher, store }) => {
      const { external } = await startGateway();
      const meter = await publisher();
      meter.publish(figuresOf(1));
      expect(external.isUp()).toBe(false);
      await mosquitto.start();
      expect(await meter.settled(60_000)).toBe(true);
      expect(store().latest('m1')).toMatchObject({ importWh: 2 });
    }));

  it('makes no reading of a retained message, however often it connects', () =>
    withMosquitto(async ({ mosquitto, startGateway, stopGateway, store }) => {
      await mosquitto.start();
      const plug = await mqtt.connectAsync(mosquitto.url);
      const send = () =>
        plug.publishAsync('tele/plug/SENSOR', '{"ENERGY":{"Total":7}}', { qos: 1, retain: true });
      await send();
      for (const protocolVersion of [4, 5] as const) {
        await stopGateway();
        await startGateway({ protocolVersion });
        await until('a retained message is counted', () => store().counters().retained > 0);
        expect(store().head('m2')).toBeNull();
      }
      // The broker clears the flag on what it forwards live.
      await send();
      await until('the reading is stored', () => store().latest('m2') !== null);
      await plug.endAsync();
    }));

  it('receives what the broker queued while the gateway was offline', () =>
    withMosquitto(async ({ mosquitto, startGateway, stopGateway, store }) => {
      await mosquitto.start();
      const { external } = await startGateway();
      await until('the connection is up', () => external.isUp());
      const plug = await mqtt.connectAsync(mosquitto.url);
      const send = (kwh: number) =>
        plug.publishAsync('tele/plug/SENSOR', JSON.stringify({ ENERGY: { Total: kwh } }), { qos: 1 });
      await send(1);
      await until('the reading is stored', () => store().latest('m2') !== null);
      await stopGateway();
      for (const kwh of [2, 3, 4]) await send(kwh);
      await plug.endAsync();
      await startGateway();
      await until('the reading is stored', () => store().latest('m2')?.importWh === 4000);
      expect(store().counters().stored).toBe(4);
    }));

  it('resends what a killed broker lost, and stores it once', () =>
    withMosquitto(async ({ mosquitto, startGateway, publisher, store }) => {
      await mosquitto.start();
      await startGateway();
      const meter = await publisher();
      for (let round = 0; round < 3; round++) {
        for (let n = 1; n <= 300; n++) {
          const sequence = 300 * round + n;
          meter.publish({ ...figuresOf(sequence), sequence });
        }
        await until('the reading is stored', () => (store().latest('m1')?.sequence ?? 0) > 300 * round);
        await mosquitto.kill();
        await mosquitto.start();
      }
      expect(await meter.settled(60_000)).toBe(true);
      expect(await sequencesOf(store())).toEqual(Array.from({ length: 900 }, (_, n) => n + 1));
    }));

  it('also acknowledges rejected readings, so that they are not resent for ever', () =>
    withMosquitto(async ({ mosquitto, startGateway, publisher, store }) => {
      await mosquitto.start();
      await startGateway();
      const meter = await publisher();
      meter.publish({ ...readingOf(5), sequence: 5 });
      meter.publish({ ...readingOf(6), sequence: 6, importWh: 1 });
      expect(await meter.settled(60_000)).toBe(true);
      const { stored, backwards } = store().counters();
      expect(stored).toBe(1);
      // On a busy computer it is resent before the first acknowledgement arrives.
      expect(backwards).toBeGreaterThanOrEqual(1);
    }));

  it("accepts a meter's readings only from that meter, with the access rules of the guide", () =>
    withMosquitto(
      async ({ mosquitto, startGateway, publisher, store }) => {
        await mosquitto.start();
        await startGateway();
        const other = await mqtt.connectAsync(mosquitto.url, { username: 'm2' });
        const forged = writePayload(readingOf(1));
        await other.publishAsync('energy/meters/m1', forged, { qos: 1 });
        await other.endAsync();
        const meter = await publisher();
        meter.publish({ ...figuresOf(2), sequence: 2 });
        // The gateway's messages reach the meter as well.
        expect(await meter.settled(60_000)).toBe(true);
        expect(await sequencesOf(store())).toEqual([2]);
      },
      { guarded: true },
    ));

  it('publishes its online status', () =>
    withMosquitto(async ({ mosquitto, startGateway, stopGateway }) => {
      await mosquitto.start();
      const display = await mqtt.connectAsync(mosquitto.url);
      const heard: string[] = [];
      display.on('message', (_topic, payload) => heard.push(payload.toString()));
      await display.subscribeAsync('wattmesh/+/availability');
      await startGateway();
      await until('the node is online', () => heard.includes('online'));
      await stopGateway();
      await until('the node is offline', () => heard.at(-1) === 'offline');
      expect(heard).toEqual(['online', 'offline']);
      await display.endAsync();
    }));
});
