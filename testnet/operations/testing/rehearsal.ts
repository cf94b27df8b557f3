/** Reads what the walk-through's meters published and what its nodes hold. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { RpcClient } from '../../../node/daemon/rpc/client.ts';
import { clientOf } from '../../../node/daemon/rpc/client-pool.ts';
import type { Result } from '../../../node/daemon/rpc/schema/methods.ts';
import { readRunningFile, readToken } from '../../../node/inputs/config/running-file.ts';
import { until } from '../../../node/platform/util/testing/until.ts';
import { wattmesh } from '../../testing/daemon.ts';
import { type Energy, stepStartMs } from './expected-bills.ts';

export type Block = Result<'chain_getBlock'>;

export const memberId = (n: number): string => `p-${String(n).padStart(4, '0')}`;

/** A meter as the broker saw it. */
export function publishedMeter(dir: string, member: string) {
  const messages = readFileSync(join(dir, 'published.jsonl'), 'utf8')
    .trim()
    .split('\n')
    .map((line): Energy & { meterId: string; timestamp: string } => JSON.parse(line))
    .filter(({ meterId }) => meterId === member);
  const startOf = (step: number) =>
    messages.findIndex(({ timestamp }) => Date.parse(timestamp) === stepStartMs(step));
  return {
    /** The step at whose start the meter showed these registers; -1 if it never did. */
    stepShowing: (shown: Energy): number =>
      messages.findIndex(
        ({ importWh, exportWh }) => importWh === shown.importWh && exportWh === shown.exportWh,
      ),
    /** Counts from the preceding message, which after a replacement is the new meter's first. */
    energy(step: number): Energy {
      const end = startOf(step + 1);
      const from = messages[end - 1]!;
      const to = messages[end]!;
      return { importWh: to.importWh - from.importWh, exportWh: to.exportWh - from.exportWh };
    },
  };
}

/** Waits until the node in `home<n>` runs. */
export async function connectHome(dir: string, n: number): Promise<RpcClient> {
  const dataDir = join(dir, `home${n}`);
  await until(`home${n} runs`, () => readRunningFile(dataDir) !== null);
  const { url } = readRunningFile(dataDir)!;
  return clientOf({ url, token: readToken(dataDir), timeoutMs: 60_000 });
}

export async function finalBlocks(node: RpcClient): Promise<Block[]> {
  const { finalHeight } = await node.call('chain_getInfo', {});
  const blocks = [];
  for (let height = 1; height <= finalHeight; height++)
    blocks.push(await node.call('chain_getBlock', { height, transactions: 'full' }));
  return blocks;
}

/** The content of every file under a folder, by relative path. */
export function filesIn(folder: string): Record<string, string> {
  return Object.fromEntries(
    readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((name) => statSync(join(folder, name)).isFile())
      .map((name) => [name, readFileSync(join(folder, name), 'utf8')]),
  );
}

/** Runs a command that must succeed, and returns its output. */
export async function succeed(...argv: string[]): Promise<string> {
  const { code, out, err } = await wattmesh(...argv);
  expect(code, err).toBe(0);
  return out;
}
