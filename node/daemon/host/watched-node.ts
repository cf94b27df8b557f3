/** Starts a node that marks its data folder as in use, and ends with it. */
import { existsSync, rmSync } from 'node:fs';
import { awaitsAdmission, dataFolder } from '../../inputs/config/data-folder.ts';
import { clearMark, setMark } from '../../inputs/config/folder-marks.ts';
import { checkFolder, watchFolder } from '../../platform/files/folder-watch.ts';
import { lockedError } from '../../platform/storage/store-errors.ts';
import { chainClock } from '../../platform/time/clock.ts';
import type { WattmeshError } from '../../platform/util/errors.ts';
import { logLostDatabase } from './fatal-log.ts';
import { startNode } from './node.ts';
import type { NodeControl, StartOptions } from './start-options.ts';

/** `wattmesh stop` refuses a testnet's node, so the many nodes of a paced one look less often. */
const STOP_POLL_MS = { real: 250, paced: 1000 };

/** Lets `wattmesh stop` reach the node by a file where JSON-RPC does not. Returns the function that ends this. */
function watchStopRequest({ dataDir, onShutdown }: StartOptions): () => void {
  const { stopRequest } = dataFolder(dataDir);

  // Deleting the file confirms it. A folder that has replaced ours may hold the request for another node.
  const takeRequest = (): boolean => {
    if (!existsSync(stopRequest) || checkFolder(stopRequest) !== null) return false;
    rmSync(stopRequest, { force: true });
    return true;
  };

  // An interrupted `stop` leaves its request behind. One that still waits writes it again.
  takeRequest();
  const pollMs = STOP_POLL_MS[chainClock.pace() === null ? 'real' : 'paced'];
  const poll = setInterval(() => takeRequest() && onShutdown(), pollMs);
  return () => clearInterval(poll);
}

/** Starts the node. Until it has JSON-RPC, commands know it by its marks. */
async function startMarkedNode(options: StartOptions): Promise<NodeControl> {
  const folder = dataFolder(options.dataDir);
  await setMark(folder.root, 'starting');

  // An applicant has no store yet, whose lock would refuse a second start.
  const isAlone = await setMark(folder.root, 'held');
  if (!isAlone && awaitsAdmission(folder)) throw lockedError(folder.root);

  const node = await startNode(options);

  // The previous node may still have been stopping at the first attempt.
  await setMark(folder.root, 'held');
  return node;
}

/**
 * Starts a node, and calls `onGone` if its data folder disappears. `onGone` must end the process or call `stop`, which
 * then imitates a kill: the node can no longer store what it would promise.
 */
export async function startWatchedNode(
  options: StartOptions,
  onGone: (error: WattmeshError) => void,
): Promise<NodeControl> {
  const gone = new AbortController();
  const unwatch = watchFolder(options.dataDir, (error) => {
    gone.abort(error);
    logLostDatabase(options.dataDir, error);
    onGone(error);
  });
  let stopPolling: (() => void) | undefined;
  const release = async (): Promise<void> => {
    stopPolling?.();
    unwatch();
    await clearMark(options.dataDir, 'held');
  };

  // A second stop would find nothing left to close, and free the folder before the first has ended.
  let stopping: Promise<void> | undefined;
  const addRelease = (node: NodeControl): NodeControl => ({
    ...node,
    stop() {
      stopping ??= node.stop().finally(release);
      return stopping;
    },
  });

  try {
    stopPolling = watchStopRequest(options);
    const node = await startMarkedNode({
      ...options,
      killed: options.killed ? AbortSignal.any([options.killed, gone.signal]) : gone.signal,
      onOpening: (control) => options.onOpening?.(addRelease(control)),
      onFatal(error, tipHeight) {
        // A failure that follows from the loss would only hide it.
        if (!gone.signal.aborted) options.onFatal(error, tipHeight);
      },
    });

    // During the start, `onGone` may have found no node to stop.
    if (gone.signal.aborted) await node.stop();
    gone.signal.throwIfAborted();
    return addRelease(node);
  } catch (error) {
    await release();
    throw error;
  } finally {
    await clearMark(options.dataDir, 'starting');
  }
}
