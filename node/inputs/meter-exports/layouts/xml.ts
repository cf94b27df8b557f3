/** Parses XML into plain objects, without namespaces or entities. */
import { cleanText, TableError } from '../../tables/table.ts';
import { readXmlTree } from '../../tables/xml.ts';

/** All elements at a path. */
export const all = (node: unknown, ...path: string[]): unknown[] =>
  path.reduce<unknown[]>(
    (nodes, name) => nodes.flatMap((parent) => (parent as Record<string, unknown> | undefined)?.[name] ?? []),
    [node],
  );

export function text(node: unknown, ...path: string[]): string {
  const [value] = all(node, ...path);
  return typeof value === 'string' ? cleanText(value) : '';
}

/** Keeps only the attributes of Atom links. Throws TableError. */
export function parseXml(xml: string, remedy: string): Record<string, unknown> {
  const broken = (reason: string, line: number) => new TableError(line, `invalid XML: ${reason}`, remedy);
  return readXmlTree(xml, broken, (name) => name !== 'rel' && name !== 'href');
}
