/** Who gets a bill or a payment. In November the meters flat, shop and loft cost 30.00, 60.00 and 15.00. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { loadCommunity } from '../../../inputs/community/file/load.ts';
import { readSheet } from '../../../inputs/community/file/testing/read-sheet.ts';
import { SHEET_FORMATS, writeMergedSheet } from '../../../inputs/tables/testing/workbook.ts';
import { amounts, close, ordered, run } from './testing/lane-commands.ts';
import { readDocument, readSample, startSheetLane } from './testing/sheet-lane.ts';
import { setDay } from './testing/test-lane.ts';

const IBAN = 'AT749999900000000002';
const listTotals = ({ bills }) => bills.map(({ total }) => total).sort((a, b) => a - b);
const listDebts = async (lane) => (await lane.pay('--list')).openItems.filter(({ cents }) => cents > 0);

describe('namesakes at one address, of whom one has a mandate', () => {
  const list = (
    first = '',
    second = '',
  ) => `Name,Meters,Address,IBAN,Mandate,Mandate signed,Member no.,Former name
Roof,roof,5 Mill Lane
Tenant,flat,5 Mill Lane,${IBAN},M1,2026-01-01,${first}
Tenant,shop,5 Mill Lane,,,,${second}`;

  it.each([
    ['2', 9000],
    ['3', 3000],
  ])('are refused until they have the numbers 2 and %s', async (number, cents) => {
    const lane = startSheetLane(list());
    expect((await close(lane, '2026-11')).err).toMatch(/row 4: only the name shows.*Member no\./s);
    expect(ordered(lane, '2026-11')).toEqual([]);

    lane.write('members.csv', list('2', number));
    expect((await close(lane, '2026-11')).err).not.toContain('one member');
    expect(ordered(lane, '2026-11')).toEqual([cents]);
  });

  it('stay one member in books that billed them so, but take in no third', async () => {
    const lane = startSheetLane(list());
    await lane.issue('2026-11');
    setDay('2027-01-08');

    lane.write('members.csv', `${list()}\nTenant,loft,5 Mill Lane`);
    expect((await close(lane, '2026-12')).err).toContain('only the name shows');
    expect(await listDebts(lane)).toMatchObject([{ account: 'Tenant', cents: 9000 }]);

    lane.write('members.csv', list());
    const closed = await close(lane, '2026-12');
    expect(closed.err).toMatch(/billed as one member.*"Tenant" in a column "Former name"/);
    expect(ordered(lane, '2026-12')).toEqual([9300]);

    setDay('2027-02-08');
    lane.write('members.csv', list('2,Tenant', '3'));
    expect(listTotals(await close(lane, '2027-01'))).toEqual([-74.4, 31, 62]);
    expect(listTotals(await close(lane, '2026-11', '--revise', '--update=2', '--update=3'))).toEqual([
      -60, 60,
    ]);
  });
});

describe('a prosumer on two rows, with its bank account given once', () => {
  const LIST = `Name,Meters,Address,IBAN,Company
Huber,flat,5 Mill Lane,${IBAN}
Shop,shop,6 Mill Lane
Huber,roof,5 Mill Lane`;

  /** The roof imports this much in each of its twenty idle hours a day. */
  function startWithImport(kwh) {
    const lane = startSheetLane(LIST);
    const roof = readFileSync(lane.at('downloads/roof.csv'), 'utf8').replace('kwh', 'kwh,import_kwh');
    lane.write('downloads/roof.csv', roof.replaceAll(',0\n', `,0,${kwh}\n`).replaceAll(',10\n', ',10,0\n'));
    return lane;
  }

  it.each([null, 0, 0.01, 0.07])('is billed with a warning at a standby of %s kW', async (kwh) => {
    const closed = await close(kwh === null ? startSheetLane(LIST) : startWithImport(kwh), '2026-11');

    expect(closed.err).toContain('rows 2 and 4 are billed as one member');
    expect(amounts(closed)).toEqual({ Huber: 30 - 72, Shop: 60 });
  });

  it.each([
    ['a second home with PV', () => startWithImport(0.08)],
    ['a second consumer', () => startSheetLane(`${LIST}\nHuber,loft,5 Mill Lane`)],
    ['two companies', () => startSheetLane(`${LIST.replace(IBAN, `${IBAN},A Ltd`)},,B Ltd`)],
  ])('is refused with %s', async (_, start) => {
    expect((await close(start(), '2026-11')).err).toContain('only the name shows');
  });
});

