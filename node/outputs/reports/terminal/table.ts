/** Aligned text tables. */
import { colorsOf } from './colors.ts';

/** Rows under a heading; columns of numbers are right-aligned by a leading `>` in their title. */
export function tableLines(titles: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const names = titles.map((title) => title.replace(/^>/, ''));
  const widths = names.map((name, i) => Math.max(name.length, ...rows.map((row) => (row[i] ?? '').length)));
  const format = (cells: readonly string[]) =>
    cells
      .map((cell, i) => (titles[i]!.startsWith('>') ? cell.padStart(widths[i]!) : cell.padEnd(widths[i]!)))
      .join('  ')
      .trimEnd();
  return [colorsOf(process.stdout).dim(format(names)), ...rows.map(format)];
}

/** Aligned `name  value` lines. */
export function fieldLines(fields: readonly (readonly [string, string | number | null])[]): string[] {
  const width = Math.max(...fields.map(([name]) => name.length));
  return fields.map(([name, value]) => `${name.padEnd(width)}  ${value ?? '-'}`);
}
