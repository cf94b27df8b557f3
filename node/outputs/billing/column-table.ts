/** Writes a CSV file from the definitions of its columns. */
import { type CsvCell, csvText } from '../../platform/files/csv-output.ts';

export function formatTable<T>(rows: readonly T[], columns: Record<string, (row: T) => CsvCell>): string {
  const cells = rows.map((row) => Object.values(columns).map((cell) => cell(row)));
  return csvText(Object.keys(columns), cells);
}
