/** Files with columns or sheets that billing does not read. See testing/test-lane.ts for the balances. */
import { existsSync, readFileSync } from 'node:fs';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { workbook } from '../../../inputs/tables/testing/workbook.ts';
import * as ask from '../../ask.ts';
import { startLane, testLane } from './testing/test-lane.ts';

afterEach(() => vi.restoreAllMocks());

const LIST = ['member', 'amount', 'reference', 'date'];
const BANK = ['Date', 'Text', 'Amount'];
const TYPED =
  'Member,Amount,Reference,Date,Type\nLoft,15.00,a1,2027-01-03,payment\nRoof,84.00,a2,2027-01-04,payout';

describe('billing pay', () => {
  it.each([
    ['Type', TYPED],
    ['Status', 'Member,Amount,Reference,Date,Status\nLoft,15.00,b1,2027-01-03,paid\nFlat,30.00,b2,,open'],
    ['Paid', 'Member,Reference,Amount due,Paid,Date\nLoft,c1,15.00,5.00,2027-01-03\nFlat,c2,30.00,,'],
    ['Payment date', 'Member,Amount,Reference,Payment date\nLoft,15.00,d1,2027-01-03'],
  ])('stops a script at the column "%s", until that is confirmed', async (name, content) => {
    const { write, pay, at } = await startLane('closed');
    const file = `--file ${write('file', content)}`;

    for (const flags of [file, `${file} --dry-run`])
      expect(await pay(flags)).toMatchObject({
        code: 2,
        err: expect.stringContaining(`not read: "${name}"`),
      });
    expect(existsSync(at('billing/journal/000002'))).toBe(false);
    expect((await pay(`${file} --confirm-layout`)).payments[0]).toMatchObject({ name: 'Loft', cents: 1500 });
  });

  it.each([
    [
      'August',
      workbook([
        ['July', [LIST, ['Loft', 15, 'e1', '2026-12-13']]],
        ['August', [LIST, ['Flat', 30, 'e2', '2027-01-04']]],
      ]),
    ],
    [
      'August',
      workbook([
        ['July', [BANK, ['2026-12-13', '2026-00004', 15]]],
        ['August', [BANK, ['2027-01-04', 'Fee', -4]]],
      ]),
    ],
  ])('names "%s" to a script, and books the rest', async (name, content) => {
    const { write, pay } = await startLane('closed');
    write('file', content);

    const { code, err, payments } = await pay('file');
    expect(err).toMatch(new RegExp(`^warning: \\S+file: .*not (?:read: )?"${name}";.*--undo ID$`, 'm'));
    expect([code, payments[0]]).toMatchObject([0, { name: 'Loft', cents: 1500 }]);
  });

  it('has remedies that work', async () => {
    const { write, pay, at } = await startLane('closed');
    write('list.csv', TYPED);
    await pay(`--undo ${(await pay(`--file ${at('list.csv')} --confirm-layout`)).payments[1].shortId}`);

    write('list.csv', TYPED.replace('Type', 'Kind'));
    const { err, open } = await pay('list.csv');
    expect(err).not.toContain('not read');
    expect(open.map(({ name }) => name)).toEqual(['Flat', 'Shop']);

    const sheets = ['July', 'August'].map((name) => [name, [LIST, ['Loft', 1, name, '2027-01-04']]]);
    write('list.xlsx', workbook(sheets));
    expect(await pay(`--file ${at('list.xlsx')} --sheet August`)).toMatchObject({
      err: '',
      payments: [{ reference: 'August' }],
    });
  });

  it('asks a terminal before it books, and saves no answer', async () => {
    const { write, billing, at } = await startLane('closed');
    const community = readFileSync(at('community.json5'), 'utf8');
    const pay = (...flags) => billing('pay', '--file', write('list.csv', TYPED), ...flags);
    const isBooked = () => existsSync(at('billing/journal/000002'));
    vi.spyOn(ask, 'canAsk').mockReturnValue(true);
    const question = vi.spyOn(ask, 'askYesNo').mockResolvedValue(false);

    expect(await pay('--dry-run')).toMatchObject({ code: 2, err: expect.stringContaining('"Type"') });
    expect(await pay()).toMatchObject({ code: 2, err: expect.stringMatching(/"Type".*nothing was booked/s) });
    expect([question.mock.calls.length, isBooked()]).toEqual([1, false]);

    expect(await pay('--confirm-layout')).toMatchObject({ code: 0, err: expect.stringContaining('"Type"') });
    expect([question.mock.calls.length, isBooked()]).toEqual([1, true]);
    expect(readFileSync(at('community.json5'), 'utf8')).toBe(community);

    question.mockResolvedValue(true);
    expect(await pay()).toMatchObject({ code: 0, err: expect.stringContaining('"Type"') });
    expect(question).toHaveBeenCalledTimes(2);
  });

  it('is quiet about our own exports, but not about a column that is added to them', async () => {
    const { close, write, pay, billing, at } = testLane();
    await close('2026-11');
    const invoices = readFileSync(at('billing/2026-11/invoices.csv'), 'utf8');

    write('own.csv', invoices);
    expect(await pay('own.csv')).toMatchObject({ err: expect.not.stringContaining('not read'), open: [] });

    write('own.csv', invoices.replace(/(?=\r?\n)(?<!\r)/g, ',Paid'));
    expect((await pay('own.csv')).err).toContain('not read: "Paid";');

    await billing('export', '--year=2026', '--out', at('year'));
    expect(await pay(`--file ${at('year/payments.csv')} --dry-run`)).toMatchObject({ code: 0, err: '' });
  });
});

