/** Streams the XML parts of a workbook, which are too large for a tree. */
/// <reference path="./saxen.d.ts" />
import { Parser } from 'saxen';
import { decodeText } from '../../platform/files/read-file.ts';
import { damagedArchive, type Zip } from './zip.ts';

export interface Element {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  text: string;
}

const SIZE_REMEDY =
  'save the sheet as CSV, which needs the least space (.xlsx needs less than .ods), or export a shorter period';

const localName = (name: string): string => name.slice(name.indexOf(':') + 1);

/** Visits each element of a part when it closes. Namespace prefixes are dropped. */
export function walk(
  zip: Zip,
  part: string | undefined,
  visit: (element: Element, parent?: Element) => void,
): void {
  if (part === undefined) return;

  const open: Element[] = [];
  const append = (text: string): void => {
    if (open.length > 0) open.at(-1)!.text += text;
  };

  const parser = new Parser();
  parser.on('openTag', (name, read, decode) => {
    const attributes: Record<string, string> = {};
    for (const [key, value] of Object.entries(read())) attributes[localName(key)] = decode(value);
    open.push({ name: localName(name), attributes, text: '' });
  });
  parser.on('text', (text, decode) => append(decode(text)));
  parser.on('cdata', append);
  parser.on('closeTag', () => visit(open.pop()!, open.at(-1)));
  parser.on('error', (error) => {
    throw damagedArchive(`${part}: ${error.message}`);
  });

  parser.parse(decodeText(zip.read(part, SIZE_REMEDY)).text);
  if (open.length > 0) throw damagedArchive(`${part} is truncated`);
}
