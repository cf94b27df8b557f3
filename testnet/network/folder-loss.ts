/** What the owner of a testnet does when its folder is deleted, moved or replaced. It never ends its own process. */
import { checkFolder } from '../../node/platform/files/folder-watch.ts';
import type { WattmeshError } from '../../node/platform/util/errors.ts';
import type { DownResult } from '../launcher/control.ts';
import { listChildren, stopProcesses } from '../launcher/processes.ts';
import { watchTestnet } from '../launcher/state.ts';
import { STOP_GRACE_MS } from '../launcher/up.ts';
import type { NetworkParts } from './parts.ts';

export interface FolderGuard {
  /** Begins to watch the folder; later calls do nothing. */
  begin(): void;
  /** Runs `stop`, unless the folder is gone or goes meanwhile, and then ends the watch. */
  end(stop: () => Promise<DownResult | null>): Promise<DownResult | null>;
}

/** The records in the folder may be another testnet's by now, so only our own children are stopped. */
async function abandon({ testnet, clock }: NetworkParts, work: Promise<unknown>): Promise<DownResult> {
  await Promise.all([work, clock.pacer?.stop()]);
  return { ...(await stopProcesses(listChildren(testnet.dir), STOP_GRACE_MS)), busyPorts: [] };
}

/**
 * Abandons the testnet if its folder disappears. `cancel` fails the owner's work with the error, and resolves when that
 * work has ended.
 */
export function guardFolder(
  parts: NetworkParts,
  cancel: (error: WattmeshError) => Promise<unknown>,
): FolderGuard {
  const { dir } = parts.testnet;
  let unwatch: (() => void) | undefined;
  let abandoned: Promise<DownResult> | undefined;

  const findAbandoned = (): typeof abandoned => (checkFolder(dir) === null ? undefined : abandoned);

  return {
    begin() {
      unwatch ??= watchTestnet(dir, (error) => {
        abandoned = abandon(parts, cancel(error));
      });
    },
    async end(stop) {
      try {
        return await (findAbandoned() ?? stop());
      } catch (error) {
        return await (findAbandoned() ?? Promise.reject(error));
      } finally {
        unwatch?.();
      }
    },
  };
}
