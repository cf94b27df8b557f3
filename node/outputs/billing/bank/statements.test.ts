/** Invented statements in the layouts of real banks. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { zipSync } from 'fflate';
import { describe, expect, it, onTestFinished } from 'vitest';
import { csvGrid } from '../../../inputs/tables/csv.ts';
import { parseCamt } from './camt.ts';
import { parseCsvStatement } from './csv-statement.ts';
import { readPaymentFile } from './read.ts';
import type { BankStatement } from './transaction.ts';

const [OWN, OTHER] = ['AT479999900000000100', 'AT749999900000000002'];
const csv = (...lines: string[]) => parseCsvStatement(csvGrid(lines.join('\n'), 'UTF-8'), 'EUR');
const amounts = ({ transactions }: BankStatement) => transactions.map(({ cents }) => cents);
const returns = ({ transactions }: BankStatement) =>
  transactions.map(({ date: _d, cents: _c, currency: _u, text: _t, ibans: _i, row, ...details }) => details);
const FEE = { originalCents: -3000, feeCents: 300 };

describe('layouts', () => {
  it.each([
    [
      'Raiffeisen Austria',
      'EUR',
      [],
      [
        '02.03.2027;Zahlungsreferenz: 2027-00004;01.03.2027;1250,50;EUR;02.03.2027 09:10:11:123',
        '04.03.2027;Entgelt;03.03.2027;-12,00;EUR;04.03.2027 09:10:11:124',
      ],
    ],
    [
      'easybank',
      'EUR',
      [OWN],
      [
        `${OWN};2027-00004    VD/000000009 ${OTHER} Loft  ;02.03.2027;01.03.2027;+1.250,50;EUR`,
        `${OWN};Entgelt;04.03.2027;03.03.2027;-12,00;EUR`,
      ],
    ],
    [
      'ASN',
      'EUR',
      [OWN],
      [
        `02-03-2027,${OWN},${OTHER},Loft,,,,EUR,10.00,EUR,1250.50,03-03-2027,02-03-2027,8809,OVS,50000001,,'Maart, 2027-00004',7`,
        `04-03-2027,${OWN},,,,,,EUR,1260.50,EUR,-12.00,04-03-2027,04-03-2027,7241,MSC,50000002,,,7`,
      ],
    ],
    [
      'Livebank',
      'EUR',
      [],
      [
        'Kontonummer;Auszugsnummer;Buchungsdatum;Valutadatum;Umsatzzeit;Zahlungsreferenz;Waehrung;Betrag;Buchungstext;Umsatztext',
        '100;1;2027-03-02;2027-03-01;2027-03-02-08.00.00.12345;"";EUR;1.250,50;"Umsatz";Loft;"Strom";"2027-00004"',
        '100;1;2027-03-04;2027-03-03;2027-03-04-08.00.00.12345;"";EUR;-12,00;"Entgelt";"März"',
      ],
    ],
    [
      'PostFinance',
      'CHF',
      [OWN],
      [
        `Konto:;="${OWN}"`,
        'Datum;Bewegungstyp;Avisierungstext;Gutschrift in CHF;Lastschrift in CHF;Label;Kategorie',
        '02.03.2027;Buchung;"Loft 2027-00004";1250.5;;;Einnahmen',
        '04.03.2027;Buchung;"Preis";;-12;;Finanzen',
        'Disclaimer:',
      ],
    ],
    [
      'ZKB',
      'CHF',
      [],
      [
        'Datum;Buchungstext;Whg;Betrag Detail;Belastung CHF;Gutschrift CHF;Valuta;Saldo CHF;Zahlungszweck',
        '02.03.2027;Loft;;;;1250.50;01.03.2027;1260.50;2027-00004',
        '04.03.2027;Gebühr;;;12.00;;03.03.2027;1248.50;',
      ],
    ],
    [
      'Raiffeisen Switzerland',
      null,
      [OWN],
      [
        'IBAN;Booked At;Text;Details;Credit/Debit Amount;Balance;Valuta Date',
        `${OWN};2027-03-02 00:00:00.0;Loft;2027-00004;1250.5;1260.5;2027-03-01 00:00:00.0`,
        `${OWN};2027-03-04 00:00:00.0;Gebühr;;-12;1248.5;2027-03-03 00:00:00.0`,
      ],
    ],
    [
      'signed amounts without a header',
      null,
      [],
      ['2027-03-02,1250.50,Loft 2027-00004', '2027-03-04,-12.00,Fee'],
    ],
    [
      'a running balance without a header',
      null,
      [],
      ['2027-03-02,Loft 2027-00004,1260.50,1250.50', '2027-03-04,Fee,1248.50,-12.00'],
    ],
  ])('reads %s', (_, currency, accounts, lines) => {
    expect(csv(...lines)).toMatchObject({
      accounts,
      transactions: [
        { date: '2027-03-02', cents: 125_050, currency, text: expect.stringContaining('2027-00004') },
        { date: '2027-03-04', cents: -1200, currency },
      ],
    });
  });

  it.each([
    ['amounts that may be debits', '2027-03-02,Loft,12.00,\n2027-03-04,Shop,13.00,'],
    ['a credit and a debit column', '2027-03-02,Loft,12.00,,-5.00\n2027-03-04,Shop,,13.00,-18.00'],
    ['a debit column that starts later', '2027-03-02,Loft,-5.00\n2027-03-04,Shop,-18.00,13.00'],
    ['an amount or a balance', '2027-03-02,Loft,-12.00,100.00'],
    ['meter readings', '2027-03-02 00:15,-0.25\n2027-03-02 00:30,0.50'],
  ])('does not guess without a header: %s', (_, text) => expect(() => csv(text)).toThrow('amount column'));

  it.each([
    ['CHF', 'C#F'],
    ['CHF', ''],
    ['EUX', 'EUX'],
    ['â‚¬', 'â‚¬'],
    ['$', '$'],
  ])('refuses the currencies "%s" and "%s" without a header', (first, second) => {
    expect(() => csv(`2027-03-02;Loft;12,50;${first}`, `2027-03-04;Barn;-1,00;${second}`)).toThrow(
      'not a currency code',
    );
  });

  it.each([
    ['€', 'CHF', ['EUR', 'CHF']],
    ['POS', 'DEB', [null, null]],
  ])('tells whether %s and %s are currencies without a header', (first, second, currencies) => {
    const { transactions } = csv(`2027-03-02;Loft;12,50;${first}`, `2027-03-04;Barn;-1,00;${second}`);
    expect(transactions.map(({ currency }) => currency)).toEqual(currencies);
  });

  it.each(['2027-03-04', ''])('asks which date is the booking day, the last being "%s"', (last) => {
    const rows = ['2027-02-26,2027-03-02,Loft,12.50,CHF', `2027-03-04,${last},Barn,-1.00,CHF`];
    expect(() => csv(...rows)).toThrow('columns 1 and 2 hold different dates');
    expect(csv('text,date,text,amount,currency', ...rows).transactions[0]!.date).toBe('2027-03-02');
  });

  it('reads several date columns without a header if their days agree', () => {
    expect(amounts(csv('2027-03-02,2027-03-02 09:10,Loft,-12.50'))).toEqual([-1250]);
    expect(amounts(csv('22.03.2027,2027-03-22 09:10,Loft,-12.50'))).toEqual([-1250]);
  });

  it("says which date it takes from a known bank's columns if they differ", () => {
    expect(csv('26.02.2027;Loft;02.03.2027;12,50;EUR').warning).toMatch(/Raiffeisen Austria.*column 1/);
    expect(csv('02.03.2027;Loft;02.03.2027;12,50;EUR').warning).toBeUndefined();
  });

  it('splits a collective entry into the rows below it if they add up', () => {
    const read = (total: string) =>
      csv(
        'Datum;Buchungstext;Betrag Detail;Belastung CHF;Gutschrift CHF',
        `02.03.2027;Aufträge (2);;${total};`,
        ';Roof;10.00;;',
        ';Barn;20.00;;',
      );
    expect([amounts(read('30.00')), amounts(read('31.00'))]).toEqual([[-1000, -2000], [-3100]]);
  });

  it('keeps the date on which earlier releases based the id of an entry', () => {
    expect(csv('Booked At;Amount;Valuta', '2027-03-02;5;2027-03-01').transactions[0]!.date).toBe(
      '2027-03-01',
    );
  });

  it("does not take the payer's account for the statement's", () => {
    expect(csv('IBAN,date,amount', `${OTHER},2027-03-02,5`).accounts).toEqual([]);
  });
});

describe('returns in CSV', () => {
  it.each([
    [
      'Lastschrift Ursprungsbetrag;Auslagenersatz Ruecklastschrift',
      '-33,00;30,00;2,00',
      { isReturn: true, ...FEE },
    ],
    ['Return reason;Return fee', '-33,00;AM04;3,00', { isReturn: true, returnReason: 'AM04', ...FEE }],
    [
      'Reden retour;Oorspr bedrag',
      '84,00;AC04 Rekening opgeheven;',
      { isReturn: true, returnReason: 'AC04' },
    ],
    ['Reden retour;Oorspr bedrag', '-33,00;;30,000', {}],
    [
      'Text',
      '-33,00;Retoure SEPA Lastschrift, Rueckgabegrun d: MD 01 ORG.BE TR.: 30,00 EUR',
      { isReturn: true, returnReason: 'MD01', ...FEE },
    ],
    ['Text', '33,00;Ausgleich Rücklastschrift AC04', {}],
    ['Text', '1,00;Returned transfer, original amount 100,00', { isReturn: true }],
  ])('reads %s: %s', (headings, cells, expected) => {
    expect(returns(csv(`Datum;Betrag;${headings}`, `02.03.2027;${cells}`))).toEqual([expected]);
  });
});

const tag = (path: string, content: string): string =>
  path.split('/').reduceRight((inner, name) => `<${name}>${inner}</${name}>`, content);
const money = (amount: number, currency = 'EUR') => `<Amt Ccy="${currency}">${Math.abs(amount)}</Amt>`;
const entry = (amount: number, details: string[] = [], { day = 2, more = '' } = {}) =>
  tag(
    'Ntry',
    [
      money(amount),
      tag('CdtDbtInd', amount < 0 ? 'DBIT' : 'CRDT'),
      tag('BookgDt/Dt', `2027-03-0${day}`),
      more,
      tag('NtryDtls', details.map((part) => tag('TxDtls', part)).join('')),
    ].join(''),
  );
const camt = (entries: string, { kind = 'BkToCstmrStmt/Stmt', iban = OWN } = {}) =>
  tag(`Document/${kind}`, tag('Acct/Id/IBAN', iban) + entries);

describe('returns in CAMT', () => {
  const reason = tag('RtrInf/Rsn/Cd', 'AC04');
  const RETURNED = { isReturn: true, returnReason: 'AC04' };
  const instructed = tag('AmtDtls/InstdAmt', money(30));
  const charge = (more = '') => tag('Chrgs/Rcrd', money(3) + more);

  it.each([
    ['the original amount', -33, reason + instructed, { ...RETURNED, ...FEE }],
    [
      'the charges of two banks',
      -33,
      reason + tag('Chrgs', money(1)) + tag('Chrgs', money(2)),
      { ...RETURNED, ...FEE },
    ],
    ['a fee beside the original amount', -30, reason + instructed + charge(), RETURNED],
    ['a fee that is booked separately', -30, reason + charge(tag('ChrgInclInd', 'false')), RETURNED],
    [
      'a returned payout less a fee',
      27,
      reason + instructed,
      { ...RETURNED, originalCents: 3000, feeCents: 300 },
    ],
    ['a payout with a fee', -33, instructed + charge(), FEE],
    ['a fee that may not be included', 30, charge(), {}],
    ['another currency', -33, reason + tag('AmtDtls/InstdAmt', money(30, 'CHF')), RETURNED],
    ['a transaction code alone', -30, tag('BkTxCd/Domn/Fmly/SubFmlyCd', 'UPDD'), { isReturn: true }],
  ])('reads %s', (_, amount, details, expected) => {
    const statement = parseCamt(camt(entry(amount, [details])));
    expect([amounts(statement), returns(statement)]).toEqual([[amount * 100], [expected]]);
  });

  it('splits a collective return whose parts leave out their fees', () => {
    const statement = parseCamt(camt(entry(-63, [reason + instructed + charge(), reason + instructed])));
    expect(amounts(statement)).toEqual([-3300, -3000]);
    expect(returns(statement)).toEqual([{ ...RETURNED, ...FEE }, RETURNED]);
  });
});

describe('a zip archive', () => {
  function read(files: Record<string, string>): BankStatement {
    const dir = mkdtempSync(join(tmpdir(), 'wattmesh-statements-'));
    onTestFinished(() => rmSync(dir, { recursive: true }));
    const contents = Object.entries(files).map(([name, text]) => [name, Buffer.from(text)]);
    writeFileSync(join(dir, 'days.zip'), zipSync(Object.fromEntries(contents)));
    return (readPaymentFile(join(dir, 'days.zip'), 'EUR') as { statement: BankStatement }).statement;
  }

  it('gives each entry once, by day, and names every account', () => {
    const statement = read({
      'a.xml': camt(entry(7, [], { day: 3 }), { iban: OTHER }),
      'b.xml': camt(entry(5) + entry(5)),
      'b (1).xml': camt(entry(5) + entry(5)),
      'c.xml': camt(entry(5, [], { more: tag('AcctSvcrRef', 'another payment') })),
      'c.pdf': '%PDF',
      '__MACOSX/._c.xml': '',
    });
    expect([amounts(statement), statement.accounts]).toEqual([
      [500, 500, 500, 700],
      [OTHER, OWN],
    ]);
  });

  it('takes the items of a collective entry from its notification', () => {
    const notified = entry(30, [money(10), money(20)]) + entry(5, [tag('RmtInf/Ustrd', 'Loft')]);
    const statement = read({
      '053.xml': camt(entry(30) + entry(5)),
      '054.xml': camt(notified, { kind: 'BkToCstmrDbtCdtNtfctn/Ntfctn' }),
    });
    expect(amounts(statement)).toEqual([1000, 2000, 500]);
  });

  it('is refused whole if one file is no statement', () => {
    expect(() => read({ 'a.xml': camt(entry(5)), 'b.xml': '<Document>' })).toThrow(/b\.xml.*broken XML/);
    expect(() => read({ 'a.xml': camt(entry(5)), 'b.csv': 'date,amount' })).toThrow('"b.csv" is not a CAMT');
  });
});