describe('the last row of a list of payments', () => {
  async function start(name, row) {
    const lane = startSheetLane(`Name,Meters\nRoof,roof\nFlat,flat\n${name},shop`);
    await lane.issue('2026-11');
    lane.write('list.csv', `member,amount,reference\nFlat,30,a\n${row}`);
    return lane;
  }

  it.each([
    ['Basement flat', 30],
    ['Max', 45],
    ['Total', 30],
  ])('is a payment of the member %s, and is booked once', async (name, amount) => {
    const lane = await start(name, `${name},${amount},b`);
    await lane.pay('--member Flat --amount 30 --reference a');

    for (const _ of [1, 2]) expect((await lane.pay('list.csv')).code).toBe(0);
    expect(await listDebts(lane)).toMatchObject([{ name, cents: 6000 - 100 * amount }]);
  });

  it.each([
    ['Max', 'Gesamtbetrag,30,', false],
    ['Max', 'Maximilian,30,b', true],
    ['Total', 'Total,30,', true],
  ])('beside the member %s is a total in %s', async (name, row, isWarned) => {
    const lane = await start(name, row);

    expect((await lane.pay('list.csv')).err.includes('taken for the total')).toBe(isWarned);
    expect(await listDebts(lane)).toMatchObject([{ name, cents: 6000 }]);
  });
});

describe('members that are named by their doors', () => {
  const HEAD = 'Member no.,Name,Meters,IBAN\n1,Roof,roof\n';

  it('get accounts that a script can pass to --member', async () => {
    const lane = startSheetLane(`${HEAD}2,1,flat\n3,2,shop`);
    await lane.issue('2026-11');

    const [{ account }] = await listDebts(lane);
    const { err } = await lane.pay(`--member ${account} --amount 30 --reference cash`);
    expect(err).toContain('"1" is taken as the name of "1", but is also the number of "Roof"');
    expect(await listDebts(lane)).toMatchObject([{ name: '2', cents: 6000 }]);
    expect((await lane.issue('2026-12')).invoices.map((own) => own.account)).toEqual(['Roof', '1', '3']);
  });

  it.each(['pay --list', 'remind', 'write-off --reason=gone'])('get a warning from %s', async (words) => {
    const lane = startSheetLane(`${HEAD}2,1,flat`);
    await lane.issue('2026-11');

    expect((await run(lane, ...words.split(' '), '--member=1')).err).toContain('but is also the number');
  });

  /** Flat has the account 2 when a member of that name joins. */
  async function startClash(number: string) {
    const lane = startSheetLane(`${HEAD}2,Flat,flat`);
    await lane.issue('2026-11');

    setDay('2027-01-08');
    lane.write('members.csv', `${HEAD}2,Flat,flat\n${number},2,shop,${IBAN}`);
    await lane.issue('2026-12');
    return lane;
  }

  it.each(['3', ''])("are not mistaken for another's account, with the number %j", async (number) => {
    const lane = await startClash(number);
    lane.write('list.csv', 'member,amount,reference\n2,5,cash');

    for (const { code, err } of [
      await lane.pay('--member 2 --amount 5 --reference cash'),
      await lane.pay('list.csv'),
      await run(lane, 'write-off', '--member=2', '--reason=gone'),
      await close(lane, '2026-12', '--revise', '--update=2'),
    ])
      expect([code, err]).toEqual([2, expect.stringMatching(/give \W*Flat\W*, or \W*p-0002/)]);

    await lane.pay('--member Flat --amount 61 --reference a');
    await lane.pay('--member p-0002 --amount 2 --reference b');
    expect((await lane.issue('2027-01')).invoices.slice(1)).toMatchObject([
      { account: '2', dueCents: 3100 },
      { recipient: { name: '2' }, dueCents: 12200 },
    ]);
  });

  it('are offered only references that work', async () => {
    const lane = await startClash('3');

    expect((await lane.payRows(`2027-01-08,7.00,${IBAN},energy`)).out).toContain('--member p-0002');
    expect((await close(lane, '2026-11', '--revise')).err).toContain('--update p-0002');
  });

  it("do not get a newcomer's advance payment", async () => {
    const lane = startSheetLane(HEAD);
    await lane.issue('2026-11');
    lane.write('members.csv', `${HEAD}2,Flat,flat`);
    await lane.pay('--member Flat --amount 10 --reference cash');

    lane.write('members.csv', `${HEAD}2,Flat,flat\n3,2,shop`);
    expect((await lane.issue('2026-12')).invoices.slice(1)).toMatchObject([
      { dueCents: 2100 },
      { dueCents: 6200 },
    ]);
  });
});

