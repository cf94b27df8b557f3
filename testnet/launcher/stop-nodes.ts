/** Stops node processes cleanly on every platform. */

import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { readGuardedToken } from '../../node/inputs/config/folder-secrets.ts';
import { readRunningFile } from '../../node/inputs/config/running-file.ts';
import { hasCode } from '../../node/platform/util/errors.ts';
import { type ProcessRecord, type StopResult, stopProcesses, waitForExit } from './processes.ts';

/** Asks the node of a data folder to shut down, over RPC; false if it is not running. */
export async function requestShutdown(root: string, { pid }: ProcessRecord): Promise<boolean> {
  const running = readRunningFile(root);
  if (running?.pid !== pid) return false;

  try {
    await callOf({ url: running.url, token: readGuardedToken(root) })('node_shutdown', {});
    return true;
  } catch (error) {
    if (hasCode(error, 'NODE_UNREACHABLE', 'RPC_UNAUTHORISED')) return false;
    // A paused node accepts the connection but does not respond; the caller reports it as still running.
    if (hasCode(error, 'RPC_TIMEOUT')) return true;
    throw error;
  }
}

/** Sends SIGTERM to the nodes' processes. On Windows, where that kills at once, it requests their shutdown first. */
export async function stopNodes(
  dir: string,
  nodes: readonly (readonly [name: string, record: ProcessRecord])[],
  graceMs: number,
): Promise<StopResult> {
  const records = nodes.map(([, record]) => record);
  if (process.platform !== 'win32') return stopProcesses(records, graceMs);

  await Promise.all(nodes.map(([name, record]) => requestShutdown(nodeFolder(dir, name), record)));
  const stubborn = await waitForExit(records, graceMs);
  const { left } = await stopProcesses(stubborn, graceMs);

  return { stopped: records.length - stubborn.length, killed: stubborn.length - left.length, left };
}
