/** Writes the CSV file, the charts and the report of `simulate network`. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type CsvCell, csvText } from '../../../platform/files/csv-output.ts';
import { writeOutFiles } from '../market/files.ts';
import { chartHtml, tableHtml } from '../report/elements.ts';
import { list, paragraphs, reportDocument } from '../report/first-page/html.ts';
import { CHART_FILES, drawNetworkCharts } from './charts.ts';
import { buildTables, describeSweep } from './text.ts';
import type { NetworkEstimate, NetworkReport, NetworkRow } from './types.ts';

const roundCell = (value: number | null | undefined): CsvCell =>
  value == null ? null : +value.toPrecision(6);

const toCells = (column: string, estimate: NetworkEstimate | undefined): Record<string, CsvCell> => ({
  [column]: roundCell(estimate?.mean),
  [`${column}_se`]: roundCell(estimate?.standardError),
});

function formatCsv({ rows, blocks, seeds }: NetworkReport): string {
  const records = rows.map(({ timeToFinality, largestMiner, ...row }: NetworkRow) => ({
    delay_ms: row.delayMs,
    block_seconds: row.blockSeconds,
    miners: row.miners,
    topology: row.topology,
    selfish: row.selfish,
    blocks,
    seeds: seeds.length,
    ...toCells('stale_share', row.staleShare),
    stale_share_formula: roundCell(row.staleShareFormula),
    deepest_reorganisation: row.deepestReorganisation,
    ...toCells('mean_block_ms', row.meanBlockMs),
    runs_without_finality: row.runs.filter((run) => run.timeToFinality === null).length,
    ...toCells('finality_median_ms', timeToFinality?.medianMs),
    ...toCells('finality_p95_ms', timeToFinality?.p95Ms),
    largest_hash_share: roundCell(largestMiner?.hashShare),
    ...toCells('largest_chain_share', largestMiner?.chainShare),
    largest_chain_share_formula: roundCell(largestMiner?.chainShareFormula),
  }));
  return csvText(Object.keys(records[0]!), records.map(Object.values));
}

/** Returns the paths written, the report last. Throws OUT_FOLDER. */
export function writeNetworkFiles(folder: string, report: NetworkReport): string[] {
  const charts = drawNetworkCharts(report.rows);
  const sections = [
    paragraphs(describeSweep(report)),
    ...buildTables(report).flatMap(({ heading, table }) => [
      paragraphs(heading ? [heading] : []),
      tableHtml(table),
    ]),
    ...charts.map(chartHtml),
    '<h2>Method</h2>',
    list(report.notes),
  ];

  // A chart of an earlier sweep would contradict this one.
  for (const name of CHART_FILES) rmSync(join(folder, name), { force: true });
  return writeOutFiles(folder, {
    'network.csv': formatCsv(report),
    ...Object.fromEntries(charts.map(({ name, svg }) => [`${name}.svg`, svg])),
    'report.html': reportDocument({ title: 'Stale blocks and finality', appendixHtml: sections.join('\n') }),
  });
}
