/** What goes into SEPA files. The amounts follow by hand from testing/test-lane.ts. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { sepaFile } from '../../../outputs/billing/bank/sepa.ts';
import { viewOf } from '../../../outputs/billing/print/view.ts';
import { camt } from './testing/street.ts';
import { setDay, startLane, testLane } from './testing/test-lane.ts';

const SCHEMAS = join(process.env.WATTMESH_TEST_CASES ?? '', 'bank');
const canValidate = existsSync(SCHEMAS) && spawnSync('xmllint', ['--version']).status === 0;
const [NEW_IBAN, SWISS_IBAN] = ['DE89370400440532013000', 'CH7309999000000000001'];

const methods = ({ invoices }) => invoices.map(({ settledBy }) => settledBy);
const amounts = (issue, kind) =>
  [...(sepaFile(issue, kind) ?? '').matchAll(/"EUR">([\d.]+)/g)].map(([, text]) => Number(text));

async function withReturn(number, amount, code, earlier = 'orders.csv') {
  const lane = await startLane('paid');
  await lane.pay(earlier);
  const details = `<TxDtls><Refs><EndToEndId>${number}</EndToEndId></Refs><RtrInf><Rsn><Cd>${code}</Cd></Rsn></RtrInf></TxDtls>`;
  const { out } = await lane.billing(
    'pay',
    '--file',
    lane.write('return.xml', camt([['2026-12-23', amount, details]])),
  );
  expect(out).toContain(earlier === 'orders.csv' ? code : '1 booked before');
  return lane;
}

it("shows a return's fee apart, and collects the debt again", async () => {
  const { pay, issue } = await startLane('paid');
  expect((await pay('return-with-fee.xml')).payments).toMatchObject([
    { cents: -3000, feeCents: 300, returnReason: 'AM04' },
  ]);
  expect(amounts(await issue('2026-12'), 'debit')).toEqual([61, 62]);
});

it.each([
  ['AC04', { iban: NEW_IBAN }],
  ['MD01', { mandate: { id: 'M-9', signed: '2027-01-20' } }],
])('asks for a transfer after %s, until the member has %j', async (code, remedy) => {
  const { issue, edit } = await withReturn('2026-00002', -30, code);
  const december = await issue('2026-12');
  expect(amounts(december, 'debit')).toEqual([62]);
  expect(december.warnings).toEqual([expect.stringContaining(code)]);
  expect(viewOf(december, december.invoices[1]).due.text).toMatch(/Please transfer.*returned/);

  edit(({ members }) => Object.assign(members[1], remedy));
  setDay('2027-02-08');
  expect(amounts(await issue('2027-01'), 'debit')).toEqual([92, 62]);
});

it('keeps the credit of a closed account', async () => {
  const { issue } = await withReturn('2026-00001', 84, 'AC04');
  expect((await issue('2026-12')).invoices[0]).toMatchObject({ dueCents: -17_080, settledBy: 'credit' });
});

it('learns the reason of a return from a later statement', async () => {
  const { issue } = await withReturn('2026-00001', 84, 'AC04', 'payout-returned.csv');
  expect((await issue('2026-12')).invoices[0]).toMatchObject({ dueCents: -17_080, settledBy: 'credit' });
});

it('announces a new account under the same mandate once', async () => {
  const { issue, edit } = await startLane('paid');
  edit(({ members }) => Object.assign(members[1], { iban: NEW_IBAN }));
  expect(sepaFile(await issue('2026-12'), 'debit').match(/M-\d|<AmdmntInd>true|SMNDA/g)).toEqual([
    'M-2',
    '<AmdmntInd>true',
    'SMNDA',
    'M-3',
  ]);

  setDay('2027-02-08');
  expect(sepaFile(await issue('2027-01'), 'debit')).not.toContain('Amdmnt');
});

it('leaves out what a bank would refuse', async () => {
  const { issue, edit } = testLane();
  edit(({ members }) => {
    members[0].iban = 'TR050009900000000000000001';
    members[1].iban = SWISS_IBAN;
    members[2].mandate.id = 'M//3';
  });

  const november = await issue('2026-11');
  expect(methods(november)).toEqual(['credit', 'transfer', 'transfer', 'transfer']);
  expect(november.warnings.join()).toMatch(/outside SEPA.*accountAddress.*mandate id/);
});

it.skipIf(!canValidate)('writes files that are valid against the ISO 20022 schemas', async () => {
  const { issue, edit } = testLane();
  edit(({ members }) => Object.assign(members[1].mandate, { id: '7' }));
  const plain = await issue('2026-11');
  edit(({ members, billing }) => {
    const accountAddress = { street: 'Weg <1>', postCode: '8000', town: 'Zürich', country: 'CH' };
    for (const member of members.slice(0, 2))
      Object.assign(member, {
        iban: SWISS_IBAN,
        bic: 'TESTCHZZ',
        accountHolder: 'Mühle & Co',
        accountAddress,
      });
    members[1].mandate = { ...members[1].mandate, id: '0007' };
    Object.assign(billing.issuer, { name: 'New name', bic: 'TESTATWW', creditorId: 'DE98ZZZ09999999999' });
  });
  setDay('2027-01-08');
  const detailed = await issue('2026-12');
  expect(sepaFile(detailed, 'debit')).toMatch(/<OrgnlMndtId>7<.*<OrgnlCdtrSchmeId>.*<OrgnlDbtrAcct>/s);

  for (const [kind, schema] of [
    ['debit', 'pain.008.001.08.xsd'],
    ['payout', 'pain.001.001.09.xsd'],
  ]) {
    expect(sepaFile(detailed, kind)).toMatch(/<Nm>Muehle \+ Co<.*Zuerich/s);
    for (const input of [sepaFile(plain, kind), sepaFile(detailed, kind)]) {
      const { status, stderr } = spawnSync(
        'xmllint',
        ['--noout', '--nonet', '--schema', join(SCHEMAS, schema), '-'],
        { input },
      );
      expect(status, String(stderr)).toBe(0);
    }
  }
});

it('funds no payout from an unconfirmed debit', async () => {
  const { pay, issue } = await startLane('closed');
  await pay('--member Flat --amount 100 --reference a');
  await pay('--member Shop --amount 100 --reference b');

  const december = await issue('2026-12');
  expect(amounts(december, 'payout')).toEqual([86.8, 39]);
  expect(viewOf(december, december.invoices[1]).due.text).toMatch(/39\.00.*30\.00/);
});

it('carries an amount below the minimum forward, except on a final bill', async () => {
  const { issue, edit } = testLane();
  edit(({ billing, members }) => {
    billing.minimumOrder = 61;
    members[2].left = '2026-11-30';
  });
  expect(methods(await issue('2026-11'))).toEqual(['payout', 'deferred', 'debit', 'transfer']);

  setDay('2027-01-08');
  const december = await issue('2026-12');
  expect([amounts(december, 'debit'), amounts(december, 'payout')]).toEqual([[61], []]);
});

it("holds Italy's incentive until GSE has paid", async () => {
  const { issue, edit } = testLane();
  edit((file) => {
    file.tariff.incentive = {
      scheme: 'italy',
      zone: 'north',
      zonalPricePerMwh: 100,
      valorisationPerMwh: { 2026: 10 },
    };
    file.billing = {
      model: 'own-suppliers',
      issuer: file.billing.issuer,
      incentive: { communityPercent: 0, waitForPayment: true },
    };
  });
  expect(amounts(await issue('2026-11'), 'payout')).toEqual([]);
  setDay('2027-01-08');
  expect(amounts(await issue('2026-12'), 'payout')).toEqual([]);

  // Half for the roof, the rest by 1 : 2 : 0.5. December stays held.
  edit(({ billing }) => Object.assign(billing.incentive, { paid: { '2026-11': 70 } }));
  expect(amounts(await issue('2026-11'), 'payout')).toEqual([35, 10, 20]);
});

it('names the last days for the upload and the notice, and what to do after them', async () => {
  const { close, billing, edit, pay, issue } = testLane();
  edit((file) => {
    file.billing.smtp = { host: '127.0.0.1' };
    file.members[1].email = 'flat@example.org';
  });
  const send = async () => (await billing('send', '--month', '2026-11')).err;

  // Due on Monday the 28th instead of Christmas Day.
  setDay('2026-12-11');
  expect((await close('2026-11')).out).toMatch(
    /direct-debits.* by 2026-12-24.*\nSend the invoices by 2026-12-14/,
  );
  setDay('2026-12-14');
  expect(await send()).not.toContain('notice');
  setDay('2026-12-15');
  expect(await send()).toContain('notice');

  setDay('2027-01-08');
  await pay(/--not-executed WM-DD\S+/.exec((await close('2026-11')).out)[0]);
  edit((file) => Object.assign(file.billing, { dueDays: 1 }));
  expect((await close('2026-12', 'preview')).err).toContain('billing.noticeDays');
  expect(amounts(await issue('2026-12'), 'debit')).toEqual([61, 122]);
});
