/** Prices, meters and members that change. The expected amounts follow by hand from testing/meter-cases.ts. */
import { rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { buildLines } from '../../../outputs/billing/invoices/lines.ts';
import { readBillingTerms } from '../../../outputs/billing/model/terms.ts';
import { edaLane, hourlyLane } from './testing/meter-cases.ts';

function column({ bills, err }, field) {
  expect(bills, err).toBeDefined();
  return Object.fromEntries(bills.map((bill) => [bill.name, bill[field]]));
}
const totals = (result) => column(result, 'total');
const member = (index, keys) => (file) => Object.assign(file.members[index], keys);
const terms = (keys) => (file) => Object.assign(file.billing, keys);
const NEW_PRICES = { buyPerKwh: 0.28, sellPerKwh: 0.22 };

async function afterNovember(change) {
  const lane = hourlyLane(change);
  expect((await lane.close('2026-11')).code).toBe(0);
  return { ...lane, revise: (...rest) => lane.close('2026-11', '--revise', ...rest) };
}

describe('dated terms', () => {
  it('apply from their day', async () => {
    const { close, edit, revise } = await afterNovember();
    edit(terms({ changes: [{ from: '2027-01-01', ...NEW_PRICES }] }));

    const [december, january] = [await close('2026-12'), await close('2027-01')];
    expect([totals(december).Flat, totals(january).Flat]).toEqual([31, 34.72]);
    expect(december.err + january.err).not.toContain('without a date');
    expect(totals(await revise('--reprice'))).toEqual({});
  });

  it('are asked for when prices change without a date', async () => {
    const { close, edit } = await afterNovember();
    edit(terms(NEW_PRICES));
    expect((await close('2026-12')).err).toMatch(/buyPerKwh changes from.*without a date.*billing\.changes/);
  });

  it('split only the lines that a change within the month affects', async () => {
    const { close, page } = hourlyLane((file) => {
      file.billing.feePerMonth = 3;
      file.billing.changes = [
        { from: '2026-11-11', buyPerKwh: 0.3 },
        { from: '2026-11-21', feePerMonth: 6, vatPercent: 10 },
      ];
      file.members[0].changes = [{ from: '2026-11-16', vatPercent: 20 }];
      file.members[3].joined = '2026-11-16';
    });

    // Flat: 10 + 12 + 13.20, fee 2 + 2.20. Roof: 36 + 50.40. Loft: 3 + 6.60, fee 0.50 + 2.20.
    expect(totals(await close('2026-11'))).toEqual({ Roof: -82.2, Flat: 39.4, Shop: 74.6, Loft: 12.3 });
    expect(page('2026-11/2027-00002')).toMatch(
      /11 Nov 2026 – 20 Nov 2026 40.000 0.30 12.00.*20 of 30 days, at 3.00 EUR/,
    );
  });

  it('include the tariff', async () => {
    const { close } = hourlyLane((file) => {
      file.billing = {
        model: 'community',
        changes: [{ from: '2026-11-21', tariff: { buyPerKwh: 0.4, feedInPerKwh: 0.1 } }],
      };
    });
    // Each day 4 kWh at the pool prices 0.18 and 0.25, and 20 kWh at 0.30 and 0.40.
    expect((await close('2026-11')).bills[1]).toMatchObject({ received: 24.4, grid: 200 });
  });

  it("divide a chain's month by its daily energy", () => {
    const billing = { ...NEW_PRICES, changes: [{ from: '2026-11-30', buyPerKwh: 1 }] };
    const days = [1000, 2000, 4000].map((receivedWh) => ({ receivedWh }));
    const lines = buildLines(
      { days, items: [{ kind: 'received', energyWh: 7000, netNanoEur: 7n }] },
      readBillingTerms({ billing, tariff: {}, currency: 'EUR', members: [] }, '2026-11'),
      { from: '2026-11-28', to: '2026-11-30', supplyVatBps: 0, incentiveCents: 0 },
    );
    expect(lines).toMatchObject([{ netCents: 84 }, { netCents: 400 }]);
  });

  it.each([
    ['oldest change first', terms({ changes: [{ from: '2027-01-01' }, { from: '2026-01-01' }] })],
    [
      'needs sellPerKwh',
      (file) => Object.assign(file, { billing: { changes: [{ from: '2027-01-01', buyPerKwh: 1 }] } }),
    ],
    ['is not under "meter"', member(1, { meterDates: [{ meter: 'x', from: '2026-11-02' }] })],
    [
      'both have meter',
      member(1, { meter: ['flat', 'loft'], meterDates: [{ meter: 'loft', from: '2026-11-30' }] }),
    ],
  ])('are checked: %s', async (text, change) => {
    expect((await hourlyLane(change).close('2026-11')).err).toContain(text);
  });
});

describe('dated meters', () => {
  it('have no missing data before they start', async () => {
    const { close, download, edit } = hourlyLane(member(3, { meter: ['loft', 'garage'] }));
    download('garage', (time) => (time < '2026-12-20' ? null : 1.5));
    expect((await close('2026-12')).err).toContain('set "meterDates"');

    edit(member(3, { meterDates: [{ meter: 'garage', from: '2026-12-20' }] }));
    expect(totals(await close('2026-11')).Loft).toBe(15);
    expect(totals(await close('2026-12', '--estimate', 'similar-days')).Loft).toBe(33.5);
    edit(member(3, { meterDates: undefined }));
    expect(totals(await close('2026-12', '--revise'))).toEqual({});
  });

  it('pass from one member to another', async () => {
    const { close } = hourlyLane((file) => {
      member(0, { meterDates: [{ meter: 'roof', to: '2026-11-10' }] })(file);
      member(1, { meter: ['flat', 'roof'], meterDates: [{ meter: 'roof', from: '2026-11-11' }] })(file);
    });
    expect(totals(await close('2026-11'))).toMatchObject({ Roof: -28, Flat: -26 });
    expect(totals(await close('2026-12'))).toMatchObject({ Roof: 0, Flat: -55.8 });
    expect(totals(await close('2026-12', '--revise'))).toEqual({});
  });

  it('apply to files that the community file names', async () => {
    const { billing, edit } = hourlyLane(({ members }) => {
      for (const own of members)
        own[own.name === 'Roof' ? 'export' : 'import'] = { file: `downloads/${own.meter}.csv` };
      members[1].meterDates = [{ meter: 'flat', from: '2026-11-11' }];
    });
    const close = (...rest) => billing('close', '--month', '2026-11', ...rest);
    expect(totals(await close()).Flat).toBe(20);
    expect(totals(await close('--revise'))).toEqual({});

    edit(member(3, { meter: 'garage' }));
    expect((await close('--revise')).err).toContain('names other meters');
  });
});

describe('a revision', () => {
  it.each([
    ['an added meter', member(3, { meter: ['loft', 'garage'] }), 'Loft', { Loft: 45, Roof: -36 }],
    ['a move', member(3, { meter: 'garage' }), 'Loft', { Loft: 30, Roof: -24 }],
    [
      'a new member',
      ({ members }) => members.push({ name: 'New', meter: 'garage' }),
      'New',
      { New: 45, Roof: -36 },
    ],
    ["a producer's VAT", member(0, { vatPercent: 20 }), 'Roof', { Roof: -16.8 }],
  ])('applies %s only if the member is named', async (_, change, name, expected) => {
    const { revise, edit, download } = await afterNovember();
    download('garage', () => 1.5);
    for (const own of [change, terms(NEW_PRICES), member(1, { address: '2 Test Lane' })]) edit(own);

    const revised = await revise();
    expect(totals(revised)).toEqual({ Flat: 0 });
    expect(revised.err).toContain(`--update ${name}`);
    expect(totals(await revise('--update', name))).toEqual(expected);
    expect(totals(await revise())).toEqual({});
  });

  it('stops at a revised month beside a longer download', async () => {
    const { revise, close, download, at } = await afterNovember();
    download('flat-2026-11', (time) =>
      time >= '2026-12' ? null : time >= '2026-11-10' && time < '2026-11-15' ? 3 : 1,
    );
    expect(await revise()).toMatchObject({
      code: 5,
      err: expect.stringContaining('differ from 2026-11-10 00:00'),
    });
    expect(totals(await close('2026-12')).Flat).toBe(31);

    rmSync(at('downloads/flat.csv'));
    expect(totals(await revise())).toEqual({ Flat: 10, Roof: -8 });
  });

  it('names the demands that it replaces, and mails neither twice', async () => {
    const debit = { iban: 'AT749999900000000002', mandate: { id: 'M-2', signed: '2026-10-01' } };
    const { revise, close, edit, page, billing } = await afterNovember(member(1, debit));
    await close('2026-12');
    for (const index of [1, 3]) edit(member(index, { address: '2 Test Lane', email: 'a@example.org' }));
    await revise();
    expect(page('2026-11-revision-2/2027-00010')).toMatch(
      /To pay: 15.00.*open from 2027-00004, and replaces.*15.50 EUR that we already requested in 2027-00008/,
    );

    const mails = async (...rest) => (await billing('send', '--month', ...rest)).mails.filter(({ to }) => to);
    // The flat's original gives notice of its direct debit, which stands.
    expect((await mails('2026-11')).map(({ status }) => status)).toEqual([
      'ready',
      'replaced',
      'ready',
      'ready',
    ]);
    expect(await mails('2026-11', '--again', '2027-00004')).toMatchObject([{ status: 'ready' }]);
    expect((await mails('2026-12'))[1]).toMatchObject({ status: 'ready', replacedBy: null });
  });
});

it('tries a mail again if the server hung up before it began to leave', async () => {
  const server = createServer((socket) => {
    socket.write('220 ready\r\n');
    socket.on('data', (line) =>
      String(line).startsWith('MAIL') ? socket.end() : socket.write('250 ok\r\n'),
    );
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const { billing, edit } = await afterNovember(member(0, { email: 'roof@example.org' }));
  edit(terms({ smtp: { host: '127.0.0.1', port: server.address().port } }));

  expect(await billing('send', '--month', '2026-11', '--confirm')).toMatchObject({
    code: 1,
    mails: [{ status: 'ready', error: expect.any(String) }, {}, {}, {}],
  });
  expect((await billing('send', '--month', '2026-11')).mails[0].status).toBe('ready');
});

describe('a member', () => {
  it('keeps its id when the list is sorted or grows', async () => {
    const { close, edit, download } = await afterNovember();
    download('garage', () => 1.5);
    edit(({ members }) => members.push({ name: 'Annex', meter: 'garage' }));
    edit(({ members }) => members.sort((a, b) => a.name.localeCompare(b.name)));
    expect(column(await close('2026-12'), 'member')).toEqual({
      Roof: 'p-0000',
      Flat: 'p-0001',
      Shop: 'p-0002',
      Loft: 'p-0003',
      Annex: 'p-0004',
    });
  });

  it('keeps one account when it is renamed with nothing to pay', async () => {
    const { close, preview, edit, billing, revise } = await afterNovember();
    await billing('pay', '--member', 'Flat', '--amount', '30', '--reference', 'cash');
    edit(member(1, { name: 'Flat 2' }));
    expect((await close('2026-12')).err).toMatch(/seems to be "Flat".*"Flat" as its "account"/s);

    edit(member(1, { joined: '2026-12-01' }));
    expect(column(await preview('2026-12'), 'member')['Flat 2']).toBe('p-0004');
    edit(member(1, { joined: undefined, account: 'Flat' }));
    expect((await close('2026-12')).bills[1]).toMatchObject({ member: 'p-0001', amountDue: 31 });
    expect(totals(await revise())).toEqual({ 'Flat 2': 0 });
  });
});

describe("Italy's incentive", () => {
  const italy = (incentive, meters) =>
    hourlyLane((file) => {
      file.timeZone = 'Europe/Rome';
      file.tariff.incentive = { scheme: 'italy', zone: 'north', plantKw: 50, zonalPricePerMwh: 100 };
      file.billing = { model: 'own-suppliers', incentive };
      file.members = Object.entries(meters).map(([name, meter]) => ({ name, meter }));
    });
  const comune = () =>
    italy(
      { communityPercent: 10, paid: { '2026-11': 59.6 } },
      { Comune: ['roof', 'shop'], Flat: 'flat', Loft: 'loft' },
    );
  const PER_POINT = { Comune: -42.15, Flat: -7.66, Loft: -3.83 };

  it('is divided per metering point', async () => {
    expect(totals(await comune().close('2026-11'))).toEqual(PER_POINT);
  });

  // 480 kWh at 0.1419 are 68.11.
  it.each([
    [{ Town: ['roof', 'school'] }, {}, { Town: -51.08 }],
    [{ Town: ['roof', 'school'] }, { '2026-11': 68.11 }, { Town: -51.08 }],
    [{ Town: 'both' }, {}, { Town: -51.08 }],
    [{ Roof: 'roof', School: 'school' }, {}, { Roof: -34.06, School: -17.02 }],
  ])('counts all import and export of %j, with payments %j', async (meters, paid, expected) => {
    const { close, download, isSunny } = italy({ communityPercent: 0, paid }, { ...meters, Shop: 'shop' });
    download('roof', (time) => (isSunny(time) ? 4 : 0), 'export_kwh');
    download('school', () => 2);
    download('both', (time) => `2,${isSunny(time) ? 4 : 0}`, 'import_kw,export_kw');
    expect(totals(await close('2026-11'))).toEqual({ ...expected, Shop: -17.03 });
  });

  it('stays as an earlier release divided it, until --recalculate', async () => {
    const { close, restore, edit } = comune();
    restore('italy');
    edit(member(1, { address: 'Via Prova 2' }));

    const revised = await close('2026-11', '--revise');
    expect(totals(revised)).toEqual({ Flat: 0 });
    expect(revised.err).toMatch(/--recalculate would correct "Comune"/);
    expect(totals(await close('2026-11', '--revise', '--reprice'))).toEqual({});
    expect(column(await close('2026-11', '--revise', '--recalculate'), 'incentive')).toEqual(PER_POINT);
    expect(await close('2026-11', '--revise')).toMatchObject({
      bills: [],
      err: expect.not.stringContaining('--recalculate'),
    });
  });
});

it('bills the downloads of a member whose meter is a word for the quantity', async () => {
  const { close, download, edit } = hourlyLane(member(1, { meter: 'Vorschub' }));
  download('flat', () => 'Vorschub,1.5', 'Name,import_kw');
  download('panels', () => 'Vorschub,0.5', 'Name,export_kwh');
  for (const [name, kwh] of Object.entries({ shop: 2, loft: 0.5 }))
    download(name, () => `Energy,${kwh}`, 'Name,import_kw');
  expect(totals(await close('2026-11'))).toEqual({ Roof: -84, Flat: 30, Shop: 60, Loft: 15 });

  edit(member(1, { meter: 'X1001' }));
  expect(totals(await close('2026-11', '--revise'))).toEqual({});
});

describe('an EDA report', () => {
  it("sums the VAT of a member's purchase and sale separately", async () => {
    const { close, page, edit } = edaLane();
    const { bills, err } = await close('2026-06');
    expect(bills[0]).toMatchObject({ vat: -6.72, outputVat: 2.88, inputVat: 9.6, inputVatRates: '20' });
    expect(page('2026-06/2027-00001')).toMatch(
      /Self-billing.*Our sale to you, 20 % VAT on 14.40 EUR: 2.88.*Your sale to us, 20 % VAT on 48.00 EUR: 9.60/,
    );
    expect(page('2026-06/2027-00002')).not.toContain('elf-billing');
    expect(page('2026-06/2027-00001')).toMatch(/Total of this document\s+-40.32/);
    expect(page('2026-06/2027-00002')).toMatch(/Total of this document\s+28.80\s+5.76\s+34.56/);
    expect(err).toMatch(/issuer\.vatId.*"Hall roof" without a VAT number.*lack the address/s);
    expect(err).not.toContain('the key gives');

    edit(member(0, { vatPercent: 13 }));
    expect((await close('2026-06', '--revise', '--update', 'p-0000')).bills).toMatchObject([
      { outputVat: 0, inputVat: -3.36, inputVatRates: '20 13' },
    ]);
  });

  it('bills L3 values only as an accepted estimate', async () => {
    const { close, page } = edaLane({ isPending: true });
    expect(await close('2026-06')).toMatchObject({
      code: 5,
      err: expect.stringContaining('from 2026-06-21 00:00'),
    });
    expect(totals(await close('2026-06', '--estimate', 'similar-days'))).toEqual({
      'Hall roof': -40.32,
      'Flat A': 34.56,
      'Flat B': 17.28,
    });
    expect(page('2026-06/2027-00002')).toContain('missing for 240 h');
  });

  it('keeps the documents of a month that an earlier release closed with L3 values, until --recalculate', async () => {
    const { close, restore, page } = edaLane({ isPending: true });
    restore('eda');
    expect(await close('2026-06', '--revise', '--estimate', 'similar-days')).toMatchObject({
      code: 5,
      err: expect.stringMatching(/no longer give the amounts.*--recalculate/s),
    });
    expect(page('2026-06/2026-00001')).toMatch(/Credit note.*20 % VAT on -25.60 EUR/);
    expect(page('2026-06/2026-00001')).toMatch(/Total of this document\s+-25.60\s+-5.12/);
    expect(totals(await close('2026-06', '--revise', '--recalculate', '--estimate', 'similar-days'))).toEqual(
      { 'Hall roof': -9.6, 'Flat A': 11.52 },
    );
  });
});
