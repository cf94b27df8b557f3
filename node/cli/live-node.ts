/** Tells a running node's folder from a killed node's. */
import { isProcessAlive, readRunningFile } from '../inputs/config/running-file.ts';

/** RPC URL of the folder's node; null if its process is not running. */
export function findLiveUrl(dataDir: string): string | null {
  const running = readRunningFile(dataDir);
  return running !== null && isProcessAlive(running) ? running.url : null;
}
