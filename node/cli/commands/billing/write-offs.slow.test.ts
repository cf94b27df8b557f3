/** Loft owes 15.00 for November (2026-00004), which are written off. One day costs it 0.50. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { amounts, close, ordered, run, setPrices } from './testing/lane-commands.ts';
import { setDay, startLane, testLane } from './testing/test-lane.ts';

const IBAN = 'AT209999900000000004';

async function startWrittenOff(...flags: string[]) {
  const lane = await startLane('paid');
  lane.edit(({ members }) => Object.assign(members[3], { iban: IBAN }));
  await run(lane, 'write-off', '--member=Loft', '--reason=gone', ...flags);
  return lane;
}

const owed = ({ open }) => open.find(({ name }) => name === 'Loft')?.amountDue ?? 0;
const moveOut = ({ edit }) => edit(({ members }) => Object.assign(members[3], { left: '2026-11-10' }));

it('pays nothing out after a reduction', async () => {
  const lane = await startWrittenOff();
  moveOut(lane);

  const { bills, err } = await close(lane, '2026-11', '--revise');
  expect(bills.at(-1)).toMatchObject({ name: 'Loft', total: -10, amountDue: 0, settledBy: 'nothing' });
  expect(ordered(lane, '2026-11-revision-2')).toEqual([]);
  expect(err).toContain('5.00 stays written off');
  expect(owed(await lane.pay('--undo gone'))).toBe(5);
});

it("takes a reduction from the write-off, and not from a later month's debt", async () => {
  const lane = await startWrittenOff();
  await lane.issue('2026-12');
  setPrices(lane, 0.2, 0.2);

  expect(amounts(await close(lane, '2026-11', '--revise', '--reprice')).Loft).toBe(15.5);
  expect(readFileSync(lane.at('billing/2026-11-revision-2/2027-00007.html'), 'utf8')).toMatch(
    /No longer written off(?:<[^>]*>)*3\.00/,
  );
});

it('makes no credit of a late payment, and stands again if that is undone', async () => {
  const lane = await startWrittenOff();
  const paid = await lane.payRows(`2027-01-05,15.00,${IBAN},2026-00004`);
  expect([owed(paid), paid.err]).toEqual([0, expect.stringContaining('15.00 of the write-off')]);
  expect(amounts(await close(lane, '2026-12')).Loft).toBe(15.5);
  expect(owed(await lane.pay(`--undo ${paid.payments[0].shortId}`))).toBe(15.5);
});

it.each([
  ['December', [], '15.50', '2027-00004', 0],
  ['November', [], '15.00', '2026-00004', 15.5],
  ['more than both', [], '32.50', '2027-00004', -2],
  ['the part that was not written off', ['--amount=5'], '10.00', '2026-00004', 15.5],
])('books a payment of %s while December is open', async (_, flags, amount, number, rest) => {
  const lane = await startWrittenOff(...flags);
  await lane.issue('2026-12');
  expect(owed(await lane.payRows(`2027-01-08,${amount},${IBAN},${number}`))).toBe(rest);
});

it('demands nothing when a credit that was written off is reduced', async () => {
  const lane = await startLane('closed');
  await lane.pay('--not-executed 2026-00001');
  await run(lane, 'write-off', '--member=Roof', '--reason=unclaimed');
  setPrices(lane, 0.25, 0.1);

  const { bills } = await close(lane, '2026-11', '--revise', '--reprice');
  expect(bills).toMatchObject([{ name: 'Roof', total: 42, amountDue: 0 }]);
});

it('exports the VAT of a write-off and its reversal by rate', async () => {
  const lane = testLane();
  lane.edit(({ billing, members }) => {
    Object.assign(billing, { vatPercent: 20, feePerMonth: 2, feeVatPercent: 10 });
    members[3].openingBalance = 4;
  });
  await lane.issue('2026-11');
  setDay('2027-01-08');
  await run(lane, 'write-off', '--member=Loft', '--reason=gone');
  await lane.pay('--member Loft --amount 12.10 --reference half');

  expect(await run(lane, 'export', '--year=2027', '--out', lane.at('year'))).toMatchObject({
    writtenOffCents: 1210,
    writtenOffVatCents: 160,
  });
  expect(readFileSync(lane.at('year/write-offs.csv'), 'utf8').match(/(?<=Loft,).*(?=,gone)/g)).toEqual([
    'write-off,2026-00004,20,EUR,15.00,3.00,18.00',
    'write-off,2026-00004,10,EUR,2.00,0.20,2.20',
    'write-off,,,EUR,4.00,0.00,4.00',
    'reversal,2026-00004,20,EUR,-7.50,-1.50,-9.00',
    'reversal,2026-00004,10,EUR,-1.00,-0.10,-1.10',
    'reversal,,,EUR,-2.00,0.00,-2.00',
  ]);
});
