/** The XML parser of all file readers. */
import { type X2jOptions, XMLParser, XMLValidator } from 'fast-xml-parser';
import { cleanText, type TableError } from './table.ts';

/** Values stay text, namespaces are dropped and entities are not expanded. Throws what `broken` returns. */
export function readXmlTree<Tree>(
  xml: string,
  broken: (reason: string, line: number) => TableError,
  ignoreAttributes: NonNullable<X2jOptions['ignoreAttributes']> = true,
): Tree {
  const valid = XMLValidator.validate(xml);
  if (valid !== true) throw broken(cleanText(valid.err.msg), valid.err.line);

  const options = { parseTagValue: false, removeNSPrefix: true, processEntities: false, ignoreAttributes };
  try {
    return new XMLParser(options).parse(xml);
  } catch (cause) {
    throw broken(cleanText((cause as Error).message), 0);
  }
}
