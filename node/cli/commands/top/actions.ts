/** `wattmesh top`: polls a node and redraws the community's status in place. */
import { setTimeout as delay } from 'node:timers/promises';
import { createScreen } from '../../../../testnet/launcher/view.ts';
import type { RpcClient } from '../../../daemon/rpc/client.ts';
import { colorsOf } from '../../../outputs/reports/terminal/colors.ts';
import { listHomeNames, nodeLocale } from '../../connect.ts';
import { withInterrupt } from '../../interrupt.ts';
import { printJson, printLine } from '../../output.ts';
import { findNode } from '../../target.ts';
import { type TopData, topLines } from './view.ts';

const TRADES = 8;
const BLOCKS = 12;
/** Steps shown around the one in delivery; they include the latest settled step. */
const BEFORE = 3;
const AFTER = 2;

/** Empty if the chain has no prediction yet. */
async function readForecast(client: RpcClient): Promise<TopData['forecast']> {
  const [answer] = await client.batch([{ method: 'price_getForecast' }]);
  if (answer.ok) return answer.result.points;
  if (answer.error.code === 'PREDICTION_NOT_FOUND') return [];
  throw answer.error;
}

export async function readTop(client: RpcClient): Promise<TopData> {
  const [chain, kpis] = await Promise.all([client.call('chain_getInfo'), client.call('community_getKpis')]);
  // A node that has just joined at a checkpoint lacks the steps before it.
  const first = Math.max(kpis.fromStep, chain.step - BEFORE);
  const wanted = Array.from({ length: Math.max(first, chain.step) + AFTER - first + 1 }, (_, i) => first + i);
  const [{ items: trades }, { items: blocks }, peers, forecast, ...steps] = await Promise.all([
    client.call('market_listTrades', { limit: TRADES }),
    client.call('chain_getBlocks', { limit: BLOCKS }),
    client.call('net_peers'),
    readForecast(client),
    ...wanted.map((step) => client.call('market_getStep', { step })),
  ]);
  const { currency } = await nodeLocale(client);
  return { chain, currency, kpis, trades, blocks, peers: peers.length, forecast, steps };
}

interface TopOptions {
  json: boolean;
  once: boolean;
  /** Seconds. */
  interval: number;
}

/** Refreshes until interrupted. Prints a single frame with `--once` or if stdout is not a terminal. */
export async function top(args: TopOptions & Parameters<typeof findNode>[0]): Promise<void> {
  const { client } = await findNode(args);
  if (args.json) return printJson(await readTop(client));
  const colors = colorsOf(process.stdout);
  const homes = await listHomeNames(client);
  const render = async () => topLines({ ...(await readTop(client)), homes }, colors);
  if (args.once || process.stdout.isTTY !== true) {
    for (const line of await render()) printLine(line);
    return;
  }
  const screen = createScreen(process.stdout);
  await withInterrupt(async (signal) => {
    while (!signal.aborted) {
      screen.draw(await render());
      await delay(1000 * args.interval, undefined, { signal }).catch(() => undefined);
    }
  });
}
