/** Runs a demo testnet of real processes for the duration of a measurement. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { UpNode } from '../../testnet/launcher/up.ts';

/** Warm-up time before a testnet is measured. */
const SETTLE_MS = 30_000;
const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

export type BenchNode = Pick<UpNode, 'name' | 'pid' | 'rpc' | 'roles' | 'dataDir'>;

/** Starts and warms up a testnet, and always stops it, even on an interrupt. */
export async function withTestnet<T>(
  wattmesh: string,
  measure: (nodes: BenchNode[]) => Promise<T>,
): Promise<T> {
  const root = mkdtempSync(join(tmpdir(), 'wattmesh-bench-testnet-'));
  const dir = join(root, 'testnet');
  const verb = (name: string, ...options: string[]) =>
    execFileSync(process.execPath, [wattmesh, 'testnet', name, '--dir', dir, ...options], {
      encoding: 'utf8',
    });
  const remove = () => {
    verb('down');
    rmSync(root, { recursive: true, force: true });
  };
  const interrupted = () => {
    remove();
    process.exit(1);
  };
  for (const signal of SIGNALS) process.once(signal, interrupted);
  try {
    const up = JSON.parse(verb('up', '--preset', 'demo', '--json')) as { nodes: BenchNode[] };
    await delay(SETTLE_MS);
    return await measure(up.nodes);
  } finally {
    for (const signal of SIGNALS) process.off(signal, interrupted);
    remove();
  }
}
