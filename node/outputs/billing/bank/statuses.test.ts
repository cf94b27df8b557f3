/** Which rows of a bank's table moved money, and Swiss and French headings. All statements are invented. */
import { expect, it } from 'vitest';
import { tempFiles } from '../../../inputs/tables/testing/temp-files.ts';
import { readPaymentFile } from './read.ts';

const write = tempFiles();

function read(lines, options = {}) {
  const {
    transactions,
    warning = '',
    pending,
  } = readPaymentFile(write(lines.join('\n')), 'EUR', options).statement;
  return { cents: transactions.map(({ cents }) => cents), warning, pending };
}

const withBalances = (...rows) => [
  'Date,Amount,Balance,Status',
  ...rows.map((row, i) => `2026-05-1${i},${row}`),
];
const reverse = ([header, ...rows]) => [header, ...rows.toReversed()];

it.each([
  ['Belegstatus', 'ausstehend'],
  ['Receipt status', 'pending'],
  ['Adress-Status', 'Nicht bestätigt'],
  ['Rechnungsstatus', 'storniert'],
  ['Statut du justificatif', 'en attente'],
  ['Foo status', 'unheard of'],
])('ignores the %s %s', (heading, status) => {
  const table = [`Date,Amount,${heading}`, `2026-05-20,30,${status}`, '2026-05-21,-3,'];
  expect(read(table)).toEqual({ cents: [3000, -300], warning: '', pending: 0 });
});

it.each([
  ['Status', 'Returned'],
  ['Status', 'Under review'],
  ['Status', 'Отклонено'],
  ['State', 'Sent, then held'],
  ['Current status', 'REFUNDED'],
  ['Info', 'Reversed'],
])('stops at the %s %s, until an option says what it means', (heading, status) => {
  const table = [`Date;Amount;${heading}`, `2026-05-20;30;${status}`, '2026-05-21;-3;Completed'];

  expect(() => read(table)).toThrow(`line 2: the status "${status}" does not say`);
  expect(read(table, { skipRows: status }).cents).toEqual([-300]);
  expect(read(table, { bookedStatus: status })).toEqual({ cents: [3000, -300], warning: '', pending: 0 });
});

it('does not book a cancelled row because another has an unknown status, under any heading', () => {
  const rows = ['30,Completed', '-20,Cancelled', '10,Under review'];
  const table = ['Date,Amount,Info', ...rows.map((row) => `2026-05-20,${row}`)];

  expect(() => read(table)).toThrow('the status "Under review"');
  expect(read(table, { bookedStatus: 'Under review' }).cents).toEqual([3000, 1000]);
});

it('keeps a saved status, and still leaves out cancelled rows', () => {
  const table = (status) => write(`Date,Amount,Status\n2026-05-20,30,Final\n2026-05-21,-3,${status}`);
  const saved = [readPaymentFile(table('Final'), 'EUR', { bookedStatus: 'Final' }).guess.choice];

  expect(readPaymentFile(table('Cancelled'), 'EUR', {}, saved).statement.transactions).toMatchObject([
    { cents: 3000 },
  ]);
  expect(() => readPaymentFile(table('Sent'), 'EUR', {}, saved)).toThrow(
    expect.objectContaining({ remedy: expect.stringMatching(/--booked-status .?Final,Sent/) }),
  );
});

it('names an unknown column whose status leaves rows out, and obeys --status-column', () => {
  const table = ['Date,Amount,Current status,Note', '2026-05-20,30,On hold,', '2026-05-21,-3,Done,failed'];

  expect(read(table)).toMatchObject({
    cents: [-300],
    warning: expect.stringContaining('--status-column none'),
  });
  expect(read(table, { statusColumn: 'none' })).toEqual({ cents: [3000, -300], warning: '', pending: 0 });
  expect(read(table, { statusColumn: 'Note' }).cents).toEqual([3000]);
});

