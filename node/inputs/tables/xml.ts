/** The XML parser of all file readers. */
import { type X2jOptions, XMLParser, XMLValidator } from 'fast-xml-parser';
import { MIB } from '../../platform/files/read-file.ts';
import { cleanText, type TableError } from './table.ts';

/** The parser needs about 40 bytes for each character of a text. */
function hasLongText(xml: string): boolean {
  for (let at = 0; at + MIB < xml.length;) {
    const next = xml.lastIndexOf('<', at + MIB);
    if (next <= at) return true;
    at = next;
  }
  return false;
}

/** Values stay text, namespaces are dropped and entities are not expanded. Throws what `broken` returns. */
export function readXmlTree<Tree>(
  xml: string,
  broken: (reason: string, line: number) => TableError,
  ignoreAttributes: NonNullable<X2jOptions['ignoreAttributes']> = true,
): Tree {
  if (hasLongText(xml)) throw broken('a text or blank space exceeds the limit of 1 MiB', 0);

  const valid = XMLValidator.validate(xml);
  if (valid !== true) throw broken(cleanText(valid.err.msg), valid.err.line);

  const options = { parseTagValue: false, removeNSPrefix: true, processEntities: false, ignoreAttributes };
  try {
    return new XMLParser(options).parse(xml.replace(/>\s{100}\s*</g, '> <'));
  } catch (cause) {
    throw broken(cleanText((cause as Error).message), 0);
  }
}
