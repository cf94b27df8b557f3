/** Members' spreadsheets as people keep them, through the books to invoices and bank files. */
import { readFileSync, rmSync, utimesSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { readCommunityFile } from '../../../inputs/community/file/read.ts';
import { packOpenDocument, writeOpenContent } from '../../../inputs/tables/testing/workbook.ts';
import { buildLedger } from '../../../outputs/billing/books/ledger.ts';
import { openBooks } from './books.ts';
import { amounts, close } from './testing/lane-commands.ts';
import { readDocument, readSample, startSheetLane } from './testing/sheet-lane.ts';
import { setDay, testLane } from './testing/test-lane.ts';

const readMembers = (name: string) =>
  readCommunityFile(startSheetLane(readSample(name), name).at('community.json5')).file.members;

const HEAD = 'Member no.,Name,Meters,IBAN,Mandate,Mandate signed,Joined,Left,Former name\n1,Roof,roof\n';
const DEBIT = 'AT749999900000000002,M-2,2026-10-01';

/** November is closed, and Flat, number 2, owes 30.00. With `isPaid`, its direct debit is confirmed. */
async function closeNovember({ isPaid = false, name = 'Flat' } = {}) {
  const lane = startSheetLane(`${HEAD}2,${name},flat,${DEBIT}`);
  await lane.issue('2026-11');

  setDay('2027-01-08');
  if (isPaid) await lane.payRows('2026-12-21,30.00,AT749999900000000002,2026-00002');
  return { ...lane, list: (rows: string) => lane.write('members.csv', HEAD + rows) };
}

describe('what a sheet shows', () => {
  it('reaches the invoice and the bank with its zeros', async () => {
    const lane = startSheetLane(readSample('members-zeros.xlsx'), 'members.xlsx');
    expect((await close(lane, '2026-11')).code).toBe(0);

    expect(readDocument(lane, '2026-11', /debits/)).toContain('<MndtId>0007</MndtId>');
    expect(readDocument(lane, '2026-11', /00001.*html/)).toMatch(/00184 Roma.*01234567897/s);
  });

  it('is read from an .ods file of LibreOffice', () => {
    const members = readMembers('members-libreoffice.ods');

    expect(members).toHaveLength(9);
    expect(members[0].address).toEqual(['Lindenweg 1', '3100 St. Pölten']);
    expect(members[1]).toMatchObject({ mandate: { id: '0002', signed: '2026-07-03' }, openingBalance: 12.5 });
    expect(members[5]).toMatchObject({ name: 'Top 2', meter: '00482913' });
  });

  it('has the day first in Italian', () => {
    const days = readMembers('members-italian.csv').map(({ joined }) => joined);
    expect(days).toEqual(['2026-01-15', '2026-04-16', '2026-01-20']);
  });

  it('has its headings below a help row', () => {
    expect(readMembers('members-two-name-columns.csv')).toMatchObject([
      { name: 'Hall Roof', meter: 'roof', joined: '2026-01-01' },
      { name: 'Lower Flat', meter: 'flat', joined: '2026-04-16' },
    ]);
  });

  it('may be in a newer copy, which a close names', async () => {
    const lane = startSheetLane(readSample('members.csv'));
    await lane.issue('2026-11');

    setDay('2027-01-08');
    utimesSync(lane.at('members.csv'), 1, 1);
    lane.write('members.xlsx', readSample('members-saved-as.xlsx'));
    const { code, out, err } = await lane.close('2026-12');
    expect([code, out + err]).toEqual([
      0,
      expect.stringMatching(/members\.xlsx is newer than .*members\.csv/),
    ]);
  });

  it('is billed as one member where each meter has a row', async () => {
    const lane = startSheetLane(`${HEAD}2,Flat,flat\n2,Flat,loft`);
    expect(amounts(await close(lane, '2026-11'))).toEqual({ Roof: -36, Flat: 45 });
  });
});

describe('an identifier that gains its zeros', () => {
  it('is reported to the bank as an amendment of the mandate, once', async () => {
    const listFlat = (mandate: string) => `${HEAD}2,Flat,flat,AT749999900000000002,${mandate},2026-10-01`;
    const lane = startSheetLane(listFlat('7'));
    await lane.issue('2026-11');

    setDay('2027-01-08');
    lane.write('members.csv', listFlat('0007'));
    const { err } = await close(lane, '2026-12');
    expect(err).toContain('went to the bank as 7, and is now 0007');
    expect(readDocument(lane, '2026-12', /debits/)).toMatch(
      /<MndtId>0007<.*<AmdmntInd>true<.*<OrgnlMndtId>7</s,
    );

    setDay('2027-02-08');
    await close(lane, '2027-01');
    expect(readDocument(lane, '2027-01', /debits/)).not.toContain('OrgnlMndtId');
  });

  it.each([
    ['0002', 0],
    ['0020', 1],
  ])('as %s in a bank row that was read with 2, adds %i entries', async (number, added) => {
    const lane = await closeNovember();
    const readStatement = async (cell: string) => {
      lane.write('bank.csv', `date,amount,purpose,member no.\n2026-12-22,12.00,energy,${cell}`);
      await lane.pay('bank.csv');
      return buildLedger(openBooks({ community: lane.at('community.json5'), json: false }).books).entries
        .size;
    };

    expect(await readStatement('2')).toBe(1);
    expect(await readStatement(number)).toBe(1 + added);
  });

  it('is booked once as the reference of a payment', async () => {
    const lane = await closeNovember();
    for (const reference of ['7', '0007'])
      expect((await lane.pay(`--member 2 --amount 10 --date 2026-12-22 --reference ${reference}`)).code).toBe(
        0,
      );

    expect((await lane.pay('--list')).openItems[1]).toMatchObject({ account: '2', cents: 2000 });
  });

  it.each(['folder', 'named files'])('is still the billed meter, with a %s', async (kind) => {
    const lane = testLane();
    lane.write('downloads/17.csv', readFileSync(lane.at('downloads/flat.csv')));
    const setMeter = (meter: string) =>
      lane.edit((file) => {
        file.members = [
          { name: 'Roof', meter: 'roof', export: { file: 'downloads/roof.csv' } },
          { name: 'Flat', meter, import: { file: 'downloads/17.csv' } },
        ];
      });
    const readings = kind === 'folder' ? ['--readings', lane.at('downloads')] : [];
    const bill = (...flags: string[]) => lane.billing('close', ...readings, ...flags);

    setMeter('17');
    await bill('--month=2026-11');
    setMeter('0017');
    setDay('2027-01-08');
    const [revised, next] = [await bill('--month=2026-11', '--revise'), await bill('--month=2026-12')];

    expect([revised.code, next.code]).toEqual([0, 0]);
    expect(next.out).toMatch(/Flat .* 31\.00/);
    expect(revised.err + next.out + next.err).not.toMatch(/keeps its meters|new meter|no longer has/);
  });
});

describe('a recipient that release 0.4.0 read in part', () => {
  it('is corrected only for the member that a revision names, or whose address was edited', async () => {
    const list = (headings: string, street: string) =>
      `Name,Meters,Address,${headings}\nRoof,roof,Weg 1,Linz,ATU1\nFlat,flat,Weg 2,Linz\nShop,shop,${street},Linz`;
    const lane = startSheetLane(list('#,#', 'Weg 3'));
    await lane.issue('2026-11');

    lane.write('members.csv', list('Wohnort,MwSt-Nr', 'Weg 4'));
    const { bills, err } = await close(lane, '2026-11', '--revise', '--update', 'Flat');
    expect(bills.map(({ name }) => name)).toEqual(['Flat', 'Shop']);
    expect(err).toContain('keeps the address and VAT id of "Roof";');
  });

  it('is not corrected for the zeros of its postcode and VAT id', async () => {
    const sheet = readSample('members-zeros.xlsx');
    const lane = startSheetLane(sheet, 'members.xlsx');
    const members = readCommunityFile(lane.at('community.json5')).file.members;
    const dropZeros = (text: string) => text.replace(/^0+/, '');
    lane.edit((file) => {
      file.members = members.map(({ address, vatId, ...member }) => ({
        ...member,
        address: address && [address].flat().map(dropZeros),
        vatId: vatId && dropZeros(vatId),
      }));
    });
    await lane.issue('2026-11');

    lane.edit((file) => Object.assign(file, { members: 'members.xlsx' }));
    const { bills, err } = await close(lane, '2026-11', '--revise');
    expect([bills, err]).toEqual([[], expect.stringContaining('keeps the address and VAT id')]);
  });
});

describe("a member's number", () => {
  it('is its account, and is printed on its invoice', async () => {
    const lane = startSheetLane(readSample('members.csv'));
    const { bills } = await close(lane, '2026-11');

    expect(bills[1]).toMatchObject({ member: 'p-0001', name: 'Flat' });
    expect(readDocument(lane, '2026-11', /00002.*html/)).toMatch(/Member no\.(?:<[^>]*>|\s)+2</);
    expect((await lane.pay('--list')).openItems[1]).toMatchObject({
      account: '2',
      name: 'Flat',
      cents: 3000,
    });
  });

  it('tells two members of one name apart', async () => {
    const lane = startSheetLane(`${HEAD}2,Huber,flat\n3,Huber,shop`);
    await close(lane, '2026-11');
    expect(readDocument(lane, '2026-11', /00003.*html/)).not.toContain('(no. 3)');

    setDay('2027-01-08');
    expect((await lane.pay('--member Huber --amount 60 --reference cash')).err).toContain('several members');
    await lane.pay('--member 3 --amount 60 --reference cash');
    const { bills } = await close(lane, '2026-12');
    expect(bills.slice(1).map(({ amountDue }) => amountDue)).toEqual([61, 62]);
  });

  it('does not carry a balance to another name, unless "Former name" confirms it', async () => {
    const lane = await closeNovember();
    lane.list(`2,Meier,flat,${DEBIT}`);
    expect((await close(lane, '2026-12')).err).toContain('give it "Flat" in a column "Former name"');

    lane.list(`2,Meier,flat,${DEBIT},,,Flat`);
    expect((await lane.issue('2026-12')).invoices[1]).toMatchObject({ account: '2', member: 'p-0001' });

    setDay('2027-02-08');
    lane.list(`2,Third,flat,${DEBIT},,,Flat`);
    expect((await close(lane, '2027-01')).err).toContain('seems to be "Meier"');
  });

  it('leaves each balance with its member when the list is numbered anew', async () => {
    const lane = await closeNovember();
    lane.write('members.csv', 'Member no.,Name,Meters\n1,Flat,flat\n2,Roof,roof');

    expect((await lane.issue('2026-12')).invoices).toMatchObject([
      { account: '2', memberNumber: '1', recipient: { name: 'Flat' } },
      { account: '1', memberNumber: '2', recipient: { name: 'Roof' } },
    ]);
  });
});

describe("a newcomer with a missing member's mandate", () => {
  it('is not debited if it was typed over the former tenant', async () => {
    const lane = await closeNovember({ isPaid: true });
    lane.list(`2,Tenant,flat,${DEBIT},2026-12-01`);
    const { code, err } = await close(lane, '2026-12');
    expect([code === 0, err]).toEqual([false, expect.stringContaining('has the mandate M-2 of "Flat"')]);

    lane.list(`2,Tenant,flat,${DEBIT},2026-12-01,,Flat`);
    expect(amounts(await close(lane, '2026-12')).Tenant).toBe(31);
  });

  it.each([
    ['MUELLER Anna', 31],
    ['Anna Muller', 31],
    ['Paul Müller', undefined],
  ])('may be Anna Müller under another spelling: %s', async (name, amount) => {
    const lane = await closeNovember({ isPaid: true, name: 'Anna Müller' });
    lane.list(`2,${name},flat,${DEBIT},2026-12-01`);
    const { bills, err } = await close(lane, '2026-12');

    expect(err).toContain('has the mandate M-2 of "Anna Müller"');
    expect(bills?.[1].amountDue).toBe(amount);
  });

  it('is billed with a warning if it has another meter', async () => {
    const lane = await closeNovember({ isPaid: true });
    lane.list(`2,Meier,loft,${DEBIT}`);
    const closed = await close(lane, '2026-12');

    expect(closed.err).toContain('has the mandate M-2 of "Flat"');
    expect(amounts(closed).Meier).toBe(15.5);
  });
});

it('bills a download saved as .ods, but no working copy, and no other .ods file stops a close', async () => {
  const lane = startSheetLane(`${HEAD}2,Flat,flat\n3,Loft,loft`);
  const rows = readFileSync(lane.at('downloads/flat.csv'), 'utf8').trim().split('\n');
  const saved = packOpenDocument(writeOpenContent(rows.map((row) => row.split(','))));

  rmSync(lane.at('downloads/flat.csv'));
  lane.write('downloads/flat.ods', saved);
  lane.write('downloads/loft.ods', saved);
  lane.write('downloads/overview.ods', readSample('members-libreoffice.ods'));
  const closed = await close(lane, '2026-11');

  expect(amounts(closed)).toEqual({ Roof: -36, Flat: 30, Loft: 15 });
  expect(closed.err).toMatch(/loft\.ods is skipped.*left out: .*overview\.ods/s);
});
