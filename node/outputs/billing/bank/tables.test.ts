/** Column roles, marks and balances of bank tables. All statements are invented. */
import { describe, expect, it } from 'vitest';
import { tempFiles } from '../../../inputs/tables/testing/temp-files.ts';
import { zip } from '../../../inputs/tables/testing/workbook.ts';
import { readPaymentFile } from './read.ts';

const write = tempFiles();

function read(text, options = {}, saved = []) {
  const { statement, guess } = readPaymentFile(write(text), 'EUR', options, saved);
  return { cents: statement.transactions.map(({ cents }) => cents), guess, ...statement };
}

const refusal = (message, remedy = '') =>
  expect.objectContaining({ message: expect.stringMatching(message), remedy: expect.stringMatching(remedy) });

const BALANCES = (closing) => `Buchungstag;Empfänger;Zweck;Referenz;Währung;Umsatz;
07.04.2025;Wohnung 1;Strom;;EUR;41,30;H
09.04.2025;;Entgelt;;EUR;4,90;S
01.04.2025;;;Anfangssaldo;EUR;10,00;S
30.04.2025;;;Endsaldo;EUR;${closing};H`;
const ITALIAN = (closing) => `Saldo Iniziale,"900,00 EUR",,Saldo Finale,"${closing} EUR"
Data Op.,Data Val.,Descrizione,Importo,Div.
14/04/2025,14/04/2025,Bonifico,30.00,EUR
16/04/2025,15/04/2025,Commissioni,-2.50,EUR`;
const POLISH = 'Dzień;Opis;Kwota;Typ\n14.04.2025;Prąd;52,10;Uznanie\n15.04.2025;Dach;18,60;Obciążenie';
const POLISH_ROLES = { dateColumn: 'Dzień', amountColumn: 'kwota' };
const POLISH_MARKS = {
  ...POLISH_ROLES,
  directionColumn: '4',
  debitMarks: 'Obciążenie',
  creditMarks: 'Uznanie',
};

