/** Reads what the walk-through's meters published and what its nodes settled. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readRunningFile, readToken } from '../../../node/config/running-file.ts';
import type { RpcClient } from '../../../node/rpc/client.ts';
import { clientOf } from '../../../node/rpc/client-pool.ts';
import type { Result } from '../../../node/rpc/schema/methods.ts';
import { until } from '../../testing/daemon.ts';

/** Midnight of 31 October 2027 in Dublin, still in summer time. */
const START_MS = Date.parse('2027-10-30T23:00:00Z');
const stepStartMs = (step: number) => START_MS + step * 3_600_000;

/** The guide's tariff by the system's time-zone data, in millionths of a euro per kWh. */
export function supplierPrices(step: number): { buy: number; feedIn: number } {
  const time = new Date(stepStartMs(step)).toLocaleTimeString('en-GB', { timeZone: 'Europe/Dublin' });
  return { buy: time >= '08' && time < '23' ? 340_000 : 180_000, feedIn: 100_000 };
}

/** A meter's energy in a step, from the messages sent to the broker. */
export function publishedEnergy(dir: string) {
  const lines = readFileSync(join(dir, 'published.jsonl'), 'utf8').trim().split('\n');
  const messages: { meterId: string; timestamp: string; importWh: number; exportWh: number }[] = lines.map(
    (line) => JSON.parse(line),
  );
  const registers = (id: string, step: number) =>
    messages.find(({ meterId, timestamp }) => meterId === id && Date.parse(timestamp) === stepStartMs(step))!;
  return (meterId: string, step: number) => {
    const [from, to] = [registers(meterId, step), registers(meterId, step + 1)];
    return { importWh: to.importWh - from.importWh, exportWh: to.exportWh - from.exportWh };
  };
}

/** Waits until the node in `home<n>` runs. */
export async function connectHome(dir: string, n: number): Promise<RpcClient> {
  const dataDir = join(dir, `home${n}`);
  await until(`home${n} runs`, () => readRunningFile(dataDir) !== null);
  const { url } = readRunningFile(dataDir)!;
  return clientOf({ url, token: readToken(dataDir), timeoutMs: 60_000 });
}

/** The time limit applies to each block, so only a stalled chain exceeds it. */
export async function untilSettled(node: RpcClient, step: number): Promise<void> {
  const height = async () => (await node.call('chain_getInfo', {})).height;
  while (!(await node.call('market_getStep', { step })).settled) {
    const last = await height();
    await until(`a block above ${last}`, async () => (await height()) > last);
  }
}

/** Waits until the step's settlement is final, and returns the blocks up to it. */
export async function finalBlocks(node: RpcClient, step: number): Promise<Result<'chain_getBlock'>[]> {
  await untilSettled(node, step);
  await until(`step ${step} is final`, async () => {
    const { settlementBlockHash: hash } = await node.call('market_getStep', { step });
    return hash !== undefined && (await node.call('chain_getBlock', { hash })).final;
  });
  const { finalHeight } = await node.call('chain_getInfo', {});
  const blocks = [];
  for (let height = 1; height <= finalHeight; height++)
    blocks.push(await node.call('chain_getBlock', { height }));
  return blocks;
}
