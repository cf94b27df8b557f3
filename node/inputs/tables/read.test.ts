import { truncateSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { findTable } from './layout.ts';
import { readNumbers } from './numbers.ts';
import { readGrid } from './read.ts';
import { tempFiles } from './testing/temp-files.ts';
import { packOpenDocument, workbook, zip } from './testing/workbook.ts';

const fileWith = tempFiles();
const missing = (cause: unknown) => cause as Error;
const read = (content: string | Buffer, sheet?: string) => readGrid(fileWith(content), { missing, sheet });
const ROWS = '2025-01-15 00:00;1,5\n2025-01-15 01:00;-2';

describe('text tables', () => {
  it.each([
    `sep=;\rtime;€\r${ROWS}`,
    `Report, daily, final\n15.01.2025\nZone;NORD\n\ntime;€\n${ROWS}\n;\nTotal;-0,5\nSource: exchange`,
    `time;€\n${ROWS.replace('\n', '\n# appended\ntime;€\n')}`,
    `time;€\n;-\n${ROWS}`,
    Buffer.from(`time;\x80\n${ROWS}`, 'latin1'),
    zip([['prices.csv', `time;€\n${ROWS}`]]),
  ])('finds the header and the data (%#)', (content) => {
    const table = findTable(read(content));
    expect([table.names, readNumbers(table, 1)]).toEqual([
      ['time', '€'],
      [1.5, -2],
    ]);
  });

  it.each([
    [`time;€\nyesterday;3\n${ROWS}`, 2],
    [`2025-01-1x;3\n${ROWS}`, 1],
    [`time;€\n\n${ROWS}\n;3`, 5],
    [`time;€\n${ROWS}\ntime;ct\n${ROWS}`, 4],
  ])('does not drop the odd row of %j', (text, line) => {
    expect(() => findTable(read(text))).toThrow(expect.objectContaining({ line }));
  });

  it.each(['en-US', 'de-DE', 'de-CH', 'fr-FR', 'sv-SE'])(
    'reads numbers as %s writes them',
    async (locale) => {
      const { format } = new Intl.NumberFormat(locale);
      const property = fc.property(fc.array(fc.integer({ min: -9999, max: 9999 })), (numbers) => {
        const values = [0.5, ...numbers.flatMap((n) => [n, n / 1000, n * 1000.25])];
        expect(readNumbers(read(values.map((value) => `2025-01-15;${format(value)}`).join('\n')), 1)).toEqual(
          values,
        );
      });
      await fc.assert(property, { seed: 1, numRuns: 20 });
    },
  );
});

describe('workbooks', () => {
  it('reads shared strings, date styles, formula results and skipped cells', () => {
    const bytes = workbook([['Sheet1', []]], {
      'xl/sharedStrings.xml': '<sst><si><r><t>a &amp;</t></r><r><t> b</t></r></si></sst>',
      'xl/styles.xml':
        '<styleSheet><numFmts><numFmt numFmtId="164" formatCode="0.00 &quot;MWh&quot;"/></numFmts><cellXfs><xf numFmtId="164"/><xf numFmtId="22"/></cellXfs></styleSheet>',
      'xl/worksheets/sheet1.xml':
        '<worksheet><row r="3"><c t="s"><v>0</v></c><c r="C3" s="1"><v>45658.041666666</v></c><c s="1"><v>0.25</v></c><c><f>1+1</f><v>2</v></c></row></worksheet>',
    });
    expect(read(bytes).rows).toEqual([
      { line: 3, cells: ['a & b', '', '2025-01-01T01:00:00', '06:00:00', 2] },
    ]);
  });

  it.each([
    ['0000', 7, '0007'],
    ['&quot;M-&quot;000', 7, 'M-007'],
    ['00000\\-0000', 12345678, '01234-5678'],
    ['0000', 7.5, 7.5],
    ['#,##0', 1234, 1234],
    ['0&quot; kWh&quot;', 12, 12],
  ])('reads the format %s of %d as an identifier or a quantity', (code, value, expected) => {
    const bytes = workbook([['Sheet1', [[value]]]], {
      'xl/styles.xml': `<styleSheet><numFmts><numFmt numFmtId="164" formatCode="${code}"/></numFmts><cellXfs><xf numFmtId="164"/></cellXfs></styleSheet>`,
    });
    expect(read(bytes).rows[0].cells).toEqual([expected]);
  });

  it('reads repeats, comments, dates and rounded values of an .ods file', () => {
    const cells = [
      '<table-cell value-type="string"><annotation><p>note</p></annotation><p>a<s/><span>b</span></p></table-cell>',
      '<table-cell number-columns-repeated="2"/>',
      '<table-cell date-value="2025-01-15T01:00:00"><p>15.01.25</p></table-cell>',
      '<table-cell value="1.234" number-columns-repeated="2"><p>1,2</p></table-cell>',
      '<table-cell number-columns-repeated="16000"/>',
    ];
    const bytes = packOpenDocument(
      `<table><table-row number-rows-repeated="2"/><table-row>${cells.join('')}</table-row><table-row number-rows-repeated="1048000"/></table>`,
    );
    expect(read(bytes).rows).toEqual([
      { line: 3, cells: ['a b', '', '', '2025-01-15T01:00:00', 1.234, 1.234] },
    ]);
  });

  it.each([
    ['PT1106712H14M59.999999162S', '1899-12-30', '2026-04-01T00:15:00'],
    ['P46113DT15M', '1899-12-30', '2026-04-01T00:15:00'],
    ['P44651DT15M', '1904-01-01', '2026-04-01T00:15:00'],
    ['PT00H15M00S', '1899-12-30', '00:15:00'],
    ['PT24H15M00S', '1899-12-30', '00:15'],
    ['P25569DT15M', '1899-12-30', '00:15'],
    ['P99999999999DT15M', '1899-12-30', '00:15'],
  ])('reads the .ods time %s since %s as %s', (duration, epoch, expected) => {
    const row = `<table-row><table-cell time-value="${duration}"><p>00:15</p></table-cell></table-row>`;
    const bytes = packOpenDocument(`<body><null-date date-value="${epoch}"/><table>${row}</table></body>`);

    expect(read(bytes).rows[0].cells).toEqual([expected]);
  });

  it('takes the first sheet with data, or the named one', () => {
    const bytes = workbook([
      ['Notes', [['text']]],
      ['A', [['2025-01-15', 1]]],
      ['B', [['2025-01-15', 2]]],
    ]);
    expect([read(bytes), read(bytes, 'b')].map((grid) => readNumbers(grid, 1))).toEqual([[1], [2]]);
    expect(() => read(bytes, 'C')).toThrow('no sheet "C"');
  });
});

describe('size limits', () => {
  it.each([1.5e9, 3e9])('refuses a file of %d bytes', (size) => {
    const path = fileWith('');
    truncateSync(path, size);
    expect(() => readGrid(path, { missing })).toThrow('size is more than 64 MiB');
  });

  it('refuses a workbook by the unpacked size in its directory', () => {
    const bytes = workbook([['Sheet1', [['2025-01-15', 1]]]]);
    bytes.writeUInt32LE(1e9, bytes.lastIndexOf('PK\x01\x02') + 24);
    expect(() => read(bytes)).toThrow('size is more than 128 MiB unpacked');
  });

  it('names the smaller formats for an .ods file that is too large', () => {
    const bytes = packOpenDocument('<table/>');
    bytes.writeUInt32LE(1e9, bytes.lastIndexOf('PK\x01\x02') + 24);
    expect(() => read(bytes)).toThrow(
      expect.objectContaining({ remedy: expect.stringMatching(/CSV.*xlsx/) }),
    );
  });

  it('counts rows before parsing them', () => {
    expect(() => read('1\n'.repeat(2 ** 20 + 1))).toThrow('more than 1048576 rows');
  });
});