describe('without options', () => {
  it("does not take a flat's name for a credit mark because a row without one has no amount", () => {
    const rows = ['2025-04-07,A,41.30,Deposit', '2025-04-09,A,18.60,Withdrawal', '2025-04-30,,0.00,Deposit'];
    expect(() => read(['Date,Flat,Amount,Type', ...rows].join('\n'))).toThrow(refusal('"Type" does not say'));
  });

  it.each([
    ['marks without a heading, and dated balances', BALANCES('26,40'), [4130, -490]],
    ['Debet', 'date,amount,type\n14-04-2025,"18,60",Debet\n15-04-2025,"52,10",Credit', [-1860, 5210]],
    [
      'a debit mark only beside a fee of zero',
      'Datum;Zweck;Umsatz;\n07.04.2025;Strom;41,30;H\n30.04.2025;Entgelt;0,00;S',
      [4130, 0],
    ],
    ['balances above the header', ITALIAN('927,50'), [3000, -250]],
    [
      'French headings',
      'Date de comptabilisation;Debit;Credit\n14/4/2025;;36.2\n22/4/2025;-6.5;',
      [3620, -650],
    ],
    ['a payment in full, in Italian', 'date,amount,text\n2027-04-14,5,Saldo 2027-00004', [500]],
    [
      'two payers in turn',
      `Datum;Mitglied;Betrag${'\n14.04.2025;Loft;5\n15.04.2025;Barn;6'.repeat(2)}`,
      [500, 600, 500, 600],
    ],
    ['a payer who writes a label', 'date,amount,name,text\n2025-04-14,5,Loft,Endsaldo', [500]],
    [
      'quotes that are not escaped',
      '"date","text","amount",\n"2025-04-14","The "Loft" flat","-5.00",',
      [-500],
    ],
    [
      'a fee beside the amount',
      'Date,Amount,Fee,Balance\n2025-04-01,5,0,5\n2025-04-02,-2,1,2\n2025-04-03,1,0,3',
      [500, -200, 100],
    ],
  ])('reads %s', (_, text, cents) => {
    expect(read(text)).toMatchObject({ cents });
    expect(read(text).warning).toBeUndefined();
  });

  it('lists the columns and asks for all missing roles at once', () => {
    expect(() => read(POLISH)).toThrow(
      refusal(/3 "Kwota": 52,10 \| 18,60/, /--date-column and --amount-column/),
    );
    expect(() => read(POLISH, { dateColumn: 'Data' })).toThrow('there is no column "Data"');
  });

  it('does not take unknown marks for money in', () => {
    expect(() => read(POLISH, POLISH_ROLES)).toThrow(
      refusal(/"Uznanie", "Obciążenie"/, /--direction-column Typ/),
    );
  });

  it('asks about two unknown words, unless their heading groups the payments', () => {
    const write = (heading, words) =>
      [`Date,Amount,${heading}`, ...[0, 1, 0, 0].map((i, day) => `2025-04-1${day},5,${words[i]}`)].join('\n');

    expect(() => read(write('Suund', ['Laekumine', 'Makse']))).toThrow(refusal('"Suund" does not say'));
    expect(read(write('Suund', ['Laekumine', 'Makse']), { creditSign: 'positive' }).cents).toHaveLength(4);
    for (const heading of ['Category', 'Bank transaction', 'Notes', 'Payment method'])
      expect(() => read(write(heading, ['Receipt', 'Spending']))).toThrow(refusal('does not say'));
    for (const heading of ['Gebäude', 'Sender', 'Bank account'])
      expect(read(write(heading, ['Nord', 'Ost']))).toMatchObject({ cents: [500, 500, 500, 500] });
    expect(read(write('Payment method', ['Überweisung', 'Twint'])).cents).toEqual([500, 500, 500, 500]);
  });

  it.each(['Rücklastschrift', 'Rückzahlung', 'Chargeback', 'Storno'])(
    'asks about the method "%s"',
    (method) => {
      const table = `Date,Amount,Payment method\n2025-04-14,5,Transfer\n2025-04-15,2,${method}`;
      expect(() => read(table)).toThrow(refusal('does not say'));
    },
  );

  it.each(['Returned', 'Refunded', 'Reversal'])('asks about one note "%s" among empty ones', (note) => {
    expect(() => read(`Date,Amount,Notes\n2025-04-14,5,\n2025-04-15,2,${note}`)).toThrow(
      refusal('does not say'),
    );
  });

  it('does not take rows beside one marked CR for money in', () => {
    expect(() => read('Date,Amount,\n2025-04-14,5,CR\n2025-04-15,2,')).toThrow('it has "empty"');
  });

  it('names a dated row without an amount', () => {
    expect(read('date,amount,text\n2025-04-14,,Loft').warning).toMatch(/without an amount.*line 2/);
  });

  it.each([
    ['MT940', ':20:STARTUMS\r\n:25:00000000/0000000001\r\n:28C:4/1'],
    ['MT940', '{1:F01TEST}{2:O940}{4:\n:20:1\n:25:AT00\n'],
    ['OFX', 'OFXHEADER:100\nDATA:OFXSGML'],
    ['OFX', '<?xml version="1.0"?>\n<OFX></OFX>'],
    ['QIF', '!Type:Bank\nD04/14/2025'],
    ['PDF', '%PDF-1.4'],
  ])('names the format %s', (name, text) => expect(() => read(text)).toThrow(refusal(name, 'CAMT.053')));
});

