/** Parses XML into a tree whose shape is checked on access. */
import { cleanText, TableError } from '../../tables/table.ts';
import { readXmlTree } from '../../tables/xml.ts';

/** The text of an element, or its children by name. */
export type XmlNode = string | { readonly [name: string]: XmlNode | XmlNode[] };

/** Entities are not expanded. Throws TableError. */
export function parseXml(text: string): XmlNode {
  return readXmlTree(
    text,
    (reason, line) => new TableError(line, `broken XML: ${reason}`, 'download the file again'),
  );
}

export const childNames = (node: XmlNode): string[] => (typeof node === 'string' ? [] : Object.keys(node));

export function children(node: XmlNode | undefined, name: string): XmlNode[] {
  const found = typeof node === 'object' ? (node[name] ?? []) : [];
  return Array.isArray(found) ? found : [found];
}

/** The text of the first element along a path of names. */
export function textOf(node: XmlNode | undefined, ...path: string[]): string | undefined {
  const found = path.reduce((parent, name) => children(parent, name)[0], node);
  return typeof found === 'string' ? cleanText(found) : undefined;
}
