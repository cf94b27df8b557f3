/** Tables and figures of a report's appendix. */
import type { Table } from '../../../outputs/charts/spec.ts';
import { chartTable, escapeText } from '../../../outputs/charts/text.ts';
import type { Figure } from '../../../outputs/reports/html/figures.ts';

export function tableHtml({ columns, rows }: Table): string {
  const line = (tag: string, cells: readonly string[]) =>
    `<tr>${cells.map((cell) => `<${tag}>${escapeText(cell)}</${tag}>`).join('')}</tr>`;
  const lines = [line('th', columns), ...rows.map((row) => line('td', row))];
  return `<div class="wide" tabindex="0"><table>${lines.join('\n')}</table></div>`;
}

export function figureHtml({ title, caption, chart, svg }: Figure): string {
  const table = tableHtml(chartTable(chart));
  const inline = svg.replace(/ xmlns(:xlink)?="[^"]*"/g, '');
  const plot = `<div data-chart="${escapeText(JSON.stringify({ title, chart }))}">${inline}</div>
<details><summary>Show as a table</summary>${table}</details>`;
  return `<figure>\n${chart.kind === 'table' ? table : plot}
<figcaption>${chart.kind === 'table' ? `${escapeText(title)}. ` : ''}${escapeText(caption)}</figcaption>\n</figure>`;
}

/** A section that opens on a click, and is printed only when open. `html` is trusted markup. */
export function foldHtml(title: string, html: string): string {
  return html === ''
    ? ''
    : `<details class="fold"><summary>${escapeText(title)}</summary>\n${html}\n</details>`;
}
