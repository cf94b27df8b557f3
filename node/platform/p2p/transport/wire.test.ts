import { afterEach, describe, expect, it } from 'vitest';
import { until } from '../../util/testing/until.ts';
import { bytesOf, createTestCluster } from '../testing/nodes.ts';

const cluster = createTestCluster();
afterEach(() => cluster.stopAll());

const OPTIONS = { timeoutMs: 60_000, maxResponseBytes: 100_000 };

describe('the traffic of a node', () => {
  it.each([false, true])(
    'equals the bytes carried by its connections (link faults: %s)',
    async (linkFaults) => {
      const b = await cluster.node({ linkFaults });
      const a = await cluster.node({ seeds: [b.address()], linkFaults });
      expect(b.network.traffic()).toEqual({ receivedBytes: 0, sentBytes: 0, connections: 0 });
      await until('they know each other', () => a.upPeers().length === 1 && b.upPeers().length === 1);
      const before = a.network.traffic();
      await a.network.request(b.network.peerId, 'echo', bytesOf('ping', 900), OPTIONS);
      const after = a.network.traffic();
      expect([after.connections, b.network.traffic().connections]).toEqual([1, 1]);
      for (const key of ['receivedBytes', 'sentBytes'] as const) {
        expect(before[key]).toBeGreaterThan(0);
        expect(after[key] - before[key]).toBeGreaterThan(900);
      }
      // Bytes sent equal bytes received once nothing is in flight.
      await until('all has arrived', () => {
        const [one, other] = [a.network.traffic(), b.network.traffic()];
        return one.sentBytes === other.receivedBytes && one.receivedBytes === other.sentBytes;
      });
    },
  );
});
