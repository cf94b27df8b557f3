/** What a list of payments leaves unread, and a workbook's amounts of more than two decimals. All values are invented. */
import { describe, expect, it } from 'vitest';
import { tempFiles } from '../../inputs/tables/testing/temp-files.ts';
import {
  packOpenDocument,
  workbook,
  writeMergedSheet,
  writeOpenContent,
} from '../../inputs/tables/testing/workbook.ts';
import { readPaymentFile } from './bank/read.ts';

const write = tempFiles();
const read = (content, currency = 'EUR') => readPaymentFile(write(content), currency);
function listUnread(content) {
  const { unreadSheets = [], unread = [] } = read(content);
  return [...unreadSheets, ...unread].map((text) => text.split(';')[0]);
}

const HEADER = ['Member', 'Amount', 'Reference'];
const JULY = [
  [...HEADER, 'Date'],
  ['Left', 60, 'a', '2026-07-03'],
];

describe('columns', () => {
  it.each([
    ['Amount due,Number', '9,x', '"Amount due", "Number"'],
    ['Amount', '9', '"Amount"'],
    [',', ',9', '"column E"'],
    ['Notice date,Teller,Mobility', 'x,y,9', '"Notice date", "Teller", "Mobility"'],
    ['Currency', 'USD', '"Currency"'],
  ])('names %s', (headings, cells, names) => {
    expect(listUnread(`${HEADER},${headings}\nLeft,60,a,${cells}`)).toEqual([`not read: ${names}`]);
  });

  it('is quiet about notes, marked and empty columns, names and the usual currency', () => {
    const headings = `# Amount,${HEADER},Notes,Bemerkung,# Floor,Status,Name,Currency`;
    expect(read(`${headings}\n9,Left,60,a,late,bar,2,,Anna,EUR`)).toMatchObject({ list: [{ cents: 6000 }] });
    expect(listUnread(`${headings}\n9,Left,60,a,late,bar,2,,Anna,EUR`)).toEqual([]);
  });

  it('books no marked amount beside one under another heading', () => {
    expect(read('Member,#Amount,Reference,Amount due\nLeft,9,a,60')).toMatchObject({
      list: [{ cents: 6000 }],
    });
  });

  it('takes cells that are merged across columns for one column', () => {
    const rows = [
      ['Member', '<', 'Amount', 'Reference'],
      ['Left', '<', 60, 'a'],
    ];
    expect(listUnread(writeMergedSheet('xlsx', rows))).toEqual([]);
  });
});

