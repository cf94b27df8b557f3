/** The lines of a bill whose text in JSON differs from the printed one. */
import { kindText, type Line } from '../../reports/statement/rows.ts';

/** Programs can tell a bill's lines apart only by their text, so these stay as released. */
export const STORED_TEXTS: ReadonlyMap<Line['kind'], string> = new Map([
  ['contract-purchase', 'bought by contract'],
  ['contract-sale', 'sold by contract'],
  ['aggregator-purchase', 'bought from the aggregator'],
  ['aggregator-sale', 'sold to the aggregator'],
]);

export function formatStoredText(text: string): string {
  const [kind] = [...STORED_TEXTS].find(([, stored]) => stored === text) ?? [];
  return kind === undefined ? text : kindText(kind);
}