describe('balances', () => {
  const running = (...rows) => ['Date,Amount,Balance', ...rows.map((row) => `2025-04-0${row}`)].join('\n');

  it.each([BALANCES('26,41'), ITALIAN('927,00')])('warn of a statement that does not add up', (text) => {
    expect(read(text).warning).toContain('but the entries add up to');
    expect(read(text, { checkBalance: false }).cents).toHaveLength(2);
  });

  it.each([
    ['oldest first', ['1,5,105', '2,-2,103', '3,4,107']],
    ['newest first', ['3,4,107', '2,-2,103', '1,5,105']],
    ['sorted by amount', ['3,-2,108', '4,4,112', '2,5,110', '1,5,105', '5,9,121']],
    ['once a day', ['1,5,105', '2,-2,', '2,4,107']],
    ['repeated within a day', ['1,5,105', '2,-2,107', '2,4,107']],
    ['in another order within a day', ['1,-2,103', '1,5,105', '2,4,107']],
  ])('confirm amounts %s', (_, rows) => {
    expect(read(running(...rows)).guess.notes).toContain("The statement's balances confirm the amounts.");
  });

  it('stop a debit without a sign, and amounts in cents', () => {
    expect(() => read(running('1,5,105', '2,2,103'))).toThrow(refusal('line 3', '--direction-column'));
    expect(() => read(running('1,500,105', '2,-200,103', '3,400,107'))).toThrow('another unit');
  });

  it.each([
    ['872,50', 'the opposite signs'],
    ['932,50', 'the opposite sign on line 4'],
  ])('stop a statement that fits another reading', (closing, reading) => {
    expect(() => read(ITALIAN(closing))).toThrow(reading);
  });

  it('only warn of a filtered download', () => {
    expect(read(running('1,5,105', '2,3,90', '3,4,70')).warning).toContain('rows may be missing');
    expect(read(running('1,5,505', '2,7,512', '3,30,542', '4,11,548.80')).warning).toContain('line 5');
  });
});

describe('options and saved layouts', () => {
  it.each([
    [POLISH, POLISH_MARKS, [5210, -1860]],
    [
      '2025-04-14,Loft,,5.00\n2025-04-15,Fee,2.00,',
      { dateColumn: '1', debitColumn: '3', creditColumn: '4' },
      [500, -200],
    ],
    ['Date,Amount\n2025-04-14,-5\n2025-04-15,2', { creditSign: 'negative' }, [500, -200]],
    [
      'Date,Amount,\n2025-04-14,5,CR\n2025-04-15,2,',
      { directionColumn: '3', debitMarks: 'empty' },
      [500, -200],
    ],
    ['Date,Amount,Text\n2025-04-01,90,Likutis\n2025-04-15,-2,Fee', { skipRows: 'Likutis' }, [-200]],
    ['Date,Amount\n14042025,-5', { timeFormat: 'DDMMYYYY' }, [-500]],
    ['02.03.2027;Loft;01.03.2027;-12,50;EUR', {}, [-1250]],
  ])('read %j alike with %j and once it is saved', (text, options, cents) => {
    const first = read(text, options);
    const { transactions, layout, guess } = read(text, {}, [first.guess.choice]);

    expect(first.cents).toEqual(cents);
    expect([transactions, layout, guess]).toEqual([first.transactions, first.layout, undefined]);
  });

  it('shows each column with its role and total', () => {
    expect(read(POLISH, POLISH_MARKS).guess.columns[2]).toEqual({
      name: 'Kwota',
      examples: '52,10 | 18,60',
      role: 'the amount',
      total: '33.50',
    });
  });

  it('stop at a file that contradicts them, and do not apply to other headings', () => {
    const saved = [read(POLISH, POLISH_MARKS).guess.choice];

    expect(() => read(POLISH.replace('Uznanie', 'Zwrot'), {}, saved)).toThrow('"Zwrot"');
    expect(() => read(POLISH.replace('52,10', '-52,10'), {}, saved)).toThrow('has a minus');
    expect(() => read(POLISH.replace('Opis', 'Saldo'), {}, saved)).toThrow('nothing shows');
  });

  it('apply whatever the payers write', () => {
    const saved = [read(POLISH, POLISH_MARKS).guess.choice];
    expect(read(POLISH.replace('Dach', '93 kWh'), {}, saved)).toMatchObject({
      cents: [5210, -1860],
      guess: undefined,
    });
  });

  it('keep the order of dates that a later statement leaves open', () => {
    const saved = [read('Date,Amount\n04/14/2025,-5').guess.choice];
    expect(read('Date,Amount\n05/06/2025,-5', {}, saved).transactions[0].date).toBe('2025-05-06');
  });
});

