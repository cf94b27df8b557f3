/** `wattmesh top`: polls a node and redraws the community's status in place. */

import { setTimeout as delay } from 'node:timers/promises';
import { createScreen } from '../../../../testnet/launcher/view.ts';
import type { RpcClient } from '../../../daemon/rpc/client.ts';
import { colorsOf } from '../../../outputs/reports/terminal/colors.ts';
import { terminalWidth } from '../../../outputs/reports/terminal/paragraph.ts';
import { addressCommands } from '../../../platform/util/printed-commands.ts';
import { listHomeNames, nodeLocale } from '../../connect.ts';
import { withInterrupt } from '../../interrupt.ts';
import { printJson, printLine } from '../../output.ts';
import { formatSelection } from '../../selection.ts';
import { findNode } from '../../target.ts';
import { readAnnouncedLevies } from '../price/levies.ts';
import { listenForQuit } from './keys.ts';
import { type TopData, topLines } from './view.ts';

const TRADES = 8;
const BLOCKS = 12;
/** Steps shown around the one in delivery; they include the latest settled step. */
const BEFORE = 3;
const AFTER = 2;

/** Both are empty if the chain has no prediction yet. */
async function readPrices(client: RpcClient): Promise<Pick<TopData, 'price' | 'forecast'>> {
  const [forecast, current] = await client.batch([
    { method: 'price_getForecast' },
    { method: 'price_getCurrent' },
  ]);
  for (const answer of [forecast, current]) {
    if (!answer.ok && answer.error.code !== 'PREDICTION_NOT_FOUND') throw answer.error;
  }

  return {
    forecast: forecast.ok ? forecast.result.points : [],
    price: current.ok ? current.result.now : null,
  };
}

export async function readTop(client: RpcClient): Promise<TopData> {
  const [chain, kpis] = await Promise.all([client.call('chain_getInfo'), client.call('community_getKpis')]);
  // A node that has just joined at a checkpoint lacks the steps before it.
  const first = Math.max(kpis.fromStep, chain.step - BEFORE);
  const wanted = Array.from({ length: Math.max(first, chain.step) + AFTER - first + 1 }, (_, i) => first + i);

  // The chain of a finished run goes on for a few steps, until the last one is final.
  const tradedStep = chain.ended?.run ? { step: chain.step } : {};
  const [{ items: trades }, { items: blocks }, peers, prices, ...steps] = await Promise.all([
    client.call('market_listTrades', { ...tradedStep, limit: TRADES }),
    client.call('chain_getBlocks', { limit: BLOCKS }),
    client.call('net_peers'),
    readPrices(client),
    ...wanted.map((step) => client.call('market_getStep', { step })),
  ]);

  const { currency } = await nodeLocale(client);
  return { chain, currency, kpis, trades, blocks, peers: peers.length, ...prices, steps };
}

interface TopOptions {
  json: boolean;
  once: boolean;
  /** Seconds. */
  interval: number;
}

/** Refreshes until `q` or an interrupt. Prints a single frame with `--once` or if stdout is not a terminal. */
export async function top(args: TopOptions & Parameters<typeof findNode>[0]): Promise<void> {
  const { client } = await findNode(args);
  if (args.json) return printJson(await readTop(client));

  const colors = colorsOf(process.stdout);
  const render = async (): Promise<string[]> => {
    const [data, health, levies] = await Promise.all([
      readTop(client),
      client.call('node_health'),
      readAnnouncedLevies(client),
    ]);
    const homes = await listHomeNames(client);

    // The screen leaves the last column free.
    return topLines({ ...data, homes, health, levies }, colors, terminalWidth() - 1);
  };

  if (args.once || process.stdout.isTTY !== true) {
    for (const line of await render()) printLine(line);
    return;
  }

  const screen = createScreen(process.stdout);
  await withInterrupt(async (signal) => {
    const restoreTerminal = listenForQuit(process.stdin);
    // At once, so that Ctrl-C can end the wait for a node that does not answer.
    signal.addEventListener('abort', restoreTerminal);

    try {
      while (!signal.aborted) {
        screen.draw((await render()).map((line) => addressCommands(line, formatSelection)));
        await delay(1000 * args.interval, undefined, { signal }).catch(() => undefined);
      }
    } finally {
      restoreTerminal();
    }
  });
}
