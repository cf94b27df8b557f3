/** Tables and charts of a report's appendix. */

import type { Table } from '../../../outputs/charts/spec.ts';
import { chartTable } from '../../../outputs/charts/text.ts';
import type { ReportChart } from '../../../outputs/reports/html/charts.ts';
import { row, table } from '../../../outputs/reports/statement/markup.ts';
import { escapeMarkup } from '../../../platform/util/text.ts';
import { paragraphs } from './first-page/html.ts';

export function tableHtml({ columns, rows }: Table): string {
  const body = rows.map((cells) => row('td', cells.map(escapeMarkup)));
  return `<div class="wide" tabindex="0">${table(columns.map(escapeMarkup), body)}</div>`;
}

export function chartHtml({ title, caption, chart, svg }: ReportChart): string {
  const values = tableHtml(chartTable(chart));
  const inline = svg.replace(/ xmlns(:xlink)?="[^"]*"/g, '');
  const plot = `<div data-chart="${escapeMarkup(JSON.stringify({ title, chart }))}">${inline}</div>
<details><summary>Show as a table</summary>${values}</details>`;
  return `<figure>\n${chart.kind === 'table' ? values : plot}
<figcaption>${chart.kind === 'table' ? `${escapeMarkup(title)}. ` : ''}${escapeMarkup(caption)}</figcaption>\n</figure>`;
}

/** Caveats of the result above them, folded away. */
export function notesHtml(title: string, notes: readonly string[]): string {
  if (notes.length === 0) return '';
  return `<details class="notes"><summary>${escapeMarkup(title)}</summary>\n${paragraphs(notes)}\n</details>`;
}

/** A section that opens on a click, and is printed only when open. `html` is trusted markup. */
export function foldHtml(title: string, html: string): string {
  return html === ''
    ? ''
    : `<details class="fold"><summary>${escapeMarkup(title)}</summary>\n${html}\n</details>`;
}

/** Returns the markup of charts, and notes them for saving. */
export type Show = (charts: readonly ReportChart[]) => string;