describe('returns', () => {
  const write = (heading, text) => `Date,${heading},Amount\n2026-05-07,${text},30\n2026-05-08,,20`;

  it.each([
    ['Note', 'Returned payment'],
    ['Info', 'Zahlung zurückgebucht'],
    ['Buchungstext', 'SEPA Rücklastschrift'],
    ['Nota', 'Bonifico stornato'],
  ])('stop an unsigned table at the %s "%s", also with a saved sign', (heading, text) => {
    const saved = [read(write(heading, 'Thanks'), { creditSign: 'positive' }).guess.choice];
    const table = write(heading, text);

    expect(() => read(table)).toThrow(refusal(text, `line 2.*--skip-rows .${text}.*--credit-sign positive`));
    expect(() => read(table, {}, saved)).toThrow(text);
    expect(read(table.replace(',30', ',-30'), {}, saved).cents).toEqual([-3000, 2000]);
    expect(read(table, { skipRows: text }, saved).cents).toEqual([2000]);
    expect(read(table, { creditSign: 'positive' }, saved).cents).toEqual([3000, 2000]);
  });

  it('do not stop at a name or a purpose, or where a mark gives the direction', () => {
    for (const heading of ['Name', 'Purpose', 'Omschrijving', 'Memo', 'Causale'])
      expect(read(write(heading, 'Refund of fees')).cents).toEqual([3000, 2000]);
    expect(read('Date,Buchungstext,Amount,Soll/Haben\n2026-05-07,Retoure,30,H').cents).toEqual([3000]);
  });

  it('stop at a "Causale" that stands beside the description', () => {
    expect(() => read('Data,Causale,Descrizione,Importo\n2026-05-07,Insoluto SDD,Rossi,30')).toThrow(
      'Insoluto',
    );
  });
});

describe('a debit column', () => {
  const write = (...rows) =>
    ['Date,Debit,Credit,Balance', ...rows.map((row, i) => `2026-05-1${i},${row}`)].join('\n');

  it.each(['', '-'])('is money out with the one sign "%s"', (sign) => {
    expect(read(write(`${sign}12,,`, '0,30,', `${sign}5,,`)).cents).toEqual([-1200, 3000, -500]);
  });

  it('stops with both signs, until one is given or saved', () => {
    const table = write('12,,', '-5,,', ',30,');
    expect(() => read(table)).toThrow(
      refusal('line 3', 'f 12 on line 2 went out, give --debit-sign positive'),
    );
    expect(read(table, { debitSign: 'negative' }).cents).toEqual([1200, -500, 3000]);

    const { cents, guess } = read(table, { debitSign: 'positive' });
    expect(cents).toEqual([-1200, 500, 3000]);
    expect(read(write('-5,,'), {}, [guess.choice]).cents).toEqual([500]);
  });

  it.each([
    [88, 93, [3000, -1200, 500]],
    [112, 107, [3000, 1200, -500]],
    [88, 83, [3000, -1200, -500]],
  ])('follows the balances %d and %d', (first, second, cents) => {
    expect(read(write(',30,100', `12,,${first}`, `-5,,${second}`)).cents).toEqual(cents);
  });
});

