/** Serialises a node's start, restarts and stop. */

import { clearMark, setMark } from '../../inputs/config/folder-marks.ts';
import { markBug } from '../../platform/util/bugs.ts';
import type { Assembly } from './assembly.ts';

export interface Restarts {
  /** Returns the RPC URL. */
  start(): Promise<string>;
  restart: Assembly['restart'];
  stop(): Promise<void>;
}

export function createRestarts(
  assembly: () => Assembly,
  assemble: (parts: Assembly) => Promise<string>,
): Restarts {
  let isStopped = false;
  let latest: Promise<unknown> = Promise.resolve();

  async function startAgain(reason?: 'checkpoint'): Promise<void> {
    const { log, unwind, options } = assembly();
    if (reason === 'checkpoint') log.info('checkpoint verified: restarting on it');
    else log.warn({ event: 'switch' }, 'switched to the better branch: restarting on it');
    await setMark(options.dataDir, 'starting');
    await unwind();

    try {
      if (!isStopped) await assemble(assembly());
    } catch (error) {
      log.fatal(markBug(error), 'the node cannot start');
      await unwind();
      options.onFatal(error);
    } finally {
      await clearMark(options.dataDir, 'starting');
    }
  }

  return {
    start(): Promise<string> {
      const started = assemble(assembly());
      // The caller handles a failure.
      latest = started.catch(() => {
        isStopped = true;
      });
      return started;
    },
    restart(reason): void {
      latest = latest.then(() => startAgain(reason));
    },
    async stop(): Promise<void> {
      isStopped = true;
      assembly().ending.isRequested = true;
      await latest;
      await assembly().unwind();
    },
  };
}

/** Stops a running node whose core, miner or version guard has failed. */
export function stopOnFatal({ log, bugs, unwind, options, ending }: Assembly, error: unknown): void {
  ending.hasFailed = true;
  log.fatal(markBug(error), 'fatal node error');
  void unwind().then(() => options.onFatal(error, bugs.tipHeight()));
}
