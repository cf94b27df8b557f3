/** The file from which Prometheus learns a local testnet's nodes, through its `file_sd_configs`. */
import { join } from 'node:path';
import { writeFileAtomic } from '../../node/platform/files/atomic-write.ts';
import type { Testnet } from './state.ts';

export const scrapeTargetsPath = (dir: string): string => join(dir, 'prometheus-targets.json');

/** Lists stopped nodes too, because Prometheus could not report them as down otherwise. */
export function writeScrapeTargets({ dir, manifest }: Testnet): void {
  const groups = manifest.nodes.map(({ name, rpcPort }) => ({
    targets: [`127.0.0.1:${rpcPort}`],
    labels: { instance: name },
  }));
  writeFileAtomic(scrapeTargetsPath(dir), `${JSON.stringify(groups, null, 2)}\n`);
}
