/** Parses XML into a tree whose shape is checked on access. */
import { XMLParser, XMLValidator } from 'fast-xml-parser';
import { cleanText, TableError } from '../../tables/table.ts';

/** The text of an element, or its children by name. */
export type XmlNode = string | { readonly [name: string]: XmlNode | XmlNode[] };

/** Entities are not expanded. Throws TableError. */
export function parseXml(text: string): XmlNode {
  const broken = (line: number, reason: string) =>
    new TableError(line, `broken XML: ${cleanText(reason)}`, 'download the file again');
  const valid = XMLValidator.validate(text);
  if (valid !== true) throw broken(valid.err.line, valid.err.msg);
  try {
    return new XMLParser({ parseTagValue: false, removeNSPrefix: true, processEntities: false }).parse(text);
  } catch (cause) {
    throw broken(0, (cause as Error).message);
  }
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
