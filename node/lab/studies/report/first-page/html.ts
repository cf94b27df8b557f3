/** A report as one offline HTML file: the page for neighbours, then a technical appendix in English. */

import { createHash } from 'node:crypto';
import type { Language } from '../../../../inputs/community/file/billing-schema.ts';
import { writePaletteCss } from '../../../../outputs/charts/palette.ts';
import { pageStart, row, table } from '../../../../outputs/reports/statement/markup.ts';
import { escapeMarkup } from '../../../../platform/util/text.ts';
import type { FirstPage } from '../../savings/first-page-types.ts';
import { firstPageView } from './view.ts';
import type { TableView } from './writer.ts';

const STYLE = `${writePaletteCss()}
body{font:16px/1.5 system-ui,sans-serif;max-width:60rem;margin:2rem auto;padding:0 1rem;color:var(--ink);background:var(--surface);overflow-wrap:break-word}
figure{margin:2rem 0;break-inside:avoid}figcaption{color:var(--quiet);font-size:.9rem}svg{max-width:100%;height:auto}
table{border-collapse:collapse;font-size:.85rem}td,th{border:1px solid var(--line);padding:.2rem .5rem;text-align:right}tr{break-inside:avoid}
td:first-child,th:first-child,.prose tr>:last-child{text-align:left}.prose td:last-child{overflow-wrap:anywhere}.wide,.plot{overflow-x:auto}.totals tr:last-child{font-weight:bold}h1,h2{break-after:avoid}
.notes,figure details{margin:.6rem 0;color:var(--quiet);font-size:.9rem}.notes p{margin:.4rem 0}
.sums{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(22rem,100%),1fr));gap:1rem;break-inside:avoid}.sums table{width:100%}
.cards{display:grid;grid-template-columns:repeat(auto-fit,minmax(9.5rem,1fr));gap:.6rem}.cards b{display:block;font-size:1.4rem;color:var(--ink)}
.cards p{margin:0;padding:.6rem .8rem;border:1px solid var(--line);border-radius:6px;background:var(--ground);font-size:.85rem;color:var(--quiet)}
.fold{border-top:1px solid var(--line);padding:.6rem 0}.fold>summary{font-weight:bold}summary{cursor:pointer}.whole{break-inside:avoid}.whole td+td{white-space:nowrap}.whole table{margin:.6rem 0}.whole p{margin:.4rem 0}
#negotiation td{white-space:nowrap}#negotiation tr>:is(:nth-child(2),:last-child){text-align:left}#negotiation td:last-child{white-space:normal;min-width:14rem;overflow-wrap:anywhere}
.first h1{font-size:1.6rem;line-height:1.25;margin-bottom:.25rem}.first h2{font-size:1.15rem;margin:1.25rem 0 .4rem}
.first p,.first ul{margin:.4rem 0}.first ul{padding-left:1.2rem;font-size:.9rem}.first .note{color:var(--quiet);font-size:.85rem}.first .headline{font-size:1.25rem;font-weight:bold}
.result,.caution{border-left:4px solid var(--accent);padding:.1rem 0 .1rem 1rem;margin:1rem 0}.caution{border-color:var(--bad)}
.first table{width:100%;font-variant-numeric:tabular-nums}.first td,.first th{border-width:0 0 1px;text-align:left;vertical-align:top}
.first th{vertical-align:bottom}.first .n{text-align:right}.sum{font-weight:bold}.loss,.cards .loss{color:var(--bad)}
.first+.appendix{margin-top:3rem;break-before:page}@page{size:A4;margin:15mm}
@media screen{.plot+svg{display:none}}
@media screen and (max-width:32rem){body{margin:1rem auto}h1{font-size:1.4rem}figure{margin:1.5rem 0}td,th{padding:.2rem .3rem}
.prose thead{display:none}.prose tr{display:grid;grid-template-columns:1fr auto;border-top:1px solid var(--line)}.prose td{border:0}.prose td:last-child{grid-column:1/-1;color:var(--quiet)}}
@media print{:root{color-scheme:light;font-size:12px}body{font-size:1rem;margin:0;padding:0;max-width:none}.plot,details:not([open]){display:none}.wide{overflow:visible}.first+.appendix{margin-top:0}}`;

