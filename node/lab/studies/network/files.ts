/** Writes the CSV files, the charts and the report of `simulate network`. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { findFinalMs, type MinedBlock, SETTLING_BLOCKS } from '../../../outputs/reports/chain/consensus.ts';
import type { CsvCell } from '../../../platform/files/csv-output.ts';
import { formatRecords } from '../csv-table.ts';
import { writeOutFiles } from '../market/files.ts';
import { chartHtml, tableHtml } from '../report/elements.ts';
import { list, paragraphs, reportDocument } from '../report/first-page/html.ts';
import { CHART_FILES, drawNetworkCharts } from './charts.ts';
import type { RecordedRun, RunRequest } from './run.ts';
import { buildTables, describeSweep } from './text.ts';
import type { NetworkEstimate, NetworkReport, NetworkRow, NetworkSetting } from './types.ts';

type Cells = Record<string, CsvCell>;

const roundCell = (value: number | null | undefined): CsvCell =>
  value == null ? null : +value.toPrecision(6);

const toCells = (column: string, estimate: NetworkEstimate | undefined): Cells => ({
  [column]: roundCell(estimate?.mean),
  [`${column}_se`]: roundCell(estimate?.standardError),
});

const toNetworkCells = (setting: NetworkSetting): Cells => ({
  delay_ms: setting.delayMs,
  block_seconds: setting.blockSeconds,
  miners: setting.miners,
  topology: setting.topology,
  selfish: setting.selfish,
});

const toRuleCells = (setting: NetworkSetting): Cells => ({
  author_spacing: setting.authorSpacing,
  finality_depth: setting.finalityDepth,
});

function formatRows({ rows, blocks, seeds }: NetworkReport): string {
  const records = rows.map(({ timeToFinality, largestMiner, ...row }: NetworkRow) => ({
    ...toNetworkCells(row),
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
    ...toRuleCells(row),
  }));
  return formatRecords(records);
}

function formatMiners({ rows }: NetworkReport): string {
  const records = rows.flatMap((row) =>
    row.minerShares.map(({ hashShare, chainShare }, index) => ({
      ...toNetworkCells(row),
      ...toRuleCells(row),
      miner: index + 1,
      hash_share: roundCell(hashShare),
      ...toCells('chain_share', chainShare),
    })),
  );
  return formatRecords(records);
}

/** One run's part of `blocks.csv`, with the heading. Blocks are numbered as they were found, and the genesis is 0. */
export function formatBlocks(request: RunRequest, { miners, found, chain }: RecordedRun): string {
  const isOnChain = ({ height, hash }: MinedBlock): boolean => chain[height - 1]?.hash === hash;
  const finalMs = new Map(miners.flatMap((miner) => findFinalMs(miner, isOnChain)));
  const numbers = new Map(found.map(({ hash }, index) => [hash, index + 1]));

  const records = found.map((block, index) => ({
    ...toNetworkCells(request),
    ...toRuleCells(request),
    seed: request.seed,
    block: index + 1,
    parent: numbers.get(block.parentHash) ?? 0,
    height: block.height,
    miner: block.author + 1,
    found_ms: block.minedMs,
    final_ms: finalMs.get(block) ?? null,
    on_chain: isOnChain(block),
    counted: block.height > SETTLING_BLOCKS && block.height <= SETTLING_BLOCKS + request.blocks,
  }));
  return formatRecords(records);
}

const joinParts = (parts: readonly string[]): string =>
  parts.map((part, index) => (index === 0 ? part : part.slice(part.indexOf('\n') + 1))).join('');

/** Returns the paths written, the report last. Throws OUT_FOLDER. */
export function writeNetworkFiles(
  folder: string,
  report: NetworkReport,
  blockParts: readonly string[],
): string[] {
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

  // A file of an earlier sweep would contradict this one.
  for (const name of [...CHART_FILES, 'blocks.csv']) rmSync(join(folder, name), { force: true });
  return writeOutFiles(folder, {
    'network.csv': formatRows(report),
    'miners.csv': formatMiners(report),
    ...(blockParts.length > 0 && { 'blocks.csv': joinParts(blockParts) }),
    ...Object.fromEntries(charts.map(({ name, svg }) => [`${name}.svg`, svg])),
    'report.html': reportDocument({ title: 'Stale blocks and finality', appendixHtml: sections.join('\n') }),
  });
}
