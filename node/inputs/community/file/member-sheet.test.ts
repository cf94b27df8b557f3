import { describe, expect, it } from 'vitest';
import { isSameIdentifier } from '../../tables/shown-numbers.ts';
import { packOpenDocument, workbook, writeOpenContent } from '../../tables/testing/workbook.ts';
import { readSheet as read } from './testing/read-sheet.ts';

const HEADINGS = 'Name,Meters,Address,Mandate,Mandate signed,Joined,VAT %,Opening balance';
const MEMBERS = [
  {
    name: 'Roof',
    meter: ['A1', 'A2'],
    address: ['1 Lane', '4020 Linz'],
    vatPercent: 13,
    openingBalance: -1250.5,
  },
  { name: 'Café', meter: '17', mandate: { id: 'M-1', signed: '2026-01-15' }, joined: '2026-05-01' },
];

describe("a members' spreadsheet", () => {
  it.each([
    [
      'as drafted',
      `${HEADINGS}\nRoof,A1; A2,1 Lane; 4020 Linz,,,,13,-1250.50\nCafé,17,,M-1,2026-01-15,2026-05-01,,`,
    ],
    [
      'with a title, capitals and a total',
      `Members, 1 May 2026\n\n${HEADINGS.toUpperCase().replaceAll(',', ';')}\nRoof;A1, A2;"1 Lane\n4020 Linz";-;;;13 %;-1.250,50 €\nCafé;17;;M-1;15 Jan 2026;1.5.26\nTotal;;;;;;;-1.250,50`,
    ],
    [
      'in German, with American dates',
      'Mitglied\tZählpunkt 1\tZählpunkt 2\tStraße\tPLZ\tOrt\tMandatsreferenz\tMandatsdatum\tBeitritt\tUSt\tAnfangssaldo\tNotiz\nRoof\tA1\tA2\t1 Lane\t4020\tLinz\t\t\t\t13\t-1250,5\tx\nCafé\t17\t\t\t\t\tM-1\t1/15/2026\t5/1/2026',
    ],
    [
      'in French',
      "Nom;N° de compteur;Rue;NPA;Localité;RUM;Date du mandat;Date d'entrée;TVA;Solde initial\nRoof;A1, A2;1 Lane;4020;Linz;;;;13;-1250,5\nCafé;17;;;;M-1;15/01/26;01/05/26",
    ],
    [
      'with Swiss headings',
      "Teilnehmer;Messpunkt;Strasse und Nr.;PLZ/Ort;Mandat;Mandat vom;Mietbeginn;MWST;Anfangssaldo\nRoof;A1, A2;1 Lane;4020 Linz;;;;13;-1'250.50\nCafé;17;;;M-1;15.01.2026;1.5.2026",
    ],
    [
      'with a row per meter',
      `${HEADINGS}\nRoof,A1,1 Lane; 4020 Linz,,,,13,-1250.50\nCafé,17,,M-1,2026-01-15,2026-05-01,,\nRoof,A2,1 Lane; 4020 Linz`,
    ],
    [
      'as a workbook with a cover',
      workbook([
        ['Cover', [['Name', 'Lane']]],
        [
          'List',
          [
            HEADINGS.split(','),
            ['Roof', 'A1\nA2', '1 Lane\n4020 Linz', '', '', '', 0.13, -1250.5],
            ['Café', 17, '', 'M-1', '15/01/2026', '01/05/2026'],
          ],
        ],
      ]),
    ],
  ])('is read %s', (_, sheet) => {
    const { file, warnings } = read(sheet);
    expect([file.members, warnings]).toEqual([MEMBERS, []]);
  });

  it.each([
    ['Name,Meter\nA,5.41449E+17', 'row 2, column B ("Meter"): the spreadsheet has rounded'],
    ['Name;Meter\nA;5,41449E+17', 'has rounded'],
    ['Name,Meter\nA,541448800000123000', 'has rounded'],
    [
      workbook([
        [
          'S',
          [
            ['Name', 'Meter'],
            ['A', 1234567890123450],
          ],
        ],
      ]),
      'has rounded',
    ],
    ['Name,Address,Left\nA,"x\ny",\nB,,31.02.2026', 'row 3, column C ("Left"): "31.02.2026" is not a date'],
    ['Name,Joined\nA,01/04/2026\nB,01/05/2026', 'can mean 2026-04-01 or 2026-01-04'],
    ['Name,Joined,Left\nA,2026-05-02,2026-05-01', 'row 2, column C ("Left"): is before joined'],
    ['Name,Opening balance\nA,1.250', 'can mean 1.25 or 1250'],
    ['Name,Opening balance\nA,#N/A', 'its formula gives #N/A'],
    ['Name,Opening balance\nA,12,50', 'row 2: the row has more cells'],
    ['Name,Mandate\nA,M-1', 'row 2, column "Mandate signed": is missing'],
    ['Name,Meter\nA,1\n,2', 'row 3, column A ("Name"): is missing'],
    ['Name\nA\nA', 'row 3, column A ("Name"): duplicate'],
    ['Member no.,Name\n1,A\n1,B', 'another member has this number'],
    ['Name,IBAN,iban\nA', 'row 1, column C ("iban"): column B ("IBAN") also gives "IBAN"'],
    ['Name,Joined,Mietbeginn\nA', 'row 1, column C ("Mietbeginn"): column B ("Joined") also gives "Joined"'],
    ['Nom,Name\nA,B', 'row 1, column B ("Name"): column A ("Nom") also gives "Name"'],
    ['Name,Zählernummer,Messpunkt\nA,1,CH1', 'column C ("Messpunkt"): column B ("Zählernummer") also gives'],
    ['Name,Adresse,Rue\nA,Weg 1,Weg 1', 'row 2, column C ("Rue"): column B ("Adresse") also gives "Address"'],
    ['Vorname,Nachname,Teilnehmer\nAnna,Muster,ja', 'and column B ("Nachname") also give "Name"'],
    ['Nom,Compteur\nName,Meter\nA,1', 'row 2: it has headings, as row 1 has'],
    ['Name,Meter\nA,1\nMitglied,Zählpunkt\nB,2', 'row 3: it has headings, as row 1 has'],
    ['Name;IBAN;Messpunkt\nA\n;;CH1', 'row 3, column A ("Name"): is missing'],
    [',Nachname\nZählpunkt,Wer,PLZ\na,A,1010', 'row 2: no column has the heading "Name"'],
    ['Who,Meter\nA,1', 'no column has the heading "Name"'],
  ])('names the place of fault %#', (sheet, message) => expect(() => read(sheet)).toThrow(message));

  it('follows member numbers, a stated date order and other keys', () => {
    const { members } = read(
      'Member no.;Name;Left (DD/MM/YYYY);Other keys\n;C\n10;B;;load: null\n9;A;01/05/2026',
    ).file;
    expect(members).toEqual([
      { number: '9', name: 'A', left: '2026-05-01' },
      { number: '10', name: 'B', load: null },
      { name: 'C' },
    ]);
  });

  it.each([
    ['a legend beside the list', 'Name,Meter,#,#,#\nA,1\n,,IBAN,Joined,Left'],
    ['cells that look like headings', 'Name,Meter,#,#,#\nA,1,POD1,POD2,POD3'],
    ['a repeated header', 'Name,Meter\nA,1\nName,Meter'],
  ])('keeps its header despite %s', (_, sheet) => {
    expect(read(sheet).file.members).toEqual([{ name: 'A', meter: '1' }]);
  });

  it.each([
    ['Europe/London', '2026-04-01', 0],
    ['America/Chicago', '2026-01-04', 0],
    ['Europe/Vienna', '2026-04-01', 1],
  ])('reads an English date as is usual in %s', (timeZone, joined, warningCount) => {
    const { file, warnings } = read('Name,Joined\nA,01/04/2026', timeZone);
    expect([file.members[0].joined, warnings.length]).toEqual([joined, warningCount]);
  });

  it.each([
    ['Name,Zähler 1,Messpunkt 2\nA,1,2', [{ name: 'A', meter: ['1', '2'] }]],
    ['Name,Zählpunkt (Bezug),Zählpunkt (Einspeisung)\nA,1,2', [{ name: 'A', meter: ['1', '2'] }]],
    ['Name,Street,Address line 2\nA,1 Lane,Flat 2', [{ name: 'A', address: ['1 Lane', 'Flat 2'] }]],
    ['Name,Zähler,Messpunkt\nA,-,2', [{ name: 'A', meter: '2' }]],
    ['Name,Vorname,Nachname\nShop\n,Anna,Muster', [{ name: 'Shop' }, { name: 'Anna Muster' }]],
  ])('reads the columns of %j, which do not compete', (sheet, members) => {
    expect(read(sheet).file.members).toEqual(members);
  });

  it('puts a house number after its street', () => {
    const [{ address }] = read('Name;Straße;Hausnr.;PLZ;Ort\nA;Weg;2a;4020;Linz').file.members;
    expect(address).toEqual(['Weg 2a', '4020 Linz']);
  });

  it('skips a row that has only a signature', () => {
    const { file, warnings } = read('Nome;Firma\nA\n;Il presidente');
    expect([file.members, warnings]).toEqual([
      [{ name: 'A' }],
      [expect.stringContaining('row 3: is skipped')],
    ]);
  });

  it.each(['Member no.', 'Teilnehmernr'])('joins a row that has only a meter by its %s', (heading) => {
    const { file, warnings } = read(`${heading};Name;Messpunkt\n1;A;CH1\n1;;CH2`);
    expect([file.members, warnings]).toEqual([[{ number: '1', name: 'A', meter: ['CH1', 'CH2'] }], []]);
  });

  it('warns of another sheet of members, but not of a cover', () => {
    const cover = [
      'Front',
      [
        ['Name', 'Sunny Lane'],
        ['Address', '1 Lane'],
        ['Year', 2026],
      ],
    ];
    const members = [
      'Members',
      [
        ['Name', 'Meters'],
        ['Roof', 'A1'],
      ],
    ];

    expect(read(workbook([cover, members, ['Tenants', [['Name'], ['Flat']]]])).warnings).toEqual([
      expect.stringContaining('sheet "Members" is read, but not "Tenants";'),
    ]);
  });

  it('warns of a column that it does not read', () => {
    expect(read('Name,Lefft,# Floor\nA,2026-05-01,2').warnings).toEqual([
      expect.stringContaining('not read: "Lefft";'),
    ]);
  });
});