export const paragraphs = (texts: readonly string[]): string =>
  texts.map((text) => `<p>${escapeMarkup(text)}</p>`).join('\n');

export const list = (items: readonly string[]): string =>
  `<ul>${items.map((item) => `<li>${escapeMarkup(item)}</li>`).join('\n')}</ul>`;

function sectionHtml({ title, lead, columns, rows, notes }: TableView): string {
  const cells = (texts: readonly string[]) =>
    texts.map((text, i) => [escapeMarkup(text), columns[i]!.isNumber] as const);
  const body = rows.map(({ cells: texts, mark }) => row('td', cells(texts), mark));
  return `<h2>${escapeMarkup(title)}</h2>${paragraphs(lead ? [lead] : [])}
<div class="wide" tabindex="0">${table(cells(columns.map((column) => column.title)), body)}</div>
${notes.length === 0 ? '' : `<p class="note">${escapeMarkup(notes.join(' '))}</p>`}`;
}

interface ReportDocument {
  /** Without it, `appendixHtml` is the whole report and `title` its heading. */
  readonly firstPage?: FirstPage | undefined;
  readonly language?: Language | undefined;
  /** English sentences that the first page puts beside its result. */
  readonly notes?: readonly string[];
  readonly title: string;
  /** Trusted markup: the caller escapes users' text. */
  readonly appendixHtml: string;
  /** The bundled script that adds tooltips and zoom to charts; the page's CSP allows no other. */
  readonly viewer?: string | undefined;
}

function bodyOf({ firstPage, language = 'en', notes = [], title, appendixHtml }: ReportDocument) {
  if (firstPage === undefined)
    return { language: 'en', title, html: `<h1>${escapeMarkup(title)}</h1>\n${appendixHtml}` };
  const view = firstPageView(firstPage, language);

  // The assumptions come before the tables of members, which can fill several pages.
  const sections = view.tables.map(sectionHtml);
  const { title: heading, items } = view.assumptions;
  if (items.length > 0)
    sections.splice(firstPage.variants?.length ? 1 : 0, 0, `<h2>${escapeMarkup(heading)}</h2>${list(items)}`);

  const html = `<section class="first">
<h1>${escapeMarkup(view.title)}</h1>
<p class="note">${escapeMarkup(view.basis)}</p>
<div class="result"><p class="headline">${escapeMarkup(view.headline)}</p>
${paragraphs(view.summary)}${notes.length === 0 ? '' : `<div lang="en">${paragraphs(notes)}</div>`}</div>
${view.cautions.length === 0 ? '' : `<div class="caution">${paragraphs(view.cautions)}</div>`}
${sections.join('\n')}
</section>
<section class="appendix">
<h2>${escapeMarkup(view.appendix)}</h2>
<div lang="en">
<p>${escapeMarkup(title)}</p>
${appendixHtml}
</div>
</section>`;
  return { language, title: view.title, html };
}

export function reportDocument(document: ReportDocument): string {
  const { viewer = '' } = document;
  const { language, title, html } = bodyOf(document);
  const hash = createHash('sha256').update(viewer).digest('base64');
  const policy = `default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-${hash}'`;
  const meta = `<meta http-equiv="Content-Security-Policy" content="${policy}">`;

  return `${pageStart(escapeMarkup(title), STYLE, language, meta)}
${html}
<!-- Includes Apache ECharts (Apache-2.0, The Apache Software Foundation), ZRender (BSD-3-Clause, Baidu Inc.) and @date-fns/tz (MIT). -->
<script>${viewer}</script>
</body>
</html>
`;
}
