import { describe, expect, it } from 'vitest';
import { until } from '../../platform/util/testing/until.ts';
import { brokerPassword, READER } from './credentials.ts';
import { createMeterPublisher } from './publisher.ts';
import { figuresOf, sequencesOf, silentLog } from './testing/helpers.ts';
import { SECRET, withBroker } from './testing/with-broker.ts';

describe('the embedded broker', () => {
  // With the library's default, the wait would take a minute.
  it('drops a subscriber that stops reading, and serves the others on', { timeout: 45_000 }, async () => {
    await withBroker(async ({ broker, join }) => {
      const [stalled, reader] = [await join(READER), await join(READER)];
      for (const client of [stalled, reader]) await client.subscribeAsync('#');
      stalled.stream.unpipe();
      stalled.stream.pause();

      let received = 0;
      reader.on('message', () => received++);
      for (let i = 0; i < 400; i++) broker.publish('large', 'x'.repeat(65_536));
      await until('the other subscriber has every message', () => received === 400);
      expect(broker.stats().connected).toBe(1);
    });
  });

  it('stores thousands of readings from a publisher, each once', async () => {
    await withBroker(async ({ broker, store }) => {
      const publisher = await createMeterPublisher({
        url: broker.url,
        meterId: 'm1',
        password: brokerPassword(SECRET, 'm1'),
        confirm: 'puback',
        nowMs: Date.now,
        log: silentLog,
      });
      for (let sequence = 1; sequence <= 3000; sequence++) publisher.publish(figuresOf(sequence));
      expect(await publisher.settled(60_000)).toBe(true);
      await until('the reading is stored', () => store.latest('m1') !== null);
      await publisher.close();
      const sequences = await sequencesOf(store);
      expect(sequences).toHaveLength(3000);
      expect(store.counters().duplicate).toBe(0);
    });
  });
});