/** An .xlsx file whose numbers all have one format. */
const formatNumbers = (code: string, rows) =>
  workbook([['S', rows]], {
    'xl/styles.xml': `<styleSheet><numFmts><numFmt numFmtId="164" formatCode="${code.replaceAll('"', '&quot;')}"/></numFmts><cellXfs><xf numFmtId="164"/></cellXfs></styleSheet>`,
  });

describe('a number with text in its format', () => {
  const listRows = (value: number) => [
    ['Name', 'Mandate', 'Mandate signed'],
    ['A', value, '2026-01-15'],
  ];
  const showAs = (value: number, shown: string) =>
    packOpenDocument(writeOpenContent(listRows(value)).replace(`>${value}<`, `>${shown}<`));

  it.each([
    ['"M"000', 123, 'M123'],
    ['"EEG-M-"000', 7, 'EEG-M-007'],
    ['000"-A"', 7, '007-A'],
    ['000"/2026"', 7, '007/2026'],
    ['"M"General', 7, 'M7'],
  ])('is the mandate that %s shows for %d', (code, value, id) => {
    for (const sheet of [formatNumbers(code, listRows(value)), showAs(value, id)])
      expect(read(sheet).file.members[0].mandate.id).toBe(id);

    expect([value, value + 10].map((bare) => isSameIdentifier(id, String(bare)))).toEqual([true, false]);
  });

  it('is refused as a mandate that no bank accepts', () => {
    expect(() => read(showAs(7, 'M_007'))).toThrow('is not a mandate reference');
  });

  it.each(['1,234', "1'234", '1.234,00 €', 'CHF 1234', '1.234E+03', '###'])('stays bare as %s', (shown) => {
    expect(read(showAs(1234, shown)).file.members[0].mandate.id).toBe('1234');
  });

  it('stays a number as a quantity', () => {
    const rows = [
      ['Name', 'Yearly kWh'],
      ['A', 3500],
    ];
    expect(read(formatNumbers('0 "kWh"', rows)).file.members[0].home.kwhPerYear).toBe(3500);
  });
});