describe('values beside headings', () => {
  const EMPTY_AMOUNT = `Letzter Kontostand;;;;100,00;EUR
Buchungstag;Wert;Verwendungszweck;Betrag;Soll;Haben;Währung
20.05.2026;20.05.2026;Rechnung 2026-00002;;;30,00;EUR
21.05.2026;21.05.2026;Entgelt;;-4,00;;EUR
Kontostand;31.05.2026;;;126,00;EUR`;

  it('never choose an empty column', () => {
    const { cents, guess } = read(EMPTY_AMOUNT);
    expect([cents, guess.notes[1]]).toEqual([[3000, -400], "The statement's balances confirm the amounts."]);
    expect(read(EMPTY_AMOUNT, {}, [guess.choice]).cents).toEqual(cents);
    expect(read('Booking date,Value date,Amount,Amount EUR\n,2026-05-20,,-5').cents).toEqual([-500]);
    expect(() => read(EMPTY_AMOUNT, { amountColumn: 'Betrag' })).toThrow('numbers under "Soll", "Haben"');
  });

  it.each([
    ['Status', 'CANCELLED', [-300], 'cancelled or failed'],
    ['Info', 'Storniert', [-300], 'cancelled or failed'],
    ['Status', 'Scheduled', [-300], /^$/],
    ['Text', 'Cancelled', [3000, -300], /^$/],
  ])('read the %s %s', (heading, status, expected, text) => {
    const { cents, warning = '' } = read(
      `Date,Amount,${heading}\n2026-05-20,30,${status}\n2026-05-21,-3,COMPLETED`,
    );
    expect([cents, warning]).toEqual([expected, expect.stringMatching(text)]);
  });

  it('allow a pending row that the balance includes', () => {
    const rows = ['5,5,505,gebucht', '6,30,535,gebucht', '7,9,544,vorgemerkt', '8,-4,540,gebucht'];
    expect(read(['Date,Amount,Balance,Status', ...rows].join('\n2026-05-0'))).toMatchObject({
      cents: [500, 3000, -400],
      pending: 1,
    });
  });

  it.each([
    ['Überweisung', 'Dauerauftrag'],
    ['Transfer', 'Cash'],
  ])('stop at the kinds %s and %s, until they are said to be money in', (one, other) => {
    const table = `Date,Type,Amount\n2026-05-07,${one},30\n2026-05-08,${other},9`;
    expect(() => read(table)).toThrow('"Type" does not say whether');
    expect(read(table, { creditSign: 'positive' }).cents).toEqual([3000, 900]);
  });

  it('stop at money out in a layout that was saved as money in', () => {
    const write = (kind) => `Date,Type,Amount\n2026-05-07,${kind},30`;
    const saved = [read(write('Transfer'), { creditSign: 'positive' }).guess.choice];

    expect(read(write('Cash'), {}, saved).cents).toEqual([3000]);
    expect(() => read(write('Payment out'), {}, saved)).toThrow('"Type" does not say whether');
  });

  it.each([
    ['Umsatzart', 'Dauerauftrag', 'Belastung'],
    ['Buchungstext', 'Dauerauftrag', 'Kartenzahlung'],
    ['Tipo', 'Bonifico', 'Addebito'],
    ['Einnahme/Ausgabe', 'E', 'A'],
    ['+/-', '+', '-'],
  ])('stop under "%s", saved as money in for "%s", at "%s"', (heading, usual, out) => {
    const write = (kind) => `Date,${heading},Amount\n2026-05-07,${usual},30\n2026-05-08,${kind},20`;
    const saved = [read(write(usual), { creditSign: 'positive' }).guess.choice];

    expect(read(write(usual), {}, saved).cents).toEqual([3000, 2000]);
    expect(() => read(write(out), {}, saved)).toThrow(`"${heading}" does not say whether`);
  });

  it('stop at a later download whose only direction is "A", until that mark is given', () => {
    const write = (mark) => `Date,Af Bij,Amount\n2026-05-07,${mark},30`;
    const saved = [read(write('B'), { creditSign: 'positive' }).guess.choice];

    expect(() => read(write('A'), {}, saved)).toThrow('"Af Bij" does not say whether');
    const marks = { directionColumn: 'Af Bij', debitMarks: 'A', creditMarks: 'B' };
    expect(read(write('A'), marks, saved).cents).toEqual([-3000]);
  });

  it('stop at an Italian download with only "A" once, if the remedy is saved', () => {
    const table = 'Data,Segno,Importo\n2026-05-07,A,30';
    expect(() => read(table)).toThrow(
      expect.objectContaining({ remedy: expect.stringContaining('give --credit-marks A') }),
    );

    const saved = [read(table, { creditMarks: 'A' }).guess.choice];
    expect(read(table, {}, saved).cents).toEqual([3000]);
  });

  /** A table of unsigned amounts of 10.00, with these cells before each. */
  const readUnsigned = (headings: string, ...rows: string[]) =>
    read([`Date,${headings},Amount`, ...rows.map((cells) => `2026-05-07,${cells},10.00`)].join('\n')).cents;

  it.each([
    ['Af Bij', ['A']],
    ['Rubriek,In/Uit', ['A,Uit', 'A,Uit', 'A,In']],
    ['Type', ['Payment out', 'Card', 'Payment in']],
    ['Type', ['Refund']],
    ['Buchungsart', ['Erstattung']],
    ['Movement', ['Out', 'Fee', 'In']],
    ['Block', ['D', 'A', 'C']],
    ['In/Uit,Block', ['Uit,C', 'In,D']],
    ['Einnahme/Ausgabe', ['A']],
    ['Dr/Cr', ['DB']],
    ['+/-', ['-']],
    ['Tipologia', ['Pagamento']],
    ['Transaction', ['Refund', 'Payment']],
    ['Buchungstext', ['Kartenzahlung', 'Gutschrift']],
    ['Operazione', ['Bonifico in uscita', 'Bonifico in entrata']],
    ['Opération', ['Virement émis']],
  ])('stop at "%s" with %j', (headings, rows) => {
    expect(() => readUnsigned(headings, ...rows)).toThrow('does not say whether');
  });

  it.each([
    ['Segno', ['A', 'D'], [1000, -1000]],
    ['Mark', ['H', 'S'], [1000, -1000]],
    ['Type', ['Payment in', 'Credit'], [1000, 1000]],
    ['Buchungsart,Soll/Haben', ['Dauerauftrag,H', 'Überweisung,H'], [1000, 1000]],
    ['Account type', ['Current'], [1000]],
    ['Block', ['A'], [1000]],
    ['Block,Soll/Haben', ['D,S', 'C,S'], [-1000, -1000]],
    ['Dare/Avere', ['A'], [1000]],
    ['Buchungstext', ['Dauerauftrag', 'Gutschrift'], [1000, 1000]],
    ['Purpose', ['Outgoing tenant'], [1000]],
    ['Category', ['Member'], [1000]],
  ])('read "%s" with %j', (headings, rows, cents) => {
    expect(readUnsigned(headings, ...rows)).toEqual(cents);
  });
});

it('refuses an archive of blank XML files before it parses them', () => {
  const xml = `<Document><BkToCstmrStmt>${' '.repeat(2 ** 20)}</BkToCstmrStmt></Document>`;
  expect(() =>
    read(
      zip([
        ['a.xml', xml],
        ['b.xml', xml],
      ]),
    ),
  ).toThrow('limit of 1 MiB');
});

it('refuses an empty amount column only if booked rows have amounts elsewhere', () => {
  const table = (row) => `Date;Text;Amount;Other;Status\n14.04.2025;${row}`;

  expect(() => read(table('Flat;;30,00;booked'))).toThrow('no amounts under "Amount"');
  expect(read(table('Closing;;0,00;booked')).cents).toEqual([0]);
  expect(read(table('Flat;;30,00;pending')).cents).toEqual([]);
});
