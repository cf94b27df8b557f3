/** The daily XML of the Italian market operator GME: one `Prezzi` element per period. */
import { checkGridSize, type Grid, TableError } from '../../tables/table.ts';
import { childNames, children, textOf, type XmlNode } from './xml.ts';

/** The records of a `NewDataSet` as a table. Throws TableError. */
export function gmeGrid(dataSet: XmlNode): Grid {
  const records = childNames(dataSet)
    .filter((name) => /^Prezzi/i.test(name))
    .flatMap((name) => children(dataSet, name));
  if (records.length === 0)
    throw new TableError(0, 'the document has no Prezzi elements', "give GME's file of MGP prices");
  const names = [...new Set(records.flatMap(childNames))];
  checkGridSize(records.length, records.length * names.length);
  const rows = [names, ...records.map((record) => names.map((name) => textOf(record, name) ?? ''))];
  return { description: 'XML', rows: rows.map((cells) => ({ line: 0, cells })) };
}
