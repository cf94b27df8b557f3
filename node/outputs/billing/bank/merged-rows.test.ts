/** Bank tables and the operator's lists with merged cells. All values are invented. */
import { describe, expect, it } from 'vitest';
import { tempFiles } from '../../../inputs/tables/testing/temp-files.ts';
import { SHEET_FORMATS, writeMergedSheet } from '../../../inputs/tables/testing/workbook.ts';
import { parseRegister, readList } from '../lists.ts';
import { readPaymentFile } from './read.ts';

const write = tempFiles();
const DAY = '2026-04-01';

describe.each(SHEET_FORMATS)('merged cells in .%s', (format) => {
  const writeSheet = (text) =>
    write(
      writeMergedSheet(
        format,
        text.split('|').map((row) => row.split(',')),
      ),
    );
  const read = (text, options, saved) => readPaymentFile(writeSheet(text), 'EUR', options, saved);
  const listHashes = (text) => read(text).statement.transactions.map(({ row }) => row);
  const SPLIT = `Date,Text,Amount,<|^,^,Debit,Credit|${DAY},Flat,,36|^,Fee,2`;

  it.each([
    ['a day', `Statement,<,<|Date,Text,Amount|${DAY},Flat,36|^,Shop,72`, ['3600 Flat', '7200 Shop']],
    [
      'a day in a given format',
      'Date,Text,Amount|010426,Flat,36|^,Shop,72',
      ['3600 Flat', '7200 Shop'],
      { timeFormat: 'DDMMYY' },
    ],
    [
      'a day across two columns',
      `Value date,Booking date,Amount|${DAY},<,36|${DAY},${DAY},72`,
      [`3600 ${DAY}`, `7200 ${DAY}`],
    ],
    ['a name', `Date,Text,Amount|${DAY},Flat,36|${DAY},^,36`, ['3600 Flat', '3600 Flat']],
    [
      'a direction',
      `Date,Text,Amount,S/H|${DAY},Fee,1,S|^,Tax,2,^|^,Flat,3,H`,
      ['-100 Fee', '-200 Tax', '300 Flat'],
    ],
    ['an amount', `Date,Text,Amount|${DAY},Flat,36|^,2026-00002,^|^,April,^`, ['3600 Flat 2026-00002 April']],
    ['an amount beside two dates', `Date,Text,Amount|${DAY},Flat,36|2026-04-02,April,^`, ['3600 Flat April']],
    [
      'a collective entry',
      `Date,Text,Amount,Amount details|${DAY},All,5|^,Flat,^,2|^,Shop,^,3`,
      ['200 Flat', '300 Shop'],
    ],
    ['a currency below its amount', `Date,Text,Amount|${DAY},Flat,36|^,^,EUR`, ['3600 Flat']],
    ['headings above others', SPLIT, ['3600 Flat', '-200 Fee']],
    ['headings beside a unit', `Date,Text,Amount|^,^,EUR|${DAY},Flat,36`, ['3600 Flat']],
  ])('reads %s', (_, table, expected, options = {}) => {
    const { transactions, warning } = read(table, options).statement;

    expect(transactions.map(({ date, cents, text }) => `${date} ${cents} ${text}`)).toEqual(
      expected.map((entry) => `${DAY} ${entry}`),
    );
    expect(warning).toBeUndefined();
  });

  it('finds merged headings by their names', () => {
    const options = { dateColumn: 'Date', debitColumn: 'Debit', creditColumn: 'Credit' };
    expect(read(SPLIT, options).statement.transactions).toMatchObject([{ cents: 3600 }, { cents: -200 }]);
  });

  it("leaves out a day's total with a warning, and each row of a merged pending status", () => {
    expect(read(`Date,Text,Amount|${DAY},Flat,36|^,Total,36`).statement).toMatchObject({
      transactions: [{ cents: 3600 }],
      warning: expect.stringMatching(/total.*line 3/),
    });
    expect(read(`Date,Amount,Status|${DAY},1,pending|^,2,^|^,3,booked`).statement).toMatchObject({
      transactions: [{ cents: 300 }],
      pending: 2,
    });
  });

  it.each([
    ['^,^,May,72|^,^,,108', [3600, 7200], true],
    ['^,^,Total for the day,36', [3600], true],
    ['^,^,Total for May,72', [3600, 7200], false],
    ['^,^,,36', [3600, 3600], false],
    ['^,^,May,72|^,^,June,108', [3600, 7200, 10800], false],
  ])('tells payments from their sum in %s', (rows, amounts, isWarned) => {
    const { transactions, warning } = read(`Date,Name,Text,Amount|${DAY},Flat,April,36|${rows}`).statement;

    expect(transactions.map(({ cents }) => cents)).toEqual(amounts);
    expect(warning).toEqual(isWarned ? expect.stringContaining('taken for totals') : undefined);
  });

  it.each([
    [`${DAY},All,20|^,Flat,10|^,Shop,10`, [20], 'lines 3 to 4'],
    [`${DAY},Fee,1|^,All,-20|^,Flat,-5|^,Shop,-15|^,Loft,7`, [1, -20, 7], 'lines 4 to 5'],
    [`${DAY},Refunds,-50|^,Flat,20|^,Shop,30|${DAY},Fee,-1`, [-50, -1], 'lines 3 to 4'],
    [`${DAY},Refund,-50|^,Flat,50`, [-50, 50], 'without a sign from line 3'],
    [`${DAY},Batch,-21|^,Flat,20`, [-21, 20], 'without a sign from line 3'],
    [`${DAY},Refunds,-51|^,Flat,20|^,Shop,30`, [-51, 20, 30], 'without a sign from line 3'],
    [`${DAY},Refunds,-50|${DAY},Flat,20|${DAY},Shop,30`, [-50, 20, 30], 'without a sign from line 3'],
    [`${DAY},Fee,-1|^,Flat,20|^,Shop,30`, [-1, 20, 30]],
    [`${DAY},Loft,50|^,Flat,-20|^,Shop,-30`, [50, -20, -30]],
    [`${DAY},Rent,-50,50|^,Flat,20,70|^,Shop,30,100`, [-50, 20, 30]],
    [`${DAY},Total,20|^,Flat,20`, [20], 'line 3'],
    [`${DAY},Loft,20|^,Flat,10|${DAY},Shop,10`, [20, 10, 10]],
    [`${DAY},Loft,20|${DAY},Flat,10|${DAY},Shop,10`, [20, 10, 10]],
    [`${DAY},Loft,20,21|^,Flat,10,31|^,Shop,10,41`, [20, 10, 10]],
    [`,Opening balance,1|${DAY},Loft,20|^,Flat,10|^,Shop,10|,Closing balance,41`, [20, 10, 10]],
    [`,Opening balance,1|${DAY},All,20|^,Flat,10|^,Shop,10|,Closing balance,21`, [20]],
    [`${DAY},Fee,1,1|${DAY},All,20,21|^,Flat,10|^,Shop,10|${DAY},Loft,2,23`, [1, 20, 2]],
    [`${DAY},Fee,1,1|${DAY},Loft,20|^,Flat,10|^,Shop,10,41`, [1, 20, 10, 10]],
    [`,Opening balance,1|${DAY},a,3|^,b,1|^,c,2|^,e,9|^,f,4|^,g,5|,Closing balance,25`, [3, 1, 2, 9, 4, 5]],
  ])('counts a total above its parts once in %s', (rows, amounts, lines = undefined) => {
    const { transactions, warning } = read(`Date,Text,Amount,Balance|${rows}`).statement;

    expect(transactions.map(({ cents }) => cents / 100)).toEqual(amounts);
    expect(warning).toEqual(lines && expect.stringContaining(lines));
  });

  it("leaves out a list's total beside a merged date", () => {
    const { list } = read(`Member,Amount,Reference,Date|Flat,36,a,${DAY}|Shop,5,b,^|,41,,^`);
    expect(list).toMatchObject([{ cents: 3600 }, { cents: 500 }]);
  });

  it.each([
    ['Flat,20,a|^,16,b|^,36,Total', [20, 16]],
    ['Flat,20,a|^,16,b|^,36,Totalbetrag', [20, 16]],
    ['Flat,20,a|^,16,b|^,36,Gesamtergebnis', [20, 16]],
    ['Flat,20,a|^,16,b|^,36,Totaalbedrag', [20, 16]],
    ['Shop,5,c|Flat,20,a|^,16,b|^,36,Zwischensumme|Loft,1,d|Total,42', [5, 20, 16, 1]],
    ['Shop,5,c|Flat,20,a|^,20,Subtotal|^,16,b|^,16,Subtotal|^,41,Grand total', [5, 20, 16]],
    ['Flat,20,a|^,16,b|^,36,Total of April', [20, 16], 'line 4 is taken for a total'],
    ['Flat,20,a|^,16,b|^,35,Total', [20, 16, 35], 'line 4 is taken for a payment'],
    ['Flat,20,a|^,16,Total of April', [20, 16]],
    ['Flat,20,a|^,20,Base fee', [20, 20]],
    ['Max,20,a|^,20,b', [20, 20]],
    ['Sum,20,a|^,20,b', [20, 20]],
  ])(
    'needs the word and the sum for a total under a merged member in %s',
    (rows, amounts, warning = undefined) => {
      const { list, warnings } = read(`Member,Amount,Reference|${rows}`);

      expect(list.map(({ cents }) => cents / 100)).toEqual(amounts);
      expect(warnings).toEqual(warning && [expect.stringContaining(warning)]);
    },
  );

  it('gives a merged date to a member named Sum', () => {
    const { list } = read(`Member,Amount,Reference,Date|Flat,36,a,${DAY}|Sum,5,b,^|Shop,1,c,^`);
    expect(list[1]).toMatchObject({ member: 'Sum', date: DAY });
  });

  it('identifies a row as it was booked without its merged cells, but never without its day', () => {
    const table = `Date,Text,Amount|${DAY},Flat,36|${DAY},^,5|^,April,^`;
    expect(listHashes(table)).toEqual(listHashes(table.replaceAll('^', '')));

    const days = `Date,Text,Amount|${DAY},Flat,36|^,Shop,72`;
    expect(listHashes(days)).toEqual(listHashes(days.replace('^', DAY)));
  });

  it('reads a list of payments, unless members share an amount', () => {
    expect(read(`Member,Amount,Reference,Date|Flat,36,a,${DAY}|^,^,b,^|^,5,c,^`).list).toMatchObject([
      { member: 'Flat', cents: 3600, date: DAY },
      { member: 'Flat', cents: 500, date: DAY },
    ]);
    expect(() => read('Member,Amount,Reference|Flat,36,a|Shop,^,b')).toThrow('B2:B3');
  });

  it("joins a member's meters in the register", () => {
    const register = readList(writeSheet('Member,Name,Meter|p-0001,Flat,a|^,^,b'), parseRegister);
    expect([...register]).toEqual([['p-0001', { name: 'Flat', address: '', meters: ['a', 'b'] }]]);
  });
});