describe('a company beside its contact', () => {
  const list = (heading) => `${heading},Name,Meters,UID\nRoof GmbH,Caretaker,roof,ATU12345678\n,Flat,flat`;

  it('is printed first', async () => {
    const lane = startSheetLane(list('Firma'));

    expect(amounts(await close(lane, '2026-11'))).toEqual({ Caretaker: -24, Flat: 30 });
    expect(readDocument(lane, '2026-11', /00001.*html/)).toMatch(/Roof GmbH(?:<[^>]*>|\s)+Caretaker/);
  });

  it('enters a closed month only with --update', async () => {
    const lane = startSheetLane(list('#'));
    await lane.issue('2026-11');
    lane.write('members.csv', list('Firma'));

    const { bills, err } = await close(lane, '2026-11', '--revise');
    expect([bills, err]).toEqual([[], expect.stringContaining('--update Caretaker')]);
    expect(listTotals(await close(lane, '2026-11', '--revise', '--update', 'Caretaker'))).toEqual([0]);
  });
});

describe('quantities on meter rows', () => {
  const list = (heading, first, second) =>
    `Member no.,Name,Meters,${heading}\n1,Roof,roof\n2,Shop,flat,${first}\n2,Shop,shop,${second}`;

  it.each([
    ['Yearly kWh', 2000, 3500, 90, undefined],
    ['Yearly kWh', 2000, 2000, 90, undefined],
    ['Opening balance', 5, 5, 95, 'counts once'],
    ['Opening balance', 5, 7, 102, 'are added'],
  ])('are billed with %s of %d and %d', async (heading, first, second, due, warning) => {
    const closed = await close(startSheetLane(list(heading, first, second)), '2026-11');
    expect([amounts(closed).Shop, /counts once|are added/.exec(closed.err)?.[0]]).toEqual([due, warning]);
  });

  it.each([
    [3500, 5500, false],
    [2000, 2000, true],
  ])('of 2000 and %d kWh are %d kWh in a plan', (second, total, isWarned) => {
    const { plan, warnings } = loadCommunity(
      readSheet(list('Yearly kWh', 2000, second), 'Europe/Vienna').path,
    );

    expect(plan.file.members[1].home.kwhPerYear).toBe(total);
    expect(warnings.join().includes('counts once')).toBe(isWarned);
  });

  it("scale each meter's data per kWp by its own plant", async () => {
    const lane = startSheetLane(
      'Member no.,Name,Meters,kWp,Other keys\n1,Roof,east,2,load: null\n1,Roof,west,3\n2,Flat,flat',
    );
    const roof = readFileSync(lane.at('downloads/roof.csv'), 'utf8').replace('export_kwh', 'pv_kw_per_kwp');
    lane.write('downloads/east.csv', roof.replaceAll(',10\n', ',0.5\n'));
    lane.write('downloads/west.csv', roof.replaceAll(',10\n', ',0.4\n'));

    // 120 hours of 2 x 0.5 + 3 x 0.4 kW.
    expect((await lane.issue('2026-11')).invoices[0].exportWh).toBe(264_000);
  });
});

describe.each(SHEET_FORMATS)('merged cells in an .%s file', (format) => {
  it('bill both meters to a merged name', async () => {
    const lane = startSheetLane(readSample(`merged-name.${format}`), `members.${format}`);
    expect(amounts(await close(lane, '2026-11'))).toEqual({ Roof: -72, Flat: 90 });
  });

  it('give both members a merged date', () => {
    const { members } = readSheet(readSample(`merged-date.${format}`)).file;
    expect(members.slice(1).map(({ joined }) => joined)).toEqual(['2026-04-16', '2026-04-16']);
  });

  it('correct the days, but not the addresses, of a month that took them as empty', async () => {
    const list = (mark) =>
      writeMergedSheet(format, [
        ['Name', 'Meters', 'Address', 'Wohnort', 'Joined'],
        ['Roof', 'roof', 'Weg 1', 'Linz'],
        ['Flat', 'flat', mark, 'Linz', '2026-11-16'],
        ['Shop', 'shop', mark, 'Linz', mark],
      ]);
    const lane = startSheetLane(list(''), `members.${format}`);
    await lane.issue('2026-11');

    setDay('2027-01-08');
    lane.write(`members.${format}`, list('^'));
    expect((await close(lane, '2026-12')).err).toContain('--month 2026-11 --revise');
    expect(amounts(await close(lane, '2026-11', '--revise'), 'total')).toEqual({ Roof: 24, Shop: -30 });
    expect((await close(lane, '2026-12')).code).toBe(0);
  });
});
