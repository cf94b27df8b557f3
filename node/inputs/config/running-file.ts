/** `running.json`: lets other processes find the node running in a data folder. */

import { readFileSync } from 'node:fs';
import * as z from 'zod';
import { dataFolder } from './data-folder.ts';
import { isCopiedRecord } from './folder-identity.ts';

const RunningFile = z.object({
  /** `http://127.0.0.1:PORT` */
  url: z.string(),
  /** Multiaddresses with the peer id. */
  p2p: z.array(z.string()),
  pid: z.int(),
  /** The name of the computer or container. */
  host: z.string().optional(),
  startedMs: z.int(),
  peerId: z.string(),
});
export type RunningFile = z.infer<typeof RunningFile>;

/** Null if the file is missing, invalid or copied from a testnet's node. A killed node leaves a stale file behind. */
export function readRunningFile(root: string): RunningFile | null {
  try {
    const record: unknown = JSON.parse(readFileSync(dataFolder(root).running, 'utf8'));
    return isCopiedRecord(record, root) ? null : RunningFile.parse(record);
  } catch {
    return null;
  }
}

/** The RPC write token of the node in a data folder; null if it cannot be read. */
export function readToken(root: string): string | null {
  try {
    return readFileSync(dataFolder(root).token, 'utf8').trim();
  } catch {
    return null;
  }
}
