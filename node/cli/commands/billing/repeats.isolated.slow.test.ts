/** Commands of the test lane that run a second time: after a trial, an interruption, or with other options. */
import { cpSync, rmSync } from 'node:fs';
import { afterEach, describe, expect, it, vi } from 'vitest';
import * as transaction from '../../../outputs/billing/bank/transaction.ts';
import * as writeOffs from '../../../outputs/billing/books/write-offs.ts';
import * as closing from '../../../outputs/billing/invoices/close.ts';
import * as mail from '../../../outputs/billing/mail.ts';
import * as pdf from '../../../outputs/billing/print/pdf.ts';
import { close, ordered, run, setPrices } from './testing/lane-commands.ts';
import { setDay, startLane, testLane } from './testing/test-lane.ts';

afterEach(() => vi.restoreAllMocks());

const remove = ({ at }, name: string) => rmSync(at(name), { recursive: true });

/** Runs `billing send` with a server that takes every mail. */
function send(lane) {
  lane.edit(({ billing, members }) => {
    billing.smtp = { host: '127.0.0.1' };
    members[3].email = 'loft@example.org';
  });
  vi.spyOn(mail, 'sendMails').mockImplementation(async (_, mails) => {
    for (const { invoice } of mails) lane.write(`billing/sent/${invoice.number}.txt`, 'sent');
    return [];
  });
  return run(lane, 'send', '--month=2026-11', '--confirm');
}

describe('a trial close', () => {
  const WARNED = { code: 0, alreadyClosed: false, err: expect.stringContaining('counts as a trial') };

  it('can be deleted, or left in another folder, but its month is not skipped', async () => {
    const lane = testLane();
    await lane.issue('2026-11');
    remove(lane, 'billing');
    setDay('2027-01-08');
    expect((await close(lane, '2026-12')).code).toBe(7);
    expect(await close(lane, '2026-11')).toMatchObject(WARNED);

    expect((await close(lane, '2026-12', '--out', lane.at('real'))).code).toBe(7);
    expect(await close(lane, '2026-11', '--out', lane.at('real'))).toMatchObject(WARNED);

    await run(lane, 'pay', '--books', lane.at('real'), '--member=Loft', '--amount=1', '--reference=cash');
    expect((await lane.close('2026-12', 'preview')).err).toContain('real holds payments that');
  });

  it('can run on a copy of the books', async () => {
    const lane = await startLane('paid');
    cpSync(lane.at('billing'), lane.at('copy'), { recursive: true });
    await close(lane, '2026-12', '--out', lane.at('copy'));
    expect(await close(lane, '2026-12')).toMatchObject(WARNED);
  });

  it.each([
    ['mailed', send],
    ['paid', ({ pay }) => pay('--member Loft --amount 15 --reference cash')],
  ])('is none once something was %s', async (_, use) => {
    const lane = await startLane('closed');
    await use(lane);
    expect((await close(lane, '2026-11', '--out', lane.at('second'))).code).toBe(7);

    remove(lane, 'billing');
    expect((await close(lane, '2026-11')).code).toBe(7);
  });

  it('of too late a month says how to start again', async () => {
    const lane = testLane();
    setDay('2027-01-08');
    await lane.issue('2026-12');
    expect((await close(lane, '2026-11')).err).toMatch(/delete .*billing and .*bookmark, and close 2026-11/);
  });
});

