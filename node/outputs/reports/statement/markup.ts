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

/** Everything up to and including `<body>`. `title` is HTML. */
export function pageStart(title: string, style: string, language = 'en'): string {
  return `<!doctype html>
<html lang="${language}"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>${title}</title>
<style>${style}</style></head><body>`;
}
