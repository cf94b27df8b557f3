/** The one owner of a testnet's processes, clock, faults, observer and checks. The commands and the test kit share it. */

import { isFounder } from '../../node/inputs/community/manifest.ts';
import { readManifest } from '../../node/inputs/community/manifest-file.ts';
import { checkFolder, requireFolder } from '../../node/platform/files/folder-watch.ts';
import { asPathError } from '../../node/platform/files/path-errors.ts';
import { hasCode, WattmeshError } from '../../node/platform/util/errors.ts';
import { type DownResult, startStoppedNode, stopTestnet } from '../launcher/control.ts';
import type { StartOptions } from '../launcher/launcher.ts';
import { createSingleProcess } from '../launcher/single-process.ts';
import { type Testnet, takeStartRequests, writeClock, writeStartFailure } from '../launcher/state.ts';
import { bringUp, type Opened, openTestnet, STOP_GRACE_MS, type UpNode } from '../launcher/up.ts';
import { type Pacing, startClock } from './clock/clock.ts';
import { blameFailure } from './failures.ts';
import { guardFolder } from './folder-loss.ts';
import { createInjector, type Injector } from './injector.ts';
import type { NetworkParts } from './parts.ts';
import { type FaultEvent, recordHalt } from './recorder.ts';
import { startWatch, type Watch } from './verdict.ts';

const REQUEST_POLL_MS = 100;
const DEATH_POLL_MS = 250;

export interface Network extends NetworkParts {
  readonly faults: Injector;
  /** Starts the nodes that are down, and waits until all are ready. From then on `close` stops them. */
  launch(opened: Opened): Promise<UpNode[]>;
  /** The observer and the checks; the first call starts them. */
  watch(): Watch;
  /** Runs work that `close` must wait for. Throws TESTNET_CLOSED, FOLDER_GONE. */
  perform<T>(work: () => Promise<T>): Promise<T>;
  /** Runs work that advances the clock, like `perform` but one at a time. */
  takeTurn<T>(work: () => Promise<T>): Promise<T>;
  /** Stops all processes for the work of a save, and then launches them again on the same clock. */
  whileHalted(work: () => Promise<void>): Promise<UpNode[]>;
  /** Stops a testnet that this owner launched. On any other it undoes its own faults, and returns null. */
  close(): Promise<DownResult | null>;
}

export interface NetworkOptions {
  start: StartOptions;
  /** Default: real time. */
  pacing?: Pacing | null;
  onFault?(event: FaultEvent): void;
}

/** Reads the manifest again, because another terminal may have added nodes. */
export function reloadTestnet({ dir, manifest }: Testnet): Testnet {
  return { dir, manifest: readManifest(dir) ?? manifest };
}

/** Takes in the nodes of `testnet add`, which would otherwise get no faults and bridge every partition. */
export function adoptAddedNodes(testnet: Testnet): void {
  const { manifest } = testnet;
  const added = reloadTestnet(testnet).manifest.nodes.filter((node) => !isFounder(node));
  testnet.manifest = { ...manifest, nodes: [...manifest.nodes.filter(isFounder), ...added] };
}

/** Ends the wait of the command that requested a start. */
function passOnFailure(dir: string, name: string, thrown: Error, { onNote }: StartOptions): void {
  // Another command has requested the same start, and both wait for it.
  if (hasCode(thrown, 'NODE_RUNNING')) return;

  const error = asPathError(thrown);
  const failure =
    error instanceof WattmeshError
      ? error
      : new WattmeshError({
          code: 'NODE_CRASHED',
          message: `the testnet supervisor could not start ${name}: ${thrown.message}`,
          remedy: `read its log: wattmesh testnet logs ${name}`,
          details: { node: name },
        });

  try {
    writeStartFailure(dir, name, failure);
  } catch (cause) {
    // The testnet outlasts a full disk. The command then runs into its time limit.
    onNote?.(`cannot pass on the failure of ${name}: ${(cause as Error).message}`);
  }
}

/** Starts what other commands request, so that it gets this owner's clock and ends with it. */
function serveStartRequests({ testnet, start, perform }: Network): NodeJS.Timeout {
  return setInterval(() => {
    if (checkFolder(testnet.dir) !== null) return;

    for (const name of takeStartRequests(testnet.dir)) {
      perform(() => startStoppedNode(reloadTestnet(testnet), name, start)).catch((error: Error) => {
        if (start.signal.aborted) return;

        start.onNote?.(`${name} failed to restart: ${error.message}`);
        passOnFailure(testnet.dir, name, error, start);
      });
    }
  }, REQUEST_POLL_MS);
}

/** Notices a death before another command can start the node again. The verdict also looks, and throws what fails here. */
function pollDeaths({ testnet, start, faults }: Network): NodeJS.Timeout {
  return setInterval(() => {
    if (checkFolder(testnet.dir) !== null) return;

    faults.noteDeaths().catch((error: Error) => start.onNote?.(`cannot record an exit: ${error.message}`));
  }, DEATH_POLL_MS);
}

