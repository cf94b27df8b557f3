/** Parses XML into plain objects, without namespaces or entities. */
import { XMLParser, XMLValidator } from 'fast-xml-parser';
import { cleanText, TableError } from '../../tables/table.ts';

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
  const valid = XMLValidator.validate(xml);
  if (valid !== true)
    throw new TableError(valid.err.line, `invalid XML: ${cleanText(valid.err.msg)}`, remedy);
  const parser = new XMLParser({
    ignoreAttributes: (name) => name !== 'rel' && name !== 'href',
    removeNSPrefix: true,
    parseTagValue: false,
    processEntities: false,
  });
  try {
    return parser.parse(xml);
  } catch (cause) {
    throw new TableError(0, `invalid XML: ${cleanText((cause as Error).message)}`, remedy);
  }
}
