/** Markdown helpers for the reference pages. */

const NOTICE = '<!-- Made by `node scripts/generate-docs.mjs` from the code. Do not edit. -->';

/** A page with a title, the generated-file notice, and blocks separated by blank lines. */
export function page(title: string, blocks: readonly string[]): string {
  return `${[`# ${title}`, NOTICE, ...blocks].join('\n\n')}\n`;
}

/** The reference also has written pages, which are the Markdown files without the notice. */
export function isWrittenPage(path: string, content: string): boolean {
  return path.endsWith('.md') && !content.split('\n').includes(NOTICE);
}

/** Text for a table cell: one line, no cell borders, no HTML. */
export function cell(text: string): string {
  return text.replace(/\s+/g, ' ').replaceAll('|', '\\|').replaceAll('<', '&lt;').trim();
}

export function code(text: string): string {
  return `\`${text.replaceAll('|', '\\|')}\``;
}

/** Cells must already be Markdown. */
export function table(titles: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`;
  return [line(titles), line(titles.map(() => '---')), ...rows.map(line)].join('\n');
}

export function fenced(language: string, text: string): string {
  return `\`\`\`${language}\n${text.trimEnd()}\n\`\`\``;
}
