/** Runs the nodes and meters of a whole testnet in this process, as its slots ask (docs/adr/0058-single-process.md). */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { METERS, processFolder } from '../../inputs/community/folder.ts';
import { followFolder } from '../../platform/files/folder-changes.ts';
import { requireFolder } from '../../platform/files/folder-watch.ts';
import { importFile } from '../../platform/files/import-file.ts';
import { openRotatingFile } from '../../platform/log/rotating-file.ts';
import { chainClock, sleepOnChain } from '../../platform/time/clock.ts';
import { pacedSteps } from '../../platform/time/launcher-link.ts';
import { type Ending, listSlots, readOccupant, removeSlot, SLOTS_FOLDER } from '../testnet-support/slots.ts';
import type { NodeControl, StartOptions } from './start-options.ts';
import { startWatchedNode } from './watched-node.ts';

const POLL_MS = 25;

/** The meters are a program of their own, because the daemon's bundle holds no simulation. They get its clock. */
export type StartMeters = (options: {
  testnet: string;
  steps: number | undefined;
  nowMs(): number;
  sleep(ms: number, signal: AbortSignal): Promise<void>;
  note(text: string): void;
  onFatal(error: unknown): void;
  /** Their folder was deleted, moved or replaced. */
  onGone(error: unknown): void;
}) => Promise<{ stop(): Promise<void> }>;

export interface SharedOptions extends Pick<StartOptions, 'workerUrl' | 'pagesDir'> {
  /** The testnet's folder. */
  dir: string;
  metersUrl: URL;
  describeError(error: unknown): string;
}

interface Tenant {
  /** Resolves to the control of the started node or meters, or to null if the start failed. */
  readonly started: Promise<(Pick<NodeControl, 'stop'> & Partial<NodeControl>) | null>;
  readonly killing: AbortController;
  ended?: Promise<void>;
}

async function startTenant(
  { dir, metersUrl, describeError, ...paths }: SharedOptions,
  slot: string,
  { killed, end }: { killed: AbortSignal; end(): void },
): Tenant['started'] {
  const { name, settings } = readOccupant(slot);
  const dataDir = processFolder(dir, name);
  const { write } = openRotatingFile(join(dataDir, 'output.log'), (message) => `${message}\n`);
  const note = (text: string): void => write(`${text}\n`);

  const onFatal = (error: unknown): null => {
    write(describeError(error));
    end();
    return null;
  };

  // The node's log is gone with its folder, so this goes to the output of the process.
  const onGone = (error: unknown): void => {
    process.stderr.write(`${name}: ${describeError(error)}`);
    end();
  };

  try {
    if (name !== METERS) {
      const options = { ...paths, dataDir, settings, killed, onFatal, onWaiting: note, onShutdown: end };
      return await startWatchedNode(options, onGone);
    }

    const { startMeters } = (await importFile(fileURLToPath(metersUrl))) as { startMeters: StartMeters };
    const clock = { steps: pacedSteps(), nowMs: chainClock.wallMs, sleep: sleepOnChain };
    return await startMeters({ testnet: dir, ...clock, note, onFatal, onGone });
  } catch (error) {
    return onFatal(error);
  }
}

export function serveSlots(options: SharedOptions): NodeControl & { firstStart: Promise<void> } {
  const { promise: firstStart, resolve: onStarted } = Promise.withResolvers<void>();
  const tenants = new Map<string, Tenant>();
  const running = new Set<Awaited<Tenant['started']>>();
  let lastStart: Promise<unknown> = Promise.resolve();

  const end = (slot: string, ending: Ending): Promise<void> | undefined => {
    const tenant = tenants.get(slot);
    if (tenant === undefined) return undefined;
    if (ending === 'kill') tenant.killing.abort();

    tenant.ended ??= tenant.started.then(async (control) => {
      await control?.stop();
      running.delete(control);
      requireFolder(slot);
      removeSlot(slot);
      tenants.delete(slot);
    });
    return tenant.ended;
  };

  // One at a time, so that a node finds the earlier ones listening.
  const start = (slot: string): void => {
    const killing = new AbortController();
    const ends = { killed: killing.signal, end: () => void end(slot, 'stop') };
    const started = lastStart.then(() => startTenant(options, slot, ends));

    lastStart = started.then((control) => {
      running.add(control);
      onStarted();
    });
    chainClock.hold(started);
    tenants.set(slot, { started, killing });
  };

  const following = followFolder(join(options.dir, SLOTS_FOLDER), POLL_MS, () => {
    const requests = listSlots(options.dir).filter(({ slot, ending }) => !tenants.has(slot) || ending);

    // They may be those of a new testnet at the same path.
    if (requests.length > 0) requireFolder(options.dir);

    for (const { slot, ending } of requests) {
      if (!tenants.has(slot)) start(slot);
      if (ending !== undefined) void end(slot, ending);
    }
  });

  return {
    firstStart,
    logFatal(error) {
      for (const control of running) control?.logFatal?.(error);
    },
    logWarning(message) {
      for (const control of running) control?.logWarning?.(message);
    },
    async stop() {
      following[Symbol.dispose]();
      await Promise.all([...tenants.keys()].map((slot) => end(slot, 'stop')));
    },
  };
}
