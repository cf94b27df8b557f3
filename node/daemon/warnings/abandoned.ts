/** Warnings and notices after the node has abandoned a branch for a deep fork. */

import { formatLocalTime } from '../../platform/time/local-time.ts';
import { DAY_MS } from '../../platform/util/time.ts';
import type { Warning, WarningReport } from '../rpc/schema/warnings.ts';
import { type AbandonedSummary, readSummaries, SUMMARY_FILE } from '../store/chain/deep-fork/summary.ts';

const NOTICE_MS = 14 * DAY_MS;

const minuteOf = (ms: number): string => `${formatLocalTime(ms, 'UTC')} UTC`;

function describe({ forkedAtMs, switchedAtMs, blocks, dropped }: AbandonedSummary): string {
  const period = `from ${minuteOf(forkedAtMs)} to ${minuteOf(switchedAtMs)}`;
  return `this node was on a separate branch ${period}; its ${blocks} blocks were replaced and ${dropped} transactions dropped`;
}

/** A regulator is warned of its dropped transactions until it deletes the summary. Others get a notice for two weeks. */
export function abandonedReport(dir: string, nowMs: number, isRegulator: boolean): WarningReport {
  const warnings: Warning[] = [];
  const notices: Warning[] = [];

  for (const { folder, summary } of readSummaries(dir)) {
    const remedy = `find the regulator's dropped rows in ${folder}/transactions.csv and record those payments and changes again, then delete ${SUMMARY_FILE} there`;
    if (summary === null) {
      warnings.push({
        code: 'REGULATOR_TX_DROPPED',
        message: `${folder}/${SUMMARY_FILE} is unreadable`,
        remedy,
      });
    } else if (isRegulator && summary.droppedByRegulator > 0) {
      const message = `${describe(summary)}, ${summary.droppedByRegulator} of them the regulator's`;
      warnings.push({ code: 'REGULATOR_TX_DROPPED', message, remedy });
    } else if (nowMs < summary.switchedAtMs + NOTICE_MS) {
      notices.push({
        code: 'BRANCH_ABANDONED',
        message: describe(summary),
        remedy: `trades of that time are void; if the grid operator has no data for it, give ${folder}/readings.csv to whoever bills`,
      });
    }
  }

  return { warnings, notices };
}
