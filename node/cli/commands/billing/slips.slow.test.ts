/** A bookkeeper's ordinary mistakes, in the test lane. One day costs Flat 1.00, Shop 2.00 and Loft 0.50. */

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { PLACEHOLDER_COMMENT } from '../../../inputs/community/file/placeholder.ts';
import { checkSecondBooks } from '../../../outputs/billing/checks/books.ts';
import { openBooks } from './books.ts';
import { amounts, close, ordered, run, setPrices } from './testing/lane-commands.ts';
import { setDay, startLane, testLane } from './testing/test-lane.ts';

const OTHER_BANK = { iban: 'AT209999900000000004', mandate: { id: 'M-9', signed: '2026-12-01' } };

async function mailed(lane) {
  lane.edit(({ billing, members }) => {
    billing.smtp = { host: '127.0.0.1' };
    for (const member of members) member.email = 'member@example.org';
  });
  const { mails } = await run(lane, 'send', '--month', '2026-11');
  return mails.filter(({ status }) => status === 'ready').map(({ number }) => Number(number.slice(5)));
}

describe('a wrong close', () => {
  it('is warned of, named by its revision, and replaced on request', async () => {
    const lane = testLane();
    setPrices(lane, 2.5, 2);
    expect((await close(lane, '2026-11')).err).toContain(
      'billing.buyPerKwh is 2.5, but a supplier charges 0.3',
    );

    setPrices(lane, 0.25, 0.2);
    const kept = await close(lane, '2026-11', '--revise', '--reprice');
    expect(kept.err).toMatch(/--replace-orders.*600\.00 for "Shop".*direct-debits\.xml.*840\.00/s);
    expect(amounts(kept, 'settledBy').Roof).toBe('deferred');
    expect(await mailed(lane)).toEqual([1, 2, 3, 5, 6, 7, 8]);
    expect((await run(lane, 'send', '--month', '2026-11')).err).toContain('(2026-00003) is wrong but stands');

    const replaced = await close(lane, '2026-11', '--revise', '--replace-orders');
    expect(replaced.withdrawn).toEqual(['2026-00002', '2026-00003', '2026-00001']);
    expect([ordered(lane, '2026-11'), ordered(lane, '2026-11-revision-3')]).toEqual([
      [],
      [3000, 6000, -8400],
    ]);
    expect(await mailed(lane)).toEqual([8, 9, 10, 11]);

    rmSync(lane.at('billing/2026-11'), { recursive: true });
    await close(lane, '2026-11');
    expect(ordered(lane, '2026-11')).toEqual([]);
  });

  it('calls no order wrong that a revision only adds to, and still combines them on request', async () => {
    const lane = testLane();
    await close(lane, '2026-11');

    setPrices(lane, 0.275, 0.22);
    const { err } = await lane.billing(
      'preview',
      '--month=2026-11',
      '--reprice',
      '--readings',
      lane.at('downloads'),
    );
    expect(err).toMatch(/only adds to these orders.*30\.00 for "Flat".*84\.00 for "Roof"/s);
    expect(err).not.toContain('wrong');

    await close(lane, '2026-11', '--revise', '--reprice', '--replace-orders');
    expect(ordered(lane, '2026-11-revision-2')).toEqual([3300, 6600, -9240]);
  });

  it('keeps the right orders of a file, and mails no withdrawn notice', async () => {
    const lane = testLane();
    await close(lane, '2026-11');
    lane.edit(({ members }) => Object.assign(members[2], OTHER_BANK));

    await close(lane, '2026-11', '--revise', '--replace-orders');
    expect([ordered(lane, '2026-11'), ordered(lane, '2026-11-revision-2')]).toEqual([[3000, -8400], [6000]]);
    expect(await mailed(lane)).toEqual([1, 2, 4, 5]);
  });

  it('replaces no order whose execution day has come', async () => {
    const lane = await startLane('closed');
    setPrices(lane, 0.2, 0.2);
    const { withdrawn, err } = await close(lane, '2026-11', '--revise', '--reprice', '--replace-orders');
    expect(withdrawn).toEqual([]);
    expect(err).toMatch(/--not-executed.*60\.00 for "Shop"/s);
  });

  it("is corrected once the issuer's VAT number is known", async () => {
    const lane = testLane();
    lane.edit(({ billing }) => Object.assign(billing, { vatPercent: 20 }));
    await lane.issue('2026-11');
    lane.edit(({ billing }) => Object.assign(billing.issuer, { vatId: 'ATU00000000' }));
    expect(amounts(await close(lane, '2026-11', '--revise'), 'total')).toEqual({ Flat: 0, Shop: 0, Loft: 0 });
    expect(readFileSync(lane.at('billing/2026-11-revision-2/2026-00005.html'), 'utf8')).toContain(
      'ATU00000000',
    );

    lane.edit(({ billing }) => Object.assign(billing.issuer, { address: '2 Test Lane' }));
    expect(await close(lane, '2026-11', '--revise')).toMatchObject({
      bills: [],
      err: expect.stringContaining('--reprice'),
    });
    expect((await lane.close('2026-11', 'preview')).code).toBe(0);
    expect((await close(lane, '2026-11', '--revise', '--reprice')).bills).toHaveLength(4);
  });

  it('is warned of at placeholder prices, and after a tenfold change', async () => {
    const lane = await startLane('paid');
    setPrices(lane, 0.25, 0.02);
    expect((await lane.close('2026-12', 'preview')).err).toContain(
      'billing.sellPerKwh changes from 0.2 to 0.02',
    );

    const file = {
      ...JSON.parse(readFileSync(lane.at('community.json5'), 'utf8')),
      billing: { model: 'community' },
    };
    file.tariff.feedInPerKwh = 0.08;
    lane.write('community.json5', `${PLACEHOLDER_COMMENT}\n${JSON.stringify(file)}`);
    expect((await lane.close('2026-12', 'preview')).err).toContain(
      'amounts on the invoices follow from the placeholder',
    );
  });
});

