/** From downloads to invoices and through a change of tenant, without editing the community file. */
import { readFileSync, renameSync } from 'node:fs';
import { expect, it } from 'vitest';
import { loadCommunity } from '../../../inputs/community/file/load.ts';
import { readCommunityFile } from '../../../inputs/community/file/read.ts';
import { run } from '../../testing/served-chain.ts';
import { setDay, testLane } from '../billing/testing/test-lane.ts';
import { askInvoiceTerms, parseBilling } from './init-billing.ts';

const OPTIONS = '--force --time-zone UTC --sharing-buy 0.25 --sharing-sell 0,20 --issuer Lane'.split(' ');

const init = ({ at }, sheet: string) =>
  run(
    'community',
    'init',
    '--from',
    at('downloads'),
    '--out',
    at('community.json5'),
    '--members',
    at(sheet),
    ...OPTIONS,
  );

it('bills a drafted workbook from the folder that the community file names', async () => {
  const lane = testLane();
  renameSync(lane.at('downloads/flat.csv'), lane.at('downloads/flat-2026-11.csv'));
  await init(lane, 'members.xlsx');

  const { members } = readCommunityFile(lane.at('community.json5')).file;
  expect(members.map(({ meter }) => meter)).toEqual(['flat', 'loft', 'roof', 'shop']);
  expect((await lane.billing('preview', '--month', '2026-11')).out).toMatch(/shop +240.000 +0.000 +60.00/);
});

it('keeps ids when rows are sorted and a new tenant is inserted', async () => {
  const lane = testLane();
  const close = async (month: string) =>
    (await lane.issue(month)).invoices
      .map(({ member, account, totalCents }) => [member, account, totalCents])
      .sort();

  const sheet = 'Name,Meters\nRoof,roof\nFlat,flat';
  lane.write('members.csv', sheet);
  await init(lane, 'members.csv');
  expect(readFileSync(lane.at('members.csv'), 'utf8')).toBe(sheet);
  expect(await close('2026-11')).toEqual([
    ['p-0000', 'Roof', -2400],
    ['p-0001', 'Flat', 3000],
  ]);

  setDay('2027-01-08');
  lane.write(
    'members.csv',
    'Our lane\nNAME;METER;JOINED;LEFT\nAttic;FLAT;11.12.2026\nFlat;flat;;10 Dec 2026\nRoof;roof',
  );
  expect(await close('2026-12')).toEqual([
    ['p-0000', 'Roof', -2480],
    ['p-0001', 'Flat', 1000],
    ['p-0002', 'Attic', 2100],
  ]);

  // A study counts the flat once, with its readings.
  const { plan, models } = loadCommunity(lane.at('community.json5'));
  expect(plan.file.members.map(({ name }) => name)).toEqual(['Attic', 'Roof']);
  expect(new Set(models[0].series.loadWh)).toEqual(new Set([1000]));
});

it('corrects nothing of a closed month after its rows are sorted', async () => {
  const lane = testLane();
  const readDownload = (meter: string) => readFileSync(lane.at(`downloads/${meter}.csv`), 'utf8');

  // Two equal homes share an odd number of Wh.
  lane.write('downloads/roof.csv', readDownload('roof').replaceAll(',10\n', ',1.001\n'));
  lane.write('downloads/shop.csv', readDownload('flat').replace(',1\n', ',2\n'));
  lane.edit((file) => Object.assign(file, { members: 'members.csv' }));
  lane.write('members.csv', 'Name,Meters\nRoof,roof\nShop,shop\nFlat,flat');
  const { root } = await lane.issue('2026-11');

  lane.write('members.csv', 'Name,Meters\nFlat,flat\nRoof,roof\nShop,shop');
  expect(await lane.issue('2026-11')).toMatchObject({ root, invoices: [] });
});

it('asks again after a mistyped IBAN, a price in cents and half a pair of prices', async () => {
  const iban = 'AT611904300234573201';
  const typed = [
    '1 Lane; Linz',
    '',
    '',
    'AT611904300234573202',
    iban,
    '',
    '14',
    '12',
    '0.14',
    '',
    '0,14',
    '0.12',
  ];
  const answers = await askInvoiceTerms({ currency: 'EUR', issuer: 'Lane' }, async () => typed.shift() ?? '');

  expect(parseBilling(answers)).toEqual({
    model: 'own-suppliers',
    buyPerKwh: 0.14,
    sellPerKwh: 0.12,
    issuer: { name: 'Lane', address: ['1 Lane', 'Linz'], iban },
  });
});