describe('a close', () => {
  it('names a second sheet of members', async () => {
    const { write, edit, close } = testLane();
    const sheets = [
      [
        'Producers',
        [
          ['Name', 'Meters', 'PV kWp'],
          ['Roof', 'roof', 9],
        ],
      ],
      [
        'Consumers',
        [
          ['Name', 'Meters'],
          ['Flat', 'flat'],
        ],
      ],
    ];
    write('members.xlsx', workbook(sheets));
    edit((file) => Object.assign(file, { members: 'members.xlsx' }));

    expect((await close('2026-11', 'preview')).err).toContain('"Producers" is read, but not "Consumers"');
  });

  it('names a second sheet of prices, also if the month is on it', async () => {
    const { write, edit, close } = testLane();
    const listHours = (month: number, days: number) =>
      Array.from({ length: 24 * days }, (_, hour) => [
        new Date(Date.UTC(2026, month, 1, hour)).toISOString(),
        80,
      ]);
    const sheets = [
      ['November', [['time', 'price_eur_mwh'], ...listHours(10, 30)]],
      ['December', [['time', 'price_eur_mwh'], ...listHours(11, 31)]],
    ];
    edit((file) =>
      Object.assign(file, {
        prices: { file: 'prices.xlsx' },
        timeZone: 'UTC',
        tariff: { wholesale: { buyFactor: 1.1, feedInFactor: 1 } },
      }),
    );

    write('prices.xlsx', workbook(sheets));
    expect((await close('2026-11', 'preview')).err).toMatch(/warning: prices.xlsx: .*but not "December"/);

    write('prices.xlsx', workbook(sheets.toReversed()));
    expect((await close('2026-11', 'preview')).err).toMatch(/has no price for.*but not "November"/s);
  });

  it('names the export in a file that a member gives only as its import', async () => {
    const { write, edit, billing, at } = testLane();
    const roof = readFileSync(at('downloads/roof.csv'), 'utf8');
    write(
      'both.csv',
      roof
        .replace('export_kwh', '$&,import_kwh')
        .replace(/,(1?0)$/gm, (all, kwh) => `${all},${kwh === '0' ? 1 : 0}`),
    );
    const preview = async (flows) => {
      edit((file) => Object.assign(file, { members: [{ name: 'Roof', ...flows }] }));
      return (await billing('preview', '--month=2026-11')).err;
    };

    const file = { file: 'both.csv' };
    expect(await preview({ import: file })).toContain('both.csv: not read: "export_kwh"');
    expect(await preview({ import: file, export: file })).not.toContain('not read');
  });
});
