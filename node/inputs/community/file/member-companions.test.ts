/** The columns of a member list that complete others: a feed-in meter, and the date of a SEPA mandate. */
import { expect, it } from 'vitest';
import { readSheet } from './testing/read-sheet.ts';

const listMeters = (sheet: string) => readSheet(sheet).file.members.map(({ meter }) => meter);

it.each([
  'Zählpunkt;Zählpunkt Einspeisung',
  'Zählpunkt;Einspeisezählpunkt',
  'Zählpunkt;Zählpunkt Erzeugung',
  'Meter;Feed-in meter',
  'POD;POD immissione',
])('reads a further meter under %s', (headings) => {
  const sheet = `Name;${headings}\nAnna;A1;A2\nBert;B1;\nCleo;C1;nein\nRoof;;R2`;

  expect(listMeters(sheet)).toEqual([['A1', 'A2'], 'B1', 'C1', 'R2']);
  expect(readSheet(sheet).warnings).toEqual([]);
});

it.each([
  ['Name;Zählpunkt;Zählpunkt Einspeisung;Zählpunkt 2\nAnna;A1;A2;A2', [['A1', 'A2']]],
  ['Name;Zählpunkt;Zählpunkt Einspeisung\nAnna;A1, A2;A2', [['A1', 'A2']]],
  [
    'Name;Zählpunkt;Zählpunkt Einspeisung;Beitritt\nAnna;A1;A2;2026-01-01\nAnna;A2;;2026-11-18',
    [['A1', 'A2']],
  ],
  ['Name;Zählpunkt;Zählpunkt Einspeisung\nAnna;A1;A2\nAnna PV;A2;', ['A1', 'A2']],
  ['Name;Zählpunkt Einspeisung\nAnna;A2', [undefined]],
  ['Name;Zählpunkt Bezug;Zählpunkt Einspeisung\nAnna;A1;A2', [undefined]],
])('keeps the meters of %j', (sheet, meters) => expect(listMeters(sheet)).toEqual(meters));

it.each([
  ['Datum SEPA Mandat', '15.01.2026'],
  ['SEPA-Mandat vom', '15.01.2026'],
  ['Datum SEPA Mandat;Mandate signed', 'Jänner;15.01.2026'],
])("reads the mandate's date from %s", (headings, cells) => {
  const { members } = readSheet(`Name;IBAN;Mandat;${headings}\nAnna;AT749999900000000002;M1;${cells}`).file;
  expect(members[0].mandate).toEqual({ id: 'M1', signed: '2026-01-15' });
});

it('only names that date in a list without mandates', () => {
  const { file, warnings } = readSheet('Name;Datum SEPA Mandat\nAnna;15.01.2026');

  expect(file.members[0].mandate).toBeUndefined();
  expect(warnings).toEqual([expect.stringContaining('Datum SEPA Mandat')]);
});

it('suggests deleting a nameless row if it is a total', () => {
  expect(() => readSheet('Name;Meter;Opening balance\nAnna;A1;10\nBert;B1;5\n;2;15')).toThrow(
    expect.objectContaining({
      message: expect.stringContaining('row 4'),
      remedy: "write the member's name, or delete the row if it is a total",
    }),
  );
});
