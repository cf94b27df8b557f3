/** Tells a running node's folder from a killed node's. */
import { readRunningFile } from '../inputs/config/running-file.ts';

/** RPC URL of the folder's node; null if its process is not running. */
export function findLiveUrl(dataDir: string): string | null {
  const running = readRunningFile(dataDir);
  if (running === null) return null;
  try {
    process.kill(running.pid, 0);
    return running.url;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM' ? running.url : null;
  }
}
