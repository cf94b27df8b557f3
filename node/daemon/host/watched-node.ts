/** Starts a node that ends with its data folder. */
import { watchFolder } from '../../platform/files/folder-watch.ts';
import type { WattmeshError } from '../../platform/util/errors.ts';
import type { NodeControl, StartOptions } from './assembly.ts';
import { startNode } from './node.ts';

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
    onGone(error);
  });
  const addUnwatch = (node: NodeControl): NodeControl => ({
    ...node,
    stop: () => node.stop().finally(unwatch),
  });

  try {
    const node = await startNode({
      ...options,
      killed: options.killed ? AbortSignal.any([options.killed, gone.signal]) : gone.signal,
      onOpening: (control) => options.onOpening?.(addUnwatch(control)),
      onFatal(error, tipHeight) {
        // A failure that follows from the loss would only hide it.
        if (!gone.signal.aborted) options.onFatal(error, tipHeight);
      },
    });

    // During the start, `onGone` may have found no node to stop.
    if (gone.signal.aborted) await node.stop();
    gone.signal.throwIfAborted();
    return addUnwatch(node);
  } catch (error) {
    unwatch();
    throw error;
  }
}