describe('the bank files', () => {
  const listOrdered = (lane) => [ordered(lane, '2026-11'), ordered(lane, '2026-11-revision-2')];
  const revise = (lane) => close(lane, '2026-11', '--revise', '--reprice', '--replace-orders');

  it('hold no withdrawn order after an interrupted revision, or when `send` restores a folder', async () => {
    const lane = testLane();
    await close(lane, '2026-11');
    setPrices(lane, 0.2, 0.2);
    vi.spyOn(pdf, 'invoicePdf').mockRejectedValueOnce(new Error('disk full'));
    expect((await revise(lane)).err).toContain('are booked, but their files may be missing');
    expect(listOrdered(lane)).toEqual([[-8400], []]);
    expect((await lane.payRows('2026-12-07,-1.00,,fee')).err).toContain('revision-2 is missing');

    remove(lane, 'billing/2026-11');
    expect((await send(lane)).err).toContain('Wrote the missing');
    expect(listOrdered(lane)).toEqual([[-8400], [2400, 4800]]);
  });

  it('get the replacement of an order if the revision ended after its withdrawal', async () => {
    const lane = testLane();
    await close(lane, '2026-11');
    lane.edit(({ members }) => Object.assign(members[2], { iban: 'AT209999900000000004' }));
    vi.spyOn(closing, 'commitIssue').mockRejectedValueOnce(new Error('disk full'));
    expect((await revise(lane)).err).toContain('the revision is not booked');

    await revise(lane);
    expect(listOrdered(lane)).toEqual([[3000, -8400], [6000]]);
  });

  it('follow `pay --not-executed` and its undoing', async () => {
    const lane = testLane();
    await close(lane, '2026-11');
    const { payments } = await lane.pay('--not-executed 2026-00002');
    expect(ordered(lane, '2026-11')).toEqual([6000, -8400]);

    await lane.pay(`--undo ${payments[0].shortId}`);
    expect(ordered(lane, '2026-11')).toEqual([3000, 6000, -8400]);
  });
});

it.each([
  // Formats 2 and 3 have no hash of a row.
  ['--amount-column 5 --date-column 2 --date-order dmy', '2027-01-03', 3100, 'unhashed'],
  ['--amount-column 5 --date-column 1 --date-order dmy', '2027-01-02', 3100, 'unhashed'],
  ['--date-column 1 --amount-column 4 --date-order dmy', '2027-01-02', 3000],
  ['--date-column 2 --amount-column 4 --date-order mdy', '2027-03-01', 3000],
  ['--date-column 2 --amount-column 4 --time-format MM/DD/YYYY', '2027-03-01', 3000],
  ['--date-column 2 --amount-column 5 --date-order dmy', '2027-01-03', 3100],
])(
  'books nothing twice from a statement that is read again with %s',
  async (options, date, cents, unhashed?: string) => {
    const lane = await startLane('closed');
    setDay('2027-06-01');
    const rows = [
      'Dag,Rente,Tekst,Belop,Annet',
      '02/01/2027,03/01/2027,2026-00002 AT749999900000000002,30.00,31.00',
      '04/01/2027,05/01/2027,fee,-3.00,-4.00',
    ];
    const read = (words: string) => lane.pay(`--file ${lane.write('bank.csv', rows.join('\n'))} ${words}`);
    if (unhashed) vi.spyOn(transaction, 'hashRow').mockReturnValue(undefined);
    const [{ shortId }] = (await read('--date-column 2 --amount-column 4 --date-order dmy')).payments;
    vi.restoreAllMocks();

    expect(await read(options)).toMatchObject({
      payments: [],
      suspense: [{}],
      err: expect.stringContaining(`--undo ${shortId}`),
    });

    await lane.pay(`--undo ${shortId}`);
    await read(options);
    expect(await lane.pay('--list')).toMatchObject({ payments: [{ date, cents }], suspense: [{}] });
  },
);

it('names the payout that format 3 made of a write-off, and the steps that repair it', async () => {
  const lane = await startLane('paid');
  await run(lane, 'write-off', '--member=Loft', '--reason=gone');
  lane.edit(({ members }) => Object.assign(members[3], { iban: 'AT209999900000000004', left: '2026-11-10' }));
  vi.spyOn(writeOffs, 'findReversal').mockReturnValue(0);
  await lane.issue('2026-11');
  vi.restoreAllMocks();

  const { err } = await lane.pay('--list');
  expect(err).toMatch(/"Loft" was credited 10.00 too much.*payout of 10.00.*--amount 5.00/s);

  for (const step of err.match(/--(?:not-executed|undo) [\w-]+/g)) await lane.pay(step);
  await run(lane, 'write-off', '--member=Loft', '--amount=5', '--reason=gone');
  const after = await lane.pay('--list');
  expect([after.err, after.openItems.filter(({ account }) => account === 'Loft')]).toEqual(['', []]);
});
