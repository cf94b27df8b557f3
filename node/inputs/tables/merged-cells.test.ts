import { describe, expect, it } from 'vitest';
import { fillMerged } from './merged-cells.ts';
import { readGrid } from './read.ts';
import { tempFiles } from './testing/temp-files.ts';
import { packOpenDocument, SHEET_FORMATS, workbook, writeMergedSheet } from './testing/workbook.ts';

const fileWith = tempFiles();
const readRows = (bytes) => readGrid(fileWith(bytes), { missing: (cause) => cause }).rows;
const listCells = (rows) => rows.map(({ cells }) => cells);

function readNumberSheet(rows, ...ranges) {
  const body = rows.map((row) => `<row>${row.map((value) => `<c><v>${value}</v></c>`).join('')}</row>`);
  const merges = ranges.map((range) => `<mergeCell ref="${range}"/>`);
  const sheet = `<worksheet>${body.join('')}${merges.join('')}</worksheet>`;
  return readRows(workbook([['Sheet1', []]], { 'xl/worksheets/sheet1.xml': sheet }));
}

describe('merged cells', () => {
  it.each(SHEET_FORMATS)('fills the chosen columns of an .%s file, but not from the headings', (format) => {
    const rows = readRows(
      writeMergedSheet(format, [
        ['Name', '<', 'Meter', 'kWp', 'Note'],
        ['Flat\nleft', '<', 'a', 5, '^'],
        ['^', '^', '^', '^'],
        ['^', '^', 'b', '^'],
        ['', '', 'c'],
      ]),
    );
    const filled = fillMerged(rows.slice(1), (column) => column !== 3);

    expect(listCells(filled)).toEqual([
      ['Flat left', '', 'a', 5],
      ['Flat left', '', 'b'],
      ['', '', 'c'],
    ]);
    expect(filled[1].multiline[0]).toBe('Flat\nleft');
  });

  it('keeps the shown zeros of a merged number, and reads repeated spans', () => {
    const rows = readRows(
      packOpenDocument(`<table>
        <table-row><table-cell value="7" number-rows-spanned="2" number-columns-repeated="2"><p>007</p></table-cell></table-row>
        <table-row><covered-table-cell value="8" number-columns-repeated="2"/><table-cell value="1"/></table-row>
      </table>`),
    );

    expect(rows[1].cells).toEqual(['', '', 1]);
    expect(fillMerged(rows, () => true)[1]).toMatchObject({
      cells: ['007', '007', 1],
      shownNumbers: [{ value: 7 }, { value: 7 }, undefined],
    });
  });

  it.each([
    [
      'A1:A2',
      [
        [1, 2],
        ['', 4],
      ],
    ],
    ['$B$2:$B$1', [[1, 2], [1]]],
    ['1:1', [[1], [1, 4]]],
    [
      'A1',
      [
        [1, 2],
        [1, 4],
      ],
    ],
    ['A1:XFD1048576', [[1]]],
  ])('drops the values that %s hides', (range, expected) => {
    expect(
      listCells(
        readNumberSheet(
          [
            [1, 2],
            [1, 4],
          ],
          range,
        ),
      ),
    ).toEqual(expected);
  });

  it('refuses a broken range, and ranges of too many cells', () => {
    expect(() => readNumberSheet([[1]], 'A1-A2')).toThrow('no range of merged cells');

    const rows = [Array(4000).fill(1), ...Array(2001).fill([1])];
    expect(() => readNumberSheet(rows, 'EWV1:EWV2002')).toThrow('8000000 cells');
  });
});