it.each([
  ['a hold', ['30,130,Completed', '-8,122,On hold', '-5,117,Completed'], [3000, -800, -500]],
  ['a released reservation', ['30,130,Completed', '-8,122,Pending', '8,130,Completed'], [3000, -800, 800]],
  ['a released first row', ['-8,92,Pending', '-5,87,Completed', '8,95,Completed'], [-800, -500, 800]],
  ['a reversed entry', ['30,130,Completed', '-8,122,Cancelled', '8,130,Completed'], [3000, -800, 800]],
])('books %s that the running balance includes', (_, rows, cents) => {
  const table = withBalances(...rows);
  expect(read(table)).toEqual({
    cents,
    pending: 0,
    warning: expect.stringMatching(/^1 row.*balances include them[^;]*$/),
  });
  expect(read(reverse(table)).cents).toEqual(cents.toReversed());
});

it.each([
  ['a hold', ['30,130,Completed', '-8,130,On hold', '-5,125,Completed']],
  ['a failed payment', ['30,130,Completed', '5,130,Failed', '-5,125,Completed']],
  ['a cancelled pair', ['30,130,Completed', '9,139,Cancelled', '-9,130,Cancelled', '-5,125,Completed']],
])('leaves out %s that does not move the balance', (_, rows) => {
  expect(read(withBalances(...rows)).cents).toEqual([3000, -500]);
  expect(read(reverse(withBalances(...rows))).cents).toEqual([-500, 3000]);
});

it('books a hold that the running balance includes, although a failed payment follows it', () => {
  const table = withBalances('30,130,Completed', '-8,122,On hold', '5,122,Failed', '-5,117,Completed');
  expect(read(table).cents).toEqual([3000, -800, -500]);
  expect(read(reverse(table)).cents).toEqual([-500, -800, 3000]);
});

it.each([
  ['its own balance', ['20,30,130,Completed', '20,5,130,Failed', '20,-5,125,Completed'], [3000, -500]],
  ["the day's balance", ['19,-5,100,Completed', '20,30,130,Failed', '20,30,130,Completed'], [-500, 3000]],
])('leaves out a failed payment within a day whose rows each state %s', (_, rows, cents) => {
  const table = ['Date,Amount,Balance,Status', ...rows.map((row) => `2026-05-${row}`)];
  expect(read(table).cents).toEqual(cents);
  expect(read(reverse(table)).cents).toEqual(cents.toReversed());
});

it.each([
  ['127.00', [3000, -300]],
  ['97.00', [-300]],
])('lets the closing balance %s decide on a waiting row', (closing, cents) => {
  const rows = ['Date,Amount,Status', '2026-05-20,30,ausstehend', '2026-05-21,-3,gebucht'];
  expect(read(['Opening balance,100.00', `Closing balance,${closing}`, ...rows]).cents).toEqual(cents);
});

it('accepts a month without entries beside an unknown balance column', () => {
  expect(read(['Datum;Text;Betrag;Neuer Saldo', '30.04.2025;Hinweis;;512,30']).cents).toEqual([0]);
});

it.each([
  ['Auftragsdatum;Belastungsbetrag (CHF);Gutschriftsbetrag (CHF)', ';60', '3.5;'],
  ['Abschlussdatum;Belastung;Gutschrift', ';60.00', '-3.50;'],
  ['Date de transaction;Débit en CHF;Crédit en CHF', ';60.00', '3.50;'],
  ["Date de l'opération;Débit euros;Crédit euros", ';60,00', '3,50;'],
  ['Date opération;Montant du débit;Montant du crédit', ';60,00', '3,50;'],
  ["Date de valeur;Montant de l'opération", '60,00', '-3,50'],
])('finds the columns of %s', (header, received, paid) => {
  expect(read([header, `13.05.2026;${received}`, `14.05.2026;${paid}`]).cents).toEqual([6000, -350]);
});

it.each([
  [['Failed'], []],
  [['Payment rejected', 'Cancelled'], []],
  [['Failed', 'Scheduled'], []],
  [['Share of the cancelled trip'], [3000]],
  [
    ['Cancelled', ''],
    [3000, 3000],
  ],
])('books no failed row in a table without a booked one: %j', (results, cents) => {
  const rows = results.map((result, i) => `2026-05-2${i},30,${result}`);
  expect(read(['Date,Amount,Result', ...rows]).cents).toEqual(cents);
});

it('asks about an unknown status beside a failed row', () => {
  const table = ['Date,Amount,Result', '2026-05-20,30,Failed', '2026-05-21,5,Accepted'];

  expect(() => read(table)).toThrow('the status "Accepted"');
  expect(read(table, { bookedStatus: 'Accepted' }).cents).toEqual([500]);
});