it('takes the date order from a row that is not booked', () => {
  const path = write('Datum,Amount,Status\n04/01/2026,36,booked\n04/15/2026,5,pending');
  expect(readPaymentFile(path, 'EUR').statement.transactions).toMatchObject([{ date: DAY }]);
});

it.each([
  'Date,Text,Amount\n01.04.2026,Flat,36\n04/15/2026,Balance,36',
  'Datum,Text,Amount\n01-04-2026,Flat,36\n04/15/2026,Balance,36',
  'Date,Text,Amount\n04/01/2026,Flat,36\n04/15/2026,Balance,36\n16.04.2026,Balance,36',
  'Date,Member,Amount,Reference\n01.04.2026,Flat,36,a\n04/15/2026,Shop,0,b',
])('takes no date order from another format in %j', (table) => {
  const { list, statement } = readPaymentFile(write(table), 'EUR');
  expect(list ?? statement.transactions).toMatchObject([{ date: DAY }]);
});

it.each([
  ['04/15/2026', {}, expect.stringContaining('line 3: "04.01.2026" seems to put the day first')],
  ['04/15/2026', { dateOrder: 'mdy' }, undefined],
  ['04.15.2026', {}, undefined],
])('reads a dotted date month first beside %s with %j, and warns if in doubt', (other, options, warning) => {
  const read = (text) => readPaymentFile(write(text), 'EUR', options);

  const { statement, guess } = read(`Date,Amount\n${other},5\n04.01.2026,36`);
  expect([statement.transactions[1].date, statement.warning]).toEqual([DAY, warning]);
  expect(guess?.choice.dateOrder).toBeOneOf([undefined, options.dateOrder]);

  const { list, warnings } = read(`Date,Member,Amount,Reference\n${other},Shop,5,a\n04.01.2026,Flat,36,b`);
  expect([list[1].date, warnings?.[0]]).toEqual([DAY, warning]);
});

it.each([
  [',Shop,36', expect.stringContaining('line 3')],
  [',,72', expect.stringContaining('line 3')],
  [',Total,36', undefined],
  [',,36', undefined],
])('warns of the undated row %s unless it is a total', (row, warning) => {
  const path = write(`Date,Text,Amount\n${DAY},Flat,36\n${row}`);
  expect(readPaymentFile(path, 'EUR').statement.warning).toEqual(warning);
});
