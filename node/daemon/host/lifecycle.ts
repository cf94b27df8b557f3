/** Serialises a node's start, restarts and stop, and knows why it is stopping. */

import { clearMark, setMark } from '../../inputs/config/folder-marks.ts';
import type { BugRecord } from '../../platform/log/bug-record.ts';
import type { Logger } from '../../platform/log/logger.ts';
import { markBug } from '../../platform/util/bugs.ts';
import type { NodeControl, StartOptions } from './start-options.ts';
import type { Teardown } from './teardown.ts';

export interface Lifecycle {
  /** What the node's process may do to it. */
  readonly control: NodeControl;
  /** Returns the RPC URL. */
  start(): Promise<string>;
  /** Call it before opening ports. The process is told only once, however often the node restarts. */
  announceOpening(): void;
  /** Stops all parts and assembles them again from the data folder, in the same process. */
  restart(reason?: 'checkpoint'): void;
  /** Stops a running node whose core, miner or version guard has failed. */
  stopOnFatal(error: unknown): void;
  /** A stop is clean if it was requested, and the node has neither failed nor been killed. */
  isStoppingCleanly(): boolean;
}

interface Host {
  options: StartOptions;
  log: Logger;
  bugs: BugRecord;
  teardown: Teardown;
}

/** Starts all parts, and returns the RPC URL. */
type Assemble = () => Promise<string>;

async function startAgain({ options, log, teardown }: Host, assemble: () => Promise<unknown>): Promise<void> {
  await setMark(options.dataDir, 'starting');
  await teardown.run();

  try {
    await assemble();
  } catch (error) {
    log.fatal(markBug(error), 'the node cannot start');
    await teardown.run();
    options.onFatal(error);
  } finally {
    await clearMark(options.dataDir, 'starting');
  }
}

export function createLifecycle(host: Host, assemble: Assemble): Lifecycle {
  const { options, log, bugs, teardown } = host;
  let hasOpened = false;
  let hasStartFailed = false;
  let hasFailed = false;
  let isStopRequested = false;
  let latest: Promise<unknown> = Promise.resolve();

  const control: NodeControl = {
    logWarning: (message) => log.warn(message),
    logFatal(err) {
      hasFailed = true;
      // Libraries throw from their own timers while they are being stopped, which is no bug of ours.
      log.fatal(teardown.hasParts() ? markBug(err) : { err }, 'fatal process error');
    },
    async stop() {
      isStopRequested = true;
      await latest;
      await teardown.run();
    },
  };

  return {
    control,
    start() {
      const started = assemble();
      // The caller handles a failure.
      latest = started.catch(() => {
        hasStartFailed = true;
      });
      return started;
    },
    announceOpening() {
      if (!hasOpened) options.onOpening?.(control);
      hasOpened = true;
    },
    restart(reason) {
      latest = latest.then(() => {
        if (reason === 'checkpoint') log.info('checkpoint verified: restarting on it');
        else log.warn({ event: 'switch' }, 'switched to the better branch: restarting on it');

        return startAgain(host, async () => {
          if (!isStopRequested && !hasStartFailed) await assemble();
        });
      });
    },
    stopOnFatal(error) {
      hasFailed = true;
      log.fatal(markBug(error), 'fatal node error');
      void teardown.run().then(() => options.onFatal(error, bugs.tipHeight()));
    },
    isStoppingCleanly: () => isStopRequested && !hasFailed && !options.killed?.aborted,
  };
}
