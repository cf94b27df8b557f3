/** An advance mines the blocks that were asked for, by the miners that were named. */
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { build } from '../testing/daemon.ts';
import { startTestnet } from './index.ts';

beforeAll(build);

describe.each([true, false])('with singleProcess: %s', (singleProcess) => {
  async function start(options = {}) {
    const net = await startTestnet({ miners: 3, prosumers: 1, warmUpDays: 0, singleProcess, ...options });
    onTestFinished(net.close);
    return net;
  }

  const countMined = (net) =>
    Promise.all(
      ['n01', 'n02', 'n03'].map(async (name) => (await net.node(name).call('mining_getInfo')).blocksMined),
    );

  it('adds a block beyond the goal only to decide between rivals', async () => {
    const net = await start();
    const sum = async () => (await countMined(net)).reduce((a, b) => a + b);
    let { height } = await net.advance({ blocks: 0 });

    for (const blocks of [1, 1, 1, 1, 2, 2, 3, 3, 5, 8]) {
      const [from, minedBefore] = [height, await sum()];
      ({ height } = await net.advance({ blocks }));

      const stale = (await sum()) - minedBefore - (height - from);
      expect(height - from).toBeGreaterThanOrEqual(blocks);
      expect(height - from).toBeLessThanOrEqual(blocks + stale);
    }
  });

  it('reorganises to each chosen depth, and then lets all miners mine that were not stopped', async () => {
    // An agent that sells in every open step would make the node refuse the bid.
    const net = await start({ agents: false });

    for (const depth of [1, 2, 3, 4, 5]) {
      const { height: forkHeight } = await net.advance({ blocks: 6 });
      await net.partition([['n02', 'n03']]);
      await net.advance({ blocks: depth + 1, by: ['n01'] });
      await net
        .node('n03')
        .call('market_submitOrder', { side: 'buy', energyWh: 100, limitMicroEurPerKwh: 180_000 });
      await net.advance({ blocks: depth, by: ['n03'] });
      await net.heal();
      await net.advance({ blocks: 0, by: ['n01'] });

      const [newest] = await net.node('n03').call('chain_getReorgs');
      expect(newest).toMatchObject({ depth, forkHeight, newHeight: forkHeight + depth + 1 });
    }

    await net.node('n02').call('mining_stop');
    await net.advance({ blocks: 1, by: ['n01'] });
    const before = await countMined(net);
    await net.advance({ blocks: 40 });
    expect((await countMined(net)).map((count, i) => count > before[i])).toEqual([true, false, true]);

    await net.node('n02').call('mining_start');
    const { checks } = await net.check({ awaitWrites: true });
    expect(checks.filter(({ ok }) => !ok)).toEqual([]);
  });
});
