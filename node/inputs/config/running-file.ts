/** `running.json`: lets other processes find the node running in a data folder. */

import { readFileSync } from 'node:fs';
import * as z from 'zod';
import { dataFolder } from './data-folder.ts';
import { FolderIdentity, isCopiedRecord, isCopyOf } from './folder-identity.ts';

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
  /** Without it, a command of 0.13.0 sends the token unproven. Absent up to 0.12.0, like `origin`. */
  provesToken: z.boolean().optional(),
  /** The data folder as the node sees it. */
  origin: FolderIdentity.optional(),
});
export type RunningFile = z.infer<typeof RunningFile>;

/** Null if the file is missing, invalid or copied from another folder. A killed node leaves a stale file behind. */
export function readRunningFile(root: string): RunningFile | null {
  try {
    const record: unknown = JSON.parse(readFileSync(dataFolder(root).running, 'utf8'));
    // Compiling the schema would cost a command more than all its readings of this file.
    const running = RunningFile.parse(record, { jitless: true });
    const isCopy = isCopiedRecord(record, root) || (running.origin && isCopyOf(running.origin, root));
    return isCopy ? null : running;
  } catch {
    return null;
  }
}

/** A process's state according to /proc, where a zombie is gone; null if /proc does not show it. */
export function readLinuxState(pid: number): 'running' | 'paused' | 'gone' | null {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const [state, ...fields] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const threads = Number(fields[16]);

    // The main thread becomes a zombie first; the ports are released when the last one exits.
    if (state === 'Z' && threads <= 1) return 'gone';
    return state === 'T' ? 'paused' : 'running';
  } catch {
    return null;
  }
}

/** Whether a process of this computer has the recorded id. */
export function isProcessAlive({ pid }: RunningFile): boolean {
  // In a container, a killed node may stay a zombie for long, and a zombie still takes signals.
  if (readLinuxState(pid) === 'gone') return false;

  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/** The RPC write token of the node in a data folder; null if it cannot be read. To send it, use `readGuardedToken`. */
export function readToken(root: string): string | null {
  try {
    return readFileSync(dataFolder(root).token, 'utf8').trim();
  } catch {
    return null;
  }
}