describe('a move', () => {
  it("stops a successor under the former member's name, until each has its own account", async () => {
    const lane = await startLane('paid');
    lane.edit(({ members }) => {
      Object.assign(members[3], { name: 'Loft (old)', left: '2026-12-10' });
      members.push({ name: 'Loft', meter: 'loft', joined: '2026-12-11', ...OTHER_BANK });
    });
    expect((await lane.close('2026-12', 'preview')).out).toContain('cannot be closed: "Loft" joined');
    expect((await close(lane, '2026-12')).err).toMatch(/earlier invoice 2026-00004.*"Loft from 2026-12-11"/s);

    lane.edit(({ members }) => {
      members[3].account = 'Loft';
      members[4].account = 'Loft from 2026-12-11';
    });
    expect(amounts(await close(lane, '2026-12'))).toMatchObject({ 'Loft (old)': 20, Loft: 10.5 });
  });

  it("stops a copied entry with the former member's mandate", async () => {
    const lane = await startLane('paid');
    lane.edit(({ members }) => {
      members.push({ ...members[2], name: 'New Shop', joined: '2026-12-11' });
      members[2].left = '2026-12-10';
    });
    expect((await close(lane, '2026-12')).err).toMatch(
      /error: "Shop" and "New Shop" have the same mandate M-3/,
    );

    lane.edit(({ members }) => Object.assign(members[4], OTHER_BANK));
    expect(amounts(await close(lane, '2026-12'))).toMatchObject({ Shop: 20, 'New Shop': 42 });
  });

  it('that is reported late names each closed month, whose revision bills the successor', async () => {
    const lane = await startLane('paid');
    await lane.issue('2026-12');
    lane.edit(({ members }) => {
      members[3].left = '2026-11-20';
      members.push({ name: 'Attic', meter: 'loft', joined: '2026-11-21' });
    });

    expect((await close(lane, '2026-11', '--revise')).err).toContain('--month 2026-12 --revise');
    const december = await close(lane, '2026-12', '--revise');
    expect(amounts(december, 'total')).toEqual({ Loft: -15.5, Attic: 15.5 });
    expect(december.err).not.toContain('other days');
  });

  it('stops a revision that drops a billed meter', async () => {
    const lane = await startLane('paid');
    lane.edit(({ members }) => {
      members[3].left = '2026-11-20';
      members.push({ name: 'Attic', meter: 'loft' });
    });
    expect((await close(lane, '2026-11', '--revise')).err).toMatch(/error: .*leaves out "Attic"/);
  });
});