describe('sheets', () => {
  const NAMED = ['sheet "July" is read, but not "Other"'];

  it.each([
    ['an undated list', [HEADER, ['Right', 30, 'b']]],
    ['a list of two columns', [['Cash'], ['Name', 'Amount'], ['Right', 30]]],
    [
      'a list whose only member is Max',
      [
        ['Member', 'Amount'],
        ['Max', 30],
      ],
    ],
    [
      'rows without headings',
      [
        ['Right', 30, 'b'],
        ['Roof', -72, 'c'],
      ],
    ],
    [
      'one row under unknown headings',
      [
        ['Wer', 'Betrag', 'Beleg'],
        ['Roof', -72, 'c'],
      ],
    ],
    [
      'two columns under unknown headings',
      [
        ['Who', 'Paid'],
        ['Roof', -72],
        ['Right', 30],
        ['Left', 3],
      ],
    ],
    [
      'a table in another language',
      [
        ['Wer', 'Betrag', 'Beleg'],
        ['Right', 30, 'b'],
        ['Roof', 5, 'c'],
      ],
    ],
  ])('names %s, before or after the sheet that is read', (_, rows) => {
    const sheets = [
      ['July', JULY],
      ['Other', rows],
    ];
    expect([sheets, sheets.toReversed()].map((own) => listUnread(workbook(own)))).toEqual([NAMED, NAMED]);
  });

  it('names a hidden list, and one that is called notes', () => {
    const listed = '<sheet name="July" r:id="r1"/><sheet name="Old" state="hidden" r:id="r2"/>';
    const hidden = workbook(
      [
        ['July', JULY],
        ['Old', JULY],
      ],
      { 'xl/workbook.xml': `<workbook>${listed}</workbook>` },
    );

    expect(listUnread(hidden).join()).toContain('"Old" (hidden');
    expect(
      listUnread(
        workbook([
          ['July', JULY],
          ['Notes', JULY],
        ]),
      ).join(),
    ).toContain('not "Notes"');
  });

  it.each([
    ['Sheet2', []],
    ['Front', [['Payments 2026'], ['Name', 'Sunny Lane'], ['Year', 2026], ['Date', '2026-07-31']]],
    [
      'Notes',
      [
        ['Day', 'Who', 'What'],
        ['2026-07-03', 'Left', 'asked'],
        ['2026-07-04', 'Right', 12],
      ],
    ],
    ['August', [JULY[0], ['Total', 0]]],
    ['Title', [['Sunny Lane'], ['Treasurer', 'Ann'], ['Year', 2026], ['Members', 3]]],
    [
      'September',
      [
        ['Wer', 'Betrag', 'Gebühr'],
        ['Total', 0, 0],
      ],
    ],
    ['# June', JULY],
  ])('is quiet about the sheet %s', (name, rows) => {
    const { list, unread } = read(
      workbook([
        ['July', JULY],
        [name, rows],
      ]),
    );
    expect([list.length, unread]).toEqual([1, undefined]);
  });

  it('finds a list without dates behind a cover', () => {
    const { list, unread } = read(
      workbook([
        ['Front', [['Year', 2026]]],
        ['July', [HEADER, ['Left', 60, 'a']]],
      ]),
    );
    expect([list.length, unread]).toEqual([1, undefined]);
  });

  it('names sheets that are numbered with #', () => {
    expect(
      listUnread(
        workbook([
          ['#1', JULY],
          ['#2', JULY],
        ]),
      ),
    ).toEqual(['sheet "#1" is read, but not "#2"']);
  });

  it('names the other sheets if the first is no table of payments, or none has dates', () => {
    const summary = ['Summary', [['As of', '2026-07-31', 60]]];
    expect(() => read(workbook([summary, ['July', JULY]]))).toThrow('but not "July"');

    const undated = ['July', 'August'].map((name) => [name, [HEADER, ['Left', 60, name]]]);
    expect(() => read(workbook(undated))).toThrow('"July", "August" each hold a table');
  });
});

describe("a workbook's amount of more than two decimals", () => {
  const buildRows = (amounts) => [HEADER, ...amounts.map((amount, i) => ['Left', amount, `r${i}`])];
  const listCents = (content, currency?) => read(content, currency).list.map(({ cents }) => cents);

  /** Every number gets the built-in format with this id, or this code. */
  function format(style: number | string, rows) {
    const code =
      typeof style === 'string' ? `<numFmts><numFmt numFmtId="164" formatCode="${style}"/></numFmts>` : '';
    const cells = `<cellXfs><xf numFmtId="${code ? 164 : style}"/></cellXfs>`;
    return workbook([['S', rows]], { 'xl/styles.xml': `<styleSheet>${code}${cells}</styleSheet>` });
  }

  it.each([2, 4, 44, '#,##0.00\\ [$€-407];[Red]\\-#,##0.00\\ [$€-407]', '&quot;CHF&quot; 0.00'])(
    'is booked as the format %s shows it',
    (style) => {
      const amounts = [54.5 / 3, 1.005, 18.125, -2.675, 7.5];
      expect(listCents(format(style, buildRows(amounts)))).toEqual([1817, 101, 1813, 268, 750]);
    },
  );

  it.each([0, 1, 10, 11, '0.000', '0.0', '0.00,', '0.00;-0.000'])('is refused in the format %s', (style) => {
    expect(() => read(format(style, buildRows([-54.5 / 3])))).toThrow('not a clear amount');
  });

  it('is booked as an .ods file shows it', () => {
    const show = (text) =>
      packOpenDocument(writeOpenContent(buildRows([54.5 / 3])).replace(/>18\.16\d+</, `>${text}<`));

    expect(listCents(show('18,17 €'))).toEqual([1817]);
    for (const text of ['18.167', '18.2', '1816.67%'])
      expect(() => read(show(text))).toThrow('not a clear amount');
  });

  it("may add up to the workbook's own total", () => {
    const withTotal = (total) => format(2, [...buildRows(Array(3).fill(54.5 / 3)), ['Total', total]]);

    for (const total of [54.5, 54.51]) expect(listCents(withTotal(total))).toEqual([1817, 1817, 1817]);
    expect(() => read(withTotal(54.52))).toThrow('not the total');
  });

  it('keeps the value that release 0.7.0 accepted', () => {
    expect(listCents(format(2, buildRows([1.234])), 'JPY')).toEqual([123_400]);
  });
});
