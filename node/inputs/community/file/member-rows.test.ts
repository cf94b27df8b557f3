import { describe, expect, it } from 'vitest';
import { SHEET_FORMATS, writeMergedSheet } from '../../tables/testing/workbook.ts';
import { listModelWarnings } from './member-rows.ts';
import { readSheet } from './testing/read-sheet.ts';

const IBAN = 'AT749999900000000002';

function read(sheet: string | Uint8Array, timeZone?: string) {
  const { file, warnings, rowNotes } = readSheet(sheet, timeZone);
  return {
    members: file.members,
    warnings: [...warnings, ...listModelWarnings(rowNotes)],
    isRefused: rowNotes.some(({ doubt }) => doubt?.refusal),
  };
}

const containing = (...texts: string[]) => texts.map((text) => expect.stringContaining(text));

describe('rows of one name', () => {
  it.each([
    ['Address', 'Weg 1', 'Weg 1', true, false],
    ['Address;IBAN', `Weg 1;${IBAN}`, 'Weg 1', true, true],
    ['Street;Town;IBAN', 'Weg 1;Linz', `Weg 1;Linz;${IBAN}`, true, true],
    ['Member no.;IBAN', `7;${IBAN}`, '', true, true],
    ['Other keys', `iban: '${IBAN}'`, '', true, true],
    ['Company;E-mail', 'X Ltd;a@example.org', 'Y Ltd;a@example.org', true, true],
    ['Member no.;IBAN', `7;${IBAN}`, '7', false, false],
    ['E-mail;IBAN', `a@example.org;${IBAN}`, 'a@example.org', false, false],
    ['UID;IBAN', `none;${IBAN}`, 'none', true, true],
    ['UID;IBAN', `ATU12345678;${IBAN}`, 'ATU12345678', false, false],
    ['IBAN', IBAN, IBAN, false, false],
  ])('with %s as %j and %j: warning %s, refusal %s', (headings, first, second, isWarned, isRefused) => {
    const result = read(`Name;Meter;${headings}\nA;1;${first}\nA;2;${second}`);

    expect(result).toMatchObject({ members: [{ meter: ['1', '2'] }], isRefused });
    expect(result.warnings.join().includes('rows 2 and 3 are billed as one member')).toBe(isWarned);
  });

  it.each([
    ['E-mail', 'office@example.org', 'Office@example.org', true],
    ['E-mail', 'a@example.org', 'b@example.org', false],
    ['UID', 'ATU12345678', 'ATU 12345678', true],
    ['E-mail;Member no.', 'office@example.org;1', 'office@example.org;2', false],
  ])('with %s as %j, and %j under another name: refusal %s', (headings, own, other, isRefused) => {
    const sheet = `Name;Meter;${headings};IBAN\nA;1;${own};${IBAN}\nA;2;${own}\nB;3;${other}`;
    expect(read(sheet).isRefused).toBe(isRefused);
  });

  it('can be confirmed through a third row', () => {
    const sheet = `Name;Meter;IBAN;E-mail\nA;1;${IBAN}\nA;2;;a@example.org\nA;3;${IBAN};a@example.org`;
    expect(read(sheet)).toMatchObject({ warnings: [], isRefused: false });
  });
});

describe("quantities on a member's rows", () => {
  it.each([
    [['a;2.1', 'b;4.2'], 6.3, []],
    [['a;5', 'b;5', 'c;3'], 13, []],
    [['a;5', 'b;'], 5, []],
    [['a;5', 'a;5', 'b;3'], 8, []],
    [[';8', 'a;5', 'b;3'], 8, []],
    [['a;5', 'b;5'], 5, containing('has 5 in each row, which counts once')],
  ])('%j give %d', (rows, total, warnings) => {
    const list = (heading) => [`Member no.;Name;Meter;${heading}`, ...rows].join('\n1;A;');

    expect(read(list('PV kWp'))).toMatchObject({ members: [{ pv: { kwp: total } }], warnings });
    expect(read(list('Battery kWh'))).toMatchObject({ members: [{ battery: { kwh: total } }], warnings });
  });
});

describe('a company', () => {
  it.each([
    ['Firma;Vorname;Nachname\nX AG;A;B', { name: 'A B', company: 'X AG' }, []],
    ['Ragione sociale;Nome\nX Srl;A', { name: 'A', company: 'X Srl' }, []],
    ['Société;Nom\nX SA', { name: 'X SA' }, []],
    [
      'Member no.;Company;Name;Meter\n1;X AG;A;a\n1;X AG;;b',
      { number: '1', name: 'A', company: 'X AG', meter: ['a', 'b'] },
      [],
    ],
    ['Nome;Firma\nA;firmato', { name: 'A' }, containing('may hold signatures')],
    ['Name;Firma\nA;nein', { name: 'A' }, containing('"nein" is not read')],
  ])('in %j', (sheet, member, warnings) => {
    expect(read(sheet)).toEqual({ members: [member], warnings, isRefused: false });
  });
});