/** Stops all processes, and stores a paced clock's time in the folder. */
async function halt(parts: NetworkParts): Promise<DownResult> {
  const { testnet, clock } = parts;
  await clock.stand();
  await recordHalt({ ...parts, testnet: reloadTestnet(testnet) }, 'down');
  const result = await stopTestnet(reloadTestnet(testnet), STOP_GRACE_MS);
  if (clock.pacer) writeClock(testnet.dir, clock.pacer.latestMs());
  return result;
}

/** The owner stays on record, so that commands still find it. The nodes also return after work that has failed. */
async function haltFor(network: Network, work: () => Promise<void>): Promise<UpNode[]> {
  const { testnet, clock } = network;
  const relaunch = async () => network.launch(await openTestnet({ dir: testnet.dir, fresh: false }));

  await clock.stand();
  await recordHalt({ ...network, testnet: reloadTestnet(testnet) }, 'save');
  await stopTestnet(reloadTestnet(testnet), STOP_GRACE_MS, { keepsSupervisor: true });
  await work().catch(async (error: unknown) => {
    await relaunch();
    throw error;
  });
  return relaunch();
}

/** Stops the pacer and the single process, which outlasts its nodes so that a restart finds its code compiled. */
async function release({ clock, start }: NetworkParts): Promise<void> {
  await start.singleProcess?.stop(STOP_GRACE_MS);
  await clock.pacer?.stop();
}

async function undo({ faults }: Network): Promise<null> {
  await faults.undo();
  return null;
}

function closedError(): WattmeshError {
  const remedy = 'await every call before close(), or start another testnet';
  return new WattmeshError({ code: 'TESTNET_CLOSED', message: 'the testnet is closed', remedy });
}

/** Keeps the work in `pending` while it runs. */
async function track<T>(
  { testnet, start }: NetworkParts,
  pending: Set<Promise<unknown>>,
  work: () => Promise<T>,
): Promise<T> {
  requireFolder(testnet.dir);
  start.signal.throwIfAborted();
  adoptAddedNodes(testnet);

  const result = work();
  pending.add(result);
  try {
    return await result;
  } finally {
    pending.delete(result);
    // The loss of the folder is the cause of whatever else has gone wrong.
    requireFolder(testnet.dir);
  }
}

/** Takes charge of a testnet. It starts nothing yet, so a command that injects a lasting fault need not close it. */
export function ownNetwork(testnet: Testnet, options: NetworkOptions): Network {
  const closing = new AbortController();
  const clock = startClock(testnet, options.pacing ?? null);
  const signal = AbortSignal.any([options.start.signal, closing.signal]);
  const { pacer } = clock;
  const singleProcess = options.pacing?.singleProcess
    ? createSingleProcess(testnet.dir, options.start.nodeScript, pacer!)
    : undefined;
  const parts: NetworkParts = { testnet, clock, start: { ...options.start, signal, pacer, singleProcess } };

  const pending = new Set<Promise<unknown>>();
  let watch: Watch | undefined;
  let requests: NodeJS.Timeout | undefined;
  let deathPoll: NodeJS.Timeout | undefined;
  let turn: Promise<unknown> = Promise.resolve();
  let wasLaunched = false;
  let closed: Promise<DownResult | null> | undefined;

  const serveRequests = (): void => {
    if (parts.start.bound && !signal.aborted) requests ??= serveStartRequests(network);
  };

  const cancel = (reason: WattmeshError): Promise<unknown> => {
    closing.abort(reason);
    clearInterval(requests);
    clearInterval(deathPoll);
    watch?.observer.stop();
    return Promise.allSettled(pending);
  };
  const folder = guardFolder(parts, cancel);

  const close = async (): Promise<DownResult | null> => {
    await cancel(closedError());
    return folder.end(() => (wasLaunched ? halt(parts).finally(() => release(parts)) : undo(network)));
  };

  const network: Network = {
    ...parts,
    faults: createInjector(parts, (event) => {
      clock.noteFault();
      watch?.onFault(event);
      options.onFault?.(event);
    }),
    async launch(opened) {
      wasLaunched = true;
      folder.begin();
      const sinceMs = Date.now();
      const nodes = await bringUp(opened, parts.start).catch((error: unknown) => {
        throw blameFailure(testnet, sinceMs, error);
      });
      serveRequests();
      return nodes;
    },
    watch() {
      folder.begin();
      watch ??= startWatch(parts);
      deathPoll ??= pollDeaths(network);
      return watch;
    },
    perform: (work) => track(parts, pending, work),
    takeTurn(work) {
      const result = turn.then(() => network.perform(work));
      turn = Promise.allSettled([result]);
      return result;
    },
    async whileHalted(work) {
      // A node that a command starts meanwhile would disturb the work.
      clearInterval(requests);
      requests = undefined;
      return haltFor(network, work).finally(serveRequests);
    },
    close() {
      closed ??= close();
      return closed;
    },
  };
  return network;
}
