/** Programs that hold only a node's data folder outlast the node. */
import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { createClient } from '../../node/library/index.ts';
import { IS_WINDOWS } from '../../node/platform/util/testing/platform.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { startTestnet } from '../kit/index.ts';
import { build } from '../testing/daemon.ts';
import { makeTestnetHome } from '../testing/testnet.ts';

const BOT = fileURLToPath(new URL('../../docs/examples/bot.mjs', import.meta.url));
const { dir, remove } = makeTestnetHome();
beforeAll(build);
afterAll(remove);

async function start(options) {
  const net = await startTestnet({ miners: 2, prosumers: 0, agents: false, warmUpDays: 0, ...options });
  onTestFinished(() => net.close());
  return net;
}

it("the guide's bot bids once in every step and prints its bills, also after its node was killed", async () => {
  const net = await start({});
  const bot = spawn(process.execPath, [BOT, net.nodes[1].dataDir], { stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(() => void bot.kill());
  let printed = '';
  bot.stdout.on('data', (text) => {
    printed += text;
  });

  const bidInOpenSteps = async () => {
    const { step } = (await net.node('n02').call('market_listOpenSteps')).items.at(-1);
    await until(`the bot bids in step ${step}`, () => printed.includes(`step ${step}:`));
    return step;
  };

  await net.advance({ blocks: 1 });
  const before = await bidInOpenSteps();
  const { token } = net.node('n02');
  await net.kill('n02');
  await net.start('n02');
  expect(net.node('n02').token).not.toBe(token);

  let last = before;
  while (last < before + 2) {
    await net.advance({ blocks: 2 });
    last = await bidInOpenSteps();
  }
  await net.advance({ blocks: 2 });

  // Another node shows that the bids reached the chain.
  const { items } = await net.node('n01').call('market_listOrders', { member: 'n02' });
  const steps = items.map(({ step }) => step).filter((step) => step >= before && step <= last);
  expect(steps).toEqual(Array.from({ length: last - before + 1 }, (_, i) => last - i));

  // Nobody sells, so the home has its energy from the grid.
  await net.advance({ toStep: last });
  await expect
    .poll(() => printed)
    .toMatch(new RegExp(`^step ${last}: 0 Wh filled, bill -?\\d+\\.\\d{4} EUR`, 'm'));
  expect(bot.exitCode).toBeNull();
});

it.skipIf(IS_WINDOWS)(
  "the guide's bot prints the final bill of a step that left the topic while it was away (not on Windows)",
  async () => {
    const net = await start({ singleProcess: true });
    const bot = spawn(process.execPath, [BOT, net.nodes[1].dataDir], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    onTestFinished(() => void bot.kill('SIGKILL'));
    let printed = '';
    bot.stdout.on('data', (text) => {
      printed += text;
    });

    await net.advance({ blocks: 1 });
    const { step } = (await net.node('n02').call('market_listOpenSteps')).items.at(-1);
    await until(`the bot bids in step ${step}`, () => printed.includes(`step ${step}:`));

    // The restart ends its connection, so it gets no event of these steps.
    bot.kill('SIGSTOP');
    await net.kill('n02');
    await net.start('n02');
    await net.advance({ steps: 28 });
    bot.kill('SIGCONT');

    const { lines } = await net
      .node('n01')
      .call('prosumer_getStatement', { id: 'n02', fromStep: step, toStep: step });
    const eur = -lines.reduce((sum, line) => sum + Number(line.amountNanoEur), 0) / 1e9;
    const bill = new RegExp(`^step ${step}: .*bill ${eur.toFixed(4)} EUR, final$`, 'm');
    await until('the bot prints the final bill', () => bill.test(printed));
  },
);

it('a client writes nothing to a new testnet in the same folder', async () => {
  const first = await start({ dir, singleProcess: true, seed: 1491 });
  const client = createClient({ dataDir: first.node('n02').dataDir });
  onTestFinished(client.close);
  const { closed } = await client.subscribe('newBlock', () => {}, { resume: true });
  const ended = closed.catch(({ code }) => code);

  await first.close();
  rmSync(dir, { recursive: true });
  const second = await start({ dir, singleProcess: true, seed: 1492 });

  const order = { side: 'buy', energyWh: 100, limitMicroEurPerKwh: 150_000 };
  await expect(client.call('market_submitOrder', order)).rejects.toMatchObject({ code: 'CHAIN_CHANGED' });
  expect(await ended).toBe('CHAIN_CHANGED');
  expect((await second.node('n02').call('market_listOrders')).items).toEqual([]);
});
