/** HTML pieces of statements. Plain cells are HTML: pass text through `escapeMarkup` or `number`. */
import { escapeMarkup } from '../../../platform/util/text.ts';

export type Cell = readonly [text: string, isNumber: boolean];

export function row(tag: 'td' | 'th', cells: readonly (string | Cell)[], className = ''): string {
  const inner = cells
    .map((cell) => (typeof cell === 'string' ? ([cell, false] as const) : cell))
    .map(([html, isNumber]) => `<${tag}${isNumber ? ' class="n"' : ''}>${html}</${tag}>`)
    .join('');
  return `<tr${className === '' ? '' : ` class="${className}"`}>${inner}</tr>`;
}

export const number = (text: string): Cell => [escapeMarkup(text), true];

export function table(titles: readonly (string | Cell)[], rows: readonly string[]): string {
  return `<table><thead>${row('th', titles)}</thead><tbody>\n${rows.join('\n')}\n</tbody></table>`;
}

export function fieldList(fields: readonly (readonly [string, string])[]): string {
  return `<dl>${fields.map(([name, text]) => `<dt>${escapeMarkup(name)}</dt><dd>${escapeMarkup(text)}</dd>`).join('')}</dl>`;
}

/** The table rules of statements, bills and invoices. Closing a month again must give the same bytes, so they are fixed. */
export function writeTableCss(ruleColor = '#ddd'): string {
  return `table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums; }
th, td { padding: .25rem .5rem; text-align: left; border-bottom: 1px solid ${ruleColor}; vertical-align: top; }`;
}

/** Everything up to and including `<body>`. `title` and `meta` are HTML. */
export function pageStart(title: string, style: string, language = 'en', meta = ''): string {
  return `<!doctype html>
<html lang="${language}"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">${meta}<title>${title}</title>
<style>${style}</style></head><body>`;
}
