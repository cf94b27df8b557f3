/** The `report.html` of a chaos scenario: each node's height over time, the faults and the checks. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type ChaosReport, figureRows } from '../../../../testnet/chaos/report.ts';
import type { Timeline } from '../../../../testnet/chaos/run.ts';
import { chartHtml, tableHtml } from '../../../lab/studies/report/elements.ts';
import { paragraphs, reportDocument } from '../../../lab/studies/report/first-page/html.ts';
import { colourAt, drawChart } from '../../../outputs/reports/html/charts.ts';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { bundledViewer } from '../report/actions.ts';

/** More lines would hide the curves; the table has every event. */
const MAX_MARKS = 40;

const toSeconds = (ms: number): number => Math.round(ms / 100) / 10;

function drawHeights({ samples, events }: Timeline): string {
  const names = Object.keys(samples[0]?.heights ?? {});

  // The numbers of events that follow each other closely would overlap.
  const minGapMs = (samples.at(-1)?.atMs ?? 0) / MAX_MARKS;
  const marks = events.map(({ atMs }, i) => {
    const isCrowded = i > 0 && atMs - events[i - 1]!.atMs < minGapMs;
    return { x: toSeconds(atMs), label: isCrowded ? '' : String(i + 1) };
  });

  const series = names.map((name, i) => ({
    name,
    colour: colourAt(i),
    dashed: i >= 10,
    points: samples.map(({ atMs, heights }) => ({ x: toSeconds(atMs), y: heights[name] ?? null })),
  }));

  const caption = `Nodes on one chain share a line, and a gap means that the node did not answer. ${marks.length > MAX_MARKS ? '' : 'The numbers are those of the events below.'}`;
  return chartHtml(
    drawChart('heights', 'Height of each node', caption, {
      kind: 'xy',
      x: { name: 'seconds' },
      y: { name: 'height', integer: true },
      series,
      marks: marks.length > MAX_MARKS ? [] : marks,
    }),
  );
}

/** Writes the page into the testnet's folder, and returns its path. */
export function writeChaosPage(report: ChaosReport, timeline: Timeline): string {
  const events = timeline.events.map(({ atMs, text }, i) => [
    String(i + 1),
    toSeconds(atMs).toFixed(1),
    text,
  ]);
  const checks = [
    ...report.checks.map(({ name, status, detail }) => [name, status, detail]),
    ...report.bars.map(({ name, verdict, valueMs, limitMs }) => [
      name,
      verdict === 'ok' ? 'passed' : verdict,
      `${toSeconds(valueMs)} s, limit ${toSeconds(limitMs)} s`,
    ]),
  ];

  const appendixHtml = [
    '<style>td,th{text-align:left}td:last-child{overflow-wrap:anywhere}</style>',
    paragraphs([
      `Seed ${report.seed}, ${toSeconds(report.durationMs)} s. The nodes' logs are in ${report.dir}.`,
    ]),
    drawHeights(timeline),
    `<h2>Faults</h2>${tableHtml({ columns: ['event', 'seconds', 'what happened'], rows: events })}`,
    `<h2>Checks</h2>${tableHtml({ columns: ['check', 'result', 'evidence'], rows: checks })}`,
    `<h2>Figures</h2>${tableHtml({ columns: ['figure', 'value'], rows: figureRows(report) })}`,
  ].join('\n');

  // The report of `testnet run --keep` is in the same folder, and must stay.
  const isRunFolder = existsSync(join(report.dir, 'summary.json'));
  const path = join(report.dir, isRunFolder ? 'chaos-report.html' : 'report.html');
  const title = `Chaos scenario ${report.scenario}: ${report.ok ? 'ok' : report.status}`;
  writeFileAtomic(path, reportDocument({ title, appendixHtml, viewer: bundledViewer() }));
  return path;
}