describe.each(SHEET_FORMATS)('merged cells in an .%s file', (format) => {
  const [day, meter] = ['2026-04-16', ['a', 'b']];

  it.each([
    [`Name;Left;VAT %|A;${day};13|B;^;^`, [{ left: day }, { left: day, vatPercent: 13 }], []],
    ['Name;Meter;PV kWp|A;a;5|^;b;^', [{ meter, pv: { kwp: 5 } }], []],
    ['Name;Meter;PV kWp|A;a;5|^;b;^|^;c;3', [{ pv: { kwp: 8 } }], []],
    [`Name;Meter;IBAN|A;a;${IBAN}|^;b;^`, [{ meter, iban: IBAN }], []],
    [`Name;Meter;IBAN|A;a;${IBAN}|^;b`, [{ meter }], containing('one bank account')],
    ['Company;Name;Meter|X Ltd;A;a|^;;b', [{ name: 'A', company: 'X Ltd', meter }], []],
    ['First name;Last name|A;C|B;^', [{ name: 'A C' }, { name: 'B C' }], []],
    ['First name;Last name;Meter|A;C;a|;^;b', [{ name: 'A C', meter }], []],
    ['Member no.;First name;Last name;Meter|1;A;C;a|1;;^;b', [{ name: 'A C', meter }], []],
    ['Member no.;First name;Last name;Meter|1;A;C;a|2;;^;b', [{ name: 'A C' }, { name: 'C' }], []],
    ['Company;Name;Meter|X Ltd;A;a|^;B;b|^;;c', [{ meter: 'a' }, { meter: 'b' }, { name: 'X Ltd' }], []],
    ['Member no.;Company;Meter|1;X Ltd;a|^;Y Ltd;b', [{ meter: 'a' }, { meter: 'b' }], containing('A2:A3')],
    ['Name;Meter;IBAN|A;a;^|B;b', [{ name: 'A' }, { name: 'B' }], containing('C1:C2')],
    ['Name;Meter|(in full);^|A;a', [{ name: 'A' }], []],
    ['Name;Notes|A;one|^;two', [{ name: 'A' }], []],
    [`Name;Mandate;Mandate signed|A;M1;${day}|B;M2;^`, [{}, { mandate: { id: 'M2', signed: day } }], []],
    [`Name;Membership;<|^;Joined;Left|A;;${day}`, [{ name: 'A', left: day }], []],
    ['Name;<;Meter|First name;Last name;^|A;B;a', [{ name: 'A B', meter: 'a' }], []],
    ['Name;Account holder;<|^;First name;Last name|A;B;C', [{ name: 'A' }], containing('not read')],
    ['Name;Member|^;no.|A;7', [{ name: 'A', number: '7' }], []],
    [`Name;Joined;Left|A;${day};<`, [{ joined: day }], containing('B2:C2 count only in their first column')],
  ])('are read as shown: %s', (text, members, warnings) => {
    const rows = text.split('|').map((row) => row.split(';'));
    expect(read(writeMergedSheet(format, rows))).toMatchObject({ members, warnings, isRefused: false });
  });

  it.each([
    ['Opening balance', { openingBalance: 7 }],
    ['Member no.', { number: '7' }],
  ])('give %s only to the first of two members', (heading, keys) => {
    const { members, warnings } = read(
      writeMergedSheet(format, [
        ['Name', heading],
        ['A', 7],
        ['B', '^'],
      ]),
    );

    expect(members).toEqual([{ name: 'A', ...keys }, { name: 'B' }]);
    expect(warnings).toEqual(containing('B2:B3'));
  });
});

it.each(['31.12.2026', '31/12/2026'])("reads a column in its own dates' order beside %s", (left) => {
  expect(
    read(`Name;Joined;Teilnahme bis\nA;03/04/2026;${left}\nB;04/15/2026`, 'Europe/Vienna'),
  ).toMatchObject({
    members: [{ joined: '2026-03-04', left: '2026-12-31' }, { joined: '2026-04-15' }],
    warnings: [],
  });
});

it.each([
  ['write 9.8750 or 9875', 'Name;PV kWp\nA;9.875', ['9.875', '9.8750'], { pv: { kwp: 9.875 } }],
  [
    'put a space before them',
    'Name;Meter\nA;1234567890123450000',
    ['0000', ' 0000'],
    { meter: '123456789012345 0000' },
  ],
  ['add (DD/MM/YYYY)', 'Name;Joined [day]\nA;01/04/2026', [']', '] (DD/MM/YYYY)'], { joined: '2026-04-01' }],
  ['"A", write that name', 'Member no.;Name;Meter\n1;A;a\n1;B;b', ['B', 'A'], { meter: ['a', 'b'] }],
  ['keep one row', 'Member no.;Name\n1;A\n1;A', ['\n1;A', ''], { name: 'A' }],
  [
    'the same "Teilnehmernr"',
    'Teilnehmernr;Name;Meter;Ort\n1;A;a;Linz\n;A;b;Wels',
    [';A;b;Wels', '1;A;b;Linz'],
    { address: 'Linz' },
  ],
  ['leave the others empty', 'Member no.;Name;Meter;kWp\n1;A;;9\n1;A;a;5', [';5', ''], { pv: { kwp: 9 } }],
  ['rename it to "IBAN"', `Name;Account\nA;${IBAN}`, ['Account', 'IBAN'], { iban: IBAN }],
  ['start its heading with #', 'Name;Ort;City\nA;Linz;Wels', ['City', '#City'], { address: 'Linz' }],
  ['quote cells', 'Name,Opening balance\nA,12,50', ['12,50', '"12,50"'], { openingBalance: 12.5 }],
])('reads a refused sheet after the remedy: %s', (remedy, sheet, [wrong, right], member) => {
  expect(() => read(sheet)).toThrow(expect.objectContaining({ remedy: expect.stringContaining(remedy) }));
  expect(read(sheet.replace(wrong, right))).toMatchObject({ members: [member], warnings: [] });
});

it.each([
  ['Sum,sum@example.org,', ['Flat', 'Sum']],
  [`Total,,${IBAN}`, ['Flat', 'Total']],
  ['Total,1,1', ['Flat']],
])('tells a member from the totals in the row %s', (row, names) => {
  expect(read(`Name,E-mail,IBAN\nFlat,,\n${row}`).members.map(({ name }) => name)).toEqual(names);
});
