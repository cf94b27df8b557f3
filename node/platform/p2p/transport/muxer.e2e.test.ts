import { afterEach, describe, expect, it } from 'vitest';
import { until } from '../../util/testing/until.ts';
import { bytesOf, createTestCluster } from '../testing/nodes.ts';

const cluster = createTestCluster();
afterEach(() => cluster.stopAll());

describe('a stream', () => {
  it('carries many times its window size, in small and in large messages', async () => {
    const b = await cluster.node();
    const a = await cluster.node({ seeds: [b.address()] });
    await until('meshed', () => a.network.meshPeers('tx').length === 1);
    const sizes = [...Array.from({ length: 400 }, (_, i) => 1000 + i), 200_000, 200_001, 200_002, 200_003];
    for (const size of sizes) await a.network.publish('tx', bytesOf(`m${size}`, size));
    await until('all arrived', () => b.sizes.length === sizes.length);
    expect([...b.sizes].sort((x, y) => x - y)).toEqual(sizes);
  });

  it('does not send a window update for every small message', async () => {
    const b = await cluster.node();
    const a = await cluster.node({ seeds: [b.address()] });
    await until('meshed', () => a.network.meshPeers('tx').length === 1);
    const { sentBytes } = b.network.traffic();
    const count = 1000;
    for (let i = 0; i < count; i++) await a.network.publish('tx', bytesOf(`m${i}`, 100));
    await until('all arrived', () => b.sizes.length === count);
    // The smallest update has 12 bytes, plus 18 when encrypted.
    expect(b.network.traffic().sentBytes - sentBytes).toBeLessThan(12 * count);
  });
});