describe('the books', () => {
  it('are not started a second time', async () => {
    const lane = await startLane('paid');
    rmSync(lane.at('community.json5.bookmark'));
    expect((await close(lane, '2026-12', '--out', lane.at('december'))).err).toContain(
      'would start second books',
    );
    expect(existsSync(lane.at('december'))).toBe(false);
  });

  it('may lie beside those of another community with the same member names', async () => {
    const lane = await startLane('paid');
    const file = JSON.parse(readFileSync(lane.at('community.json5'), 'utf8'));
    const community = lane.write('other.json5', JSON.stringify({ ...file, name: 'Other Lane' }));
    const request = openBooks({ community, books: lane.at('other'), json: false });
    expect(checkSecondBooks(request, { month: '2026-11', revision: 1 })).toEqual([]);
  });

  it('are refused without their last entry, or if they are missing', async () => {
    const lane = await startLane('paid');
    rmSync(lane.at('billing/journal/000002'), { recursive: true });
    expect((await close(lane, '2026-12')).err).toContain('out of date: they have 1 of 2 journal entries');

    rmSync(lane.at('billing'), { recursive: true });
    expect((await close(lane, '2026-12')).err).toContain('are missing');
  });

  it('are known as an old copy by the statement, and rebuilt without ordering anything again', async () => {
    const lane = await startLane('paid');
    rmSync(lane.at('community.json5.bookmark'));
    setDay('2027-02-05');
    const { unmatched } = await lane.payRows('2027-01-22,62.00,AT479999900000000003,2027-00003');
    expect(unmatched[0].reason).toContain('they are an old copy');
    expect((await close(lane, '2026-12')).err).toMatch(/error: .*seem out of date/);

    expect(amounts(await close(lane, '2026-12', '--rebuild')).Shop).toBe(62);
    expect(ordered(lane, '2026-12')).toEqual([]);
    const { open } = await lane.pay(`--assign ${unmatched[0].id} --order 2027-00003`);
    expect(open.map(({ name }) => name)).not.toContain('Shop');
  });

  it('say when an exported year has changed, and export a write-off', async () => {
    const lane = await startLane('paid');
    const exportYear = (year: string) => run(lane, 'export', '--year', year, '--out', lane.at(year));
    await lane.pay('--member Loft --amount 15 --reference cash --date 2026-12-12');
    await exportYear('2026');

    await lane.pay('--undo cash');
    expect((await lane.close('2026-12', 'preview')).err).toMatch(/2026 has changed since its export.*Loft/);
    expect((await run(lane, 'remind')).mails).toMatchObject([
      { name: 'Loft', overdue: 15, status: 'no-address' },
    ]);
    expect(await run(lane, 'write-off', '--member', 'Loft', '--reason', 'gone')).toMatchObject({
      cents: 1500,
    });
    expect((await exportYear('2027')).err).toContain('2026 has changed');
    expect(readFileSync(lane.at('2027/balances.csv'), 'utf8')).toContain(
      'Loft,EUR,15.00,0.00,0.00,0.00,0.00,15.00',
    );

    await exportYear('2026');
    expect((await exportYear('2027')).err).toBe('');
  });
});

describe('a refusal of the downloads', () => {
  const rows = (month: string, days: number, cells: string) =>
    Array.from({ length: days * 24 }, (_, hour) => {
      const start = new Date(Date.parse(`${month}-01`) + hour * 3_600_000).toISOString().slice(0, 16);
      return `${start},${cells}\n`;
    }).join('');

  it('names the two files that disagree', async () => {
    const lane = await startLane('paid');
    rmSync(lane.at('downloads/flat.csv'));
    lane.edit(({ members }) => Object.assign(members[1], { meter: '10020030' }));
    for (const [name, days, kwh] of [
      ['2026-11', 30, 1],
      ['2026-12', 31, 1],
      ['2026-12 (1)', 31, 1.5],
    ])
      lane.write(
        `downloads/report-${name}.csv`,
        `start,meter,import_kwh\n${rows(name.slice(0, 7), days, `10020030,${kwh}`)}`,
      );

    const error = /^error: .*/m.exec((await close(lane, '2026-12')).err)[0];
    expect(error.match(/report-.*?\.csv/g).sort()).toEqual(['report-2026-12 (1).csv', 'report-2026-12.csv']);
  });

  it('names --readings if the month lies beside the named files, and estimates nothing', async () => {
    const lane = testLane();
    setDay('2027-01-08');
    rmSync(lane.at('downloads'), { recursive: true });
    for (const [month, days] of [
      ['2026-11', 30],
      ['2026-12', 31],
    ])
      lane.write(`downloads/flat-${month}.csv`, `start,import_kwh\n${rows(month, days, '1')}`);
    lane.edit((file) => {
      file.members = [{ ...file.members[1], import: { file: 'downloads/flat-2026-11.csv' } }];
    });

    for (const flags of [[], ['--estimate', 'similar-days']]) {
      const { err } = await run(lane, 'close', '--month', '2026-12', ...flags);
      expect(err).toMatch(/BILLING_DATA/);
      expect(err).toMatch(/Add --readings \S*downloads/);
    }
  });
});
