import { describe, expect, it } from 'vitest';
import { csvGrid } from '../../../inputs/tables/csv.ts';
import { parseCamt } from './camt.ts';
import { parseCsvStatement } from './csv-statement.ts';
import { validCreditorId } from './identifiers.ts';
import { sepaName } from './sepa.ts';

const amounts = ({ transactions }) => transactions.map(({ date, cents }) => `${date} ${cents}`);
const csv = (text, currency = 'EUR') => parseCsvStatement(csvGrid(text, 'UTF-8'), currency);
const EXPECTED = ['2027-03-02 125050', '2027-03-04 -1200'];

describe('CSV statements', () => {
  it.each([
    'date,text,amount\n2027-03-02,a,1250.50\n2027-03-04,b,-12\nTotal,,1238.50',
    'Konto;123\n\nValuta;Buchungstag;Betrag (€);Info\n01.03.27;02.03.27;1.250,50;\n03.03.27;04.03.27;-12,00;\n;05.03.27;9,00;Umsatz vorgemerkt',
    'Data contabile;Causale;Dare;Avere\n02/03/2027;a;;1.250,50\n04/03/2027;b;12,00;',
    'Datum;Art;Betrag\n02.03.2027;Gutschrift;1250,50\n04.03.2027;Belastung;12,00',
    'Datum;Af Bij;Bedrag (EUR)\n20270302;Bij;1250,50\n20270304;Af;12,00',
  ])('reads %j', (text) => expect(amounts(csv(text))).toEqual(EXPECTED));

  it.each([
    ['date;amount\n2027-03-02;-1.450\n2027-03-04;12,50', [-145_000, 1250]],
    ['date;amount\n2027-03-02;-1,450\n2027-03-04;12.50', [-145_000, 1250]],
    ['Datum;Soll;Haben\n02.03.2027;1.450;\n04.03.2027;;12,50', [-145_000, 1250]],
    ['Datum;Betrag;Saldo\n02.03.2027;-1.450;550,10\n04.03.2027;12;562,10', [-145_000, 1200]],
  ])('reads thousands by the decimal mark of the other amounts in %j', (text, expected) =>
    expect(csv(text).transactions.map(({ cents }) => cents)).toEqual(expected),
  );

  it.each([
    ['date;amount\n2027-03-02;-1.450\n2027-03-04;12', 'not a clear amount'],
    ['date;amount\n2027-03-02;-1.450\n2027-03-04;12.50', 'not a clear amount'],
    ['date;amount\n2027-03-02;-1.450\n2027-03-03;3,10\n2027-03-04;12.50', 'not a clear amount'],
    ['date;amount;text\n2027-03-02;-1.450;12,50', 'not a clear amount'],
    ['date;S/H;amount\n2027-03-02;S;1\n2027-03-03;;0,00\n2027-03-04;;2', 'came in or went out'],
    ['date,balance\n2027-03-02,5.00', 'amount column'],
    ['date;amount\n2027-03-02;1.250', 'not a clear amount'],
    ['date,amount\n2027-03-02,12,50', 'more cells'],
    ['date,amount\n02/03/2027,1\n07/05/2027,1', 'ambiguous'],
    ['date,amount\n2027-03-02,1\n46448,1', 'not a date'],
  ])('refuses %j', (text, problem) => expect(() => csv(text)).toThrow(problem));
});

describe('CAMT statements', () => {
  const part = (amount) =>
    `<TxDtls><AmtDtls><TxAmt><Amt Ccy="EUR">${amount}</Amt></TxAmt></AmtDtls></TxDtls>`;
  const entry = (status, ...parts) =>
    `<Ntry><Amt Ccy="EUR">30.5</Amt><CdtDbtInd>DBIT</CdtDbtInd><Sts>${status}</Sts><BookgDt><DtTm>2027-03-02T23:30:00+01:00</DtTm></BookgDt><NtryDtls>${parts.map(part).join('')}</NtryDtls></Ntry>`;
  const read = (...entries) =>
    parseCamt(`<Document><BkToCstmrStmt><Stmt>${entries.join('')}</Stmt></BkToCstmrStmt></Document>`);

  it('splits a collective entry only if its parts add up, and skips pending ones', () => {
    const statement = read(entry('BOOK', 10, 20.5), entry('BOOK', 10, 20), entry('PDNG'));
    expect(amounts(statement)).toEqual(['2027-03-02 -1000', '2027-03-02 -2050', '2027-03-02 -3050']);
    expect(statement.pending).toBe(1);
  });

  it('refuses other XML, a cut file and a fraction of a cent', () => {
    expect(() => parseCamt('<Document><CstmrDrctDbtInitn/></Document>')).toThrow('not a CAMT');
    expect(() => parseCamt('<Document><BkToCstmrStmt>')).toThrow('broken XML');
    expect(() => read(entry('BOOK').replace('30.5', '30.505'))).toThrow('not an amount');
  });
});

it("checks the Bundesbank's test creditor identifier", () => {
  expect(['DE98 ZZZ 09999999999', 'DE98ABC09999999999', 'DE97ZZZ09999999999'].map(validCreditorId)).toEqual([
    'DE98ZZZ09999999999',
    'DE98ABC09999999999',
    null,
  ]);
});

it('spells names in the SEPA character set', () => {
  expect(['Bäckerei & <Café>', 'Łódź', 'Αθήνα', 'Жилище 5', '太陽'].map(sepaName)).toEqual([
    'Baeckerei + Cafe',
    'Lodz',
    'Athina',
    'Zhilishte 5',
    '',
  ]);
});

it("limits an amount by the row's currency, or else the community's", () => {
  const cents = (text, currency) => csv(text, currency).transactions.map((entry) => entry.cents);
  expect(cents('date,amount\n2027-03-22,-2500000', 'HUF')).toEqual([-250_000_000]);
  expect(cents('date,amount,currency\n2027-03-22,2500000,JPY', 'EUR')).toEqual([250_000_000]);
});
