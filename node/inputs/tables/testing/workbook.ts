/** The smallest workbook: a zip of stored files with one sheet of inline strings and numbers. */
import { strToU8, zipSync } from 'fflate';
import { columnLetters } from '../table.ts';

export const zip = (files: readonly (readonly [name: string, text: string])[]): Buffer =>
  Buffer.from(
    zipSync(Object.fromEntries(files.map(([name, text]) => [name, strToU8(text)])), {
      level: 0,
      mtime: '2024-06-01',
    }),
  );

const escaped = (text: string): string => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');

function sheetXml(rows: readonly (readonly (string | number)[])[]): string {
  const cellXml = (cell: string | number, row: number, column: number): string => {
    const place = `${columnLetters(column)}${row + 1}`;
    return typeof cell === 'number'
      ? `<c r="${place}"><v>${cell}</v></c>`
      : `<c r="${place}" t="inlineStr"><is><t xml:space="preserve">${escaped(cell)}</t></is></c>`;
  };
  const body = rows
    .map((row, i) => `<row r="${i + 1}">${row.map((cell, k) => cellXml(cell, i, k)).join('')}</row>`)
    .join('');
  const main = 'http://schemas.openxmlformats.org/spreadsheetml/2006/main';
  return `<?xml version="1.0"?><worksheet xmlns="${main}"><sheetData>${body}</sheetData></worksheet>`;
}

/** Bytes of an .xlsx file with the given sheets; `parts` adds or replaces files of the archive. */
export function workbook(
  sheets: readonly (readonly [name: string, rows: (string | number)[][]])[],
  parts: Record<string, string> = {},
): Buffer {
  const office = 'http://schemas.openxmlformats.org/officeDocument/2006/relationships';
  const packages = 'http://schemas.openxmlformats.org/package/2006';
  const main = 'http://schemas.openxmlformats.org/spreadsheetml/2006/main';
  const listed = sheets
    .map(([name], i) => `<sheet name="${name}" sheetId="${i + 1}" r:id="r${i + 1}"/>`)
    .join('');
  const related = sheets
    .map(
      (_, i) =>
        `<Relationship Id="r${i + 1}" Type="${office}/worksheet" Target="worksheets/sheet${i + 1}.xml"/>`,
    )
    .join('');
  return zip([
    [
      '[Content_Types].xml',
      `<Types xmlns="${packages}/content-types"><Default Extension="xml" ContentType="application/xml"/></Types>`,
    ],
    [
      '_rels/.rels',
      `<Relationships xmlns="${packages}/relationships"><Relationship Id="r1" Type="${office}/officeDocument" Target="xl/workbook.xml"/></Relationships>`,
    ],
    [
      'xl/workbook.xml',
      `<workbook xmlns="${main}" xmlns:r="${office}"><sheets>${listed}</sheets></workbook>`,
    ],
    [
      'xl/_rels/workbook.xml.rels',
      `<Relationships xmlns="${packages}/relationships">${related}</Relationships>`,
    ],
    ...sheets.map(([, rows], i) => [`xl/worksheets/sheet${i + 1}.xml`, sheetXml(rows)] as const),
    ...Object.entries(parts),
  ]);
}

/** The `content.xml` of an .ods file with one sheet. */
export function writeOpenContent(rows: readonly (readonly (string | number)[])[]): string {
  const cellXml = (cell: string | number) =>
    `<table:table-cell ${typeof cell === 'number' ? `office:value-type="float" office:value="${cell}"` : 'office:value-type="string"'}><text:p>${escaped(String(cell))}</text:p></table:table-cell>`;
  const body = rows.map((row) => `<table:table-row>${row.map(cellXml).join('')}</table:table-row>`).join('');
  return `<office:document-content><table:table table:name="Sheet1">${body}</table:table></office:document-content>`;
}

export const packOpenDocument = (content: string): Buffer =>
  zip([
    ['mimetype', 'application/vnd.oasis.opendocument.spreadsheet'],
    ['content.xml', content],
  ]);

export const SHEET_FORMATS = ['xlsx', 'ods'] as const;

/** Bytes of a workbook with one sheet. A cell `^` is merged with the one above it, and `<` with the one on its left. */
export function writeMergedSheet(
  format: (typeof SHEET_FORMATS)[number],
  rows: readonly (readonly (string | number)[])[],
): Buffer {
  const isMark = (cell: string | number) => cell === '^' || cell === '<';
  const values = rows.map((row) => row.map((cell) => (isMark(cell) ? '' : cell)));
  const spans = rows.flatMap((row, top) =>
    row.map((cell, left) => {
      let height = 1;
      let width = 1;
      while (!isMark(cell) && rows[top + height]?.[left] === '^') height++;
      while (!isMark(cell) && row[left + width] === '<') width++;
      return { top, left, height, width, isCovered: isMark(cell) };
    }),
  );

  if (format === 'ods') {
    const content = writeOpenContent(values).replace(/<table:table-cell .*?<\/table:table-cell>/gs, (xml) => {
      const { height, width, isCovered } = spans.shift()!;
      const size = ` table:number-rows-spanned="${height}" table:number-columns-spanned="${width}" `;
      return isCovered ? '<table:covered-table-cell/>' : xml.replace(' ', size);
    });
    return packOpenDocument(content);
  }

  const ranges = spans
    .filter(({ height, width }) => height * width > 1)
    .map(
      ({ top, left, height, width }) =>
        `<mergeCell ref="${columnLetters(left)}${top + 1}:${columnLetters(left + width - 1)}${top + height}"/>`,
    );
  const sheet = sheetXml(values).replace('</sheetData>', `$&<mergeCells>${ranges.join('')}</mergeCells>`);
  return workbook([['Sheet1', []]], { 'xl/worksheets/sheet1.xml': sheet });
}
