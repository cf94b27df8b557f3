/** Implements `wattmesh report`. */
import { readFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { Language } from '../../../inputs/community/file/billing-schema.ts';
import { makeOutFolder, writeOutFiles } from '../../../lab/studies/market/files.ts';
import { renderReport } from '../../../lab/studies/report/page.ts';
import { readReportInput } from '../../../lab/studies/report/read.ts';
import { findBuild } from '../../../platform/files/node-script.ts';
import { printLine } from '../../output.ts';

export const bundledViewer = (): string => readFileSync(join(findBuild(), 'report-viewer.mjs'), 'utf8');

/**
 * Writes the page and returns its path. Without `out`, its charts are also saved in the run's figures/ folder. Throws
 * REPORT_NOT_FOUND, REPORT_INPUT, OUT_FOLDER, BUILD_MISSING.
 */
export function writeReport(
  args: { folder: string; out?: string | undefined; language?: Language | undefined },
  readViewer = bundledViewer,
): string {
  const { html, charts } = renderReport(readReportInput(args.folder), readViewer(), args.language);
  const path = resolve(args.out ?? join(args.folder, 'report.html'));
  const chartFiles =
    args.out === undefined ? charts.map(({ name, svg }) => [`figures/${name}.svg`, svg]) : [];

  const [written] = writeOutFiles(makeOutFolder(dirname(path)), {
    [basename(path)]: html,
    ...Object.fromEntries(chartFiles),
  });
  return written!;
}

export async function report(...args: Parameters<typeof writeReport>): Promise<void> {
  printLine(writeReport(...args));
}
