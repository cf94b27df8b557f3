/** Reports abandoned branches once the node has caught up on the new one. */
import type { AbandonedBranch } from '../../../../chain/core/events.ts';
import type { Logger } from '../../../../platform/log/logger.ts';
import { markBug } from '../../../../platform/util/bugs.ts';
import { readAbandoned } from './records.ts';
import { type ReportParts, reportAbandoned } from './report.ts';

export interface Reporter {
  /** Resolves when the reports that are due now are written. */
  onTip(): Promise<void>;
  stop(): void;
  /** The branches that were waiting for their report at the start. */
  readonly branches: readonly AbandonedBranch[];
}

export async function openReporter(
  parts: ReportParts,
  log: Pick<Logger, 'warn' | 'error'>,
): Promise<Reporter> {
  const { chain, store } = parts;
  const waiting = await readAbandoned(store.raw);
  let isStopped = false;
  let running = Promise.resolve();

  async function report({ key, branch }: (typeof waiting)[number]): Promise<void> {
    if (branch === null) log.error({}, 'the record of an abandoned branch is corrupt: it cannot be reported');
    else {
      const summary = await reportAbandoned(parts, branch);
      log.warn({ event: 'abandoned', ...summary, dir: parts.dir }, 'reported an abandoned branch');
    }

    await store.raw.write([{ type: 'del', key }], { sync: true });
  }

  return {
    branches: waiting.flatMap(({ branch }) => branch ?? []),
    onTip() {
      // Until the tip postdates the switch, the new branch may still include any of the transactions.
      const tip = chain.tip();
      const isCaughtUp =
        chain.bestHeader() === tip && waiting.every(({ branch }) => tip.timestampMs >= (branch?.atMs ?? 0));

      for (const record of isCaughtUp ? waiting.splice(0) : []) {
        running = running
          .then(() => report(record))
          .catch((err: unknown) => {
            if (!isStopped)
              log.error(markBug(err), 'cannot report an abandoned branch: the next start tries again');
          });
      }
      return running;
    },
    stop() {
      isStopped = true;
    },
  };
}
