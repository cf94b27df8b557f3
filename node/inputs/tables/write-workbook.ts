/** Writes an .xlsx workbook of one sheet, for the user to fill in. */

import { strToU8, zipSync } from 'fflate';
import { escapeMarkup } from '../../platform/util/text.ts';
import { columnLetters } from './table.ts';

interface SheetColumn {
  readonly title: string;
  /** In a text column, a spreadsheet does not round long numbers or drop leading zeros. */
  readonly format: keyof typeof STYLES;
}

/** Positions in `cellXfs`. */
const STYLES = { general: 0, text: 1, date: 2, heading: 3 };
const MIN_WIDTH = 14;

const SCHEMAS = 'http://schemas.openxmlformats.org';
const MAIN = `xmlns="${SCHEMAS}/spreadsheetml/2006/main"`;
const RELATIONS = `${SCHEMAS}/officeDocument/2006/relationships`;
const TYPE = 'application/vnd.openxmlformats-officedocument.spreadsheetml';

const relate = (targets: Record<string, string>): string =>
  `<Relationships xmlns="${SCHEMAS}/package/2006/relationships">${Object.entries(targets)
    .map(
      ([type, target], i) =>
        `<Relationship Id="rId${i + 1}" Type="${RELATIONS}/${type}" Target="${target}"/>`,
    )
    .join('')}</Relationships>`;

const FIXED_PARTS = {
  '[Content_Types].xml': `<Types xmlns="${SCHEMAS}/package/2006/content-types">
<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>
<Override PartName="/xl/workbook.xml" ContentType="${TYPE}.sheet.main+xml"/>
<Override PartName="/xl/worksheets/sheet1.xml" ContentType="${TYPE}.worksheet+xml"/>
<Override PartName="/xl/styles.xml" ContentType="${TYPE}.styles+xml"/></Types>`,
  '_rels/.rels': relate({ officeDocument: 'xl/workbook.xml' }),
  'xl/_rels/workbook.xml.rels': relate({ worksheet: 'worksheets/sheet1.xml', styles: 'styles.xml' }),
  'xl/styles.xml': `<styleSheet ${MAIN}>
<fonts><font><sz val="11"/><name val="Calibri"/></font><font><b/><sz val="11"/><name val="Calibri"/></font></fonts>
<fills><fill><patternFill patternType="none"/></fill><fill><patternFill patternType="gray125"/></fill></fills>
<borders><border/></borders><cellStyleXfs><xf/></cellStyleXfs>
<cellXfs><xf numFmtId="0" xfId="0"/><xf numFmtId="49" xfId="0" applyNumberFormat="1"/>
<xf numFmtId="14" xfId="0" applyNumberFormat="1"/><xf numFmtId="0" xfId="0" fontId="1" applyFont="1"/></cellXfs>
<cellStyles><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles></styleSheet>`,
};

export function formatWorkbook(
  name: string,
  columns: readonly SheetColumn[],
  body: readonly (readonly (string | number)[])[],
): Uint8Array {
  const rows = [columns.map(({ title }) => title), ...body];
  const widths = columns.map(({ format }, i) => {
    const width = Math.max(MIN_WIDTH, ...rows.map((cells) => String(cells[i]).length + 4));
    return `<col min="${i + 1}" max="${i + 1}" width="${width}" customWidth="1" style="${STYLES[format]}"/>`;
  });

  const data = rows.map((cells, row) => {
    const written = cells.map((cell, i) => {
      const start = `<c r="${columnLetters(i)}${row + 1}" s="${STYLES[row === 0 ? 'heading' : columns[i]!.format]}"`;
      if (typeof cell === 'number') return `${start}><v>${cell}</v></c>`;
      return cell === '' ? `${start}/>` : `${start} t="inlineStr"><is><t>${escapeMarkup(cell)}</t></is></c>`;
    });
    return `<row r="${row + 1}">${written.join('')}</row>`;
  });

  const parts = Object.entries({
    ...FIXED_PARTS,
    'xl/workbook.xml': `<workbook ${MAIN} xmlns:r="${RELATIONS}"><sheets><sheet name="${escapeMarkup(name)}" sheetId="1" r:id="rId1"/></sheets></workbook>`,
    'xl/worksheets/sheet1.xml': `<worksheet ${MAIN}><cols>${widths.join('')}</cols><sheetData>${data.join('')}</sheetData></worksheet>`,
  });
  return zipSync(
    Object.fromEntries(
      parts.map(([path, xml]) => [path, strToU8(`<?xml version="1.0" encoding="UTF-8"?>\n${xml}`)]),
    ),
  );
}
