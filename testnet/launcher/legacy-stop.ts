/**
 * Stops a testnet that version 0.1 started on macOS or BSD. Its records hold a start time in text form that cannot be
 * verified, so no signal is sent: each node is shut down over JSON-RPC with its own token.
 */

import { METERS, nodeFolder } from '../../node/inputs/community/folder.ts';
import { type ProcessRecord, type StopResult, waitForExit } from './processes.ts';
import { readNodeProcess, type Testnet } from './state.ts';
import { requestShutdown } from './stop-nodes.ts';

/** As in `Fri Dec 25 05:36:44 2026`; the rest depends on the locale. */
const START_TIME = /\s\d\d:\d\d:\d\d\b/;

function pidExists({ pid }: ProcessRecord): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // EPERM: the pid now belongs to another user.
    if (code === 'ESRCH' || code === 'EPERM') return false;
    throw error;
  }
}

function legacyRecord(dir: string, name: string): ProcessRecord | null {
  const record = readNodeProcess(dir, name);
  if (record === null || record.birth.startsWith('lock:')) return null;
  return START_TIME.test(record.birth) && pidExists(record) ? record : null;
}

/** The meter simulator has no RPC server; if it outlives the nodes, it is reported in `left`. */
export async function stopLegacyNodes({ dir, manifest }: Testnet, graceMs: number): Promise<StopResult> {
  const stopping: ProcessRecord[] = [];
  for (const { name } of manifest.nodes) {
    const record = legacyRecord(dir, name);
    if (record !== null && (await requestShutdown(nodeFolder(dir, name), record))) stopping.push(record);
  }
  const left = await waitForExit(stopping, graceMs, pidExists);
  const meters = stopping.length > 0 ? legacyRecord(dir, METERS) : null;
  return {
    stopped: stopping.length - left.length,
    killed: 0,
    left: meters === null ? left : [...left, meters],
  };
}
