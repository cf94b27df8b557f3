/** A daemon with sealed orders: a manual order is still revealed after a restart. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Result } from '../../node/daemon/rpc/schema/methods.ts';
import { initNode } from '../../node/daemon/setup/init.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { build, type Daemon, wattmesh } from '../testing/daemon.ts';
import { editGenesis } from '../testing/edit-genesis.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { paceDaemons } from '../testing/paced-daemons.ts';

const LIMIT_MS = 300_000;

const { startMs, startDaemon, untilChain } = paceDaemons(1);
const root = mkdtempSync(join(tmpdir(), 'wattmesh-sealed-'));
const DATA = join(root, 'node');
const folder = dataFolder(DATA);
let node: Daemon;

/** The demo's rules with sealed orders and 40 s to commit. All orders are manual. */
async function prepare(): Promise<void> {
  await initNode({ preset: 'demo', dataDir: DATA, rpcPort: 0, p2pPort: 0, p2pHost: '127.0.0.1' });
  const windows = { stepMs: 20_000, orderWindowMs: 80_000, revealWindowMs: 40_000, readingWindowMs: 20_000 };
  const sealed = { ...windows, firstStepDelayMs: 80_000, sealedOrders: true, depositNanoEur: 1_000_000n };
  editGenesis(DATA, (genesis) => ({
    ...genesis,
    timeMs: startMs,
    params: { ...genesis.params, ...sealed },
  }));
  const config = JSON.parse(readFileSync(folder.config, 'utf8'));
  writeFileSync(folder.config, JSON.stringify({ ...config, household: null }));
}

beforeAll(async () => {
  await build();
  await prepare();
  node = await startDaemon(DATA);
}, LIMIT_MS);
afterAll(async () => {
  await node?.stop();
  removeNetworkFolder(root);
});

type Block = Result<'chain_getBlock'>;

async function blocks(): Promise<Block[]> {
  const { height: tip } = await node.call('chain_getInfo');
  const heights = Array.from({ length: tip }, (_, i) => i + 1);
  return Promise.all(heights.map((height) => node.call('chain_getBlock', { height, transactions: 'full' })));
}

it(
  'shows the order that it committed to before it was restarted',
  async () => {
    const order = ['sell', '--kwh', '0.2', '--min', '0.5', '--data-dir', DATA, '--json'];
    const { code, out, err } = await wattmesh('market', 'order', ...order);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    const { id, step, sequence } = JSON.parse(out) as Result<'market_submitOrder'>;
    const other = { side: 'buy' as const, energyWh: 10, limitMicroEurPerKwh: 50_000, step };
    await expect(node.call('market_submitOrder', other)).rejects.toThrow('on the other side');
    await untilChain(node, 'the commitment in a block', async () => {
      const { status } = await node.call('tx_get', { id });
      return status === 'included';
    });
    expect(await node.call('tx_get', { id })).toMatchObject({ kind: 'sealedOrder', step, sequence });
    expect(await node.stop()).toMatchObject({ code: 0 });
    node = await startDaemon(DATA);
    const clearing = async () =>
      (await blocks())
        .flatMap(({ receipts }) => receipts!.clearings)
        .find((cleared) => cleared.step === step);
    await untilChain(node, 'the clearing of its step', async () => (await clearing()) !== undefined);
    expect(await clearing()).toMatchObject({ orders: 1, unrevealed: 0 });
    expect((await node.call('tx_getTimeline', { id })).trade).toMatchObject({
      side: 'sell',
      clearing: { lines: [], unfilled: { energyWh: 200, reason: 'no-counterparty' } },
    });
    const sent = (await blocks()).flatMap(({ transactions }) =>
      transactions.flatMap((transaction) => (typeof transaction === 'string' ? [] : [transaction])),
    );
    expect(sent.filter(({ kind }) => kind === 'reveal')).toMatchObject([
      { step, sequence, payload: { order: { side: 1, energyWh: 200, limitMicroEurPerKwh: 500_000 } } },
    ]);
  },
  LIMIT_MS,
);
