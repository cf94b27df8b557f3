/** An invoice as one self-contained HTML page. */
import { escapeMarkup } from '../../../platform/util/text.ts';
import { number, pageStart, row, table, writeTableCss } from '../../reports/statement/markup.ts';
import type { Field } from './context.ts';
import { COLORS, type Drawing, LABEL_SIZE } from './drawings.ts';
import type { InvoiceView } from './view.ts';

const STYLE = `
body { font: 14px/1.45 system-ui, sans-serif; margin: 2rem auto; max-width: 48rem; padding: 0 1rem; color: ${COLORS.text}; background: #fff; overflow-wrap: break-word; }
h1 { font-size: 1.5rem; } h2 { font-size: 1.1rem; margin: 0 0 .3rem; } small, dt, .note { color: ${COLORS.muted}; } td small { display: block; }
address { font-style: normal; margin-bottom: 1.5rem; } dd, .note { white-space: pre-line; } .note { font-size: .85em; overflow-wrap: anywhere; }
.columns { display: flex; flex-wrap: wrap; gap: 1rem 2rem; margin: 1rem 0; } .columns > * { flex: 1 1 18rem; min-width: 0; }
.due { border: 2px solid ${COLORS.shared}; padding: .8rem 1rem; } .due figure { flex: 0 0 10rem; margin: 0; text-align: center; font-size: .8em; }
.scroll { overflow-x: auto; } ${writeTableCss(COLORS.rule)}
.n, section dd { text-align: right; white-space: nowrap; } .sum { font-weight: bold; color: inherit; } tr { break-inside: avoid; }
dl { display: grid; grid-template-columns: auto 1fr; gap: .1rem 1rem; margin: 0; align-content: start; } dd { margin: 0; overflow-wrap: anywhere; }
svg { width: 100%; max-width: 24rem; } @page { margin: 18mm; } @media print { body { margin: 0; max-width: none; font-size: 11px; } }
`;

const short = (value: number): number => Math.round(value * 1000) / 1000;

function svg({ width, height, title, areas, labels }: Drawing): string {
  const paths = areas.map(({ color, boxes }) => {
    const outline = boxes.map((box) => box.map(short)).map(([x, y, w, h]) => `M${x} ${y}h${w}v${h}h-${w}z`);
    return `<path fill="${color}" d="${outline.join('')}"/>`;
  });
  const texts = labels.map(
    ({ text, x, y, anchor }) =>
      `<text x="${short(x)}" y="${short(y)}" text-anchor="${anchor}">${escapeMarkup(text)}</text>`,
  );
  return `<svg viewBox="0 0 ${width} ${height}" role="img" aria-label="${escapeMarkup(title)}" font-size="${LABEL_SIZE}" fill="${COLORS.muted}">${paths.join('')}${texts.join('')}</svg>`;
}

function fields(entries: readonly Field[]): string {
  const items = entries.map(({ name, value, isBold }) => {
    const style = isBold ? ' class="sum"' : '';
    return `<dt${style}>${escapeMarkup(name)}</dt><dd${style}>${escapeMarkup(value)}</dd>`;
  });
  return `<dl>${items.join('')}</dl>`;
}

const address = ([name, ...lines]: readonly string[]): string =>
  `<address>${[`<strong>${escapeMarkup(name!)}</strong>`, ...lines.map(escapeMarkup)].join('<br>')}</address>`;

export function invoiceHtml(view: InvoiceView): string {
  const { due, head } = view;
  const rows = view.rows.map(({ cells: [text, ...amounts], note, isBold }) =>
    row(
      'td',
      [`${escapeMarkup(text!)}${note ? `<small>${escapeMarkup(note)}</small>` : ''}`, ...amounts.map(number)],
      isBold ? 'sum' : '',
    ),
  );
  const code =
    due.code && `<figure>${svg(due.code)}<figcaption>${escapeMarkup(due.code.title)}</figcaption></figure>`;
  const panels = view.panels.map(
    (panel) => `<section><h2>${escapeMarkup(panel.title)}</h2>${fields(panel.fields)}</section>`,
  );
  return `${pageStart(escapeMarkup(view.title), STYLE, view.language)}
${address(view.issuer)}
<div class="columns">${address(view.recipient)}${fields(view.facts)}</div>
<h1>${escapeMarkup(view.title)}</h1>
${view.notices.map((notice) => `<p>${escapeMarkup(notice)}</p>`).join('\n')}
<div class="scroll">${table([escapeMarkup(head[0]!), ...head.slice(1).map(number)], rows)}</div>
<p class="note">${escapeMarkup(view.tableNote)}</p>
<div class="columns due"><div><h2>${escapeMarkup(due.headline)}</h2><p>${escapeMarkup(due.text)}</p>${fields(due.fields)}</div>${code ?? ''}</div>
<div class="columns">${panels.join('')}</div>
<div class="columns">${view.charts.map((chart) => `<div>${svg(chart)}</div>`).join('')}</div>
${view.notes.map((note) => `<p class="note">${escapeMarkup(note)}</p>`).join('\n')}
</body></html>
`;
}
